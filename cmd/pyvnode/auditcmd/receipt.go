package auditcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web/public"
)

func newReceiptCmd(a *cli.App) *cobra.Command {
	var kind string
	var seen bool
	var out receiptOutput
	cmd := &cobra.Command{
		Use:   "receipt REF",
		Short: "Write a ledger receipt, which proves a record is in the ledger",
		Long: `Writes a ledger receipt for the record named by REF; see "pyvnode get". A receipt is a few kilobytes of text
with the record, its signed header and enough cosigners' signatures to prove that it is in the ledger. Anyone with the
genesis document can check it offline with "pyvnode verify", even years later, without trusting the sender.

The record must be confirmed, and the node must be running. Any node can give the receipt, also while the record's
writer is offline. If the writer left before it had collected the signatures, there is none. "pyvnode export --raw" then
writes the whole ledger, with which anyone can verify the record.

A receipt also proves by when the record existed, using the times at which the cosigners signed. Those can be much later
than the record. With --seen, the receipt adds each cosigner's earliest signed sighting of the record that the node finds,
which usually proves the original day even years later. Such a receipt is JSON, as the HTTP API returns it. The command
warns about each cosigner of which it finds no sighting.

The receipt of a private record always has the sightings, and has the whole document if this party may read it. Give it
only to people who may read that too.

In a private network, a receipt must not reveal other records, so a sighting can be missing or late, but never early.
If the time matters, fetch a receipt soon after the record is confirmed, and keep it.`,
		Example: `  pyvnode receipt 37e108b0-e613-11f1-aa1b-02fc00000001 --output gift.receipt
  pyvnode verify gift.receipt
  pyvnode receipt 37e108b0-e613-11f1-aa1b-02fc00000001 --seen --output bid.json`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ref, err := cli.ParseRef(args[0], kind)
			if err != nil {
				return err
			}
			return makeReceipt(a, cmd, receiptRequest{ref: ref, kind: kind, findSightings: seen}, &out)
		},
	}
	cmd.Flags().StringVar(&kind, "kind", "", "look only among records of this kind")
	cmd.Flags().BoolVar(&seen, "seen", false, "add the cosigners' signed sightings of the record, and write JSON")
	out.addFlags(cmd)
	cmd.AddCommand(newReceiptRefreshCmd(a), newReceiptPageCmd(a))
	return cmd
}

func newReceiptRefreshCmd(a *cli.App) *cobra.Command {
	var out receiptOutput
	cmd := &cobra.Command{
		Use:   "refresh FILE",
		Short: "Renew a receipt with the newest signatures",
		Long: `Checks the ledger receipt in FILE (- for standard input) and writes a new one for the same record. Its signatures cover
everything in the log that is confirmed by now. If the log now has another entry in that place, as it can after a restore
or a fork, the command writes nothing and exits with 5. Keep the old receipt: it proves the lost record.

Newer signatures carry later times, so keep the old receipt in any case: it may prove that the record existed earlier.
If --output replaces such a receipt, the command first copies it to a file whose name ends in that time.
The sightings of a receipt from "pyvnode receipt --seen" are copied into the new one, which is then JSON. A JSON receipt
that --output replaces in place also stays JSON, so that it keeps its handovers. Any other receipt is written as text.
The receipt of a file keeps its header line, and so stays JSON too.`,
		Example: `  pyvnode receipt refresh gift.receipt --output gift-2030.receipt`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			chain, err := a.ReadChain("")
			if err != nil {
				return err
			}
			file, err := readReceipt(a, args[0])
			if err != nil {
				return err
			}
			old, err := checkReceipt(file, chain)
			if err != nil {
				return err
			}

			if _, err := checkFile(a, file, ""); err != nil {
				return err
			}

			inPlace := out.replaces(args[0]) || (args[0] == "-" && out.holds(a, file))
			if inPlace && out.force {
				out.replaced = old
			}

			req := receiptRequest{
				network:       old.Network,
				ref:           records.PinnedRef(old.Place),
				keptSightings: file.Seen,
				kept:          client.Receipt{File: file.File, Content: file.Content},
				keepHandovers: file.Handovers != nil && inPlace,
			}
			err = makeReceipt(a, cmd, req, &out)
			if errors.Is(err, store.ErrNotFound) {
				return fmt.Errorf("the receipt is valid, but this node cannot renew it. Its history differs, or it has not synced yet: %w", err)
			}
			if err == nil && !a.JSON() && !inPlace {
				a.Talk("keep the old receipt too: its signatures may prove that the record existed earlier")
			}
			return err
		},
	}
	out.addFlags(cmd)
	return cmd
}

