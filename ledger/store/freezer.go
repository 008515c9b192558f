package store

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/raw"
)

// freezer applies new evidence to the frozen logs. It runs concurrently with the committer, reading
// the ledger while batches continue to be written. It blocks the committer only twice: to copy the
// current state, and to catch up on about freezeCatchUp entries and publish the result. Until then,
// readers see the ledger without the evidence and the callers that added it wait.
//
// Evidence that arrives in the meantime is processed together in the next round.
type freezer struct {
	s     *Store
	wake  chan struct{}
	cites citeIndex

	// mu is held by the committer while it publishes a batch and updates the frozen logs.
	mu      sync.Mutex
	pending map[ledger.Origin]*proof.Evidence // durable but not yet published
	waiting []*request                        // the requests that added the pending evidence
}

// freezeCatchUp is the maximum number of entries left to read when the freezer blocks the
// committer. One more batch may be written before it gets the lock.
const freezeCatchUp = maxBatchEntries

func newFreezer(s *Store) *freezer {
	return &freezer{s: s, wake: make(chan struct{}, 1), pending: map[ledger.Origin]*proof.Evidence{}}
}

// add queues durable evidence that moves a freeze. The caller holds mu.
func (f *freezer) add(ev *proof.Evidence) {
	f.pending[ev.Origin()] = ev
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// holdBack holds back the requests whose evidence is not yet published, and returns the others. The
// caller holds mu.
func (f *freezer) holdBack(requests []*request) []*request {
	if len(f.pending) == 0 {
		return requests
	}
	return slices.DeleteFunc(requests, func(r *request) bool {
		waits := r.evidence != nil && f.pending[r.evidence.Origin()] != nil
		if waits {
			f.waiting = append(f.waiting, r)
		}
		return waits
	})
}

// run processes evidence until the committer exits. Evidence that is still pending then is applied
// when the store is next opened.
func (f *freezer) run() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		select {
		case <-f.s.ended:
			stop()
		case <-ctx.Done():
		}
	}()
	for {
		select {
		case <-f.wake:
		case <-ctx.Done():
		}
		err := ctx.Err()
		if err == nil {
			err = f.work(ctx)
		}
		if ctx.Err() != nil { // the evidence is durable, so the requests have succeeded
			f.mu.Lock()
			f.answer(f.waiting, nil)
			f.mu.Unlock()
			return
		}
		if err != nil {
			err = f.s.fail(err)
			f.mu.Lock()
			f.answer(f.waiting, err)
			f.waiting = nil
			f.mu.Unlock()
		}
	}
}

func (f *freezer) answer(requests []*request, err error) {
	for _, r := range requests {
		if err != nil {
			r.fail(err)
		}
		close(r.done)
	}
}

// work applies the pending evidence and publishes the result.
func (f *freezer) work(ctx context.Context) error {
	s := f.s
	f.mu.Lock()
	evidence := maps.Clone(f.pending)
	s.mu.RLock()
	now := make(map[ledger.Origin]*frozenLog, len(s.frozen)+len(evidence))
	for o, z := range s.frozen {
		next := *z
		next.reached = make(map[ledger.Hash]*reachableEntry, len(z.reached))
		for hash, r := range z.reached {
			copied := *r
			next.reached[hash] = &copied
		}
		now[o] = &next
	}
	s.mu.RUnlock()
	heads := s.heads()
	f.mu.Unlock()
	if len(evidence) == 0 {
		return nil
	}

	if err := f.cites.extend(ctx, s, heads); err != nil {
		return err
	}
	changed, err := f.move(ctx, now, evidence, heads)
	if err != nil {
		return err
	}
	for {
		for newer := s.heads(); entriesBetween(heads, newer) > freezeCatchUp; newer = s.heads() {
			if err := f.follow(ctx, now, heads, newer, changed); err != nil {
				return err
			}
			heads = newer
		}
		if done, err := f.publish(ctx, now, evidence, heads, changed); done || err != nil {
			return err
		}
	}
}

