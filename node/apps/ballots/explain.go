package ballots

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// heldRecord is a stored ballot or vote record and its decoded event.
type heldRecord struct {
	entry *store.Stored
	event election.Event
}

// eachRecord visits the ledger's records of the given kinds in order of arrival.
func (o *OfficeReader) eachRecord(ctx context.Context, p problem.Progress, visit func(h *heldRecord) error, kinds ...string) error {
	const progressEvery = 1024
	var d election.Decoder
	for _, kind := range kinds {
		entries, err := store.List(ctx, o.reader.Store(), kind)
		if err != nil {
			return err
		}

		for e, err := range entries.All(ctx) {
			if err != nil {
				return err
			}
			if e.Position%progressEvery == 0 {
				p.Tell(problem.Work{What: "looking through records of kind " + kind, Unit: "records", Done: e.Position, Total: entries.Len()})
			}

			event, err := d.Decode(kind, e.Record, false)
			if err != nil {
				continue // a disputed entry, attributed to nobody
			}
			if err := visit(&heldRecord{e, event}); err != nil {
				return err
			}
		}
	}
	return nil
}

// eventReader describes the events of a ballot.
type eventReader struct {
	*ballotState
	network ledger.Hash
	r       *election.Result
	voters  map[record.ContentID]string // voter IDs, by registration
	of      map[ledger.Hash]*heldRecord // by event

	cards map[record.ContentID]election.CardKey // by registration
	trackers
}

func (o *OfficeReader) newEventReader(ctx context.Context, s *ballotState, r *election.Result) (*eventReader, error) {
	trackers, err := o.trackersOf(ctx, s, r)
	return &eventReader{ballotState: s, network: o.reader.Genesis().Network(), r: r, voters: map[record.ContentID]string{}, of: map[ledger.Hash]*heldRecord{},
		cards: map[record.ContentID]election.CardKey{}, trackers: trackers}, err
}

// readEvents loads the content of every event that has a verdict.
func (o *OfficeReader) readEvents(ctx context.Context, s *ballotState, r *election.Result, p problem.Progress) (*eventReader, error) {
	t, err := o.newEventReader(ctx, s, r)
	if err != nil {
		return nil, err
	}
	err = o.eachRecord(ctx, p, func(h *heldRecord) error {
		if r := h.event.Registration; r != nil && r.Ballot == s.ID {
			t.voters[h.event.Content], t.cards[h.event.Content] = r.VoterID, r.Card
		}
		for _, id := range t.ids(h) {
			if _, _, judged := t.r.Verdicts.Find(id); judged && t.of[id] == nil {
				t.of[id] = h
			}
		}
		return nil
	}, election.KindBallot, election.KindVote)
	return t, err
}

// readSomeEvents loads the content of the given events.
func (o *OfficeReader) readSomeEvents(ctx context.Context, s *ballotState, r *election.Result, some []election.Subject) (*eventReader, error) {
	t, err := o.newEventReader(ctx, s, r)
	if err != nil {
		return nil, err
	}

	var d election.Decoder
	for _, of := range some {
		e, err := o.reader.Store().Exact(ctx, store.Ref{Origin: of.At.Origin, Seq: of.At.Seq}, of.At.Hash)
		if err != nil {
			return nil, err
		}
		event, err := d.Decode(e.Header.Kind, e.Record, false)
		if err != nil {
			continue // a disputed entry, attributed to nobody
		}

		h := &heldRecord{&store.Stored{Entry: e}, event}
		if t.of[of.Event] = h; h.reg() != nil {
			t.voters[*h.reg()], t.cards[*h.reg()] = of.Voter, of.Card
		}
	}
	return t, nil
}

// ids returns the event IDs of a record: its own, and that of the statement it carries.
func (t *eventReader) ids(h *heldRecord) []ledger.Hash {
	ids := []ledger.Hash{h.entry.Hash}
	if s := h.event.Statement; s != nil {
		ids = append(ids, s.In(t.network).ID())
	}
	return ids
}

