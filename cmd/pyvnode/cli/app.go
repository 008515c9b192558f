// Package cli holds the code shared by the command packages: settings, access to the ledger and the
// vault, and common flags and output.
//
// Every command receives an [App]. Its With methods open a resource, or connect to the running node,
// call a function, and close the resource again. Code that only one subject uses belongs in that
// subject's package.
//
// This package is internal to pyvnode, and can change with every release.
package cli

import (
	"io"
	"log"
	"log/slog"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/frontend/localapi"
)

// App holds the state shared by all commands.
type App struct {
	terminal.Terminal
	Environ   []string
	ConfigDir string // the user's configuration directory, or empty
	Home      string // the user's home directory, or empty
	// Version is this program's version.
	Version  string
	Revision string // the program's Git commit, or empty
	Hangups  *terminal.Hangups

	// Set before a command runs, from flags and configuration.
	Config *settings.Config
	Levels *settings.Levels
	bulk   bool // see LimitBulkMemory

	endCommand func() // lets a running node restart; nil if the command does not delay that

	warnedIncomplete bool // see warnIncomplete
	warnedMayLack    bool // see warnMayLack
}

// Configure reads the configuration before a command runs.
func (a *App) Configure(cmd *cobra.Command) error {
	for c := cmd; c != nil; c = c.Parent() {
		switch c.Name() {
		case "man", "completion", "help", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd:
			return nil // these must work even with an invalid configuration
		}
	}
	cfg, err := a.LoadConfig(cmd)
	if err != nil {
		return err
	}
	if !worksWithAnyNode(cmd) {
		cmd.SetContext(localapi.RequireVersion(cmd.Context(), a.Version))
	}
	if cfg.DataError() == nil && !isServer(cmd) {
		ctx, end := localapi.WithCommand(cmd.Context(), cfg.Data())
		cmd.SetContext(ctx)
		a.endCommand = end
	}
	a.Config, a.Format = cfg, cfg.Format()
	a.Levels = settings.NewLevels(cfg.LogLevel())
	if err := a.Levels.Set(cfg.LogLevels()...); err != nil {
		return err
	}
	a.Log = slog.New(a.Levels.Handler(a.logHandler()))
	// Libraries such as zeroconf print to the standard logger.
	log.SetOutput(slog.NewLogLogger(a.Log.Handler(), slog.LevelDebug).Writer())
	if n := cfg.Workers(); n > 0 {
		runtime.GOMAXPROCS(n)
	}
	return nil
}

// Finish tells a running node that the command has ended, so that the node may restart.
func (a *App) Finish() {
	a.AllowRestarts()
}

// isServer reports whether cmd runs a node or a relay itself.
func isServer(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.Contains([]string{"run", "open", "relay", "sync"}, cmd.Name())
}

// worksWithAnyNode reports whether cmd is needed to find and stop a node that kept running through an upgrade.
func worksWithAnyNode(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.Contains([]string{"stop", "status", "doctor"}, cmd.Name())
}

// LoadConfig reads the settings that apply to cmd.
func (a *App) LoadConfig(cmd *cobra.Command) (*settings.Config, error) {
	src := settings.Sources{Environ: a.Environ, Flags: terminal.GivenSettings(cmd), ConfigDir: a.ConfigDir, Home: a.Home, OfNode: cmd.Name() != "run" && cmd.Name() != "open"}
	if isServer(cmd) && cmd.Name() == "sync" {
		// Like "run", "sync" does not inherit the flags of the node's last start. It logs only
		// errors, because cron would mail every line.
		src.OfNode = false
		src.Defaults = map[string]string{settings.LogLevel: "error"}
	}
	if cmd.Parent() == cmd.Root() && cmd.Name() == "rebuild" { // rebuild runs a node for a moment
		src.Defaults = map[string]string{settings.LogLevel: "error"}
	}
	if isServer(cmd) && cmd.Name() == "open" {
		// Disable the original protocol's uini command. The owner is about to create the first user
		// through the set-up link, and uini would let any client do so without that link's code.
		src.Defaults = map[string]string{settings.LegacyUini: "false"}
	}
	src.File, _ = cmd.Flags().GetString("config")
	cfg, err := settings.Load(src)
	if err == nil && a.Config != nil {
		settings.KeepPipedPeerList(cfg, a.Config)
	}
	return cfg, err
}

// logHandler returns a handler that logs to standard error, in the same format as errors.
func (a *App) logHandler() slog.Handler {
	w := terminal.PrintableWriter(a.Stderr)
	all := &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: blameSandbox}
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

// blameSandbox adds the explanation to a logged error that the service's sandbox has caused.
func blameSandbox(_ []string, attr slog.Attr) slog.Attr {
	if err, ok := attr.Value.Any().(error); ok {
		return slog.Any(attr.Key, sandbox.Annotate(err))
	}
	return attr
}

// RequireData returns an error if there is no data directory. The methods that open the ledger or the
// vault check that themselves. A command that uses the directory's path first must set RequireData as
// its PreRunE, because the empty path would mean the working directory.
func (a *App) RequireData(*cobra.Command, []string) error { return a.Config.DataError() }

// NodeOptions returns the options for opening this node.
func (a *App) NodeOptions() node.Options {
	o := datadir.OptionsOf(a.Config, a.Log)
	if a.bulk {
		useBulkBuffers(&o)
	}
	return o
}

// LimitBulkMemory tunes the garbage collector and the database for importing a large file.
func (a *App) LimitBulkMemory() {
	a.bulk = true
	gctune.LimitBulk()
}

// bulkCacheBytes is the database cache of a bulk import, which reads each entry about once.
const bulkCacheBytes = 8 << 20

// useBulkBuffers shrinks the database's buffers, except a cache whose size the user has changed.
func useBulkBuffers(o *node.Options) {
	o.Frugal = true
	if o.CacheBytes == pebbledb.DefaultCacheBytes {
		o.CacheBytes = bulkCacheBytes
	}
}

// AllowRestarts stops a long-running command from delaying the node's restarts.
func (a *App) AllowRestarts() {
	if a.endCommand != nil {
		a.endCommand()
		a.endCommand = nil
	}
}
