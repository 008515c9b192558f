package auditcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
)

func newAuditCmd(a *cli.App) *cobra.Command {
	var noSignatures, withRecount bool
	var against, network, genesis string
	cmd := &cobra.Command{
		Use:   "audit [PATH]",
		Short: "Check a ledger from scratch, trusting nothing",
		Long: `Verifies a data directory (by default this node's), an entry file or a readable export, and changes nothing. It
recomputes every hash, signature, link, Merkle root and proof of work, and the indexes of a data directory. If the
parties have changed, it audits every network of the chain and the handovers between them.

The report lists the networks that were covered, and warns if the node knows that it is behind its peers. The exit code
is 4 if anything is damaged or missing.

A copy brings its own genesis document, so it could be a forgery from start to end. Get the network's ID from someone
other than the sender, and pass it with --network. The first network's ID stays valid after approved changes of parties.
For an entry file without handovers, also pass handovers.json with --genesis.

--recount also counts every ballot, meeting and book of the parties, and prints their warnings. The exit code is 4 if a
signed result or an opening balance differs from the recount, or if the proofs contradict a secret ballot's totals.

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
			if against != "" && compare.PeerOf(against) == nil {
				return terminal.UsageError(fmt.Sprintf("--against %q is not the address of a node", against), "want a multiaddr that ends in /p2p/PEERID")
			}
			var want *ledger.Hash
			if network != "" {
				var err error
				if want, err = cli.ParseNetwork(network); err != nil {
					return err
				}
			}
			chain, err := auditChain(path, genesis)
			if err != nil {
				return err
			}
			own, err := expectedNetwork(path, chain, want, genesis != "")
			if err != nil {
				return err
			}
			report, runs, err := auditLedger(cmd.Context(), a, path, own, noSignatures)
			if err != nil {
				return err
			}
			if runs { // the running node reports the result in its status
				if err := health.NewAudits(path).Keep(report); err != nil {
					a.Log.Warn("the result of this audit was not stored", "error", err)
				}
			}
			var recounted *recountReport
			if withRecount {
				if recounted, err = recount(cmd.Context(), a, path, report); err != nil {
					return err
				}
			}
			if err := printReport(a, path, want != nil, chain, report, recounted); err != nil {
				return err
			}
			var differ error
			if against != "" {
				differ = diff(cmd.Context(), a, path, against, listedMissing)
			}
			if err := compare.AuditError(path, report); err != nil && (differ == nil || !compare.CheckedNothing(report)) {
				return err
			}
			return cmp.Or(recounted.err(path), differ)
		},
	}
	cmd.Flags().StringVar(&network, "network", "", "ID that the network must have, or have had before approved changes of its parties")
	cmd.Flags().StringVar(&genesis, "genesis", "", "chain of handovers, or genesis document, that must contain the ledger's network")
	cmd.Flags().StringVar(&against, "against", "", "also compare with the running node at this address")
	cmd.Flags().BoolVar(&noSignatures, "no-signatures", false, "skip signatures, which are most of the work")
	cmd.Flags().BoolVar(&withRecount, "recount", false, "also recount every ballot and book, and compare with the signed results")
	return cmd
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

// expectedNetwork returns the ID that the audited ledger's network must have, or nil if any will do.
// That is want, unless certified handovers connect want with the ledger's own network. If strict is
// set, that network must be in the chain.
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
		return nil, &records.WrongGenesisError{Where: "that of " + path, Is: g.Network(), Want: chain.Last().Network()}
	case want == nil && !strict:
		return nil, nil
	case want == nil || chain.Index(*want) >= 0 && chain.Root(chain.Index(*want)) == chain.Root(own):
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
func auditLedger(ctx context.Context, a *cli.App, path string, network *ledger.Hash, noSignatures bool) (r *audit.Report, runs bool, err error) {
	p := a.Progress("auditing", "entries", 0)
	defer p.Stop()
	r, err = compare.Audit(ctx, path, compare.Auditing{
		Network: network,
		Logger:  a.Log,
		Running: func(ctx context.Context, dir string) (store.Snapshot, error) {
			s, err := runningSnapshot(ctx, a, dir)
			runs = err == nil && s != nil
			return s, err
		},
		Options: audit.Options{
			SkipSignatures: noSignatures,
			Workers:        a.Config.Workers(),
			Progress: func(now audit.Progress) {
				p.Expect(now.Total)
				p.Set(now.Done)
			},
		},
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

// auditResult summarises an audit in one line, without claiming more than was checked.
func auditResult(r *audit.Report) string {
	switch {
	case !r.Clean():
		return problem.Plural(r.FindingsAll, "finding", "findings")
	case compare.CheckedNothing(r):
		return "nothing checked: there are no entries"
	case r.Source == "records":
		return "nothing found: every record is sound, but a readable export does not prove who published it"
	case r.Signatures == 0:
		return "nothing found; signatures were not checked"
	case len(r.Warnings) > 0:
		return "nothing found in this copy, but see the " + problem.Plural(len(r.Warnings), "warning", "warnings") + " above"
	}
	return "nothing found: everything is as it must be"
}

// auditJSON encodes a report and its network's place in the chain as one object. Embedding cannot do
// that, because the report has its own MarshalJSON method.
func auditJSON(r *audit.Report, from cli.Lineage, final *bool, recounted *recountReport) (json.RawMessage, error) {
	head, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	tail, err := json.Marshal(struct {
		cli.Lineage
		Final   *bool          `json:"final,omitempty"`
		Recount *recountReport `json:"recount,omitempty"`
	}{from, final, recounted})
	if err != nil || string(tail) == "{}" {
		return head, err
	}
	return slices.Concat(head[:len(head)-1], []byte(","), tail[1:]), nil
}

func printReport(a *cli.App, path string, networkAsked bool, chain *handover.Chain, r *audit.Report, recounted *recountReport) error {
	var from cli.Lineage
	var final *bool
	if chain != nil {
		from, final = cli.LineageOf(chain, r.Network), isFinal(chain, r)
	}
	if a.JSON() {
		raw, err := auditJSON(r, from, final, recounted)
		if err != nil {
			return err
		}
		return terminal.PrintJSON(a.Stdout, raw)
	}
	return a.Buffered(func(w io.Writer) error {
		rate := float64(r.Entries) / max(r.Duration.Seconds(), 1e-6)
		rows := [][2]string{{"audited", path}, {"source", r.Source}}
		if r.Name != "" {
			rows = append(rows, [2]string{"network", fmt.Sprintf("%s (%s)", r.Name, r.Network)})
			whence := "self-declared; verify it with --network"
			if networkAsked {
				whence = "matches --network"
			}
			rows = append(append(rows, [2]string{"", whence}), from.Rows()...)
		}
		rows = append(rows, coverageRows(r.Networks)...)
		rows = append(rows,
			[2]string{"entries", fmt.Sprint(r.Entries)},
			[2]string{"records", fmt.Sprintf("%d sound", r.Records)},
			[2]string{"signatures", fmt.Sprintf("%d checked", r.Signatures)},
		)
		if r.IndexRows > 0 {
			rows = append(rows, [2]string{"index rows", fmt.Sprintf("%d compared", r.IndexRows)})
		}
		if c := r.Counted; c != nil {
			confirmed := cli.ConfirmedText(c.Events, c.Quorum, c.Cosigners)
			if len(r.Networks) > 1 {
				confirmed = "in the newest network, " + confirmed
			}
			rows = append(rows, [2]string{"confirmed", confirmed})
			for _, alarm := range c.Alarms {
				rows = append(rows, [2]string{"ALARM", alarm.Describe(r.Parties)})
			}
		}
		if len(r.Evidence) > 0 {
			rows = append(rows, [2]string{"disputed", problem.Plural(r.Disputed, "entry", "entries")})
		}
		if r.Digest != nil {
			rows = append(rows, [2]string{"digest", r.Digest.String()})
		}
		if final != nil && *final {
			rows = append(rows, [2]string{"", "this is the final ledger that the successor network names"})
		} else if final != nil {
			rows = append(rows, [2]string{"", "this is NOT the final ledger that the successor network names"})
		}
		rows = append(rows, [2]string{"time", fmt.Sprintf("%v (%.0f entries/s)", r.Duration.Round(time.Millisecond), rate)})
		for _, warning := range r.Warnings {
			rows = append(rows, [2]string{"WARNING", warning.Message})
		}
		if err := terminal.Pairs(w, rows...); err != nil {
			return err
		}
		if err := printDisputes(w, r); err != nil {
			return err
		}
		for _, f := range r.Findings {
			if err := terminal.PrintLine(w, "finding: %v", f); err != nil {
				return err
			}
		}
		if more := r.FindingsAll - uint64(len(r.Findings)); more > 0 {
			if err := terminal.PrintLine(w, "and %d more", more); err != nil {
				return err
			}
		}
		if recounted != nil {
			if err := recounted.print(w); err != nil || recounted.Failures > 0 {
				return err
			}
			if r.Clean() { // the recount may have warnings, so claim no more than this
				return terminal.PrintLine(w, "audit of the entries: %s", auditResult(r))
			}
		}
		return terminal.PrintLine(w, "%s", auditResult(r))
	})
}

// coverageRows lists the networks and handovers that an audit covered.
func coverageRows(networks []audit.Network) (rows [][2]string) {
	switch len(networks) {
	case 0:
		return nil
	case 1:
		return [][2]string{{"covered", "1 network, which has no predecessor"}}
	}

	audited := 0
	for _, n := range networks {
		text := "NOT audited"
		if n.Audited {
			audited++
			text = problem.Plural(n.Entries, "entry", "entries") + ", " + problem.Plural(n.Findings, "finding", "findings")
		}
		rows = append(rows, [2]string{"ledger", strings.TrimSpace(n.ID.Short()+" "+n.Name) + ": " + text})
		if n.Handover != nil {
			rows = append(rows, [2]string{"handover", handoverText(n.Handover)})
		}
	}
	return slices.Insert(rows, 0, [2]string{"covered", fmt.Sprintf("%d of %d networks, oldest first", audited, len(networks))})
}

func handoverText(h *audit.Handover) string {
	text := "NOT signed by a quorum"
	if h.Certified {
		text = fmt.Sprintf("signed by %s (%d needed)", problem.Plural(h.Signed, "party", "parties"), h.Quorum)
	}
	if h.Final {
		return text + "; the ledger matches"
	}
	return text + "; NO matching ledger"
}