func newReceiptPageCmd(a *cli.App) *cobra.Command {
	var out receiptOutput
	var recountPage bool
	cmd := &cobra.Command{
		Use:   "page",
		Short: "Write the page that checks receipts in a browser",
		Long: `Writes verify.html, a single file that checks ledger receipts offline in any browser. Distribute it with
receipts and the genesis document; the public pages offer it too. Each version of pyvnode always writes the same file,
and "pyvnode version" prints its SHA-256.

With --recount, it writes recount.html instead. That page audits and recounts an entry file, and looks for receipts in it.
A program from a plain "go build" or "go install" lacks it.`,
		Example: `  pyvnode receipt page --output verify.html
  pyvnode receipt page --recount --output recount.html`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(*cobra.Command, []string) error {
			if !recountPage {
				return a.WriteDocument(out.file, out.force, public.Verifier())
			}
			if public.RecountPage == "" {
				return problem.Refuse(problem.ClassFailure, "not-built", public.RecountPageHint, "this program was built without the recount page")
			}
			return a.WriteDocument(out.file, out.force, []byte(public.RecountPage))
		},
	}
	cmd.Flags().BoolVar(&recountPage, "recount", false, "write the page that recounts a whole ledger")
	out.addFlags(cmd)
	return cmd
}

// receiptOutput holds the output flags of the receipt commands.
type receiptOutput struct {
	file  string
	force bool
	print bool

	replaced *records.Receipt // the receipt that file holds now, if it is being renewed in place
	private  bool             // the receipt has the name and the salt of a notarised file, or a private document
}

func (o *receiptOutput) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&o.file, "output", "o", "", "file to write (default: standard output)")
	cmd.Flags().BoolVar(&o.force, "force", false, "replace an existing file")
	cmd.Flags().BoolVar(&o.print, "print", false, "write a page to print (HTML), with the record, a QR code to look it up, and the receipt")
}

// replaces reports whether the output file is the existing file at path.
func (o *receiptOutput) replaces(path string) bool {
	input, err := os.Stat(path)
	if err != nil {
		return false
	}
	output, err := os.Stat(o.file)
	return err == nil && os.SameFile(input, output)
}

