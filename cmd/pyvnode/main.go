// Command pyvnode runs a node and manages its ledger: it creates, stores, shows, verifies, exports
// and imports records. The manual is in docs/README.md.
//
// This package is only the command line: it parses flags, opens the ledger and prints results. The
// logic is in package node. Output, prompts, progress and exit codes are in package terminal, and
// the commands for the original server and its clients are in package legacycmd.
package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	_ "time/tzdata" // ballots name time zones, and Windows and containers have no list of them

	systemd "github.com/coreos/go-systemd/v22/journal"
	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/localapi"
	"pyvnode/node/settings"
)

func main() {
	cobra.MousetrapHelpText = "" // a double-click opens the console instead
	collectGarbageAt(garbagePercent)
	os.Exit(run())
}

func run() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	a := &app{
		Terminal: terminal.Terminal{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr},
		environ:  os.Environ(),
		hangups:  followHangUps(stop),
	}
	a.Journal, _ = systemd.StderrIsJournalStream()
	a.config, _ = os.UserConfigDir() // without one there is no default file
	a.home, _ = os.UserHomeDir()     // without one the data directory must be named
	args := os.Args[1:]
	if len(args) == 0 && mousetrap.StartedByExplorer() { // double-clicked, on Windows
		args = []string{"open"}
	}
	code := a.run(ctx, args)
	a.leaveToOwner()
	return code
}

// leaveToOwner chowns any legacy files that root created to the owner of the data directory. All
// other files are created with the right owner.
func (a *app) leaveToOwner() {
	if a.cfg == nil || a.cfg.Data() == "" {
		return
	}
	if err := durable.GiveAll(filepath.Join(a.cfg.Data(), settings.LegacyDirName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		a.Log.Warn("some files in the data directory belong to root, and its owner cannot use them", "error", err)
	}
}

// app holds the state shared by all commands.
type app struct {
	terminal.Terminal
	environ      []string
	config, home string // the user's directories
	hangups      *hangups

	// Set before a command runs, from flags and configuration.
	cfg    *settings.Config
	levels *settings.Levels // log levels
	bulk   bool             // see limitBulkMemory

	endCommand func() // lets a running node restart; nil if the command does not delay that

	warnedIncomplete bool // see warnIncomplete
}

// run executes a command line and returns its exit code.
func (a *app) run(ctx context.Context, args []string) int {
	root := newRootCmd(a)
	if len(args) > 0 && (args[0] == cobra.ShellCompRequestCmd || args[0] == cobra.ShellCompNoDescRequestCmd) {
		addCompletions(a, root)
	}
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	cmd, err := root.ExecuteContextC(ctx)
	if a.endCommand != nil {
		a.endCommand()
	}
	if err == nil {
		return terminal.ExitOK
	}
	f := failureOf(err)
	if f.Code == terminal.ExitUsage && f.Hint == "" {
		f.Hint = terminal.HelpHint(cmd)
	}
	return a.Fail(f, a.wantsJSON(args))
}

func newRootCmd(a *app) *cobra.Command {
	var showVersion bool
	root := &cobra.Command{
		Use:   "pyvnode",
		Short: "A public ledger that independent parties keep together",
		Long: `pyvnode keeps one node's copy of a public, append-only, hash-linked ledger: records that anyone can check and
nobody, this node included, can change unnoticed.

Start a node with "pyvnode run", store a record with "pyvnode put", and check everything with "pyvnode audit".`,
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
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.configure(cmd) },
	}
	root.SetFlagErrorFunc(terminal.FlagError)
	terminal.SetHelp(root)
	root.CompletionOptions.HiddenDefaultCmd = false
	root.Flags().BoolVar(&showVersion, "version", false, "print the version of this program")
	flags := root.PersistentFlags()
	flags.String("config", "", "configuration file (default "+settings.EnvConfig+", else config.json in the user's configuration directory)")
	terminal.AddSettings(flags, terminal.OfEveryCommand)
	flags.BoolVarP(&a.Quiet, "quiet", "q", false, "print only results and errors")
	root.AddCommand(
		newRunCmd(a), newOpenCmd(a), newRelayCmd(a), newAddressCmd(a), newStatusCmd(a), newDoctorCmd(a), newInviteCmd(a), newPeersCmd(a), newLinksCmd(a), newLogLevelCmd(a),
		newInitCmd(a), newIdentityCmd(a), newNetworkCmd(a), newUserCmd(a), newWebCmd(a), newLogoCmd(a), newVaultCmd(a), newMailCmd(a), newJournalCmd(a),
		newMintCmd(a), newPutCmd(a), newCardCmd(a), newVoteCmd(a),
		newGetCmd(a), newHaveCmd(a), newReceiptCmd(a), newVerifyCmd(a), newListCmd(a), newLogCmd(a), newFrontierCmd(a),
		newMembersCmd(a), newElectionCmd(a), newMeetingCmd(a), newBookCmd(a), newResourceCmd(a),
		newAuditCmd(a), newDiffCmd(a), newEvidenceCmd(a), newExportCmd(a), newImportCmd(a), newBackupCmd(a), newRestoreCmd(a),
		newOriginalCmd(a),
		newServiceCmd(a), newConfigCmd(a), newVersionCmd(a), newManCmd(),
		newBenchCmd(a),
	)
	groupCommands(root, rootGroups)
	return root
}

