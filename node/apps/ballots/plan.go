package ballots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// recordPlan is a record that is about to be written.
type recordPlan struct {
	*Acted
	payload *record.Dict
	// blocked, if not nil, prevents writing but not a dry run.
	blocked  error
	admitted func(context.Context) error // runs once the record is authorised, before it is stored; may be nil
	written  func(context.Context) error // runs after the record is stored; may be nil

	// changesProxy is set if the record grants or ends the proxy of Voter.
	changesProxy bool
	// sideEffects prevent writing, unless the caller accepts them.
	sideEffects []sideEffect
}

// cites requires an entry to be in the record's causal past. Entries of the node's own log always
// are.
func (p *recordPlan) cites(own ledger.Origin, of election.Place) {
	at := records.Place(of)
	if at.Origin == own {
		return
	}
	for i, c := range p.MustCite {
		if c.Origin == at.Origin {
			if c.Seq < at.Seq {
				p.MustCite[i] = at
			}
			return
		}
	}
	p.MustCite = append(p.MustCite, at)
}

// changes adds a description of one of the record's effects.
func (p *recordPlan) changes(format string, args ...any) {
	p.Changes = append(p.Changes, fmt.Sprintf(format, args...))
}

// warns adds a reason not to write the record now.
func (p *recordPlan) warns(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

// next sets the step to suggest after the record is written.
func (p *recordPlan) next(what string, by problem.Task) {
	p.Next, p.ToDo = what, problem.Do(by, p.Ballot.Short())
}

// comesEarly warns if an action comes before its announced time.
func (p *recordPlan) comesEarly(what, told, zone string) {
	at, err := time.Parse(time.RFC3339, told)
	left := time.Until(at)
	if err != nil || left <= 0 {
		return
	}
	p.warns("people were told that %s on %s, which is %s from now", what, problem.TimeInZone(told, zone), Span(left))
}

// Span formats a duration in the largest unit that yields at least two.
func Span(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d minutes", d/time.Minute)
	}
	return "a minute"
}

// plan validates an act and returns the record that it would write.
func (o *Office) plan(ctx context.Context, a *Act, progress problem.Progress) (*recordPlan, error) {
	if a.Action == election.ActionDefine {
		p, _, err := o.newBallot(ctx, a.Draft, nil)
		return p, err
	}
	s, err := o.loadState(ctx, a.Ballot, progress)
	if err != nil {
		return nil, err
	}
	if a.Action == ActionAmend {
		return o.amend(ctx, s, a.Draft, progress)
	}
	p := &recordPlan{Acted: &Acted{Ballot: nameOf(s.Definition), Kind: kindOf(a.Action), MustCite: []records.Place{}, Changes: []string{}}}
	switch a.Action {
	case election.ActionReschedule:
		err = o.reschedule(p, s, a)
	case election.ActionServe:
		err = o.serve(ctx, p, s)
	case election.ActionOpen:
		err = o.open(ctx, p, s, a.WithoutVoters)
	case election.ActionRegister:
		if err = o.register(ctx, p, s, a.Register); err == nil {
			err = o.checkKey(ctx, p, s)
		}
	case election.ActionCast, election.ActionUncast:
		err = o.vote(ctx, p, s, a)
	case election.ActionWithdraw:
		err = o.withdraw(ctx, p, s, a)
	case election.ActionChallenge:
		err = o.challenge(ctx, p, s, a)
	case election.ActionClosing:
		if err = o.closing(p, s); err == nil {
			err = cmp.Or(o.refuseUnfinishedItem(ctx, s), o.warnOfClosing(ctx, p, s))
		}
	case election.ActionClose:
		err = o.close(ctx, p, s)
	case election.ActionResult:
		err = o.stateResult(ctx, p, s, a.At)
	case election.ActionCertify:
		err = o.certify(ctx, p, s, a.At, progress)
	case election.ActionDecide:
		err = o.decide(ctx, p, s, a.Decide)
	case election.ActionConsent:
		err = o.consent(p, s)
	case election.ActionKeyOffer:
		err = o.accept(ctx, p, s)
	case election.ActionCountSum:
		err = o.decideCount(ctx, p, s, a, progress)
	default:
		err = problem.Refuse(problem.ClassUsage, "usage", "", "unknown action %q", record.Shorten(string(a.Action)))
	}
	return p, err
}

// newBallot plans a new ballot. It supersedes former, unless that is nil.
func (o *Office) newBallot(ctx context.Context, d *BallotDraft, former *ballotState) (*recordPlan, *election.Definition, error) {
	own, _ := o.reader.Own()
	if !o.reader.Genesis().Names(own) {
		return nil, nil, problem.Refuse(problem.ClassDenied, "not-named", "define it on the node of a party; see who they are",
			"this node, %v, is not a party in the genesis document, and only the ballots of parties are official", own).Try(problem.ShowNetwork)
	}
	if d == nil {
		return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "", "there is no draft")
	}
	g := o.reader.Genesis()
	d, err := d.withSecrecy(former == nil || former.Sealed != nil)
	if err != nil {
		return nil, nil, err
	}
	if err := d.refuseWithoutTrustees(&g.Rules); err != nil {
		return nil, nil, err
	}
	def, err := d.withTrustees(&g.Rules).Definition(own, g.Parties)
	if err != nil {
		return nil, nil, err
	}
	if err := o.refuseSoleTrustee(def); err != nil {
		return nil, nil, err
	}
	if former != nil {
		def.Amends = append(slices.Clone(former.Amends), former.ID)
	}
	p := &recordPlan{Acted: &Acted{Ballot: nameOf(def), Kind: election.KindBallot, MustCite: []records.Place{}, Changes: []string{}}}
	p.checkDraft(d, def)

	def.Version = rulesFor(def, former)
	p.warnOfOlderRules(def)
	if p.payload, err = def.Payload(); err != nil {
		return nil, nil, err
	}
	p.asksMotions(def)
	others, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, b := range others {
		switch {
		case slices.Contains(def.Amends, b.ID):
		case b.UUID == def.UUID:
			p.changes("another ballot has the uuid %s already; programs of the original server cannot tell them apart", def.UUID)
		case b.Standing == livetally.Official && b.Newest == b.ID && b.Title == def.Title:
			p.changes("another ballot has this title already; adding the year or the date would tell them apart")
		}
	}
	p.Definition = DraftOf(def)
	p.Motions = p.Definition.motions()
	if d.UUID == "" {
		p.Drawn = append(p.Drawn, "uuid")
	}
	p.Next, p.ToDo = "register the voters, then open the ballot. Each desk has to say on its own node that it serves the ballot", problem.Do(problem.ServeBallot)
	if def.Meeting != nil {
		o.planMeeting(p, def)
	} else if def.SoleTrustee() {
		o.planSoleTrustee(p)
	} else if def.Sealed != nil {
		p.Next, p.ToDo = "the officer of each trustee accepts on their own node; when the key of the ballot is made, register the voters", problem.Do(problem.AcceptTrustee)
	}
	return p, def, nil
}

// placeText names an entry in a sentence.
func placeText(p election.Place) string { return fmt.Sprintf("%v/%d", p.Origin, p.Seq) }
