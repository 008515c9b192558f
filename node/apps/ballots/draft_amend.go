package ballots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// ActionAmend replaces a ballot that is not open yet. It exists only as an officer's action: the
// record it writes is a define.
const ActionAmend election.Action = "amend"

// amend plans the replacement of a ballot that is not open yet.
func (o *Office) amend(ctx context.Context, s *ballotState, d *BallotDraft, progress problem.Progress) (*recordPlan, error) {
	if err := s.asRegistrar("amend it"); err != nil {
		return nil, err
	}
	ballot := nameOf(s.Definition).Short()
	switch {
	case s.word.Opened != nil:
		return nil, problem.Refuse(problem.ClassFailure, "open", "its planned end can be moved; for anything else, end it and hold another vote",
			"the ballot was opened with entry %s, so people may have voted, and it can no longer be changed", placeText(*s.word.Opened)).Try(problem.MoveEnd, ballot)
	case len(s.Amends) == election.MaxAmends:
		return nil, problem.Refuse(problem.ClassFailure, "amended-often", "define another ballot", "the ballot was amended %d times, which is the limit", election.MaxAmends)
	}
	if (s.Meeting == nil) != (d.Meeting == nil) {
		return nil, problem.Refuse(problem.ClassUsage, "not-a-meeting", "define a new one instead", "an amendment cannot turn a ballot into a meeting, or the reverse")
	}
	draft, err := o.inherited(ctx, s, d)
	if err != nil {
		return nil, err
	}
	p, def, err := o.newBallot(ctx, draft, s)
	if err != nil {
		return nil, err
	}
	changes := changesOf(s.draft(), p.Definition, o.reader.Genesis().Parties)
	if len(changes) == 0 {
		// Every amendment has a new key, which is reason enough if the old one is lost.
		lacksKey, err := o.lacksKeyShares(ctx, s)
		if err != nil {
			return nil, err
		}
		if !lacksKey {
			return nil, problem.Refuse(problem.ClassFailure, "unchanged", "", "this would not change the ballot")
		}
	}
	p.Amended = changes
	for _, c := range changes {
		p.changes("%s", c)
	}
	roll, err := o.rollOfFormer(ctx, def.Amends)
	if err != nil {
		return nil, err
	}
	if err := o.refuseWeakerSecrecy(ctx, def); err != nil {
		return nil, err
	}
	if s.Sealed != nil && def.Sealed == nil {
		p.warns("the ballot is no longer secret: everybody will see how each voter ID voted")
	}
	if err := o.refuseVoters(s, def, roll); err != nil {
		return nil, err
	}
	p.describeAmendment(s, def, roll)
	p.written = func(ctx context.Context) (err error) {
		if err := o.countHeld(ctx, nil); err != nil {
			return err
		}
		if p.TakenOver, err = o.takeOver(ctx, p.Ballot.ID, progress); err == nil && p.TakenOver.Last != nil {
			p.Safe = append(p.Safe, *p.TakenOver.Last)
		}
		return err
	}
	return p, nil
}

// describeAmendment describes the consequences of an amendment for voters, desks and trustees.
func (p *recordPlan) describeAmendment(s *ballotState, def *election.Definition, roll []*election.Registration) {
	if len(roll) > 0 {
		p.changes("the roll stays, with %s and their IDs; cards that are printed already stay valid", problem.Plural(len(roll), "voter", "voters"))
		p.changes("letters that are not printed yet need the new wording: the console updates its own; for others, run the amendment with their directory")
	}
	if def.Original && def.UUID != s.UUID {
		p.warns("a desk has begun to serve the ballot, so it gets another uuid: give it to the original server's programs again")
	}
	p.next("open the ballot", problem.OpenBallot)
	if def.Sealed == nil {
		return
	}
	if def.SoleTrustee() {
		p.changes("the ballot gets a new key: a saved copy of the old one is of no use")
		return
	}
	what := "their officers accept once more"
	if sameTrustees(s.Sealed, def.Sealed) {
		what = "the nodes of those who accepted before do it by themselves"
	}
	p.changes("the trustees make a new key, because a key is for one ballot: %s. Then each saves the new secret", what)
	p.next("when the key is made, open the ballot", problem.ShowBallot)
}

