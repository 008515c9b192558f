// Package auditpack writes and verifies audit packs. A pack is a ZIP file with the signed ledger, a
// book's journals, and the names and receipts of a period with the salts that prove them.
//
// This package is internal to pyvnode, and can change with every release.
//
// docs/design/formats.md describes the format. Everything in a pack is either signed, or recomputed from
// what is signed, so verifying it needs no trust in the treasurer who made it. The only exception is
// the list of findings about bank statements, which can only add warnings.
package auditpack

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

const (
	format = "pyvnode-audit-pack"
	// A pack of chainVersion holds all networks. One of networkVersion holds a single network, and is
	// only read.
	networkVersion = 1
	chainVersion   = 2

	manifestFile = "proofs.json"
	ledgerFile   = "ledger.entries"
)

// reports are the files that a verifier recomputes from the ledger and the proofs.
var reports = []struct{ file, as string }{{"entries.csv", books.AsTable}, {"book.journal", books.AsHledger}, {"book.beancount", books.AsBeancount}}

// manifest is the content of proofs.json.
type manifest struct {
	Format  string           `json:"format"`
	Version int              `json:"version"`
	Book    record.ContentID `json:"book"`
	books.Period
	Proofs []proof `json:"proofs"`
	// Statements has the findings about bank statements, as the treasurer's node reported them. Nothing proves them.
	Statements []string `json:"statements,omitempty"`
	// NotChecked lists the questions that the bank statements left open on the treasurer's node.
	NotChecked []string `json:"not_checked,omitempty"`
	// Unconfirmed lists the reconciliations that did not agree on the treasurer's node, which has the statements.
	Unconfirmed []reconciliationKey `json:"unconfirmed,omitempty"`
}

// reconciliationKey identifies a [books.BankReconciliation].
type reconciliationKey struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
}

func keyOf(r books.BankReconciliation) reconciliationKey {
	return reconciliationKey{r.Account, r.Asset, r.Date}
}

// reconciliations returns the bank reconciliations of the annual report that ends with the pack's
// period. If the period has no end, they are those of the last financial year.
func (m *manifest) reconciliations(
	ctx context.Context, b books.Reader, q books.BookQuestion, p problem.Progress,
) ([]books.BankReconciliation, error) {
	period := books.Period{Until: m.Until}
	annual, err := b.Report(ctx, books.ReportQuestion{BookQuestion: q, Kind: books.AnnualReport, Period: period}, p)
	if err != nil {
		return nil, fmt.Errorf("reconciling the accounts: %w", err)
	}
	return annual.Annual.Reconciliations, nil
}

// proof opens one commitment of an entry.
type proof struct {
	Ref string `json:"ref"`
	// File is set only if the commitment is to a receipt.
	File       string          `json:"file,omitempty"`
	Revelation json.RawMessage `json:"revelation"`
}

func (m *manifest) question() books.BookQuestion {
	return books.BookQuestion{Book: m.Book.String(), Unjoined: m.Version == networkVersion}
}

// transactions calls each for the book's transactions in the pack's period.
func (m *manifest) transactions(ctx context.Context, b books.Reader, p problem.Progress, each func(*books.BookTransaction) error) error {
	days, err := m.Days()
	if err != nil {
		return err
	}
	return b.Transactions(ctx, books.TransactionsQuestion{BookQuestion: m.question()}, p, func(t *books.BookTransaction) error {
		if t.Date < days.Since || t.Date > days.Until {
			return nil
		}
		return each(t)
	})
}

// writeReport writes a report with the private details that the proofs reveal.
func (m *manifest) writeReport(ctx context.Context, w io.Writer, b books.Reader, as string, details map[string]books.PrivateDetails) error {
	q := books.ExportQuestion{BookQuestion: m.question(), Period: m.Period, As: as, Private: &details}
	return b.Export(ctx, q, nil, func(part string) error {
		_, err := io.WriteString(w, part)
		return err
	})
}

// writer builds a pack.
type writer struct {
	*treasury.Treasury
	manifest
	zip     *zip.Writer
	details map[string]books.PrivateDetails
	// files has the name of each receipt that was added. A receipt is added once, although a
	// corrected entry shares it with the original.
	files map[ledger.Hash]string
	// withheld has the references of the entries with a receipt that is not in the vault.
	withheld []string
}

