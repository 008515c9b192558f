package ballots

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// ruleSupport sorts the parties of a ballot by what is known of their release. A node that does not
// support a ballot's rules cannot see the ballot, so it neither serves it nor answers its closing.
type ruleSupport struct {
	older   []ledger.Origin // known not to support the newest rules
	unknown []ledger.Origin // never seen by this node
	// quorumKnown reports whether the cosigners known to support the newest rules can close the ballot.
	quorumKnown bool
	// quorumPossible is the same if the unknown cosigners turn out to support them too.
	quorumPossible bool
}

func (o *office) ruleSupport(d *election.Definition) ruleSupport {
	genesis := o.r.Genesis()
	parties := slices.Concat(genesis.Cosigners, d.Desks)
	if d.Sealed != nil {
		parties = append(parties, d.Sealed.Trustees...)
	}
	var s ruleSupport
	s.older, s.unknown = o.o.Rules.Behind(d.Registrar, parties...)
	older, unknown := o.o.Rules.Behind(d.Registrar, genesis.Cosigners...)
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
			return fmt.Sprintf("question %s %s", d.Questions[i].ID, needs)
		}
	}
	return ""
}

// chooseRules gives a new ballot rules 4 only if it needs them, and else rules 3 if all its parties
// support them. Otherwise it falls back to the oldest rules that cover the ballot, or refuses a ballot
// that might never close.
func (o *office) chooseRules(p *recordPlan, d *election.Definition) error {
	if d.OldestRules() >= election.MeetingRulesVersion {
		return checkRules4(o.o.Rules4, o.r.Genesis(), d)
	}
	s, parties, needs := o.ruleSupport(d), o.r.Genesis().Parties, needsNewestRules(d)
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

// checkRules4 refuses a ballot with [election.MeetingRulesVersion] unless a quorum of cosigners and all
// its trustees are known to support them. Release 0.1.0 never answers the closing of such a ballot.
func checkRules4(supports records.Counts, genesis *ledger.Genesis, d *election.Definition) error {
	older, unknown := supports.Behind(d.Registrar, genesis.Cosigners...)
	behind := slices.Concat(older, unknown)
	if len(genesis.Cosigners)-len(behind) >= genesis.Quorum {
		behind = nil
	}
	if s := d.Trustees(); s != nil && behind == nil {
		older, unknown = supports.Behind(d.Registrar, s.Trustees...)
		behind = slices.Concat(older, unknown)
	}
	if len(behind) == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "older-nodes", "have pyvnode upgraded there, and connect to them once",
		"the ballot needs version %d of the counting rules, which %s may not support", election.MeetingRulesVersion, genesis.Parties.List(behind))
}

const olderRulesCaveat = "Its result may be flagged as depending on late, replaced or contested voters who could not have changed it"

// outdatedParties returns a warning about the parties whose release may not support a defined ballot,
// and reports whether enough cosigners remain to close it.
func (o *office) outdatedParties(d *election.Definition) (warning string, closable bool) {
	s := o.ruleSupport(d)
	if d.Rules() == election.RulesVersion || len(s.older) == 0 {
		return "", true
	}
	return fmt.Sprintf("the release of pyvnode at %s may be too old to see this ballot: have it upgraded", o.r.Genesis().Parties.List(s.older)),
		s.quorumPossible
}

// checkReleases refuses to open a ballot that too few cosigners could close.
func (o *office) checkReleases(p *recordPlan, d *election.Definition) error {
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
		text := fmt.Sprintf("question %s is an election, in which %q can be elected", q.ID, q.Options[1].Label)
		if len(q.Options) == 3 && q.Threshold != nil {
			text += fmt.Sprintf(", and votes for %q count against %q", q.Options[2].Label, q.Options[0].Label)
		}
		p.warns("%s; if it is to be carried or rejected, define it as a motion", text)
	}
}
