package datadir

import (
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
)

// HintUnfinishedRestore is the advice for a directory for which [HasUnfinishedRestore] is true. It goes
// with [problem.RestoreBackup].
const HintUnfinishedRestore = "create or join a network here only if you no longer want the restore. " +
	"Unless the restore is still running, repeat it"

// HasUnfinishedRestore reports whether a data directory has no network because a restore was killed, or
// is still running. Creating or joining a network there gives the restore up.
func HasUnfinishedRestore(data string) bool {
	hasNetwork := durable.Exists(filepath.Join(data, store.GenesisFile))
	// A node has no genesis document while it switches networks, but it keeps its fingerprint.
	hadNetwork := durable.Exists(filepath.Join(data, FingerprintFile))
	return backup.HasStaging(data) && !hasNetwork && !hadNetwork
}

// CheckRestoreFinished returns an error if [HasUnfinishedRestore] is true. A node that started in such a
// directory would take the place of the restored one.
func CheckRestoreFinished(data string) error {
	if !HasUnfinishedRestore(data) {
		return nil
	}
	return problem.Refuse(problem.ClassNotFound, "no-ledger", HintUnfinishedRestore,
		"a restore into %s has not finished", data).Try(problem.RestoreBackup)
}
