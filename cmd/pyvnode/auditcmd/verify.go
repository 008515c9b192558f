package auditcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/record"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

func newVerifyCmd(a *cli.App) *cobra.Command {
	var genesis, network, content string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Check a ledger receipt offline, without a node",
		Long: `Verifies the ledger receipt in FILE (- for standard input), and prints the record, its place in the ledger and
the signers. It needs only the genesis document, from --genesis, which also accepts an entry file, or from the data
directory. The exit code is 4 if the receipt is invalid.

If the data directory has the receipt's network, the command also looks for the entry in that copy of the ledger. The
exit code is 4 if the copy has only another entry at that place, because its writer has then signed two histories.

The line "existed by" gives a time before which the record existed, unless all the parties that it names lied or had a
slow clock. A receipt from "pyvnode receipt --seen" also shows by when each cosigner's node had the record.

You need not trust the sender, but the genesis document defines the signers, so confirm its network ID independently. If
the parties have changed, give handovers.json instead, unless the receipt is in JSON and so includes the handovers. The
command then verifies every handover, and also prints the first network's ID.

With --network, the receipt must be from that network, or from one that signed handovers link to it. A receipt in JSON,
as the HTTP API returns it, includes the genesis document and the handovers, so it then needs no --genesis.

With --content, the command also checks that a file is the one that "pyvnode file add" notarised with this receipt. The
exit code is 4 if it differs.`,
		Example: `  pyvnode verify gift.receipt --genesis genesis.json
  pyvnode verify delivery.json --network "$NETWORK"
  pyvnode verify scan.pdf.receipt --content scan.pdf --network "$NETWORK"`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("network") {
				id, err := cli.ParseNetwork(network)
				if err != nil {
					return err
				}
				network = id.String()
			}
			if content == "" && cmd.Flags().Changed("content") {
				return terminal.UsageError("--content is empty", "name the file to compare")
			}
			if err := cli.CheckOneStdin(args[0], content); err != nil {
				return err
			}
			return verifyReceipt(cmd.Context(), a, args[0], genesis, network, content)
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis document, chain of handovers or entry file (default: of the data directory)")
	cmd.Flags().StringVar(&network, "network", "", "fingerprint, or a later ID, of the network that you trust")
	cmd.Flags().StringVar(&content, "content", "", "file to compare with the one that the receipt notarises")
	return cmd
}

// verifiedReceipt is the output of "verify".
type verifiedReceipt struct {
	*records.Receipt
	cli.Lineage
	existenceReport
	JSON       json.RawMessage `json:"json,omitempty"` // the record's JSON document, if it has one
	File       *fileReport     `json:"notarised,omitempty"`
	Copy       copyState       `json:"copy,omitempty"` // empty unless the data directory has the receipt's network
	NotChecked []string        `json:"not_checked"`
}

func verifyReceipt(ctx context.Context, a *cli.App, path, genesis, network, contentPath string) error {
	file, chain, err := readWithTrustedChain(a, path, genesis, network)
	if err != nil {
		return err
	}
	receipt, err := checkReceipt(file, chain)
	if err != nil {
		return err
	}
	content, err := record.ParseJSON(receipt.Record)
	if err != nil {
		return err
	}

	result := &verifiedReceipt{
		Receipt:    receipt,
		Lineage:    cli.LineageOf(chain, receipt.Network),
		JSON:       document.Of(receipt.Kind, content.Payload()),
		NotChecked: []string{"whether the record counts, or was later replaced or disputed", cli.UncheckedCopies},

		existenceReport: reportExistence(receipt.Existence),
	}
	if records.HasSightings(receipt.Existence) {
		result.NotChecked = append(result.NotChecked, records.UncheckedSightings)
	}
	if result.File, err = checkFile(a, file, contentPath); err != nil {
		return err
	}
	if result.File != nil && result.File.isPrivate {
		result.JSON = result.File.document
	}
	if result.File != nil {
		result.NotChecked = append(result.NotChecked, notary.UncheckedDelivery)
	}
	if genesis != "" && network == "" {
		result.NotChecked = append(result.NotChecked, cli.UncheckedNetwork)
	}
	contradiction := result.compareWithCopy(ctx, a)

	if a.JSON() {
		return cmp.Or(terminal.PrintJSON(a.Stdout, result), contradiction)
	}
	err = a.Buffered(func(w io.Writer) error { return printReceipt(w, chain.Find(receipt.Network), result) })
	return cmp.Or(err, contradiction)
}

