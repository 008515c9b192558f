package members

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// Newcomers holds the people of a ballot's roll who are not on the member list. A roll may have old
// numbers and details, so it only ever adds members, and never changes one.
type Newcomers struct {
	// IDs has the member of each row, or uuid.Nil if the row and the member list disagree.
	IDs []uuid.UUID
	// Doubts reports the rows that are left out, or added without their number. It names people in
	// fields that [roll.Finding.Unquoted] removes.
	Doubts []roll.Finding

	added []vault.Entry
}

// FindNewcomers compares a ballot's roll with the member list, and writes nothing. voting has the
// members who are registered in the ballot, and linked maps the index of a row to its member, if the
// row is such a voter.
func FindNewcomers(v *vault.Vault, file *roll.Roll, voting map[uuid.UUID]bool, linked map[int]uuid.UUID) (*Newcomers, error) {
	list, err := List(v)
	if err != nil {
		return nil, err
	}
	holders := byNumber(list)
	pairs, _ := match(list, withoutOthersNumbers(file.Rows, holders, voting), positions(list, linked))

	n := &Newcomers{IDs: make([]uuid.UUID, len(file.Rows))}
	numberTaken, leftOut := doubtNumberTaken, doubtLeftOut
	given := givenFields(file.Columns)
	claimed := map[uuid.UUID]bool{}
	for i, pair := range pairs {
		row := &file.Rows[i]
		if pair.Known >= 0 && list[pair.Known].ID == linked[i] {
			n.IDs[i] = linked[i]
			continue
		}

		member := candidate(list, row, pair, voting)
		switch {
		case member == nil:
			newcomer := Member{ID: uuid.New()}.updated(row, given)
			if holders[plainNumber(&row.Person)] != nil {
				newcomer.Person.Number = ""
				addRow(&numberTaken, row, row.Person.Name)
			}
			n.IDs[i] = newcomer.ID
			n.added = append(n.added, newcomer.entry())
		case !voting[member.ID] && !claimed[member.ID] && fits(&row.Person, &member.Person):
			n.IDs[i] = member.ID
			claimed[member.ID] = true
		default:
			addRow(&leftOut, row, row.Person.Name)
		}
	}
	n.Doubts = withRows(numberTaken, leftOut)
	return n, nil
}

// Add adds the newcomers to the member list, all or none.
func (n *Newcomers) Add(ctx context.Context, v *vault.Vault) error {
	if len(n.added) == 0 {
		return nil
	}
	_, err := v.Replace(ctx, nil, n.added)
	return err
}

// positions replaces the members' IDs by their indexes in list, and drops those who have left it.
func positions(list []Member, linked map[int]uuid.UUID) map[int]int {
	index := make(map[uuid.UUID]int, len(list))
	for i := range list {
		index[list[i].ID] = i
	}
	found := map[int]int{}
	for row, id := range linked {
		if at, ok := index[id]; ok {
			found[row] = at
		}
	}
	return found
}

// withoutOthersNumbers returns a copy of rows without the numbers that clearly belong to other
// people on the member list, so that such a number pairs nobody.
func withoutOthersNumbers(rows []roll.Row, holders map[string]*Member, voting map[uuid.UUID]bool) []roll.Row {
	rows = slices.Clone(rows)
	for i := range rows {
		p := &rows[i].Person
		holder := holders[plainNumber(p)]
		if holder == nil || sameName(p, &holder.Person) {
			continue
		}
		if voting[holder.ID] || roll.Unrelated(p, &holder.Person) {
			p.Number = ""
		}
	}
	return rows
}

// candidate returns the member whom a row may describe, or nil for a newcomer. A row that merely
// resembles a member who votes is a newcomer, because the ballot takes them for two people.
func candidate(list []Member, row *roll.Row, pair roll.Pairing, voting map[uuid.UUID]bool) *Member {
	at := max(pair.Known, pair.Like)
	if at < 0 {
		return nil
	}
	member := &list[at]
	resembles := pair.Known < 0 || !sameName(&row.Person, &member.Person)
	if resembles && voting[member.ID] {
		return nil
	}
	return member
}

// fits reports whether a row can be linked to a member, whatever their numbers. A linked voter's card
// goes to the member's email address, so the row must not give another one.
func fits(row, member *vault.Person) bool {
	sameEmail := row.Email == "" || strings.EqualFold(row.Email, member.Email)
	sameStreet := row.Address == "" || member.Address == "" || strings.EqualFold(row.Address, member.Address)
	return sameName(row, member) && sameEmail && sameStreet && !roll.BirthDatesDiffer(row, member)
}

func sameName(a, b *vault.Person) bool { return vault.PersonKey(a.Name) == vault.PersonKey(b.Name) }
