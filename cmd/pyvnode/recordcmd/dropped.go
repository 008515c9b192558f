package recordcmd

import (
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger/salvage"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

const droppedFlag = "include-dropped"

func addDroppedFlag(flags *pflag.FlagSet, include *bool) {
	flags.BoolVar(include, droppedFlag, false, "include the records that a fork, a change of parties or a rebuild has dropped")
}

// droppedOf returns the dropped records of r. file is the entry file that r reads, or "" if r reads the
// data directory.
func droppedOf(a *cli.App, r *records.Reader, file string) records.Dropped {
	if file != "" {
		return records.DroppedOf(r, salvage.Remains{})
	}
	return records.DroppedOf(r, salvage.Remains{
		Sources: datadir.RemainsIn(a.Config.Data()),
		Warn:    func(err error) { warnOfUnreadDropped(a, err) },
	})
}

func warnOfUnreadDropped(a *cli.App, err error) {
	a.PrintWarning(health.Warning{
		Reason:  "dropped-unread",
		Message: "some dropped records may not have been found: " + problem.MessageOf(err),
		Hint:    "if the files are damaged, " + records.HintDamagedRemains,
	})
}
