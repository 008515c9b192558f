package livetally

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
)

// Checked remembers of which entries [election.Event.Checked] is true, over restarts: to check the
// signatures of cards takes longer than everything else that a count from the beginning does. It is
// one bit for an entry. A log is a chain of hashes, so if the newest entry of which something is
// remembered still stands at its place, those before it do.
//
// One goroutine adds and saves, while others may ask.
type Checked struct {
	file  string
	log   *slog.Logger
	fresh int // marks that are not in the file

	mu   sync.RWMutex // is held to change logs, and by those who ask
	logs map[ledger.Origin]*checkedLog
}

// checkedLog is what is remembered of a log.
type checkedLog struct {
	bits []byte // that of an entry is bit seq%8 of byte seq/8
	last uint64 // sequence number of the newest entry that is marked
	hash ledger.Hash
}

const (
	checkedMagic = "pyvnode/checked/1\n"
	// maxChecked bounds the file in bytes: a thousand million entries.
	maxChecked = 128 << 20
	// worthWriting is how many marks are written together. To check as many signatures again takes
	// longer than to write a file for millions of entries.
	worthWriting = 1024
)

// OpenChecked returns what is remembered in a file, which need not exist. A damaged one is begun anew:
// nothing is lost but time.
func OpenChecked(file string, log *slog.Logger) *Checked {
	c := &Checked{file: file, log: log}
	raw, err := durable.ReadFile(file, maxChecked)
	if err == nil {
		c.logs, err = parseChecked(raw)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("signatures of cards are checked again, because it is not known which were right", "file", file, "error", err)
	}
	if c.logs == nil {
		c.logs = map[ledger.Origin]*checkedLog{}
	}
	return c
}

// keepHeld forgets what is remembered of logs that have other entries in a store, which may be an older
// copy or another ledger.
func (c *Checked) keepHeld(ctx context.Context, s *store.Store) error {
	for o, l := range c.logs {
		e, err := s.Get(ctx, store.Ref{Origin: o, Seq: l.last})
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if err != nil || e.Hash != l.hash {
			delete(c.logs, o)
		}
	}
	return nil
}

// of says of each entry whether it is marked.
func (c *Checked) of(entries []store.HeldEntry) []bool {
	marked := make([]bool, len(entries))
	if c == nil {
		return marked
	}
	c.mu.RLock()
	defer c.mu.RUnlock()
	for i := range entries {
		marked[i] = c.has(&entries[i])
	}
	return marked
}

// has reports whether an entry is marked. Nobody may add meanwhile.
func (c *Checked) has(e *store.HeldEntry) bool {
	if e.Disputed { // which may stand on another branch
		return false
	}
	l, seq := c.logs[e.Header.Origin], e.Header.Seq
	return l != nil && seq <= l.last && l.bits[seq/8]&(1<<(seq%8)) != 0
}

// add marks an entry.
func (c *Checked) add(e *store.HeldEntry) {
	if c == nil || e.Disputed || c.has(e) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	o, seq := e.Header.Origin, e.Header.Seq
	l := c.logs[o]
	if l == nil {
		l = new(checkedLog)
		c.logs[o] = l
	}
	if missing := int(seq/8) + 1 - len(l.bits); missing > 0 {
		l.bits = append(l.bits, make([]byte, missing)...)
	}
	l.bits[seq/8] |= 1 << (seq % 8)
	if seq >= l.last {
		l.last, l.hash = seq, e.Hash
	}
	c.fresh++
}

// save writes the file if there are so many new marks.
func (c *Checked) save(least int) {
	if c == nil || c.fresh < least {
		return
	}
	c.fresh = 0
	if err := durable.WriteFile(c.file, c.encode(), 0o600); err != nil {
		c.log.Warn("which signatures of cards were right was not written; after a restart they are checked again", "error", err)
	}
}

// encode returns the bytes of the file: for each log its origin, the newest marked entry and its hash,
// and the bits up to there; then the SHA-256 of all that.
func (c *Checked) encode() []byte {
	out := []byte(checkedMagic)
	for _, o := range slices.SortedFunc(maps.Keys(c.logs), ledger.Origin.Compare) {
		l := c.logs[o]
		out = append(out, o[:]...)
		out = binary.BigEndian.AppendUint64(out, l.last)
		out = append(append(out, l.hash[:]...), l.bits...)
	}
	sum := sha256.Sum256(out)
	return append(out, sum[:]...)
}

func parseChecked(raw []byte) (map[ledger.Origin]*checkedLog, error) {
	end := len(raw) - sha256.Size
	if end < len(checkedMagic) || string(raw[:len(checkedMagic)]) != checkedMagic {
		return nil, errors.New("it is of another kind or version")
	}
	if sum := sha256.Sum256(raw[:end]); !bytes.Equal(sum[:], raw[end:]) {
		return nil, errors.New("its checksum is wrong")
	}
	logs := map[ledger.Origin]*checkedLog{}
	const head = len(ledger.Origin{}) + 8 + ledger.HashSize
	for rest := raw[len(checkedMagic):end]; len(rest) > 0; {
		if len(rest) < head {
			return nil, fmt.Errorf("%d bytes follow the last log", len(rest))
		}
		l := &checkedLog{last: binary.BigEndian.Uint64(rest[len(ledger.Origin{}):]), hash: ledger.Hash(rest[head-ledger.HashSize:])}
		o := ledger.Origin(rest)
		rest = rest[head:]
		if l.last/8 >= uint64(len(rest)) {
			return nil, fmt.Errorf("the log of %v is cut off", o)
		}
		l.bits, rest = rest[:l.last/8+1:l.last/8+1], rest[l.last/8+1:]
		logs[o] = l
	}
	return logs, nil
}