// reg returns the registration that an event is about.
func (h *heldRecord) reg() *record.ContentID {
	switch e := &h.event; {
	case e.Registration != nil:
		return &e.Content
	case e.Statement != nil:
		return &e.Statement.Reg
	case e.Vote != nil && e.Vote.HasReg:
		return &e.Vote.Reg
	}
	return nil
}

// voterOf returns the ID of the voter that an event concerns, or "". The original server's programs
// name voters by ID, even unregistered ones.
func (t *eventReader) voterOf(h *heldRecord) string {
	if reg := h.reg(); reg != nil {
		return t.voters[*reg]
	}
	if h.event.IsOriginal() {
		return h.event.Labels.VoterID
	}
	return ""
}

// describe combines a verdict with its event's content.
func (t *eventReader) describe(v *count.Verdict) ToldEvent {
	told := ToldEvent{Verdict: *v, Words: election.Explain(v.Class, v.Reason)}
	h := t.of[v.Event]
	if h == nil {
		return told
	}
	e := &h.event
	at := records.PlaceOf(h.entry.Entry)
	told.Action, told.At, told.Time, told.Bad = e.Action, &at, problem.Moment{Time: ledger.EntryTime(&h.entry.Header)}, e.Malformed
	told.Reg, told.Voter = h.reg(), t.voterOf(h)
	if e.Registration != nil {
		told.Registers = registersOf(e.Registration)
	}
	if v.Reason == election.ReasonCarrier {
		return told // the statement's own event has the details
	}
	var choices election.Choices
	switch {
	case e.Statement != nil:
		told.N, told.Text, choices = e.Statement.N, e.Statement.Text, e.Statement.Choices
	case e.Vote != nil:
		told.Text, choices = e.Vote.Text, e.Vote.Choices
		if !e.Vote.Slip.IsZero() {
			told.Slip = &e.Vote.Slip
		}
	}
	if e.Action != election.ActionCast {
		return told
	}

	encrypted := e.Statement != nil && e.Statement.Sealed != nil
	switch {
	case t.Definition.Sealed != nil || encrypted:
		if e.Statement != nil {
			told.Tracker = t.track(t.cards[e.Statement.Reg], e.Statement.Sealed)
		}
	case e.IsOriginal():
		told.Chosen = t.Definition.SayOriginal(e)
		told.Choices, _ = t.Definition.OriginalChoices(e)
	default:
		told.Chosen, told.Choices = t.Definition.Say(choices), choices.Canonical()
	}
	return told
}

// Events implements [Elections].
func (o *OfficeReader) Events(ctx context.Context, q EventsQuestion, p problem.Progress, each func(*ToldEvent) error) error {
	if !slices.ContainsFunc(election.Catalogue, func(w election.Words) bool { return q.selects(w.Class, w.Reason) }) {
		return problem.Refuse(problem.ClassUsage, "usage", "see which classes and reasons there are", "no event can have the verdict %q",
			strings.TrimSpace(string(q.Class)+" "+string(q.Reason))).Try(problem.ShowEvents, q.Ballot)
	}
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return err
	}
	t, err := o.eventsFor(ctx, s, &q, p)
	if err != nil {
		return err
	}
	for i := range t.r.Verdicts {
		told := t.describe(&t.r.Verdicts[i])
		if err := each(&told); err != nil {
			return err
		}
	}
	return nil
}

// selects reports whether a verdict passes the question's filters. An empty filter passes all.
func (q *EventsQuestion) selects(class count.Class, reason count.Reason) bool {
	classMatches := q.Class == "" || class == q.Class
	reasonMatches := q.Reason == "" || reason == q.Reason
	return classMatches && reasonMatches
}

