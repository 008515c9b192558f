package members

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Update holds the differences between the member list and a file.
type Update struct {
	Added     []Member `json:"added"`
	Changed   []Change `json:"changed"`
	Missing   []Member `json:"missing"` // on the list, but not in the file
	Unchanged int      `json:"unchanged"`

	Findings []roll.Finding `json:"findings"`
	Wrong    int            `json:"wrong"`  // errors in the file; with any, there are no differences
	Asked    int            `json:"asked"`  // doubts that need confirmation
	Lapsed   int            `json:"lapsed"` // see [roll.Roll]
	// Token identifies these differences and doubts. Passing it to [Update.Apply] confirms them.
	Token string `json:"token"`
	// IdentityDoubts warns of rows that may have been paired with the wrong member, or with none. It names
	// them in fields that [roll.Finding.Unquoted] removes.
	IdentityDoubts []roll.Finding `json:"identity_doubts,omitempty"`

	displaced []Member    // the missing members whose numbers the file gives to other people
	replaced  []uuid.UUID // the members whose rows now describe unrelated people
}

// Change is a member whose details differ in the file.
type Change struct {
	Member               // with the new details
	Fields []FieldChange `json:"fields"`

	// savedAs is the member's ID after the update. Existing ballots find a voter's current email
	// address by that ID. If the row may describe another person, the ID is new, so that this person
	// does not receive the earlier member's cards.
	savedAs uuid.UUID
}

