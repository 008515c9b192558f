package original

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"math"

	"github.com/google/uuid"

	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// ledgerRecords gives original clients read access to the records of all networks.
type ledgerRecords struct{ all records.Distinct }

// Ledger adapts a node's ledger to [legacy.Ledger].
type Ledger struct {
	ledgerRecords
	data  string // the data directory
	w     *intake.Writer
	users *users.Accounts
	log   *slog.Logger
	notes *journal.Journal
	not   *refusals // nil if refusals are not tracked

	commands problem.Commands // may be nil
}

// NewLedger returns the ledger from which original clients are served.
func NewLedger(o Options) Ledger {
	return Ledger{
		ledgerRecords: ledgerRecords{records.Distinct{Reader: o.Reader}},
		data:          o.Data,
		w:             o.Writer,
		users:         o.Users,
		log:           o.Log,
		notes:         o.Journal,
		commands:      o.Commands,
	}
}

// author identifies the submitter of a record. For a client, that is the user with their current
// roles. For a fetched record, whose real author is unknown, it is the original server with the
// roles of the account that the server may push as.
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
	w := l.w.By(by)
	if c, ok := legacy.RequesterOf(ctx); ok && !c.Server { // an administrator chose each server
		w = l.w.ByUser(by)
	}

	w = w.Guarding(l.privacy(ctx, hops)).Noting(l.notes, byClient(ctx))
	out, err := w.WriteOne(ctx, records.Input{Kind: kind, Packed: true, Text: packed, Hops: hops})
	if err != nil {
		err = l.explain(ctx, &out, by, err)
	}
	l.not.note(ctx, kind, out.Header, packed, hops, err)
	return err
}

// privacy returns the rule for personal votes that applies to the submitter of a record.
func (l Ledger) privacy(ctx context.Context, hops uint32) intake.Privacy {
	if ReadPersonalPolicy(l.data) == PersonalAllowed {
		return intake.NoPersonalVotesServed
	}
	if _, replicated := fromServer(ctx, hops); replicated {
		return intake.NoPersonalVotes
	}
	if l.w.Genesis().Private { // The original's clients write such votes, and only admitted nodes read them.
		return intake.NoPersonalVotesServed
	}
	return intake.PersonalVotesIfAsked
}

// explain converts a storage error to the corresponding error of package legacy.
func (l Ledger) explain(ctx context.Context, out *records.Outcome, by authority.Author, err error) error {
	var denied *authority.DeniedError
	var personal *intake.PersonalDataError
	if errors.As(err, &denied) || errors.As(err, &personal) || isPersonalRefusal(err) {
		// Original servers echo back the records they are sent, so a stored record is a duplicate
		// regardless of who submits it.
		found, failed := l.all.Reader.Have(ctx, records.Reference{Content: &out.ContentID}, out.Kind)
		switch {
		case failed != nil:
			return failed
		case found.Held:
			return legacy.ErrDuplicate
		case isPersonalRefusal(err):
			return personalRefusal(l.commands)
		case denied != nil:
			l.log.Warn("record refused: the author lacks a required role", "kind", out.Kind, "action", denied.Action, "header", out.Header, "by", by.Who,
				"has", by.Roles, "needs", denied.Roles, "node_only", denied.NodeOnly)
		}
		return &legacy.RefusedError{Reason: err.Error()}
	}
	var notReady *netstatus.NotReadyError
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
	return err // includes [*record.Error], for which package legacy has its own replies
}

// Known implements [legacy.Ledger]. As on an original server, the kind "vote" always exists.
func (r ledgerRecords) Known(kind string) bool {
	n, err := records.Count(context.Background(), r.all.Reader, kind)
	return kind == "vote" || n > 0 || err != nil // the query that follows reports the error
}

// Strength implements [legacy.Ledger].
func (r ledgerRecords) Strength(kind string) int { return r.all.Reader.Genesis().StrengthOf(kind) }

// Count implements [legacy.Ledger].
func (r ledgerRecords) Count(ctx context.Context, kind string) (uint64, error) {
	n, err := r.all.Count(ctx, kind)
	return n, readError(err)
}

// Get implements [legacy.Ledger].
func (r ledgerRecords) Get(ctx context.Context, kind string, header uuid.UUID) (legacy.Record, error) {
	e, err := r.all.Named(ctx, kind, header)
	return recordOf(e, err)
}

