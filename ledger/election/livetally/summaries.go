package livetally

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// maxSummaries is the number of summaries that are cached.
const maxSummaries = 4

// summaries caches the summaries of one meeting or ballot. Only the holder of [Elections.reporting]
// uses it.
type summaries struct {
	election.Summariser
	generation uint64
	known      map[ledger.Hash]*election.Summarised // by the entry as of which they were computed
}

// Summary is a summary, and how it compares with everything that this node holds.
type Summary struct {
	*election.Summarised
	// Lacks describes something that this node holds and the summary does not report. It is empty if
	// there is nothing.
	Lacks string

	current *[]*election.Result // a pointer, because released programs may compare summaries
}

// Current returns the result of item i with the share proofs that this node holds now, or nil if
// the item was not counted.
func (s *Summary) Current(i int) *election.Result { return (*s.current)[i] }

// Summary summarises a meeting or a single ballot as of an entry of its office's log. If at is nil,
// it takes the last entry that matters, on which all parties agree once the meeting has ended. The
// caller must not modify the result. The errors are those of [election.Summariser.At].
func (e *Elections) Summary(ctx context.Context, ballot record.ContentID, at *election.Place, progress func(done, total uint64)) (*Summary, error) {
	def, err := e.Definition(ctx, ballot)
	if err != nil {
		return nil, err
	}
	if err := acquire(ctx, e.reporting); err != nil {
		return nil, err
	}
	defer func() { <-e.reporting }()
	e.mu.Lock()
	tip, found := e.board.index.Tip(e.graph, &e.domain, def.Registrar)
	g := new(count.Graph)
	e.graph.Snapshot(g)
	now := &ballotSnapshot{graph: g, events: e.events.SnapshotMeeting(g, ballot), domain: e.domain.Clone(), generation: e.generation}
	e.mu.Unlock()

	summarise := func(at election.Place) (*election.Summarised, error) {
		return e.summariser(ballot, now.generation).at(now, at, tellOf(ctx, progress))
	}
	summariseEntry := func(id count.ID) (*election.Summarised, error) {
		place, err := e.branchPlace(ctx, g, id)
		if err != nil {
			return nil, err
		}
		return summarise(place)
	}

	// After a fork, the office's backed entries may not include the definition (rule M12).
	var newest *election.Summarised
	if found {
		newest, err = summariseEntry(tip)
		if err != nil && !errors.As(err, new(*election.UnknownBallotError)) {
			return nil, err
		}
	}

	s := new(Summary)
	switch {
	case at != nil:
		s.Summarised, err = summarise(*at)
	case newest == nil:
		err = &election.UnknownBallotError{Ballot: ballot}
	default:
		s.Summarised, err = summariseEntry(ballotindex.UsualEntry(g, tip, newest))
	}
	if err != nil {
		return nil, err
	}

	id, _ := g.Find(s.Place.Origin, s.Place.Seq, s.Place.Hash)
	switch {
	case newest == nil:
		s.Lacks = "the cosigners' backing"
		newest = s.Summarised
	case s.Place.Seq < newest.Last || !g.Precedes(id, tip):
		s.Lacks = "later entries of the office"
	}

	current := make([]*election.Result, len(s.Results))
	s.current = &current
	for i, r := range s.Results {
		if s.Items[i].State != election.StateCounted {
			continue
		}
		if current[i], err = e.open(r, now); err != nil {
			return nil, err
		}
	}
	for i, r := range newest.Results {
		if r == nil || newest.Items[i].State != election.StateUnfinished {
			continue
		}
		if r, err = e.open(r, now); err != nil {
			return nil, err
		} else if r.Known() {
			s.Lacks = "a decryption that the office has not cited yet"
		}
	}
	return s, nil
}

// summariser returns the cache for a ballot, replacing that of any other.
func (e *Elections) summariser(ballot record.ContentID, generation uint64) *summaries {
	if s := e.summaries; s == nil || s.Ballot != ballot || s.generation != generation {
		e.summaries = &summaries{
			Summariser: election.Summariser{Rules: e.board.rules, Ballot: ballot, Decisions: e.decisionsUpTo},
			generation: generation, known: map[ledger.Hash]*election.Summarised{},
		}
	}
	return e.summaries
}

func (s *summaries) at(now *ballotSnapshot, at election.Place, tell election.Tell) (*election.Summarised, error) {
	if known := s.known[at.Hash]; known != nil {
		return known, nil
	}
	made, err := s.At(now.graph, now.events, at, tell)
	if err != nil {
		return nil, err
	}
	if len(s.known) >= maxSummaries {
		clear(s.known)
	}
	s.known[at.Hash] = made
	return made, nil
}

func (e *Elections) decisionsUpTo(r *election.Result, digest ledger.Hash, at election.Place) (all []election.Decision, last uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.index.Decisions(e.graph, r, digest, &at)
}

// branchPlace returns the place of an entry on any branch of its log. The graph keeps only half of
// each hash, and the store finds only its main branch by position.
func (e *Elections) branchPlace(ctx context.Context, g *count.Graph, id count.ID) (election.Place, error) {
	e.mu.Lock()
	hash, ok := e.forkHashes[id]
	e.mu.Unlock()
	if !ok {
		return e.PlaceOf(ctx, g.Origin(id), g.Seq(id))
	}
	return election.Place{Origin: g.Origin(id), Seq: g.Seq(id), Hash: hash}, nil
}

// Certification is a certify record and its entry.
type Certification struct {
	election.Certification
	Entry election.Place
}

// Certifications returns the certify records about a ballot from the parties that can sign its
// summary.
func (e *Elections) Certifications(ballot record.ContentID) (all []Certification) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if b := e.board.ballots[ballot]; b != nil {
		for _, f := range b.Certified {
			all = append(all, Certification{*f.Event.Certification, f.At})
		}
	}
	return all
}
