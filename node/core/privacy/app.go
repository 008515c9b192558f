package privacy

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"pyvnode/node/base/vault"
)

// App describes the data that an application keeps in the vault. Any of its functions may be nil.
type App struct {
	// Compartments are those that every vault has.
	Compartments []Compartment

	// Note reports whether an entry is one of the application's notes or documents, and not a person.
	Note func(*vault.Person) (Note, bool)
	// Related returns those of a compartment's notes that must be erased with the chosen entries.
	Related func(chosen, notes []vault.Entry) []vault.Entry
	// Remainder returns the entry that replaces an erased one, if the rest of its compartment needs it.
	Remainder func(vault.Entry) (vault.Entry, bool)
	// Forget erases the data that the application keeps beside some entries of v.
	Forget func(ctx context.Context, e *Erasure, v *vault.Vault, ids []uuid.UUID) error
	// SweepCopy runs after entries were erased from a copy of the vault.
	SweepCopy func(context.Context, *vault.Vault) error

	// Unlocked does the work that has waited for the console's vault to be unlocked.
	Unlocked func(context.Context, *vault.Vault) error
	// BeforeAdopt and AfterAdopt run when the node's own vault takes over the entries of another.
	BeforeAdopt func(own, other *vault.Vault) error
	AfterAdopt  func(ctx context.Context, own *vault.Vault) error
}

// Note describes a vault entry that is not a person.
type Note struct {
	Counted bool   // it counts towards [Report.Notes]
	Warning string // for an erasure that takes it, but not its whole compartment
}

// Apps lists all applications that use the vault. The first that claims an entry decides what it is.
type Apps []App

func (apps Apps) note(p *vault.Person) (Note, bool) {
	for _, app := range apps {
		if app.Note == nil {
			continue
		}
		if note, ok := app.Note(p); ok {
			return note, true
		}
	}
	return Note{}, false
}

func (apps Apps) isNote(p *vault.Person) bool {
	_, ok := apps.note(p)
	return ok
}

// Unlocked calls [App.Unlocked] for every application, even if some fail.
func (apps Apps) Unlocked(ctx context.Context, v *vault.Vault) (err error) {
	for _, app := range apps {
		if app.Unlocked != nil {
			err = errors.Join(err, app.Unlocked(ctx, v))
		}
	}
	return err
}

// Adopt copies the entries of another vault into the node's own, and returns how many were new.
func (apps Apps) Adopt(ctx context.Context, own, other *vault.Vault) (added int, err error) {
	for _, app := range apps {
		if app.BeforeAdopt == nil {
			continue
		}
		if err := app.BeforeAdopt(own, other); err != nil {
			return 0, err
		}
	}
	if added, err = own.Adopt(ctx, other); err != nil {
		return added, err
	}
	for _, app := range apps {
		if app.AfterAdopt != nil {
			err = errors.Join(err, app.AfterAdopt(ctx, own))
		}
	}
	return added, err
}
