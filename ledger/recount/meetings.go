package recount

import (
	"errors"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// tip returns the newest entry that counts in the log of a ballot's office.
func (t *tallier) tip(d *election.Definition) (count.ID, error) {
	tip, found := t.index.Tip(t.graph, t.counter.Domain(), d.Registrar)
	if !found {
		return 0, &election.UnknownBallotError{Ballot: d.ID}
	}
	return tip, nil
}

func (t *tallier) summarise(ballot record.ContentID, at count.ID) (*election.Summarised, error) {
	if t.summariser == nil || t.summariser.Ballot != ballot {
		t.summariser = &election.Summariser{
			Rules:  t.rules,
			Ballot: ballot,
			Decisions: func(r *election.Result, digest ledger.Hash, at election.Place) ([]election.Decision, uint64) {
				return t.index.Decisions(t.graph, r, digest, &at)
			},
		}
	}
	return t.summariser.At(t.graph, t.events, t.place(at), t.tell)
}

// summaryAt summarises a meeting or a single ballot as of the entry that a signer named.
func (t *tallier) summaryAt(ballot record.ContentID, at ledger.Hash) (*election.Summarised, error) {
	id, err := t.find(at)
	if err != nil {
		return nil, err
	}

	s, err := t.summarise(ballot, id)
	switch {
	case errors.Is(err, election.ErrItemSummary):
		return nil, uncountableError(err.Error())
	case isUncountable(err):
		return nil, uncountableError(fmt.Sprintf("there is no summary as of entry %v/%d", t.graph.Origin(id), t.graph.Seq(id)))
	}
	return s, err
}

// usualSummary summarises a meeting as of the last entry that matters (rule M12).
func (t *tallier) usualSummary(meeting *election.Definition) (*election.Summarised, error) {
	tip, err := t.tip(meeting)
	if err != nil {
		return nil, err
	}
	newest, err := t.summarise(meeting.ID, tip)
	if err != nil {
		return nil, err
	}
	return t.summarise(meeting.ID, ballotindex.UsualEntry(t.graph, tip, newest))
}

// summaryDigest returns the digest of a summary, unless computing the summary failed.
func summaryDigest(s *election.Summarised, err error) (ledger.Hash, error) {
	if err != nil {
		return ledger.Hash{}, err
	}
	certification, err := s.Certification()
	if err != nil {
		return ledger.Hash{}, err
	}
	return certification.Digest, nil
}

// replay replays the meeting of an item up to an entry or, if at is nil, to the end.
func (t *tallier) replay(item *election.Definition, at *election.Place) (*election.MeetingLog, error) {
	end, err := t.tip(item)
	if at != nil {
		end, err = t.find(at.Hash)
	}
	if err != nil {
		return nil, err
	}
	return election.ReplayMeeting(t.graph, t.rules, t.events, *item.Item, end)
}

// itemOf returns the opened item that r counts, and the reason why it has no outcome, if it has none.
func (t *tallier) itemOf(r *election.Result) (item *election.Item, void string, err error) {
	d := r.Definition
	var branch *election.Place
	if ballotindex.Forked(t.graph, t.counter.Domain(), d.Registrar) {
		branch = r.Close
	}

	switch log, err := t.replay(d, branch); {
	case err == nil:
		item = log.Item(d.ID)
	case !isUncountable(err) && !errors.Is(err, election.ErrNotMeeting):
		return nil, "", err
	}
	item = ballotindex.CheckListed(item, r)

	fault := item.Invalid(r.Close)
	if fault == "" {
		proceedings, err := t.proceedings(d)
		if err != nil {
			return nil, "", err
		}
		fault = proceedings.Faults[d.ID]
	}
	return item, ballotindex.WhyVoid(fault, item.Abandoned(r)), nil
}

// proceedings returns the effects that the items of an item's meeting have on each other.
func (t *tallier) proceedings(item *election.Definition) (*election.Proceedings, error) {
	if known := t.meetings[*item.Item]; known != nil {
		return known, nil
	}
	log, err := t.replay(item, nil)
	if err != nil {
		return nil, err
	}

	counts := election.ItemCounts{
		Closed: func(item *election.Item) (*election.Result, error) { return t.closed(item.Definition.ID) },
		Decisions: func(r *election.Result, upTo *election.Place) ([]election.Decision, error) {
			digest, err := t.digest(r)
			decisions, _ := t.index.Decisions(t.graph, r, digest, upTo)
			return decisions, err
		},
	}
	p, err := counts.Proceedings(log.Items)
	t.meetings[*item.Item] = p
	return p, err
}