// readWithTrustedChain returns a receipt, and the chain against which to verify it. The receipt's own
// handovers come from its sender, so they count only if they link it to a trusted network ID.
func readWithTrustedChain(a *cli.App, path, genesis, network string) (*client.Receipt, *handover.Chain, error) {
	if network == "" {
		hint := cli.GenesisHint + ", or, for a receipt in JSON, give the network's ID with --network"
		chain, err := a.ReadChainWithHint(genesis, hint)
		if err != nil {
			return nil, nil, err
		}
		r, err := readReceipt(a, path)
		if err != nil {
			return nil, nil, err
		}
		return r, withLaterHandovers(chain, r), nil
	}

	r, err := readReceipt(a, path)
	if err != nil {
		return nil, nil, err
	}
	if genesis != "" || r.Handovers == nil {
		chain, err := a.ReadChain(genesis)
		if err != nil {
			return nil, nil, err
		}
		r.Handovers = chain.Bytes()
	} else if own, err := a.ReadChain(""); err == nil { // The trusted ID may be newer than the receipt.
		if sent, err := handover.ParseChain(r.Handovers); err == nil {
			r.Handovers = sent.Merge(own).Bytes()
		}
	}
	if _, err := client.Verify(r, network); err != nil {
		return nil, nil, err
	}
	chain, err := handover.ParseChain(r.Handovers)
	return r, chain, err
}

// withLaterHandovers extends a trusted chain by the certified handovers in a receipt, if the receipt is from
// after a change of parties that the chain lacks.
func withLaterHandovers(trusted *handover.Chain, r *client.Receipt) *handover.Chain {
	sent, err := handover.ParseChain(r.Handovers)
	if err != nil {
		return trusted
	}
	network := cli.GenesisFor(sent, []byte(r.Text)).Network()
	merged := trusted.Merge(sent)
	if merged.Index(network) > merged.Index(trusted.Last().Network()) {
		return merged
	}
	return trusted
}

func printReceipt(w io.Writer, g *ledger.Genesis, r *verifiedReceipt) error {
	idLabel := "content"
	if r.File != nil {
		idLabel = "content ID" // "content" is the result of the comparison
	}

	rows := [][2]string{
		{"receipt", "holds: " + signedBy(r.Receipt)},
		{"network", g.Name + ", " + r.Network.String()},
		{"header", r.Header.String()},
		{"kind", r.Kind},
		{idLabel, r.ContentID.String()},
		{"place", cli.PlaceText(r.Place.Origin, r.Place.Seq)},
	}
	rows = slices.Insert(rows, 2, r.Rows()...)
	if r.Party != "" {
		rows = append(rows, [2]string{"log of", r.Party})
	}
	rows = append(rows,
		[2]string{"made", terminal.UTCAndLocal(r.Made.Time) + ", as its author claims"},
		[2]string{"stored", terminal.UTCAndLocal(r.Stored.Time)},
	)
	for _, c := range r.Cosigned {
		rows = append(rows, [2]string{"signed by", cli.PartyText(g, c.Origin, false) + ", " + terminal.UTCAndLocal(c.Time.Time)})
	}
	rows = append(rows, records.ExistenceRows(r.Existence)...)
	if r.File != nil {
		rows = append(rows, r.File.rows()...)
	}
	if r.Copy != "" {
		rows = append(rows, [2]string{"your copy", copyTexts[r.Copy]})
	}
	rows = append(rows, cli.NotCheckedRows(r.NotChecked)...)
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}

	content := r.Record
	if r.JSON != nil {
		content = r.JSON
	}
	text, err := cli.PrettyRecord(content)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, text+"\n")
	return err
}
