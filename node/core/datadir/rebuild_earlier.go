package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// EarlierRebuild describes the repair of an earlier network's ledger.
type EarlierRebuild struct {
	Network  ledger.Hash `json:"network"`
	Complete bool        `json:"complete"` // the ledger is again the one that its successor names
	// Entries counts the entries that could be recovered.
	Entries uint64 `json:"entries"`
	Damaged string `json:"damaged,omitempty"` // the directory that now holds the damaged files

	final     *ledger.Predecessor
	olderCopy string // how to read a backup's older copy, if the ledger is incomplete; may be empty
}

// errIncomplete abandons a new ledger that is not the final one.
var errIncomplete = errors.New("the ledger is incomplete")

// repairEarlier repairs the final ledgers of the earlier networks.
func (r *rebuilder) repairEarlier(ctx context.Context) (err error) {
	if r.genesis.Predecessor == nil {
		return nil
	}
	chain, err := ReadChain(r.Data)
	if err != nil {
		return err
	}
	r.knowsPeers = KnowsPeers(ctx, r.Options, r.genesis)

	unlock, err := lockStopped(r.Data)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()

	for i, link := range chain.Links {
		if err := r.repairFinal(ctx, chain.At(i), link.Genesis.Predecessor, link.Certified); err != nil {
			return fmt.Errorf("rebuild the ledger of the earlier network %s: %w", chain.At(i).Network().Short(), err)
		}
		r.report.checkpoints = errors.Join(r.report.checkpoints, r.repairCheckpoints(ctx, chain.At(i).Network()))
	}

	for i, e := range r.report.Earlier {
		if !e.Complete {
			r.report.Earlier[i].olderCopy = r.describeOlderCopy(ctx, e.Network)
		}
	}
	return nil
}

// repairFinal repairs this node's copy of the final ledger of the earlier network g, if that copy
// is damaged or incomplete. final holds the digest that the repaired ledger must have.
//
// certified says whether the parties of g certified the handover to its successor. If they did, the
// node needs the ledger even if it never had a copy, so a missing one is reported as incomplete.
func (r *rebuilder) repairFinal(ctx context.Context, g *ledger.Genesis, final *ledger.Predecessor, certified bool) error {
	o := r.Options
	o.Data = store.EarlierData(r.Data, final.Network)
	database := databaseOf(o.Data)

	if err := records.CheckOwnCopy(ctx, o.Data); err != nil && ctx.Err() == nil {
		r.warn(fmt.Errorf("%w. It was not repaired: %s", err, records.HintDamagedRemains))
	}

	damaged, err := isDamaged(ctx, o)
	if err != nil {
		return err
	}
	if !damaged && !salvage.HasSaved(database) {
		return r.completeIntact(ctx, g, final, certified)
	}

	result := EarlierRebuild{Network: final.Network, final: final}
	copies := r.copiesOf(final.Network, nil)               // no entry is in doubt, since the final digest verifies the result
	if !durable.Exists(o.Data) && len(copies.Final) == 0 { // only a peer can supply this ledger
		if certified {
			r.report.Earlier = append(r.report.Earlier, result)
		}
		return nil
	}
	if err := restoreGenesis(o.Data, g); err != nil {
		return err
	}

	attempt := func(copies backup.Copies, keepIncomplete bool) (err error) {
		sources := r.salvageOptions(copies)
		sources.Damaged = database
		if mark, _ := store.ReadWatermark(o.Data); mark != nil && mark.Digest == final.Digest {
			sources.Frontier = mark.Frontier
			sources.Final = true
		}

		result.Damaged, err = swapLedger(ctx, o, g, func(ctx context.Context, database string, s *store.Store) error {
			return result.fill(ctx, database, s, sources, keepIncomplete)
		})
		return err
	}

	copies.Others = slices.Insert(copies.Others, 0,
		salvage.Database(filepath.Join(o.Data, store.OwnLedgerDir)),
		salvage.Database(filepath.Join(o.Data, store.DamagedLedgerDir)))
	err = attempt(copies, false)
	if errors.Is(err, errIncomplete) {
		// Try again with only the copies that were made after the network ended. Older copies may
		// have entries that came too late for the final ledger. If the result is still incomplete, it
		// replaces the damaged ledger anyway, which makes the node fetch the final one. But a node
		// that knows no peer has nobody to fetch from, so it keeps the damaged ledger.
		keepIncomplete := damaged && durable.Exists(database) && r.knowsPeers
		err = attempt(backup.Copies{Final: copies.Final}, keepIncomplete)
	}
	if err != nil && !errors.Is(err, errIncomplete) {
		return err
	}
	r.report.Earlier = append(r.report.Earlier, result)
	if !result.Complete {
		return nil
	}
	return r.forgetAudit()
}

