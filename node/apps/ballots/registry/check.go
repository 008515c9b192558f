package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// BallotCheck reports duplicate people and votes in a ballot.
type BallotCheck struct {
	ballots.BallotName
	Voters   int          `json:"voters"`
	Votes    int          `json:"votes"`            // all votes cast, whatever their verdict
	People   *int         `json:"people,omitempty"` // vault entries examined
	Findings []CheckFound `json:"findings"`         // errors first
}

// CheckFound is one finding of a [BallotCheck].
type CheckFound struct {
	What CheckWhat `json:"what"`
	// Wrong is set if an officer has to decide. Otherwise the rules have resolved it and the
	// finding is informational.
	Wrong   bool                `json:"wrong"`
	Text    string              `json:"text"` // a description
	Hint    string              `json:"hint,omitempty"`
	ToDo    *problem.ToDo       `json:"-"` // Hint in machine-readable form; see [BallotCheck.With]
	Records []ballots.ToldEvent `json:"records,omitempty"`
	Entries []VaultEntry        `json:"people,omitempty"`
}

// CheckWhat is a kind of duplicate.
type CheckWhat string

// The kinds of duplicates.
const (
	TwiceRegistered  CheckWhat = "registered-twice"
	TwoElectronicIDs CheckWhat = "voter-id"      // one voter ID with two electronic IDs
	TwoVoterIDs      CheckWhat = "electronic-id" // the reverse
	OneCard          CheckWhat = "card"          // two voters with one card
	OneEntry         CheckWhat = "entry"         // two voters who are one person in the vault
	VotedTwice       CheckWhat = "voted-twice"
	SamePerson       CheckWhat = "same-person" // two people in the vault with one name, and one birth date, email address or street
)

