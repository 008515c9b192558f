package cli

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/services/motions"
)

// Source selects the ledger that a command reads: the data directory's, or the one given with
// --in, such as an auditor's copy.
type Source struct{ In, Genesis string }

// AddFlags adds --in and --genesis.
func (s *Source) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&s.In, "in", "", "read this entry file, after checking it, or this data directory")
	flags.StringVar(&s.Genesis, "genesis", "", "with --in: the expected genesis document, or a chain of handovers")
}

// WithSource calls there if a node is running on the source. Otherwise it opens the source and
// calls here.
func (a *App) WithSource(ctx context.Context, s Source, there func(*localapi.Client) error, here func(*records.Reader) error) error {
	if err := a.Config.DataError(); err != nil && s.In == "" {
		return err
	}
	if s.In == "" && s.Genesis != "" {
		return terminal.UsageError("--genesis requires --in", "the ledger of the data directory has its own genesis document")
	}
	options := a.NodeOptions()
	if s.In != "" {
		info, err := os.Stat(s.In)
		if err != nil {
			return err
		}
		if !info.IsDir() {
			return a.WithFileReader(ctx, s.In, func(r *records.Reader) error {
				if err := s.Check(r.Genesis()); err != nil {
					return err
				}
				if err := here(r); err != nil {
					return err
				}
				a.noteFileLimits(s, r.Genesis())
				return nil
			})
		}
		options.Data = s.In
	}
	options.Data = a.ReadableCopy(ctx, options.Data)
	c, err := localapi.Dial(ctx, options.Data)
	if err == nil {
		defer c.Close()
		g, err := records.OwnGenesis(options.Data)
		if err == nil {
			err = s.Check(g)
		}
		if err != nil {
			return err
		}
		a.warnIfOutOfTouch(ctx, c)
		defer a.qualifyRunning(ctx, c, options.Data)()
		return there(c)
	}
	n, err := node.OpenForReading(ctx, options)
	return a.UseNode(n, err, func(n *node.Node) error {
		if err := s.Check(n.Genesis()); err != nil {
			return err
		}
		return here(n.Reader)
	})
}

// Check returns an error unless g is the document given with --genesis, or a certified successor.
func (s *Source) Check(g *ledger.Genesis) error {
	if s.Genesis == "" {
		return nil
	}
	chain, err := records.ReadChain(s.Genesis)
	if err != nil {
		return err
	}
	trusted := chain.First
	if own := ChainAt(s.In); own != nil {
		chain = chain.Merge(own)
	}
	// An uncertified link proves nothing, so only certified ones may lead from the trusted network to g.
	from := chain.Index(trusted.Network())
	if i := chain.Index(g.Network()); i < from || chain.Root(i) != chain.Root(from) {
		return &records.WrongGenesisError{Where: "what " + s.In + " brings", Is: g.Network(), Want: trusted.Network()}
	}
	return nil
}

// ActionFlags holds the flags shared by all commands that write.
type ActionFlags struct {
	DryRun  bool
	Waiting WaitFlags
	Then    func(*ballots.Acted) error // optional; called after a successful write
}

// AddFlags adds --dry-run, --wait, --timeout and --alone.
func (w *ActionFlags) AddFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&w.DryRun, "dry-run", false, "write nothing; show what would be written, and what would change")
	w.Waiting.AddFlags(flags)
	terminal.AddSettings(flags, terminal.OfWriting)
}

// WithClientOrWriter calls there if a node is running. Otherwise it opens the ledger for writing and
// calls here.
func (a *App) WithClientOrWriter(ctx context.Context, there func(*localapi.Client) error, here func(*node.Node, *intake.Writer) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	c, err := localapi.Dial(ctx, a.Config.Data())
	if err == nil {
		defer c.Close()
		defer a.qualifyRunning(ctx, c, a.Config.Data())()
		return there(c)
	}
	n, err := a.openForWriting(ctx)
	if errors.Is(err, durable.ErrLocked) {
		return a.through(ctx, err, there)
	}
	return a.useWriter(n, err, here)
}