func sameTrustees(a, b *election.Sealed) bool {
	return a != nil && b != nil && a.Threshold == b.Threshold && slices.Equal(a.Trustees, b.Trustees)
}

// inherited fills in the fields that officers omit from a draft with the old ballot's values: the
// uuid, the trustees, whether it closes itself or takes late voters, and the IDs of questions and options.
func (o *OfficeReader) inherited(ctx context.Context, s *ballotState, d *BallotDraft) (*BallotDraft, error) {
	out, old := *d, s.draft()
	namesTrustees := out.Sealed != nil && len(out.Sealed.Trustees) > 0
	if old.Sealed != nil && !namesTrustees && !out.Recorded {
		out.Sealed = old.Sealed
	}
	if out.Closes != "" {
		out.Autoclose = cmp.Or(out.Autoclose, old.Autoclose)
	}
	out.Late = cmp.Or(out.Late, old.Late)
	if m := out.Meeting; m != nil && !m.Recorded && len(m.Trustees) == 0 {
		out.Meeting = &DraftMeeting{Quorum: m.Quorum, Secret: m.Secret, Trustees: old.Meeting.Trustees, Threshold: cmp.Or(m.Threshold, old.Meeting.Threshold)}
	}
	out.Questions = slices.Clone(d.Questions)
	for i := range out.Questions {
		q := &out.Questions[i]
		at := slices.IndexFunc(old.Questions, func(was DraftQuestion) bool { return was.ID == q.ID || (q.ID == "" && was.Text == q.Text) })
		if at < 0 && q.ID == "" && i < len(old.Questions) && len(old.Questions) == len(out.Questions) {
			at = i // it was reworded
		}
		if at < 0 {
			continue
		}
		was := &old.Questions[at]
		q.ID, q.Options = was.ID, slices.Clone(q.Options)
		if len(q.Options) == 0 && q.expandAnswers(d.Language) == nil { // Definition reports an error
			q.inheritAnswerIDs(was)
		}
		for n := range q.Options {
			if at := slices.IndexFunc(was.Options, func(one DraftOption) bool { return one.Label == q.Options[n].Label }); at >= 0 && q.Options[n].ID == "" {
				q.Options[n].ID = was.Options[at].ID
			}
		}
	}
	if out.UUID != "" && out.UUID != s.UUID {
		return &out, nil
	}
	out.UUID = s.UUID
	for _, id := range append(slices.Clone(s.Amends), s.ID) {
		course, err := o.tallies.Course(ctx, id)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(s.Desks, course.Serves) {
			out.UUID = "" // a desk serves only one ballot per uuid
		}
	}
	return &out, nil
}

// refuseWeakerSecrecy refuses an amendment under which cards for a secret ballot would cast less
// secret votes.
func (o *OfficeReader) refuseWeakerSecrecy(ctx context.Context, def *election.Definition) error {
	weakened, err := o.tallies.Weakened(ctx, def)
	if err != nil {
		return err
	}
	for _, id := range weakened {
		registrations, err := o.tallies.Registrations(ctx, id, "")
		if err != nil {
			return err
		}
		if len(registrations) > 0 { // in a secret ballot, every voter has a card
			return problem.Refuse(problem.ClassFailure, "secrecy-weakened", "define a new ballot instead, with new cards",
				"cards were registered for the secret ballot %s, so an amendment must keep it secret, with no new trustee, no lower threshold and no older rules",
				id.String()[:records.ShortBallot]).Try(problem.DefineBallot)
		}
	}
	return nil
}

