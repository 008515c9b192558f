package store

import (
	"context"
	"fmt"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/raw"
)

// In a network with cosigners, an entry is rejected if it cites a different branch of some log than
// its own log cited earlier. The entry is otherwise valid, and is evidence against its author; see
// [proof.KindDoubleCitation]. The check depends only on the entry's causal past, so every node
// rejects it and eventually freezes its log at the same position. Once disputed, it is stored like
// any other disputed entry.
//
// Only a frozen log has more than one stored branch, and only from the freeze on, so only citations
// of disputed entries need checking. Comparing with the log's newest earlier citation is enough,
// because all its other citations are ancestors of that one.

// DoubleCitationError reports that an entry was rejected because its log would then cite two
// branches of another log. [Store.ProveDoubleCitation] turns it into evidence.
type DoubleCitationError struct {
	Earlier, Later *ledger.Entry   // the citing entries; Later is the rejected one
	First, Second  ledger.Citation // their citations, which are on two branches of one log
}

func (e *DoubleCitationError) Error() string {
	return fmt.Sprintf("%v cited two branches of the log of %v: entry %d, %s, in entry %d, and entry %d, %s, in entry %d",
		e.Later.Header.Origin, e.First.Origin, e.First.Seq, e.First.Hash.Beside(e.Second.Hash), e.Earlier.Header.Seq,
		e.Second.Seq, e.Second.Hash.Beside(e.First.Hash), e.Later.Header.Seq)
}

// ProveDoubleCitation builds evidence from a double citation. That is impossible if the later of
// the two cited entries is unsound, because its Merkle root then does not identify its branch.
func (s *Store) ProveDoubleCitation(ctx context.Context, e *DoubleCitationError) (*proof.Evidence, error) {
	if e.First.Seq == e.Second.Seq {
		return proof.DoubleCitation(s.genesis, e.Later, e.Earlier, nil, nil)
	}
	high := e.First
	if high.Seq < e.Second.Seq {
		high = e.Second
	}
	cited, err := s.exact(ctx, Ref{high.Origin, high.Seq}, high.Hash, true)
	if err != nil {
		return nil, err
	}
	leaves, err := s.leavesBefore(ctx, cited)
	if err != nil {
		return nil, err
	}
	return proof.DoubleCitation(s.genesis, e.Later, e.Earlier, cited, leaves)
}

// leavesBefore returns the hashes of e's ancestors, following e's own branch.
func (s *Store) leavesBefore(ctx context.Context, e *ledger.Entry) (proof.Leaves, error) {
	o, end := e.Header.Origin, e.Header.Seq
	var apart []ledger.Hash // ancestors that are not on the main branch, newest first
	for e.Header.Seq > 0 {
		before, err := s.exact(ctx, Ref{o, e.Header.Seq - 1}, e.Header.Prev, true)
		if err != nil {
			return nil, err
		}
		if stored, err := s.Get(ctx, Ref{o, before.Header.Seq}); err == nil && stored.Hash == before.Hash {
			break
		}
		apart, e = append(apart, before.Hash), before
	}
	shared := end - uint64(len(apart))
	return func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for e, err := range s.Log(ctx, o, from, min(to, shared)) {
				if err != nil {
					yield(ledger.Hash{}, err)
					return
				}
				if !yield(e.Hash, nil) {
					return
				}
			}
			for seq := max(from, shared); seq < min(to, end); seq++ {
				if !yield(apart[end-1-seq], nil) {
					return
				}
			}
		}
	}, nil
}

// branchCache is the builder's cache of the branches of frozen logs and the citations of them. It is
// filled on demand.
type branchCache struct {
	numbers map[ledger.Origin]int // numbers the frozen logs in the order the builder learned of them
	cited   map[ledger.Origin]*frozenCitations
	others  map[ledger.Hash]*ledger.Lineage // side-branch entries
}

func newBranching() *branchCache {
	return &branchCache{map[ledger.Origin]int{}, map[ledger.Origin]*frozenCitations{}, map[ledger.Hash]*ledger.Lineage{}}
}

// frozen records that there is evidence against an origin.
func (x *branchCache) frozen(o ledger.Origin) {
	if _, ok := x.numbers[o]; !ok {
		x.numbers[o] = len(x.numbers)
	}
}

// frozenCitations holds one log's newest citation of each frozen log.
type frozenCitations struct {
	// covers is the number of logs that were known to be frozen when this log was scanned. Only
	// citations of those logs are in newest, so a log that is frozen later needs a new scan.
	covers int
	newest map[ledger.Origin]madeCitation
}

// madeCitation is a citation and the sequence number of the entry that makes it.
type madeCitation struct {
	ledger.Citation
	by uint64
}

// note records an entry's citations. If several entries cite the same position, the first wins.
func (c *frozenCitations) note(x *branchCache, by uint64, seen []ledger.Citation) {
	for _, s := range seen {
		if n, ok := x.numbers[s.Origin]; ok && n < c.covers {
			if newest, ok := c.newest[s.Origin]; !ok || s.Seq > newest.Seq {
				c.newest[s.Origin] = madeCitation{s, by}
			}
		}
	}
}

// noteCitations updates the cache for an accepted entry.
func (b *builder) noteCitations(e *ledger.Entry) {
	if c := b.branching.cited[e.Header.Origin]; c != nil {
		c.note(b.branching, e.Header.Seq, e.Header.Seen)
	}
}

