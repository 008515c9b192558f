package datadir

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
)

// setAsideLedgers returns the directories with the damaged ledgers that rebuilds have replaced.
func setAsideLedgers(home string) (all []string) {
	const pattern = store.LedgerDir + backup.SetAsideInfix + "*"
	for _, data := range allDataDirs(home) {
		beside, _ := durable.Glob(data, pattern) // the pattern is valid
		inside, _ := durable.Glob(databaseOf(data), pattern)
		all = slices.Concat(all, beside, inside)
	}
	return all
}

// gapsOfOldRebuilds returns the periods from which rebuilds by release 0.6.0 may have dropped
// entries. That release kept no history of its rebuilds. They can be recognized by the lock file in
// the set-aside directory, because no other release moves that file.
func gapsOfOldRebuilds(home string) (gaps []health.Gap) {
	for _, dir := range setAsideLedgers(home) {
		if !durable.Exists(filepath.Join(dir, durable.LockFile)) {
			continue
		}

		var gap health.Gap
		files, _ := os.ReadDir(dir) // the rebuild warns of a leftover that it cannot read
		for _, f := range files {
			if info, err := f.Info(); err == nil && info.ModTime().After(gap.Until) {
				gap.Until = info.ModTime()
			}
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// leftoversIn returns the set-aside ledgers of a data directory, and its files with abandoned or dropped
// entries, as sources of one network's entries; see [salvage.Options.Leftovers].
func leftoversIn(home string, network ledger.Hash) (all []salvage.Source) {
	for _, dir := range setAsideLedgers(home) {
		all = append(all, salvage.Database(dir), salvage.Saved(dir))
	}

	for _, dir := range []string{AbandonedDir, backup.DroppedDir} {
		files, _ := durable.Glob(home, dir+"/*.entries") // the pattern is valid
		for _, path := range files {
			all = append(all, entryFile(path, network))
		}
	}
	return all
}

// leftoversHaveMore reports whether the leftovers of a stopped node may have entries that its current
// ledger lacks.
func leftoversHaveMore(ctx context.Context, o Options) bool {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return true
	}
	defer func() { _ = l.Close() }() // nothing was written

	return slices.ContainsFunc(leftoversIn(o.Data, l.Genesis().Network()), func(leftover salvage.Source) bool {
		more, err := leftover.HasMoreThan(ctx, l.Store())
		return more || err != nil
	})
}

// SetAside is a damaged ledger that a rebuild has replaced.
type SetAside struct {
	Dir   string
	Worth salvage.Worth
}

// ReviewSetAside compares the set-aside ledgers of a stopped node with the ledgers that replaced them.
func ReviewSetAside(ctx context.Context, o Options) (all []SetAside, err error) {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	var ledgers []*store.Store
	for _, r := range l.Reader.Ledgers(ctx) {
		ledgers = append(ledgers, r.Store())
	}

	for _, dir := range setAsideLedgers(o.Data) {
		// If a ledger is missing, any set-aside ledger may have its entries.
		worth := salvage.Needed
		if l.Reader.Missing(ctx) == nil {
			worth, _ = salvage.Review(ctx, dir, ledgers) // after an error, the files are unaccounted for
		}
		all = append(all, SetAside{Dir: dir, Worth: worth})
	}
	return all, ctx.Err()
}

// SetAsideWarnings names the damaged ledgers that rebuilds have left in a data directory.
func SetAsideWarnings(home string) []health.Warning {
	found := setAsideLedgers(home)
	if len(found) == 0 {
		return nil
	}

	return []health.Warning{{
		Reason:  "set-aside-ledger",
		Message: "the damaged files from a rebuild are still in " + strings.Join(found, ", "),
		Hint: "delete them only if the rebuild said that you can. Otherwise stop the node and rebuild again, " +
			"which takes back any records that fit, and says whether the files may have others. If so, archive them elsewhere",
		ToDo: problem.Do(problem.RebuildLedger),
	}}
}
