package members

import (
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// The questions that an import asks when a file's numbers do not identify the members reliably.
var (
	askRenumbered = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "the members have been renumbered, so they are recognised by their names and email addresses",
		Hint:    "check the changes; if you keep members who are not in the file, give them unused numbers",
	}
	askReplaced = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "this number now has another name and another email address, so it may be another person",
		Hint:    "existing votes keep the earlier name and address; if it is the same person, also fix the address in each open vote",
	}
	askDuplicate = roll.Finding{
		Field:   roll.Name,
		Reason:  roll.SameName,
		Message: "a member with this name and email address is on the list under another number",
		Hint:    "if they are one person, remove the member who is not in the file, or they will get two cards",
	}
)

// ask adds a question about some lines of the file. It does nothing if there are no lines.
func (u *Update) ask(question roll.Finding, lines []int) {
	if len(lines) == 0 {
		return
	}
	question.Asks = true
	question.Line = lines[0]
	if len(lines) > 1 {
		question.Lines = lines[:min(len(lines), roll.MaxLines)]
		question.Rows = len(lines)
	}

	u.Findings = append(u.Findings, question)
	u.Asked++
}

// askAboutIdentities adds the questions about rows that may have been paired with the wrong member,
// or with none. matched holds the member of each row. u.Missing must be complete.
func (u *Update) askAboutIdentities(rows []roll.Row, matched []*Member, renumbered bool) {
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

	u.ask(askRenumbered, moved)
	u.ask(askReplaced, replaced)
	u.ask(askDuplicate, duplicates)
}