// holds reports whether the output file has a receipt already.
func (o *receiptOutput) holds(a *cli.App, receipt *client.Receipt) bool {
	if info, err := os.Stat(o.file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	held, err := readReceipt(a, o.file)
	return err == nil && held.Text == receipt.Text
}

// receiptRequest says which receipt to make.
type receiptRequest struct {
	network ledger.Hash // in which the search starts; zero for the current one
	ref     records.Reference
	kind    string

	findSightings bool
	keptSightings json.RawMessage // of the receipt that is being renewed
	kept          client.Receipt  // the File and the Content of that receipt
	keepHandovers bool            // write JSON even without sightings
}

// makeReceipt asks the running node to collect the cosignatures, and writes the receipt.
func makeReceipt(a *cli.App, cmd *cobra.Command, req receiptRequest, out *receiptOutput) error {
	ctx := cmd.Context()
	return a.WithClient(ctx, func(c *localapi.Client) error {
		return a.WithFileReader(ctx, "", func(r *records.Reader) error {
			receipt, seen, err := findReceipt(ctx, c, r.InNetwork(ctx, req.network), req)
			if err != nil {
				return err
			}
			file := req.kept
			file.Seen = seen
			if receipt.IsPrivate && req.network.IsZero() { // A renewed receipt has what the old one had.
				if err := attachDocument(ctx, a, c, receipt, &file); err != nil {
					return err
				}
			}
			out.private = file.File != ""
			if out.private && out.print {
				return terminal.UsageError("a printed receipt cannot prove a private record's document", "leave --print out")
			}

			isJSON := seen != nil || req.keepHandovers || file.File != ""
			if isJSON {
				if receipt, err = asJSONReceipt(a, receipt, &file); err != nil {
					return err
				}
			}
			if req.findSightings {
				a.WarnOfMissingSightings(receipt.Existence)
			}
			return out.write(ctx, a, c, receipt, isJSON)
		})
	})
}

// findReceipt returns a record's receipt, and the sightings that go with it. A new receipt of a private
// record always has them, as a file's does, because it is kept to prove the document's date.
func findReceipt(
	ctx context.Context, c *localapi.Client, r *records.Reader, req receiptRequest,
) (receipt *records.Receipt, seen json.RawMessage, err error) {
	receiptsIn := localapi.ReceiptsIn
	if req.findSightings {
		receiptsIn = localapi.EarliestReceiptsIn
	}
	receipt, err = r.FindReceipt(ctx, req.ref, req.kind, func(ended ledger.Hash) records.Receipts {
		return receiptsIn(c, cmp.Or(ended, r.Genesis().Network())) // r may be the last copy of an earlier network.
	})
	switch {
	case err != nil:
		return nil, nil, err
	case req.findSightings:
		place := ledgerapi.SightingsRequest{Network: receipt.Network, Place: receipt.Place}
		seen, err = localapi.Call(ctx, c, operations.GetSightings, place, nil)
		return receipt, seen, err
	case receipt.IsPrivate && req.network.IsZero():
		req.findSightings = true
		return findReceipt(ctx, c, r, req)
	}
	return receipt, req.keptSightings, nil
}

// attachDocument adds the document of a private record to the file of its receipt, if this party may read it.
func attachDocument(ctx context.Context, a *cli.App, c *localapi.Client, receipt *records.Receipt, file *client.Receipt) error {
	doc, err := localapi.Call(ctx, c, fileops.ReadDocument, ledger.Hash(receipt.ContentID), nil)
	if err == nil {
		err = ledgerapi.Attach(file, doc)
	}
	if err == nil && file.Content == "" {
		a.Talk("The receipt does not have the private record's document, which is %s.", doc.State)
	}
	return err
}

// asJSONReceipt verifies a receipt with its sightings, if any. The result's Text is the JSON receipt
// that the HTTP API returns, because the text form has no place for sightings, handovers or a
// file's header line.
func asJSONReceipt(a *cli.App, receipt *records.Receipt, file *client.Receipt) (*records.Receipt, error) {
	chain, err := a.ReadChain("")
	if err != nil {
		return nil, err
	}
	file.Text = receipt.Text
	file.Handovers = chain.Bytes()
	checked, err := checkReceipt(file, chain)
	if err != nil {
		return nil, err
	}

	raw, err := json.Marshal(file)
	if err != nil {
		return nil, fmt.Errorf("encode the receipt: %w", err)
	}
	checked.Text = string(raw) + "\n"
	return checked, nil
}

// write writes a receipt as the flags say. isJSON reports whether its text is JSON already.
func (o *receiptOutput) write(ctx context.Context, a *cli.App, c *localapi.Client, receipt *records.Receipt, isJSON bool) error {
	tracker, err := trackerOf(ctx, remote.Elections(c), receipt)
	if err != nil {
		return err
	}
	if o.file == "" && a.JSON() {
		if isJSON {
			return terminal.PrintJSON(a.Stdout, json.RawMessage(receipt.Text))
		}
		return terminal.PrintJSON(a.Stdout, trackedReceipt{receipt, tracker})
	}

	text := []byte(receipt.Text)
	if o.print {
		if text, err = receiptPage(ctx, a, c, receipt, tracker); err != nil {
			return err
		}
	}
	if err := o.keepEarlierProof(a, receipt); err != nil {
		return err
	}

	write := a.WriteDocument
	if o.private {
		write = a.WritePrivateDocument
	}
	if err := write(o.file, o.force, text); err != nil || o.file == "" {
		return err
	}

	what := receipt.Kind
	if tracker != "" {
		what = "secret vote with the tracker " + tracker
	}
	a.Talk("wrote the receipt of a %s to %s: %s", what, o.file, signedBy(receipt))
	return nil
}

// keepEarlierProof copies the receipt that is about to be replaced, if it proves an earlier time than the
// renewed one. No node may be able to prove that time again.
func (o *receiptOutput) keepEarlierProof(a *cli.App, renewed *records.Receipt) error {
	if o.replaced == nil || !o.replaced.Existence.By.Before(renewed.Existence.By) {
		return nil
	}

	raw, err := os.ReadFile(o.file)
	if err != nil {
		return fmt.Errorf("keep the old receipt: %w", err)
	}
	name := o.file + "." + o.replaced.Existence.By.UTC().Format("20060102-150405")
	if err := durable.WriteFile(name, raw, 0o600); err != nil {
		return fmt.Errorf("keep the old receipt: %w", err)
	}
	a.Talk("kept the old receipt as %s, because it proves an earlier time", name)
	return nil
}

// trackedReceipt adds a secret vote's tracker to its receipt.
type trackedReceipt struct {
	*records.Receipt
	Tracker string `json:"tracker,omitempty"` // secret votes only
}

// trackerOf returns the tracker if the receipt is for a secret vote, and "" otherwise.
func trackerOf(ctx context.Context, e ballots.Elections, receipt *records.Receipt) (string, error) {
	r, err := record.ParseJSON(receipt.Record)
	if err != nil {
		return "", err
	}
	vote := election.Decode(receipt.Kind, r).Statement
	if vote == nil || vote.Sealed == nil {
		return "", nil
	}
	at := cli.PlaceText(receipt.Place.Origin, receipt.Place.Seq)
	story, err := e.Explain(ctx, ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: vote.Ballot.String()}, What: at, NoProofs: true}, nil)
	if err != nil {
		return "", err
	}
	for i := range story.Events {
		if told := &story.Events[i]; told.N == vote.N && told.Tracker != "" {
			return told.Tracker, nil
		}
	}
	return "", nil
}

