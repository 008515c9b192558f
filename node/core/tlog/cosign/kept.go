package cosign

import (
	"context"
	"maps"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/core/tlog/tiles"
)

const (
	// maxKept limits the number of checkpoints. Those of named parties are kept regardless.
	maxKept     = 4096
	maxKeptFile = 32 << 20 // bytes
)

// kept has the largest cosigned checkpoint of each log whose entries are in the store.
type kept struct {
	store   *store.Store
	file    string // if empty, nothing is saved
	history history

	saving sync.Mutex // held while writing the file

	mu    sync.Mutex
	logs  map[ledger.Origin]*keptCheckpoint
	dirty bool // the file is out of date
}

type keptCheckpoint struct {
	*proof.Signed
	// held means that the store has the checkpoint's entries. A repaired ledger can lack them for a
	// while.
	held bool
}

type keptFile struct {
	Checkpoints [][]byte `json:"checkpoints"`
}

func newKept(s *store.Store, file string) *kept {
	return &kept{store: s, file: file, logs: map[ledger.Origin]*keptCheckpoint{}}
}

// SavedCoverage reads the checkpoints that a stopped node has saved in file. The returned function
// reports whether one covers an entry of s, which proves that the entry is confirmed.
//
// A fork can take a confirmation back, so nothing is covered if s has evidence of one. A file that
// cannot be read covers nothing either, as it is only a cache.
func SavedCoverage(s *store.Store, file string) func(context.Context, store.Ref) bool {
	k := newKept(s, file)
	usable := len(s.Evidence()) == 0 && k.load() == nil
	return func(ctx context.Context, at store.Ref) bool {
		return usable && k.covering(ctx, at.Origin, at.Seq) != nil
	}
}

// CosignedByOthers returns how many entries of own's log in s another party has cosigned, according to
// the checkpoints that are saved in file. It returns 0 if the file cannot be read.
func CosignedByOthers(ctx context.Context, s *store.Store, file string, own ledger.Origin) uint64 {
	k := newKept(s, file)
	if k.load() != nil {
		return 0
	}
	c := k.covering(ctx, own, 0)
	if c == nil {
		return 0
	}

	for cosigner := range c.Cosigned {
		if cosigner != own {
			return c.Size
		}
	}
	return 0
}

// CheckSaved returns an error if a file of saved checkpoints has one that a quorum of g has not signed.
func CheckSaved(g *ledger.Genesis, file string) error {
	var saved keptFile
	if _, err := jsonfile.Read(file, maxKeptFile, &saved); err != nil {
		return err
	}
	if len(saved.Checkpoints) == 0 { // the file is written only when there is one
		return &durable.DamageError{Path: file, Detail: "it has no checkpoints"}
	}

	for _, note := range saved.Checkpoints {
		if _, err := openCosigned(g, note); err != nil {
			return &durable.DamageError{Path: file, Detail: "a checkpoint is invalid: " + err.Error()}
		}
	}
	return nil
}

// openCosigned verifies a checkpoint, which must have a quorum's signatures.
func openCosigned(g *ledger.Genesis, note []byte) (*proof.Signed, error) {
	c, err := proof.OpenCheckpoint(g, note)
	if err != nil {
		return nil, err
	}
	return c, c.Enough(g)
}

// load reads the file, and skips checkpoints that lack a quorum's signatures.
func (k *kept) load() error {
	if k.file == "" {
		return nil
	}
	var saved keptFile
	if _, err := jsonfile.Read(k.file, maxKeptFile, &saved); err != nil {
		return err
	}

	g := k.store.Genesis()
	for _, note := range saved.Checkpoints {
		if c, err := openCosigned(g, note); err == nil {
			k.logs[c.Origin] = &keptCheckpoint{Signed: c}
		}
	}
	return nil
}

// covering returns the checkpoint of a log if it covers an entry, and otherwise nil.
func (k *kept) covering(ctx context.Context, o ledger.Origin, seq uint64) *proof.Signed {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.coveringLocked(ctx, o, seq)
}

func (k *kept) coveringLocked(ctx context.Context, o ledger.Origin, seq uint64) *proof.Signed {
	c := k.logs[o]
	if c == nil || c.Size <= seq {
		return nil
	}
	if !c.held && tiles.CheckHeld(context.WithoutCancel(ctx), k.store, c.Checkpoint) != nil {
		return nil
	}
	c.held = true
	return c.Signed
}

// size returns the number of entries that a log's checkpoint covers.
func (k *kept) size(ctx context.Context, o ledger.Origin) uint64 {
	if c := k.covering(ctx, o, 0); c != nil {
		return c.Size
	}
	return 0
}

// add verifies a checkpoint, and keeps it if it is the largest of its log. If the history cannot take the one
// that it replaces, add calls warn.
func (k *kept) add(ctx context.Context, c *proof.Signed, warn func(error)) error {
	g := k.store.Genesis()
	if err := c.Enough(g); err != nil {
		return err
	}
	if err := tiles.CheckHeld(ctx, k.store, c.Checkpoint); err != nil {
		return err
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	if c.Size == 0 || k.coveringLocked(ctx, c.Origin, c.Size-1) != nil {
		return nil
	}
	if k.logs[c.Origin] == nil && len(k.logs) >= maxKept {
		for o := range k.logs {
			if !g.Names(o) {
				delete(k.logs, o)
				break
			}
		}
	}
	if old := k.coveringLocked(ctx, c.Origin, 0); old != nil && g.Names(c.Origin) {
		if err := k.history.noteReplaced(old, c); err != nil {
			warn(err)
		}
	}
	k.logs[c.Origin] = &keptCheckpoint{Signed: c, held: true}
	k.dirty = true
	return nil
}

// save writes the file if it is out of date. Concurrent calls share a write.
func (k *kept) save() error {
	k.saving.Lock()
	defer k.saving.Unlock()
	notes := k.takeChanged()
	if notes == nil || k.file == "" {
		return nil
	}

	err := jsonfile.Write(k.file, keptFile{notes}, 0o600)
	if err != nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.dirty = true
	}
	return err
}

// takeChanged returns all checkpoints, or nil if none has changed since the last call.
func (k *kept) takeChanged() (notes [][]byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.dirty {
		return nil
	}
	k.dirty = false
	for _, o := range slices.SortedFunc(maps.Keys(k.logs), ledger.Origin.Compare) {
		notes = append(notes, k.logs[o].Note)
	}
	return notes
}