// refuseVoters rejects an amendment that would leave a registered voter unable to vote.
func (o *OfficeReader) refuseVoters(s *ballotState, def *election.Definition, roll []*election.Registration) error {
	cards, holds := map[election.CardKey]bool{}, map[string]int{}
	for _, r := range roll {
		var why string
		holds[r.Proxy]++
		switch byCard := r.Card != (election.CardKey{}); {
		case r.Proxy != "" && s.Proxies > 0 && holds[r.Proxy] > def.Proxies:
			why = fmt.Sprintf("has given the vote to voter %s, who could hold only %d", r.Proxy, def.Proxies)
		case byCard && def.Voters == election.ByDesk:
			why = "votes by card, and the ballot would take votes at desks only"
		case !byCard && def.Voters == election.ByCard:
			why = "votes at a desk, and the ballot would take votes by card only"
		case !byCard && !slices.Contains(def.Desks, r.Desk):
			why = "votes at " + s.parties.Of(r.Desk) + ", which would no longer be a desk of the ballot"
		case def.Sealed != nil && !def.Weights && r.Weight != 1:
			why = "has a weight, and in a secret ballot without weights nobody does"
		case def.Sealed != nil && byCard && cards[r.Card]:
			why = "has the same card as another voter, which a secret ballot does not allow"
		}
		if cards[r.Card] = true; why != "" {
			return problem.Refuse(problem.ClassFailure, "roll-does-not-fit", "give the voter another way to vote first, or take the voter off the roll; or leave that part of the ballot as it is",
				"voter %s %s", r.VoterID, why).Try(problem.ListVoters, nameOf(s.Definition).Short())
		}
	}
	return nil
}

// rollOfFormer returns the active registrations of the superseded ballots, in the order of
// [SortRegistrations]. For each voter, the newest ballot that registered them decides.
func (o *OfficeReader) rollOfFormer(ctx context.Context, former []record.ContentID) (roll []*election.Registration, err error) {
	at := map[string]int{} // by voter ID
	for _, id := range former {
		registrations, err := o.tallies.Registrations(ctx, id, "")
		if err != nil {
			return nil, err
		}
		for i := range registrations {
			r := &registrations[i]
			n, known := at[r.VoterID]
			if !known {
				n = len(roll)
				at[r.VoterID], roll = n, append(roll, nil)
			}
			if roll[n] = nil; isActive(r) {
				roll[n] = r.Registration
			}
		}
	}
	roll = slices.DeleteFunc(roll, func(r *election.Registration) bool { return r == nil })
	slices.SortStableFunc(roll, func(a, b *election.Registration) int { return compareVoters(a.VoterID, a.Proxy, b.VoterID, b.Proxy) })
	return roll, nil
}

// leftBehind returns the voters of the superseded ballots who have never been registered in d.
func (o *OfficeReader) leftBehind(ctx context.Context, d *election.Definition) ([]*election.Registration, error) {
	if len(d.Amends) == 0 {
		return nil, nil
	}
	roll, err := o.rollOfFormer(ctx, d.Amends)
	if err != nil || len(roll) == 0 {
		return nil, err
	}
	registrations, err := o.tallies.Registrations(ctx, d.ID, "")
	if err != nil {
		return nil, err
	}
	here := make(map[string]bool, len(registrations))
	for i := range registrations {
		here[registrations[i].VoterID] = true
	}
	return slices.DeleteFunc(roll, func(r *election.Registration) bool { return here[r.VoterID] }), nil
}

// takeOver registers the voters that leftBehind returns. It resumes an interrupted run.
func (o *Office) takeOver(ctx context.Context, ballot record.ContentID, p problem.Progress) (*Enrolled, error) {
	def, err := o.tallies.Definition(ctx, ballot)
	if err != nil {
		return nil, err
	}
	left, err := o.leftBehind(ctx, def)
	if err != nil {
		return nil, err
	}
	toMake := make([]records.ToMake, len(left))
	for i, old := range left {
		r := *old
		r.Ballot, r.BUUID, r.Replaces = def.ID, def.UUID, nil
		payload, err := r.Payload()
		if err != nil {
			return nil, err
		}
		toMake[i] = records.ToMake{Kind: election.KindVote, Payload: payload}
	}
	return o.enter(ctx, def.ID, toMake, p)
}

