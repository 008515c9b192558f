package privacy

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
)

// Request selects the data to erase: the entries in IDs or, if there are none, the compartment of Tag.
type Request struct {
	Index  Index
	Stores []Store
	Tag    string
	IDs    []uuid.UUID
	DryRun bool
}

// Report describes an erasure. It names no person.
type Report struct {
	Entries     int
	People      int // a donor counts once, however many gifts they made
	Receipts    int
	Notes       int  // descriptions of payments, declarations and rules for bank statements
	Elsewhere   bool // codes, card files, an agenda or entries in a copy of the vault are erased
	Overwritten bool // see [vault.Vault.Forget]
	Warnings    []string
	Remaining   []string // a sentence for each copy that is not erased
}

// Erasure is an erasure in progress.
type Erasure struct {
	Request
	vault  *vault.Vault
	tags   []string      // of the compartments concerned
	chosen []vault.Entry // in the node's own vault
	report Report
}

// Erase removes people from all stores. The vault comes last, so that an interrupted erasure can be
// repeated. The caller must sweep the outbox afterwards. Data that the roles do not own is treated as
// missing, with [vault.ErrNoEntry].
func Erase(ctx context.Context, v *vault.Vault, roles users.Roles, r Request) (Report, error) {
	e := &Erasure{Request: r, vault: v, report: Report{Overwritten: true}}
	if err := e.choose(roles); err != nil {
		return Report{}, err
	}
	if len(e.chosen) == 0 && !r.DryRun { // an erasure that finds nothing must change nothing
		preview := r
		preview.DryRun = true
		if report, err := Erase(ctx, v, roles, preview); err != nil || !report.Elsewhere {
			return report, err
		}
	}
	e.count()
	if err := e.reportOtherEntries(roles); err != nil {
		return Report{}, err
	}

	for _, s := range r.Stores {
		if err := s.Erase(ctx, e, s.Path); err != nil {
			return Report{}, fmt.Errorf("erasing from %s: %w", s.Path, err)
		}
	}
	if err := e.forget(ctx, v, e.chosen); err != nil {
		return Report{}, err
	}

	if notice := backup.ErasureNotice(v.DataDir()); notice != "" {
		e.remains("%s", notice)
	}
	if durable.Exists(filepath.Join(v.DataDir(), files.Dir)) {
		e.remains("Notarised files are not in the vault, and stay until each is erased.")
	}
	e.remains("Anything that was downloaded, printed, emailed or published is not erased.")
	return e.report, nil
}

// whole reports whether a whole compartment is erased.
func (e *Erasure) whole() bool { return len(e.IDs) == 0 }

func (e *Erasure) remains(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(e.report.Remaining, text) {
		e.report.Remaining = append(e.report.Remaining, text)
	}
}

func (e *Erasure) warn(text string) {
	if !slices.Contains(e.report.Warnings, text) {
		e.report.Warnings = append(e.report.Warnings, text)
	}
}

// choose finds the selected entries, and checks that the roles own them.
func (e *Erasure) choose(roles users.Roles) (err error) {
	var tags []string
	if e.whole() {
		tags = []string{e.Tag}
	}
	for _, id := range e.IDs {
		entry, err := e.vault.Get(id)
		if err != nil {
			return err
		}
		tags = append(tags, entry.Ballot)
	}

	for _, tag := range tags {
		c := e.Index.Of(tag)
		if !c.OwnedBy(roles) {
			return vault.ErrNoEntry
		}
		if !slices.Contains(e.tags, tag) {
			e.tags = append(e.tags, c.Tags...)
			e.report.Warnings = append(e.report.Warnings, c.warnings(e.whole(), e.DryRun)...)
		}
	}
	e.chosen, err = e.entriesIn(e.vault)
	return err
}

func (c Compartment) warnings(whole, dryRun bool) (all []string) {
	if c.Unfinished {
		all = append(all, fmt.Sprintf("“%s” has not finished. Cards keep working, but erased members cannot be found by name or sent their cards again.", c.Title))
	}
	if whole && c.Kind == Meeting {
		all = append(all, minutesWarning(dryRun))
	}
	if whole && c.Kind == Book {
		all = append(all, "Donor letters and tax claims need these details, and the law may require you to keep receipts.")
	}
	return all
}

func minutesWarning(dryRun bool) string {
	if dryRun {
		return "The minutes lose their names and notes. Save them first."
	}
	return "The minutes have lost their names."
}

