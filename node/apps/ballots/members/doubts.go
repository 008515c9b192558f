package members

import (
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// The doubts that an import reports when a file's numbers do not identify the members reliably. They
// need no confirmation, because existing votes keep such members' earlier addresses; see idAfter.
var (
	doubtRenumbered = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "the members have been renumbered, so they are recognised by their names and email addresses",
		Hint:    "check the changes; if you keep members who are not in the file, give them unused numbers",
	}
	doubtReplaced = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "the email address has changed together with the name or number, so this may be another person",
		Hint:    "existing votes keep the earlier name and address; if it is the same person, also fix the address in each open vote",
	}
	doubtDuplicate = roll.Finding{
		Field:   roll.Name,
		Reason:  roll.SameName,
		Message: "a member with this name and email address is on the list under another number",
		Hint:    "if they are one person, remove the member who is not in the file, or they will get two cards",
	}
)

// addDoubt adds a doubt about some lines of the file. It does nothing if there are no lines.
func (u *Update) addDoubt(doubt roll.Finding, lines []int) {
	if len(lines) == 0 {
		return
	}
	doubt.Line = lines[0]
	if len(lines) > 1 {
		doubt.Lines = lines[:min(len(lines), roll.MaxLines)]
		doubt.Rows = len(lines)
	}

	u.IdentityDoubts = append(u.IdentityDoubts, doubt)
}

// checkIdentities adds the doubts about rows that may have been paired with the wrong member,
// or with none. matched holds the member of each row. u.Missing must be complete.
func (u *Update) checkIdentities(rows []roll.Row, matched []*Member, renumbered bool) {
	missing := map[string]*vault.Person{}
	for i := range u.Missing {
		p := &u.Missing[i].Person
		missing[roll.NameAndEmailKey(p)] = p
	}

	var moved, replaced, duplicates []int
	for i := range rows {
		row := &rows[i]
		switch member := matched[i]; {
		case member == nil:
			if other := missing[roll.NameAndEmailKey(&row.Person)]; other != nil && roll.MayBeOnePerson(other, &row.Person) {
				duplicates = append(duplicates, row.Line)
			}
		case u.ids[i] != member.ID:
			replaced = append(replaced, row.Line)
		case renumbered && byNumber(&member.Person) != byNumber(&row.Person):
			moved = append(moved, row.Line)
		}
	}

	u.addDoubt(doubtRenumbered, moved)
	u.addDoubt(doubtReplaced, replaced)
	u.addDoubt(doubtDuplicate, duplicates)
}
