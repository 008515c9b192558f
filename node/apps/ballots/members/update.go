package members

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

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

	ids []uuid.UUID // the member of each row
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
		return nil, problem.Refuse(problem.ClassBad, "bad-roll", bad.Hint, "the list cannot be read: %s", bad.Message)
	}
	if err != nil {
		return nil, err
	}
	return compare(v, file, nil)
}

// Merge adds the people of a ballot's roll to the list and updates those who are on it. It removes
// nobody, and returns the member of each row and the [Update.IdentityDoubts]. voting has the members
// who are registered in the ballot already.
func Merge(ctx context.Context, v *vault.Vault, file *roll.Roll, voting map[uuid.UUID]bool) ([]uuid.UUID, []roll.Finding, error) {
	u, err := compare(v, file, func(member uuid.UUID) bool { return !voting[member] })
	if err != nil {
		return nil, nil, err
	}
	return u.ids, u.IdentityDoubts, u.Apply(ctx, v, u.Token, false) // the roll's doubts were confirmed with the roll
}

// compare compares a file with the list. For a ballot's roll, lacksVote reports whether the ballot still
// lacks a member. It is nil for a file of members.
func compare(v *vault.Vault, file *roll.Roll, lacksVote func(member uuid.UUID) bool) (*Update, error) {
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
	pairs, renumbered := match(list, file.Rows)
	rows := file.Rows
	if lacksVote != nil {
		rows = pairLatecomers(list, rows, pairs, lacksVote)
	}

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
		}

		now := kept.updated(&rows[i], given)
		id := now.ID
		switch {
		case pair.Known < 0:
			u.Added = append(u.Added, now)
		case now == old:
			u.Unchanged++
		default:
			if pair.Unsure {
				id = uuid.New()
			}
			u.Changed = append(u.Changed, Change{now, differences(&old, &now), id})
		}
		u.ids = append(u.ids, id)
	}
	for i := range list {
		if !taken[i] {
			u.Missing = append(u.Missing, list[i])
		}
	}
	u.IdentityDoubts = identityDoubts(list, rows, pairs, renumbered)
	u.Token = u.token()
	return u, nil
}

// match pairs the rows of a file with members; see [roll.Match].
func match(list []Member, rows []roll.Row) (pairs []roll.Pairing, renumbered bool) {
	known := make([]*vault.Person, len(list))
	for i := range list {
		known[i] = &list[i].Person
	}
	listed := make([]*vault.Person, len(rows))
	for i := range rows {
		listed[i] = &rows[i].Person
	}
	return roll.Match(known, listed, nil)
}

// pairLatecomers pairs each new row of a ballot's roll with a member who has the same details under
// another number, and whom the ballot lacks. After a renumbering, such a member's number may be taken in
// the ballot, so they can join it only with another. It returns the rows with the members' own numbers.
func pairLatecomers(list []Member, rows []roll.Row, pairs []roll.Pairing, lacksVote func(uuid.UUID) bool) []roll.Row {
	rows = slices.Clone(rows)
	paired := map[int]bool{}
	for i, pair := range pairs {
		if pair.Like < 0 || paired[pair.Like] {
			continue
		}
		member := &list[pair.Like]
		if lacksVote(member.ID) && agreeApartFromNumber(&member.Person, &rows[i].Person) {
			paired[pair.Like] = true
			pairs[i] = roll.Pairing{Known: pair.Like, Like: -1}
			rows[i].Person.Number = member.Person.Number
		}
	}
	return rows
}

// agreeApartFromNumber reports whether two people have the same name, and no conflicting birth date,
// email address or street.
func agreeApartFromNumber(a, b *vault.Person) bool {
	agree := func(x, y string) bool { return x == "" || y == "" || strings.EqualFold(x, y) }
	sameName := vault.PersonKey(a.Name) == vault.PersonKey(b.Name)
	return sameName && agree(a.Born, b.Born) && agree(a.Email, b.Email) && agree(a.Address, b.Address)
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

// Apply writes the differences atomically. Members who are missing from the file are removed only
// if removeMissing is set. agreed is the Token of the preview that the user confirmed; it may be
// empty if the file raises no questions.
func (u *Update) Apply(ctx context.Context, v *vault.Vault, agreed string, removeMissing bool) error {
	switch {
	case u.Wrong > 0:
		return u.Err()
	case agreed == "" && u.Asked > 0:
		return problem.Refuse(problem.ClassUsage, "not-agreed", "review the questions first, then agree", "%s your agreement, so nothing was changed",
			problem.Plural(u.Asked, "question about the list needs", "questions about the list need")).Try(problem.GiveOption, "dry-run")
	case agreed != "" && agreed != u.Token:
		return problem.Refuse(problem.ClassFailure, "changed", "review the differences again", "the file or the member list has changed since the preview")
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
	for i := 0; removeMissing && i < len(u.Missing); i++ {
		erase = append(erase, u.Missing[i].ID)
	}
	if len(erase)+len(add) == 0 {
		return nil
	}
	_, err := v.Replace(ctx, erase, add)
	return err
}
