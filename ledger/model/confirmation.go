package model

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// The claims about confirmation.
const (
	OneBranchBacked Claim = "only one branch of a fork is backed"
	StaysVisible    Claim = "a confirmed entry stays visible"
	StaysBacked     Claim = "a confirmed entry stays backed"
	StaysConfirmed  Claim = "a confirmed entry stays confirmed"
	BackedStays     Claim = "a backed entry stays backed"
	CountAgrees     Claim = "ledger/count agrees with rules C4 to C6"
)

// Confirmation is a network in which each branch of one writer's log begins with a record. A cosigner
// writes a witness entry whenever that attests something new about a record.
type Confirmation struct {
	*Network
	Writer int // index in Parties
	// BackedIsEnough plants a bug: backed entries are reported as confirmed.
	BackedIsEnough bool
}

// Start implements [System].
func (m *Confirmation) Start() History { return History{} }

// Next implements [System].
func (m *Confirmation) Next(h History, yield func(Write, History)) {
	for _, b := range m.branches {
		for _, w := range least(m.Network, m.options(&h, b)) {
			yield(w, h.with(w))
		}
	}
}

// options returns the entries that may be written next on a branch.
func (m *Confirmation) options(h *History, b branch) (all []option[attestation]) {
	records := h.Of(Record)
	for _, w := range m.drafts(h, b) {
		next := h.with(w)
		says := m.attests(&next, w.Slot, records)

		wanted := m.Parties[b.party].Cosigner && says != m.attests(h, w.Prev, records)
		if b.party == m.Writer && w.Prev < 0 {
			w.Kind = Record
			wanted = w.Past.Len() == 1 // a record cites nothing
		}
		if wanted {
			all = append(all, option[attestation]{w, says})
		}
	}
	return all
}

// AfterEvidence returns the least domain that a node can fall back to once it has held the whole
// history: every Byzantine party has revoked its log from the start. All rules are monotonic, so any
// other evidence, in any order, leaves at least as much backed and confirmed.
func (m *Confirmation) AfterEvidence(h *History) Set { return m.Live(h, m.byzantine) }

// Broken implements [System].
func (m *Confirmation) Broken(h History) (broken []Claim) {
	before := h.Written()
	after := m.AfterEvidence(&h)

	backed := m.Backed(&h, before) & h.Of(Record)
	confirmed := m.Confirmed(&h, before) & h.Of(Record)
	if m.BackedIsEnough {
		confirmed = backed
	}
	stillBacked := m.Backed(&h, after)
	return failing(
		check{OneBranchBacked, backed.Len() <= 1},
		check{StaysVisible, after.Contains(confirmed)},
		check{StaysBacked, stillBacked.Contains(confirmed)},
		check{StaysConfirmed, m.Confirmed(&h, after).Contains(confirmed)},
		check{BackedStays, stillBacked.Contains(backed)},
		check{CountAgrees, m.countAgrees(&h, before, after)},
	)
}

// countAgrees reports whether the real counter gives each entry the same standing as the model, in
// each of the domains, and raises an alarm exactly if rival entries are backed.
func (n *Network) countAgrees(h *History, domains ...Set) bool {
	rules := &ledger.Rules{GenesisDoc: ledger.GenesisDoc{Quorum: n.Quorum}}
	for i, p := range n.Parties {
		if p.Cosigner {
			rules.Cosigners = append(rules.Cosigners, ledger.Origin{byte(i)})
		}
	}
	citation := func(slot int) ledger.Citation {
		return ledger.Citation{Origin: ledger.Origin{byte(n.owner[slot])}, Seq: uint64(n.Seq(h, slot)), Hash: ledger.Hash{byte(slot + 1)}}
	}

	graph := count.NewGraph()
	var ids [len(h)]count.ID
	for slot := range h.causally(h.Written()) {
		e := count.Entry{Citation: citation(slot), Prev: ledger.Hash{byte(h[slot].Prev + 1)}, Valid: true}
		for cited := range n.Citations(h, slot).All() {
			e.Seen = append(e.Seen, citation(cited))
		}
		var err error
		if ids[slot], err = graph.Add(&e); err != nil {
			return false
		}
	}

	for _, domain := range domains {
		counter := count.NewCounter(graph, rules, nil)
		for slot := range h.causally(domain) {
			counter.Add(ids[slot])
		}
		counter.Settle()

		backed := n.Backed(h, domain)
		confirmed := n.Confirmed(h, domain)
		for slot := range domain.All() {
			if s := counter.Standing(ids[slot]); s.Backed != backed.Has(slot) || s.Confirmed != confirmed.Has(slot) {
				return false
			}
		}
		if alarm := len(counter.Alarms()) > 0; alarm != (n.Forked(h, backed) != 0) {
			return false
		}
	}
	return true
}