// openForWriting opens the ledger, showing progress if the node must first compute its proof of
// work.
func (a *App) openForWriting(ctx context.Context) (*node.Node, error) {
	p := a.Progress("computing this node's proof of work", "hashes", 0)
	defer p.Stop()
	return node.OpenForWriting(ctx, a.NodeOptions(), func(done uint64, expected float64) {
		p.Expect(uint64(expected))
		p.Set(done)
	})
}

// useWriter is like [App.UseNode], with a writer that records the operator's actions in the
// journal.
func (a *App) useWriter(n *node.Node, err error, do func(*node.Node, *intake.Writer) error) error {
	return a.UseNode(n, err, func(n *node.Node) error {
		j, err := journal.Open(a.Config.Data(), nil)
		if err != nil {
			return err
		}
		return do(n, n.Noting(j, a.Caller().Entry()))
	})
}

// WithReader calls do with the ledger opened read-only.
func (a *App) WithReader(ctx context.Context, do func(*records.Reader) error) error {
	return a.WithNode(ctx, func(n *node.Node) error { return a.counting(n.Reader, do) })
}

// WithNode calls do with the node opened read-only.
func (a *App) WithNode(ctx context.Context, do func(*node.Node) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	n, err := a.openForReading(ctx, a.NodeOptions())
	return a.UseNode(n, err, do)
}

// WithFileReader is like [App.WithReader], but reads an entry file or, if file is empty, the
// [App.ReadableCopy].
func (a *App) WithFileReader(ctx context.Context, file string, do func(*records.Reader) error) error {
	if file == "" {
		if err := a.Config.DataError(); err != nil {
			return err
		}
		o := a.NodeOptions()
		o.Data = a.ReadableCopy(ctx, o.Data)
		n, err := a.openForReading(ctx, o)
		return a.UseNode(n, err, func(n *node.Node) error { return a.counting(n.Reader, do) })
	}
	p := a.Progress("reading the file", "entries", 0)
	r, err := datadir.OpenEntries(ctx, file, a.NodeOptions(), func(now intake.ImportProgress) { p.Set(uint64(now.Entries)) })
	p.Stop()
	if err != nil {
		return err
	}
	warn := a.qualify(r.Reader)
	err = a.counting(r.Reader, do)
	warn()
	if closing := r.Close(); err == nil {
		err = closing
	}
	return err
}

// counting calls do, showing progress if the reader has to compute confirmation states itself.
func (a *App) counting(r *records.Reader, do func(*records.Reader) error) error {
	p := a.Progress("checking confirmations", "entries", 0)
	defer p.Stop()
	r.ShowCounting(func(counted, of uint64) {
		p.Expect(of)
		p.Set(counted)
		if counted == of {
			p.Stop() // before anything is printed
		}
	})
	return do(r)
}

// AddEntriesFlag adds --file, which reads an entry file instead of the ledger.
func AddEntriesFlag(flags *pflag.FlagSet, file *string) {
	flags.StringVar(file, "file", "", "read this entry file, after checking it, instead of the data directory's ledger")
}

// WithWriter calls do with a writer for this node's log, through the running node if there is one.
func (a *App) WithWriter(ctx context.Context, do func(*intake.Writer) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	n, err := a.openForWriting(ctx)
	if errors.Is(err, durable.ErrLocked) || errors.As(err, new(*problem.NeedsNodeError)) {
		return a.through(ctx, err, func(c *localapi.Client) error {
			defer a.qualifyRunning(ctx, c, a.Config.Data())()
			w, err := c.Writer(ctx)
			if err != nil {
				return err
			}
			err = do(w.Writer)
			return errors.Join(err, w.Close())
		})
	}
	return a.useWriter(n, err, func(_ *node.Node, w *intake.Writer) error { return do(w) })
}

// Importer imports entries signed by other nodes.
type Importer interface {
	ImportEntries(ctx context.Context, in io.Reader, progress func(intake.ImportProgress)) (intake.EntrySummary, error)
}

