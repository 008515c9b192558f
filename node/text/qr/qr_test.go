package qr

import (
	"bytes"
	"strings"
	"testing"

	"rsc.io/qr"
)

func TestPNGMatchesLibrary(t *testing.T) {
	t.Parallel()
	for _, unit := range []string{"7", "A:", "é", "https://vote.example.org/#"} {
		for _, n := range []int{0, 1, 7, 40, 7} { // the second 7 reuses a plan
			text := strings.Repeat(unit, n)
			want, err := qr.Encode(text, qr.M)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := PNG(text, want.Scale); err != nil || !bytes.Equal(got, want.PNG()) {
				t.Errorf("%d times %q: the image differs (error: %v)", n, unit, err)
			}
		}
	}
}

func TestTooLongTextIsNotQuoted(t *testing.T) {
	t.Parallel()
	if _, err := PNG(strings.Repeat("secret", 1000), 1); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("got the error %v", err)
	}
}
