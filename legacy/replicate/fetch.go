package replicate

import (
	"context"
	"errors"
	"slices"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/chainfile"
)

const (
	// fetchEvery is the interval for polling a host. It is also polled at start and after a
	// connection failure.
	fetchEvery = 30 * time.Second
	// fetchHidden is the polling interval for a host that denies access to its records.
	fetchHidden = time.Hour
	// fetchAgain is the retry delay after the ledger temporarily refuses a record.
	fetchAgain = 5 * time.Second
	// fetchTurn is the number of records fetched before switching back to sending.
	fetchTurn = 64
	// maxFetchKinds is the maximum number of kinds fetched.
	maxFetchKinds = 1000
)

// fetchSome fetches records that the host has and the ledger lacks. It reads by position, which an
// original server never reuses. A host that denies this, such as a node with its restricted
// replicator accounts, is only sent to. Only locally known kinds are fetched, because the protocol
// cannot list kinds.
func (s *sender) fetchSome(ctx context.Context) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	kinds, err := s.r.source.Kinds(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(kinds, "vote") { // every original server has this kind
		kinds = append(kinds, "vote")
	}
	left := uint64(fetchTurn)
	useful := false
	s.fetch = time.Now().Add(fetchEvery)
	for _, kind := range kinds[:min(len(kinds), maxFetchKinds)] {
		side := syncSide{s.conn, kind}
		size, err := side.size(ctx)
		if errors.Is(err, ErrNoKind) || refusal(err) != nil {
			continue
		}
		if err == nil && s.t.Fetched[kind] > size { // the chain was replaced by a shorter one; only this goroutine writes the map
			s.r.change(s.t, func() { s.t.Fetched[kind] = 0 })
		}
		if err == nil {
			from := s.t.Fetched[kind]
			to := from + min(size-from, left)
			left -= to - from
			err = side.positions(ctx, from, to, func(at uint64, _ string, packed []byte, unreadable error) error {
				good, err := s.take(ctx, kind, packed, unreadable)
				useful = useful || good
				return err
			})
		}
		var refused *legacy.RefusedError
		switch {
		case errors.As(err, &refused):
			s.log.Warn("the ledger is temporarily refusing records from an original server", "error", err)
			s.fetch = time.Now().Add(fetchAgain)
			return nil
		case errors.As(err, new(*deniedError)):
			s.log.Debug("an original server denies reading records by position", "error", err)
			s.fetch = time.Now().Add(fetchHidden)
			return nil
		case err != nil:
			return err
		case left == 0:
			if useful { // otherwise the host may be inventing positions
				s.fetch = time.Time{}
			}
			return nil
		}
	}
	return nil
}

// take stores the next record of a kind, unless the host could not supply it. good reports whether
// it is a real record, even one that the ledger declines. The error may be a temporary [*legacy.RefusedError].
func (s *sender) take(ctx context.Context, kind string, packed []byte, err error) (good bool, _ error) {
	gone := errors.Is(err, errGone) // deleted on the host
	if err == nil {
		err = s.put(ctx, kind, packed)
	}
	var taken, bad uint64
	var refused *legacy.RefusedError
	switch {
	case err == nil:
		good, taken = true, 1
	case errors.Is(err, legacy.ErrDuplicate):
		good = true
	case gone:
	case refusal(err) != nil, errors.As(err, new(*record.Error)), errors.Is(err, legacy.ErrConflict), errors.As(err, &refused) && !refused.NotNow:
		bad = 1
		good = refused != nil
		s.log.Debug("rejected a record from an original server", "kind", kind, "position", s.t.Fetched[kind], "error", err)
	default:
		return false, err
	}
	s.r.change(s.t, func() {
		s.t.Fetched[kind]++
		s.t.Taken += taken
		s.t.NotTaken += bad
	})
	return good, nil
}

// put stores a record as if the host had sent it.
func (s *sender) put(ctx context.Context, kind string, packed []byte) error {
	packed = chainfile.Unpadded(packed)
	r, err := record.Parse(packed)
	if err != nil {
		return err
	}
	hops, isCount := legacy.Hops(r.Dict())
	if !isCount {
		return &record.Error{Reason: record.NotRecord, Detail: "Replicated is not a small non-negative integer"}
	}
	if s.conn != nil {
		ctx = legacy.WithRequester(ctx, legacy.Requester{From: s.conn.Remote(), Server: true})
	}
	return s.r.source.Put(ctx, kind, packed, hops+1)
}
