package members

import (
	"slices"

	"pyvnode/node/apps/ballots/roll"
)

// The warnings ("doubts") that an import reports when a file does not identify the members reliably.
// They need no confirmation, because existing votes keep such members' earlier addresses; see
// Change.savedAs.
var (
	doubtRenumbered = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "the members have been renumbered, so they are recognised by their names and addresses",
		Hint:    "check the changes",
	}
	doubtReplaced = roll.Finding{
		Field:   roll.Name,
		Reason:  roll.UnsureMatch,
		Message: "a row replaces a member's details, but may be another person",
		Hint: "existing votes keep the earlier name and address. If it is the same person, also fix the address in each open vote; " +
			"if not, remove the earlier member from each vote that has not opened, and then add the member list to it again",
	}
	doubtDuplicate = roll.Finding{
		Field:   roll.Name,
		Reason:  roll.SameName,
		Message: "a new member may be the same person as a member who is not in the file",
		Hint:    "if they are one person, remove the member who is not in the file, or they will get two cards",
	}
	doubtDisplaced = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "a member who is not in the file loses their number, because the file gives it to somebody else",
		Hint:    "if you keep that member, you can give them a new number afterwards",
	}
)

// The doubts about adding the people of a ballot's roll to the member list.
var (
	doubtNumberTaken = roll.Finding{
		Field:   roll.Number,
		Reason:  roll.SameNumber,
		Message: "a newcomer joins the member list without a number, because another member has theirs",
		Hint:    "you can give them a new number on the member list afterwards",
	}
	doubtLeftOut = roll.Finding{
		Field:   roll.Name,
		Reason:  roll.UnsureMatch,
		Message: "a person is not added to the member list, because they may be on it with other details",
		Hint:    "they can still vote here; check the member list afterwards, and correct or add them there",
	}
)

// maxNamed limits the rows for which a doubt gives names. Further rows get at most a line number.
const maxNamed = 100

// identityDoubts returns the doubts about rows that may have been paired with the wrong member, or
// with none.
func identityDoubts(list []Member, rows []roll.Row, pairs []roll.Pairing, renumbered bool) []roll.Finding {
	moved, replaced, duplicate := doubtRenumbered, doubtReplaced, doubtDuplicate
	for i, pair := range pairs {
		row := &rows[i]
		switch {
		case pair.Like >= 0:
			addRow(&duplicate, row, roll.Transition(&list[pair.Like].Person, &row.Person))
		case pair.Unsure:
			addRow(&replaced, row, roll.Transition(&list[pair.Known].Person, &row.Person))
		case pair.Known >= 0 && renumbered && roll.NumbersDiffer(&list[pair.Known].Person, &row.Person):
			addRow(&moved, row, "")
		}
	}
	return withRows(moved, replaced, duplicate)
}

// withRows returns the doubts that concern at least one row.
func withRows(doubts ...roll.Finding) []roll.Finding {
	return slices.DeleteFunc(doubts, func(f roll.Finding) bool { return f.Rows == 0 })
}

// addRow adds a row to a doubt. example names the people concerned, and may be empty.
func addRow(doubt *roll.Finding, row *roll.Row, example string) {
	if doubt.Rows == 0 {
		doubt.Line = row.Line
	}
	doubt.Rows++

	if len(doubt.Lines) < roll.MaxLines {
		doubt.Lines = append(doubt.Lines, row.Line)
	}
	if example != "" && len(doubt.Examples) < maxNamed {
		doubt.Examples = append(doubt.Examples, example)
	}
}
