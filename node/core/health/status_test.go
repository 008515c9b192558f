package health

import (
	"strings"
	"testing"

	"pyvnode/p2p/netstatus"
)

func TestSentenceClaimsOnlyWhatTheStatusShows(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		claim  string
		change func(*Status)
	}{
		"not checked":     {"healthy", func(s *Status) { s.Warnings = nil }},
		"a warning":       {"healthy", func(s *Status) { s.Warnings = []Warning{{}} }},
		"a grave warning": {"healthy", func(s *Status) { s.Warnings = []Warning{{Grave: true}} }},
		"no right":        {"can add records", func(s *Status) { s.Signing = netstatus.SigningNever }},
		"no peer":         {"has the same records", func(s *Status) { s.Overview = netstatus.Overview{} }},
		"a peer differs":  {"has the same records", func(s *Status) { s.Agreeing-- }},
	} {
		s := &Status{
			Overview: netstatus.Overview{Peers: 2, Agreeing: 2, Signing: netstatus.SigningReady},
			Warnings: []Warning{},
		}
		_, before := s.Sentence()
		c.change(s)
		_, after := s.Sentence()

		if !strings.Contains(before, c.claim) || strings.Contains(after, c.claim) {
			t.Errorf("%s: %q became %q", name, before, after)
		}
	}
}

func TestJoinedWarningKeepsBothReasons(t *testing.T) {
	t.Parallel()
	behind := Warning{Reason: MayBeBehind, Message: "this node may lack newer records"}

	got := SplitCounting(*WithCounting(behind))
	if len(got) != 2 || got[0] != behind || got[1].Reason != Counting {
		t.Errorf("the joined warning became %+v", got)
	}
	for _, single := range []Warning{behind, countingWarning()} {
		if got := SplitCounting(single); len(got) != 1 || got[0] != single {
			t.Errorf("%+v became %+v", single, got)
		}
	}
}
