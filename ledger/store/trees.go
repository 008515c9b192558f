package store

import (
	"context"
	"iter"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/cache"
)

// treesFile holds each long log's [proof.Nodes.BlockRoots].
var treesFile = cache.File{Name: "trees", Version: 1}

// longLog is the number of entries from which a log's Merkle tree is kept. A shorter log is read within
// milliseconds.
const longLog = 1024

// trees holds the Merkle trees of the main branches of long logs.
type trees struct {
	load  sync.Once
	saved int // blocks in the file; after loading, owned by keepCaches

	mu   sync.Mutex
	logs map[ledger.Origin]*proof.Nodes
}

// TreeOf returns the cached Merkle tree of a log's main branch.
func TreeOf(s *Store, o ledger.Origin) *proof.Nodes {
	if head, _ := s.LogInfo(o); head.Seq < longLog {
		return new(proof.Nodes)
	}

	t := &s.trees
	t.load.Do(s.loadTrees)

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.logs[o] == nil {
		t.logs[o] = new(proof.Nodes)
	}
	return t.logs[o]
}

// LeavesOf returns the hashes of the entries on a log's main branch.
func LeavesOf(ctx context.Context, s *Store, o ledger.Origin) proof.Leaves {
	return func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for e, err := range s.Log(ctx, o, from, to) {
				if err != nil {
					yield(ledger.Hash{}, err)
					return
				}
				if !yield(e.Hash, nil) {
					return
				}
			}
		}
	}
}

// loadTrees restores each saved tree whose root is the one that its log states.
func (s *Store) loadTrees() {
	ctx := context.Background()
	var saved map[ledger.Origin][]ledger.Hash
	CacheOf(s).Load(treesFile, &saved)

	logs := map[ledger.Origin]*proof.Nodes{}
	for o, blockRoots := range saved {
		nodes := proof.RestoreNodes(blockRoots)
		tree, err := nodes.Tree(nodes.Size(), LeavesOf(ctx, s, o))
		if err != nil {
			continue
		}
		if root, err := s.Root(ctx, o, tree.Size()); err == nil && root == tree.Root() {
			logs[o] = nodes
			s.trees.saved += len(blockRoots)
		}
	}

	s.trees.mu.Lock()
	defer s.trees.mu.Unlock()
	s.trees.logs = logs
}

// offer adds published entries to the trees that are up to date. A party's log has a tree from its
// first entry on, which saves reading the log again once it is long.
func (t *trees) offer(entries []batchEntry, g *ledger.Genesis) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, e := range entries {
		if e.Header.Seq == 0 && t.logs != nil && g.Names(e.Header.Origin) {
			t.logs[e.Header.Origin] = new(proof.Nodes)
		}
		if nodes := t.logs[e.Header.Origin]; nodes != nil {
			nodes.Offer(e.Header.Seq, e.Hash)
		}
	}
}

// growTrees brings the Merkle trees of all long logs up to date. From then on, the committer adds
// each new entry to them.
func (s *Store) growTrees(ctx context.Context) error {
	for _, head := range s.Logs() {
		if head.Seq < longLog {
			continue
		}

		o := head.Origin
		for nodes := TreeOf(s, o); nodes.Size() <= head.Seq; head, _ = s.LogInfo(o) {
			for e, err := range s.Log(ctx, o, nodes.Size(), head.Seq+1) {
				if err != nil {
					return err
				}
				nodes.Offer(e.Header.Seq, e.Hash)
			}
		}
	}
	return nil
}

// saveTrees saves the trees if they have grown.
func (s *Store) saveTrees() {
	t := &s.trees
	t.load.Do(s.loadTrees)

	all := map[ledger.Origin][]ledger.Hash{}
	blocks := 0
	t.mu.Lock()
	for o, nodes := range t.logs {
		if nodes.Size() < longLog {
			continue
		}
		all[o] = nodes.BlockRoots(ledger.MaxSeq)
		blocks += len(all[o])
	}
	t.mu.Unlock()

	if blocks != t.saved {
		CacheOf(s).Save(treesFile, all)
		t.saved = blocks
	}
}

// logAt returns the state of a log after the first size entries of its main branch.
func (s *Store) logAt(ctx context.Context, o ledger.Origin, size uint64) (*ledger.Log, error) {
	if size == 0 {
		return &ledger.Log{Origin: o}, nil
	}

	last, err := s.Get(ctx, Ref{o, size - 1})
	if err != nil {
		return nil, err
	}
	tree, err := TreeOf(s, o).Tree(size, LeavesOf(ctx, s, o))
	if err != nil {
		return nil, err
	}
	return &ledger.Log{Origin: o, Head: last.Hash, Height: last.Header.Height, Tree: tree}, nil
}
