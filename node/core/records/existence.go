package records

import (
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/proof"
)

// UncheckedSightings is the limit that accompanies the sightings of a receipt.
const UncheckedSightings = "whether a person saw or accepted the record: " +
	"nodes sign sightings automatically, and a missing one proves nothing"

// HasSightings reports whether a receipt was made with a search for sightings, and there was a
// cosigner to search for.
func HasSightings(e *proof.Existence) bool { return len(e.Seen)+len(e.NotShown) > 0 }

// ExistenceRows returns the labelled lines that say by when a record existed.
func ExistenceRows(e *proof.Existence) [][2]string {
	rows := [][2]string{{"existed by", boundText(e.By) + ", " + conditionText(e.Parties)}}
	for _, seen := range e.Seen {
		rows = append(rows, [2]string{"seen by", fmt.Sprintf("%s, %s by its own clock", seen.Party, boundText(seen.Time))})
	}
	for _, missing := range e.NotShown {
		rows = append(rows, [2]string{"not shown", missing.Party})
	}
	return rows
}

// boundText formats a time of a [proof.Existence].
func boundText(t time.Time) string {
	if t.IsZero() {
		return "a time after the year 9999"
	}
	return t.UTC().Format(time.DateTime) + " UTC"
}

// conditionText names the parties that would all have to be wrong. The first is the writer.
func conditionText(parties []proof.PartyTime) string {
	var names []string
	for _, p := range parties {
		names = append(names, p.Party)
	}

	last := len(names) - 1
	if last == 0 {
		return fmt.Sprintf("unless %s lied or had a slow clock; no other party vouches for the time", names[0])
	}
	return fmt.Sprintf("unless %s and %s each lied or had a slow clock", strings.Join(names[:last], ", "), names[last])
}
