package ballots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Office is the in-process implementation of [Elections].
type Office struct {
	reader  *records.Reader
	writer  records.Writer // nil if read-only
	tallies *livetally.Elections
	opts    ElectionOptions
	acting  *sync.Mutex // held from validation until the write
}

// ElectionOptions configures [NewElections].
type ElectionOptions struct {
	// Writer appends to the node's own log. It is nil for read-only use.
	Writer records.Writer
	// Follows is the live tally of a running node. If it is nil, the ledger is counted on demand
	// and no new entries arrive.
	Follows *livetally.Elections
	// ViewAfter is how long cosigners wait for desks to shut; 0 means the default.
	ViewAfter time.Duration
	// Acting is held from validation until the write. Instances that act on the same ledger for
	// different users must share it. If nil, a new mutex is used.
	Acting *sync.Mutex
	// Secrets holds this node's trustee secrets; it may be nil.
	Secrets *trustee.Secrets
	// Rules is nil if this node knows nothing of the other parties' releases.
	Rules RuleSupport
	// Venue holds the local state of meetings. If it is nil, there are no agendas.
	Venue *Venue
	// Reachable reports whether this node is connected to a party. If it is nil, it is to none.
	Reachable func(ledger.Origin) bool
	// NodeWrite writes a record on the node's own behalf. If it is nil, the node cannot be a sole
	// trustee.
	NodeWrite func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
}

// NewElections returns the [Elections] of an open ledger.
func NewElections(r *records.Reader, o ElectionOptions) *Office {
	if o.ViewAfter == 0 {
		o.ViewAfter = livetally.DefaultViewAfter
	}
	b := o.Follows
	if b == nil {
		own, _ := r.Own()
		b = livetally.New(r.Store(), livecount.New(r.Store(), own), own)
	}
	if o.Acting == nil {
		o.Acting = new(sync.Mutex)
	}
	if o.Venue == nil {
		o.Venue = NewVenue("")
	}
	return &Office{reader: r, writer: o.Writer, tallies: b, opts: o, acting: o.Acting}
}

// countHeld brings the tally up to date with the stored entries. The first call can be slow.
func (o *Office) countHeld(ctx context.Context, p problem.Progress) error {
	counted := make(chan error, 1)
	go func() { counted <- o.tallies.Update(ctx) }()
	tick := time.NewTicker(problem.ReportEvery)
	defer tick.Stop()
	for {
		select {
		case err := <-counted:
			return err
		case <-tick.C:
			done, total := o.tallies.Progress()
			p.Tell(problem.Work{What: "reading ballots", Unit: "entries", Done: done, Total: total})
		}
	}
}

// Short returns the abbreviated content ID by which people refer to the ballot.
func (n BallotName) Short() string { return n.ID.String()[:records.ShortBallot] }

func nameOf(d *election.Definition) BallotName {
	return BallotName{ID: d.ID, Title: d.Title, UUID: d.UUID, Test: d.Test, Language: d.Language, Amends: d.Amends,
		IsMeeting: d.Meeting != nil, ItemOf: d.Item}
}

// find looks up an official ballot by name. If that ballot was superseded, find returns the current
// version, and the named one as former.
func (o *Office) find(ctx context.Context, name string) (b, former *livetally.Ballot, err error) {
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, nil, err
	}
	var official, titled, others []livetally.Ballot
	lower := strings.ToLower(name)
	for _, b := range all {
		byID := len(name) >= records.MinPrefix && strings.HasPrefix(b.ID.String(), lower)
		byTitle := strings.EqualFold(b.Title, name)
		switch {
		case !byID && !byTitle:
		case b.Standing != livetally.Official:
			others = append(others, b)
		case byID:
			official = append(official, b)
		default:
			titled = append(titled, b)
		}
	}
	current := func(b livetally.Ballot) bool { return b.Newest == b.ID }
	if len(official) == 0 {
		titled = latestItems(titled, all)
		official = titled
		if slices.ContainsFunc(titled, current) { // superseded ballots may have had the same title
			official = slices.DeleteFunc(titled, func(b livetally.Ballot) bool { return !current(b) })
		}
	}
	var names []string // IDs of the current versions of the matches
	for _, n := range official {
		if name := n.Newest.String()[:records.ShortVoter]; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	switch {
	case len(names) == 1:
		if !slices.ContainsFunc(official, current) {
			former = &official[0]
		}
		at := slices.IndexFunc(all, func(b livetally.Ballot) bool {
			return b.ID == official[0].Newest && b.Standing == livetally.Official
		})
		return &all[at], former, nil
	case len(names) > 1:
		return nil, nil, problem.Refuse(problem.ClassUsage, "ambiguous", "name the ballot by its ID; see which is which", "%q names several ballots: %s", record.Shorten(name), strings.Join(names, ", ")).Try(problem.ListBallots)
	case len(others) > 0:
		return nil, nil, problem.Refuse(problem.ClassNotFound, "no-official-ballot", "an official ballot is in the log of its registrar, who must be named in the genesis document",
			"%q names no official ballot: this copy of it is in the log of %v, and its registrar is %v", record.Shorten(name), others[0].At.Origin, others[0].Registrar)
	}
	return nil, nil, problem.Refuse(problem.ClassNotFound, noSuchBallot, "see which ballots there are", "there is no ballot %q here", record.Shorten(name)).Try(problem.ListBallots)
}

