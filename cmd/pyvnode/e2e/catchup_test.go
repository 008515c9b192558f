//go:build unix

package e2e

import (
	"testing"

	"pyvnode/p2p/netstatus"
)

// TestKilledWhileCatchingUp kills a node whenever a long pull has advanced. It must keep the
// entries that it has reported, leave no signature unchecked, and end with a sound copy.
func TestKilledWhileCatchingUp(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const records, kills = 20_000, 3
	ps := newParties(t, "ana", "ben")
	source, newcomer := ps.all[0], ps.all[1]
	source.start("--alone")
	ps.awaitSigning(netstatus.SigningReady, source)
	acked := source.put(records)

	var reported uint64
	for range kills {
		newcomer.start()
		if s := newcomer.status(); s.Entries < reported || s.Unverified > 0 {
			t.Fatalf("it had %d entries, and now has %d, of which %d are unverified", reported, s.Entries, s.Unverified)
		}

		before := reported
		ps.await("the pull advances", func() (bool, string) {
			reported = newcomer.status().Entries
			return reported > before || reported == records, "it does not"
		})
		newcomer.kill()
		t.Log("killed after", reported, "entries")
	}

	newcomer.start()
	ps.agree(records, ps.all...)
	ps.stopAll(acked)
}
