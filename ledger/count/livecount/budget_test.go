package livecount_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

// link is the delay between nodes, in fake time.
const link = 5 * time.Millisecond

// confirmation returns how long the first node takes to see an entry confirmed.
func (n *network) confirmation(ack store.Ack) time.Duration {
	began := time.Now()
	_, err := n.live[0].Wait(n.t.Context(), ack.Origin, ack.Seq, ack.Hash, func(s livecount.EntryStatus) bool { return s.Confirmed })
	must(n.t, err)
	return time.Since(began)
}

func TestIsolatedRecordWaitsOnlyForTheNetwork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := start(t, cosigned(t, 3, all...), link, all...)
		defer stop()

		for i := range 80 {
			n.setAway(3, i >= 40)
			time.Sleep(time.Second)
			if took := n.confirmation(n.put(0, i)); took > 4*link {
				t.Errorf("record %d was confirmed after %v", i, took)
			}
		}
	})
}

func TestSteadyRecordsShareWitnessEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := start(t, cosigned(t, 3, all...), link, all...)
		defer stop()

		const records = 300
		for i := range records {
			n.put(0, i)
			time.Sleep(100 * time.Millisecond)
			if events := n.live[0].Events(); events.Entries-events.Confirmed > 20 {
				t.Fatalf("confirmation is more than two seconds behind: %+v", events)
			}
		}
		if written := n.witnesses(); slices.Max(written) > records/4 {
			t.Errorf("%d records cost %v witness entries", records, written)
		}
	})
}

func TestStrangersCannotSpendTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(3)
		doc := ledgertest.Doc()
		doc.Open = true
		doc.Quorum = 3
		doc.Cosigners = ledgertest.Doc(all...).Members
		n, stop := start(t, ledgertest.Genesis(t, doc), link, all...)
		defer stop()

		strangers := ledgertest.NewNetwork(t, n.g)
		for i := range 80 {
			_, err := n.store[0].Ingest(t.Context(), strangers.Put(fmt.Sprint("stranger ", i%4)))
			must(t, err)
			time.Sleep(100 * time.Millisecond)
		}
		if written := n.witnesses(); slices.Max(written) > 1 {
			t.Errorf("in eight seconds, strangers caused %v witness entries", written)
		}
		if took := n.confirmation(n.put(0, 1000)); took > 4*link {
			t.Errorf("a cosigner's record was confirmed after %v", took)
		}
	})
}

func TestExplicitDelayIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := startDelayed(t, cosigned(t, 3, all...), link, time.Minute, all...)
		defer stop()

		ack := n.put(0, 1)
		n.hurry(ack.Origin, ack.Seq+1)
		if took := n.confirmation(ack); took < 2*time.Minute || took > 3*time.Minute {
			t.Errorf("the record was confirmed after %v, want two intervals", took)
		}
	})
}
