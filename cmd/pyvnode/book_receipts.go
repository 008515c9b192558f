package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/books"
	"pyvnode/node/books/auditpack"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

// readReceipts reads and checks the files to attach.
func readReceipts(paths []string) (files []treasury.File, err error) {
	for _, path := range paths {
		f := treasury.File{Name: filepath.Base(path)}
		err := terminal.WithFile(path, func(in *os.File) (err error) {
			f.Content, err = io.ReadAll(io.LimitReader(in, vault.MaxFile+1))
			return err
		})
		if err == nil {
			err = f.Check()
		}
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

func newBookAttachCmd(a *app) *cobra.Command {
	var w bookFlags
	cmd := &cobra.Command{
		Use:   "attach BOOK REFERENCE|PROPOSAL FILE...",
		Short: "Attach receipts to an entry or a proposal",
		Long: `Stores photos or PDFs of up to 20 MB in the vault, encrypted, and writes a salted hash of each to the ledger. That proves
later that a file has not changed, and reveals nothing about it. Files that the entry already has are skipped. The
invoices of a proposal are also encrypted for its approver.`,
		Example: `  pyvnode book attach "Relief fund" 17 receipt.jpg`,
		Args:    terminal.Arguments(cobra.MinimumNArgs(3)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, q := cmd.Context(), books.BookQuestion{Book: args[0]}
			files, err := readReceipts(args[2:])
			switch {
			case err != nil:
				return err
			case w.dryRun:
				return a.actInBook(cmd, &w, books.BookAct{Book: q.Book, Attach: &books.NewAttachment{Of: args[1], Commits: make([]ledger.Hash, len(files))}})
			case !vault.Exists(a.cfg.Data()):
				return vault.ErrNoVault
			}
			return a.openVault(ctx, &w.key, func(v *vault.Vault) error {
				return a.actInBooks(ctx, &w, func(b books.Books, p problem.Progress) (*books.BookActed, error) {
					return (&treasury.Treasury{Books: b, Vault: v}).Attach(ctx, q, args[1], files, p)
				})
			})
		},
	}
	w.key.addFlags(cmd.Flags())
	w.actionFlags.addFlags(cmd.Flags())
	return cmd
}

func newBookReceiptsCmd(a *app) *cobra.Command {
	var key keySource
	var dir string
	cmd := &cobra.Command{
		Use:   "receipts BOOK REFERENCE|PROPOSAL",
		Short: "List or save the receipts of an entry or a proposal",
		Long: `Lists the files attached to an entry or a proposal, and with --output saves them. Each saved file is checked against its
hash in the ledger. On an approver's node, it saves the invoices that were sent with a proposal.

To list the payments that have no receipt, use "pyvnode book entries --no-receipt".`,
		Example: `  pyvnode book receipts "Relief fund" 17 --output receipts`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.withNames(cmd.Context(), ledgerSource{}, &key, true, func(t *treasury.Treasury) error {
				all, err := t.ReceiptsOf(cmd.Context(), books.BookQuestion{Book: args[0]}, args[1], nil)
				if err == nil && dir != "" {
					err = saveReceipts(t, all, dir)
				}
				if err != nil {
					return err
				}
				if a.JSON() {
					return terminal.EachJSON(a.Stdout, all)
				}
				var rows [][]string
				for _, r := range all {
					if r.Name == "" {
						r.Name = "not on this node"
					}
					rows = append(rows, []string{r.Commit.String()[:8], r.Name})
				}
				return terminal.RowsOrNone(a.Stdout, []int{8, 0}, []string{"HASH", "FILE"}, rows)
			})
		},
	}
	cmd.Flags().StringVarP(&dir, "output", "o", "", "directory to save the files in")
	key.addFlags(cmd.Flags())
	return cmd
}

// saveReceipts saves the files that this node has. Their names start with the hash, so they are
// distinct.
func saveReceipts(t *treasury.Treasury, all []treasury.Receipt, dir string) error {
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	for _, r := range all {
		if r.Name == "" {
			continue
		}
		f, err := t.ReadReceipt(r.Commit)
		if err != nil {
			return err
		}
		if err := durable.WriteFile(filepath.Join(dir, r.Commit.String()[:8]+"-"+f.SafeName()), f.Content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

func newBookAuditPackCmd(a *app) *cobra.Command {
	f := reportFlags{private: true}
	var key keySource
	var days books.Period
	cmd := &cobra.Command{
		Use:   "audit-pack BOOK --output FILE",
		Short: "Write the journal, receipts and proofs for an auditor",
		Long: `Writes a ZIP file with the whole signed ledger, the book as a table and as journals for hledger and beancount, and the
names and receipts of a period with their proofs. The file is not encrypted, and contains personal data.

The auditor checks it with "pyvnode book verify-pack".`,
		Example: `  pyvnode book audit-pack "Relief fund" --since 2026-01-01 --until 2026-12-31 --output audit-2026.zip`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.output == "" {
				return terminal.UsageError("--output is required", "name the ZIP file to write")
			}
			ctx := cmd.Context()
			write := func(v *vault.Vault) error {
				return a.reading(ctx, func(r *records.Reader) error {
					t := &treasury.Treasury{Books: books.NewBooks(r, nil, nil, nil), Vault: v}
					return a.writeWhole(&f, func(w io.Writer) error {
						return auditpack.Write(ctx, w, t, r, books.BookQuestion{Book: args[0]}, days, nil)
					})
				})
			}
			if !vault.Exists(a.cfg.Data()) {
				return write(nil)
			}
			return a.openVault(ctx, &key, write)
		},
	}
	cmd.Flags().StringVarP(&f.output, "output", "o", "", "file to write")
	cmd.Flags().BoolVar(&f.force, "force", false, "replace an existing file")
	addPeriod(cmd, &days)
	key.addFlags(cmd.Flags())
	return cmd
}

// verifiedPack is the result of "book verify-pack".
type verifiedPack struct {
	*auditpack.Result
	Network     ledger.Hash `json:"network"`
	NetworkName string      `json:"network_name"`
}

func newBookVerifyPackCmd(a *app) *cobra.Command {
	var s ledgerSource
	cmd := &cobra.Command{
		Use:   "verify-pack FILE",
		Short: "Verify an audit pack",
		Long: `Checks every signature in an audit pack's ledger, recomputes its journals and its table, and checks each name and receipt
against its salted hash. It fails if anything was changed or added. It lists payments without a receipt, and entries
whose receipt was left out of the pack. It needs no node and no network.

Anybody can make a ledger, or leave off its newest entries. So give --genesis, or compare the network's ID, and compare
the last entry with a partner's copy.`,
		Example: `  pyvnode book verify-pack audit-2026.zip --genesis genesis.json`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.in = args[0]
			return terminal.WithFile(s.in, func(f *os.File) error {
				out, err := a.verifyPack(cmd.Context(), f, s)
				if err != nil {
					return err
				}
				if a.JSON() {
					return terminal.PrintJSON(a.Stdout, out)
				}
				return terminal.Pairs(a.Stdout, out.rows()...)
			})
		},
	}
	cmd.Flags().StringVar(&s.genesis, "genesis", "", "the expected genesis document")
	return cmd
}

func (a *app) verifyPack(ctx context.Context, f *os.File, s ledgerSource) (out verifiedPack, err error) {
	info, err := f.Stat()
	if err != nil {
		return out, err
	}
	pack, err := auditpack.Open(f, info.Size())
	if err != nil {
		return out, err
	}
	entries, err := os.CreateTemp("", "pyvnode-audit-*.entries")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, os.Remove(entries.Name())) }()
	if err := errors.Join(pack.ExtractLedger(entries), entries.Close()); err != nil {
		return out, err
	}
	err = a.readingFile(ctx, entries.Name(), func(r *records.Reader) (err error) {
		if err := s.check(r.Genesis()); err != nil {
			return err
		}
		out.Network, out.NetworkName = r.Genesis().Network(), r.Genesis().Name
		out.Result, err = pack.Verify(ctx, books.NewBooks(r, nil, nil, nil), nil)
		return err
	})
	return out, err
}

func (p *verifiedPack) rows() [][2]string {
	rows := [][2]string{
		{"verified", fmt.Sprintf("%s, %s and %s", problem.Plural(p.Entries, "entry", "entries"), problem.Plural(p.Names, "name", "names"), problem.Plural(p.Receipts, "receipt", "receipts"))},
		{"book", p.Title}, {"period", p.Days.String()}, {"network", p.NetworkName}, {"network ID", p.Network.String()}, {"up to", placeText(p.UpTo.Origin, p.UpTo.Seq)},
	}
	for _, held := range p.Held {
		rows = append(rows, [2]string{"balance now", held.Balance + " " + held.Asset.Name()})
	}
	if len(p.NoReceipt) > 0 {
		rows = append(rows, [2]string{"no receipt", strings.Join(p.NoReceipt, ", ")})
	}
	if len(p.Withheld) > 0 {
		rows = append(rows, [2]string{"warning", "receipts were attached to these entries, but are not in the pack: " + strings.Join(p.Withheld, ", ")})
	}
	return rows
}
