package treasury

// An [Answer] is part of node/api, which must not gain fields or methods. The other packages of the
// treasury therefore read and set its hidden fields through these functions.

// isSplit reports whether an answer has more than one part.
func (a Answer) isSplit() bool { return a.more != nil }

// shownMark returns the mark that [Answer.Since] has given an answer, or "".
func (a Answer) shownMark() string { return a.since }

// seenOf returns what was shown for an answer's line. It is empty unless the answer is to be booked
// exactly as written.
func (a Answer) seenOf() seenList { return a.seen }

// withSeen returns an answer that is to be booked exactly as written, by a person who was shown a list.
func (a Answer) withSeen(seen seenList) Answer {
	a.seen = seen
	return a
}

// guessedCellsOf returns the cells of an answer that a plan of release 0.8.0 guessed, and nobody edited.
func (a Answer) guessedCellsOf() guessedCells { return a.guessed }

// withGuessedCells returns an answer for which [Answer.guessedCellsOf] returns cells.
func (a Answer) withGuessedCells(cells guessedCells) Answer {
	a.guessed = cells
	return a
}

// isUnlinked reports whether an answer pays a debt, but must not be linked to one automatically.
func (a Answer) isUnlinked() bool { return a.unlinked }

// asUnlinked returns an answer for which [Answer.isUnlinked] reports true.
func (a Answer) asUnlinked() Answer {
	a.unlinked = true
	return a
}