// latestItems replaces each item by its last definition among all ballots. A repeated vote has a new
// definition, and an amended motion a new title too.
func latestItems(some, all []livetally.Ballot) []livetally.Ballot {
	for i, b := range some {
		for _, later := range all {
			sameItem := b.ItemOf != nil && later.ItemOf != nil && *later.ItemOf == *b.ItemOf && later.UUID == b.UUID
			if sameItem && later.Standing == livetally.Official && later.Registrar == b.Registrar {
				some[i] = later
			}
		}
	}
	return some
}

// ballotState is the state of a ballot against which actions are validated.
type ballotState struct {
	*election.Definition
	former  *livetally.Ballot // the ballot that the caller named, if it was superseded
	at      election.Place    // the definition's entry
	own     ledger.Origin
	parties ledger.Parties
	word    *election.Result // a brief count that trusts every stored entry; for a closed ballot, its result
	find    func(name string) ([]election.RegState, error)
	course  *livetally.Course
	// closed is the result as of the close, or nil without a valid close. The close may not be
	// vouched for yet; worth is its finality.
	closed *election.Result
	worth  Finality
}

// loadState looks up a ballot by name and loads its state.
func (o *Office) loadState(ctx context.Context, name string, p problem.Progress) (*ballotState, error) {
	b, former, err := o.find(ctx, name)
	if err != nil {
		return nil, err
	}
	s := &ballotState{former: former, at: b.At, parties: o.reader.Genesis().Parties, find: func(name string) ([]election.RegState, error) { return o.tallies.Find(ctx, b.ID, name) }}
	s.own, _ = o.reader.Own()
	if s.course, err = o.tallies.Course(ctx, b.ID); err != nil {
		return nil, err
	}
	if err := o.findClose(ctx, b.ID, s, p); err != nil {
		return nil, err
	}
	if s.word = s.closed; s.word == nil {
		if s.word, err = o.tallies.Brief(ctx, b.ID, true, p.Counting); err != nil {
			return nil, err
		}
	}
	s.Definition = s.word.Definition
	return s, nil
}

// phase returns the ballot's phase according to the registrar's records, whether vouched for or
// not.
func (s *ballotState) phase() election.Phase {
	switch {
	case s.closed != nil:
		return election.PhaseClosed
	case s.word.Closing != nil:
		return election.PhaseClosing
	case s.word.Opened != nil:
		return election.PhaseOpen
	}
	return election.PhaseDefined
}

// findClose sets s.closed and s.worth. Only a valid close by the registrar closes a ballot.
func (o *Office) findClose(ctx context.Context, ballot record.ContentID, s *ballotState, p problem.Progress) error {
	s.worth = Provisional
	if s.course.Quorum == 0 {
		s.worth = OnePartysWord
	}
	valid := map[ledger.Hash]*election.Result{}
	for _, at := range s.course.Closes {
		r, err := o.tallies.CountAt(ctx, ballot, at, p.Counting)
		if err != nil {
			return err
		}
		if r.Close == nil {
			continue
		}
		if valid[r.Close.Hash] = r; s.closed == nil {
			s.closed = r
		}
	}
	if len(valid) > 1 { // the registrar's log forked, and the live domain shows which branch counts
		closed, _, err := o.tallies.Closed(ctx, ballot, p.Counting)
		if err != nil {
			return err
		}
		if closed != nil {
			s.closed = closed
		}
	}
	if s.closed != nil {
		s.worth = o.tallies.Certainty(*s.closed.Close)
	}
	return nil
}

