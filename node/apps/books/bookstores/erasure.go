package bookstores

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
)

// InVault describes the donors, payees, receipts and statement lines in the vault.
var InVault = privacy.App{
	Compartments: []privacy.Compartment{
		{Kind: privacy.Readings, Title: "Settings for bank statements", Tags: []string{treasury.ReadingsKey}, Owners: users.Treasurer},
	},
	Note:        describeNote,
	Related:     notesThatName,
	Remainder:   treasury.WithoutDetails,
	Unlocked:    copyReadings, // early releases kept no copy in the vault
	BeforeAdopt: treasury.AdoptReadings,
	AfterAdopt:  copyReadings,
}

// AddCompartments adds all books to an index, under every ID that they have had.
func AddCompartments(ctx context.Context, ix privacy.Index, r books.Reader) error {
	listed, err := r.List(ctx, books.ListBooks{Earlier: true}, nil)
	if err != nil {
		return err
	}
	all := make([]*books.BookBalance, len(listed))
	for i, b := range listed {
		if all[i], err = r.Balance(ctx, books.BookQuestion{Book: b.ID.String()}, nil); err != nil {
			return err
		}
	}

	aliases := func(b *books.BookBalance) []string { return b.StableIDOf(b.ID).Keys() }
	slices.SortStableFunc(all, func(a, b *books.BookBalance) int { return len(aliases(b)) - len(aliases(a)) })
	for _, b := range all {
		c := compartment(b.Title, aliases(b))
		c.Earlier = b.VaultKeys()
		ix.Add(c)
	}
	for _, b := range all {
		ix.Add(compartment(b.Title+" (earlier book)", b.VaultKeys()))
	}
	return nil
}

func compartment(title string, tags []string) privacy.Compartment {
	return privacy.Compartment{Kind: privacy.Book, Title: title, Tags: tags, Owners: users.Treasurer, Warnings: bookWarnings}
}

func bookWarnings(e *privacy.Erasure) []string {
	if !e.Whole() {
		return nil
	}
	return []string{"Donor letters and tax claims need these details, and the law may require you to keep receipts."}
}

func describeNote(p *vault.Person) (privacy.Note, bool) {
	note := privacy.Note{Counted: true}
	if treasury.IsBookingNote(p) {
		note.Warning = "This includes rules or statement lines with the name. The lines keep their dates and amounts."
	}
	return note, treasury.IsNote(p)
}

// notesThatName returns the waiting statement lines and the rules that name the chosen people.
func notesThatName(chosen, notes []vault.Entry) (related []vault.Entry) {
	names := map[string]bool{}
	for _, entry := range chosen {
		if !entry.HasFile() && !treasury.IsNote(&entry.Person) {
			names[entry.Person.Name] = true
		}
	}
	for _, note := range notes {
		if !treasury.IsBookingNote(&note.Person) {
			continue
		}
		for name := range names {
			if treasury.BookingNoteNames(&note.Person, name) {
				related = append(related, note)
				break
			}
		}
	}
	return related
}

func copyReadings(ctx context.Context, v *vault.Vault) error {
	if err := treasury.CopyReadings(ctx, v); err != nil {
		return fmt.Errorf("copy the readings of bank statements to the vault: %w", err)
	}
	return nil
}

// eraseDisclosures is the [privacy.Eraser] of the envelopes for approvers, which are named after commitments.
func eraseDisclosures(_ context.Context, e *privacy.Erasure, dir string) error {
	commits := map[string]bool{}
	for _, entry := range e.Chosen() {
		for _, commit := range e.Vault().Commitments(&entry) {
			commits[commit.String()] = true
		}
	}
	files, err := durable.Glob(dir, "*/*")
	for _, file := range files {
		if !commits[filepath.Base(file)] {
			continue
		}
		e.Remains("Partners who were asked to approve a payment keep its payee and invoice for 30 days, or until it is decided.")
		if !e.DryRun {
			err = errors.Join(err, os.Remove(file))
		}
	}
	return err
}

// eraseBacklogs removes the check of the statements of a book whose private details are all erased. Its
// waiting lines would otherwise still stop a period from being closed.
func eraseBacklogs(_ context.Context, e *privacy.Erasure, dir string) error {
	if !e.Whole() || e.DryRun {
		return nil
	}
	for _, id := range e.Tags() {
		if err := treasury.ForgetBacklog(dir, id); err != nil {
			return err
		}
	}
	return nil
}
