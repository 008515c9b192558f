package main

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/access/journal"
	"pyvnode/node/ballots"
	"pyvnode/node/localapi"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
)

// ledgerSource selects the ledger that a command reads: the data directory's, or the one given with
// --in, such as an auditor's copy.
type ledgerSource struct{ in, genesis string }

func (s *ledgerSource) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&s.in, "in", "", "read this entry file, after checking it, or this data directory")
	flags.StringVar(&s.genesis, "genesis", "", "with --in: the expected genesis document, or a chain of handovers")
}

// openSource calls there if a node is running on the source. Otherwise it opens the source and
// calls here.
func (a *app) openSource(ctx context.Context, s ledgerSource, there func(*localapi.Client) error, here func(*records.Reader) error) error {
	if s.in == "" && s.genesis != "" {
		return terminal.UsageError("--genesis requires --in", "the ledger of the data directory has its own genesis document")
	}
	options := a.options()
	if s.in != "" {
		info, err := os.Stat(s.in)
		if err != nil {
			return err
		}
		if !info.IsDir() {
			return a.readingFile(ctx, s.in, func(r *records.Reader) error {
				if err := s.check(r.Genesis()); err != nil {
					return err
				}
				return here(r)
			})
		}
		options.Data = s.in
	}
	c, err := localapi.Dial(ctx, options.Data)
	if err == nil {
		defer c.Close()
		g, err := records.OwnGenesis(options.Data)
		if err == nil {
			err = s.check(g)
		}
		if err != nil {
			return err
		}
		defer a.warnIncomplete(a.chainWarnings(ctx, c, options.Data))
		return there(c)
	}
	n, err := node.OpenForReading(ctx, options)
	return a.useNode(n, err, func(n *node.Node) error {
		if err := s.check(n.Genesis()); err != nil {
			return err
		}
		return here(n.Reader)
	})
}

// check returns an error unless g is the document given with --genesis, or a certified successor.
func (s *ledgerSource) check(g *ledger.Genesis) error {
	if s.genesis == "" {
		return nil
	}
	chain, err := records.ReadChain(s.genesis)
	if err != nil {
		return err
	}
	trusted := chain.First
	if own := chainAt(s.in); own != nil {
		chain = chain.Merge(own)
	}
	// An uncertified link proves nothing, so only certified ones may lead from the trusted network to g.
	from := chain.Index(trusted.Network())
	if i := chain.Index(g.Network()); i < from || chain.Root(i) != chain.Root(from) {
		return &records.WrongGenesisError{Where: "what " + s.in + " brings", Is: g.Network(), Want: trusted.Network()}
	}
	return nil
}

// actionFlags holds the flags shared by all commands that write.
type actionFlags struct {
	dryRun  bool
	waiting waitFlags
	then    func(*ballots.Acted) error // optional; called after a successful write
}

func (w *actionFlags) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&w.dryRun, "dry-run", false, "write nothing; show what would be written, and what would change")
	w.waiting.addFlags(flags)
	terminal.AddSettings(flags, terminal.OfWriting)
}

