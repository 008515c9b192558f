package model

// An [Answer] is part of node/api, which must not gain fields or methods. The other packages of the
// treasury therefore read and set its hidden fields through these functions.

// IsSplit reports whether an answer has more than one part.
func IsSplit(a Answer) bool { return a.more != nil }

// ShownMark returns the mark that [Answer.Since] has given an answer, or "".
func ShownMark(a Answer) string { return a.since }

// SeenOf returns what was shown for an answer's line. It is empty unless the answer is to be booked
// exactly as written.
func SeenOf(a Answer) SeenList { return a.seen }

// WithSeen returns an answer that is to be booked exactly as written, by a person who was shown a list.
func WithSeen(a Answer, seen SeenList) Answer {
	a.seen = seen
	return a
}

// GuessedCellsOf returns the cells of an answer that a plan of release 0.8.0 guessed, and nobody edited.
func GuessedCellsOf(a Answer) GuessedCells { return a.guessed }

// WithGuessedCells returns an answer for which [GuessedCellsOf] returns cells.
func WithGuessedCells(a Answer, cells GuessedCells) Answer {
	a.guessed = cells
	return a
}

// IsUnlinked reports whether an answer pays a debt, but must not be linked to one automatically.
func IsUnlinked(a Answer) bool { return a.unlinked }

// AsUnlinked returns an answer for which [IsUnlinked] reports true.
func AsUnlinked(a Answer) Answer {
	a.unlinked = true
	return a
}
