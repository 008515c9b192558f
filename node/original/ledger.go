package original

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"math"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/node/access/authority"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/p2p"
)

// records are what is held, to original clients.
type ledgerRecords struct{ s *store.Store }

// Ledger is a node's ledger to original clients. It implements [legacy.Ledger].
type Ledger struct {
	ledgerRecords
	w     *intake.Writer
	users *users.Accounts
	log   *slog.Logger
	notes *journal.Journal
	not   *refusals // nil if nobody is to know what was refused
}

// NewLedger returns the ledger that clients are served from.
func NewLedger(o Options) Ledger {
	return Ledger{ledgerRecords{o.Store}, o.Writer, o.Users, o.Log, o.Journal, nil}
}

// author says who puts a record: a user with the roles that he has at this moment; or an original
// server that it is fetched from, with the roles of the account as which that server may push. Who
// put it there, nobody can say.
func (l Ledger) author(ctx context.Context) authority.Author {
	c, ok := legacy.RequesterOf(ctx)
	if !ok {
		return authority.Author{Who: "an original server"}
	}
	if c.Server {
		by := authority.Author{Who: "the original server at " + c.From.String()}
		if roles, err := l.users.ReplicatorRoles(ctx, c.From); err == nil {
			by.Roles = roles
		}
		return by
	}
	by := authority.Author{Who: c.User.Name}
	if u, err := l.users.User(ctx, c.User.Name); err == nil && u.Generation == c.User.Generation && !u.Flags.Has(users.Disabled) {
		by.Roles = u.Roles()
	}
	return by
}

// Put implements [legacy.Ledger].
func (l Ledger) Put(ctx context.Context, kind string, packed []byte, hops uint32) error {
	by := l.author(ctx)
	w := l.w.By(by).Guarding(intake.NoPersonalVotesServed).Noting(l.notes, byClient(ctx))
	out, err := w.WriteOne(ctx, records.Input{Kind: kind, Packed: true, Text: packed, Hops: hops})
	if err != nil {
		err = l.explain(ctx, &out, by, err)
	}
	l.not.note(ctx, kind, out.Header, packed, hops, err)
	return err
}

// explain says in the words of the original protocol why a record was not stored.
func (l Ledger) explain(ctx context.Context, out *records.Outcome, by authority.Author, err error) error {
	var denied *authority.DeniedError
	var personal *intake.PersonalDataError
	if errors.As(err, &denied) || errors.As(err, &personal) {
		// Records come back from the original servers that they were sent to, so what is held is a duplicate whoever brings it.
		held, failed := l.s.ByContent(ctx, out.Kind, out.ContentID)
		switch {
		case failed != nil:
			return failed
		case len(held) > 0:
			return legacy.ErrDuplicate
		case denied != nil:
			l.log.Warn("a record was refused for want of a role", "kind", out.Kind, "action", denied.Action, "header", out.Header, "by", by.Who,
				"has", by.Roles, "needs", denied.Roles, "node_only", denied.NodeOnly)
		}
		return &legacy.RefusedError{Reason: err.Error()}
	}
	var notReady *p2p.NotReadyError
	var must *store.MustCiteError
	switch {
	case errors.As(err, new(*store.DuplicateError)):
		return legacy.ErrDuplicate
	case errors.As(err, new(*store.ConflictError)):
		return legacy.ErrConflict
	case errors.As(err, new(*records.InputError)), errors.As(err, new(*problem.PrivateKindError)):
		return &legacy.RefusedError{Reason: err.Error()}
	case errors.As(err, &must):
		return &legacy.RefusedError{Reason: must.Error(), NotNow: true}
	case errors.As(err, &notReady):
		return &legacy.RefusedError{Reason: notReady.Error(), NotNow: true}
	case errors.Is(err, store.ErrReadOnly):
		return &legacy.RefusedError{Reason: "this node is not a member of its network, so it takes no records; ask one that is", NotNow: true}
	case errors.As(err, new(*store.FrozenError)):
		return &legacy.RefusedError{Reason: "this node's log is frozen, because there is evidence against it; use another node", NotNow: true}
	case errors.Is(err, store.ErrClosed), errors.Is(err, problem.ErrStopping):
		return &legacy.RefusedError{Reason: "the node is stopping; try again later", NotNow: true}
	case errors.As(err, new(*store.SpaceError)):
		return &legacy.RefusedError{Reason: "the node's disk is nearly full; try again later, or tell its operator", NotNow: true}
	case errors.Is(err, store.ErrFailed):
		l.log.Error("a record was refused because the ledger cannot be written", "error", err)
		return &legacy.RefusedError{Reason: "the node cannot write to its disk any more; tell its operator", NotNow: true}
	}
	return err // a [*record.Error] among others, for which original clients have words of their own
}

// Known implements [legacy.Ledger]. An original server has a directory for votes from the start.
func (r ledgerRecords) Known(kind string) bool { return kind == "vote" || r.s.Count(kind) > 0 }

// Strength implements [legacy.Ledger].
func (r ledgerRecords) Strength(kind string) int { return r.s.Genesis().StrengthOf(kind) }

