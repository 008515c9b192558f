package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/upgrade"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// RebuildOptions configures [Rebuild].
type RebuildOptions struct {
	Options
	// Backup is a backup directory or an entry file to read besides the node's own backups. It may be empty.
	Backup string
	// Scheduled is the directory of the automatic backups. It may be empty.
	Scheduled string
	// Progress receives the number of entries found. It may be nil.
	Progress func(done uint64)
}

// RebuildReport is the result of [Rebuild]. Its first fields are about the current network.
type RebuildReport struct {
	Rebuilt bool `json:"rebuilt"` // false if the ledger was intact
	// Entries counts the entries that were stored from the damaged files and the backups.
	Entries uint64 `json:"entries"`
	// Stranded counts the intact entries that depend on missing ones.
	Stranded uint64 `json:"stranded"`
	// Missing counts the entries that the ledger once had, and that were found nowhere.
	Missing uint64 `json:"missing"`
	Damaged string `json:"damaged,omitempty"` // the directory that now holds the damaged files

	Earlier []EarlierRebuild `json:"earlier,omitempty"` // the earlier ledgers that were damaged or missing
	// Warnings describes the backups that could not be used in full, and damage that the other fields omit.
	Warnings []string `json:"warnings,omitempty"`

	checkpoints error // why an earlier network's checkpoints were not restored
}

// rebuilder is the state of one call of [Rebuild].
type rebuilder struct {
	RebuildOptions
	genesis *ledger.Genesis
	own     ledger.Origin
	report  RebuildReport

	knowsPeers bool // see [KnowsPeers]; set before the earlier ledgers are repaired

	keys   backup.NodeKeys // for its own backups
	export string          // the named entry file, or ""
	named  *backup.Catalog // the named backup, or nil
}

// Rebuild repairs the ledgers of a stopped node, from the entries that can still be read and from
// its backups. It replaces a damaged ledger, sets the damaged files aside, and pauses signing as
// after a restore. To an intact ledger it only adds missing entries; on an observer, it also adds
// evidence of forks. After any failure it can be called again.
func Rebuild(ctx context.Context, o RebuildOptions) (*RebuildReport, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	key, err := identity.Read(o.Data)
	if err != nil {
		return nil, err
	}

	o.Frugal = true
	if o.Progress == nil {
		o.Progress = func(uint64) {}
	}
	r := &rebuilder{RebuildOptions: o, genesis: g, own: ledger.OriginOf(key)}
	if r.keys, err = backup.ReadNodeKeys(o.Data); err != nil {
		return nil, err
	}
	if err := r.openNamedBackup(); err != nil {
		return nil, err
	}
	if err := finishRebuilds(o.Data); err != nil {
		return nil, err
	}
	if err := checkGenesis(ctx, o.Options, g); err != nil {
		return nil, err
	}

	began := time.Now()
	if err := r.repairCurrent(ctx); err != nil {
		return nil, err
	}
	if err := r.repairEarlier(ctx); err != nil {
		return nil, err
	}

	if !slices.ContainsFunc(r.report.Earlier, func(e EarlierRebuild) bool { return !e.Complete }) {
		if err := health.ForgetDamage(o.Data, began); err != nil {
			r.warn(err)
		}
	}
	return &r.report, nil
}

// checkGenesis returns an error if the genesis document g was changed, since no entry would be valid then.
func checkGenesis(ctx context.Context, o Options, g *ledger.Genesis) error {
	network := g.Network()
	if l, err := OpenForReading(ctx, o); err == nil {
		network = l.Genesis().Network()
		_ = l.Close() // nothing was written
	} else if mark, _ := store.ReadWatermark(o.Data); mark != nil {
		network = mark.Network
	}

	if network != g.Network() {
		return changedGenesisError(o.Data)
	}
	return nil
}

func changedGenesisError(data string) error {
	return &durable.DamageError{Path: filepath.Join(data, store.GenesisFile), Detail: "it is not the one with which the ledger was founded"}
}

// isDamaged audits a ledger and its saved entries. It returns an error if they cannot be read for a
// reason that a rebuild would not fix.
func isDamaged(ctx context.Context, o Options) (bool, error) {
	err := checkLedger(ctx, o)
	switch {
	case errors.Is(err, fs.ErrPermission), oserror.IsDiskFull(err), oserror.IsExhausted(err),
		errors.Is(err, store.ErrOtherNetwork), errors.As(err, new(*durable.NewerError)), errors.As(err, new(*upgrade.SpaceError)):
		return false, err
	case errors.Is(err, durable.ErrLocked):
		return false, fmt.Errorf("stop the node first: %w", err)
	}
	return err != nil, ctx.Err()
}

func checkLedger(ctx context.Context, o Options) error {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return err
	}
	if err := l.Close(); err != nil {
		return err
	}
	if len(l.Recovery.Lacks) > 0 {
		return errors.New(l.Recovery.Lacks[0])
	}

	report, err := audit.Directory(ctx, o.Data, audit.Options{})
	if err != nil {
		return err
	}
	if err := health.CheckConclusive(report); err != nil {
		return err
	}
	if !report.Clean() {
		return errors.New("the audit has findings")
	}
	return store.CheckDatabase(ctx, filepath.Join(databaseOf(o.Data), salvage.SavedDir))
}

