package proof

import (
	"fmt"
	"sync"

	"golang.org/x/mod/sumdb/tlog"

	"pyvnode/ledger"
)

// Nodes caches the Merkle tree of one growing log, so that proofs and tiles can be built without
// rereading it. It uses 64 bytes per entry. Every method takes the log's leaves and reads the new
// ones. The zero value is an empty cache. It is safe for concurrent use.
type Nodes struct {
	mu sync.RWMutex
	// levels has the roots of all perfect subtrees over 1<<i leaves, in order.
	levels [][]tlog.Hash
}

// grow extends the cache to size leaves, which the log must have. Leaves read before an error are
// kept, so the next call resumes there.
func (n *Nodes) grow(size uint64, leaves Leaves) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.levels == nil {
		n.levels = make([][]tlog.Hash, 1)
	}
	if from := uint64(len(n.levels[0])); from < size {
		for leaf, err := range leaves(from, size) {
			if err != nil {
				return err
			}
			n.add(tlog.Hash(leaf))
		}
	}
	if got := uint64(len(n.levels[0])); got < size {
		return fmt.Errorf("leaves end at %d of %d", got, size)
	}
	return nil
}

// add adds the next leaf and the roots of the subtrees that it completes.
func (n *Nodes) add(root tlog.Hash) {
	for i := 0; ; i++ {
		if i == len(n.levels) {
			n.levels = append(n.levels, nil)
		}
		n.levels[i] = append(n.levels[i], root)
		last := len(n.levels[i]) - 1
		if last%2 == 0 {
			return
		}
		root = tlog.NodeHash(n.levels[i][last-1], root)
	}
}

// Inclusion returns the path from a leaf up to the root of the tree over the first size leaves.
func (n *Nodes) Inclusion(index, size uint64, leaves Leaves) ([]ledger.Hash, error) {
	if index >= size || size > ledger.MaxSeq {
		return nil, fmt.Errorf("no leaf %d in a tree of %d", index, size)
	}
	if err := n.grow(size, leaves); err != nil {
		return nil, err
	}
	found, err := tlog.ProveRecord(int64(size), int64(index), tlog.HashReaderFunc(n.read))
	if err != nil {
		return nil, err
	}
	path := make([]ledger.Hash, len(found))
	for i := range found {
		path[i] = ledger.Hash(found[i])
	}
	return path, nil
}

// Tile returns the hashes of a tile. The log must have all the leaves that the tile covers.
func (n *Nodes) Tile(t tlog.Tile, leaves Leaves) ([]byte, error) {
	if err := n.grow((uint64(t.N)<<t.H+uint64(t.W))<<(t.H*t.L), leaves); err != nil {
		return nil, err
	}
	return tlog.ReadTileData(t, tlog.HashReaderFunc(n.read))
}

// read is a [tlog.HashReader] over the cached nodes.
func (n *Nodes) read(indexes []int64) ([]tlog.Hash, error) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	found := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		level, at := tlog.SplitStoredHashIndex(index)
		found[i] = n.levels[level][at]
	}
	return found, nil
}