// publish catches up on the entries written since heads and publishes the result. It reports false,
// and does nothing, if there are too many.
func (f *freezer) publish(ctx context.Context, now map[ledger.Origin]*frozenLog, evidence map[ledger.Origin]*proof.Evidence, heads []*raw.Head, changed map[ledger.Origin]bool) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	newer := f.s.heads()
	if entriesBetween(heads, newer) > 2*freezeCatchUp {
		return false, nil
	}
	if err := f.follow(ctx, now, heads, newer, changed); err != nil {
		return false, err
	}
	for o := range changed {
		now[o] = now[o].sorted()
	}
	f.s.mu.Lock()
	for o, z := range f.s.frozen {
		// For a log whose freeze has not moved in this round, keep the store's evidence. Another
		// piece for the same position may have replaced it in the meantime.
		if evidence[o] == nil {
			now[o].evidence = z.evidence
		}
	}
	f.s.frozen = now
	f.s.version++
	f.s.notify()
	f.s.mu.Unlock()
	f.s.requestSave()
	for o, ev := range evidence {
		if f.pending[o] == ev {
			delete(f.pending, o)
		}
	}
	var later []*request
	for _, r := range f.waiting {
		if ev := evidence[r.evidence.Origin()]; ev != nil && ev.Compare(r.evidence) <= 0 {
			f.answer([]*request{r}, nil)
		} else {
			later = append(later, r)
		}
	}
	f.waiting = later
	if len(f.pending) > 0 {
		select {
		case f.wake <- struct{}{}:
		default:
		}
	}
	return true, nil
}

// entriesBetween returns the number of entries added between two sets of heads.
func entriesBetween(older, newer []*raw.Head) (n uint64) {
	for _, h := range newer {
		n += h.Log.Size() - sizeOf(older, h.Number)
	}
	return n
}

func sizeOf(heads []*raw.Head, number uint32) uint64 {
	if int(number) >= len(heads) {
		return 0
	}
	return heads[number].Log.Size()
}

