package datadir

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Archive holds the final ledgers of a node's earlier networks, in [store.EarlierDir]. It implements
// [records.Source] and [intake.Archive].
type Archive struct {
	home    string // the data directory that contains [store.EarlierDir]
	minFree uint64
	chain   func() (*handover.Chain, error) // as of the first call
	reload  func()                          // restarts a running node; nil otherwise

	writing sync.Mutex  // serialises imports
	grown   atomic.Bool // a ledger or a handover was added

	mu     sync.Mutex
	open   []*Ledger
	closed bool
}

func newArchive(home string, minFree uint64) *Archive {
	chain := sync.OnceValues(func() (*handover.Chain, error) { return ReadChain(home) })
	return &Archive{home: home, minFree: minFree, chain: chain}
}

// RestartWith sets the function with which [Archive.Done] restarts a running node. Call it before any
// import.
func (a *Archive) RestartWith(restart func()) { a.reload = restart }

// Chain implements [records.Source].
func (a *Archive) Chain() (*handover.Chain, error) { return a.chain() }

// Open implements [records.Source].
func (a *Archive) Open(ctx context.Context, want *ledger.Predecessor) (*store.Store, string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return nil, "", store.ErrClosed
	}

	l, err := openPredecessor(ctx, a.home, want)
	if err != nil {
		return nil, "", err
	}
	a.open = append(a.open, l)
	return l.Store(), store.EarlierData(a.home, want.Network), nil
}

func (a *Archive) close() (err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	for _, l := range a.open {
		err = errors.Join(err, l.Close())
	}
	return err
}

