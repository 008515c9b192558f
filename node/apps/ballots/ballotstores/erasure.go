package ballotstores

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
)

// InVault describes the members, voters and minutes in the vault.
var InVault = privacy.App{
	Compartments: []privacy.Compartment{
		{Kind: privacy.Members, Title: "Member list", Tags: []string{vault.MemberList}, Owners: users.Officer},
		{Kind: privacy.Untagged, Title: "People without a vote or book", Tags: []string{""}, Owners: users.Officer},
	},
	Note:     describeParticulars,
	Related:  otherParts,
	Forget:   forgetCodes,
	Unlocked: migrateCardFiles,
}

// AddCompartments adds all votes and meetings, with their amendments, to an index.
func AddCompartments(ctx context.Context, ix privacy.Index, e ballots.Reader) error {
	all, err := e.List(ctx, ballots.ListBallots{Earlier: true}, nil)
	slices.SortStableFunc(all, func(a, b ballots.ListedBallot) int { return len(b.Amends) - len(a.Amends) })
	for _, b := range all {
		ix.Add(compartmentOf(b))
	}
	return err
}

func compartmentOf(b ballots.ListedBallot) privacy.Compartment {
	c := privacy.Compartment{
		Kind:       privacy.Vote,
		Title:      b.Title,
		Unfinished: b.Phase != election.PhaseClosed && b.Ended.IsZero(),
		Owners:     users.Officer,
	}
	if b.IsMeeting {
		c.Kind = privacy.Meeting
	}
	if b.Official {
		for _, id := range b.Amends {
			c.Tags = append(c.Tags, id.String())
		}
	}
	c.Tags = append(c.Tags, b.ID.String())

	c.Warnings = func(e *privacy.Erasure) (all []string) {
		if c.Unfinished {
			all = append(all, fmt.Sprintf("“%s” has not finished. Cards keep working, but erased members cannot be found by name or sent their cards again.", c.Title))
		}
		if e.Whole() && b.IsMeeting {
			all = append(all, minutesWarning(e.DryRun))
		}
		return all
	}
	return c
}

func minutesWarning(dryRun bool) string {
	if dryRun {
		return "The minutes lose their names and notes. Save them first."
	}
	return "The minutes have lost their names."
}

func describeParticulars(p *vault.Person) (privacy.Note, bool) {
	const warning = "The place, the apologies, the notes on all items, and the names of the chair, secretary, movers and tellers, are erased together."
	return privacy.Note{Warning: warning}, p.Name == registry.ParticularsDocument
}

// otherParts returns the rest of the chosen minutes. Long minutes take several entries, which are
// unreadable once one is gone.
func otherParts(chosen, notes []vault.Entry) (parts []vault.Entry) {
	for _, part := range notes {
		sameDocument := func(other vault.Entry) bool {
			return other.Ballot == part.Ballot && other.Person.Name == part.Person.Name
		}
		if part.Person.Name == registry.ParticularsDocument && slices.ContainsFunc(chosen, sameDocument) {
			parts = append(parts, part)
		}
	}
	return parts
}

func forgetCodes(ctx context.Context, e *privacy.Erasure, v *vault.Vault, ids []uuid.UUID) error {
	for _, ballot := range ballotsOf(e) {
		if err := registry.ForgetCodes(ctx, v, ballot, ids); err != nil {
			return err
		}
	}
	return nil
}

func migrateCardFiles(ctx context.Context, v *vault.Vault) error {
	if err := registry.MigrateCardFiles(ctx, v); err != nil {
		return fmt.Errorf("move the card files into the vault: %w", err)
	}
	return nil
}

// ballotsOf returns the IDs under which an erasure's compartments can have codes.
func ballotsOf(e *privacy.Erasure) (all []record.ContentID) {
	for _, tag := range e.Tags() {
		if id, err := record.ParseContentID(tag); err == nil {
			all = append(all, id)
		}
	}
	return all
}

// eraseCards is the [privacy.Eraser] of the stored codes, and of the plain card files of earlier releases.
func eraseCards(ctx context.Context, e *privacy.Erasure, _ string) error {
	data := e.Vault().DataDir()
	for _, ballot := range ballotsOf(e) {
		if e.Whole() && registry.HasCodes(data, ballot) {
			e.FoundElsewhere()
		}
		var left []string
		var err error
		switch {
		case !e.Whole():
			left, err = registry.UnreadableCardFiles(data, ballot)
		case !e.DryRun:
			err = registry.DeleteCodes(ctx, data, ballot)
		}
		if err != nil {
			return err
		}
		for _, path := range left {
			e.Remains("The card file %s cannot be read, and stays until you delete the vote’s codes.", path)
		}
	}
	if e.DryRun {
		return nil
	}
	return registry.MigrateCardFiles(ctx, e.Vault())
}

// eraseAgenda is the [privacy.Eraser] of a meeting's agenda, whose unpublished items can name people. It empties
// the file, because a backup would report a missing one as lost.
func eraseAgenda(_ context.Context, e *privacy.Erasure, path string) error {
	tag, _, _ := strings.Cut(filepath.Base(path), ".")
	if !slices.Contains(e.Tags(), tag) {
		return nil
	}
	raw, err := os.ReadFile(path)
	if err != nil || string(raw) == ballots.EmptyAgenda {
		return err
	}

	if c := e.Index.Of(tag); !e.Whole() || c.Kind != privacy.Meeting || c.Unfinished {
		if e.Whole() || e.IsNamedIn(string(raw)) {
			e.Remains("The agenda in %s stays until you erase the whole meeting after it has ended.", path)
		}
		return nil
	}
	e.FoundElsewhere()
	e.Warn("Any agenda items that were never published are erased too.")
	if e.DryRun {
		return nil
	}
	return durable.WriteFile(path, []byte(ballots.EmptyAgenda), 0o600)
}
