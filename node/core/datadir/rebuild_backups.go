package datadir

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/salvage"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// openNamedBackup returns an error unless the backup that the operator has named, if any, belongs to
// one of the node's networks.
func (r *rebuilder) openNamedBackup() (err error) {
	if r.Backup == "" {
		return nil
	}

	var has func(network ledger.Hash) bool
	if info, statErr := os.Stat(r.Backup); statErr == nil && info.Mode().IsRegular() {
		g, err := records.ReadGenesis(r.Backup)
		if err != nil {
			return err
		}
		r.export = r.Backup
		has = func(network ledger.Hash) bool {
			return g.Network() == network || (g.Predecessor != nil && g.Predecessor.Network == network)
		}
	} else {
		if r.named, err = backup.ListWith(r.Backup, r.keys); err != nil {
			return err
		}
		has = func(network ledger.Hash) bool {
			copies := r.named.Ledgers(network)
			return len(copies.Final)+len(copies.Others) > 0
		}
	}

	if !has(r.genesis.Network()) && !slices.ContainsFunc(Predecessors(r.Data, r.genesis), has) {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "name a backup or a raw export of this network",
			"the backup has no ledger of the network %q (%s)", r.genesis.Name, r.genesis.Network().Short())
	}
	if r.named != nil {
		return r.named.CheckReadable()
	}
	return nil
}

// copiesOf returns the copies of a network's ledger that are in the node's own backups, in the backup
// that the operator has named, and among the leftovers of earlier rebuilds. The function doubts,
// which may be nil, is passed to [salvage.Source.Doubting] for every backup except the named one.
func (r *rebuilder) copiesOf(network ledger.Hash, doubts func(*ledger.Header) bool) backup.Copies {
	all := backup.Copies{Leftovers: leftoversIn(r.Data, network)}
	if r.export != "" {
		all.Final = append(all.Final, entryFile(r.export, network))
	}
	for _, c := range r.allBackups() {
		more := c.Ledgers(network)
		if c != r.named {
			for i, source := range more.Others {
				more.Others[i] = source.Doubting(doubts)
			}
		}
		all.Final = append(all.Final, more.Final...)
		all.Others = append(all.Others, more.Others...)
		all.Leftovers = append(all.Leftovers, more.Leftovers...)
	}
	return all
}

// allBackups returns the node's own backups and the named one, newest first.
func (r *rebuilder) allBackups() []*backup.Catalog {
	catalogs := r.ownBackups()
	if r.named != nil {
		catalogs = append(catalogs, r.named)
	}
	slices.SortStableFunc(catalogs, func(a, b *backup.Catalog) int { // if two disagree, the newer one is right
		return b.Generations[0].Time.Compare(a.Generations[0].Time)
	})
	return catalogs
}

// describeOlderCopy returns [backup.Catalog.DescribeOlderCopy] of the newest backup that has such a
// copy, or "".
func (r *rebuilder) describeOlderCopy(ctx context.Context, network ledger.Hash) string {
	for _, c := range r.allBackups() {
		if advice := c.DescribeOlderCopy(ctx, network); advice != "" {
			return advice
		}
	}
	return ""
}

// restoreDropped takes the dropped entries out of the node's backups. The ledger could not store them all
// again, because they may depend on entries that are lost.
func (r *rebuilder) restoreDropped(ctx context.Context) {
	catalogs := r.ownBackups()
	if r.named != nil && r.isOwn(r.named.Generations[0]) {
		catalogs = append(catalogs, r.named)
	}

	for _, c := range catalogs {
		if err := c.RestoreDropped(ctx, r.Data); err != nil {
			r.warn(fmt.Errorf("the dropped records of a backup were not restored: %w", err))
		}
	}
}

// isOwn reports whether a generation was made of this node.
func (r *rebuilder) isOwn(m *backup.Manifest) bool { return m.Origin != nil && *m.Origin == r.own }

// mayBeReplaced returns a function that reports whether the node may have dropped an entry of its log
// and signed another in its place. That is possible if the entry was written during the gap of a past
// restore or loss, and was not the log's last entry. former is the size that the log had.
func (r *rebuilder) mayBeReplaced(former uint64) func(*ledger.Header) bool {
	gaps := gapsOfOldRebuilds(r.Data)
	history, err := health.ReadRestoreHistory(r.Data)
	if err != nil {
		r.warn(err)
	}
	for _, restore := range history {
		gaps = append(gaps, restore.Gap)
	}

	return func(h *ledger.Header) bool {
		written := ledger.EntryTime(h)
		inGap := func(gap health.Gap) bool { return written.After(gap.From) && !written.After(gap.Until) }
		return h.Origin == r.own && h.Seq+1 < former && slices.ContainsFunc(gaps, inGap)
	}
}

// ownBackups returns the backups that the node remembers, except the named one. It warns of those that
// cannot be read.
func (r *rebuilder) ownBackups() (all []*backup.Catalog) {
	log, err := health.ReadBackupLog(r.Data)
	if err != nil {
		r.warn(fmt.Errorf("the list of the node's backups cannot be read: %w", err))
	}

	dirs := log.Dirs()
	// These directories need not hold a backup.
	for _, dir := range []string{log.Dir, r.Scheduled} {
		if backup.Exists(dir) && !slices.Contains(dirs, dir) {
			dirs = append(dirs, dir)
		}
	}

	named, _ := filepath.Abs(r.Backup) // on failure, the backup is read twice
	for _, dir := range dirs {
		if r.named != nil && dir == named {
			continue
		}
		c, err := backup.ListWith(dir, r.keys)
		if err == nil {
			err = c.CheckReadable()
		}
		if err != nil {
			r.warn(fmt.Errorf("one of the node's backups was not used: %w", err))
			continue
		}
		all = append(all, c)
	}
	return all
}

// entryFile returns the source for a network's entries in the entry file at a path.
func entryFile(path string, network ledger.Hash) salvage.Source {
	return salvage.EntryFiles(path, network, func(use func(io.Reader) error) error {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }()
		return use(f)
	})
}
