// Package members keeps an organisation's member list in the vault, from one vote to the next.
//
// This package is internal to pyvnode, and can change with every release.
//
// Nothing about the list is published. Package registry copies the members into each ballot under
// fresh voter IDs and commitments, so outsiders cannot link one member's votes.
package members

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Member is a person on the member list.
type Member struct {
	ID     uuid.UUID    `json:"id"` // can change in an import; see Change.savedAs
	Person vault.Person `json:"person"`
	Weight int64        `json:"weight,omitempty"` // for weighted votes; 0 if none was given
}

func memberOf(e vault.Entry) Member { return Member{e.ID, e.Person, e.Weight} }

func (m *Member) entry() vault.Entry {
	e := vault.NewEntry(vault.MemberList, m.Person)
	e.ID, e.Weight = m.ID, m.Weight
	return e
}

// List returns all members, sorted by name.
func List(v *vault.Vault) ([]Member, error) {
	all := []Member{}
	for e, err := range v.Of(vault.MemberList) {
		if err != nil {
			return nil, err
		}
		all = append(all, memberOf(e))
	}
	sortByName(all)
	return all, nil
}

// Search returns up to [vault.MaxFound] members that match text, sorted by name. See
// [vault.Vault.Search] for what matches.
func Search(v *vault.Vault, text string) ([]Member, error) {
	entries, _, err := v.Search(text, vault.MemberList, vault.MaxFound)
	found := make([]Member, len(entries))
	for i, e := range entries {
		found[i] = memberOf(e)
	}
	sortByName(found)
	return found, err
}

func sortByName(all []Member) {
	folded := make(map[uuid.UUID]string, len(all))
	for i := range all {
		folded[all[i].ID] = vault.Fold(all[i].Person.Name)
	}
	slices.SortFunc(all, func(a, b Member) int {
		return cmp.Or(cmp.Compare(folded[a.ID], folded[b.ID]), slices.Compare(a.ID[:], b.ID[:]))
	})
}

// Get returns one member, or [vault.ErrNoEntry].
func Get(v *vault.Vault, id uuid.UUID) (Member, error) {
	e, err := v.Get(id)
	if err == nil && e.Ballot != vault.MemberList {
		return Member{}, vault.ErrNoEntry
	}
	return memberOf(e), err
}

// Save adds a member if m.ID is zero, and otherwise replaces that member's details. It returns the
// member's ID, or a [*vault.FieldError] if a value is invalid or duplicates another member's.
func Save(ctx context.Context, v *vault.Vault, m Member) (uuid.UUID, error) {
	all, err := List(v)
	if err == nil {
		err = m.check(all)
	}
	if err != nil {
		return m.ID, err
	}
	if m.ID == uuid.Nil {
		m.ID = uuid.New()
		_, err := v.Put(ctx, m.entry())
		return m.ID, err
	}
	if _, err := Get(v, m.ID); err != nil {
		return m.ID, err
	}
	_, err = v.Replace(ctx, []uuid.UUID{m.ID}, []vault.Entry{m.entry()})
	return m.ID, err
}

// check validates a member, and makes sure that nobody is on the list twice.
func (m *Member) check(all []Member) error {
	if err := m.Person.Check(); err != nil {
		return err
	}
	if m.Weight < 0 || m.Weight > roll.MaxWeight {
		return &vault.FieldError{Field: "weight", Detail: fmt.Sprintf("it is not a whole number from 1 to %d", roll.MaxWeight)}
	}
	number := plainNumber(&m.Person)
	name := vault.PersonKey(m.Person.Name)
	for i := range all {
		switch other := &all[i]; {
		case other.ID == m.ID:
		case number != "" && number == plainNumber(&other.Person):
			return &vault.FieldError{Field: "number", Detail: "another member has this number"}
		case other.Person == m.Person, m.Person.Born != "" && other.Person.Born == m.Person.Born && name == vault.PersonKey(other.Person.Name):
			return &vault.FieldError{Field: "name", Detail: "this member is already on the list"}
		}
	}
	return nil
}

func plainNumber(p *vault.Person) string { return strings.ReplaceAll(vault.Fold(p.Number), " ", "") }

// byNumber indexes the members who have a number by [plainNumber].
func byNumber(list []Member) map[string]*Member {
	holders := make(map[string]*Member, len(list))
	for i := range list {
		if number := plainNumber(&list[i].Person); number != "" {
			holders[number] = &list[i]
		}
	}
	return holders
}

// ErrEmpty is returned where members are needed and the list has none.
var ErrEmpty = problem.Refuse(problem.ClassUsage, "no-members", "import a list of members first", "the member list is empty")

// WriteTable writes members as a table for a spreadsheet. [Compare] reads it back unchanged.
func WriteTable(to io.Writer, all []Member) error {
	columns := []string{"name", "number", "email", "email2", "phone", "phone2", "dob", "lob", "nick", "addr1", "addr2", "zip", "city", "terr", "country", "language", "notes"}
	weighted := slices.ContainsFunc(all, func(m Member) bool { return m.Weight != 0 })
	if weighted {
		columns = append(columns, string(roll.Weight))
	}
	t, err := sheet.New(to, columns...)
	if err != nil {
		return err
	}
	for i := range all {
		values := all[i].values()
		row := make([]string, len(columns))
		for at, name := range columns {
			row[at] = values[name]
		}
		if err := t.Row(row...); err != nil {
			return err
		}
	}
	return t.Flush()
}

// values returns a member's fields and weight by name.
func (m *Member) values() map[string]string {
	values := map[string]string{}
	for _, f := range m.Person.Fields() {
		values[f.Name] = *f.Text
	}
	if m.Weight != 0 {
		values[string(roll.Weight)] = strconv.FormatInt(m.Weight, 10)
	}
	return values
}
