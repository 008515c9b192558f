package ballots_test

import (
	"fmt"
	"testing"

	"pyvnode/ledger/sealed/ceremony"
)

// TestTrusteesStatus follows one secret ballot with three trustees through its stages.
func TestTrusteesStatus(t *testing.T) {
	t.Parallel()
	n := newSecretNode(t, false)
	for _, c := range []struct {
		name    string
		advance func()
		count   ceremony.CountStage
		awaited int
	}{
		{"nobody is awaited while voting is open", func() {}, "", 0},
		{"all trustees are awaited after the close", func() { n.Close() }, ceremony.AwaitsSum, 3},
		{"nobody is awaited once the totals are decrypted", func() { n.OpenCount() }, ceremony.Opened, 0},
	} {
		c.advance()
		n.take()

		s := statusOf(t, n.e, n.q.Ballot).Sealed
		got := fmt.Sprint(s.Key, s.Count, len(s.Awaited()), s.Own(), s.Election.IsZero(), s.Destroyed)
		if want := fmt.Sprint(ceremony.Made, c.count, c.awaited, 1, false, false); got != want {
			t.Errorf("%s: got %s, want %s", c.name, got, want)
		}
	}
}
