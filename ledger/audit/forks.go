package audit

import (
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// Fork is a piece of evidence, with the facts that decide how serious it is. Evidence of every kind
// counts as a fork: each freezes a log, and can take the place of evidence of two histories.
//
// A fork is not a [Finding]. It is a fault of the signer, which an intact copy records faithfully.
type Fork struct {
	Evidence
	Name  string `json:"name,omitempty"` // the accused's party name
	Party bool   `json:"party"`          // the genesis document names the accused
	// SoleWriter means that the accused is the only member or the only cosigner, so its own signature
	// made its entries final.
	SoleWriter bool `json:"sole_writer"`
	// Revocation means that the evidence only revokes a key, and disputes no entry that others cite.
	Revocation bool `json:"revocation"`
	// Alarms describes each pair of the log's branches that are both backed.
	Alarms []string `json:"alarms"`
}

// ForkOf classifies verified evidence, given its ledger's genesis document, frontier and alarms.
func ForkOf(ev *proof.Evidence, g *ledger.Genesis, frontier ledger.Frontier, alarms []Alarm) Fork {
	accused := ev.Origin()
	f := Fork{
		Evidence:   describeEvidence(ev),
		Name:       g.Parties[accused],
		Party:      g.Names(accused),
		SoleWriter: g.OnlyWriter(accused) || slices.Equal(g.Cosigners, []ledger.Origin{accused}),
		Alarms:     []string{},
	}

	// A backdated revocation withdraws history just as a fork does. Nobody cites a sole writer, so
	// there is no telling whether its revocation is backdated.
	if ev.IsRevocation() {
		row, _ := frontier.Row(accused)
		cited := row.Frozen != nil && !row.Frozen.Cited.IsZero()
		f.Revocation = !cited && !f.SoleWriter
		f.What = fmt.Sprintf("revoked its key, which disputes all its entries from %d on", f.Seq)
	}

	for _, a := range alarms {
		if a.Origin == accused {
			f.Alarms = append(f.Alarms, a.Describe(g.Parties))
		}
	}
	return f
}

// Grave reports whether the fork fails an audit. That is so if entries that were final contradict
// each other, which no change of parties repairs, or if a party of the current network has forked.
func (f Fork) Grave() bool {
	if f.SoleWriter || len(f.Alarms) > 0 {
		return true
	}
	return f.Party && f.Ended.IsZero() && !f.Revocation
}

func describeEvidence(ev *proof.Evidence) Evidence {
	return Evidence{Origin: ev.Origin(), Seq: ev.Seq(), Kind: ev.Kind().String(), ID: ev.ID(), What: ev.Reason()}
}

// forks classifies the report's evidence. The report must have its frontier and its count.
func (c *chain) forks() (forks []Fork) {
	var alarms []Alarm
	if c.report.Counted != nil {
		alarms = c.report.Counted.Alarms
	}

	for _, ev := range c.report.Evidence {
		forks = append(forks, ForkOf(c.frozen[ev.Origin].evidence, c.genesis, c.report.Frontier, alarms))
	}
	return forks
}
