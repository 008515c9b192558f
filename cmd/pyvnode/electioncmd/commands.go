// Package electioncmd implements the commands for ballots and meetings, for officers and voters.
//
// This package is internal to pyvnode, and can change with every release.
package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newElectionCmd(a), newMeetingCmd(a), newVoteCmd(a), newCardCmd(a)}
}
