// Package rootcmd assembles the command tree, and runs a command line. It also has the commands that
// describe the program itself: help, completion, man and version.
//
// This package is internal to pyvnode, and can change with every release.
//
// It is separate from package main so that the end-to-end tests can run the program. Start with [Main].
package rootcmd

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	_ "time/tzdata" // ballots name time zones, and Windows and containers have no list of them

	systemd "github.com/coreos/go-systemd/v22/journal"
	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"
	_ "golang.org/x/crypto/x509roots/fallback" // for ACME and SMTP on systems without CA roots, such as containers

	"pyvnode/cmd/pyvnode/auditcmd"
	"pyvnode/cmd/pyvnode/bookcmd"
	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/electioncmd"
	"pyvnode/cmd/pyvnode/filecmd"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/legacycmd"
	"pyvnode/cmd/pyvnode/mailcmd"
	"pyvnode/cmd/pyvnode/networkcmd"
	"pyvnode/cmd/pyvnode/nodecmd"
	"pyvnode/cmd/pyvnode/recordcmd"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/cmd/pyvnode/usercmd"
	"pyvnode/cmd/pyvnode/vaultcmd"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/settings"
)

// Main runs the process's command line, and returns its exit code. The revision may be empty.
func Main(version, revision string) int {
	cobra.MousetrapHelpText = "" // a double-click opens the console instead
	gctune.SetPercent(gctune.DefaultPercent)

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	a := &cli.App{
		Terminal: terminal.Terminal{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr},
		Environ:  os.Environ(),
		Version:  version,
		Revision: revision,
		Hangups:  terminal.WatchHangups(stop),
	}
	a.Journal, _ = systemd.StderrIsJournalStream()
	a.ConfigDir, _ = os.UserConfigDir() // without one there is no default file
	a.Home, _ = os.UserHomeDir()        // without one the data directory must be named
	args := os.Args[1:]
	if len(args) == 0 && mousetrap.StartedByExplorer() { // double-clicked, on Windows
		args = []string{"open"}
	}
	code := Execute(ctx, a, args)
	leaveToOwner(a)
	return code
}

// leaveToOwner chowns any legacy files that root created to the owner of the data directory. All
// other files are created with the right owner.
func leaveToOwner(a *cli.App) {
	if a.Config == nil || a.Config.Data() == "" {
		return
	}
	if err := durable.GiveAll(filepath.Join(a.Config.Data(), settings.LegacyDirName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		a.Log.Warn("some files in the data directory belong to root, and its owner cannot use them", "error", err)
	}
}

// Execute runs a command line and returns its exit code.
func Execute(ctx context.Context, a *cli.App, args []string) int {
	root := New(a)
	if len(args) > 0 && (args[0] == cobra.ShellCompRequestCmd || args[0] == cobra.ShellCompNoDescRequestCmd) {
		addCompletions(a, root)
	}
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	cmd, err := root.ExecuteContextC(ctx)
	a.Finish()
	if err == nil {
		return terminal.ExitOK
	}
	return a.Fail(cli.CommandFailure(cmd, err), wantsJSON(a, args))
}

// New returns the root of the command tree.
func New(a *cli.App) *cobra.Command {
	var showVersion bool
	root := &cobra.Command{
		Use:   "pyvnode",
		Short: "A public ledger that independent parties keep together",
		Long: `pyvnode keeps one node's copy of a shared, append-only, hash-linked ledger: records that any reader can check and
nobody, this node included, can change unnoticed.

Start a node with "pyvnode run", store a record with "pyvnode put", and check everything with "pyvnode audit".

"pyvnode help manual" lists the topics of the manual, and "pyvnode help WORDS" searches it. The console has it at /help.`,
		SilenceUsage:      true,
		SilenceErrors:     true,
		DisableAutoGenTag: true,
		Args:              terminal.SubcommandOnly,
		RunE: func(cmd *cobra.Command, args []string) error {
			if showVersion {
				return newVersionCmd(a).RunE(cmd, args)
			}
			return cmd.Help()
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.Configure(cmd) },
	}
	root.SetFlagErrorFunc(terminal.FlagError)
	root.CompletionOptions.HiddenDefaultCmd = false
	root.Flags().BoolVar(&showVersion, "version", false, "print the version of this program")
	flags := root.PersistentFlags()
	flags.String("config", "", "configuration file (default "+settings.EnvConfig+", else config.json in the user's configuration directory)")
	terminal.AddSettings(flags, terminal.OfEveryCommand)
	flags.BoolVarP(&a.Quiet, "quiet", "q", false, "print only results and errors")

	root.AddCommand(auditcmd.Commands(a, nodecmd.Sync)...)
	root.AddCommand(bookcmd.Commands(a)...)
	root.AddCommand(electioncmd.Commands(a)...)
	root.AddCommand(filecmd.Commands(a)...)
	root.AddCommand(legacycmd.Commands(a)...)
	root.AddCommand(mailcmd.Commands(a)...)
	root.AddCommand(networkcmd.Commands(a)...)
	root.AddCommand(nodecmd.Commands(a)...)
	root.AddCommand(recordcmd.Commands(a)...)
	root.AddCommand(usercmd.Commands(a)...)
	root.AddCommand(vaultcmd.Commands(a)...)
	root.AddCommand(newVersionCmd(a), newManCmd())
	arrangeHelp(root)
	addTopics(root)
	return root
}

// wantsJSON reports whether errors are printed as JSON. If the configuration failed to load, it
// checks the command line and the environment.
func wantsJSON(a *cli.App, args []string) bool {
	if a.Config != nil {
		return a.Config.Format() == settings.FormatJSON
	}
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--format="); ok {
			return value == settings.FormatJSON
		}
		if arg == "--format" && i+1 < len(args) {
			return args[i+1] == settings.FormatJSON
		}
	}
	return slices.Contains(a.Environ, settings.EnvPrefix+"FORMAT="+settings.FormatJSON)
}