// FieldChange is one changed value.
type FieldChange struct {
	Field string `json:"field"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// Compare reads a file of members and compares it with the list. It writes nothing.
func Compare(v *vault.Vault, in io.Reader, o roll.Options) (*Update, error) {
	o.Members = true
	file, err := roll.Read(in, o)
	if bad, ok := errors.AsType[*roll.FileError](err); ok {
		return nil, bad.Refusal("bad-roll", "the list")
	}
	if err != nil {
		return nil, err
	}
	return compare(v, file)
}

func compare(v *vault.Vault, file *roll.Roll) (*Update, error) {
	u := &Update{Added: []Member{}, Changed: []Change{}, Missing: []Member{}, Findings: append([]roll.Finding{}, file.Findings...),
		Wrong: file.Wrong, Asked: file.Asked, Lapsed: file.Lapsed}
	if file.Wrong > 0 {
		return u, nil
	}
	list, err := List(v)
	if err != nil {
		return nil, err
	}
	given := givenFields(file.Columns)
	rows := file.Rows
	pairs, renumbered := match(list, rows, nil)

	taken := make([]bool, len(list))
	for i, pair := range pairs {
		old := Member{ID: uuid.New()}
		if pair.Known >= 0 {
			old = list[pair.Known]
			taken[pair.Known] = true
		}

		// A newcomer who takes over a number must not inherit details such as the email address.
		kept := old
		if pair.Unsure && roll.Unrelated(&old.Person, &rows[i].Person) {
			kept = Member{ID: old.ID}
			u.replaced = append(u.replaced, old.ID)
		}

		now := kept.updated(&rows[i], given)
		switch {
		case pair.Known < 0:
			u.Added = append(u.Added, now)
		case now == old:
			u.Unchanged++
		default:
			id := now.ID
			if pair.Unsure {
				id = uuid.New()
			}
			u.Changed = append(u.Changed, Change{now, differences(&old, &now), id})
		}
	}
	for i := range list {
		if !taken[i] {
			u.Missing = append(u.Missing, list[i])
		}
	}
	u.IdentityDoubts = append(identityDoubts(list, rows, pairs, renumbered), u.findDisplaced(rows)...)
	u.Token = u.token()
	return u, nil
}

// match pairs the rows of a file with members; see [roll.Match].
func match(list []Member, rows []roll.Row, linked map[int]int) (pairs []roll.Pairing, renumbered bool) {
	known := make([]*vault.Person, len(list))
	for i := range list {
		known[i] = &list[i].Person
	}
	listed := make([]*vault.Person, len(rows))
	for i := range rows {
		listed[i] = &rows[i].Person
	}
	return roll.Match(known, listed, linked)
}

// findDisplaced records the missing members whose numbers are in the file, and returns the doubt that
// names them, if there are any.
func (u *Update) findDisplaced(rows []roll.Row) []roll.Finding {
	doubt := doubtDisplaced
	holders := byNumber(u.Missing)
	for i := range rows {
		if holder := holders[plainNumber(&rows[i].Person)]; holder != nil {
			u.displaced = append(u.displaced, *holder)
			addRow(&doubt, &rows[i], holder.Person.Name)
		}
	}
	return withRows(doubt)
}

// givenFields returns the fields for which a file has a column. The others keep their values, so a
// file with only names and email addresses does not erase phone numbers.
func givenFields(columns []roll.Column) map[string]bool {
	given := map[string]bool{string(roll.Name): true, "addr1": slices.Contains(columns, roll.House)}
	for _, c := range columns {
		given[string(c)] = c != roll.Voter // a voter ID is never reused
	}
	return given
}

// updated returns the member with a row's values in the given fields.
func (m Member) updated(row *roll.Row, given map[string]bool) Member {
	from := row.Person.Fields()
	for i, f := range m.Person.Fields() {
		if given[f.Name] {
			*f.Text = *from[i].Text
		}
	}
	if given[string(roll.Weight)] && !row.NoWeight {
		m.Weight = row.Weight
	} else if row.Shares > 0 {
		m.Weight = row.Shares
	}
	return m
}

func differences(old, now *Member) (changes []FieldChange) {
	from, to := old.values(), now.values()
	for _, name := range append(vault.FieldNames(), string(roll.Weight)) {
		if from[name] != to[name] {
			changes = append(changes, FieldChange{name, from[name], to[name]})
		}
	}
	return changes
}

func (u *Update) token() string {
	sum := sha256.New()
	for i := range u.Added {
		fmt.Fprintf(sum, "+ %s %d\n", u.Added[i].Person.Canonical(), u.Added[i].Weight)
	}
	for _, c := range u.Changed {
		fmt.Fprintf(sum, "~ %s %q\n", c.ID, c.Fields)
	}
	for i := range u.Missing {
		fmt.Fprintf(sum, "- %s\n", u.Missing[i].ID)
	}
	for _, f := range u.Findings {
		if f.Asks {
			fmt.Fprintf(sum, "? %q\n", f)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// Empty reports whether the file and the list agree.
func (u *Update) Empty() bool { return len(u.Added)+len(u.Changed)+len(u.Missing) == 0 }

// Summary counts the differences, without naming anybody.
func (u *Update) Summary() string {
	return fmt.Sprintf("%d new, %d changed, %d not in the file, %d unchanged", len(u.Added), len(u.Changed), len(u.Missing), u.Unchanged)
}

// Err returns a refusal if the file has errors.
func (u *Update) Err() error {
	if u.Wrong == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "bad-roll", "correct the list, and try again", "the list has %s, so nothing was changed", problem.Plural(u.Wrong, "error", "errors"))
}

// Fate says what happens to the members who are missing from a file. Neither choice is safe as a default:
// a kept member gets a card, and a removed one loses their vote.
type Fate string

// The fates of missing members.
const (
	Remove Fate = "remove"
	Keep   Fate = "keep" // they lose a number that the file gives to somebody else
)

// Leavers returns the IDs of the members whom [Update.Apply] takes off the list.
func (u *Update) Leavers(missing Fate) []uuid.UUID {
	ids := slices.Clone(u.replaced)
	if missing == Remove {
		for i := range u.Missing {
			ids = append(ids, u.Missing[i].ID)
		}
	}
	return ids
}

// Apply writes the differences atomically. agreed is the Token of the preview that the user confirmed; it
// may be empty if the file raises no questions. missing may be empty if nobody is missing.
func (u *Update) Apply(ctx context.Context, v *vault.Vault, agreed string, missing Fate) error {
	switch {
	case u.Wrong > 0:
		return u.Err()
	case agreed == "" && u.Asked > 0:
		return problem.Refuse(problem.ClassUsage, "not-agreed", "review the questions first, then agree", "%s your agreement, so nothing was changed",
			problem.Plural(u.Asked, "question about the list needs", "questions about the list need")).Try(problem.GiveOption, "dry-run")
	case agreed != "" && agreed != u.Token:
		return problem.Refuse(problem.ClassFailure, "changed", "review the differences again", "the file or the member list has changed since the preview")
	case len(u.Missing) > 0 && missing != Remove && missing != Keep:
		return problem.Refuse(problem.ClassUsage, "members-missing", "keep them with the option keep-missing, or remove them",
			"%s not in the file, so nothing was changed", problem.Plural(len(u.Missing), "member is", "members are")).
			Try(problem.GiveOption, "remove-missing")
	}
	var erase []uuid.UUID
	add := make([]vault.Entry, 0, len(u.Added)+len(u.Changed))
	for i := range u.Added {
		add = append(add, u.Added[i].entry())
	}
	for i := range u.Changed {
		entry := u.Changed[i].entry()
		entry.ID = u.Changed[i].savedAs
		erase = append(erase, u.Changed[i].ID)
		add = append(add, entry)
	}
	if missing == Remove {
		for i := range u.Missing {
			erase = append(erase, u.Missing[i].ID)
		}
	} else {
		for _, m := range u.displaced {
			m.Person.Number = ""
			erase = append(erase, m.ID)
			add = append(add, m.entry())
		}
	}
	if len(erase)+len(add) == 0 {
		return nil
	}
	_, err := v.Replace(ctx, erase, add)
	return err
}
