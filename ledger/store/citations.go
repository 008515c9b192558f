package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// This node vouches for other logs by citing them. It cites only entries that are durable here,
// have verified signatures and are undisputed. That guarantees that it never cites two branches of
// one log: the store has one entry per undisputed position, and the log's other stored entries are
// on the same branch. The guarantee survives losing and resyncing the data directory, because this
// node's own entries are admitted only after everything they cite. If better evidence later
// disputes a cited entry, every entry that is still citable precedes it.

// citationState tracks which entries this node's log has cited.
type citationState struct {
	// news holds the logs that have entries which this node has not cited yet. Each value is a copy
	// of last[origin], so that the log that has waited longest can be cited first.
	news map[ledger.Origin]uint64
	last map[ledger.Origin]uint64 // size of this node's log when each log was last cited
	to   map[ledger.Origin]uint64 // number of each log's entries covered by the citations so far
}

func newCiting() citationState {
	return citationState{map[ledger.Origin]uint64{}, map[ledger.Origin]uint64{}, map[ledger.Origin]uint64{}}
}

// note records the citations made by this node's entry with sequence number by.
func (c *citationState) note(seen []ledger.Citation, by uint64) {
	for i := range seen {
		o := seen[i].Origin
		c.last[o], c.to[o] = by+1, max(c.to[o], seen[i].Seq+1)
	}
}

// recallCited restores the citation state from the tail of this node's log when the store opens.
// Logs that the tail does not cite will be cited again.
func (b *builder) recallCited() {
	if own, ok := b.s.logs[b.s.origin]; ok {
		size := own.Log.Size()
		for e, err := range b.s.Log(context.Background(), b.s.origin, size-min(size, tailEntries), size) {
			if err != nil {
				break
			}
			b.citing.note(e.Header.Seen, e.Header.Seq)
		}
	}
	for _, o := range b.byNum {
		b.markUncited(o)
	}
}

// markUncited marks a log for citation if it has uncited entries, even if they are not durable yet.
func (b *builder) markUncited(o ledger.Origin) {
	if h, ok := b.logs[o]; ok && o != b.s.origin && b.worthCiting(o, h.Log.Size()) > b.citing.to[o] {
		b.citing.news[o] = b.citing.last[o]
	} else {
		delete(b.citing.news, o)
	}
}

// noteCited records the citations of a new entry in this node's log.
func (b *builder) noteCited(seen []ledger.Citation, by uint64) {
	b.citing.note(seen, by)
	for i := range seen {
		b.markUncited(seen[i].Origin)
	}
}

// undisputedOf returns how many of a log's first size entries precede its freeze.
func (b *builder) undisputedOf(o ledger.Origin, size uint64) uint64 {
	if ev := b.evidence[o]; ev != nil {
		return min(size, ev.Seq())
	}
	return size
}

// worthCiting is like undisputedOf, for citations that no draft demands. Without cosigners
// citations back nothing, so frozen logs are not cited at all.
func (b *builder) worthCiting(o ledger.Origin, size uint64) uint64 {
	if b.evidence[o] != nil && !b.s.hasCosigners() {
		return 0
	}
	return b.undisputedOf(o, size)
}

// hasCosigners reports whether citations vouch for entries, that is, whether the network has cosigners.
func (s *Store) hasCosigners() bool { return len(s.genesis.Cosigners) > 0 }

// logPrefix is a prefix of a log whose last entry is to be cited.
type logPrefix struct {
	head *raw.Head // durable
	to   uint64
}

