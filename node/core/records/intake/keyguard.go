package intake

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
)

// KeyGuard checks conditions atomically with storing their records. Every record for the node's log
// must pass through it, with or without a condition.
//
// A check sees only durable entries. So each write holds a lock on its keys until it is durable: an
// exclusive one if it has a condition, and otherwise a shared one. Writes of other keys never wait.
type KeyGuard struct {
	index  *keyindex.Index
	submit records.Submitter
	ready  func(context.Context) error
	locks  keyLocks
}

// NewKeyGuard returns a guard that passes records on to submit, whose waiters must allow concurrent
// calls. ready returns an error while the node's log may be incomplete. ready may be nil.
func NewKeyGuard(index *keyindex.Index, submit records.Submitter, ready func(context.Context) error) *KeyGuard {
	return &KeyGuard{index: index, submit: submit, ready: ready}
}

// Submit is a [records.Submitter].
func (g *KeyGuard) Submit(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	release, err := g.locks.share(ctx, keysOf(drafts))
	if err != nil {
		return nil, err
	}
	wait, err := g.submit(ctx, drafts...)
	if err != nil {
		release()
		return nil, err
	}

	go func() { // the caller may wait much later, or give up
		defer release()
		wait(context.WithoutCancel(ctx))
	}()
	return wait, nil
}

// SubmitIf is a [ConditionalSubmitter]. It returns once the records are durable or refused.
func (g *KeyGuard) SubmitIf(ctx context.Context, drafts []*ledger.Draft, conditions []Condition) (records.Waiter, error) {
	if g.ready != nil {
		if err := g.ready(ctx); err != nil {
			return nil, err
		}
	}
	keys := keysOf(drafts)
	release, err := g.locks.lock(ctx, keys)
	if err != nil {
		return nil, err
	}
	defer release()

	// A condition must see the earlier records of its own batch, so a repeated key starts a new part.
	var results []store.Appended
	for start := 0; start < len(drafts); start = len(results) {
		end := start + 1
		for end < len(drafts) && !slices.Contains(keys[start:end], keys[end]) {
			end++
		}

		part, err := g.storePart(ctx, drafts[start:end], conditions[start:end])
		if err != nil && start == 0 {
			return nil, err
		}
		if err != nil {
			part = slices.Repeat([]store.Appended{{Err: err}}, len(drafts)-start)
		}
		results = append(results, part...)
	}
	return func(context.Context) []store.Appended { return results }, nil
}

func keysOf(drafts []*ledger.Draft) []keyindex.Key {
	keys := make([]keyindex.Key, len(drafts))
	for i, d := range drafts {
		keys[i] = keyindex.KeyOf(d.Kind, d.Facts.Header)
	}
	return keys
}

// storePart stores those drafts whose conditions hold. All have different keys.
func (g *KeyGuard) storePart(ctx context.Context, drafts []*ledger.Draft, conditions []Condition) ([]store.Appended, error) {
	results := make([]store.Appended, len(drafts))
	newest := make([]string, len(drafts))
	var passed []*ledger.Draft
	for i, d := range drafts {
		newest[i], results[i].Err = g.prepare(ctx, d, conditions[i])
		if results[i].Err == nil {
			passed = append(passed, d)
		}
	}
	if len(passed) == 0 {
		return results, nil
	}

	wait, err := g.submit(ctx, passed...)
	if err != nil {
		return nil, err
	}
	appended := wait(context.WithoutCancel(ctx))

	for i := range results {
		if results[i].Err != nil {
			continue
		}
		results[i] = appended[0]
		appended = appended[1:]
		if conditions[i].Absent || conditions[i].Newest != "" {
			results[i].Err = g.explainRefusal(ctx, results[i].Err, newest[i])
		}
	}
	return results, nil
}

// prepare returns an error unless a draft is to be stored. It returns the place as [KeyGuard.check] does.
func (g *KeyGuard) prepare(ctx context.Context, d *ledger.Draft, c Condition) (newest string, err error) {
	if c.Replacing != "" {
		return "", g.prepareReplacement(ctx, d, c)
	}
	if c.ProtectedKey != "" {
		err = g.checkProtected(ctx, d, c.ProtectedKey)
	}
	if err == nil && (c.Absent || c.Newest != "") {
		return g.check(ctx, d, c)
	}
	return "", err
}

// check returns the place of this party's newest record with a draft's key, and an error unless the
// draft is to be stored. A retry is a [*store.DuplicateError], even though its condition is false by now.
func (g *KeyGuard) check(ctx context.Context, d *ledger.Draft, c Condition) (newest string, err error) {
	duplicate, conflict, err := g.findRetry(ctx, d)
	if err != nil {
		return "", err
	}
	if duplicate != nil {
		return "", duplicate
	}

	if missing := g.index.Reader().Missing(ctx); missing != nil {
		return "", problem.Refuse(problem.ClassFailure, problem.EarlierMissing, "wait until this node has fetched it",
			"the condition cannot be checked: this node lacks the ledger of the earlier network %s", missing.Network.Short())
	}
	last, err := g.index.Newest(ctx, keyindex.KeyOf(d.Kind, d.Facts.Header))
	if err != nil {
		return "", err
	}
	if last != nil {
		newest = last.String()
	}

	holds, err := c.holds(ctx, last)
	if err == nil && !holds {
		err = &ConditionError{Newest: newest, Conflict: conflict}
	}
	return newest, err
}

// findRetry looks among the records with a draft's header for this party's copy of it, and for a
// different record of any party.
func (g *KeyGuard) findRetry(ctx context.Context, d *ledger.Draft) (duplicate *store.DuplicateError, conflict *store.ConflictError, err error) {
	for _, in := range g.index.Reader().Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, in.Store())
		if err != nil {
			return nil, nil, err
		}
		entries, err := c.ByHeader(ctx, d.Kind, d.Facts.Header)
		if err != nil {
			return nil, nil, err
		}

		own := in.PartyKey()
		for _, e := range entries {
			_, id, err := records.ContentOf(e)
			at := e.Ref()
			byParty := at.Origin == own || (in.Genesis().Names(at.Origin) && !c.IsDisputed(at))
			switch {
			case err != nil:
				return nil, nil, err
			case id == d.Facts.ContentID && at.Origin == own:
				return &store.DuplicateError{Ref: at, Ended: in.Ended()}, nil, nil
			case id != d.Facts.ContentID && byParty && conflict == nil:
				conflict = &store.ConflictError{Ref: at, Ended: in.Ended()}
			}
		}
	}
	return nil, conflict, nil
}

// explainRefusal converts the store's result for a record whose condition held. Another party's copy
// does not count as success, because it does not become this party's newest record.
func (g *KeyGuard) explainRefusal(ctx context.Context, err error, newest string) error {
	if conflict, ok := errors.AsType[*store.ConflictError](err); ok {
		return &ConditionError{Newest: newest, Conflict: conflict}
	}
	duplicate, ok := errors.AsType[*store.DuplicateError](err)
	if !ok {
		return err
	}

	r := g.index.Reader()
	if own, _ := r.InNetwork(ctx, duplicate.Ended).Own(); duplicate.Origin == own {
		return err
	}
	network := cmp.Or(duplicate.Ended, r.Genesis().Network())
	return &ConditionError{Newest: newest, Copy: records.PlaceRef(network, duplicate.Ref)}
}
