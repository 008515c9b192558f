package p2p

import (
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// view is an immutable snapshot of the local frontier, as served to peers. It lacks any withheld entries.
type view struct {
	*store.Held
	network ledger.Hash
	once    sync.Once
	chunks  []chunk
}

// chunk summarises part of a frontier: its first origin, and the digest of the rows from there up
// to the next chunk.
type chunk struct {
	from   ledger.Origin
	digest ledger.Hash
}

const chunkLen = len(ledger.Origin{}) + ledger.HashSize

// originRange is the half-open interval from ≤ origin < before. A zero before means no upper bound.
type originRange struct{ from, before ledger.Origin }

const originRangeLen = 2 * len(ledger.Origin{})

func (r *originRange) holds(o ledger.Origin) bool {
	return r.from.Compare(o) <= 0 && (r.before == ledger.Origin{} || o.Compare(r.before) < 0)
}

// viewCache caches the view. Recomputing it takes at most 1/[viewShare] of the time, so under heavy
// load peers see a slightly stale view.
type viewCache struct {
	mu   sync.Mutex
	view *view
	next time.Time

	// The view was made from this state of the ledger, and this limit on the node's own log.
	held  *store.Held
	limit uint64
}

func (n *Network) view() *view {
	v := &n.viewCache
	v.mu.Lock()
	defer v.mu.Unlock()
	begin := time.Now()
	if v.view != nil && begin.Before(v.next) {
		return v.view
	}

	held := n.store.Held()
	limit := n.withheld.limit(n.own)
	if held != v.held || limit != v.limit {
		v.held = held
		v.limit = limit
		v.view = &view{Held: n.withoutWithheld(held, limit), network: n.genesis.Network()}
		v.next = begin.Add(viewShare * time.Since(begin))
	}
	return v.view
}

// have returns the have message for the view.
func (v *view) have() have {
	return have{network: v.network, digest: v.Digest, entries: v.Entries}
}

// rows returns the rows in a range.
func (v *view) rows(r originRange) ledger.Frontier {
	at := func(o ledger.Origin) int {
		i, _ := slices.BinarySearchFunc(v.Frontier, o, func(row ledger.Row, o ledger.Origin) int { return row.Origin.Compare(o) })
		return i
	}
	from, before := at(r.from), len(v.Frontier)
	if (r.before != ledger.Origin{}) {
		before = max(from, at(r.before))
	}
	return v.Frontier[from:before]
}

// row returns the row of a log, including one that the frontier omits. A pull starts after this
// row.
func (v *view) row(o ledger.Origin) ledger.Row {
	row, ok := v.Frontier.Row(o)
	if !ok {
		row, _ = v.Hidden.Row(o)
	}
	row.Origin = o
	return row
}

// known returns the rows in a range, including those that the frontier omits.
func (v *view) known(r originRange) ledger.Frontier {
	rows := v.rows(r)
	if len(v.Hidden) == 0 {
		return rows
	}
	rows = slices.Clone(rows)
	for _, row := range v.Hidden {
		if r.holds(row.Origin) {
			rows = append(rows, row)
		}
	}
	rows.Sort()
	return rows
}

// outline splits the frontier into small chunks, few enough for one response.
func (v *view) outline() []chunk {
	v.once.Do(func() {
		size := max(chunkRows, (len(v.Frontier)+maxChunks-1)/maxChunks)
		for rows := range slices.Chunk(v.Frontier, size) {
			v.chunks = append(v.chunks, chunk{rows[0].Origin, rows.Digest(v.network)})
		}
		if len(v.chunks) > 0 {
			v.chunks[0].from = ledger.Origin{}
		}
	})
	return v.chunks
}

// differing returns the ranges in which a peer's outline differs from the view.
func (v *view) differing(theirs []chunk) (ranges []originRange) {
	for i, c := range theirs {
		r := originRange{from: c.from}
		if i+1 < len(theirs) {
			r.before = theirs[i+1].from
		}
		if v.rows(r).Digest(v.network) != c.digest {
			ranges = append(ranges, r)
		}
	}
	return ranges
}

// holds reports whether the cited entry, with that exact hash, is stored.
func (n *Network) holds(c ledger.Citation) bool {
	_, err := n.store.Exact(n.ctx, store.Ref{Origin: c.Origin, Seq: c.Seq}, c.Hash)
	return err == nil
}
