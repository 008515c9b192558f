package public

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
)

// Explained reports whether the question or one of its options comes with a text or a link.
func (q shownQuestion) Explained() bool {
	return q.Details != "" || slices.ContainsFunc(q.DraftQuestion.Options, func(o ballots.DraftOption) bool {
		return o.Statement != "" || o.Link != ""
	})
}

// Lines splits a text at its line breaks, which templates would show as escapes.
func (shownQuestion) Lines(text string) []string {
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
}

// Host returns the site that a candidate's link leads to.
func (shownQuestion) Host(link string) string {
	u, err := url.Parse(link)
	if err != nil {
		return link
	}
	return u.Host
}