// Count implements [legacy.Ledger].
func (r ledgerRecords) Count(ctx context.Context, kind string) (uint64, error) {
	return r.s.RecordCount(ctx, kind)
}

// Get implements [legacy.Ledger].
func (r ledgerRecords) Get(ctx context.Context, kind string, header uuid.UUID) (legacy.Record, error) {
	e, err := r.s.Named(ctx, kind, header)
	return recordOf(e, err)
}

// At implements [legacy.Ledger].
func (r ledgerRecords) At(ctx context.Context, kind string, position uint64) (legacy.Record, error) {
	return recordOf(r.at(ctx, kind, position))
}

// Position implements [legacy.Ledger].
func (r ledgerRecords) Position(ctx context.Context, kind string, header uuid.UUID) (uint64, error) {
	n, err := r.s.RecordNumber(ctx, kind, header)
	if errors.Is(err, store.ErrNotFound) {
		err = legacy.ErrNotFound
	}
	return n, err
}

func (r ledgerRecords) at(ctx context.Context, kind string, position uint64) (*store.Stored, error) {
	ref, err := r.s.RecordAt(ctx, kind, position)
	if err != nil {
		return nil, err
	}
	return r.s.Get(ctx, ref)
}

func recordOf(e *store.Stored, err error) (legacy.Record, error) {
	if errors.Is(err, store.ErrNotFound) {
		err = legacy.ErrNotFound
	}
	if err != nil {
		return legacy.Record{}, err
	}
	return legacy.Record{Header: e.Header.RecordUUID, Packed: e.Record, Hops: e.Hops}, nil
}

// Between implements [legacy.Ledger].
func (r ledgerRecords) Between(ctx context.Context, kind string, from, to float64, limit int) ([]uuid.UUID, bool, error) {
	span, ok := spanOf(from, to, false)
	if !ok {
		return nil, false, nil
	}
	return r.s.Latest(ctx, kind, span, limit)
}

// CountBetween implements [legacy.Ledger].
func (r ledgerRecords) CountBetween(ctx context.Context, kind string, from, to float64) (uint64, error) {
	span, ok := spanOf(from, to, true)
	if !ok {
		return 0, nil
	}
	return r.s.RecordsIn(ctx, kind, span)
}

// All implements [legacy.Ledger].
func (r ledgerRecords) All(ctx context.Context, kind string) iter.Seq2[legacy.Record, error] {
	return func(yield func(legacy.Record, error) bool) {
		count, err := r.Count(ctx, kind)
		if err != nil {
			yield(legacy.Record{}, err)
			return
		}
		for n := range count {
			r, err := r.At(ctx, kind, n)
			if !yield(r, err) || err != nil {
				return
			}
		}
	}
}

// Kinds implements [replicate.Source]. Witness entries say nothing to original servers, and have no
// proof of work that they would take.
func (r ledgerRecords) Kinds() []string {
	return slices.DeleteFunc(r.s.Kinds(), func(kind string) bool { return kind == ledger.KindWitness })
}

// Watch implements [replicate.Source].
func (r ledgerRecords) Watch() (changed <-chan struct{}, stop func()) { return r.s.Watch() }

// replicated is a node's ledger to replication. How often a record was sent on counts between
// original servers and nodes. The way from node to node does not count: it is a matter of the
// network, is not told by entries, and could not make a record go round, since a network holds it
// once. So what a client or an original server put at another node goes from here as what a client
// put here does.
type replicated struct {
	Ledger
	own ledger.Origin
}

// At implements [replicate.Source].
func (l replicated) At(ctx context.Context, kind string, position uint64) (legacy.Record, error) {
	e, err := l.at(ctx, kind, position)
	r, err := recordOf(e, err)
	if err == nil && e.Header.Origin != l.own {
		r.Hops = 0
	}
	return r, err
}

// spanOf returns the span between two times in Unix seconds, with or without them; ok is false when
// nothing is between them.
func spanOf(from, to float64, inclusive bool) (span store.TimeSpan, ok bool) {
	if math.IsNaN(from) || math.IsNaN(to) {
		return span, false
	}
	first, end := ticks(from, math.Floor)+1, ticks(to, math.Ceil)
	if inclusive {
		first, end = ticks(from, math.Ceil), ticks(to, math.Floor)+1
	}
	first = max(first, 1) // headers without a time are at 0, and no time is as early
	if first >= end {
		return span, false
	}
	return store.TimeSpan{From: uint64(first), To: uint64(end)}, true
}

// ticks returns a time in Unix seconds as version-1 UUIDs have it, in units of 100 ns since 15
// October 1582 (RFC 9562 §5.1), with its last part rounded. Times before 1582 or after 5236 are as
// good as the first or last that there are.
func ticks(unix float64, round func(float64) float64) int64 {
	const epoch, last = 0x01b21dd213814000, 1 << 60
	unix = max(-epoch/1e7, min(unix, (last-epoch)/1e7))
	seconds := math.Floor(unix)
	return int64(seconds)*1e7 + epoch + int64(round((unix-seconds)*1e7))
}