// WithImporter calls do with an importer, through the running node if there is one.
func (a *App) WithImporter(ctx context.Context, do func(Importer) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	gctune.SetPercent(50) // the machine may have little memory
	n, err := node.OpenForImport(ctx, a.NodeOptions())
	if errors.Is(err, durable.ErrLocked) {
		return a.through(ctx, err, func(c *localapi.Client) error { return do(c) })
	}
	if err := a.UseNode(n, err, func(n *node.Node) error { return do(n) }); err != nil {
		return err
	}

	// If this node is known to have lost entries of its own log, the import may have brought them
	// back. A running node would notice that by itself, but this one is stopped, so check now.
	if health.ReadRestoreState(a.Config.Data()).Signed.Entries > 0 {
		if _, err := datadir.ReviewLoss(ctx, a.NodeOptions(), nil); err != nil {
			a.Log.Warn("cannot check whether this node's log is complete again", "error", err)
		}
	}
	return nil
}

// through is like [App.WithClient], but returns the error without if no node is running.
func (a *App) through(ctx context.Context, without error, do func(*localapi.Client) error) error {
	err := a.WithClient(ctx, do)
	if errors.As(err, new(*localapi.NotRunningError)) {
		return without
	}
	return err
}

// NodeAnswers reports whether a node is running on the data directory.
func (a *App) NodeAnswers(ctx context.Context) bool {
	return a.WithClient(ctx, func(*localapi.Client) error { return nil }) == nil
}

// WithClient calls do with a client of the node running on the data directory.
func (a *App) WithClient(ctx context.Context, do func(*localapi.Client) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	c, err := localapi.Dial(ctx, a.Config.Data())
	if err != nil {
		return err
	}
	defer c.Close()
	return do(c)
}

// UseNode takes the results of opening a node. It reports any recovery, calls do and closes n.
func (a *App) UseNode(n *node.Node, err error, do func(*node.Node) error) error {
	if err != nil {
		return err
	}
	if r := n.Recovery; r.Unclean && !a.Quiet {
		a.Log.Warn("the last run did not shut down cleanly; the newest entries of every log and their indexes were checked and are sound",
			"logs", r.Logs, "entries", r.Entries, "checked", r.Checked)
	}
	for _, what := range n.Recovery.Lacks {
		a.Log.Warn("reading what is intact", "but", what)
	}
	if n.Recovery.ReadOnly {
		a.Talk("%s is not writable: it is read as it is.", a.Config.Data())
	}
	for _, what := range n.Recovery.Mended {
		a.Log.Warn("repaired after a crash", "what", what)
	}
	a.warnMayLack(n.RollbackWarning())
	warn := a.qualify(n.Reader)
	err = do(n)
	warn()
	if err := n.NoteDamage(a.Config.Data()); err != nil {
		a.Log.Warn("the warning about a damaged file was not stored", "error", err)
	}
	if closing := n.Close(); err == nil {
		err = closing
	}
	return err
}

// WithBooks calls do with read access to the books of a ledger.
func (a *App) WithBooks(ctx context.Context, s Source, do func(books.Books) error) error {
	return a.WithSource(ctx, s, func(c *localapi.Client) error { return do(remote.Books(c)) }, func(r *records.Reader) error { return do(motions.Books(r, nil)) })
}

// WithElections calls do with read access to the ballots of a ledger. It prefers a running node,
// which has the counts cached.
func (a *App) WithElections(ctx context.Context, s Source, do func(ballots.Elections) error) error {
	return a.WithSource(ctx, s, func(c *localapi.Client) error { return do(remote.Elections(c)) },
		func(r *records.Reader) error {
			var o ballots.ElectionOptions
			if s.In == "" {
				o.Gap = electionapp.UnsignedGap(func() health.RestoreState { return datadir.RestoreStateOf(ctx, a.Config.Data(), r) })
			}
			return do(ballots.NewElections(r, o))
		})
}

// WithAccounts calls do with the data directory's user database.
func (a *App) WithAccounts(do func(*users.Accounts) error) error {
	if err := a.Config.DataError(); err != nil {
		return err
	}
	accounts, err := node.OpenAccounts(a.NodeOptions())
	if err != nil {
		return err
	}
	err = do(accounts)
	return errors.Join(err, accounts.Close())
}
