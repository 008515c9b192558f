package datadir

import (
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

// After a second restore, a node's log can end with entries that it has since replaced. That fork does no
// harm until a peer sees them. A node with partners withholds them, but a sole party serves its whole log. So
// once an import has shown the other entries, a sole party's directory must stay offline.

// HintContradicted is the advice for a directory for which [IsContradicted] is true.
const HintContradicted = "do not run this node, or its peers will reject its key for good. Restore a backup from before " +
	"the disagreement into an empty directory, and import the file there. If this node never ran from another backup " +
	"or copy, somebody else may have its key. To run it anyway, dismiss this finding by force"

// WatchImports has the ledger mark its data directory if an import contradicts the log of a sole party. The
// import then calls marked, and fails with advice.
func (l *Ledger) WatchImports(data string, marked func()) {
	l.Importer.OnFailure(func(importErr error) error {
		fork, ok := errors.AsType[*store.ForkError](importErr)
		if !ok || !isSoleParty(data, fork.Held.Header.Origin) {
			return importErr
		}

		err := health.UpdateRestoreState(data, (*health.RestoreState).Contradict)
		if err == nil {
			marked()
		}
		return errors.Join(problem.Refuse(problem.ClassBad, "fork", HintContradicted, "%s", problem.MessageOf(importErr)), err)
	})
}

// isSoleParty reports whether a key is that of the directory's node, and the only one that may write.
func isSoleParty(data string, origin ledger.Origin) bool {
	g, genesisErr := records.OwnGenesis(data)
	key, keyErr := identity.Read(data)
	return genesisErr == nil && keyErr == nil && ledger.OriginOf(key) == origin && g.OnlyWriter(origin)
}

// IsContradicted reports whether [Ledger.WatchImports] has marked a directory, and the operator has not dismissed that.
func IsContradicted(data string) bool {
	report := health.ReadRestoreState(data).RestoreReport
	return report != nil && report.Contradicted
}

// CheckNotContradicted returns an error if [IsContradicted] is true.
func CheckNotContradicted(data string) error {
	if !IsContradicted(data) {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "fork", HintContradicted,
		"an imported file has other entries in place of the newest ones of this node's log")
}
