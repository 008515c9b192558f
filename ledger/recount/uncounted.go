package recount

import (
	"fmt"
	"math/big"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// Uncounted is a party's definition of a ballot or book whose rules are newer than this release. It
// fails a recount (rule A3).
type Uncounted struct {
	ID      ledger.Hash   `json:"id"` // the entry's hash
	Network ledger.Hash   `json:"network"`
	Origin  ledger.Origin `json:"origin"`
	Seq     uint64        `json:"seq"`
	Message string        `json:"message"` // a sentence that says which party defined it, and with which rules

	entry count.ID
}

// Uncounted returns the sound definitions that have unknown rules, oldest first.
func (l *Ledger) Uncounted() (all []Uncounted) {
	for _, n := range slices.Backward(l.networks) {
		for _, u := range n.uncounted {
			if n.counter.Standing(u.entry).Sound {
				all = append(all, u)
			}
		}
	}
	return all
}

// noteNewerRules records an unreadable definition if it declares rules that this release does not know.
func (n *network) noteNewerRules(id count.ID, e *ledger.Entry) {
	h := &e.Header
	subject, newest := "book", int64(book.OwedRulesVersion)
	if h.Kind == election.KindBallot {
		subject, newest = "ballot", election.ProofRulesVersion
	}

	r, err := record.Parse(e.Record)
	if err != nil {
		return // a disputed entry's record may be invalid
	}
	value, _ := r.Payload().Get(record.Text("rules"))
	rules, ok := value.(record.Int)
	if !ok || rules.Big().Cmp(big.NewInt(newest)) <= 0 {
		return
	}

	n.uncounted = append(n.uncounted, Uncounted{
		ID:      e.Hash,
		Network: h.Network,
		Origin:  h.Origin,
		Seq:     h.Seq,
		Message: fmt.Sprintf("%s defined a %s with rules %s in entry %d, but this release knows only rules 1 to %d",
			n.genesis.Parties.Of(h.Origin), subject, record.Shorten(rules.String()), h.Seq, newest),
		entry: id,
	})
}
