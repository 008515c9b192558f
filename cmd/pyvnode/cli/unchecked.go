package cli

import "pyvnode/ledger"

// Limits that several checks share. A check lists its limits in rows labelled "not checked", and in
// the JSON field not_checked.
const (
	// UncheckedNetwork applies if the genesis document came from a file, since anybody can make one.
	UncheckedNetwork = "whether this is the right network: compare its ID with one from an independent source"
	// UncheckedCopies applies to every check that reads a single copy of the ledger.
	UncheckedCopies = "whether other parties hold newer entries or a different history"
)

// NotCheckedRows returns a row for each limit of a check.
func NotCheckedRows(limits []string) [][2]string { return LabelledRows("not checked", limits) }

// noteFileLimits qualifies a result that was computed from the entry file of s, whose network is g.
func (a *App) noteFileLimits(s Source, g *ledger.Genesis) {
	if a.JSON() { // standard error is JSON too
		return
	}
	a.Talk("Not checked: %s.", UncheckedCopies)
	if s.Genesis == "" {
		a.Talk("Not checked: %s. The file's is %v.", UncheckedNetwork, g.Network())
	}
}
