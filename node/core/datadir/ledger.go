package datadir

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/upgrade"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
)

// Options configures how a node is opened.
type Options struct {
	Data       string // the data directory
	CacheBytes int64  // database cache size; 0 means pebbledb.DefaultCacheBytes
	MinFree    uint64 // disk space to keep free, in bytes; see store.Options
	Alone      bool   // sign without first asking peers for the head of the node's log
	Frugal     bool   // save memory with smaller write buffers; see pebbledb.Options
	Logger     *slog.Logger
}

// OptionsOf returns the options for a configuration.
func OptionsOf(c *settings.Config, logger *slog.Logger) Options {
	return Options{
		Data:       c.Data(),
		CacheBytes: c.CacheBytes(),
		MinFree:    MinFree(c),
		Alone:      c.Bool(settings.Alone),
		Logger:     logger,
	}
}

// MinFree returns the disk space to keep free. The data directory need not exist yet.
func MinFree(c *settings.Config) uint64 {
	for dir := filepath.Join(c.Data(), store.LedgerDir); ; dir = filepath.Dir(dir) {
		if _, all, err := durable.Disk(dir); err == nil {
			return c.MinFreeBytes(all)
		}
		if dir == filepath.Dir(dir) {
			return c.MinFreeBytes(math.MaxUint64)
		}
	}
}

// StoreOptions returns the options for opening the ledger's directory.
func StoreOptions(o Options, opts store.Options) store.DirOptions {
	opts.Logger = settings.PartLogger(o.Logger, settings.PartStore)
	opts.MinFree = o.MinFree
	return store.DirOptions{Options: opts, CacheBytes: o.CacheBytes, Frugal: o.Frugal}
}

// Ledger is an open ledger, with those of its earlier networks.
type Ledger struct {
	*records.Reader
	Importer *intake.Importer
	Recovery *store.Recovery
	Keys     *keyindex.Index // nil unless the ledger is open for signing
	Gate     *change.Gate    // refuses writes during a handover, or before joining; nil without a key
	Archive  *Archive        // nil in a first network
	Snapshot bool            // it was read from a running node

	// FormerSize is the size that the node's log once had, if it was shorter when the ledger was opened
	// for signing or by [OpenPlaceholder]. Otherwise it is 0.
	FormerSize uint64
	// Rival is the value of [pyvnode/p2p.Options.Rival]. It is nil unless the ledger is open for signing.
	Rival *ledger.Entry

	data  string // empty unless Keys is set
	close func() error
}

// OpenForReading opens a ledger read-only, without creating files. It returns [durable.ErrLocked] while
// a node is running.
func OpenForReading(ctx context.Context, o Options) (*Ledger, error) {
	return open(ctx, o, ownOrigin(o.Data), store.Options{ReadOnly: true})
}

// OpenForImport opens a ledger for importing other nodes' entries, which needs no key.
func OpenForImport(ctx context.Context, o Options) (*Ledger, error) {
	o.Frugal = true // imports can be large and machines small
	l, err := open(ctx, o, nil, store.Options{})
	if err != nil {
		return nil, err
	}

	if err := resetUnusedFingerprint(o.Data, l.Store()); err != nil {
		return nil, errors.Join(fmt.Errorf("renew the data directory's fingerprint: %w", err), l.Close())
	}
	l.WatchImports(o.Data, func() {})
	return l, nil
}

// Signer is the node that appends to a ledger.
type Signer struct {
	Key ed25519.PrivateKey
	// Progress is called while the proof of work for a new log is computed. It may be nil.
	Progress func(done uint64, expected float64)
	// Committed is called after each batch. It may be nil.
	Committed func(store.Commit)
	// HasPeers means that the settings name peers, which may hold the node's log.
	HasPeers bool
}

// OpenForSigning opens the ledger of the network g with the node's key, whether or not the network lets
// it write. It records any [health.Rollback] that the files reveal.
func OpenForSigning(ctx context.Context, o Options, g *ledger.Genesis, s Signer) (l *Ledger, err error) {
	own := ledger.OriginOf(s.Key)
	opts := store.Options{Key: s.Key, Committed: s.Committed}
	if g.Open && g.OriginBits > 0 {
		if opts.OriginProof, err = originProof(ctx, o, g, own, s.Progress); err != nil {
			return nil, err
		}
	}
	chain, err := ReadStoredChain(o.Data)
	if err != nil {
		return nil, err
	}

	settleReplaced(ctx, o)

	// A node must be able to start on a full disk. It keeps the saved entries, and tries again.
	if err := settleSaved(ctx, o, own); err != nil && !errors.As(err, new(*store.SpaceError)) {
		return nil, err
	}
	if l, err = open(ctx, o, &own, opts); err != nil {
		return nil, err
	}
	l.Keys = keyindex.New(l.Reader, o.Data, settings.PartLogger(o.Logger, settings.PartStore))
	l.data = o.Data
	if CertifiedSuccessor(chain, g) != nil {
		l.Gate.End()
	}
	l.holdIfWaiting(o.Data)

	if rollback := detectRollback(ctx, o.Data, l.Reader); rollback != nil {
		rollback.Alone = rollback.Alone && !s.HasPeers
		if err := recordRollback(o.Data, g, rollback); err != nil {
			return nil, errors.Join(err, l.Close())
		}
	}
	if l.FormerSize, err = reviewShortLog(ctx, o.Data, l.Reader); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if l.Rival, err = contradiction(ctx, l.Reader, health.ReadRestoreState(o.Data).Rival); err != nil {
		return nil, errors.Join(err, l.Close())
	}

	log := settings.PartLogger(o.Logger, settings.PartNode)
	if err := identity.RememberID(o.Data, own); err != nil { // a node must be able to start on a full disk
		log.Warn("cannot record the node's peer ID", "error", err)
	}
	if !g.MayWrite(own) && identity.Changed(o.Data) != nil {
		return l, nil // keep the real key's fingerprint, or the key's repair would look like a rollback
	}

	stopRenewing := keepFingerprint(o.Data, l, log)
	release := l.close
	l.close = sync.OnceValue(func() error {
		stopRenewing()
		return release()
	})
	return l, nil
}

