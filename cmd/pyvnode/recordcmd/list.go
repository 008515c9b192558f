package recordcmd

import (
	"context"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

func newListCmd(a *cli.App) *cobra.Command {
	var (
		kinds                       kindsFlag
		from, to, by, file, network string
		limit                       int
		reverse, witness, dropped   bool
		hops                        bool
		following                   follower
	)
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List records",
		Long: `Lists records, one per line, including those from before a change of parties. --by sets the order:

  chain    causes before effects; the same on every node with the same records
  time     by the timestamp in each record's header, which its author set
  arrival  as the records reached this node, one kind after another

Write times as 2026-11-22 or 2026-11-22T18:00:00Z. --from is inclusive and --to is exclusive, but a date given to --to
includes that whole day in UTC.

An entry that the cosigners have not confirmed is followed by its state. Witness entries are shown only with --witness.

On a terminal, or with --hops, each line also has the record's hop count: how many transfers between nodes brought it
here. It is 0 for this node's own records, and "?" if it is not known, as after an import. JSON always has "hops".

--include-dropped adds the records that this node once held, and that a fork, a change of parties or a rebuild has
dropped. Each is marked. They come last, unless the order is by time.

--follow prints every confirmed record with its contents, and then waits for new ones. The node must be running; the
command outlasts its restarts, and changes of parties. Each writer's records are in order. The command warns while
the node is out of touch with the others. --cursor now skips the records that exist already.

With --format json, each line has a "cursor". A program that must miss nothing saves it after processing the line, and
passes it to --cursor the next time, on any node. --cursor-file instead saves the progress once a page is printed, so
the output must be a file or a terminal, and not a pipe. Without --follow, both flags print only the records
after the cursor, and do not wait.`,
		Example: `  pyvnode list --kind ballot --by time --from 2026-11-22 --to 2026-11-22
  pyvnode list --by arrival --reverse --limit 10
  pyvnode list --file backup.entries --kind vote
  pyvnode list --follow --kind delivery --cursor now
  pyvnode list --follow --kind delivery --cursor "$SAVED" --format json`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			l := records.Listing{Kind: kinds.String(), Order: records.Order(by), Reverse: reverse, Witness: witness}
			if err := checkListing(&l, from, to, limit); err != nil {
				return err
			}
			if err := following.checkFlags(cmd.Flags()); err != nil {
				return err
			}
			if !cmd.Flags().Changed("hops") {
				hops = terminal.IsTerminal(a.Stdout)
			}
			l.SkipRoutes = !hops && !a.JSON()

			if following.wanted() {
				following.hops = hops
				return following.run(cmd.Context(), a, kinds, limit)
			}
			return a.WithChainReader(cmd.Context(), file, network, func(r *records.Reader) error {
				list := r.List
				if dropped {
					list = droppedOf(a, r, file).ListAll
				}
				return listRecords(cmd.Context(), a, r, list(cmd.Context(), l), limit, hops)
			})
		},
	}
	flags := cmd.Flags()
	flags.Var(&kinds, "kind", "only records of this kind; with --follow or a cursor, repeat for more")
	flags.StringVar(&from, "from", "", "only records made at this time or later")
	flags.StringVar(&to, "to", "", "only records made before this time")
	flags.StringVar(&by, "by", string(records.ByChain), "order: chain, time or arrival")
	flags.IntVar(&limit, "limit", 0, "list at most this many; 0 means all")
	cli.AddEntriesFlag(flags, &file)
	cli.AddNetworkFlag(cmd, &network)
	flags.BoolVar(&witness, "witness", false, "include witness entries, which only say that a node has seen others")
	flags.BoolVar(&reverse, "reverse", false, "newest first within each kind; only with --by arrival")
	flags.BoolVar(&hops, "hops", false, "show hop counts (default: only on a terminal)")
	addDroppedFlag(flags, &dropped)
	following.addFlags(flags)
	return cmd
}

// kindsFlag collects each --kind. A plain list uses only the last one.
type kindsFlag []string

func (k *kindsFlag) Type() string { return "string" }

func (k *kindsFlag) Set(kind string) error {
	// An empty kind selects all kinds.
	if kind == "" {
		*k = nil
	} else {
		*k = append(*k, kind)
	}
	return nil
}

