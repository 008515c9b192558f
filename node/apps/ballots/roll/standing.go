package roll

import (
	"slices"
	"strings"
	"time"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// standingColumn says how an unread column shows whether a member is in good standing.
type standingColumn string

const (
	statusColumn standingColumn = "status" // a word such as "Active"
	activeColumn standingColumn = "active" // yes for a member in good standing
	lapsedColumn standingColumn = "lapsed" // yes, or a date, for one who is not
	expiryColumn standingColumn = "expiry" // the last day of the membership
)

const (
	hasLapsed     = "this membership seems to have ended or to be suspended"
	unknownStatus = "this status may not give the right to vote"
)

// standingOf classifies the heading of an unread column. It returns "" for other columns.
func standingOf(heading string) standingColumn {
	for core := range headingCores(heading) {
		if c := known().standing[core.key]; c != "" && core.ofMember {
			return c
		}
	}
	return ""
}

// doubtStanding asks about a cell that suggests that the member has no vote.
func (t *table) doubtStanding(c *cell) {
	const few = 4 // words; a longer remark may speak of others
	words := strings.Fields(vault.Fold(c.text[:min(len(c.text), MaxCell)]))
	key, kind := strings.Join(words, ""), t.heading.standing[c.at]
	switch {
	case strings.ContainsAny(c.text, crosses), len(words) <= few && isGone(words[:min(len(words), 2)]):
		c.reportQuestion(Gone, hasGone, removeGone)
	case (len(words) <= 2*few || kind != "") && hasPhrase(words, known().lapsed),
		kind == activeColumn && known().no[key],
		kind == lapsedColumn && key != "" && !known().no[key] && !isFuture(c.text, t.opts.Now),
		kind == expiryColumn && isPast(c.text, t.opts.Now):
		c.reportQuestion(Gone, hasLapsed, removeGone)
	case kind == statusColumn && key != "" && !saysActive(key, words):
		c.reportQuestion(Gone, unknownStatus, removeGone)
	}
}

// hasPhrase reports whether a word, or two adjacent words, are in a set.
func hasPhrase(words []string, set map[string]bool) bool {
	for i := range words {
		if set[words[i]] || (i > 0 && set[words[i-1]+" "+words[i]]) {
			return true
		}
	}
	return false
}

// possibleDays returns the days that a cell can mean: none, one, or two if day and month can be
// swapped. A year alone means its last day.
func possibleDays(text string) []time.Time {
	text = strings.TrimSpace(vault.ASCIIDigits(text))
	if len(text) == 4 {
		text += "-12-31"
	}
	d, bad := sheet.ReadDate(strings.TrimSpace(timeOfDay().ReplaceAllString(text, "")))
	if bad == sheet.ShortYear {
		d.Year += 2000
	} else if bad != "" {
		return nil
	}
	return []time.Time{d.Time(), d.In(sheet.MonthFirst).Time()}
}

var timeOfDay = sheet.Pattern(`[T ]\d\d?:\d\d.*$`)

// isPast reports whether a cell can mean a day that is over.
func isPast(text string, now time.Time) bool {
	return slices.ContainsFunc(possibleDays(text), func(day time.Time) bool { return day.AddDate(0, 0, 1).Before(now) })
}

// isFuture reports whether a cell is a date that cannot be in the past.
func isFuture(text string, now time.Time) bool {
	return possibleDays(text) != nil && !isPast(text, now)
}

// saysActive reports whether a status means that the member is active: it is a word for yes, or has
// a phrase such as "active" and does not begin with a word for no. key is its words, joined.
func saysActive(key string, words []string) bool {
	return known().yes[key] || (hasPhrase(words, known().active) && !known().no[words[0]])
}
