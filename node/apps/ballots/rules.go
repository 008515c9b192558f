package ballots

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// RuleSupport reports which parties support a version of the counting rules, from
// [election.StatutesRulesVersion] on.
type RuleSupport func(version int) records.Counts

func (s RuleSupport) of(version int) records.Counts {
	if s == nil {
		return nil
	}
	return s(version)
}

// lacking returns the parties that keep a ballot from having a version of the rules. That needs a
// quorum of cosigners, because older releases never answer its closing, and all its trustees.
func (s RuleSupport) lacking(version int, genesis *ledger.Genesis, d *election.Definition) []ledger.Origin {
	behind := func(parties []ledger.Origin) []ledger.Origin {
		older, unknown := s.of(version).Behind(d.Registrar, parties...)
		return slices.Concat(older, unknown)
	}

	var needed []ledger.Origin
	if len(genesis.Cosigners)-len(behind(genesis.Cosigners)) < genesis.Quorum {
		needed = genesis.Cosigners
	}
	if t := d.Trustees(); t != nil {
		needed = slices.Concat(needed, t.Trustees)
	}
	return behind(needed)
}

// partyReleases sorts the parties of a ballot by what is known of their release. A node that does not
// support a ballot's rules cannot see the ballot, so it neither serves it nor answers its closing.
type partyReleases struct {
	older   []ledger.Origin // known not to support the newest rules
	unknown []ledger.Origin // never seen by this node
	// quorumKnown reports whether the cosigners known to support the newest rules can close the ballot.
	quorumKnown bool
	// quorumPossible is the same if the unknown cosigners turn out to support them too.
	quorumPossible bool
}

func (o *OfficeReader) partyReleases(d *election.Definition) partyReleases {
	genesis := o.reader.Genesis()
	parties := slices.Concat(genesis.Cosigners, d.Desks)
	if d.Sealed != nil {
		parties = append(parties, d.Sealed.Trustees...)
	}
	supports := o.rules.of(max(d.Rules(), election.StatutesRulesVersion))
	var s partyReleases
	s.older, s.unknown = supports.Behind(d.Registrar, parties...)
	older, unknown := supports.Behind(d.Registrar, genesis.Cosigners...)
	spare := len(genesis.Cosigners) - genesis.Quorum
	s.quorumKnown, s.quorumPossible = len(older)+len(unknown) <= spare, len(older) <= spare
	return s
}

// needsNewestRules names the feature of a ballot that the older rules lack, if there is one.
func needsNewestRules(d *election.Definition) string {
	if d.Proxies > 0 {
		return "the ballot has proxies"
	}
	for i := range d.Questions {
		if needs := d.Questions[i].NeedsStatutes(); needs != "" {
			return fmt.Sprintf("question %d %s", i+1, needs)
		}
	}
	return ""
}

// chooseRules gives a new ballot with trustees or tellers rules 5, unless older ones are requested or
// its parties lack them. It never falls back silently, because a trustee can pretend to run
// an old release.
func (o *OfficeReader) chooseRules(p *recordPlan, d *election.Definition, older, tellers bool) error {
	warning := OlderRulesWarning
	if d.Trustees() == nil {
		if !tellers {
			return o.chooseOlderRules(p, d)
		}
		warning = "the meeting has older rules, which allow no show of hands or paper ballot"
	}

	genesis := o.reader.Genesis()
	switch lacking := o.rules.lacking(election.ProofRulesVersion, genesis, d); {
	case older:
		p.warns("%s", warning)
	case len(lacking) > 0:
		p.warns("%s. To avoid that, first have pyvnode upgraded at %s, and connect to them once",
			warning, genesis.Parties.List(lacking))
	default:
		d.Version = election.ProofRulesVersion
		if behind, _ := o.rules.of(d.Version).Behind(d.Registrar, genesis.Named()...); len(behind) > 0 {
			p.warns("%s cannot see this ballot or take its votes until pyvnode is upgraded there", genesis.Parties.List(behind))
		}
		return nil
	}
	return o.chooseOlderRules(p, d)
}