// eventsFor selects the requested events. While voting is in progress, an unfiltered page is judged
// on its own. Listing everything or filtering by class or reason needs a full count.
func (o *OfficeReader) eventsFor(ctx context.Context, s *ballotState, q *EventsQuestion, p problem.Progress) (*eventReader, error) {
	if q.Rows > 0 && q.Class == "" && q.Reason == "" && q.At == "" && s.closed == nil {
		r, of, err := o.tallies.Page(ctx, s.ID, q.After, q.Rows, p.Counting)
		if err != nil {
			return nil, err
		}
		return o.readSomeEvents(ctx, s, r, of)
	}
	whole, _, err := o.countAt(ctx, s, q.At, p)
	if err != nil {
		return nil, err
	}
	r := *whole
	r.Verdicts = nil
	for _, v := range whole.Verdicts {
		if q.selects(v.Class, v.Reason) && (q.After.IsZero() || v.Event.Compare(q.After) > 0) {
			if r.Verdicts = append(r.Verdicts, v); len(r.Verdicts) == q.Rows {
				break
			}
		}
	}
	if q.Rows == 0 {
		return o.readEvents(ctx, s, &r, p)
	}
	ids := make(map[ledger.Hash]bool, len(r.Verdicts))
	for i := range r.Verdicts {
		ids[r.Verdicts[i].Event] = true
	}
	of, err := o.tallies.Locate(ctx, s.ID, ids)
	if err != nil {
		return nil, err
	}
	return o.readSomeEvents(ctx, s, &r, of)
}

// Explain implements [Elections]. q.What can name:
//
//   - a voter, by voter ID, such as "v0". The story has all their registrations and events;
//   - a registration, an event, an entry or a tracker, which gives the story of its voter;
//   - an event that concerns no voter, such as the opening. The story has that event alone.
//
// A name that matches nothing, or several voters, is refused. After the close, or with q.At, each
// event comes with a proof, unless q.NoProofs is set.
func (o *OfficeReader) Explain(ctx context.Context, q ExplainQuestion, p problem.Progress) (*Story, error) {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	of, err := o.eventsNamed(ctx, s, q.What, p)
	if err != nil {
		return nil, err
	}

	story := &Story{BallotName: nameOf(s.Definition), Parties: o.reader.Genesis().Parties, Phase: s.phase(), Final: s.worth, Registrations: []ToldRegistration{}, Events: []ToldEvent{}}
	var r *election.Result
	if q.At == "" && s.closed == nil {
		r, err = o.tallies.Part(ctx, s.ID, of, p.Counting)
	} else {
		r, story.Final, err = o.countAt(ctx, s, q.At, p)
	}
	if err != nil {
		return nil, err
	}
	of = slices.DeleteFunc(of, func(e election.Subject) bool {
		_, _, judged := r.Verdicts.Find(e.Event)
		return !judged
	})
	if named := registered(r, q.What); named != "" {
		of = slices.DeleteFunc(of, func(e election.Subject) bool { return e.Voter != named })
	}
	if story.Voter, err = voterMeant(s, q.What, of); err != nil {
		return nil, err
	}
	t, err := o.readSomeEvents(ctx, s, r, of)
	if err != nil {
		return nil, err
	}
	if story.Voter != "" {
		t.addRegistrations(story, s.Definition, r)
	}
	if r.Domain != (election.Place{}) && !q.NoProofs {
		if err := o.addRoot(story, r); err != nil {
			return nil, err
		}
	}
	return story, t.describeStory(story, of)
}

// eventsNamed returns the events of every voter or event that name can refer to.
func (o *OfficeReader) eventsNamed(ctx context.Context, s *ballotState, name string, p problem.Progress) ([]election.Subject, error) {
	if ref, err := records.ParseReference(name); err == nil && ref.Place != nil {
		if at, err := o.entry(ctx, name); err == nil {
			name = at.Hash.String()
		}
	}
	name, err := o.findTracker(ctx, s, name, p)
	if err != nil {
		return nil, err
	}
	return o.tallies.Story(ctx, s.ID, name)
}

// addRegistrations adds the registrations of the story's voter, and says what finally counts.
func (t *eventReader) addRegistrations(story *Story, def *election.Definition, r *election.Result) {
	for i := range r.Registrations {
		reg := &r.Registrations[i]
		if reg.VoterID != story.Voter {
			continue
		}
		story.Registrations = append(story.Registrations, toldRegistration(def, reg))
		if reg.Decides {
			story.Outcome = t.outcome(reg)
		}
	}
	if story.Outcome == "" {
		story.Outcome = "nothing counts for this voter"
	}
}