// entriesIn returns the selected entries of the vault, or of a copy of it, with the waiting statement
// lines and rules that name those people.
func (e *Erasure) entriesIn(v *vault.Vault) (all []vault.Entry, err error) {
	var notes, particulars []vault.Entry
	for entry, err := range v.Of(e.tags...) {
		if err != nil {
			return nil, err
		}
		if e.whole() || slices.Contains(e.IDs, entry.ID) {
			all = append(all, entry)
		} else if treasury.IsBookingNote(&entry.Person) {
			notes = append(notes, entry)
		} else if entry.Person.Name == registry.ParticularsDocument {
			particulars = append(particulars, entry)
		}
	}

	// Long minutes take several entries, which are unreadable once one is gone.
	for _, part := range particulars {
		sameDocument := func(other vault.Entry) bool {
			return other.Ballot == part.Ballot && other.Person.Name == part.Person.Name
		}
		if slices.ContainsFunc(all, sameDocument) {
			all = append(all, part)
		}
	}

	names := map[string]bool{}
	for _, entry := range all {
		if len(notes) > 0 && !entry.HasFile() && !treasury.IsNote(&entry.Person) {
			names[entry.Person.Name] = true
		}
	}
	for _, note := range notes {
		for name := range names {
			if treasury.BookingNoteNames(&note.Person, name) {
				all = append(all, note)
				break
			}
		}
	}
	return all, nil
}

func (e *Erasure) count() {
	donors := map[string]bool{}
	for _, entry := range e.chosen {
		switch {
		case entry.HasFile():
			e.report.Receipts++
		case entry.Person.Name == registry.ParticularsDocument:
			if !e.whole() {
				e.warn("The place, the apologies, the notes on all items, and the names of the chair, secretary, movers and tellers, are erased together.")
			}
		case treasury.IsNote(&entry.Person):
			e.report.Notes++
			if treasury.IsBookingNote(&entry.Person) && !e.whole() {
				e.warn("This includes rules or statement lines with the name. The lines keep their dates and amounts.")
			}
		case e.Index.Of(entry.Ballot).Kind == Book:
			donors[vault.Fold(entry.Person.Name)] = true
		default:
			e.report.People++
		}
	}
	e.report.People += len(donors)
	e.report.Entries = len(e.chosen)
}

// reportOtherEntries names the compartments that keep entries about the same people. It looks only in
// those that the roles own, or an officer would learn who is a donor.
func (e *Erasure) reportOtherEntries(roles users.Roles) error {
	erased, names := map[uuid.UUID]bool{}, map[string]bool{}
	var inNotes []func(*vault.Person) bool
	for _, entry := range e.chosen {
		erased[entry.ID] = true
		if entry.HasFile() || treasury.IsNote(&entry.Person) {
			continue
		}
		names[vault.Fold(entry.Person.Name)] = true
		if !e.whole() {
			inNotes = append(inNotes, mentions(entry.Person.Name))
		}
	}

	owned, err := e.Index.Owned(e.vault, roles)
	for _, c := range owned {
		n := 0
		for other, err := range e.vault.Of(c.Tags...) {
			if err != nil {
				return err
			}
			noted := slices.ContainsFunc(inNotes, func(has func(*vault.Person) bool) bool { return has(&other.Person) })
			if !erased[other.ID] && (noted || names[vault.Fold(other.Person.Name)]) {
				n++
			}
		}
		if n > 0 {
			e.remains("“%s” keeps %s.", c.Title, problem.Plural(n, "other entry with a matching name", "other entries with matching names"))
		}
	}
	return err
}

// forget removes entries and their codes from a vault.
func (e *Erasure) forget(ctx context.Context, v *vault.Vault, entries []vault.Entry) error {
	if e.DryRun || len(entries) == 0 {
		return nil
	}
	ids := make([]uuid.UUID, len(entries))
	for i := range entries {
		ids[i] = entries[i].ID
	}
	for _, ballot := range e.ballots() {
		if err := registry.ForgetCodes(ctx, v, ballot, ids); err != nil {
			return err
		}
	}

	var blanked []vault.Entry
	for _, entry := range entries {
		if rest, ok := treasury.WithoutDetails(entry); ok && !e.whole() {
			blanked = append(blanked, rest)
		}
	}
	overwritten, err := v.Replace(ctx, ids, blanked)
	e.report.Overwritten = e.report.Overwritten && overwritten
	return err
}

// ballots returns the IDs under which the compartments can have codes.
func (e *Erasure) ballots() (all []record.ContentID) {
	for _, tag := range e.tags {
		if id, err := record.ParseContentID(tag); err == nil {
			all = append(all, id)
		}
	}
	return all
}
