package recount

import (
	"cmp"
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// uncountableError reports that the ledger lacks something that a count needs.
type uncountableError string

func (e uncountableError) Error() string { return string(e) }

// isUncountable reports whether err is about the ledger's content. Such an error fails one ballot, and
// any other ends the recount.
func isUncountable(err error) bool {
	return errors.As(err, new(uncountableError)) ||
		errors.As(err, new(*election.UnknownBallotError)) ||
		errors.Is(err, election.ErrTwoVerdicts)
}

// tallier computes the results and summaries of one network.
type tallier struct {
	*network
	rules *ledger.Rules
	tell  election.Tell

	signed     map[ledger.Hash]bool                       // digests that a matching signature covers
	summariser *election.Summariser                       // of the ballot that was summarised last
	meetings   map[record.ContentID]*election.Proceedings // cached
}

func newTallier(ctx context.Context, n *network) *tallier {
	return &tallier{
		network:  n,
		rules:    &n.genesis.Rules,
		tell:     func(_, _ uint64) error { return ctx.Err() },
		signed:   map[ledger.Hash]bool{},
		meetings: map[record.ContentID]*election.Proceedings{},
	}
}

// brief returns the state of a ballot in the whole ledger, without the verdicts on its events.
func (t *tallier) brief(ballot record.ContentID, rules *ledger.Rules) (*election.Result, error) {
	live := election.NewLive(t.graph, rules, t.events, ballot)
	for id := range t.counter.Domain().All() {
		live.Add(id)
	}
	return live.Brief()
}

// countAt counts a ballot over the causal past of an entry, with the partial decryptions of the whole
// ledger.
func (t *tallier) countAt(ballot record.ContentID, at ledger.Hash) (*election.Result, error) {
	id, err := t.find(at)
	if err != nil {
		return nil, err
	}
	r, err := election.CountAt(t.graph, t.rules, t.events, ballot, id, t.tell)
	if err != nil {
		return nil, err
	}

	r.Domain.Hash = cmp.Or(r.Domain.Hash, at)
	if r.Unsettled() {
		return r.Open(t.graph, t.rules, t.events, t.counter.Domain())
	}
	return r, nil
}

// closed returns a ballot's result as of its close, or nil without a valid one.
func (t *tallier) closed(ballot record.ContentID) (*election.Result, error) {
	b := t.index.Ballot(ballot)
	if b == nil {
		return nil, &election.UnknownBallotError{Ballot: ballot}
	}
	return ballotindex.ClosedResult(b.CandidateCloses(), func(at *election.Place) (*election.Result, error) {
		if at == nil {
			return election.Count(t.graph, t.rules, t.events, ballot, t.counter.Domain(), t.tell)
		}
		return t.countAt(ballot, at.Hash)
	})
}

// digest returns the digest of a result's document.
func (t *tallier) digest(r *election.Result) (ledger.Hash, error) {
	document, err := r.Document(t.genesis.Network())
	if err != nil {
		return ledger.Hash{}, err
	}
	return document.Digest()
}
