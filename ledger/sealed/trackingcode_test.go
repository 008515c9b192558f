package sealed

import "testing"

func TestTrackingCode(t *testing.T) {
	t.Parallel()
	const tracker, code = "5jV0l9NqCzzUQb0c2JAdZ0dSyqZcVpcBBLdHPx6kPys", "WRTQ-95YK-D85K-SN21-QMED"
	if got := TrackingCode(tracker); got != code {
		t.Errorf("TrackingCode = %q, want %q", got, code)
	}
	for text, want := range map[string]bool{
		tracker: true, tracker + "=": true, code: true,
		"wrtq 95yk d85k sn2l qmed": true, // as somebody might write it
		code[:23] + "0":            false, code[:19]: false, code + "0": false, "U" + code[1:]: false, tracker[:20]: false, "": false,
	} {
		if got := MatchesTracker(text, tracker); got != want {
			t.Errorf("MatchesTracker(%q) = %v, want %v", text, got, want)
		}
	}
	if TrackingCode("short") != "" || MatchesTracker("", "") || MatchesTracker(code, "") {
		t.Error("a missing or malformed tracker matches")
	}
}
