package filecmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

func newReceiptCmd(a *cli.App) *cobra.Command {
	var output string
	var force bool
	cmd := &cobra.Command{
		Use:   "receipt ID",
		Short: "Write the receipt of a file",
		Long: `Writes the receipt of a confirmed file, as JSON. It contains the file's name and salt, so give it only to people who may
know the file. The node needs the file's bytes for this, so save the receipt before you erase a file that you may have
to prove later.`,
		Example: `  pyvnode file receipt 7f3a --output scan.pdf.receipt`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				receipt, err := localapi.Call(cmd.Context(), node, fileops.FileReceipt, files.Ref{ID: args[0]}, nil)
				if err != nil {
					return err
				}
				checked, err := checkReceipt(a, receipt)
				if err != nil {
					return err
				}
				a.WarnOfMissingSightings(checked.Existence)

				if output == "" {
					return json.NewEncoder(a.RawOut()).Encode(receipt)
				}

				out, err := cli.CreateOutput(output, force, durable.Private)
				if err != nil {
					return err
				}
				defer func() { _ = out.Abort() }() // no-op after Commit
				return saveReceipt(out, receipt)
			})
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	cmd.Flags().BoolVar(&force, "force", false, "replace an existing file")
	return cmd
}

// checkReceipt verifies a receipt against the node's chain, and returns what it proves.
func checkReceipt(a *cli.App, receipt *client.Receipt) (*records.Receipt, error) {
	chain, err := a.ReadChain("")
	if err != nil {
		return nil, err
	}
	text := []byte(receipt.Text)
	return records.CheckSeenReceipt(cli.GenesisFor(chain, text), text, receipt.Seen)
}

// saveReceipt writes a receipt to out, and commits it.
func saveReceipt(out *durable.File, receipt *client.Receipt) error {
	if err := json.NewEncoder(out).Encode(receipt); err != nil {
		return fmt.Errorf("write the receipt: %w", err)
	}
	return out.Commit()
}