// withTracker replaces a secret vote's encrypted choices with its tracker, for display. The receipt
// itself still contains them.
func withTracker(raw json.RawMessage, tracker string) (json.RawMessage, error) {
	r, err := record.ParseJSON(raw)
	if err != nil || tracker == "" {
		return raw, err
	}
	r.Payload().Set(record.Text("choices"), record.Text("secret, tracker "+tracker))
	return r.MarshalJSON()
}

// receiptPage renders a receipt as a printable page.
func receiptPage(ctx context.Context, a *cli.App, c *localapi.Client, receipt *records.Receipt, tracker string) ([]byte, error) {
	s, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	content, err := withTracker(receipt.Record, tracker)
	if err != nil {
		return nil, err
	}
	text, err := cli.PrettyRecord(content)
	if err != nil {
		return nil, err
	}
	var html bytes.Buffer
	err = receipt.Page(text, s.Public).HTML(&html)
	return html.Bytes(), err
}

// maxReceiptFile limits a receipt in JSON, with room for escapes and indentation.
const maxReceiptFile = 2 * (proof.MaxReceipt + handover.MaxChain)

// readReceipt reads a receipt, either its text or the JSON object that the HTTP API returns.
func readReceipt(a *cli.App, file string) (*client.Receipt, error) {
	var raw []byte
	err := a.WithInput(file, func(r io.Reader) (err error) {
		raw, err = io.ReadAll(io.LimitReader(r, maxReceiptFile))
		return err
	})
	if err != nil {
		return nil, err
	}

	if bytes.HasPrefix(raw, []byte(`{"vote_proof"`)) || bytes.HasPrefix(raw, []byte(`{"result_proof"`)) {
		return nil, terminal.UsageError("this is the proof from a voter's phone, not a receipt",
			"check it in a browser, with the page that this writes: pyvnode receipt page --output verify.html")
	}

	parts, err := proof.ParseReceiptFile(raw)
	if err != nil {
		return nil, err
	}
	return &client.Receipt{Text: string(parts.Text), Handovers: parts.Handovers, Seen: parts.Seen, File: parts.File, Content: parts.Content}, nil
}

// checkReceipt verifies a receipt against a trusted chain. It ignores the receipt's own handovers.
func checkReceipt(r *client.Receipt, chain *handover.Chain) (*records.Receipt, error) {
	raw := []byte(r.Text)
	return records.CheckSeenReceipt(cli.GenesisFor(chain, raw), raw, r.Seen)
}

// signedBy describes a receipt's signatures.
func signedBy(r *records.Receipt) string {
	if r.Quorum == 0 {
		return "its origin signed it, and nobody cosigns in this network"
	}
	return fmt.Sprintf("its origin signed it, and %s of which %d are enough", problem.Plural(len(r.Cosigned), "cosigner", "cosigners"), r.Quorum)
}
