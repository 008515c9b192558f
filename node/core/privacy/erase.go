package privacy

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/removals"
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
	// AcceptRisk allows erasing the whole compartment of an unfinished vote or meeting.
	AcceptRisk bool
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
	if err := e.refuseUnfinished(); err != nil {
		return Report{}, err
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

	if !r.DryRun {
		if err := removals.Note(v.DataDir()); err != nil {
			return Report{}, err
		}
	}

	if notice := backup.ErasureNotice(v.DataDir()); notice != "" {
		e.Remains("%s", notice)
	}
	e.Remains("Anything that was downloaded, printed, emailed or published is not erased.")
	return e.report, nil
}

// refuseUnfinished protects a vote or meeting that still needs its voters' names and codes.
func (e *Erasure) refuseUnfinished() error {
	c := e.Index.Of(e.Tag)
	if !e.Whole() || !c.Unfinished || e.DryRun || e.AcceptRisk {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "not-closed", "wait until it has closed, or accept the risk",
		"“%s” has not finished. Without the names, nobody could check its roll or send a card again", c.Title).
		Try(problem.GiveOption, "accept-risk")
}

// Vault returns the node's own vault.
func (e *Erasure) Vault() *vault.Vault { return e.vault }

// Tags returns the tags of the compartments that the erasure concerns.
func (e *Erasure) Tags() []string { return e.tags }

// Chosen returns the entries to erase from the node's own vault.
func (e *Erasure) Chosen() []vault.Entry { return e.chosen }

// IsNamedIn reports whether a text mentions one of the people to erase.
func (e *Erasure) IsNamedIn(text string) bool {
	notes := &vault.Person{Notes: text}
	return slices.ContainsFunc(e.chosen, func(entry vault.Entry) bool { return mentions(entry.Person.Name)(notes) })
}

// FoundElsewhere reports that a store other than the vault has data to erase; see [Report.Elsewhere].
func (e *Erasure) FoundElsewhere() { e.report.Elsewhere = true }

// Whole reports whether a whole compartment is erased.
func (e *Erasure) Whole() bool { return len(e.IDs) == 0 }

// Remains reports a copy that is not erased.
func (e *Erasure) Remains(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(e.report.Remaining, text) {
		e.report.Remaining = append(e.report.Remaining, text)
	}
}

// Warn adds a warning to the report.
func (e *Erasure) Warn(text string) {
	if !slices.Contains(e.report.Warnings, text) {
		e.report.Warnings = append(e.report.Warnings, text)
	}
}

// choose finds the selected entries, and checks that the roles own them.
func (e *Erasure) choose(roles users.Roles) (err error) {
	var tags []string
	if e.Whole() {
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
			if c.Warnings != nil {
				e.report.Warnings = append(e.report.Warnings, c.Warnings(e)...)
			}
		}
	}
	e.chosen, err = e.entriesIn(e.vault)
	return err
}

// entriesIn returns the selected entries of the vault, or of a copy of it, with the notes that the
// applications relate to them.
func (e *Erasure) entriesIn(v *vault.Vault) (all []vault.Entry, err error) {
	var notes []vault.Entry
	for entry, err := range v.Of(e.tags...) {
		if err != nil {
			return nil, err
		}
		if e.Whole() || slices.Contains(e.IDs, entry.ID) {
			all = append(all, entry)
		} else if e.Index.apps.isNote(&entry.Person) {
			notes = append(notes, entry)
		}
	}

	for _, app := range e.Index.apps {
		if app.Related != nil {
			all = append(all, app.Related(all, notes)...)
		}
	}
	return all, nil
}

func (e *Erasure) count() {
	donors := map[string]bool{}
	for _, entry := range e.chosen {
		switch note, isNote := e.Index.apps.note(&entry.Person); {
		case entry.HasFile():
			e.report.Receipts++
		case isNote:
			if note.Counted {
				e.report.Notes++
			}
			if note.Warning != "" && !e.Whole() {
				e.Warn(note.Warning)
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
		if entry.HasFile() || e.Index.apps.isNote(&entry.Person) {
			continue
		}
		names[vault.Fold(entry.Person.Name)] = true
		if !e.Whole() {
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
			e.Remains("“%s” keeps %s.", c.Title, problem.Plural(n, "other entry with a matching name", "other entries with matching names"))
		}
	}
	return err
}

// forget removes entries, and the data that applications keep beside them, from a vault.
func (e *Erasure) forget(ctx context.Context, v *vault.Vault, entries []vault.Entry) error {
	if e.DryRun || len(entries) == 0 {
		return nil
	}
	ids := make([]uuid.UUID, len(entries))
	for i := range entries {
		ids[i] = entries[i].ID
	}
	for _, app := range e.Index.apps {
		if app.Forget == nil {
			continue
		}
		if err := app.Forget(ctx, e, v, ids); err != nil {
			return err
		}
	}

	var blanked []vault.Entry
	for _, app := range e.Index.apps {
		if app.Remainder == nil || e.Whole() {
			continue
		}
		for _, entry := range entries {
			if rest, ok := app.Remainder(entry); ok {
				blanked = append(blanked, rest)
			}
		}
	}
	overwritten, err := v.Replace(ctx, ids, blanked)
	e.report.Overwritten = e.report.Overwritten && overwritten
	return err
}
