package recount

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
)

// Presence says whether a ledger has something that was signed.
type Presence string

// The kinds of presence.
const (
	Present      Presence = "present"
	Contradicted Presence = "contradicted" // the ledger has something else in its place
	Absent       Presence = "absent"       // the copy is older, or the end of a log was lost
)

// FindEntry looks for an entry on all branches of its log.
func (l *Ledger) FindEntry(network ledger.Hash, at election.Place) Presence {
	n := l.network(network)
	if n == nil {
		return Absent
	}
	if id, ok := n.graph.Find(at.Origin, at.Seq, at.Hash); ok && n.hashes[id] == at.Hash {
		return Present
	}

	reaches := func(chain uint32) bool { return n.graph.Seq(n.graph.Tail(chain)) >= at.Seq }
	if log, ok := n.graph.LogOf(at.Origin); ok && slices.ContainsFunc(n.graph.Chains(log), reaches) {
		return Contradicted
	}
	return Absent
}

// SharesNetwork reports whether two ledgers have a network in common.
func (l *Ledger) SharesNetwork(other *Ledger) bool {
	return slices.ContainsFunc(other.networks, func(n *network) bool { return l.network(n.genesis.Network()) != nil })
}

// FindCopy looks for all sound entries that the parties wrote in another copy of the ledger.
func (l *Ledger) FindCopy(other *Ledger) Presence {
	found := Present
	for _, n := range other.networks {
		for id := range n.counter.Domain().All() {
			if !n.graph.Sound(id) || !n.genesis.Names(n.graph.Origin(id)) {
				continue
			}
			switch l.FindEntry(n.genesis.Network(), n.place(id)) {
			case Contradicted:
				return Contradicted
			case Absent:
				found = Absent
			}
		}
	}
	return found
}

// FindResult compares the result in a certificate with the count as of the entry that it names. A
// ledger in which the ballot has another close contradicts it too.
func (l *Ledger) FindResult(ctx context.Context, d *election.Document) (Presence, error) {
	n := l.network(d.Network)
	if n == nil {
		return Absent, nil
	}
	t := newTallier(ctx, n)

	r, err := t.closed(d.Ballot)
	if err == nil && (r == nil || d.Close == nil) {
		r, err = t.countAt(d.Ballot, d.Domain)
	}
	switch {
	case isUncountable(err):
		return Absent, nil
	case err != nil:
		return "", err
	case r.Domain.Hash == d.Domain && !r.Known(): // the copy ends before the decryption
		return Absent, nil
	}

	counted, err := t.digest(r)
	if err != nil {
		return "", err
	}
	signed, err := d.Digest()
	return presenceOf(signed, counted), err
}

// FindSummary is like [Ledger.FindResult] for the summary in a certificate.
func (l *Ledger) FindSummary(ctx context.Context, s *election.Summary) (Presence, error) {
	n := l.network(s.Network)
	if n == nil {
		return Absent, nil
	}

	counted, err := summaryDigest(newTallier(ctx, n).summaryAt(s.Ballot, s.At))
	if isUncountable(err) {
		return l.findItems(ctx, s)
	}
	if err != nil {
		return "", err
	}
	signed, err := s.Certification()
	return presenceOf(signed.Digest, counted), err
}

// findItems judges a summary whose entry the ledger lacks, by the results of its items.
func (l *Ledger) findItems(ctx context.Context, s *election.Summary) (Presence, error) {
	for _, item := range s.Items {
		if item.Document == nil {
			continue
		}
		if found, err := l.FindResult(ctx, item.Document); err != nil || found == Contradicted {
			return found, err
		}
	}
	return Absent, nil
}

func presenceOf(signed, counted ledger.Hash) Presence {
	if signed == counted {
		return Present
	}
	return Contradicted
}
