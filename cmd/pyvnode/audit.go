package main

import (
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

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
)

func newAuditCmd(a *app) *cobra.Command {
	var noSignatures bool
	var against, network, genesis string
	cmd := &cobra.Command{
		Use:   "audit [PATH]",
		Short: "Check a ledger from scratch, trusting nothing",
		Long: `Checks every entry of a data directory (by default this node's), an entry file or a readable export from its bytes:
format, hashes, signatures, links, Merkle roots, heights and citations, and the hash, proof of work and link of each
record. In a data directory it also checks every index. It changes nothing. A running node keeps the result, and
"pyvnode status" warns if it is bad or old.

Every finding is printed, and the exit code is 4 if there is one. Signatures are most of the work; --no-signatures skips
them. --against also compares the ledger with that of a running node, as "pyvnode diff" does; the exit code is 5 if
nothing is wrong here but the two differ.

The genesis document says who may write, and an entry file or a directory brings its own. As an auditor, get the
network's hash from somebody other than the sender of the file, and give it with --network: any other document is
refused. Without it, the audit uses the network that the file names, and says so.

If the parties have changed, --network also accepts the ID of the first network. A data directory has the chain of
handovers that proves the connection; for an entry file, give handovers.json with --genesis. For the ledger of an earlier
network, the audit also says whether it is the final one that the successor names.

If a node is running, the audit reads a snapshot of its entries and indexes, not the files that store them.`,
		Example: `  pyvnode audit
  pyvnode audit backup.entries --network dcd60b6d335c759f...
  pyvnode audit --against /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := a.cfg.Data()
			if len(args) == 1 {
				path = args[0]
			}
			if against != "" && compare.PeerOf(against) == nil {
				return terminal.UsageError(fmt.Sprintf("--against %q is not the address of a node", against), "want a multiaddr that ends in /p2p/PEERID")
			}
			var want *ledger.Hash
			if network != "" {
				var err error
				if want, err = parseNetwork(network); err != nil {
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
			report, runs, err := a.audit(cmd.Context(), path, own, noSignatures)
			if err != nil {
				return err
			}
			if runs { // the running node reports the result in its status
				if err := health.NewAudits(path).Keep(report); err != nil {
					a.Log.Warn("the result of this audit was not stored", "error", err)
				}
			}
			if err := a.printReport(path, want != nil, chain, report); err != nil {
				return err
			}
			var differ error
			if against != "" {
				differ = a.diff(cmd.Context(), path, against, listedMissing)
			}
			if err := compare.AuditError(path, report); err != nil && (differ == nil || !compare.CheckedNothing(report)) {
				return err
			}
			return differ
		},
	}
	cmd.Flags().StringVar(&network, "network", "", "ID that the network must have, or have had before approved changes of its parties")
	cmd.Flags().StringVar(&genesis, "genesis", "", "chain of handovers, or genesis document, that must contain the ledger's network")
	cmd.Flags().StringVar(&against, "against", "", "also compare with the running node at this address")
	cmd.Flags().BoolVar(&noSignatures, "no-signatures", false, "skip signatures")
	return cmd
}

// auditChain returns the chain of handovers in the file genesis or else in the directory path. It
// returns nil if there is none.
func auditChain(path, genesis string) (*handover.Chain, error) {
	if genesis != "" {
		return records.ReadChain(genesis)
	}
	chain, _ := node.ReadChain(path) // the audit reports a damaged or missing genesis document
	return chain, nil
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

// parseNetwork parses the value of --network.
func parseNetwork(text string) (*ledger.Hash, error) {
	hash, err := ledger.ParseHash(strings.ToLower(text))
	if err != nil {
		return nil, terminal.UsageError("--network: "+err.Error(), "\"pyvnode network show\" prints it on every node of the network")
	}
	return &hash, nil
}

// audit audits the ledger at path. runs reports whether it audited a running node's snapshot.
func (a *app) audit(ctx context.Context, path string, network *ledger.Hash, noSignatures bool) (r *audit.Report, runs bool, err error) {
	p := a.Progress("auditing", "entries", 0)
	defer p.Stop()
	r, err = compare.Audit(ctx, path, compare.Auditing{
		Network: network,
		Logger:  a.Log,
		Running: func(ctx context.Context, dir string) (store.Snapshot, error) {
			s, err := a.runningSnapshot(ctx, dir)
			runs = err == nil && s != nil
			return s, err
		},
		Options: audit.Options{
			SkipSignatures: noSignatures,
			Workers:        a.cfg.Workers(),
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
	case path == a.cfg.Data() && errors.Is(err, fs.ErrNotExist):
		return nil, false, records.MissingLedger(path, err)
	}
	return r, runs, err
}

// runningSnapshot returns a snapshot from the node running on dir, or nil if there is none.
func (a *app) runningSnapshot(ctx context.Context, dir string) (store.Snapshot, error) {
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
	}
	return "nothing found: everything is as it must be"
}

// auditJSON encodes a report and its network's place in the chain as one object. Embedding cannot do
// that, because the report has its own MarshalJSON method.
func auditJSON(r *audit.Report, from lineage, final *bool) (json.RawMessage, error) {
	head, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	tail, err := json.Marshal(struct {
		lineage
		Final *bool `json:"final,omitempty"`
	}{from, final})
	if err != nil || string(tail) == "{}" {
		return head, err
	}
	return slices.Concat(head[:len(head)-1], []byte(","), tail[1:]), nil
}

func (a *app) printReport(path string, networkAsked bool, chain *handover.Chain, r *audit.Report) error {
	var from lineage
	var final *bool
	if chain != nil {
		from, final = lineageOf(chain, r.Network), isFinal(chain, r)
	}
	if a.JSON() {
		raw, err := auditJSON(r, from, final)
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
			rows = append(append(rows, [2]string{"", whence}), from.rows()...)
		}
		rows = append(rows,
			[2]string{"entries", fmt.Sprint(r.Entries)},
			[2]string{"records", fmt.Sprintf("%d sound", r.Records)},
			[2]string{"signatures", fmt.Sprintf("%d checked", r.Signatures)},
		)
		if r.IndexRows > 0 {
			rows = append(rows, [2]string{"index rows", fmt.Sprintf("%d compared", r.IndexRows)})
		}
		if c := r.Counted; c != nil {
			rows = append(rows, [2]string{"confirmed", confirmedText(c.Events, c.Quorum, c.Cosigners)})
			for _, alarm := range c.Alarms {
				rows = append(rows, [2]string{"ALARM", fmt.Sprintf("two branches of the log of %s are both backed, by %s: more cosigners lied than the network withstands",
					r.Parties.Of(alarm.Origin), r.Parties.List(alarm.Cosigners))})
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
		return terminal.PrintLine(w, "%s", auditResult(r))
	})
}