// openForActing calls there if a node is running. Otherwise it opens the ledger for writing and
// calls here.
func (a *app) openForActing(ctx context.Context, there func(*localapi.Client) error, here func(*node.Node, *intake.Writer) error) error {
	c, err := localapi.Dial(ctx, a.cfg.Data())
	if err == nil {
		defer c.Close()
		defer a.warnIncomplete(a.chainWarnings(ctx, c, a.cfg.Data()))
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
func (a *app) openForWriting(ctx context.Context) (*node.Node, error) {
	p := a.Progress("computing this node's proof of work", "hashes", 0)
	defer p.Stop()
	return node.OpenForWriting(ctx, a.options(), func(done uint64, expected float64) {
		p.Expect(uint64(expected))
		p.Set(done)
	})
}

// useWriter is like [app.useNode], with a writer that records the operator's actions in the
// journal.
func (a *app) useWriter(n *node.Node, err error, do func(*node.Node, *intake.Writer) error) error {
	return a.useNode(n, err, func(n *node.Node) error {
		j, err := journal.Open(a.cfg.Data(), nil)
		if err != nil {
			return err
		}
		return do(n, n.Noting(j, byCommand("", "", "")))
	})
}

// reading calls do with the ledger opened read-only.
func (a *app) reading(ctx context.Context, do func(*records.Reader) error) error {
	return a.readingNode(ctx, func(n *node.Node) error { return a.counting(n.Reader, do) })
}

func (a *app) readingNode(ctx context.Context, do func(*node.Node) error) error {
	n, err := node.OpenForReading(ctx, a.options())
	return a.useNode(n, err, do)
}

// readingFile is like [app.reading], but reads an entry file if file is not empty.
func (a *app) readingFile(ctx context.Context, file string, do func(*records.Reader) error) error {
	if file == "" {
		return a.reading(ctx, do)
	}
	p := a.Progress("reading the file", "entries", 0)
	r, err := node.OpenEntries(ctx, file, a.options(), func(now intake.ImportProgress) { p.Set(uint64(now.Entries)) })
	p.Stop()
	if err != nil {
		return err
	}
	err = a.counting(r.Reader, do)
	a.warnIncomplete(node.MissingWarnings(r.Reader))
	if closing := r.Close(); err == nil {
		err = closing
	}
	return err
}

// counting calls do, showing progress if the reader has to compute confirmation states itself.
func (a *app) counting(r *records.Reader, do func(*records.Reader) error) error {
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

// addEntriesFlag adds --file, which reads an entry file instead of the ledger.
func addEntriesFlag(flags *pflag.FlagSet, file *string) {
	flags.StringVar(file, "file", "", "read this entry file, after checking it, instead of the data directory's ledger")
}

// writing calls do with a writer for this node's log, through the running node if there is one.
func (a *app) writing(ctx context.Context, do func(*intake.Writer) error) error {
	n, err := a.openForWriting(ctx)
	if errors.Is(err, durable.ErrLocked) || errors.As(err, new(*problem.NeedsNodeError)) {
		return a.through(ctx, err, func(c *localapi.Client) error {
			defer a.warnIncomplete(a.chainWarnings(ctx, c, a.cfg.Data()))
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

// importer imports entries signed by other nodes.
type importer interface {
	ImportEntries(ctx context.Context, in io.Reader, progress func(intake.ImportProgress)) (intake.EntrySummary, error)
}

// importing calls do with an importer, through the running node if there is one.
func (a *app) importing(ctx context.Context, do func(importer) error) error {
	collectGarbageAt(50) // the machine may have little memory
	n, err := node.OpenForImport(ctx, a.options())
	if errors.Is(err, durable.ErrLocked) {
		return a.through(ctx, err, func(c *localapi.Client) error { return do(c) })
	}
	return a.useNode(n, err, func(n *node.Node) error { return do(n) })
}

// through is like [app.running], but returns the error without if no node is running.
func (a *app) through(ctx context.Context, without error, do func(*localapi.Client) error) error {
	err := a.running(ctx, do)
	if errors.As(err, new(*localapi.NotRunningError)) {
		return without
	}
	return err
}

// running calls do with a client of the node running on the data directory.
func (a *app) running(ctx context.Context, do func(*localapi.Client) error) error {
	c, err := localapi.Dial(ctx, a.cfg.Data())
	if err != nil {
		return err
	}
	defer c.Close()
	return do(c)
}

func (a *app) useNode(n *node.Node, err error, do func(*node.Node) error) error {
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
		a.Talk("%s is not writable: it is read as it is.", a.cfg.Data())
	}
	for _, what := range n.Recovery.Mended {
		a.Log.Warn("repaired after a crash", "what", what)
	}
	err = do(n)
	a.warnIncomplete(node.MissingWarnings(n.Reader)) // afterwards, since an import can complete the chain
	if closing := n.Close(); err == nil {
		err = closing
	}
	return err
}