func (k *kindsFlag) String() string {
	if len(*k) == 0 {
		return ""
	}
	return (*k)[len(*k)-1]
}

// listRecords prints up to limit records, or all if it is 0. A row has no room for its party's name,
// so the names follow on standard error.
func listRecords(ctx context.Context, a *cli.App, r *records.Reader, all iter.Seq2[records.Listed, error], limit int, hops bool) error {
	named := ledger.Parties{}
	err := a.Buffered(func(w io.Writer) error {
		count := 0
		for e, err := range all {
			if err != nil {
				return err
			}
			if err := printListed(a, w, count, e, hops); err != nil {
				return err
			}
			if name := partiesOf(ctx, r, e.Ended)[e.Origin]; name != "" {
				named[e.Origin] = name
			}
			if count++; count == limit {
				break
			}
		}
		if count == 0 && !a.JSON() {
			return terminal.PrintLine(w, "none")
		}
		return nil
	})
	if err != nil || a.JSON() {
		return err
	}

	for _, o := range slices.SortedFunc(maps.Keys(named), ledger.Origin.Compare) {
		a.Talk("%s is %s", o.Short(), cli.Party(named, o))
	}
	return nil
}

func checkListing(l *records.Listing, from, to string, limit int) error {
	if l.Kind != "" {
		if err := ledger.CheckKind(l.Kind); err != nil {
			return terminal.UsageError("--kind: "+err.Error(), "")
		}
	}
	switch l.Order {
	case records.ByChain, records.ByTime, records.ByArrival:
	default:
		return terminal.UsageError(fmt.Sprintf("--by %q is not an order: want chain, time or arrival", l.Order), "")
	}
	if l.Reverse && l.Order != records.ByArrival {
		return terminal.UsageError("--reverse requires --by arrival", "")
	}
	if limit < 0 {
		return terminal.UsageError(fmt.Sprintf("--limit is %d; want 0 or more", limit), "")
	}
	var err error
	if from != "" {
		if l.From, err = problem.ParseMoment(from, false); err != nil {
			return terminal.UsageError("--from: "+err.Error(), "")
		}
	}
	if to != "" {
		if l.To, err = problem.ParseMoment(to, true); err != nil {
			return terminal.UsageError("--to: "+err.Error(), "")
		}
	}
	if from != "" && to != "" && l.To.Before(l.From) {
		return terminal.UsageError(fmt.Sprintf("--from %s is after --to %s", from, to), "")
	}
	return nil
}

func hopsText(hops uint32, known bool) string {
	if !known {
		return "?"
	}
	return fmt.Sprint(hops)
}

func printListed(a *cli.App, w io.Writer, i int, e records.Listed, hops bool) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}

	widths := []int{19, 36, 8, 0}
	heads := []string{"MADE (UTC)", "HEADER", "ORIGIN", "KIND"}
	cells := []string{terminal.ShortUTC(e.RecordTime.Time), e.Header.String(), e.Origin.Short(), e.Kind}
	if hops {
		// The column goes before the kind, whose width is not fixed.
		const at = 3
		widths = slices.Insert(widths, at, 4)
		heads = slices.Insert(heads, at, "HOPS")
		cells = slices.Insert(cells, at, hopsText(e.Hops, e.HopsKnown))
	}
	if i == 0 {
		if err := terminal.Columns(w, widths, heads...); err != nil {
			return err
		}
	}
	if err := terminal.Columns(w, widths, cells...); err != nil {
		return err
	}
	if e.Dropped != "" {
		return terminal.Indented(w, records.DroppedText(e.Dropped))
	}

	var notes []string
	if e.Disputed {
		notes = append(notes, "disputed")
	}
	if showsStanding(&e) {
		notes = append(notes, e.Standing.String())
	}
	if len(notes) == 0 {
		return nil
	}
	return terminal.Indented(w, strings.Join(notes, "; "))
}

// showsStanding reports whether a list says how far the cosigners vouch for an entry. It does so for
// a disputed entry, and for an unconfirmed one unless that is a witness entry.
func showsStanding(e *records.Listed) bool {
	if e.Standing == nil {
		return false
	}
	unconfirmedRecord := e.Standing.State != records.Confirmed && e.Kind != ledger.KindWitness
	return e.Disputed || unconfirmedRecord
}
