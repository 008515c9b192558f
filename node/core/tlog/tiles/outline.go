package tiles

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

const (
	blockHeight = 12
	// BlockSize is the number of entries in a block of an [Outline].
	BlockSize = 1 << blockHeight

	// signingTime limits the wait for a new checkpoint, after which an older one has to do.
	signingTime = 3 * time.Second
)

// Outline is a signed log reduced to hashes. It lets a reader look for an entry without naming it,
// which a request for an inclusion or consistency proof would do. It reveals no record, because each
// leaf hash covers a signature that cannot be guessed.
type Outline struct {
	Checkpoint string `json:"checkpoint,omitempty"` // empty if the node has none
	Roots      []byte `json:"roots,omitempty"`      // of each block before the checkpoint's last two
	Leaves     []byte `json:"leaves,omitempty"`     // the entries' hashes in those two
	// Held is the number of entries that the node has, which can exceed the checkpoint's.
	Held uint64 `json:"held"`
	// Whole means that no further entries can turn up on other nodes.
	Whole bool `json:"whole,omitempty"`
}

// Outline returns the outline of a log in this or an earlier network. After a fork, it follows the
// cosigned branch. upToDate says whether the node is sure to have the newest entry of that origin in the
// current network. The error may be [store.ErrNotFound].
func (l *Logs) Outline(ctx context.Context, network string, o ledger.Origin, upToDate bool) (*Outline, error) {
	l, err := l.in(network)
	if err != nil {
		return nil, err
	}

	info, _ := l.store.LogInfo(o)
	out := &Outline{Held: info.Undisputed, Whole: upToDate || l.confirmed == nil}
	if l.store.EvidenceOf(o) != nil && l.store.Genesis().Quorum > 0 { // a disputed entry may be confirmed
		out.Whole = false
	}

	c := l.newestCheckpoint(ctx, o)
	if c == nil {
		return out, nil
	}
	b, err := l.branchOf(ctx, c.Checkpoint)
	if err != nil {
		return nil, err
	}

	out.Checkpoint = string(c.Note)
	older := max((c.Size+BlockSize-1)/BlockSize, 2) - 2
	if out.Roots, err = b.hashes(ctx, 1, 0, older); err != nil {
		return nil, err
	}
	out.Leaves, err = b.hashes(ctx, 0, older*BlockSize, c.Size)
	return out, err
}

// Block returns the entries' hashes in a full block of an [Outline], or [store.ErrNotFound].
func (l *Logs) Block(ctx context.Context, network string, o ledger.Origin, block uint64) ([]byte, error) {
	l, err := l.in(network)
	if err != nil {
		return nil, err
	}

	c := l.newestCheckpoint(ctx, o)
	if c == nil || block >= c.Size/BlockSize {
		return nil, fmt.Errorf("block %d of %v: %w", block, o, store.ErrNotFound)
	}
	b, err := l.branchOf(ctx, c.Checkpoint)
	if err != nil {
		return nil, err
	}
	return b.hashes(ctx, 0, block*BlockSize, (block+1)*BlockSize)
}

// newestCheckpoint returns the largest checkpoint of a log that is available at short notice, or nil.
func (l *Logs) newestCheckpoint(ctx context.Context, o ledger.Origin) *proof.Signed {
	info, held := l.store.LogInfo(o)
	if !held {
		return nil
	}
	size := info.Undisputed
	if l.confirmed != nil {
		size = l.confirmed(o)
	}

	ctx, cancel := context.WithTimeout(ctx, signingTime)
	defer cancel()
	for _, seq := range []uint64{max(size, 1) - 1, 0} { // a saved checkpoint is returned even after the timeout
		if c, err := l.cosigned(ctx, o, seq); err == nil {
			return c
		}
	}
	return nil
}

// hashes returns a range of the hashes of entries (level 0) or of blocks (level 1). It must start at a
// multiple of [BlockSize].
func (b *branch) hashes(ctx context.Context, level int, from, to uint64) ([]byte, error) {
	var all []byte
	for ; from < to; from += BlockSize {
		tile := tlog.Tile{H: blockHeight, L: level, N: int64(from / BlockSize), W: int(min(to-from, BlockSize))}
		some, err := b.nodes.Tile(tile, b.leaves(ctx))
		if err != nil {
			return nil, fmt.Errorf("hash the log of %v: %w", b.origin, err)
		}
		all = append(all, some...)
	}
	return all, nil
}
