// Package nodecmd implements the commands for running, configuring, monitoring and backing up a
// node.
//
// This package is internal to pyvnode, and can change with every release.
package nodecmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{
		newRunCmd(a), newOpenCmd(a), newPracticeCmd(a), newRelayCmd(a), newServiceCmd(a),
		newConfigCmd(a), newAddressCmd(a), newLogoCmd(a), newStatusCmd(a),
		newConfirmOnlyCopyCmd(a), newDoctorCmd(a), newPeersCmd(a), newInviteCmd(a), newLinksCmd(a),
		newFrontierCmd(a), newLogLevelCmd(a), newJournalCmd(a), newBenchCmd(a),
		newBackupCmd(a), newRestoreCmd(a), newAudienceCmd(a), newMemberLinkCmd(a),
		newSyncCmd(a), newStopCmd(a), newRebuildCmd(a),
	}
}
