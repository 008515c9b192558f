package cosign

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/tlog/tiles"
)

// A checkpoint proves by when its entries existed, and reveals no header. So a node keeps each party's last
// cosigned checkpoint of every period, in a file for that party's log. Each line has a checkpoint's size and
// its note in base64, and sizes ascend. A line begins with its newline, so one that a crash has cut off harms
// no other.

const (
	historyPeriod = 5 * time.Second
	// maxTried bounds the damaged or outdated lines that a search passes.
	maxTried = 16
)

// history has the earlier checkpoints of one network's logs.
type history struct {
	dir string // if empty, none are kept
}

func (h history) path(o ledger.Origin) string { return filepath.Join(h.dir, o.String()) }

// periodOf returns the period in which a checkpoint was cosigned.
func periodOf(c *proof.Signed) (last time.Time) {
	for _, at := range c.Cosigned {
		if at.After(last) {
			last = at
		}
	}
	return last.Truncate(historyPeriod)
}

// noteReplaced saves a checkpoint that next replaces, if it was the last of its period. It does not wait for the
// disk, because a lost line only makes a proof later.
func (h history) noteReplaced(c, next *proof.Signed) error {
	if h.dir == "" || periodOf(c).Equal(periodOf(next)) {
		return nil
	}
	if err := durable.MkdirAll(h.dir); err != nil {
		return err
	}
	f, err := os.OpenFile(h.path(c.Origin), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}

	for range linesCovering(f, c.Size-1) { // After a restore, the file can be ahead.
		return f.Close()
	}
	_, err = fmt.Fprintf(f, "\n%d %s", c.Size, base64.StdEncoding.EncodeToString(c.Note))
	return errors.Join(err, f.Close())
}

// linesCovering yields the notes of the checkpoints in a file that cover an entry, oldest first.
func linesCovering(f *os.File, seq uint64) iter.Seq[string] {
	return func(yield func(string) bool) {
		info, err := f.Stat()
		if err != nil {
			return
		}
		from := sort.Search(int(info.Size()), func(offset int) bool {
			for size := range linesAfter(f, offset) {
				return size > seq
			}
			return true
		})
		for size, note := range linesAfter(f, from) {
			if size > seq && !yield(note) {
				return
			}
		}
	}
}

// linesAfter yields the size and the note of each readable line that begins at or after an offset.
func linesAfter(f *os.File, offset int) iter.Seq2[uint64, string] {
	return func(yield func(uint64, string) bool) {
		lines := bufio.NewScanner(io.NewSectionReader(f, int64(offset), 1<<62))
		lines.Buffer(nil, 2*proof.MaxCheckpoint)
		lines.Scan() // the rest of the previous line
		for lines.Scan() {
			number, note, hasNote := strings.Cut(lines.Text(), " ")
			if size, err := strconv.ParseUint(number, 10, 64); err == nil && hasNote && !yield(size, note) {
				return
			}
		}
	}
}

// Earliest is like [Checkpoints.Checkpoint], but prefers the oldest checkpoint that the node has kept.
func (n *Checkpoints) Earliest(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	if c := n.fromHistory(ctx, o, seq); c != nil {
		return c, nil
	}
	return n.Checkpoint(ctx, o, seq)
}

// fromHistory returns the first valid checkpoint in a log's history that covers an entry, or nil.
func (n *Checkpoints) fromHistory(ctx context.Context, o ledger.Origin, seq uint64) *proof.Signed {
	if n.kept.history.dir == "" {
		return nil
	}
	f, err := os.Open(n.kept.history.path(o))
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()

	tried := 0
	for text := range linesCovering(f, seq) {
		note, _ := base64.StdEncoding.DecodeString(text) // a damaged note fails its check
		c, err := openCosigned(n.genesis, note)
		if err == nil && c.Origin == o && c.Size > seq && tiles.CheckHeld(ctx, n.store, c.Checkpoint) == nil {
			return c
		}
		if tried++; tried == maxTried {
			break
		}
	}
	return nil
}