// finishAmending carries over the rest of an amended ballot's roll.
func (o *Office) finishAmending(ctx context.Context, a *Act, p problem.Progress) (*Acted, error) {
	s, err := o.loadState(ctx, a.Ballot, p)
	if err != nil {
		return nil, err
	}
	if err := s.asRegistrar("amend it"); err != nil {
		return nil, err
	}
	left, err := o.leftBehind(ctx, s.Definition)
	if err != nil {
		return nil, err
	}
	if len(left) == 0 || s.word.Opened != nil {
		return nil, problem.Refuse(problem.ClassUsage, "unchanged", "give a change, or the whole ballot; start from its current draft", "no change to the ballot was given").
			Try(problem.ShowBallotDraft, nameOf(s.Definition).Short())
	}
	done := &Acted{Action: ActionAmend, DryRun: a.DryRun, Ballot: nameOf(s.Definition), Kind: election.KindVote, Payload: []byte("null"), MustCite: []records.Place{},
		Changes: []string{problem.Plural(len(left), "voter", "voters") + " of the ballot as it was before are registered"}}
	if a.DryRun {
		return done, nil
	}
	if o.writer == nil {
		return nil, errors.ErrUnsupported
	}
	if done.TakenOver, err = o.takeOver(ctx, s.ID, p); err != nil {
		return nil, err
	}
	if done.TakenOver.Last != nil {
		done.Safe = []records.Place{*done.TakenOver.Last}
	}
	return done, o.countHeld(ctx, nil)
}

// refusePartOfRoll refuses to open a ballot until its whole roll has been carried over.
func (o *OfficeReader) refusePartOfRoll(ctx context.Context, s *ballotState) error {
	left, err := o.leftBehind(ctx, s.Definition)
	if err != nil || len(left) == 0 {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "roll-not-whole", "a running node finishes this automatically; or do it now",
		"the ballot was amended, and a part of its roll is not registered again yet: %s", problem.Plural(len(left), "voter", "voters")).Try(problem.FinishAmending, nameOf(s.Definition).Short())
}

// Amendment describes a change made to a ballot before it was opened.
type Amendment struct {
	Ballot  record.ContentID `json:"ballot"` // the superseded ballot
	At      records.Place    `json:"at"`     // the entry of the new definition
	Time    problem.Moment   `json:"time"`
	Changes []Change         `json:"changes"`
}

// amendments returns a ballot's amendments, oldest first.
func (o *OfficeReader) amendments(ctx context.Context, s *ballotState) (all []Amendment, err error) {
	before := make([]*election.Definition, 0, len(s.Amends)+1)
	for _, id := range s.Amends {
		newest, err := o.tallies.Newest(ctx, id)
		if err != nil {
			return nil, err
		}
		if newest != s.ID { // it was opened, so it was not superseded
			continue
		}
		def, err := o.tallies.Definition(ctx, id)
		if err != nil {
			return nil, err
		}
		before = append(before, def)
	}
	if len(before) == 0 {
		return nil, nil
	}
	held, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, err
	}
	for i, def := range append(before, s.Definition)[1:] {
		a := Amendment{Ballot: before[i].ID, Changes: changesOf(DraftOf(before[i]), DraftOf(def), s.parties)}
		for _, b := range held {
			if b.ID == def.ID {
				a.At = records.Place(b.At)
			}
		}
		when, err := o.timeOf(ctx, election.Place(a.At))
		if err != nil {
			return nil, err
		}
		a.Time = problem.Moment{Time: when}
		all = append(all, a)
	}
	return all, nil
}

// First returns the ballot's ID before any amendment. Vaults store its voters under that ID.
func (n *BallotName) First() record.ContentID {
	if len(n.Amends) > 0 {
		return n.Amends[0]
	}
	return n.ID
}
