package election

import (
	"cmp"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// ErrItemSummary reports that a ballot has no summary of its own, because it is an item of a meeting.
var ErrItemSummary = errors.New("an item is summarised with its meeting")

// Summariser computes the summaries of one meeting or ballot. It remembers the counts of closes,
// which never change, so later summaries are quick. It is not safe for concurrent use.
type Summariser struct {
	Rules  *ledger.Rules
	Ballot record.ContentID
	// Decisions returns the decisions about a result that count in the past of at, in log order, and
	// the position of the last one in the office's log.
	Decisions func(r *Result, digest ledger.Hash, at Place) (all []Decision, last uint64)

	closes map[ledger.Hash]*countedClose // nil for an invalid close
}

// countedClose holds everything that follows from the past of a valid close.
type countedClose struct {
	result *Result
	roll   *RollChecks
}

// Summarised is a summary with the counts behind it.
type Summarised struct {
	*Summary
	Place   Place     // of At
	Results []*Result // by item; nil without a valid close
	// Faults says by item why it is invalid. Before [ProofRulesVersion], the summary does not reflect
	// the faults of [Proceedings] or a [Supersession], because older releases sign it too.
	Faults []string
	Opened []Item // by item; nil for a single ballot
	Notes  []RecordedNote
	Ended  bool // the meeting or ballot has a valid close
	// Last is the position of the newest entry of the office's log that the summary reports. Once the
	// meeting has ended, parties that summarise as of that entry agree without having to confer.
	Last uint64
}

// summaryRun is the state of one call to [Summariser.At].
type summaryRun struct {
	*Summariser
	Summarised
	g    *count.Graph
	ev   *Events
	at   count.ID
	past *count.Set
	tell Tell
}

// At returns the summary as of an entry of the office's log, which the graph must have. The events
// may be a snapshot from [Events.SnapshotMeeting]. The error is an [*UnknownBallotError] or
// [ErrItemSummary], or comes from tell.
func (s *Summariser) At(g *count.Graph, ev *Events, at Place, tell Tell) (*Summarised, error) {
	t, err := newTally(g, s.Rules, ev, s.Ballot)
	if err != nil {
		return nil, err
	}
	id, ok := g.Find(at.Origin, at.Seq, at.Hash)
	if !ok || g.Log(id) != t.log || !slices.ContainsFunc(t.ballot.official, func(d count.ID) bool { return g.Precedes(d, id) }) {
		return nil, &UnknownBallotError{Ballot: s.Ballot}
	}
	run := &summaryRun{Summariser: s, g: g, ev: ev, at: id, past: g.Past(id), tell: tell}
	run.Place, run.Summary = at, &Summary{
		Network: ev.network, Ballot: s.Ballot, Title: t.def.Title, Office: t.def.Registrar, Test: t.def.Test, At: at.Hash,
		Items: []ItemSummary{},
	}
	switch {
	case t.def.Item != nil:
		return nil, ErrItemSummary
	case t.def.Meeting != nil:
		err = run.addMeeting()
	default:
		if err = run.addItem(t.def, nil, nil); err == nil {
			run.Ended = run.Results[0] != nil
		}
	}
	return new(run.Summarised), err
}

// reports records that the summary includes the entry at seq in the office's log (rule M12).
func (r *summaryRun) reports(seq uint64) { r.Last = max(r.Last, seq) }

func (r *summaryRun) addMeeting() error {
	log, err := ReplayMeeting(r.g, r.Rules, r.ev, r.Summary.Ballot, r.at)
	if err != nil {
		return err
	}
	closed, err := r.closeOf(log.Definition)
	if err != nil {
		return err
	}
	var roll *Result
	if r.Ended = closed != nil; r.Ended {
		roll = closed.result
	} else if roll, err = CountAt(r.g, r.Rules, r.ev, log.Definition.ID, r.at, r.tell); err != nil {
		return err
	}
	r.Meeting = &MeetingSummary{
		Ended: r.Ended, Attendance: log.Attendance(), Attended: log.Attended(), Challenges: nonNil(roll.Challenges), Notes: []string{},
	}
	for _, note := range log.Notes {
		r.Meeting.Notes = append(r.Meeting.Notes, note.Text)
		r.reports(note.At.Seq)
	}
	for i := range log.Items {
		if err := r.addItem(log.Items[i].Definition, log.Definition, &log.Items[i]); err != nil {
			return err
		}
	}
	r.Opened, r.Notes = log.Items, log.Notes
	return r.applyProceedings(log.Definition.Rules() >= ProofRulesVersion)
}

// applyProceedings finds the items that were superseded or contradict earlier ones. If binding, they
// lose their results.
func (r *summaryRun) applyProceedings(binding bool) error {
	p, err := r.itemCounts().Proceedings(r.Opened)
	if err != nil {
		return err
	}

	for i := range r.Items {
		s, item := &r.Items[i], &r.Opened[i]
		superseded := item.Superseded != nil && item.Abandoned(r.Results[i])
		r.Faults[i] = cmp.Or(r.Faults[i], p.Faults[s.Ballot])
		if !binding {
			if superseded && s.State == StateCounted {
				r.Faults[i] = "it was decrypted after the chair had set it aside"
			}
			continue
		}
		s.Rewords, s.By, s.Superseded = item.Definition.Rewords, item.Definition.By, superseded
		if superseded {
			s.void(StateStopped)
			r.reports(item.Superseded.Seq)
		}
		if r.Faults[i] != "" {
			s.void(StateInvalid)
		}
	}
	return nil
}

// itemCounts looks up the results that the summary has already counted.
func (r *summaryRun) itemCounts() ItemCounts {
	index := func(d *Definition) int {
		return slices.IndexFunc(r.Items, func(s ItemSummary) bool { return s.Ballot == d.ID })
	}
	return ItemCounts{
		Closed: func(item *Item) (*Result, error) { return r.Results[index(item.Definition)], nil },
		Decisions: func(result *Result, upTo *Place) ([]Decision, error) {
			digest, err := r.Items[index(result.Definition)].Document.Digest()
			all, _ := r.Decisions(result, digest, *cmp.Or(upTo, &r.Place))
			return all, err
		},
	}
}

// void removes the item's result.
func (s *ItemSummary) void(state ItemState) {
	s.State, s.Document, s.Tellers = state, nil, nil
	s.Decisions, s.Outcome = []Decision{}, []SummaryOutcome{}
}

// addItem adds a ballot to the items. For a single ballot, meeting and item are nil.
func (r *summaryRun) addItem(def, meeting *Definition, item *Item) error {
	closed, err := r.closeOf(def)
	if err != nil {
		return err
	}
	s, fault := newItemSummary(def), ""
	var (
		result *Result
		close  *Place
	)
	if closed != nil {
		result, close, s.Roll = closed.result, closed.result.Close, closed.roll
	}
	if item != nil {
		s.Attendance, s.Omitted = &item.Attendance, omittedTrustees(def, meeting)
		r.reports(cmp.Or(item.Closing, &item.Opened).Seq)
		if fault = item.Invalid(close); fault != "" {
			s.State = StateInvalid
			r.reports(item.FaultSeq)
		} else if item.Stopped {
			s.State = StateStopped
		} else if result != nil {
			s.Tellers = item.Tellers
		}
	}
	if s.State == StateUnfinished && result != nil {
		if result, err = r.addCount(&s, result); err != nil {
			return err
		}
	}
	r.Items, r.Results, r.Faults = append(r.Items, s), append(r.Results, result), append(r.Faults, fault)
	return nil
}

func newItemSummary(def *Definition) ItemSummary {
	s := ItemSummary{
		Ballot: def.ID, Number: def.Number, Title: def.Title, Secret: def.Sealed != nil, State: StateUnfinished,
		Omitted: []ledger.Origin{}, Decisions: []Decision{}, Outcome: []SummaryOutcome{},
	}
	for _, q := range def.Questions {
		wording := SummaryQuestion{ID: q.ID, Text: q.Text, Details: q.Details}
		for _, o := range q.Options {
			wording.Labels = append(wording.Labels, o.Label)
		}
		s.Questions = append(s.Questions, wording)
	}
	return s
}

func omittedTrustees(item, meeting *Definition) []ledger.Origin {
	if item.Sealed == nil || meeting.Meeting.Sealed == nil {
		return []ledger.Origin{}
	}
	return slices.DeleteFunc(slices.Clone(meeting.Meeting.Sealed.Trustees), func(o ledger.Origin) bool { return item.Trustee(o) > 0 })
}

// addCount adds a closed ballot's result, unless the partial decryptions in the past of the summary
// do not suffice. It returns the result with those applied.
func (r *summaryRun) addCount(s *ItemSummary, result *Result) (_ *Result, err error) {
	if result.Sealed != nil {
		if result, err = result.Open(r.g, r.Rules, r.ev, r.past); err != nil || !result.Known() {
			return result, err
		}
		if at := result.Sealed.Settled; at != nil { // nil as of a close that the shares precede
			r.reports(at.Seq)
		}
	}
	if s.Document, err = result.Document(r.Network); err != nil {
		return nil, err
	}
	digest, err := s.Document.Digest()
	if err != nil {
		return nil, err
	}
	decisions, last := r.Decisions(result, digest, r.Place)
	r.reports(last)
	outcomes, err := result.Attested(s.Tellers).Outcomes(decisions)
	for _, o := range outcomes {
		s.Outcome = append(s.Outcome, SummaryOutcome{nonNil(o.Elected), o.Motion, nonNil(o.Tied), nonNil(o.RunOff), nonNil(o.Decisions)})
	}
	s.State, s.Decisions = StateCounted, nonNil(decisions)
	return result, err
}

// closeOf returns the first valid close of a ballot on the summary's branch of the office's log, or
// nil if there is none.
func (r *summaryRun) closeOf(def *Definition) (*countedClose, error) {
	t, err := newTally(r.g, r.Rules, r.ev, def.ID)
	if err != nil {
		return nil, err
	}
	for _, i := range slices.SortedFunc(slices.Values(t.ballot.closes), t.byPlace) {
		e := &r.ev.list[i]
		if r.g.Log(e.id) != t.log || !r.g.Precedes(e.id, r.at) {
			continue
		}
		closed, known := r.closes[e.hash]
		if !known {
			if closed, err = r.countClose(t, e.id); err != nil {
				return nil, err
			}
			if r.closes == nil {
				r.closes = map[ledger.Hash]*countedClose{}
			}
			r.closes[e.hash] = closed
		}
		if closed != nil {
			r.reports(r.g.Seq(e.id))
			return closed, nil
		}
	}
	return nil, nil
}

// countClose counts the past of a close. It returns nil if the close is invalid.
func (r *summaryRun) countClose(t *tally, id count.ID) (closed *countedClose, err error) {
	t.steps = newProgressReporter(r.tell, r.past)
	valid := t.validClose(id)
	if err := t.steps.ended(); valid == nil || err != nil {
		return nil, err
	}
	closed = new(countedClose)
	if closed.result, err = valid.resultAt(id); err != nil || t.def.Item == nil || t.def.By != "" {
		return closed, err
	}
	meeting, err := CountAt(r.g, r.Rules, r.ev, *t.def.Item, id, r.tell)
	if err != nil {
		return nil, err
	}
	closed.roll = checkRoll(meeting, closed.result)
	return closed, nil
}

// checkRoll compares an item's roll with the members' own statements in the meeting.
func checkRoll(meeting, item *Result) *RollChecks {
	var c RollChecks
	signed, onRoll := map[string]bool{}, map[string]bool{}
	for _, r := range meeting.Registrations {
		if r.Decides && r.Stands == ActionCast {
			signed[r.VoterID] = true
		}
		switch r.Class {
		case LateVoter:
			c.Added++
		case ReplacedCard:
			c.Replaced++
		}
	}
	isActive := func(r *RegState) bool { return r.Class != OffRoll && r.Replaced == nil }
	isSigned := func(r *RegState) bool { return signed[cmp.Or(meeting.Definition.Holder(r.Registration), r.VoterID)] }
	for _, r := range item.Registrations {
		if isActive(&r) {
			if onRoll[r.VoterID] = true; !isSigned(&r) {
				c.Unsigned++
			}
		}
	}
	for _, r := range meeting.Registrations {
		if isActive(&r) && isSigned(&r) && !onRoll[r.VoterID] {
			c.LeftOff++
		}
	}
	return &c
}