// configure reads the configuration before a command runs.
func (a *app) configure(cmd *cobra.Command) error {
	for c := cmd; c != nil; c = c.Parent() {
		switch c.Name() {
		case "man", "completion", "help", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd:
			return nil // these must work even with an invalid configuration
		}
	}
	cfg, err := a.load(cmd)
	if err != nil {
		return err
	}
	if err := cfg.DataError(); err != nil && needsData(cmd) {
		return err
	}
	if cfg.DataError() == nil && !isServer(cmd) {
		a.endCommand = localapi.BeginCommand(cmd.Context(), cfg.Data())
	}
	a.cfg, a.Format = cfg, cfg.Format()
	a.levels = settings.NewLevels(cfg.LogLevel())
	if err := a.levels.Set(cfg.LogLevels()...); err != nil {
		return err
	}
	a.Log = slog.New(a.levels.Handler(a.logHandler()))
	if n := cfg.Workers(); n > 0 {
		runtime.GOMAXPROCS(n)
	}
	return nil
}

// isServer reports whether cmd runs until it is stopped.
func isServer(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.Contains([]string{"run", "open", "relay"}, cmd.Name())
}

// load reads the settings that apply to cmd.
func (a *app) load(cmd *cobra.Command) (*settings.Config, error) {
	src := settings.Sources{Environ: a.environ, Flags: terminal.GivenSettings(cmd), ConfigDir: a.config, Home: a.home, OfNode: cmd.Name() != "run" && cmd.Name() != "open"}
	if isServer(cmd) && cmd.Name() == "open" {
		// The owner is about to use the set-up link, and uini needs no code.
		src.Defaults = map[string]string{settings.LegacyUini: "false"}
	}
	src.File, _ = cmd.Flags().GetString("config")
	cfg, err := settings.Load(src)
	if err == nil && a.cfg != nil {
		settings.KeepPipedPeerList(cfg, a.cfg)
	}
	return cfg, err
}

// logHandler returns a handler that logs to standard error, in the same format as errors.
func (a *app) logHandler() slog.Handler {
	w, all := terminal.PrintableWriter(a.Stderr), &slog.HandlerOptions{Level: slog.LevelDebug}
	form := func(w io.Writer) slog.Handler {
		if a.JSON() {
			return slog.NewJSONHandler(w, all)
		}
		return slog.NewTextHandler(w, all)
	}
	if a.Journal {
		return terminal.JournalHandler(w, form)
	}
	return form(w)
}

// needsData reports whether cmd, with its arguments and flags, needs the data directory.
func needsData(cmd *cobra.Command) bool {
	args := cmd.Flags().NArg()
	given := func(flag string) bool {
		f := cmd.Flags().Lookup(flag)
		return f != nil && f.Changed
	}
	_, name, _ := strings.Cut(cmd.CommandPath(), " ")
	if strings.HasPrefix(name, "election ") || strings.HasPrefix(name, "book ") {
		return !given("in") && !given("example")
	}
	if strings.HasPrefix(name, "service") {
		return false
	}
	switch name {
	case "", "mint", "vote", "card", "version", "bench", "config", "config show", "legacy", "legacy client", "legacy check", "legacy sync", "network", "evidence", "user", "web", "logo", "election", "book", "vault", "vault verify":
		return false
	case "audit":
		return args == 0
	case "network show":
		return args == 0
	case "list", "log", "get", "have":
		return !given("file")
	case "evidence verify":
		return !given("genesis")
	}
	return true
}

// options returns the options for opening this node.
func (a *app) options() node.Options {
	o := node.OptionsOf(a.cfg, a.Log)
	if a.bulk {
		useBulkBuffers(&o)
	}
	return o
}
