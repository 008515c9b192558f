package nodecmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/maintenance/service"
)

func newServiceCmd(a *cli.App) *cobra.Command {
	return cli.Group("service", "Run a node as a systemd service",
		newServicePrintCmd(a), newServiceInstallCmd(a), newServiceUninstallCmd(a), newServiceStatusCmd(a),
	)
}

// unitFile returns the systemd unit for the service commands.
func unitFile() []byte { return service.Unit(terminal.NeedPerson()) }

func newServicePrintCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "print",
		Short:   "Print the unit file",
		Long:    `Prints the unit file that "pyvnode service install" writes, and changes nothing.`,
		Example: `  pyvnode service print`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(*cobra.Command, []string) error {
			_, err := a.Stdout.Write(unitFile())
			return err
		},
	}
}

func newServiceInstallCmd(a *cli.App) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "install",
		Short: "Install the node as a service",
		Long: `Creates the user pyvnode and /var/lib/pyvnode, writes the unit file, and enables the node at boot. It
needs root. Then either create or join a network with commands, or start the service and open the set-up link in its
log. After an update, rerun the command to replace the unit file.

With --dir, or if systemd is not running, it only writes the file and lists the remaining steps.`,
		Example: `  pyvnode service install`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			left, err := service.Install(cmd.Context(), dir, unitFile())
			if err != nil {
				return err
			}
			a.Talk("%s is in %s. Remaining steps, the last one when the node is to run:", service.File, dir)
			for _, command := range append(left, "systemctl restart "+service.File) {
				a.Talk("  %s", command)
			}
			a.Talk("To set it up in a browser, open the link that it logs: journalctl -u %s", service.File)
			return nil
		},
	}
	addUnitDir(cmd, &dir)
	return cmd
}

func newServiceUninstallCmd(a *cli.App) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "uninstall",
		Short: "Stop and remove the service",
		Long: `Stops the node and removes the unit file. It keeps the user pyvnode and the data directory, which holds
the node's key.`,
		Example: `  pyvnode service uninstall`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := service.Uninstall(cmd.Context(), dir); err != nil {
				return err
			}
			a.Talk("%s is removed. The user pyvnode and /var/lib/pyvnode were left alone.", service.File)
			return nil
		},
	}
	addUnitDir(cmd, &dir)
	return cmd
}

func addUnitDir(cmd *cobra.Command, dir *string) {
	cmd.Flags().StringVar(dir, "dir", service.Dir, "directory of the unit file; if not the default, only that file is changed")
}

func newServiceStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show whether the service is installed and running",
		Long: `Shows whether the unit file is the one that this version of the program writes, and what systemd reports. For the node
itself, see "pyvnode status".`,
		Example: `  pyvnode service status`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := service.StatusOf(cmd.Context(), unitFile())
			if err != nil {
				return err
			}
			file := s.File
			if !s.Current {
				file += ", not as this program writes it: pyvnode service install"
			}
			return a.Show(s, [2]string{"file", file}, [2]string{"at boot", s.Enabled}, [2]string{"state", s.Active})
		},
	}
}
