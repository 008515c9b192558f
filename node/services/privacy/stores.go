package privacy

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/services/mail"
)

// Eraser removes the selected people from the store at path, or reports that they remain there. It
// changes nothing in a dry run.
type Eraser func(ctx context.Context, e *Erasure, path string) error

// Store is a file or directory with personal data.
type Store struct {
	Path  string
	Erase Eraser
}

// FromVault is the [Eraser] of vaults that were set aside, or stayed with an earlier network. It tries
// the key of the node's own vault.
func FromVault(ctx context.Context, e *Erasure, dir string) (err error) {
	if abs, err := filepath.Abs(dir); err != nil || abs == filepath.Join(e.vault.DataDir(), vault.Dir) {
		return err // [Erase] does that one last
	}
	other, err := vault.OpenBeside(ctx, e.vault, dir)
	if errors.Is(err, vault.ErrNoVault) {
		return nil
	}
	if err != nil {
		e.remains("The copy in %s has another passphrase or is damaged, so it is not erased. Delete it if you no longer need it.", dir)
		return nil
	}
	defer func() { err = errors.Join(err, other.Close()) }()

	entries, err := e.entriesIn(other)
	e.report.Elsewhere = e.report.Elsewhere || len(entries) > 0
	if err != nil || e.DryRun {
		return err
	}
	if err := e.forget(ctx, other, entries); err != nil {
		return err
	}
	return mail.SweepForgotten(ctx, other)
}

// FromCards is the [Eraser] of the stored codes, and of the plain card files of earlier releases.
func FromCards(ctx context.Context, e *Erasure, _ string) error {
	data := e.vault.DataDir()
	for _, ballot := range e.ballots() {
		if e.whole() && registry.HasCodes(data, ballot) {
			e.report.Elsewhere = true
		}
		var left []string
		var err error
		switch {
		case !e.whole():
			left, err = registry.UnreadableCardFiles(data, ballot)
		case !e.DryRun:
			err = registry.DeleteCodes(ctx, data, ballot)
		}
		if err != nil {
			return err
		}
		for _, path := range left {
			e.remains("The card file %s cannot be read, and stays until you delete the vote’s codes.", path)
		}
	}
	if e.DryRun {
		return nil
	}
	return registry.MigrateCardFiles(ctx, e.vault)
}

// FromAgenda is the [Eraser] of a meeting's agenda, whose unpublished items can name people. It empties
// the file, because a backup would report a missing one as lost.
func FromAgenda(_ context.Context, e *Erasure, path string) error {
	tag, _, _ := strings.Cut(filepath.Base(path), ".")
	if !slices.Contains(e.tags, tag) {
		return nil
	}
	raw, err := os.ReadFile(path)
	if err != nil || string(raw) == ballots.EmptyAgenda {
		return err
	}

	if c := e.Index.Of(tag); !e.whole() || c.Kind != Meeting || c.Unfinished {
		text := &vault.Person{Notes: string(raw)}
		named := func(entry vault.Entry) bool { return mentions(entry.Person.Name)(text) }
		if e.whole() || slices.ContainsFunc(e.chosen, named) {
			e.remains("The agenda in %s stays until you erase the whole meeting after it has ended.", path)
		}
		return nil
	}
	e.report.Elsewhere = true
	e.warn("Any agenda items that were never published are erased too.")
	if e.DryRun {
		return nil
	}
	return durable.WriteFile(path, []byte(ballots.EmptyAgenda), 0o600)
}

// FromDisclosures is the [Eraser] of the envelopes for approvers, which are named after commitments.
func FromDisclosures(_ context.Context, e *Erasure, dir string) error {
	commits := map[string]bool{}
	for i := range e.chosen {
		for _, commit := range e.vault.Commitments(&e.chosen[i]) {
			commits[commit.String()] = true
		}
	}
	files, err := durable.Glob(dir, "*/*")
	for _, file := range files {
		if !commits[filepath.Base(file)] {
			continue
		}
		e.remains("Partners who were asked to approve a payment keep its payee and invoice for 30 days, or until it is decided.")
		if !e.DryRun {
			err = errors.Join(err, os.Remove(file))
		}
	}
	return err
}

// ConsoleBackup is the [Eraser] of a backup that waits in the data directory.
func ConsoleBackup(_ context.Context, e *Erasure, path string) error {
	if e.DryRun {
		return nil
	}
	return backup.DiscardConsoleDir(path)
}

// Entirely is the [Eraser] of temporary copies.
func Entirely(_ context.Context, e *Erasure, path string) error {
	if e.DryRun {
		return nil
	}
	return os.RemoveAll(path)
}
