package cosign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
)

// Nobody cosigns in a network that has ended. Its receipts come from the checkpoints that nodes saved
// before the end.

const (
	maxSavedFile = 32 << 20 // bytes
	maxAsked     = 16       // peers asked for a saved checkpoint
)

// ErrEnded reports that no saved checkpoint covers an entry of an earlier network.
var ErrEnded = problem.New(problem.ClassNotFound, "network-ended", "this entry's network has ended, and no cosigned checkpoint covers it",
	"try again while the other parties are online; or export the ledger, with which anyone can check every record")

// savedFile is the format of a file of saved checkpoints.
type savedFile struct {
	Checkpoints [][]byte `json:"checkpoints"`
}

// readSaved returns the checkpoints in a file that a quorum of g's cosigners signed.
func readSaved(file string, g *ledger.Genesis) (map[ledger.Origin]*proof.Signed, error) {
	all := map[ledger.Origin]*proof.Signed{}
	var saved savedFile
	raw, err := durable.ReadFile(file, maxSavedFile)
	if err == nil {
		err = json.Unmarshal(raw, &saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return all, fmt.Errorf("%s: %w", file, err)
	}
	for _, note := range saved.Checkpoints {
		if c, err := proof.OpenCheckpoint(g, note); err == nil && c.Enough(g) == nil {
			all[c.Origin] = c
		}
	}
	return all, nil
}

// save adds checkpoints to a file, which keeps the largest one of each log.
func save(file string, g *ledger.Genesis, more map[ledger.Origin]*proof.Signed) error {
	all, _ := readSaved(file, g) // a damaged file is replaced
	changed := false
	for o, c := range more {
		if had := all[o]; had != nil && had.Size < c.Size || had == nil && (len(all) < maxKept || g.Names(o)) {
			all[o], changed = c, true
		}
	}
	if !changed {
		return nil
	}
	var saved savedFile
	for _, c := range all {
		saved.Checkpoints = append(saved.Checkpoints, c.Note)
	}
	raw, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	return durable.WriteFile(file, append(raw, '\n'), 0o600)
}

// saveNewest saves the cached checkpoints to [Options.Saved].
func (s *Service) saveNewest() error {
	s.mu.Lock()
	newest := maps.Clone(s.newest)
	s.mu.Unlock()
	if s.o.Saved == "" || len(newest) == 0 {
		return nil
	}
	return save(s.o.Saved, s.o.Genesis, newest)
}

// SaveAll collects a checkpoint of the confirmed part of each named party's log, until ctx is done,
// and saves them. For a party that is offline it takes whatever checkpoint a cosigner has.
func (s *Service) SaveAll(ctx context.Context) error {
	var asking sync.WaitGroup
	for _, o := range s.o.Genesis.Named() {
		if size := s.Covered(o); size > 0 {
			asking.Go(func() {
				_, err := s.Checkpoint(ctx, o, size-1)
				if err != nil {
					_, err = s.Checkpoint(ctx, o, 0)
				}
				if err != nil {
					s.o.Log.Warn("no checkpoint of a log was collected, so its entries may get no receipts", "origin", o, "error", err)
				}
			})
		}
	}
	asking.Wait()
	return s.saveNewest()
}

// Ended serves the saved checkpoints of an earlier network.
type Ended struct {
	s     *Service
	store *store.Store
	file  string

	mu    sync.Mutex
	saved map[ledger.Origin]*proof.Signed
}

// AddEnded starts serving the checkpoints of an earlier network, which are saved in file.
func (s *Service) AddEnded(final *store.Store, file string) *Ended {
	saved, err := readSaved(file, final.Genesis())
	if err != nil {
		s.o.Log.Warn("saved checkpoints are unreadable, and will be requested from peers", "error", err)
	}
	e := &Ended{s: s, store: final, file: file, saved: saved}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended[final.Genesis().Network()] = e
	return e
}

// savedCheckpoint answers a peer's request for a checkpoint of an earlier network.
func (s *Service) savedCheckpoint(ctx context.Context, q *endedEntry) (*proof.Signed, error) {
	s.mu.Lock()
	e := s.ended[q.Network]
	s.mu.Unlock()
	if e == nil {
		return nil, ErrEnded
	}
	return e.local(ctx, q.Origin, q.Seq)
}

// local returns a checkpoint that covers an entry, without asking peers.
func (e *Ended) local(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	if g := e.store.Genesis(); g.Quorum == 0 && o == e.s.o.Own { // this node's signature is all it takes
		size := e.store.Held().Undisputed(o)
		root, err := e.store.Root(ctx, o, size)
		if err != nil || seq >= size {
			return nil, errors.Join(ErrEnded, err)
		}
		return proof.SignCheckpoint(g, e.s.o.Key, proof.Checkpoint{Origin: o, Size: size, Root: root})
	}
	e.mu.Lock()
	c := e.saved[o]
	e.mu.Unlock()
	if c == nil || !e.covers(ctx, c, o, seq) {
		return nil, ErrEnded
	}
	return c, nil
}

// covers reports whether c is a checkpoint of the final ledger that covers an entry.
func (e *Ended) covers(ctx context.Context, c *proof.Signed, o ledger.Origin, seq uint64) bool {
	root, err := e.store.Root(ctx, o, c.Size)
	return err == nil && c.Origin == o && seq < c.Size && root == c.Root
}

// Checkpoint returns a saved checkpoint that covers an entry, from this node or from a connected
// peer. The error may be [ErrEnded].
func (e *Ended) Checkpoint(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	if c, err := e.local(ctx, o, seq); err == nil {
		return c, nil
	}
	select {
	case e.s.asking <- struct{}{}:
		defer func() { <-e.s.asking }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	g, peers := e.store.Genesis(), e.s.o.Host.Network().Peers()
	for _, id := range peers[:min(len(peers), maxAsked)] {
		c, err := e.s.askIn(ctx, id, g, &request{Ended: &endedEntry{g.Network(), entry{o, seq}}})
		if err != nil || c.Enough(g) != nil || !e.covers(ctx, c, o, seq) {
			continue
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		if had := e.saved[o]; had == nil || had.Size < c.Size {
			e.saved[o] = c
		}
		if err := save(e.file, g, e.saved); err != nil {
			e.s.o.Log.Warn("cannot save a checkpoint of an earlier network", "error", err)
		}
		return c, nil
	}
	return nil, ErrEnded
}

// Fetch asks peers for the checkpoints of named parties' logs that this node lacks, so that receipts
// outlive the peers that have them. It reports whether none is missing any more.
func (e *Ended) Fetch(ctx context.Context) (complete bool) {
	complete = true
	for _, o := range e.store.Genesis().Named() {
		if e.store.Held().Undisputed(o) > 0 {
			_, err := e.Checkpoint(ctx, o, 0)
			complete = complete && err == nil
		}
	}
	return complete
}