// follow follows the citations of the entries added between two sets of heads.
func (f *freezer) follow(ctx context.Context, now map[ledger.Origin]*frozenLog, older, newer []*raw.Head, changed map[ledger.Origin]bool) error {
	for _, h := range newer {
		end := now[h.Log.Origin].undisputed(h.Log.Size())
		for c, err := range f.s.citations(ctx, h, min(sizeOf(older, h.Number), end), end) {
			if err == nil {
				err = f.s.reach(ctx, now, ledger.Named{Citation: c}, changed)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// move applies better evidence as of the given heads. A freeze only ever moves to an earlier entry,
// so the entries in between become disputed. Each is reachable if an undisputed or reachable entry
// depends on it. Entries that were reachable stay so, unless a newly disputed entry cites one of
// them; in that case reachability is recomputed from scratch.
func (f *freezer) move(ctx context.Context, now map[ledger.Origin]*frozenLog, evidence map[ledger.Origin]*proof.Evidence, heads []*raw.Head) (changed map[ledger.Origin]bool, err error) {
	changed = map[ledger.Origin]bool{}
	before := make(spans, len(now))
	for o, z := range now {
		before[o] = span{z.evidence.Seq(), math.MaxUint64}
	}
	byOrigin := make(map[ledger.Origin]*raw.Head, len(heads))
	for _, h := range heads {
		byOrigin[h.Log.Origin] = h
	}
	wanted := spans{}
	anew := false
	for o, ev := range evidence {
		changed[o] = true
		next := &frozenLog{evidence: ev, reached: map[ledger.Hash]*reachableEntry{}}
		end := uint64(math.MaxUint64)
		if z := now[o]; z != nil {
			next.reached, end = z.reached, z.evidence.Seq()
		}
		now[o], wanted[o] = next, span{ev.Seq(), end}
		h := byOrigin[o]
		if h.Size() <= ev.Seq() {
			continue
		}
		if ev.Seq() > 0 {
			e, err := f.s.Get(ctx, Ref{o, ev.Seq() - 1})
			if err != nil {
				return nil, err
			}
			next.before = e.Citation()
		}
		if !anew {
			if anew, err = f.citesDisputed(ctx, h, span{ev.Seq(), min(end, h.Log.Size())}, before); err != nil {
				return nil, err
			}
		}
	}
	if anew {
		for o, z := range now {
			z.reached = map[ledger.Hash]*reachableEntry{}
			changed[o] = true
			wanted[o] = span{z.evidence.Seq(), math.MaxUint64}
		}
	} else if err := f.followIndirect(ctx, now, wanted, changed); err != nil {
		return nil, err
	}
	return changed, f.followCitations(ctx, now, wanted, heads, changed)
}

// followCitations follows the citations of entries in wanted that are made by undisputed or reachable
// entries on the main branches.
func (f *freezer) followCitations(ctx context.Context, now map[ledger.Origin]*frozenLog, wanted spans, heads []*raw.Head, changed map[ledger.Origin]bool) error {
	for _, h := range heads {
		for e, err := range f.cites.scan(ctx, f.s, h, span{0, h.Log.Size()}, wanted) {
			if err != nil {
				return err
			}
			z := now[h.Log.Origin]
			if e.seq >= z.undisputed(math.MaxUint64) { // disputed, so it counts only if it is reachable
				hash, err := e.hash()
				if err != nil {
					return err
				}
				if z.reached[hash] == nil {
					continue
				}
			}
			if err := f.reachWanted(ctx, now, e.seen, wanted, changed); err != nil {
				return err
			}
		}
	}
	return nil
}

// reachWanted marks as reachable the cited entries that are in wanted, with their disputed past.
func (f *freezer) reachWanted(
	ctx context.Context, now map[ledger.Origin]*frozenLog, cited []ledger.Citation, wanted spans, changed map[ledger.Origin]bool,
) error {
	for _, c := range cited {
		if !wanted.have(c) {
			continue
		}
		if err := f.s.reach(ctx, now, ledger.Named{Citation: c}, changed); err != nil {
			return err
		}
	}
	return nil
}

// citesDisputed reports whether any entry in a span of a log cites an entry that was already disputed.
func (f *freezer) citesDisputed(ctx context.Context, h *raw.Head, in span, before spans) (bool, error) {
	for e, err := range f.cites.scan(ctx, f.s, h, in, before) {
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(e.seen, before.have) {
			return true, nil
		}
	}
	return false, nil
}

// followIndirect follows the references from reachable entries to the newly disputed ones in wanted
// that followCitations does not cover. There are two kinds. If a freeze moves from entry 3 to 1:
//
//   - A reachable entry 3 makes its predecessors 2 and 1 reachable.
//   - So does a reachable entry on any log's side branch that cites entry 2.
func (f *freezer) followIndirect(ctx context.Context, now map[ledger.Origin]*frozenLog, wanted spans, changed map[ledger.Origin]bool) error {
	for o, w := range wanted {
		for _, c := range now[o].reachedAt(w.to) {
			if err := f.followPredecessor(ctx, now, c, changed); err != nil {
				return err
			}
		}
	}
	return f.followSideBranches(ctx, now, wanted, changed)
}

// followPredecessor marks the predecessor of a reachable entry as reachable, if it has one.
func (f *freezer) followPredecessor(
	ctx context.Context, now map[ledger.Origin]*frozenLog, c ledger.Citation, changed map[ledger.Origin]bool,
) error {
	e, err := f.s.exact(ctx, Ref{c.Origin, c.Seq}, c.Hash, true)
	if err != nil || c.Seq == 0 {
		return err
	}
	before := ledger.Citation{Origin: c.Origin, Seq: c.Seq - 1, Hash: e.Header.Prev}
	return f.s.reach(ctx, now, ledger.Named{Citation: before, Predecessor: true}, changed)
}

// followSideBranches follows the citations of entries in wanted that are made by reachable entries
// on side branches.
func (f *freezer) followSideBranches(
	ctx context.Context, now map[ledger.Origin]*frozenLog, wanted spans, changed map[ledger.Origin]bool,
) error {
	for branch, err := range raw.ScanBranches(ctx, f.s.ds) {
		if err != nil {
			return err
		}
		if branch.Err != nil {
			return damage(branch.Key, "%v", branch.Err)
		}

		if z := now[branch.Origin]; z == nil || z.reached[branch.Hash] == nil {
			continue
		}
		if err := f.reachWanted(ctx, now, branch.Entry.Header.Seen, wanted, changed); err != nil {
			return err
		}
	}
	return nil
}
