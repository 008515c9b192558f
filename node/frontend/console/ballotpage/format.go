package ballotpage

import (
	"strings"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web/published"
)

// TextLines returns the lines of a text that are not empty.
func TextLines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

// UncountedQuestion wraps a question of a draft for the templates that results use too.
func UncountedQuestion(q ballots.DraftQuestion, of *ballots.BallotDraft) published.Question {
	return published.Question{DraftQuestion: q, Ballot: of, Weights: of.Weights, InMeeting: of.Item != nil}
}

// ReplaceableText describes how often a vote may be replaced. It is empty if there is no limit.
func ReplaceableText(limit *int) string {
	if limit == nil || *limit < 0 {
		return ""
	}
	return ballots.Replaceable(*limit)
}

// localTimeLayout is the format of a datetime-local input.
const localTimeLayout = "2006-01-02T15:04"

// FormTime formats a ballot's time for a datetime-local input, in the organisation's zone if the
// ballot has none.
func FormTime(text, zone string) string {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return ""
	}
	return at.In(locale.Zone(zone)).Format(localTimeLayout)
}
