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

// Checked is a persistent cache of the entries for which [election.Event.Checked] is true, at one
// bit per entry. Verifying card signatures dominates the cost of a full count. Because a log is a
// hash chain, if the newest cached entry is still in place then so are all earlier ones.
//
// One goroutine may add and save while others read.
type Checked struct {
	file  string
	log   *slog.Logger
	fresh int // number of unsaved marks

	mu   sync.RWMutex // guards changes to logs, and reads by other goroutines
	logs map[ledger.Origin]*checkedLog
}

// checkedLog is the cached state of one log.
type checkedLog struct {
	bits []byte // an entry's mark is bit seq%8 of byte seq/8
	last uint64 // sequence number of the newest marked entry
	hash ledger.Hash
}

const (
	checkedMagic = "pyvnode/checked/1\n"
	// maxChecked is the maximum file size in bytes, enough for a billion entries.
	maxChecked = 128 << 20
	// saveThreshold is the number of new marks that justifies a save. Verifying that many signatures
	// again takes longer than writing the file for millions of entries.
	saveThreshold = 1024
)

// OpenChecked loads the cache from a file, which need not exist. A corrupt file is ignored, which
// only costs time.
func OpenChecked(file string, log *slog.Logger) *Checked {
	c := &Checked{file: file, log: log}
	raw, err := durable.ReadFile(file, maxChecked)
	if err == nil {
		c.logs, err = parseChecked(raw)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("cannot read the signature cache; card signatures will be verified again", "file", file, "error", err)
	}
	if c.logs == nil {
		c.logs = map[ledger.Origin]*checkedLog{}
	}
	return c
}

// keepHeld drops the cached logs that do not match the store, which may be a restored backup or a
// different ledger.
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

// of reports, for each entry, whether it is marked.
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

// has reports whether an entry is marked. It must not run concurrently with add.
func (c *Checked) has(e *store.HeldEntry) bool {
	if e.Disputed { // it may be on another branch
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

// save writes the file if there are at least the given number of new marks.
func (c *Checked) save(least int) {
	if c == nil || c.fresh < least {
		return
	}
	c.fresh = 0
	if err := durable.WriteFile(c.file, c.encode(), 0o600); err != nil {
		c.log.Warn("cannot write the signature cache; card signatures will be verified again after a restart", "error", err)
	}
}

// encode returns the file contents: for each log, its origin, the sequence number and hash of the
// newest marked entry, and the bitmap up to that entry. A SHA-256 checksum follows.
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
		return nil, errors.New("unsupported file type or version")
	}
	if sum := sha256.Sum256(raw[:end]); !bytes.Equal(sum[:], raw[end:]) {
		return nil, errors.New("checksum mismatch")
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
			return nil, fmt.Errorf("the log of %v is truncated", o)
		}
		l.bits, rest = rest[:l.last/8+1:l.last/8+1], rest[l.last/8+1:]
		logs[o] = l
	}
	return logs, nil
}
