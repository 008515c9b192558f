package filecmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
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
			return withFiles(cmd.Context(), a, func(node localapi.Files) error {
				receipt, err := node.Receipt(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				if output == "" {
					return json.NewEncoder(a.RawOut()).Encode(receipt)
				}

				out, err := cli.CreateOutput(output, force)
				if err != nil {
					return err
				}
				defer func() { _ = out.Abort() }() // no-op after Commit
				_, err = saveReceipt(a, out, receipt)
				return err
			})
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	cmd.Flags().BoolVar(&force, "force", false, "replace an existing file")
	return cmd
}

// saveReceipt verifies a receipt, commits it to out, and returns what it proves.
func saveReceipt(a *cli.App, out *durable.File, receipt *client.Receipt) (*records.Receipt, error) {
	chain, err := a.ReadChain("")
	if err != nil {
		return nil, err
	}
	text := []byte(receipt.Text)
	checked, err := records.CheckSeenReceipt(cli.GenesisFor(chain, text), text, receipt.Seen)
	if err != nil {
		return nil, err
	}

	if err := json.NewEncoder(out).Encode(receipt); err != nil {
		return nil, fmt.Errorf("write the receipt: %w", err)
	}
	out.Mode = 0o600
	return checked, out.Commit()
}