// citations chooses up to [ledger.MaxSeen] citations for this node's next entry. Required logs come
// first, then logs with uncited entries: members and cosigners before others, least recently cited
// first. It cites each log's newest durable, verified and undisputed entry, so a log is cited even
// while it is still syncing, and so is the undisputed part of a frozen log.
func (b *builder) citations(d *ledger.Draft) ([]ledger.Citation, error) {
	must := d.MustCite
	if d.CiteNothing || (len(must) == 0 && len(b.citing.news) == 0) {
		return nil, nil
	}
	parts, err := b.mustCite(must)
	if err != nil {
		return nil, err
	}
	parts = b.chooseUncited(parts, must)
	seen := make([]ledger.Citation, len(parts))
	for i, p := range parts {
		if seen[i], err = b.citation(p.head, p.to-1); err != nil {
			return nil, err
		}
	}
	return seen, nil
}

// chooseUncited appends the logs that have uncited entries and are not required already.
func (b *builder) chooseUncited(parts []logPrefix, but map[ledger.Origin]uint64) []logPrefix {
	order := slices.SortedFunc(maps.Keys(b.citing.news), func(x, y ledger.Origin) int {
		return cmp.Or(
			boolToInt(b.s.genesis.Names(y))-boolToInt(b.s.genesis.Names(x)),
			cmp.Compare(b.citing.news[x], b.citing.news[y]),
			x.Compare(y),
		)
	})
	b.s.mu.RLock()
	defer b.s.mu.RUnlock()
	for _, o := range order {
		if len(parts) == ledger.MaxSeen {
			break
		}
		h := b.s.logs[o]
		if _, ok := but[o]; ok || h == nil {
			continue
		}
		to := min(h.Verified, b.worthCiting(o, h.Log.Size()))
		if !b.s.hasCosigners() && to < h.Log.Size() {
			continue // without cosigners, cite only verified heads
		}
		if to > b.citing.to[o] {
			parts = append(parts, logPrefix{h, to})
		}
	}
	return parts
}

// mustCite resolves the citations that a draft requires, sorted by origin.
func (b *builder) mustCite(must map[ledger.Origin]uint64) (parts []logPrefix, err error) {
	b.s.mu.RLock()
	defer b.s.mu.RUnlock()
	for _, o := range slices.SortedFunc(maps.Keys(must), ledger.Origin.Compare) {
		if o == b.s.origin {
			continue // covered by the link to the predecessor
		}
		h, seq := b.s.logs[o], must[o]
		undisputed := b.undisputedOf(o, h.Size())
		refuse := func(why CannotCite) ([]logPrefix, error) {
			return nil, &MustCiteError{Ref: Ref{o, seq}, Why: why}
		}
		switch _, disputed := b.frozenAt(o, seq); {
		case disputed:
			return refuse(CiteDisputed)
		case seq >= h.Size():
			return refuse(CiteNotHeld)
		case seq >= h.Verified:
			return refuse(CiteNotVerified)
		case len(parts) == ledger.MaxSeen:
			return refuse(CiteTooMany)
		}
		parts = append(parts, logPrefix{h, min(h.Verified, undisputed)})
	}
	return parts, nil
}

// CannotCite is the reason why a citation that a draft requires is impossible.
type CannotCite string

// Reasons for a [MustCiteError]. CiteNotHeld and CiteNotVerified are usually temporary;
// CiteDisputed is permanent.
const (
	CiteNotHeld     CannotCite = "not-held"
	CiteNotVerified CannotCite = "not-verified"
	CiteDisputed    CannotCite = "disputed"
	CiteTooMany     CannotCite = "too-many"
)

// MustCiteError reports that a draft was rejected because a required citation is impossible. See
// [ledger.Draft].MustCite.
type MustCiteError struct {
	Ref            // the earliest entry that would satisfy the draft
	Why CannotCite `json:"why"`
}

func (e *MustCiteError) Error() string {
	why := map[CannotCite]string{
		CiteNotHeld:     "this node has not received it yet; try again later",
		CiteNotVerified: "its signature has not been checked yet; try again later",
		CiteDisputed:    "it is disputed, because its log is frozen",
		CiteTooMany:     fmt.Sprintf("an entry cites at most %d logs", ledger.MaxSeen),
	}[e.Why]
	return fmt.Sprintf("the record must cite entry %v, but %s", e.Ref, why)
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