// openPredecessor opens an earlier ledger and checks it against the digest that its successor
// names.
func openPredecessor(ctx context.Context, data string, want *ledger.Predecessor) (*Ledger, error) {
	l, err := OpenForReading(ctx, Options{
		Data:       store.EarlierData(data, want.Network),
		CacheBytes: records.EarlierCache,
		Frugal:     true,
	})
	if err != nil {
		return nil, err
	}
	if err := records.CheckFinal(l.Store(), want); err != nil {
		if len(l.Recovery.Lacks) > 0 { // the digest differs because only a part was readable
			err = &raw.DamageError{Key: store.EarlierData(data, want.Network), Detail: l.Recovery.Lacks[0]}
		}
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// FirstMissing returns the newest ledger, from want backwards, that the archive lacks, or nil.
func (a *Archive) FirstMissing(ctx context.Context, want *ledger.Predecessor) *ledger.Predecessor {
	for want != nil {
		l, err := openPredecessor(ctx, a.home, want)
		if err != nil {
			break
		}
		want = l.Genesis().Predecessor
		_ = l.Close() // nothing was written
	}
	return want
}

// Final implements [intake.Archive].
func (a *Archive) Final(network ledger.Hash) (*ledger.Predecessor, error) {
	c, err := ReadChain(a.home) // each imported ledger can lengthen it
	if err != nil {
		return nil, err
	}
	for i := range len(c.Links) + 1 {
		if before := c.At(i).Predecessor; before != nil && before.Network == network {
			return before, nil
		}
	}
	return nil, nil
}

// AddHandovers implements [intake.Archive].
func (a *Archive) AddHandovers(c *handover.Chain) error {
	if len(c.Links) == 0 {
		return nil
	}
	a.writing.Lock()
	defer a.writing.Unlock()

	known, err := ReadChain(a.home)
	if err != nil {
		return err
	}
	stored, err := ReadStoredChain(a.home)
	if err != nil {
		return err
	}
	if stored != nil {
		known = known.Merge(stored) // which is longer while the node is switching
	}

	merged := known.Merge(c)
	if merged == known {
		return nil
	}
	a.grown.Store(true)
	return change.WriteChain(a.home, merged)
}

// Import implements [intake.Archive].
func (a *Archive) Import(ctx context.Context, f *ledger.EntryFileReader, want *ledger.Predecessor, progress func(intake.ImportProgress)) (sum intake.EntrySummary, err error) {
	a.writing.Lock()
	defer a.writing.Unlock()

	if held, err := openPredecessor(ctx, a.home, want); err == nil {
		sum, err := intake.CheckHeld(ctx, held.Store(), f)
		return sum, errors.Join(err, held.Close())
	}

	staging := stagingOf(a.home, want.Network)
	if err := os.RemoveAll(staging); err != nil {
		return sum, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()

	if sum, err = intake.StageFinal(ctx, staging, f, want, 2*a.minFree, progress); err != nil {
		return sum, err
	}
	if err := installFinal(ctx, a.home, staging, want.Network); err != nil {
		return intake.EntrySummary{}, err
	}
	a.grown.Store(true)
	return sum, nil
}

// Done restarts a running node if the archive has grown, because an open reader's chain is fixed.
func (a *Archive) Done() {
	if a.reload != nil && a.grown.Load() {
		a.reload()
	}
}

// stagingOf returns the directory in which an earlier network's final ledger is assembled.
func stagingOf(home string, network ledger.Hash) string {
	return store.EarlierData(home, network) + ".new"
}

// installFinal moves the final ledger of an earlier network from the directory "from" into the node's
// data directory home. It saves the proof of any fork between that ledger and the node's own copy.
func installFinal(ctx context.Context, home, from string, network ledger.Hash) error {
	if err := replaceLedger(ctx, from, store.EarlierData(home, network)); err != nil {
		return err
	}
	return SaveDroppedForks(ctx, home, network)
}

// SaveDroppedForks saves the proof of any fork between an earlier network's final ledger and the copy
// that it replaced. home is the node's data directory.
func SaveDroppedForks(ctx context.Context, home string, network ledger.Hash) error {
	data := store.EarlierData(home, network)
	dropped, _ := health.FindDroppedIn(ctx, data) // an audit reports a copy that cannot be compared
	if len(dropped.Forks) == 0 {
		return nil
	}

	// Audits read the saved evidence only about networks that the stored chain lists.
	if _, err := CompleteChain(home); err != nil {
		return err
	}
	g, err := records.OwnGenesis(data)
	if err != nil {
		return err
	}
	return dropped.Save(home, g)
}

// replaceLedger moves a ledger into a data directory. An existing ledger is renamed, not deleted:
// it may have entries written too late for the successor.
func replaceLedger(ctx context.Context, from, to string) error {
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	if err := keepArrivals(ctx, from, to); err != nil {
		return err
	}

	old := filepath.Join(to, store.LedgerDir)
	own := filepath.Join(to, store.OwnLedgerDir)
	if durable.Exists(own) { // old is then a damaged copy from a peer
		if err := os.RemoveAll(old); err != nil {
			return err
		}
	}
	if err := durable.Rename(old, own); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := setAsideIfDamaged(ctx, own, filepath.Join(to, store.DamagedLedgerDir)); err != nil {
		return err
	}
	for _, name := range []string{store.WatermarkFile, store.GenesisFile, store.LedgerDir} {
		if err := durable.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(to)
}

// setAsideIfDamaged moves a damaged database out of the way of audits, which it would fail for ever.
func setAsideIfDamaged(ctx context.Context, database, aside string) error {
	if store.CheckDatabase(ctx, database) == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	if err := os.RemoveAll(aside); err != nil {
		return err
	}
	return durable.Rename(database, aside)
}

// keepArrivals gives the ledger in the data directory final the arrival order of the one in own, so
// that original clients find records at the positions they know.
func keepArrivals(ctx context.Context, final, own string) (err error) {
	old, err := OpenForReading(ctx, Options{Data: own, CacheBytes: records.EarlierCache, Frugal: true})
	if err != nil {
		return ctx.Err() // without a readable ledger there is no order to keep
	}
	defer func() { err = errors.Join(err, old.Close()) }()

	d, _, err := store.OpenDir(ctx, final, store.DirOptions{CacheBytes: records.EarlierCache, Frugal: true})
	if err != nil {
		return err
	}
	if HasSaved(own) { // a rebuild could not complete the old ledger
		return errors.Join(salvage.RestoreArrivals(ctx, databaseOf(own), d.Store), d.Close())
	}
	scratch := filepath.Join(final, store.SortingDir)
	return errors.Join(store.CopyArrivals(ctx, d.Store, old.Store(), scratch), d.Close())
}
