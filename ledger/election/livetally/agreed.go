package livetally

import (
	"bytes"
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// agreedResult returns the result as of an agreed entry: one for which the officers of a quorum of
// cosigners have signed the result. It returns nil if the domain has no such entry. If there is no
// backed close, the agreed result is the ballot's outcome.
func (e *Elections) agreedResult(ctx context.Context, ballot record.ContentID) (*election.Result, error) {
	at, found := e.agreedEntry(ballot)
	if !found {
		return nil, nil
	}
	r, err := e.CountAt(ctx, ballot, at, nil)
	return r, ignoreMissing(err)
}

func (e *Elections) agreedEntry(ballot record.ContentID) (at election.Place, found bool) {
	e.mu.Lock()
	defer e.mu.Unlock()

	stated, _ := e.events.Stated(ballot, &e.domain)
	signatures := map[ledger.Hash]int{}
	for s, counts := range ballotindex.StatedResults(e.board.rules, new(election.Result), stated) {
		if !counts {
			continue
		}
		signatures[s.At]++
		if signatures[s.At] == e.board.rules.Quorum {
			return e.findByHash(s.At)
		}
	}
	return at, false
}

// findByHash scans the domain for an entry. The caller holds mu.
func (e *Elections) findByHash(hash ledger.Hash) (at election.Place, found bool) {
	for id := range e.domain.All() {
		if key := e.graph.Key(id); bytes.HasPrefix(hash[:], key[:]) {
			return election.Place{Origin: e.graph.Origin(id), Seq: e.graph.Seq(id), Hash: hash}, true
		}
	}
	return at, false
}
