package recordcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/frontend/localapi"
)

func newGetCmd(a *cli.App) *cobra.Command {
	var kind, file string
	var packed, dropped bool
	cmd := &cobra.Command{
		Use:   "get REF",
		Short: "Show a record and its place in the ledger",
		Long: `Shows every entry that REF names: a record header (a UUID), a content ID (64 hex digits), or a place (ORIGIN/SEQ).
Headers and content IDs may name records of several kinds, which are different records; choose one with --kind.

All networks of the chain are searched. Logs restart at 0 when the parties change, so ORIGIN/SEQ means the newest network
with such an entry. NETWORK/ORIGIN/SEQ names the network too; 12 digits of its ID are enough.

After a restore or a fork, a place can hold another entry. To be sure of getting the same one, add the start of its hash:
ORIGIN/SEQ@HASH. The command then exits with 5 if the history differs.

The first copy of a record in canonical order is "held", further copies are "duplicate". A header conflict means that
the ledger also has records of the same kind with the same header and different contents; all of them remain valid.

"Vouched" shows how far the network's cosigners vouch for an entry: recorded, backed or confirmed. "Arrived" shows
how the entry reached this node, with its hop count if that is known.

--include-dropped also finds records that this node once held, and that a fork, a change of parties or a rebuild has
dropped. Their status is "dropped".`,
		Example: `  pyvnode get 37e108b0-e613-11f1-aa1b-02fc00000001
  pyvnode get 37e108b0-e613-11f1-aa1b-02fc00000001 --file backup.entries`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ref, err := cli.ParseRef(args[0], kind)
			if err != nil {
				return err
			}
			return a.WithChainReader(cmd.Context(), file, "", func(r *records.Reader) error {
				find := r.Find
				if dropped {
					find = droppedOf(a, r, file).FindAll
				}
				found, err := find(cmd.Context(), ref, kind)
				if err == nil && file == "" {
					err = reveal(cmd.Context(), a, r, found)
				}
				if err != nil {
					return err
				}
				noteKinds(a, ref, kindsOf(found))
				for _, network := range r.Shadowed(cmd.Context(), ref, &found[0]) {
					a.Talk("An earlier network has another entry at this place: %s/%s", network.Short(), ref)
				}
				return a.Buffered(func(w io.Writer) error {
					for i, f := range found {
						parties := partiesOf(cmd.Context(), r, f.Ended)
						if err := printFound(a, w, parties, i, f, packed); err != nil {
							return err
						}
					}
					return nil
				})
			})
		},
	}
	cmd.Flags().StringVar(&kind, "kind", "", "look only among records of this kind")
	cli.AddEntriesFlag(cmd.Flags(), &file)
	cmd.Flags().BoolVar(&packed, "packed", false, "print only the packed text of the original protocol")
	addDroppedFlag(cmd.Flags(), &dropped)
	return cmd
}

// reveal adds the documents of private records. It asks the running node, which has their index open.
func reveal(ctx context.Context, a *cli.App, r *records.Reader, found []records.Found) error {
	if !slices.ContainsFunc(found, func(f records.Found) bool { return f.Private != "" }) {
		return nil
	}
	if node, err := localapi.Dial(ctx, a.Config.Data()); err == nil {
		defer node.Close()
		return follow.RevealFound(ctx, func(ctx context.Context, id ledger.Hash) (follow.Document, error) {
			return localapi.Call(ctx, node, fileops.ReadDocument, id, nil)
		}, found)
	}

	documents := files.OpenDocuments(a.Config.Data(), r, a.Log)
	defer documents.Close()
	return follow.RevealFound(ctx, documents.Document, found)
}

func printFound(a *cli.App, w io.Writer, parties ledger.Parties, i int, f records.Found, packed bool) error {
	if packed {
		if f.Dropped != "" { // the packed form has no room for a mark
			a.PrintWarning(health.Warning{Reason: "dropped-record", Message: f.Header.String() + " is " + records.DroppedText(f.Dropped)})
		}
		if terminal.IsTerminal(a.Stdout) {
			w = terminal.PrintableWriter(w)
		}
		_, err := fmt.Fprintf(w, "%s\n", f.Packed)
		return err
	}
	if a.JSON() {
		return terminal.PrintJSON(w, f)
	}
	if i > 0 {
		if _, err := io.WriteString(w, "\n"); err != nil {
			return err
		}
	}
	status := string(f.Fate)
	if f.Conflict {
		status += ", header-conflict"
	}
	if f.Final && f.Standing != nil && f.Standing.State != records.Confirmed {
		status += ", final"
	}
	if f.Disputed {
		status += ", disputed"
	}
	if f.Dropped != "" {
		status = records.DroppedText(f.Dropped)
	}
	rows := [][2]string{
		{"header", f.Header.String()},
		{"kind", f.Kind},
		{"status", status},
	}
	if !f.Ended.IsZero() {
		rows = append(rows, [2]string{"network", f.Ended.String() + " (before the parties changed)"})
	}
	if f.Party != "" && f.Party != parties.Of(f.Origin) { // It has been renamed.
		rows = append(rows, [2]string{"party", f.Party})
	}
	if f.Key != "" {
		rows = append(rows, [2]string{"key", terminal.Printable(f.Key)})
	}
	for _, id := range f.Replaces {
		rows = append(rows, [2]string{"replaces", id.String()})
	}
	if f.Private != "" {
		rows = append(rows, [2]string{"private", f.Private}, [2]string{"to", cmp.Or(strings.Join(f.To, ", "), "nobody else")})
	}
	if f.Standing != nil {
		rows = append(rows, [2]string{"vouched", f.Standing.String()})
	}
	rows = append(rows, [][2]string{
		{"content", f.ContentID.String()},
		{"place", cli.NamedPlace(parties, f.Origin, f.Seq)},
		{"entry", f.Hash.String()},
		{"height", fmt.Sprint(f.Height)},
		{"made", terminal.UTCAndLocal(f.RecordTime.Time)},
		{"stored", terminal.UTCAndLocal(f.Time.Time)},
		{"arrived", f.ArrivalText()},
	}...)
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	content := f.Record
	if f.JSON != nil {
		content = f.JSON
	}
	text, err := cli.PrettyRecord(content)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, text+"\n")
	return err
}

// partiesOf returns the parties of an earlier network, or the current ones if ended is zero.
func partiesOf(ctx context.Context, r *records.Reader, ended ledger.Hash) ledger.Parties {
	return r.InNetwork(ctx, ended).Genesis().Parties
}

func kindsOf(found []records.Found) []string {
	var kinds []string
	for _, f := range found {
		kinds = append(kinds, f.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// noteKinds prints a note if ref matches distinct records of several kinds.
func noteKinds(a *cli.App, ref records.Reference, kinds []string) {
	if len(kinds) > 1 {
		a.Talk("%s names records of %d kinds, which are different records: %s; --kind shows one of them", ref, len(kinds), strings.Join(kinds, ", "))
	}
}
