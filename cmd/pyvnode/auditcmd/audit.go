package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
	"pyvnode/node/frontend/localapi"
)

type auditFlags struct {
	network      string
	genesis      string
	against      string
	noSignatures bool
	recount      bool

	// Only "check" sets these.
	keepBaseline bool // save the audit, so that a later one can continue it
	// fullEvery is the greatest age of a full audit that may be continued. If it is 0, every audit
	// is a full one.
	fullEvery time.Duration
}

func newAuditCmd(a *cli.App) *cobra.Command {
	var f auditFlags
	cmd := &cobra.Command{
		Use:   "audit [PATH]",
		Short: "Check a ledger from scratch, trusting nothing",
		Long: `Verifies a data directory (by default this node's), an entry file or a readable export, and changes no ledger. It
recomputes every hash, signature, link, Merkle root and proof of work, and the indexes of a data directory. If the
parties have changed, it audits every network of the chain and the handovers between them.

The report lists what was and was not checked, and ends with the verdict. The exit code is 4 if the copy is damaged, if a
party of the current network signed two histories (a fork), or if confirmed entries of any network contradict each
other, as after a sole writer's fork. Other forks are warnings. "pyvnode evidence acknowledge" ends the alert about a
fork that you have looked into. The exit code is 6 if the node has yet to get the final ledger of an earlier network.

A copy brings its own genesis document, so it could be a forgery from start to end. Get the network's ID from someone
other than the sender, and pass it with --network. The first network's ID stays valid after approved changes of parties.
For an entry file without handovers, also pass handovers.json with --genesis.

--recount also counts every ballot, meeting and book of the parties, and prints their totals. The exit code is 4 if a
signed result or an opening balance differs from the recount, or if the proofs contradict a secret ballot's totals.
It is also 4 if a party's ballot or book has rules that this release does not know; the others are still counted.

--against also compares the current network with a running node, like "pyvnode diff". The exit code is 5 if they differ.

While a node runs, the audit reads a snapshot of the current ledger instead of its files, and "pyvnode status" reports
the result.`,
		Example: `  pyvnode audit
  pyvnode audit --recount
  pyvnode audit backup.entries --network dcd60b6d335c759f...
  pyvnode audit --against /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := a.Config.Data()
			if len(args) == 1 {
				path = args[0]
			} else if err := a.Config.DataError(); err != nil {
				return err
			}
			return runAudit(cmd.Context(), a, path, f)
		},
	}
	cmd.Flags().StringVar(&f.network, "network", "", "ID that the network must have, or have had before approved changes of its parties")
	cmd.Flags().StringVar(&f.genesis, "genesis", "", "chain of handovers, or genesis document, that must contain the ledger's network")
	cmd.Flags().StringVar(&f.against, "against", "", "also compare with the running node at this address")
	cmd.Flags().BoolVar(&f.noSignatures, "no-signatures", false, "skip signatures, which are most of the work")
	cmd.Flags().BoolVar(&f.recount, "recount", false, "also recount every ballot and book, and compare with the signed results")
	return cmd
}

// runAudit checks the ledger at path, prints the result, and returns an error unless it passed.
func runAudit(ctx context.Context, a *cli.App, path string, f auditFlags) error {
	if f.against != "" && compare.PeerOf(f.against) == nil {
		return terminal.UsageError(fmt.Sprintf("--against %q is not the address of a node", f.against),
			"want a multiaddr that ends in /p2p/PEERID")
	}
	res, err := checkLedger(ctx, a, path, f)
	if err != nil {
		return err
	}

	if err := res.print(a); err != nil {
		return err
	}

	var differ error
	if f.against != "" {
		differ = diff(ctx, a, path, f.against, listedMissing)
	}
	// An empty ledger is better explained by its difference from the other copy.
	if differ != nil && res.Verdict.Outcome == health.OutcomeEmpty {
		return differ
	}
	return cmp.Or(compare.VerdictError(path, res.Verdict), differ)
}

// checkLedger audits the ledger at path, recounts it if asked to, and judges it.
func checkLedger(ctx context.Context, a *cli.App, path string, f auditFlags) (res *auditResult, err error) {
	var want *ledger.Hash
	if f.network != "" {
		if want, err = cli.ParseNetwork(f.network); err != nil {
			return nil, err
		}
	}
	chain, err := auditChain(path, f.genesis)
	if err != nil {
		return nil, err
	}
	network, err := expectedNetwork(path, chain, want, f.genesis != "")
	if err != nil {
		return nil, err
	}

	began := time.Now()
	var runs bool
	run := func(since *audit.Baseline) (r *audit.Report, err error) {
		r, runs, err = auditLedger(ctx, a, path, network, audit.Options{SkipSignatures: f.noSignatures, Since: since})
		return r, err
	}
	var report *audit.Report
	if f.keepBaseline {
		report, err = auditWithBaseline(ctx, a, f.fullEvery, run)
	} else {
		report, err = run(nil)
	}
	if err != nil {
		return nil, err
	}

	own := runs || durable.SameFile(path, a.Config.Data())
	if own && report.Incremental == nil {
		if err := keepResult(path, report, began, runs || f.keepBaseline); err != nil {
			a.Log.Warn("the result of this audit was not stored", "error", err)
		}
	}

	res = &auditResult{path: path, knownNetwork: want != nil, report: report}
	if chain != nil {
		res.Lineage = cli.LineageOf(chain, report.Network)
		res.Final = isFinal(chain, report)
	}
	if f.recount {
		if res.Recount, err = recountLedger(ctx, a, path, report); err != nil {
			return nil, err
		}
	}

	res.checks = health.Checks{
		Report:       report,
		KnownNetwork: network != nil,
		Compared:     f.against != "",
		Recount:      res.Recount.Summary(),
	}
	res.judge(a)
	return res, nil
}

// keepResult stores an audit's result for "status", "doctor" and the console. Unless always is set,
// the result is stored only if this audit found damage, or if it replaces a result that did.
func keepResult(data string, r *audit.Report, began time.Time, always bool) error {
	audits := health.NewAudits(data)
	if always || !r.Clean() || health.DamageWarnings(audits) != nil {
		if err := audits.Keep(r); err != nil {
			return err
		}
	}
	return health.ClearDamage(data, r, began)
}

// judge sets the verdict. It uses the acknowledgements in the user's own data directory, because those in
// an audited directory could be the work of the party that forked.
func (res *auditResult) judge(a *cli.App) {
	recounted := res.checks.Recount
	needed := len(res.report.Forks) > 0 || (recounted != nil && len(recounted.Uncounted)+len(recounted.Warnings) > 0)
	if needed && a.Config.DataError() == nil {
		var err error
		if res.checks.Acknowledged, err = health.ReadAcknowledgements(a.Config.Data()); err != nil {
			a.Log.Warn("no evidence counts as acknowledged", "error", err)
		}
	}
	res.Verdict = health.Judge(res.checks)
}

// auditChain returns the chain of handovers at path, or nil if there is none. If genesis names a file,
// it returns that file's chain, extended by the certified handovers at path.
func auditChain(path, genesis string) (*handover.Chain, error) {
	own := cli.ChainAt(path)
	if genesis == "" {
		return own, nil
	}
	given, err := records.ReadChain(genesis)
	if err == nil && own != nil && given.Index(own.Last().Network()) < 0 {
		given = given.Merge(own)
	}
	return given, err
}

// expectedNetwork returns the ID that the audited ledger's network must have, or nil if any will
// do. The result is want, unless certified handovers connect want with the ledger's own network. If
// strict is set, the ledger's network must be in the chain.
func expectedNetwork(path string, chain *handover.Chain, want *ledger.Hash, strict bool) (*ledger.Hash, error) {
	if chain == nil {
		return want, nil
	}
	g, err := records.OwnGenesis(path)
	if err != nil {
		g, err = records.ReadGenesis(path)
	}
	if err != nil {
		if strict {
			return new(chain.Last().Network()), nil // the audit explains what is wrong with path
		}
		return want, nil
	}
	own := chain.Index(g.Network())
	switch {
	case own < 0:
		return nil, &records.WrongGenesisError{Where: "the document in " + path, Is: g.Network(), Want: chain.Last().Network()}
	case want == nil && !strict:
		return nil, nil
	case want == nil || (chain.Index(*want) >= 0 && chain.Root(chain.Index(*want)) == chain.Root(own)):
		return new(g.Network()), nil
	}
	return want, nil
}

// isFinal reports whether the audited ledger is the one that its successor in the chain names. It
// returns nil if there is no successor.
func isFinal(chain *handover.Chain, r *audit.Report) *bool {
	i := chain.Index(r.Network)
	if i < 0 || i == len(chain.Links) || r.Digest == nil {
		return nil
	}
	return new(chain.At(i+1).Predecessor.Digest == *r.Digest)
}

// auditLedger audits the ledger at path. runs reports whether it audited a running node's snapshot.
func auditLedger(ctx context.Context, a *cli.App, path string, network *ledger.Hash, o audit.Options) (r *audit.Report, runs bool, err error) {
	p := a.Progress("auditing", "entries", 0)
	defer p.Stop()
	o.Workers = a.Config.Workers()
	o.Progress = func(now audit.Progress) {
		p.Expect(now.Total)
		p.Set(now.Done)
	}

	r, err = compare.Audit(ctx, path, compare.Auditing{
		Network: network,
		Logger:  a.Log,
		Running: func(ctx context.Context, dir string) (store.Snapshot, error) {
			s, err := runningSnapshot(ctx, a, dir)
			runs = err == nil && s != nil
			return s, err
		},
		Options: o,
	})
	switch {
	case errors.Is(err, compare.ErrNoNetwork):
		return nil, false, terminal.UsageError(fmt.Sprintf("--network cannot be used with %s, which does not name its network", path),
			"an entry file does: pyvnode export --raw")
	case path == a.Config.Data() && errors.Is(err, fs.ErrNotExist):
		return nil, false, records.MissingLedger(path, err)
	}
	return r, runs, err
}

// runningSnapshot returns a snapshot from the node running on dir, or nil if there is none.
func runningSnapshot(ctx context.Context, a *cli.App, dir string) (store.Snapshot, error) {
	c, err := localapi.Dial(ctx, dir)
	if err != nil {
		return nil, nil
	}
	defer c.Close()
	snapshot, err := c.Snapshot(ctx)
	if err == nil {
		a.Talk("A node runs on %s: auditing a snapshot of its entries. Stop the node to audit its files.", dir)
	}
	return snapshot, err
}