// recordPlan is a record that is about to be written.
type recordPlan struct {
	*Acted
	payload  *record.Dict
	blocked  error                       // prevents writing but not a dry run; usually nil
	admitted func(context.Context) error // runs once the record is authorised, before it is stored; may be nil
	written  func(context.Context) error // runs after the record is stored; may be nil

	changesProxy bool // it grants or ends the proxy of Voter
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

// Act implements [Elections].
func (o *Office) Act(ctx context.Context, a Act, p problem.Progress) (*Acted, error) {
	if err := records.MayWrite(o.reader); err != nil {
		return nil, err
	}
	if a.Action == election.ActionClose && !a.DryRun && o.refuseEnded(ctx, a.Ballot, p) == nil {
		if err := o.prepareClose(ctx, &a, p); err != nil {
			return nil, err
		}
	}
	o.acting.Lock()
	defer o.acting.Unlock()
	if done, err := o.writtenBefore(ctx, &a); done != nil || err != nil {
		return done, err
	}
	if err := o.refuseEnded(ctx, a.Ballot, p); err != nil {
		return nil, err
	}
	if err := o.refuseItemAct(ctx, &a); err != nil {
		return nil, err
	}
	if a.Action == ActionAmend && a.Draft == nil {
		return o.finishAmending(ctx, &a, p)
	}
	return o.perform(ctx, &a, p)
}

// perform validates an act and writes its record. The caller holds acting.
func (o *Office) perform(ctx context.Context, a *Act, p problem.Progress) (*Acted, error) {
	plan, err := o.plan(ctx, a, p)
	if err != nil {
		return nil, err
	}
	plan.Action, plan.DryRun = a.Action, a.DryRun
	if plan.Payload, err = record.AppendJSON(nil, plan.payload); err != nil {
		return nil, err
	}
	if a.DryRun {
		plan.Code, plan.CardText, plan.Slip = "", "", "" // only a real write generates these
		return plan.Acted, nil
	}
	if plan.blocked != nil {
		return nil, plan.blocked
	}
	if o.writer == nil {
		return nil, errors.ErrUnsupported
	}
	if err := o.settleAttendance(ctx, plan); err != nil {
		return nil, err
	}
	if err := o.write(ctx, plan, a.Header); err != nil {
		return plan.Acted, err
	}
	o.followUp(ctx, plan)
	return plan.Acted, nil
}

// writtenBefore returns the record already written with the act's header, or nil if there is none.
func (o *Office) writtenBefore(ctx context.Context, a *Act) (*Acted, error) {
	kind := kindOf(a.Action)
	put, r, err := o.reader.WrittenUnder(ctx, kind, a.Header)
	if put == nil || err != nil {
		return nil, err
	}
	if action := election.Action(records.TextField(r, "Action")); action != a.Action && (a.Action != ActionAmend || action != election.ActionDefine) {
		return nil, problem.Refuse(problem.ClassFailure, "header-conflict", "use a new header for each record", "%v is the header of another record", *a.Header)
	}
	acted := &Acted{Action: a.Action, Kind: kind, MustCite: []records.Place{}, Changes: []string{"nothing: it was done before"}, Put: put}
	acted.Payload, err = record.AppendJSON(nil, r.Payload())
	return acted, err
}

// kindOf returns the kind of the record that an act writes.
func kindOf(a election.Action) string {
	switch a {
	case election.ActionRegister, election.ActionCast, election.ActionUncast, election.ActionWithdraw, election.ActionChallenge:
		return election.KindVote
	}
	return election.KindBallot
}

// write makes the record and stores it.
func (o *Office) write(ctx context.Context, plan *recordPlan, header *uuid.UUID) error {
	cite := map[ledger.Origin]uint64{}
	for _, at := range plan.MustCite {
		cite[at.Origin] = at.Seq
	}
	in := records.Make(ctx, o.writer.Genesis(), records.ToMake{Kind: plan.Kind, Payload: plan.payload, Header: header, MustCite: cite})
	in.Admitted = plan.admitted
	out, err := o.writer.WriteOne(ctx, in)
	if err != nil {
		return err
	}
	result := out.Result("")
	plan.Put = &result
	at := records.Place{Origin: out.Ack.Origin, Seq: out.Ack.Seq, Hash: out.Ack.Hash}
	plan.Safe = append(plan.Safe, at)
	if plan.Action == election.ActionDefine || plan.Action == ActionAmend {
		plan.Ballot.ID = out.ContentID
		plan.ToDo.On = []string{plan.Ballot.Short()}
	}
	if plan.Action == election.ActionRegister {
		plan.Reg = out.ContentID.String()
	}
	if plan.written != nil {
		if err := plan.written(ctx); err != nil {
			return err
		}
	}
	return o.countHeld(ctx, nil)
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
		err = o.open(ctx, p, s)
	case election.ActionRegister:
		if err = o.register(ctx, p, s, a.Register); err == nil {
			err = o.checkKey(ctx, p, s)
		}
	case election.ActionCast, election.ActionUncast:
		err = o.vote(p, s, a)
	case election.ActionWithdraw:
		err = o.withdraw(ctx, p, s, a)
	case election.ActionChallenge:
		err = o.challenge(ctx, p, s, a)
	case election.ActionClosing:
		if err = o.closing(p, s); err == nil {
			err = cmp.Or(o.refuseOpenItem(ctx, s), o.warnOfClosing(ctx, p, s))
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
		return nil, nil, problem.Refuse(problem.ClassDenied, "not-named", "define it on the node of a member or a cosigner; see who they are",
			"this node, %v, is neither a member nor a cosigner in the genesis document, and only ballots of those are official", own).Try(problem.ShowNetwork)
	}
	if d == nil {
		return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "", "there is no draft")
	}
	def, err := d.withTrustees(&o.reader.Genesis().Rules).Definition(own, o.reader.Genesis().Parties)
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
	older := d.OlderRules || former != nil && former.AcceptsUnproved() // its voters may rely on older programs
	tellers := d.Meeting != nil && (d.Meeting.Tellers || former != nil && former.Rules() >= election.ProofRulesVersion)
	if err := o.chooseRules(p, def, older, tellers); err != nil {
		return nil, nil, err
	}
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
			p.changes("another ballot has this title already, %s; name them by their IDs", b.ID.String()[:records.ShortBallot])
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

// asRegistrar returns a refusal unless this node is the ballot's registrar.
func (s *ballotState) asRegistrar(what string) error {
	if s.own == s.Registrar {
		return nil
	}
	return problem.Refuse(problem.ClassDenied, "not-registrar", "do it on the registrar's node", "only the ballot's registrar, %s, can %s; this node is %s", s.parties.Of(s.Registrar), what, s.parties.Of(s.own))
}

// notClosed returns a refusal if the ballot is closed.
func (s *ballotState) notClosed() error {
	if s.closed != nil {
		return problem.Refuse(problem.ClassFailure, "closed", "see the result", "the ballot is closed, with entry %s", placeText(*s.closed.Close)).Try(problem.CountBallot, nameOf(s.Definition).Short())
	}
	return nil
}

// placeText names an entry in a sentence.
func placeText(p election.Place) string { return fmt.Sprintf("%v/%d", p.Origin, p.Seq) }

// serve plans the record that makes this node a desk.
func (o *Office) serve(ctx context.Context, p *recordPlan, s *ballotState) error {
	if !slices.Contains(s.Desks, s.own) {
		return problem.Refuse(problem.ClassDenied, "not-a-desk", "see which desks it has", "this node, %s, is not a desk of the ballot", s.parties.Of(s.own)).Try(problem.ShowBallot, p.Ballot.Short())
	}
	if err := s.notClosed(); err != nil {
		return err
	}
	if s.serves(s.own) {
		return problem.Refuse(problem.ClassFailure, "already", "", "this node serves the ballot already")
	}
	others, err := o.tallies.Ballots(ctx)
	if err != nil {
		return err
	}
	for _, b := range others {
		if b.UUID != s.UUID || b.ID == s.ID || b.Standing != livetally.Official {
			continue
		}
		if course, err := o.tallies.Course(ctx, b.ID); err != nil {
			return err
		} else if course.Serves(s.own) {
			return problem.Refuse(problem.ClassFailure, "already", "a desk serves one ballot of each uuid: have the ballot defined again with another one",
				"this node serves another ballot with the same uuid, %q", b.Title)
		}
	}
	p.payload, err = election.OfficerPayload(election.ActionServe, s.ID)
	p.cites(s.own, s.at)
	p.changes("this node is a desk of the ballot: what it writes for its voters counts from then on")
	p.changes("votes for them are taken from users with the role desk, and from nobody else")
	return err
}

// serves reports whether a desk serves the ballot.
func (s *ballotState) serves(desk ledger.Origin) bool { return s.course.Serves(desk) }

// open plans the opening.
func (o *Office) open(ctx context.Context, p *recordPlan, s *ballotState) (err error) {
	if err := s.asRegistrar("open it"); err != nil {
		return err
	}
	if s.former != nil { // the officer must know which version is being opened
		return problem.Refuse(problem.ClassFailure, "amended", "look at what it asks now, and open that one", "ballot %s was amended, and %s took its place: %q",
			s.former.ID.String()[:records.ShortBallot], p.Ballot.Short(), s.Title).Try(problem.OpenBallot, p.Ballot.Short())
	}
	if s.word.Opened != nil {
		return problem.Refuse(problem.ClassFailure, "already", "check its status", "the ballot was opened already, with entry %s", placeText(*s.word.Opened)).Try(problem.ShowBallot, p.Ballot.Short())
	}
	if err := o.checkEndAtOpening(p, s); err != nil {
		return err
	}
	for _, warning := range s.draft().reversalWarnings() {
		p.warnOfRisk(ReversedAnswers, "%s", warning)
	}
	o.warnOfRoll(p, s)
	if err := o.refuseWeakerSecrecy(ctx, s.Definition); err != nil { // 0.1.0 wrote such amendments
		return err
	}
	if err := o.refusePartOfRoll(ctx, s); err != nil {
		return err
	}
	if err := o.checkReleases(p, s.Definition); err != nil {
		return err
	}
	if s.Sealed != nil { // key generation precedes the roll and the cards
		if err := o.refuseWithoutKey(ctx, s); err != nil {
			return err
		}
	}
	on := rollOf(s.word).Registered
	roll := election.Open{Registered: on.Number, Weight: on.Weight}
	if roll.Registered == 0 && !s.Late { // nobody could ever vote, and opening is irreversible
		return problem.Refuse(problem.ClassFailure, "no-voters", "register the voters first",
			"nobody is registered, and nobody could be after the opening").Try(problem.EnterRoll, p.Ballot.Short())
	}
	if s.Sealed == nil {
		p.payload, err = roll.Payload(s.ID)
	} else {
		p.payload, err = o.openSealed(ctx, p, s, roll)
	}
	if err != nil {
		return err
	}
	if s.Meeting != nil {
		p.changes("%s can check in; more can be added, but none removed", problem.Plural(uint64(roll.Registered), "member", "members"))
		p.next("check members in, then open the first item", problem.OpenItem)
		return nil
	}
	p.changes("the roll is fixed: %s with the weight %d", problem.Plural(uint64(roll.Registered), "voter", "voters"), roll.Weight)
	p.changes("votes count from then on; the registrar can no longer remove voters or votes")
	p.comesEarly("voting begins", s.Opens, s.Zone)
	if err := o.warnOfOpening(ctx, p, s); err != nil {
		return err
	}
	if !s.Late {
		p.changes("no more voters can be added; lost cards can still be replaced")
	}
	p.next("voters can vote; when time is up, announce the end", problem.AnnounceClosing)
	return err
}

// isActive reports whether a registration is active, by the registrar's log alone.
func isActive(r *election.RegState) bool { return r.Class != election.OffRoll && r.Replaced == nil }

// closing plans the announcement that voting ends.
func (o *Office) closing(p *recordPlan, s *ballotState) (err error) {
	if err := errors.Join(s.asRegistrar("announce its end"), s.notClosed()); err != nil {
		return err
	}
	switch {
	case s.word.Opened == nil:
		return problem.Refuse(problem.ClassFailure, "not-open", "open it first", "the ballot is not open").Try(problem.OpenBallot, p.Ballot.Short())
	case s.word.Closing != nil:
		return problem.Refuse(problem.ClassFailure, "already", "close the ballot", "the end was announced already, with entry %s", placeText(*s.word.Closing)).Try(problem.CloseBallot, p.Ballot.Short())
	}
	o.warnOfGaps(p, s)
	p.payload, err = election.OfficerPayload(election.ActionClosing, s.ID)
	p.next("close the ballot", problem.CloseBallot)
	on := rollOf(s.word)
	p.changes("voting ends for good: %d of %s voted", on.Voted.Number, problem.Plural(uint64(on.Registered.Number), "voter has", "voters have"))
	if left := on.Registered.Number - on.Voted.Number - on.Withdrawn.Number; left > 0 {
		p.changes("%s not voted, and no longer can", problem.Plural(uint64(left), "voter has", "voters have"))
	}
	p.comesEarly("voting ends", s.plan().Closes, s.Zone)
	p.checkTurnout(s.Definition, on)
	if s.course.Quorum == 0 {
		p.changes("desks stop taking votes")
		return err
	}
	p.changes("desks shut for it, and cosigners say what they have seen; votes that they have not seen by then do not count")
	p.next("close the ballot, which waits for them", problem.CloseBallot)
	return err
}
