package p2ptest

import (
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// This file holds the Byzantine behaviours of a cosigner, whose entries vouch for other entries.

// cosignerLies returns the Byzantine behaviours available to a cosigner.
func (l *Liar) cosignerLies(nodes []*Node, some func() []*Node) []lie {
	return []lie{
		{"flood of witness entries", func() {
			n := some()[0]
			for range 12 {
				l.log = append(l.log, l.Witness(l.log, l.Heads(n)...))
			}
			l.Push([]*Node{n}, l.log...)
		}},
		{"fork of what is old", func() {
			to := some()
			common := l.log[:l.rand.IntN(len(l.log)+1):len(l.log)]
			common = common[:len(common):len(common)]
			one := append(common, l.Event(common, l.Heads(to[0])...))
			other := append(common, l.Witness(common, l.Heads(to[len(to)-1])...))
			l.Push(to[:1], one...)
			l.Push(nodes[len(nodes)/2:][:1], other...)
			l.show(one, other)
		}},
		{"branch withheld", func() {
			if l.secret == nil {
				l.secret = append(l.log[:len(l.log):len(l.log)], l.Event(l.log, l.Heads(nodes[0])...))
				l.log = append(l.log, l.Event(l.log))
				return
			}
			l.Push(some()[:1], l.secret...)
			l.show(l.secret)
			l.secret = nil
		}},
		{"both branches", func() {
			for _, ally := range l.allies {
				a, b := ally.branches()
				if a == nil {
					continue
				}
				for _, branch := range [][]*ledger.Entry{a, b} {
					l.log = append(l.log, l.Witness(l.log, branch[len(branch)-1].Citation()))
				}
				for _, n := range some() {
					l.Hand(n, a...)
					l.Hand(n, b...)
					l.Hand(n, l.log...)
				}
				return
			}
		}},
		{"unsound entries", func() { // signed by the liar and cited by an ally
			n := some()[0]
			ev := n.Store.EvidenceOf(ledgertest.Origin(l.Name))
			if ev == nil || ev.Seq() > uint64(len(l.log)) || len(l.allies) == 0 {
				return
			}
			bad := l.signKind(ledger.KindWitness, l.log[:ev.Seq()], l.Heads(n), func(h *ledger.Header) { h.Root[0] ^= 1 })
			ally := l.allies[l.rand.IntN(len(l.allies))]
			ally.log = append(ally.log, ally.Witness(ally.log, bad.Citation()))
			l.Hand(n, append([]*ledger.Entry{bad}, ally.log...)...)
		}},
		{"invented entries", func() {
			n := some()[0]
			for _, ally := range l.allies {
				if invented := l.invent(n, ledgertest.Origin(ally.Name)); invented != nil {
					l.log = append(l.log, l.Witness(l.log, invented.Citation()))
					l.Hand(n, append([]*ledger.Entry{invented}, l.log...)...)
					return
				}
			}
		}},
	}
}

// Behave acts like an honest cosigner: it writes an event and vouches for a random node's heads.
func (l *Liar) Behave(nodes []*Node) {
	n := nodes[l.rand.IntN(len(nodes))]
	l.log = append(l.log, l.Event(l.log, l.Heads(n)...))
	l.log = append(l.log, l.Witness(l.log, l.Heads(n)...))
	l.Push([]*Node{n}, l.log...)
}

// Event signs the next entry of a branch as an event that others should vouch for.
func (l *Liar) Event(branch []*ledger.Entry, seen ...ledger.Citation) *ledger.Entry {
	return l.sign(branch, seen, nil)
}

// Witness signs the next entry of a branch as a witness entry.
func (l *Liar) Witness(branch []*ledger.Entry, seen ...ledger.Citation) *ledger.Entry {
	return l.signKind(ledger.KindWitness, branch, seen, nil)
}

// Say signs the next entry of a branch over a record.
func (l *Liar) Say(branch []*ledger.Entry, d *ledger.Draft, seen ...ledger.Citation) *ledger.Entry {
	return l.signRecord(branch, seen, nil, d.Record, ledger.Header{RecordUUID: d.Facts.Header, Kind: d.Kind})
}

// Tell appends a record to the liar's log and pushes the log to one node.
func (l *Liar) Tell(n *Node, d *ledger.Draft) {
	l.log = append(l.log, l.Say(l.log, d, l.Heads(n)...))
	l.Push([]*Node{n}, l.log...)
}

// Heads returns a random selection of the node's heads, at most as many as an entry can cite.
func (l *Liar) Heads(n *Node) (heads []ledger.Citation) {
	rows := n.Store.Frontier()
	l.rand.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	for _, row := range rows {
		if row.Origin != ledgertest.Origin(l.Name) && row.Size() > 0 && len(heads) < ledger.MaxSeen {
			heads = append(heads, row.Citation)
		}
	}
	return heads
}

// branches returns two revealed branches that diverge, or nil if there are none.
func (l *Liar) branches() (a, b []*ledger.Entry) {
	for i, a := range l.shown {
		for _, b := range l.shown[:i] {
			if n := min(len(a), len(b)); n > 0 && a[n-1].Hash != b[n-1].Hash {
				return a, b
			}
		}
	}
	return nil, nil
}

// invent forges an entry in a frozen log that cites the node's heads. It returns nil if the log is
// not frozen on that node.
func (l *Liar) invent(n *Node, o ledger.Origin) *ledger.Entry {
	ev := n.Store.EvidenceOf(o)
	if ev == nil {
		return nil
	}
	l.next++
	d := ledgertest.Draft(l.tb, l.genesis, ledger.KindWitness, l.next)
	h := ledger.Header{Network: l.genesis.Network(), Origin: o, Seq: ev.Seq(), Root: ledger.EmptyRoot, Kind: d.Kind,
		RecordUUID: d.Facts.Header, RecordHash: d.Hash, RecordLen: uint32(len(d.Record))}
	var height uint64
	if h.Seq > 0 {
		before, err := n.Store.Get(l.tb.Context(), store.Ref{Origin: o, Seq: h.Seq - 1})
		if err != nil {
			return nil
		}
		h.Prev, height = before.Hash, before.Header.Height
	}
	for _, c := range l.Heads(n) {
		if c.Origin != o {
			h.Seen = append(h.Seen, c)
		}
	}
	h.Height = ledger.NextHeight(height, h.Seen)
	return ledger.Sign(ledgertest.Key(l.Name), h, d.Record)
}

// Hand gives entries, including disputed ones, to a node as if it had pulled them. Rejected entries
// are dropped.
func (l *Liar) Hand(n *Node, entries ...*ledger.Entry) {
	ctx := l.tb.Context()
	for _, e := range entries {
		_, err := n.Store.IngestDisputed(ctx, e)
		var fork *store.ForkError
		var double *store.DoubleCitationError
		var ev *proof.Evidence
		var bad error
		switch {
		case errors.As(err, &fork):
			ev, bad = proof.Fork(l.genesis, fork.Held, fork.Other)
		case errors.As(err, &double):
			ev, bad = n.Store.ProveDoubleCitation(ctx, double)
		case err != nil:
			return
		default:
			continue
		}
		if bad == nil {
			_, bad = n.Store.AddEvidence(ctx, ev)
		}
		if bad != nil {
			l.tb.Fatalf("%s: %v", n.Name, bad)
		}
		if _, err = n.Store.IngestDisputed(ctx, e); err != nil {
			return
		}
	}
}
