package proof

import (
	"fmt"
	"math/bits"
	"slices"
	"sync"

	"golang.org/x/mod/sumdb/tlog"

	"pyvnode/ledger"
)

const (
	blockHeight  = 8
	blockLeaves  = 1 << blockHeight
	cachedBlocks = 32 // 16 KiB each
)

// Nodes caches the Merkle tree of one growing log, so that proofs and tiles can be built without
// rereading all of it. It keeps the levels above blocks of 256 leaves, a quarter of a byte per entry,
// and recomputes a block from its leaves when needed. The zero value is an empty cache. It is safe for
// concurrent use.
type Nodes struct {
	reading sync.Mutex         // held while reading leaves; guards blocks
	blocks  map[uint64]*levels // some recently used blocks, by number

	mu    sync.Mutex
	upper levels      // its leaves are the roots of the complete blocks
	last  ledger.Tree // the leaves after the complete blocks
}

// levels has, at index i, the roots of all perfect subtrees over 1<<i leaves, in order.
type levels [][]ledger.Hash

func (l levels) leaves() []ledger.Hash {
	if len(l) == 0 {
		return nil
	}
	return l[0]
}

// add adds the next leaf and the roots of the subtrees that it completes.
func (l *levels) add(root ledger.Hash) {
	for i := 0; ; i++ {
		if i == len(*l) {
			*l = append(*l, nil)
		}
		level := append((*l)[i], root)
		(*l)[i] = level
		if len(level)%2 == 1 {
			return
		}
		root = ledger.Hash(tlog.NodeHash(tlog.Hash(level[len(level)-2]), tlog.Hash(root)))
	}
}

// RestoreNodes returns a cache with the result of [Nodes.BlockRoots].
func RestoreNodes(blockRoots []ledger.Hash) *Nodes {
	n := new(Nodes)
	for _, root := range blockRoots {
		n.upper.add(root)
	}
	return n
}

// BlockRoots returns the roots of the cached blocks that lie within the first size leaves.
func (n *Nodes) BlockRoots(size uint64) []ledger.Hash {
	n.mu.Lock()
	defer n.mu.Unlock()

	roots := n.upper.leaves()
	return slices.Clone(roots[:min(uint64(len(roots)), size/blockLeaves)])
}

// Size returns the number of leaves that the cache covers.
func (n *Nodes) Size() uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.size()
}

func (n *Nodes) size() uint64 { return uint64(len(n.upper.leaves()))*blockLeaves + n.last.Size() }

// Offer adds the leaf with the given index if it is the next one, which saves reading it later.
func (n *Nodes) Offer(index uint64, leaf ledger.Hash) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index != n.size() {
		return
	}

	n.last.Append(leaf)
	if n.last.Size() == blockLeaves {
		n.upper.add(n.last.Root())
		n.last = ledger.Tree{}
	}
}

// Inclusion returns the path from a leaf up to the root of the tree over the first size leaves.
func (n *Nodes) Inclusion(index, size uint64, leaves Leaves) ([]ledger.Hash, error) {
	if index >= size || size > ledger.MaxSeq {
		return nil, fmt.Errorf("no leaf %d in a tree of %d", index, size)
	}
	found, err := tlog.ProveRecord(int64(size), int64(index), n.reader(size, leaves))
	if err != nil {
		return nil, err
	}
	return ledgerHashes(found), nil
}

// Tile returns the hashes of a tile. The log must have all the leaves that the tile covers.
func (n *Nodes) Tile(t tlog.Tile, leaves Leaves) ([]byte, error) {
	size := (uint64(t.N)<<t.H + uint64(t.W)) << (t.H * t.L)
	return tlog.ReadTileData(t, n.reader(size, leaves))
}

// Tree returns the tree over the first size leaves.
func (n *Nodes) Tree(size uint64, leaves Leaves) (ledger.Tree, error) {
	var indexes []int64
	for level := bits.Len64(size) - 1; level >= 0; level-- {
		if subtrees := size >> level; subtrees%2 == 1 {
			indexes = append(indexes, tlog.StoredHashIndex(level, int64(subtrees-1)))
		}
	}

	peaks, err := n.reader(size, leaves)(indexes)
	if err != nil {
		return ledger.Tree{}, err
	}
	return ledger.NewTree(size, ledgerHashes(peaks))
}

func ledgerHashes(hashes []tlog.Hash) []ledger.Hash {
	all := make([]ledger.Hash, len(hashes))
	for i := range hashes {
		all[i] = ledger.Hash(hashes[i])
	}
	return all
}

// reader returns a reader for the nodes over the first size leaves, which the log must have. Leaves
// read before an error are kept, so the next call resumes there.
func (n *Nodes) reader(size uint64, leaves Leaves) tlog.HashReaderFunc {
	return func(indexes []int64) ([]tlog.Hash, error) {
		n.reading.Lock()
		defer n.reading.Unlock()

		if err := n.read(n.Size(), size, leaves); err != nil {
			return nil, err
		}

		found := make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			level, at := tlog.SplitStoredHashIndex(index)
			hash, err := n.node(level, uint64(at), size, leaves)
			if err != nil {
				return nil, err
			}
			found[i] = tlog.Hash(hash)
		}
		return found, nil
	}
}

// node returns one node of the tree over the first size leaves. The caller holds reading.
func (n *Nodes) node(level int, at, size uint64, leaves Leaves) (ledger.Hash, error) {
	if level >= blockHeight {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.upper[level-blockHeight][at], nil
	}

	perBlock := uint64(blockLeaves) >> level
	block := n.block(at / perBlock)
	start := at / perBlock * blockLeaves
	if err := n.read(start+uint64(len(block.leaves())), min(size, start+blockLeaves), leaves); err != nil {
		return ledger.Hash{}, err
	}
	return (*block)[level][at%perBlock], nil
}

// block returns the known part of a block, which may be empty. The caller holds reading.
func (n *Nodes) block(number uint64) *levels {
	if n.blocks[number] == nil {
		if n.blocks == nil || len(n.blocks) == cachedBlocks {
			n.blocks = map[uint64]*levels{}
		}
		n.blocks[number] = new(levels)
	}
	return n.blocks[number]
}

// read adds the leaves with from ≤ index < to wherever they are missing. The caller holds reading.
func (n *Nodes) read(from, to uint64, leaves Leaves) error {
	if from >= to {
		return nil
	}

	index := from
	for leaf, err := range leaves(from, to) {
		if err != nil {
			return err
		}
		n.Offer(index, leaf)
		if block := n.block(index / blockLeaves); uint64(len(block.leaves())) == index%blockLeaves {
			block.add(leaf)
		}
		index++
	}
	if index < to {
		return fmt.Errorf("leaves end at %d of %d", index, to)
	}
	return nil
}
