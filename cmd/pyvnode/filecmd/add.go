package filecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

// addFlags are the flags of "file add".
type addFlags struct {
	upload  files.Upload
	receipt string
	force   bool
	timeout time.Duration
}

// addResult is the output of "file add".
type addResult struct {
	*client.File
	ExistedBy   problem.Moment `json:"existed_by,omitzero"`
	ReceiptFile string         `json:"receipt_file"`
}

func newAddCmd(a *cli.App) *cobra.Command {
	var f addFlags
	cmd := &cobra.Command{
		Use:   "add FILE",
		Short: "Notarise a file, and share it with named parties",
		Long: `Stores FILE on this node, records its salted hash in the ledger, and writes its receipt to FILE.receipt. With the
file and the receipt, anybody can check offline by when the file existed; see "pyvnode verify". A file can have 256 MiB.

With --to, the named parties fetch the file by themselves. "--to all" means today's other parties. "pyvnode file share"
adds recipients later, but none can be removed. Everybody who reads the ledger sees the file's owner, size, time and
recipients, but not its name or content. Files are not encrypted on disk.

The command waits for the cosigners. After a timeout the file is still stored, and the exit code is 8. Get its receipt
later with "pyvnode file receipt".`,
		Example: `  pyvnode file add contract.pdf
  pyvnode file add scan.pdf --to Bakery --to Mill`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.timeout <= 0 {
				return terminal.UsageError(fmt.Sprintf("--timeout %v: want a time such as 30s", f.timeout), "")
			}
			f.upload.Name = cmp.Or(f.upload.Name, filepath.Base(args[0]))
			f.receipt = cmp.Or(f.receipt, args[0]+".receipt")
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error { return add(cmd.Context(), a, node, args[0], &f) })
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.upload.To, "to", nil, "party that gets the file, or all; repeat for more")
	flags.StringVar(&f.upload.Name, "name", "", "name that the recipients and the receipt show (default: that of FILE)")
	flags.StringVar(&f.upload.Salt, "salt", "", "64 random hex digits; repeating the command with them adds nothing new")
	flags.StringVarP(&f.receipt, "output", "o", "", "file for the receipt (default: FILE.receipt)")
	flags.BoolVar(&f.upload.AllowEmpty, "allow-empty", false, "accept an empty file")
	flags.BoolVar(&f.force, "force", false, "replace an existing receipt")
	flags.DurationVar(&f.timeout, "timeout", time.Minute, "how long to wait for the cosigners")
	return cmd
}

func add(ctx context.Context, a *cli.App, node *localapi.Client, path string, f *addFlags) error {
	if err := notary.CheckName(f.upload.Name); err != nil {
		return terminal.UsageError(err.Error(), "give another with --name")
	}

	if durable.SameFile(path, f.receipt) {
		return terminal.UsageError("the receipt would replace "+path, "name another file with --output")
	}

	// The output is created first, so that a receipt that cannot be saved stops the upload.
	out, err := cli.CreateOutput(f.receipt, f.force, durable.Private)
	if err != nil {
		return err
	}
	defer func() { _ = out.Abort() }() // no-op after Commit

	added, err := upload(ctx, a, node, path, f.upload)
	if errors.Is(err, context.Canceled) || errors.Is(err, problem.ErrConnectionLost) {
		return withHint(err, "the file may have been added; before you add it again, look for it with: pyvnode file list")
	}
	if err != nil {
		return err
	}
	a.WarnBesideFile(added.Warnings)

	// The usual hints say to repeat the command, which would add and share a second copy.
	if err := finishAdd(ctx, a, node, added, out, f); err != nil {
		return withHint(err, "do not add it again; when the cosigners are online, run: pyvnode file receipt "+added.ID)
	}
	return nil
}

// finishAdd saves the receipt of a file that is stored, and prints the result.
func finishAdd(ctx context.Context, a *cli.App, node *localapi.Client, added *client.File, out *durable.File, f *addFlags) error {
	receipt, err := awaitReceipt(ctx, node, added.ID, f.timeout)
	if err != nil {
		return err
	}
	checked, err := checkReceipt(a, receipt)
	if err == nil {
		err = saveReceipt(out, receipt)
	}
	if err != nil {
		return fmt.Errorf("the file %s is stored, but its receipt was not saved: %w", added.ID, err)
	}

	current, err := localapi.Call(ctx, node, fileops.ShowFile, files.Ref{ID: added.ID}, nil)
	if err != nil {
		return err
	}
	current.Warnings = added.Warnings
	result := addResult{File: current, ExistedBy: problem.Moment{Time: checked.Existence.By}, ReceiptFile: f.receipt}
	existedBy := records.ExistenceRows(checked.Existence)[0]
	return a.Show(result, slices.Concat([][2]string{{"file", added.ID}, existedBy, {"receipt", f.receipt}}, claimRows(current))...)
}

// withHint returns the failure that describes err, with another hint.
func withHint(err error, hint string) error {
	failure, ok := errors.AsType[*terminal.Failure](err)
	if !ok {
		failure = terminal.FailureOf(explain.Error(err))
	}
	failure.Hint = hint
	return failure
}

func awaitReceipt(ctx context.Context, node *localapi.Client, id string, timeout time.Duration) (*client.Receipt, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	receipt, err := localapi.Call(limited, node, fileops.AwaitFileReceipt, files.Ref{ID: id}, nil)
	switch {
	case err == nil:
		return receipt, nil
	case errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil:
		return nil, &terminal.Failure{
			Code:    terminal.ExitPending,
			Reason:  "not-confirmed",
			Message: fmt.Sprintf("the file %s is stored, but after %v it has no receipt", id, timeout),
		}
	}
	return nil, fmt.Errorf("the file %s is stored, but has no receipt yet: %w", id, err)
}