// At implements [legacy.Ledger].
func (r ledgerRecords) At(ctx context.Context, kind string, position uint64) (legacy.Record, error) {
	return recordOf(r.all.At(ctx, kind, position))
}

// Position implements [legacy.Ledger].
func (r ledgerRecords) Position(ctx context.Context, kind string, header uuid.UUID) (uint64, error) {
	n, err := r.all.Number(ctx, kind, header)
	return n, readError(err)
}

// readError converts the error of a query to the corresponding error of package legacy.
func readError(err error) error {
	switch {
	case errors.Is(err, store.ErrNotFound):
		return legacy.ErrNotFound
	case errors.As(err, new(*records.MissingError)):
		return &legacy.RefusedError{Reason: "this node has yet to fetch its older records; try again later", NotNow: true}
	}
	return err
}

func recordOf(e *store.Stored, err error) (legacy.Record, error) {
	if err != nil {
		return legacy.Record{}, readError(err)
	}
	return legacy.Record{
		Header: e.Header.RecordUUID,
		Packed: e.Record,
		Hops:   e.Hops,
		Synced: e.Route == store.ByGossip || e.Route == store.BySync,
	}, nil
}

// Between implements [legacy.Ledger].
func (r ledgerRecords) Between(ctx context.Context, kind string, from, to float64, limit int) ([]uuid.UUID, bool, error) {
	span, ok := spanOf(from, to, false)
	if !ok {
		return nil, false, nil
	}
	headers, more, err := r.all.Latest(ctx, kind, span, limit)
	return headers, more, readError(err)
}

// CountBetween implements [legacy.Ledger].
func (r ledgerRecords) CountBetween(ctx context.Context, kind string, from, to float64) (uint64, error) {
	span, ok := spanOf(from, to, true)
	if !ok {
		return 0, nil
	}
	n, err := r.all.CountIn(ctx, kind, span)
	return n, readError(err)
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

// Kinds implements [replicate.Source]. It omits witness entries, which mean nothing to original
// servers and lack the proof of work they require.
func (r ledgerRecords) Kinds(ctx context.Context) ([]string, error) { return r.all.Kinds(ctx) }

// Revision implements [replicate.Source].
func (r ledgerRecords) Revision(ctx context.Context, kind string) (string, error) {
	return r.all.Revision(ctx, kind)
}

// Watch implements [replicate.Source].
func (r ledgerRecords) Watch() (changed <-chan struct{}, stop func()) { return r.all.Reader.Watch() }

// replicationSource adapts a node's ledger to [replicate.Source]. It counts only hops that involve
// original servers. Hops between nodes are internal to the network, are not recorded in entries,
// and cannot cause loops, since a network stores a record once. A record submitted at another node
// is therefore forwarded as if a client had submitted it here.
type replicationSource struct{ Ledger }

// At implements [replicate.Source].
func (l replicationSource) At(ctx context.Context, kind string, position uint64) (legacy.Record, error) {
	e, err := l.all.At(ctx, kind, position)
	r, err := recordOf(e, err)
	if err == nil && !l.all.IsOwn(ctx, e) {
		r.Hops = 0
	}
	return r, err
}

// spanOf returns the span between two times in Unix seconds, with or without the endpoints. ok is
// false if the span is empty.
func spanOf(from, to float64, inclusive bool) (span store.TimeSpan, ok bool) {
	if math.IsNaN(from) || math.IsNaN(to) {
		return span, false
	}
	first, end := ticks(from, math.Floor)+1, ticks(to, math.Ceil)
	if inclusive {
		first, end = ticks(from, math.Ceil), ticks(to, math.Floor)+1
	}
	first = max(first, 1) // 0 is reserved for headers without a timestamp
	if first >= end {
		return span, false
	}
	return store.TimeSpan{From: uint64(first), To: uint64(end)}, true
}

// ticks converts Unix seconds to a version 1 UUID timestamp, in units of 100 ns since 15 October
// 1582 (RFC 9562 §5.1), rounding with round. Times before 1582 or after 5236 are clamped.
func ticks(unix float64, round func(float64) float64) int64 {
	const epoch, last = 0x01b21dd213814000, 1 << 60
	unix = max(-epoch/1e7, min(unix, (last-epoch)/1e7))
	seconds := math.Floor(unix)
	return int64(seconds)*1e7 + epoch + int64(round((unix-seconds)*1e7))
}