// Write writes the pack for a book and a period. The reader must be that of t's ledger. Receipts
// that are no longer in the vault are left out. Write returns the references of their entries, which
// [Pack.Verify] also reports.
func Write(
	ctx context.Context, to io.Writer, t *treasury.Treasury, r *records.Reader, q books.BookQuestion, of books.Period, p problem.Progress,
) (withheld []string, err error) {
	before, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	if err := before.RequireHistory(); err != nil {
		return nil, err
	}
	r = r.InNetwork(ctx, before.EndedIn)
	w := &writer{Treasury: t, manifest: manifest{Format: format, Version: chainVersion, Book: before.ID, Period: of, Proofs: []proof{}},
		zip: zip.NewWriter(to), details: map[string]books.PrivateDetails{}, files: map[ledger.Hash]string{}}
	if err := w.addFindings(ctx, q, p); err != nil {
		return nil, err
	}
	if err := w.transactions(ctx, t.Books, p, w.addEntry); err != nil {
		return nil, err
	}
	for _, report := range reports {
		if err := w.add(report.file, zip.Deflate, func(f io.Writer) error { return w.writeReport(ctx, f, t.Books, report.as, w.details) }); err != nil {
			return nil, err
		}
	}
	if err := w.add(manifestFile, zip.Deflate, func(f io.Writer) error { return json.NewEncoder(f).Encode(w.manifest) }); err != nil {
		return nil, err
	}
	err = w.add(ledgerFile, zip.Deflate, func(f io.Writer) error {
		_, err := r.ExportChain(ctx, f, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	after, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	if after.UpTo != before.UpTo {
		return nil, problem.Refuse(problem.ClassFailure, "changed", "try again", "the book changed while the audit pack was made")
	}
	return w.withheld, w.zip.Close()
}

// addFindings adds the findings that a verifier cannot recompute from the ledger.
func (w *writer) addFindings(ctx context.Context, q books.BookQuestion, p problem.Progress) error {
	days, err := w.Days()
	if err != nil || w.Vault == nil {
		return err
	}
	if _, _, err := w.Treasury.CheckStatements(ctx, q, p); err != nil {
		return err
	}
	checker := treasury.Checker{Books: w.Books, Dir: w.Vault.DataDir()}
	checked, err := checker.Review(ctx, q, days)
	if err != nil {
		return err
	}
	w.manifest.Statements = checked.Statements
	w.manifest.NotChecked = checked.NotChecked

	all, err := w.reconciliations(ctx, checker, q, p)
	if err != nil {
		return err
	}
	for _, r := range all {
		if !r.Agrees {
			w.manifest.Unconfirmed = append(w.manifest.Unconfirmed, keyOf(r))
		}
	}
	return nil
}

func (w *writer) add(name string, method uint16, write func(io.Writer) error) error {
	f, err := w.zip.CreateHeader(&zip.FileHeader{Name: name, Method: method, Modified: time.Now()})
	if err != nil {
		return err
	}
	return write(f)
}

// addEntry adds a transaction's proofs and receipts.
func (w *writer) addEntry(t *books.BookTransaction) error {
	var revealed []vault.Revelation
	for i, commit := range slices.Concat(t.Commits, t.Attached) {
		r, err := w.Revealer().Reveal(commit)
		if err != nil {
			return err
		}
		if r == nil {
			continue
		}
		one := proof{Ref: t.Ref}
		if i < len(t.Commits) {
			revealed = append(revealed, *r)
		} else if one.File, err = w.addReceipt(t, commit); errors.Is(err, vault.ErrNoFile) {
			continue
		} else if err != nil {
			return err
		}
		if one.Revelation, err = json.Marshal(r); err != nil {
			return err
		}
		w.Proofs = append(w.Proofs, one)
	}
	w.details[t.Ref] = reveal.DetailsOf(cmp.Or(t.Donor, t.Recipient), revealed)

	if slices.ContainsFunc(t.Attached, func(commit ledger.Hash) bool { return w.files[commit] == "" }) {
		w.withheld = append(w.withheld, t.Ref)
	}
	return nil
}

// addReceipt adds a receipt, and returns its name in the pack.
func (w *writer) addReceipt(t *books.BookTransaction, commit ledger.Hash) (string, error) {
	if name, ok := w.files[commit]; ok {
		return name, nil
	}
	f, err := w.ReadReceipt(commit)
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("receipts/%v_%s_%d_%s", t.Date, strings.ReplaceAll(vault.Fold(t.Ref), " ", "-"), len(w.files)+1, f.SafeName())
	w.files[commit] = name
	return name, w.add(name, zip.Store, func(to io.Writer) error {
		_, err := to.Write(f.Content)
		return err
	})
}
