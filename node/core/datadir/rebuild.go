package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/ledger/upgrade"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// RebuildingDir is the subdirectory in which [Rebuild] makes the new ledger.
const RebuildingDir = "rebuilding"

// RebuildReport is the result of [Rebuild].
type RebuildReport struct {
	Rebuilt  bool   `json:"rebuilt"`           // false if the ledger was intact
	Entries  uint64 `json:"entries"`           // saved from the damaged files
	Stranded uint64 `json:"stranded"`          // intact, but dependent on entries that are missing
	Damaged  string `json:"damaged,omitempty"` // the directory that now holds the damaged files
}

// Rebuild replaces the damaged ledger of a stopped node by one with the entries that can still be read,
// and records a [health.Rollback]. It sets the damaged files aside, and leaves an intact ledger alone.
//
// Setting the old ledger aside is the commit point. After a crash before that point, Rebuild starts
// again. After a later crash, Rebuild or [Dir.Settle] puts the new ledger in place.
func Rebuild(ctx context.Context, o Options, progress func(done uint64)) (_ *RebuildReport, err error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	key, err := identity.Read(o.Data)
	if err != nil {
		return nil, err
	}
	if err := finishRebuild(o.Data); err != nil {
		return nil, err
	}
	if err := checkGenesis(ctx, o, g); err != nil {
		return nil, err
	}
	if damaged, err := isDamaged(ctx, o); err != nil || !damaged {
		return new(RebuildReport), err
	}

	old := filepath.Join(o.Data, store.LedgerDir)
	if err := durable.MkdirAll(old); err != nil { // it may be lost altogether
		return nil, err
	}
	unlock, err := lockStopped(o.Data)
	if err != nil {
		return nil, err
	}
	unlock = sync.OnceValue(unlock)
	defer func() { err = errors.Join(err, unlock()) }()

	report, err := stageRebuild(ctx, o, g, ledger.OriginOf(key), progress)
	if err == nil && runtime.GOOS == "windows" { // Windows cannot rename a directory that has an open file
		err = unlock()
	}
	if err == nil {
		report.Damaged, err = backup.SetAside(old)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(filepath.Join(o.Data, RebuildingDir)))
	}
	return report, finishRebuild(o.Data)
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
		return &durable.DamageError{Path: filepath.Join(o.Data, store.GenesisFile), Detail: "it is not the one with which the ledger was founded"}
	}
	return nil
}

// isDamaged audits a ledger. It returns an error if the ledger fails to open for a reason that a rebuild
// would not fix.
func isDamaged(ctx context.Context, o Options) (bool, error) {
	l, err := OpenForReading(ctx, o)
	switch {
	case errors.Is(err, durable.ErrLocked):
		return false, fmt.Errorf("stop the node first: %w", err)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, store.ErrOtherNetwork),
		errors.As(err, new(*durable.NewerError)), errors.As(err, new(*upgrade.SpaceError)):
		return false, err
	case err != nil:
		return true, ctx.Err()
	}
	if err := l.Close(); err != nil {
		return false, err
	}

	if len(l.Recovery.Lacks) > 0 {
		return true, nil
	}

	report, err := audit.Directory(ctx, o.Data, audit.Options{})
	return err != nil || !report.Clean(), ctx.Err()
}

// stageRebuild makes the new ledger in [RebuildingDir], and turns the node's safeguards on.
func stageRebuild(ctx context.Context, o Options, g *ledger.Genesis, own ledger.Origin, progress func(uint64)) (_ *RebuildReport, err error) {
	work := filepath.Join(o.Data, RebuildingDir)
	if err := os.RemoveAll(work); err != nil {
		return nil, err
	}
	if err := store.CreateDir(ctx, work, g); err != nil {
		return nil, err
	}

	o.Frugal = true
	fresh, _, err := store.OpenDir(ctx, work, StoreOptions(o, store.Options{}))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, fresh.Close()) }()

	database := filepath.Join(work, store.LedgerDir)
	found, err := salvage.Copy(ctx, filepath.Join(o.Data, store.LedgerDir), database, fresh.Store, progress)
	if err != nil {
		return nil, err
	}

	rollback := newRollback(ctx, o.Data, fresh.Store, own, p2p.PauseRebuilt)
	signed := health.LogSize{Network: g.Network(), Entries: max(found.Sizes[own], recordedSize(o.Data, g, own))}
	if signed.Exceeds(fingerprintOf(fresh.Store, own).logSize()) && fresh.EvidenceOf(own) == nil {
		rollback.Signed = signed
		rollback.Alone = false // a backup or an auditor may have the missing entries
	} else if err := salvage.DropStranded(database); err != nil { // the stranded entries' writers still have them
		return nil, err
	}

	report := &RebuildReport{Rebuilt: true, Entries: fresh.Held().Entries, Stranded: found.Stranded}
	return report, recordRollback(o.Data, g, rollback)
}

// recordedSize returns the largest size of the node's log that the files beside the ledger record.
func recordedSize(data string, g *ledger.Genesis, own ledger.Origin) (size uint64) {
	if saved, _ := readFingerprint(data); saved.Network == g.Network() && saved.Origin == own {
		size = saved.Entries
	}
	if mark, _ := store.ReadWatermark(data); mark != nil && mark.Network == g.Network() { // it may be damaged too
		for _, row := range mark.Frontier {
			if row.Origin == own {
				size = max(size, row.Size())
			}
		}
	}
	return size
}

// finishRebuild puts a rebuilt ledger in place, if the old one has been set aside. It is idempotent.
func finishRebuild(data string) error {
	work := filepath.Join(data, RebuildingDir)
	if !durable.Exists(filepath.Join(work, store.LedgerDir)) || durable.Exists(filepath.Join(data, store.LedgerDir)) {
		return nil
	}

	// These files describe entries that the new ledger may lack.
	for _, name := range []string{store.WatermarkFile, CosignedFile, health.AuditFile} {
		if _, err := backup.SetAside(filepath.Join(data, name)); err != nil {
			return fmt.Errorf("finish the rebuild: %w", err)
		}
	}

	for _, name := range []string{store.LedgerDir, store.WatermarkFile} {
		if err := durable.SyncDir(data); err != nil { // each rename must be durable before the next
			return err
		}
		if err := durable.Rename(filepath.Join(work, name), filepath.Join(data, name)); err != nil {
			return fmt.Errorf("finish the rebuild: %w", err)
		}
	}
	return os.RemoveAll(work)
}