// completeIntact takes the final ledger of the earlier network g from a backup, if the node's intact
// copy is not that ledger. As after a download, the copy is kept, because it may have dropped records.
func (r *rebuilder) completeIntact(ctx context.Context, g *ledger.Genesis, final *ledger.Predecessor, certified bool) (err error) {
	if held, err := openPredecessor(ctx, r.Data, final); err == nil {
		return held.Close()
	}

	staging := stagingOf(r.Data, final.Network)
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()

	result := EarlierRebuild{Network: final.Network, final: final}
	sources := r.salvageOptions(backup.Copies{Final: r.copiesOf(final.Network, nil).Final})
	err = stageLedger(ctx, r.Options, staging, g, func(ctx context.Context, database string, s *store.Store) error {
		return result.fill(ctx, database, s, sources, false)
	})
	if err != nil && !errors.Is(err, errIncomplete) {
		return explainSpace(r.Options, err)
	}
	if result.Complete || certified {
		r.report.Earlier = append(r.report.Earlier, result)
	}
	if !result.Complete {
		return nil
	}

	if err := installFinal(ctx, r.Data, staging, final.Network); err != nil {
		return fmt.Errorf("put the final ledger in place: %w", err)
	}
	return r.forgetAudit()
}

// forgetAudit sets aside the result of the last audit, which describes a ledger that has been replaced.
func (r *rebuilder) forgetAudit() error {
	_, err := backup.SetAside(filepath.Join(r.Data, health.AuditFile))
	return err
}

// fill fills the ledger s that will replace the damaged one.
func (e *EarlierRebuild) fill(ctx context.Context, database string, s *store.Store, o salvage.Options, keepIncomplete bool) error {
	if _, err := salvage.Fill(ctx, database, s, o); err != nil {
		return err
	}
	e.Entries = s.Held().Entries
	e.Complete = records.CheckFinal(s, e.final) == nil
	if !e.Complete && !keepIncomplete {
		return errIncomplete
	}

	if err := salvage.RestoreArrivals(ctx, database, s); err != nil || !e.Complete {
		return err
	}
	return salvage.Drop(database)
}

// restoreGenesis replaces the genesis document in an earlier network's data directory, unless it is g.
func restoreGenesis(data string, g *ledger.Genesis) error {
	if held, err := store.ReadGenesisFile(data); err == nil && held.Network() == g.Network() {
		return nil
	}
	if err := durable.MkdirAll(data); err != nil {
		return err
	}

	file := filepath.Join(data, store.GenesisFile)
	if _, err := backup.SetAside(file); err != nil {
		return err
	}
	return durable.WriteFile(file, g.Bytes(), 0o644)
}

// CheckEarlier returns an error if an earlier ledger that the rebuild could not complete has not come
// from a peer since, or if it could not restore checkpoints that a backup has.
func (r *RebuildReport) CheckEarlier(ctx context.Context, data string) error {
	for _, e := range r.Earlier {
		if e.Complete {
			continue
		}
		l, err := openPredecessor(ctx, data, e.final)
		if err == nil {
			err = errors.Join(l.Close(), checkLedger(ctx, Options{Data: store.EarlierData(data, e.Network)}))
		}
		if err != nil {
			hint := "a running node fetches it from any peer that has it. Otherwise name a backup, or another node's raw export"
			if e.olderCopy != "" {
				hint = e.olderCopy + ". A running node fetches the whole ledger from any peer that has it. " +
					"Otherwise name a backup that has it intact, or another node's raw export"
			}
			return problem.Refuse(problem.ClassBad, problem.EarlierMissing, hint,
				"the ledger of the earlier network %s still lacks entries", e.Network.Short()).Try(problem.RebuildFromBackup)
		}
	}
	return r.checkpoints
}
