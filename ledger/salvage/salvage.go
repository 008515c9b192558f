// Package salvage copies the readable entries and evidence of a damaged ledger into a new one. Start
// with [Copy].
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads the database's files one by one, because a database with a lost table or manifest does not
// open at all. That is sound because entries are signed and never change: a valid one is right
// wherever it is found.
//
// An entry is stranded if it is intact, but depends on one that is lost. Peers may return the lost
// entry without having the stranded one, so stranded entries are saved for [RetryStranded].
package salvage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// strandedDir is a database inside the new ledger's directory. It holds all entries that were found,
// sorted by height, and is kept only while some are stranded.
const strandedDir = "stranded"

// Result describes the entries that [Copy] has found.
type Result struct {
	Stranded uint64
	// Sizes has the size that each log must have had, judging by its newest intact entry.
	Sizes map[ledger.Origin]uint64
}

// Copy stores all valid entries and evidence of a damaged database in s. from is the directory of the
// damaged database, which is not modified, and to is the database directory of s. progress receives
// the number of entries read.
func Copy(ctx context.Context, from, to string, s *store.Store, progress func(done uint64)) (*Result, error) {
	result := &Result{Sizes: map[ledger.Origin]uint64{}}
	err := withStranded(to, func(db *store.Pebble) (err error) {
		c := collector{s: s, db: db, sizes: result.Sizes, checker: ledger.Checker{Genesis: s.Genesis()}, progress: progress}
		if err := scanFiles(ctx, from, func(key, value []byte) error { return c.add(ctx, key, value) }); err != nil {
			return err
		}
		result.Stranded, err = replay(ctx, db, s)
		return err
	})
	if err == nil && result.Stranded == 0 {
		err = DropStranded(to)
	}
	return result, err
}

// RetryStranded stores the stranded entries whose dependencies have arrived since [Copy], and forgets the
// others. dir is the database directory of s.
func RetryStranded(ctx context.Context, dir string, s *store.Store) error {
	if _, err := os.Stat(filepath.Join(dir, strandedDir)); err != nil {
		return nil
	}

	err := withStranded(dir, func(db *store.Pebble) error {
		_, err := replay(ctx, db, s)
		return err
	})
	return errors.Join(err, DropStranded(dir))
}

// DropStranded forgets the stranded entries in a ledger's database directory.
func DropStranded(dir string) error { return os.RemoveAll(filepath.Join(dir, strandedDir)) }

func withStranded(dir string, do func(*store.Pebble) error) error {
	path := filepath.Join(dir, strandedDir)
	if err := durable.MkdirAll(path); err != nil {
		return err
	}
	db, err := store.OpenPebble(path, store.PebbleOptions{Staging: true, Frugal: true})
	if err != nil {
		return err
	}
	return errors.Join(do(db), db.Close())
}

// collector validates the rows of a damaged database. It stores evidence in s, and sorts entries into db.
type collector struct {
	s        *store.Store
	db       *store.Pebble
	checker  ledger.Checker
	sizes    map[ledger.Origin]uint64
	read     uint64
	progress func(done uint64)
}

func (c *collector) add(ctx context.Context, key, value []byte) error {
	switch {
	case bytes.HasPrefix(key, []byte(raw.PrefixEvidence)):
		return c.addEvidence(ctx, value)
	case bytes.HasPrefix(key, []byte(raw.PrefixEntry)), bytes.HasPrefix(key, []byte(raw.PrefixBranch)):
		return c.addEntry(ctx, value)
	}
	return nil
}

func (c *collector) addEvidence(ctx context.Context, value []byte) error {
	ev, err := proof.ParseEvidence(bytes.Clone(value))
	if err != nil || ev.Verify(c.s.Genesis()) != nil {
		return nil
	}
	_, err = c.s.AddEvidence(ctx, ev)
	return err
}

func (c *collector) addEntry(ctx context.Context, value []byte) error {
	row, err := raw.ParseValue(value)
	if err != nil {
		return nil
	}
	e, err := ledger.DecodeEntry(row.Entry)
	if err != nil {
		return nil
	}
	if _, err := c.checker.Check(e); err != nil || !e.VerifySignature() {
		return nil
	}

	h := &e.Header
	c.sizes[h.Origin] = max(c.sizes[h.Origin], h.Seq+1)
	c.read++
	c.progress(c.read)

	// Keys begin with the height, so an entry sorts after all entries that it depends on.
	return c.db.Put(ctx, raw.Key(fmt.Sprintf("%s%016x%x", raw.PrefixEntry, h.Height, e.Hash[:])), row.Entry)
}