// chooseOlderRules gives a new ballot rules 4 only if it needs them, and else rules 3 if all its parties
// support them. Otherwise it falls back to the oldest rules that cover the ballot, or refuses a ballot
// that might never close.
func (o *OfficeReader) chooseOlderRules(p *recordPlan, d *election.Definition) error {
	if version := d.OldestRules(); version >= election.MeetingRulesVersion {
		lacking := o.rules.lacking(version, o.reader.Genesis(), d)
		if len(lacking) == 0 {
			return nil
		}
		return problem.Refuse(problem.ClassFailure, "older-nodes", "have pyvnode upgraded there, and connect to them once",
			"the ballot needs version %d of the counting rules, which %s may not support", version, o.reader.Genesis().Parties.List(lacking))
	}
	s, parties, needs := o.partyReleases(d), o.reader.Genesis().Parties, needsNewestRules(d)
	switch {
	case len(s.older) > 0 && (needs != "" || d.Sealed != nil):
		// Releases that know secret ballots but not the newest rules cannot be told from older ones.
		return problem.Refuse(problem.ClassFailure, "older-nodes", "have pyvnode upgraded at "+parties.List(s.older),
			"%s, which the release of pyvnode at %s does not support", cmp.Or(needs, "the ballot is secret"), parties.List(s.older))
	case len(s.older) > 0:
		p.changes("the ballot is counted by older rules, because %s must upgrade pyvnode first. %s", parties.List(s.older), olderRulesCaveat)
		return nil
	case len(s.unknown) == 0:
	case needs == "":
		p.changes("the ballot is counted by older rules, because this node has never seen %s. %s", parties.List(s.unknown), olderRulesCaveat)
		return nil
	case s.quorumKnown:
		p.warns("this node has never seen %s: with a release before 0.1.0 they cannot take part in this ballot", parties.List(s.unknown))
	default: // a draft can still be checked
		p.warns("%s, so it can be defined only after this node has been connected to %s", needs, parties.List(s.unknown))
		p.blocked = problem.Refuse(problem.ClassFailure, "older-nodes", "run this node until it has been connected to them once",
			"%s, which needs a recent release of pyvnode, and this node has never seen %s", needs, parties.List(s.unknown))
	}
	d.Version = election.StatutesRulesVersion
	return nil
}

const olderRulesCaveat = "Its result may be flagged as depending on late, replaced or contested voters who could not have changed it"

// outdatedParties returns a warning about the parties whose release may not support a defined ballot,
// and reports whether enough cosigners remain to close it.
func (o *OfficeReader) outdatedParties(d *election.Definition) (warning string, closable bool) {
	s := o.partyReleases(d)
	if d.Rules() == election.RulesVersion || len(s.older) == 0 {
		return "", true
	}
	return fmt.Sprintf("the release of pyvnode at %s may be too old to see this ballot: have it upgraded", o.reader.Genesis().Parties.List(s.older)),
		s.quorumPossible
}

// checkReleases refuses to open a ballot that too few cosigners could close.
func (o *OfficeReader) checkReleases(p *recordPlan, d *election.Definition) error {
	warning, closable := o.outdatedParties(d)
	if !closable {
		return problem.Refuse(problem.ClassFailure, "older-nodes", "open it after the upgrade", "too few cosigners could close the ballot: %s", warning)
	}
	if warning != "" {
		p.warns("%s", warning)
	}
	return nil
}

// asksMotions warns about elections that look like motions. In an election, "No" can be elected and
// "Abstain" is an ordinary option.
func (p *recordPlan) asksMotions(d *election.Definition) {
	for i := range d.Questions {
		q := &d.Questions[i]
		if q.Motion || q.Seats > 1 || q.Max > 1 || len(q.Options) < 2 || len(q.Options) > 3 {
			continue
		}
		if role, match := recogniseAnswer(q.Options[0].Label); role != roleFor || match != certain {
			continue
		}
		text := fmt.Sprintf("%q is an election, in which %q can be elected", record.Shorten(cmp.Or(q.Text, d.Title)), q.Options[1].Label)
		if len(q.Options) == 3 && q.Threshold != nil {
			text += fmt.Sprintf(", and votes for %q count against %q", q.Options[2].Label, q.Options[0].Label)
		}
		p.warns("%s; if it is to be carried or rejected, define it as a motion", text)
	}
}
