package published

import (
	"strings"
	"testing"

	"pyvnode/node/apps/ballots"
)

func TestDiffWords(t *testing.T) {
	t.Parallel()
	many := strings.Repeat(" x", 600)
	for _, c := range []struct{ before, after, want string }{
		{"Pay 30 euros in May", "Pay 20 euros in June", "Pay[ 30]{ 20} euros in[ May]{ June}"},
		{"Sell it", "Sell it", "Sell it"},
		{"Sell it", "Do not sell it", "[Sell]{Do not sell} it"},
		{"a a", "a a a\nLimit", "a a{ a\nLimit}"},
		{"a b c", "a", "a[ b c]"},
		{"a b" + many + " c d", "a e" + many + " f d", "a[ b" + many + " c]{ e" + many + " f} d"},
	} {
		got := ""
		for _, p := range diffWords(c.before, c.after) {
			switch {
			case p.Removed:
				got += "[" + p.Text + "]"
			case p.Added:
				got += "{" + p.Text + "}"
			default:
				got += p.Text
			}
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// Release 0.2.0 marked an amendment only by its number.
func TestAmendmentWithoutRewording(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		number       string
		motion, want bool
	}{{"2a", true, true}, {"2", true, false}, {"", true, false}, {"2a", false, false}} {
		d := &ballots.BallotDraft{Number: c.number, Questions: []ballots.DraftQuestion{{Motion: c.motion}}}
		if got := Asked(d, false)[0].IsAmendment(); got != c.want {
			t.Errorf("%+v: IsAmendment() = %v", c, got)
		}
	}
}