// CheckBallot looks for duplicates in a ballot. Given a vault, it also looks for duplicates among
// the ballot's people.
func CheckBallot(ctx context.Context, e ballots.Elections, q ballots.BallotQuestion, v *vault.Vault, p problem.Progress) (*BallotCheck, error) {
	status, err := e.Status(ctx, ballots.BallotQuestion{Ballot: q.Ballot}, p)
	if err != nil {
		return nil, err
	}
	events, err := ballots.ListEvents(ctx, e, q, p)
	if err != nil {
		return nil, err
	}
	c := &BallotCheck{BallotName: status.BallotName, Voters: int(status.Held.Registered.Number), Findings: []CheckFound{}}
	c.registrations(events)
	c.votes(events)
	if v != nil {
		if err := c.people(v, events); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(c.Findings, func(a, b CheckFound) int { // errors first
		switch {
		case a.Wrong == b.Wrong:
			return 0
		case a.Wrong:
			return -1
		}
		return 1
	})
	return c, nil
}

// With returns a copy of c whose hints include the commands to run.
func (c BallotCheck) With(commands problem.Commands) *BallotCheck {
	c.Findings = slices.Clone(c.Findings)
	for i := range c.Findings {
		f := &c.Findings[i]
		f.Hint, f.ToDo = commands.Hint(f.Hint, f.ToDo), nil
	}
	return &c
}

func (c *BallotCheck) add(what CheckWhat, wrong bool, records []*ballots.ToldEvent, hint, format string, args ...any) *CheckFound {
	f := CheckFound{What: what, Wrong: wrong, Text: fmt.Sprintf(format, args...), Hint: hint}
	for _, r := range records {
		f.Records = append(f.Records, *r)
	}
	c.Findings = append(c.Findings, f)
	return &c.Findings[len(c.Findings)-1]
}

// registrations looks for duplicate registrations, and for IDs and cards shared by two voters.
func (c *BallotCheck) registrations(events []*ballots.ToldEvent) {
	type seen map[string]*ballots.ToldEvent
	voters, electronic, cards, entries := seen{}, seen{}, seen{}, seen{}
	short := c.Short()
	for _, e := range events {
		r := e.Registers
		if r == nil || e.Class == election.Copy || e.Reason == election.ReasonNotAuthorised || e.Reason == election.ReasonUnsound || e.Reason == election.ReasonBallotMismatch {
			continue
		}
		first := voters[e.Voter]
		if first == nil {
			voters[e.Voter] = e
		}
		both := []*ballots.ToldEvent{first, e}
		switch {
		case first == nil || r.Replaces != nil:
		case e.Reason == election.ReasonDuplicateRegistration:
			c.add(TwiceRegistered, false, both, "if they are two people, register the second one under another voter ID",
				"Voter %s was registered twice. The first registration counts; the second was refused, so nobody votes twice by it.", e.Voter)
		case first.Registers.ElectronicID != r.ElectronicID:
			why := "only one can be right"
			if e.Class == election.Administrative {
				why = "it was taken off the roll, and registered again"
			}
			c.add(TwoElectronicIDs, e.Class != election.Administrative, both, "check that both are the same person", "Voter ID %s has two electronic IDs: %s.", e.Voter, why)
		}
		if other := electronic[r.ElectronicID]; other != nil && other.Voter != e.Voter {
			c.add(TwoVoterIDs, true, []*ballots.ToldEvent{other, e}, "take one of them off the roll before the opening",
				"Voters %s and %s have the same electronic ID. pyvnode never generates that; they may be one person.", other.Voter, e.Voter).
				ToDo = problem.Do(problem.WithdrawVoter, short)
		} else if other == nil {
			electronic[r.ElectronicID] = e
		}
		if e.Class != election.Administrative {
			continue
		}
		if r.Card != nil {
			if other := cards[r.Card.String()]; other != nil && other.Voter != e.Voter {
				c.add(OneCard, true, []*ballots.ToldEvent{other, e}, "give one of them another card",
					"Voters %s and %s have the same card: whoever holds it votes for both.", other.Voter, e.Voter).
					ToDo = problem.Do(problem.ReissueCard, short)
			}
			cards[r.Card.String()] = e
		}
		if other := entries[r.Commit]; r.Commit != "" && other != nil && other.Voter != e.Voter {
			c.add(OneEntry, true, []*ballots.ToldEvent{other, e}, "take one of them off the roll before the opening",
				"Voters %s and %s are the same person in the vault, who could vote twice.", other.Voter, e.Voter).
				ToDo = problem.Do(problem.WithdrawVoter, short)
		} else if other == nil {
			entries[r.Commit] = e
		}
	}
}

// votes looks for voters who voted more than once.
func (c *BallotCheck) votes(events []*ballots.ToldEvent) {
	casts := map[string][]*ballots.ToldEvent{}
	var order []string
	for _, e := range events {
		if e.Action != election.ActionCast || e.Voter == "" || e.Reason == election.ReasonCarrier || e.Class == election.Copy {
			continue
		}
		c.Votes++
		if len(casts[e.Voter]) == 0 {
			order = append(order, e.Voter)
		}
		casts[e.Voter] = append(casts[e.Voter], e)
	}
	for _, voter := range order {
		all := casts[voter]
		if len(all) < 2 {
			continue
		}
		slices.SortStableFunc(all, func(a, b *ballots.ToldEvent) int { return a.Time.Compare(b.Time.Time) })
		counts := slices.IndexFunc(all, func(e *ballots.ToldEvent) bool { return e.Class == election.Counted })
		annulled := slices.ContainsFunc(all, func(e *ballots.ToldEvent) bool { return e.Reason == election.ReasonEquivocation })
		n := problem.Plural(len(all), "time", "times")
		switch {
		case annulled:
			c.add(VotedTwice, true, all, "somebody else may have the card: ask the voter, and give out another one",
				"Two different votes of voter %s have the same number, and annul each other.", voter)
		case counts >= 0:
			c.add(VotedTwice, false, all, "", "Voter %s voted %s. One vote counts: %s.", voter, n, cmp.Or(all[counts].Tracker, all[counts].Chosen))
		default:
			c.add(VotedTwice, false, all, "", "Voter %s voted %s. No vote counts, for the reasons below.", voter, n)
		}
	}
}

// people looks for duplicates among the vault entries that belong to the ballot or that its
// registrations commit to.
func (c *BallotCheck) people(v *vault.Vault, events []*ballots.ToldEvent) error {
	committed := map[string]string{}
	for _, e := range events {
		if e.Registers != nil && e.Class == election.Administrative {
			committed[e.Registers.Commit] = e.Voter
		}
	}
	var seen roll.Duplicates
	entries := map[*vault.Person]*VaultEntry{}
	n := 0
	for one, err := range v.All() {
		if err != nil {
			return err
		}
		entry := VaultEntryOf(v, one)
		voter := committed[entry.Commit.String()]
		if voter == "" && (one.Ballot != c.First().String() || one.Person.Name == ParticularsDocument) {
			continue
		}
		n++

		entries[&entry.Person] = &entry
		earlier, shared := seen.Add(&entry.Person)
		if earlier == nil {
			continue
		}

		other := *entries[earlier]
		f := CheckFound{What: SamePerson, Wrong: true, Entries: []VaultEntry{other, entry},
			Text: "Two people in the vault have the same name and " + shared + ". They may be one person, who could vote twice.",
			Hint: "ask them; if they are one person, take one voter off the roll before the opening", ToDo: problem.Do(problem.WithdrawVoter, c.Short())}
		if a, b := committed[other.Commit.String()], voter; a != "" && b != "" {
			f.Text = fmt.Sprintf("Voters %s and %s have the same name and %s. They may be one person, who could vote twice.", a, b, shared)
		}
		c.Findings = append(c.Findings, f)
	}
	c.People = &n
	return nil
}

// Facts is a record as name-value pairs, for comparison with another that has the same names.
type Facts [][2]string

// Sides returns the records or people of a finding, to be compared.
func (f *CheckFound) Sides() (sides []Facts) {
	secret := slices.ContainsFunc(f.Records, func(e ballots.ToldEvent) bool { return e.Tracker != "" })
	for i := range f.Records {
		e := &f.Records[i]
		s := Facts{{"what", string(e.Action)}, {"voter", e.Voter}}
		if r := e.Registers; r != nil {
			by := "card"
			if r.Desk != nil {
				by = "desk " + r.Desk.String()
			} else if f.What == OneCard {
				by += " " + r.Card.String()
			}
			s = append(s, [2]string{"electronic", r.ElectronicID}, [2]string{"votes by", by}, [2]string{"weight", fmt.Sprint(r.Weight)})
		} else {
			s = append(s, map[bool][2]string{true: {"tracker", e.Tracker}, false: {"chosen", e.Chosen}}[secret])
		}
		place, verdict := "", string(e.Class)
		if string(e.Reason) != verdict {
			verdict += ": " + string(e.Reason)
		}
		if e.At != nil {
			place = fmt.Sprintf("%v/%d", e.At.Origin, e.At.Seq)
		}
		sides = append(sides, append(s, [2]string{"written", e.Time.Cell()}, [2]string{"stands at", place},
			[2]string{"verdict", verdict}, [2]string{"because", e.Words}))
	}
	for i := range f.Entries {
		e := &f.Entries[i]
		s := Facts{{"entry", e.ID.String()}}
		for _, field := range e.Person.Fields() {
			s = append(s, [2]string{field.Name, *field.Text})
		}
		sides = append(sides, s)
	}
	return sides
}