// addRoot adds the Merkle root of the verdicts, and the digest of the result document that holds it.
// An encrypted tally has no digest yet, because decryption changes the document but not the verdicts.
func (o *OfficeReader) addRoot(story *Story, r *election.Result) error {
	doc, err := o.tallies.Document(r)
	if err != nil {
		return err
	}
	story.Root = doc.VerdictsRoot
	if r.Known() {
		story.Digest, err = doc.Digest()
	}
	return err
}

// describeStory adds its events to a story, with their proofs if it has a root.
func (t *eventReader) describeStory(story *Story, of []election.Subject) error {
	slices.SortFunc(of, func(a, b election.Subject) int {
		if x, y := t.of[a.Event], t.of[b.Event]; x != nil && y != nil {
			return cmp.Or(ledger.CompareCanonical(x.entry.Entry, y.entry.Entry), a.Event.Compare(b.Event))
		}
		return a.Event.Compare(b.Event)
	})
	for _, e := range of {
		v, i, _ := t.r.Verdicts.Find(e.Event)
		told := t.describe(&v)
		if !story.Root.IsZero() {
			var err error
			if told.Proof, err = t.r.Verdicts.Prove(i); err != nil {
				return err
			}
		}
		story.Events = append(story.Events, told)
	}
	return nil
}

// registered returns the registered voter that name refers to, by voter ID or else by a prefix of a
// registration's ID. It returns "" unless exactly one matches. Registered voters take precedence
// over other matches, because anyone can write an event with any name.
func registered(r *election.Result, name string) string {
	lower, found, several := strings.ToLower(name), "", false
	for i := range r.Registrations {
		switch reg := &r.Registrations[i]; {
		case reg.VoterID == name:
			return name
		case len(name) < records.MinPrefix || reg.VoterID == found || !strings.HasPrefix(reg.ID.String(), lower):
		default:
			found, several = reg.VoterID, several || found != ""
		}
	}
	if several {
		return ""
	}
	return found
}

// voterMeant returns the one voter that the events matching name concern, or "" for a single event
// that concerns no voter.
func voterMeant(s *ballotState, name string, of []election.Subject) (string, error) {
	if len(of) == 0 {
		return "", problem.Refuse(problem.ClassNotFound, "not-found", "see all events of the ballot",
			"%q is not a voter, registration or event of the ballot on this node", record.Shorten(name)).Try(problem.ShowEvents, nameOf(s.Definition).Short())
	}
	for _, e := range of[1:] {
		if e.Voter != of[0].Voter || e.Voter == "" {
			return "", problem.Refuse(problem.ClassUsage, "ambiguous", "give more of the ID", "%q names several voters or events", record.Shorten(name))
		}
	}
	return of[0].Voter, nil
}

// outcome describes what finally counts for a voter, given their deciding registration.
func (t *eventReader) outcome(reg *election.RegState) string {
	v, _, ok := t.r.Verdicts.Find(reg.Holding)
	switch {
	case reg.Annulled:
		return "two different votes with the same number annul each other: nothing counts"
	case !ok:
		return "no vote counts for this voter"
	case v.Class == election.Uncast:
		return "the vote was taken back: no vote counts"
	case v.Class == election.Withdrawn:
		return "the voter has withdrawn: no vote counts"
	}
	switch told := t.describe(&v); {
	case told.Tracker != "":
		return "the secret vote with the tracker " + told.Tracker + " counts"
	case told.Chosen != "":
		return "a vote counts: " + told.Chosen
	}
	return "a vote counts"
}

func toldRegistration(d *election.Definition, r *election.RegState) ToldRegistration {
	told := ToldRegistration{ID: r.ID, At: records.Place(r.At), Class: r.Class, Weight: r.Weight, Contested: r.Contested, Replaced: r.Replaced, Decides: r.Decides, Proxy: d.Holder(r.Registration)}
	if r.Desk == (ledger.Origin{}) {
		told.Card = &r.Card
	} else {
		told.Desk = &r.Desk
	}
	return told
}