// checkBranches returns a [*DoubleCitationError] if e, the next entry of its log, cites a different
// branch than that log did earlier.
func (b *builder) checkBranches(e *checkedEntry) error {
	if !b.s.hasCosigners() {
		return nil
	}
	for _, c := range e.Header.Seen {
		if _, disputed := b.frozenAt(c.Origin, c.Seq); !disputed {
			continue
		}
		before, ok, err := b.citedBefore(e.Header.Origin, c.Origin)
		if err != nil {
			return err
		}
		if !ok {
			continue
		}
		one, err := b.oneBranch(before.Citation, c)
		if err != nil {
			return err
		}
		if one {
			continue
		}
		if err := e.CheckSignature(); err != nil { // range ingestion may have skipped the signature
			return err
		}
		earlier, err := b.ownEntry(e.Header.Origin, before.by)
		if err != nil {
			return err
		}
		return &DoubleCitationError{Earlier: earlier, Later: e.Entry, First: before.Citation, Second: c}
	}
	return nil
}

// ownEntry returns an entry on a log's main branch, including entries accepted in the current dry
// run.
func (b *builder) ownEntry(o ledger.Origin, seq uint64) (*ledger.Entry, error) {
	for _, e := range b.ahead {
		if e.Header.Origin == o && e.Header.Seq == seq {
			return e.Entry, nil
		}
	}
	h, _ := b.head(o)
	return b.entry(raw.Place{Log: h.Number, Seq: seq})
}

// citedBefore returns the newest citation that the first origin's log has made of the second
// origin's log, which is frozen.
func (b *builder) citedBefore(by, of ledger.Origin) (newest madeCitation, ok bool, err error) {
	c, err := b.citedBy(by, of)
	if err != nil {
		return newest, false, err
	}
	newest, ok = c.newest[of]
	for _, e := range b.ahead {
		if e.Header.Origin != by {
			continue
		}
		for _, s := range e.Header.Seen {
			isNewest := !ok || s.Seq > newest.Seq
			if s.Origin == of && isNewest {
				newest, ok = madeCitation{s, e.Header.Seq}, true
			}
		}
	}
	return newest, ok, nil
}

// citedBy returns the citations that the first origin's log has made of frozen logs. It rescans
// that log if the second origin was frozen after the last scan.
func (b *builder) citedBy(by, of ledger.Origin) (*frozenCitations, error) {
	x := b.branching
	if c := x.cited[by]; c != nil && x.numbers[of] < c.covers {
		return c, nil
	}
	c := &frozenCitations{covers: len(x.numbers), newest: map[ledger.Origin]madeCitation{}}
	b.s.mu.RLock()
	h := b.s.logs[by]
	b.s.mu.RUnlock()
	if h != nil {
		for e, err := range scanSeen(context.Background(), b.s, h, span{0, h.Log.Size()}) {
			if err != nil {
				return nil, err
			}
			c.note(x, e.seq, e.seen)
		}
	}
	for _, batch := range []*batch{b.prev, b.cur} {
		if batch == nil {
			continue
		}
		for i := range batch.entries {
			if e := batch.entries[i]; e.Header.Origin == by {
				c.note(x, e.Header.Seq, e.Header.Seen)
			}
		}
	}
	x.cited[by] = c
	return c, nil
}

// oneBranch reports whether two stored entries of a log are on the same branch.
func (b *builder) oneBranch(x, y ledger.Citation) (bool, error) {
	if x.Seq > y.Seq {
		x, y = y, x
	}
	l, err := b.lineage(y)
	if err != nil {
		return false, err
	}
	if at := l.At(x.Seq); at != nil {
		return at.Hash == x.Hash, nil
	}
	return b.inLog(x)
}

// inLog reports whether the cited entry is on its log's main branch.
func (b *builder) inLog(c ledger.Citation) (bool, error) {
	h, ok := b.head(c.Origin)
	if !ok || c.Seq >= h.Log.Size() {
		return false, nil
	}
	held, err := b.citation(h, c.Seq)
	return held.Hash == c.Hash, err
}

// lineage returns a side-branch entry's ancestry, back to where it leaves the main branch. It
// returns nil for an entry on the main branch.
func (b *builder) lineage(c ledger.Citation) (*ledger.Lineage, error) {
	// path collects the entries back to a cached one, or to the main branch.
	var path []ledger.Citation
	var l *ledger.Lineage
	for {
		if l = b.branching.others[c.Hash]; l != nil {
			break
		}
		in, err := b.inLog(c)
		if err != nil {
			return nil, err
		}
		if in {
			break
		}
		e, err := b.branchEntry(c.Origin, c.Seq, c.Hash)
		if err != nil {
			return nil, err
		}
		if e == nil {
			return nil, fmt.Errorf("entry %d of %v with hash %s: %w", c.Seq, c.Origin, c.Hash.Short(), ErrNotFound)
		}
		path = append(path, c)
		if c.Seq == 0 {
			break
		}
		c = ledger.Citation{Origin: c.Origin, Seq: c.Seq - 1, Hash: e.Header.Prev}
	}
	for i := len(path) - 1; i >= 0; i-- {
		l = ledger.NewLineage(path[i].Seq, path[i].Hash, l)
		b.branching.others[l.Hash] = l
	}
	return l, nil
}