// repairCurrent repairs the ledger of the current network.
func (r *rebuilder) repairCurrent(ctx context.Context) error {
	damaged, err := isDamaged(ctx, r.Options)
	if err != nil {
		return err
	}

	r.restoreDropped(ctx)
	if !damaged {
		return r.fillIntact(ctx)
	}

	if hasLogDamage(databaseOf(r.Data)) {
		r.warn(errUncountedLoss)
	}

	r.report.Rebuilt = true
	r.report.Damaged, err = swapLedger(ctx, r.Options, r.genesis, r.fillNew)
	return err
}

// errUncountedLoss warns of a loss that the report may not count. The count comes from the watermark
// and the fingerprint, which lag behind the write-ahead log when a node crashes.
var errUncountedLoss = errors.New("the write log has lost acknowledged data. If the node had crashed, its newest " +
	"records may be lost without being counted here. Before it writes again, rebuild with any newer backup or " +
	"raw export, and check that its last records are there")

// hasLogDamage reports whether acknowledged data in a database's write-ahead log is unreadable. It
// reports false if the database fails to open for another reason.
func hasLogDamage(database string) bool {
	db, err := pebbledb.Open(database, pebbledb.Options{ReadOnly: true, MustExist: true, Frugal: true})
	if err != nil {
		return pebbledb.IsLogFault(err)
	}
	defer func() { _ = db.Close() }() // nothing was written

	return errors.As(errors.Join(db.Damage()...), new(*pebbledb.LogDamageError))
}

// fillNew fills the ledger s that will replace the damaged one, and turns the node's safeguards on.
func (r *rebuilder) fillNew(ctx context.Context, database string, s *store.Store) error {
	marked := markedFrontier(r.Data, r.genesis)
	former := formerSize(r.Data, r.genesis, r.own, marked)

	o := r.salvageOptions(r.copiesOf(r.genesis.Network(), r.mayBeReplaced(former)))
	o.Damaged = databaseOf(r.Data)
	o.Frontier = marked
	o.Known = r.knownEntries()
	found, err := salvage.Fill(ctx, database, s, o)
	if err != nil {
		return err
	}
	if err := salvage.RestoreArrivals(ctx, database, s); err != nil {
		return err
	}
	r.report.Entries = s.Held().Entries
	r.report.Stranded = found.Stranded
	r.report.Missing = found.Missing(s)
	former = max(former, found.Sizes[r.own])

	l := newLedger(r.Options, s, &r.own, nil, func() error { return nil }) // links s to the earlier ledgers
	defer func() { _ = l.Close() }()                                       // the earlier ledgers are only read
	rollback := newRollback(ctx, r.Data, l.Reader, netstatus.PauseRebuilt)
	rollback.Signed = formerSizeIfShort(s, r.own, former)
	if rollback.Signed.Entries == 0 && found.Stranded == 0 {
		if err := salvage.Drop(database); err != nil {
			return err
		}
	}
	return recordRollback(r.Data, r.genesis, rollback)
}

// fillIntact adds the entries of the backups and leftovers to an intact ledger, if there is a sign that it
// lacks some.
func (r *rebuilder) fillIntact(ctx context.Context) (err error) {
	if r.Backup == "" && !MayLackEntries(ctx, r.Options) && !leftoversHaveMore(ctx, r.Options) {
		return nil
	}
	l, err := OpenForImport(ctx, r.Options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	s := l.Store()
	before := s.Held().Entries
	copies := r.copiesOf(r.genesis.Network(), r.mayBeReplaced(formerSize(r.Data, r.genesis, r.own, nil)))
	o := r.salvageOptions(copies)
	o.Known = r.knownEntries()
	if provesForks(r.genesis, r.own) {
		o.Own = &r.own
	}
	found, err := salvage.Fill(ctx, databaseOf(r.Data), s, o)
	if err != nil {
		return err
	}
	r.report.Entries = max(s.Held().Entries, before) - before // freezing a log can lower the count
	r.report.Stranded = found.Stranded
	r.report.Missing = found.Missing(s)
	return nil
}

// markedFrontier returns the frontier in a data directory's watermark, or nil unless that is intact and
// belongs to the network g.
func markedFrontier(data string, g *ledger.Genesis) ledger.Frontier {
	if mark, _ := store.ReadWatermark(data); mark != nil && mark.Network == g.Network() {
		return mark.Frontier
	}
	return nil
}

// formerSize returns the size of the node's log according to a watermark's frontier and the node's other files.
func formerSize(data string, g *ledger.Genesis, own ledger.Origin, marked ledger.Frontier) uint64 {
	head, _ := marked.Row(own)
	return max(head.Size(), fingerprintedSize(data, g, own), health.ReadRestoreState(data).Signed.In(g))
}

func (r *rebuilder) salvageOptions(copies backup.Copies) salvage.Options {
	return salvage.Options{
		Copies:    slices.Concat(copies.Final, copies.Others),
		Leftovers: copies.Leftovers,
		Progress:  r.Progress,
		Warn:      r.warn,
	}
}

func (r *rebuilder) warn(err error) {
	if text := problem.MessageOf(err); !slices.Contains(r.report.Warnings, text) {
		r.report.Warnings = append(r.report.Warnings, text)
	}
}