// FromSnapshot returns the ledger in a running node's snapshot s. Closing the ledger calls release.
func FromSnapshot(o Options, s *store.Store, recovery *store.Recovery, release func() error) *Ledger {
	l := newLedger(o, s, ownOrigin(o.Data), recovery, release)
	l.Snapshot = true
	return l
}

// OpenEntries opens an entry file for reading; see [intake.OpenEntries].
func OpenEntries(ctx context.Context, path string, o Options, progress func(intake.ImportProgress)) (*intake.FileReader, error) {
	var own *ledger.Origin
	if o.Data != "" {
		own = ownOrigin(o.Data)
	}
	return intake.OpenEntries(ctx, path, StoreOptions(o, store.Options{}), own, progress)
}

// ownOrigin identifies the node's own log. It returns nil without a usable key, which readers do not need.
func ownOrigin(data string) *ledger.Origin {
	key, err := identity.Read(data)
	if err != nil {
		return nil
	}
	return new(ledger.OriginOf(key))
}

func open(ctx context.Context, o Options, own *ledger.Origin, opts store.Options) (*Ledger, error) {
	var d *store.Dir
	var recovery *store.Recovery
	dirOptions := StoreOptions(o, opts)
	err := upgrade.Ledger(ctx, o.Data, upgrade.Options{Logger: dirOptions.Logger}, func() (err error) {
		d, recovery, err = store.OpenDir(ctx, o.Data, dirOptions)
		return err
	})
	if err != nil {
		return nil, records.MissingLedger(o.Data, err)
	}
	return newLedger(o, d.Store, own, recovery, d.Close), nil
}

func newLedger(o Options, s *store.Store, own *ledger.Origin, recovery *store.Recovery, release func() error) *Ledger {
	l := &Ledger{
		Reader:   records.NewReader(s, own),
		Importer: intake.NewImporter(s),
		Recovery: recovery,
		close:    release,
	}
	if own != nil {
		l.Gate = change.NewGate(s, *own)
	}
	if g := s.Genesis(); g.Predecessor != nil {
		l.Archive = newArchive(store.HomeOf(o.Data, g.Network()), o.MinFree)
		l.Importer = intake.NewChainImporter(s, l.Archive)
		l.Reader.Link(l.Archive)
	}
	l.Importer.RefuseGivenUp(func() intake.GivenUp { return givenUpIn(o.Data) })
	return l
}

// NewWriter returns the operator's writer, which passes the records that it admits to submit. Call it
// only once, and derive other writers from the result. For ready, see [intake.NewKeyGuard].
func (l *Ledger) NewWriter(rules intake.Rules, submit change.Submit, ready func(context.Context) error) *intake.Writer {
	w := intake.NewWriter(l.Genesis(), intake.SubmitTo(submit), authority.Operator(), rules)
	if l.Keys != nil {
		guard := intake.NewKeyGuard(l.Keys, intake.SubmitTo(submit), ready)
		w = intake.NewWriter(l.Genesis(), guard.Submit, authority.Operator(), rules)
		w = w.WithConditions(guard.SubmitIf).ProtectingKeys(l.data)
	}

	if own, ok := l.Own(); ok {
		return w.Serving(intake.NewDesk(l.Store(), own, rules))
	}
	return w
}

// SubmitOffline appends to the node's own log, unless the gate is closed. It does not
// ask peers for the head of the log, so a running node must not use it.
func (l *Ledger) SubmitOffline(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if l.Gate == nil {
		return l.Store().Submit(ctx, drafts...)
	}
	return l.Gate.Submit(ctx, l.Store().Submit, drafts...)
}

// Close closes the ledger and unlocks its directory.
func (l *Ledger) Close() error {
	if l.Keys != nil {
		l.Keys.Close()
	}
	if l.Archive == nil {
		return l.close()
	}
	return errors.Join(l.close(), l.Archive.close())
}
