package trustee

import (
	"pyvnode/ledger/sealed/ceremony"
	"testing"
)

func TestOfficeDecryptsFirst(t *testing.T) {
	t.Parallel()
	const office, partner = 2, 1
	c := &Count{Opening: &ceremony.CountState{Stage: ceremony.AwaitsShares, Waits: []int{partner, office}}, first: office}
	if c.Awaits(partner) || !c.Awaits(office) {
		t.Error("the partner does not wait for the office")
	}
	if c.Opening.Waits = []int{partner}; !c.Awaits(partner) {
		t.Error("the partner waits although the office has decrypted")
	}
	if c.Void, c.Confirmed = true, true; c.Awaits(partner) || c.ByNodes() {
		t.Error("a void item is decrypted")
	}
}
