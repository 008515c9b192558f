package livecount_test

import (
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

func (n *network) awaitedOf(o ledger.Origin) (entries uint64, known bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.awaited[o], !n.older[o]
}

// hurry tells all nodes that a client waits for the first entries of a log.
func (n *network) hurry(o ledger.Origin, entries uint64) {
	n.mu.Lock()
	n.awaited[o] = entries
	n.mu.Unlock()

	for _, hurried := range n.hurried {
		select {
		case hurried <- struct{}{}:
		default:
		}
	}
}

// putKind writes a record of any kind into a node's log.
func (n *network) putKind(i int, kind string, number int) store.Ack {
	ack, err := n.store[i].Append(n.t.Context(), ledgertest.Draft(n.t, n.g, kind, number))
	must(n.t, err)
	return ack
}

// exhaust uses up the budgets with records that nobody waits for.
func (n *network) exhaust(i int, kind string) {
	for number := range 40 {
		n.putKind(i, kind, 10_000+number)
		time.Sleep(100 * time.Millisecond)
	}
}

// withFour runs a test on four cosigners with default settings.
func withFour(t *testing.T, test func(t *testing.T, n *network)) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := start(t, cosigned(t, 3, all...), link, all...)
		defer stop()
		test(t, n)
	})
}

func TestWaitingClientNeedsNoBudget(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		n.exhaust(0, "note")

		for i := range 60 {
			n.setAway(3, i >= 30)
			ack := n.putKind(0, "note", i)
			n.hurry(ack.Origin, ack.Seq+1)
			if took := n.confirmation(ack); took > 10*link {
				t.Errorf("record %d was confirmed after %v", i, took)
			}
		}

		var took time.Duration
		for i := range 3 { // the shared budget has recovered a little meanwhile
			took = n.confirmation(n.putKind(0, "note", 100+i))
		}
		if took < time.Second {
			t.Errorf("a later record, for which nobody waits, was confirmed after only %v", took)
		}
	})
}

func TestHintAfterTheRecordEndsTheDelay(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		n.exhaust(0, "note")
		ack := n.putKind(0, "note", 1)
		time.Sleep(10 * link)

		n.hurry(ack.Origin, ack.Seq+1)
		if took := n.confirmation(ack); took > 10*link {
			t.Errorf("the record was confirmed %v after the hint", took)
		}
	})
}

func TestManyWaitingClientsShareWitnessEntries(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		const records = 300
		var last store.Ack
		for i := range records {
			last = n.putKind(0, "note", i)
			n.hurry(last.Origin, last.Seq+1)
			time.Sleep(500 * time.Microsecond)
		}

		if took := n.confirmation(last); took > 20*link {
			t.Errorf("the last record was confirmed after %v", took)
		}
		if written := n.witnesses(); slices.Max(written) > records/20 {
			t.Errorf("%d records cost %v witness entries", records, written)
		}
	})
}

func TestTrickleSharesWitnessEntries(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		if took := n.confirmation(n.putKind(0, "note", 0)); took > 4*link {
			t.Errorf("an isolated record was confirmed after %v", took)
		}

		const records = 90
		for i := range records {
			n.putKind(0, "note", 1+i)
			time.Sleep(time.Second)
			if events := n.live[0].Events(); events.Entries-events.Confirmed > 5 {
				t.Fatalf("confirmation is six seconds behind: %+v", events)
			}
		}

		const burst = 20
		if written := n.witnesses(); slices.Max(written) > burst+records*2/5 {
			t.Errorf("%d records cost %v witness entries", records, written)
		}
	})
}

func TestBuiltInKindsAndOlderNodesKeepTheirBudget(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		n.mu.Lock()
		n.older[ledgertest.Origin(n.names[1])] = true
		n.mu.Unlock()
		n.exhaust(0, "note")

		for i := range 40 {
			time.Sleep(time.Second)
			n.putKind(0, "note", i)

			writer, kind := 0, "vote"
			if i >= 20 {
				writer, kind = 1, "note"
			}
			if took := n.confirmation(n.putKind(writer, kind, 100+i)); took > 8*link {
				t.Errorf("the %s of node %d was confirmed after %v", kind, writer, took)
			}
		}
	})
}

func TestHurryingEverythingCostsAFixedNumberOfWitnessEntries(t *testing.T) {
	withFour(t, func(t *testing.T, n *network) {
		const records = 30
		for i := range records {
			ack := n.putKind(0, "note", i)
			for range 20 {
				n.hurry(ack.Origin, math.MaxUint64)
				time.Sleep(link)
			}
		}

		time.Sleep(time.Minute)
		if written := n.witnesses(); slices.Max(written) > 2*records {
			t.Errorf("%d records cost %v witness entries", records, written)
		}
	})
}
