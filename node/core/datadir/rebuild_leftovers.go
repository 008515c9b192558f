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
	"pyvnode/node/core/records"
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

// leftoversIn returns the set-aside ledgers and the abandoned entries of a data directory, as sources of
// one network's entries; see [salvage.Options.Leftovers].
func leftoversIn(home string, network ledger.Hash) (all []salvage.Source) {
	for _, dir := range setAsideLedgers(home) {
		all = append(all, salvage.Database(dir))
	}

	abandoned, _ := durable.Glob(home, AbandonedDir+"/*.entries") // the pattern is valid
	for _, path := range abandoned {
		all = append(all, entryFile(path, network))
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
		return mayHaveMore(ctx, leftover, l.Reader)
	})
}

// mayHaveMore reports whether a source has entries that a ledger lacks, or could not be compared with it.
func mayHaveMore(ctx context.Context, source salvage.Source, r *records.Reader) bool {
	more, err := source.HasMoreThan(ctx, r.Store())
	return more || err != nil
}

// ReviewSetAside compares the set-aside ledgers of a stopped node with the ledgers that replaced
// them. spare lists the set-aside ledgers whose readable entries are all stored again, and needed
// lists the rest.
func ReviewSetAside(ctx context.Context, o Options) (spare, needed []string, err error) {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	if records.Missing(ctx, l.Reader) != nil {
		// An earlier network's ledger is missing, and any set-aside ledger may have its entries.
		return nil, setAsideLedgers(o.Data), nil
	}
	for _, dir := range setAsideLedgers(o.Data) {
		lacksSome := func(r *records.Reader) bool { return mayHaveMore(ctx, salvage.Database(dir), r) }
		if slices.ContainsFunc(records.Ledgers(ctx, l.Reader), lacksSome) {
			needed = append(needed, dir)
		} else {
			spare = append(spare, dir)
		}
	}
	return spare, needed, ctx.Err()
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
			"which takes back any records that fit, and says whether the files have others. If so, archive them elsewhere",
		ToDo: problem.Do(problem.RebuildLedger),
	}}
}
