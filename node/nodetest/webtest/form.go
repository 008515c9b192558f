package webtest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"pyvnode/node/nodetest"
)

// FilledForm returns the fields that a browser sends for the form with the ID "form", after edits.
// Both are pairs of name and value.
func (a Answer) FilledForm(t testing.TB, edits ...string) []string {
	t.Helper()
	return a.formFields(t, "id", "form", edits)
}

// FormsTo is like [Answer.FilledForm] for the forms that are sent to a path.
func (a Answer) FormsTo(t testing.TB, path string, edits ...string) []string {
	t.Helper()
	return a.formFields(t, "action", path, edits)
}

// formFields returns the fields of the forms whose attribute key has the value want.
func (a Answer) formFields(t testing.TB, key, want string, edits []string) (pairs []string) {
	t.Helper()
	doc, err := html.Parse(strings.NewReader(a.Text))
	nodetest.Must(t, err)
	attr := func(n *html.Node, key string) (string, bool) {
		if i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key }); i >= 0 {
			return n.Attr[i].Val, true
		}
		return "", false
	}
	values := url.Values{}
	for n := range doc.Descendants() {
		name, named := attr(n, "name")
		owner := ""
		for up := range n.Ancestors() {
			if up.Data == "form" {
				owner, _ = attr(up, key)
			}
		}
		if !named || owner != want {
			continue
		}
		value, hasValue := attr(n, "value")
		kind, _ := attr(n, "type")
		_, checked := attr(n, "checked")
		switch {
		case n.Data == "button", (kind == "checkbox" || kind == "radio") && !checked:
			continue
		case kind == "checkbox" && !hasValue:
			value = "on"
		case n.Data == "textarea" && n.FirstChild != nil:
			value = n.FirstChild.Data
		case n.Data == "select":
			for option := range n.ChildNodes() {
				if _, selected := attr(option, "selected"); selected || option == n.FirstChild {
					value, _ = attr(option, "value")
				}
			}
		}
		values.Add(name, value)
	}
	for edit := range slices.Chunk(edits, 2) {
		values.Set(edit[0], edit[1])
	}
	for name, all := range values {
		for _, value := range all {
			pairs = append(pairs, name, value)
		}
	}
	return pairs
}

// DefineVote fills in the form for a new election, publishes it, and returns the path of the vote.
func (s *Site) DefineVote(c *http.Client, edits ...string) string {
	s.T.Helper()
	const path = "/votes/new"
	fields := s.Get(c, path).FilledForm(s.T, append(edits, "save", "yes", "publish", "yes")...)
	return strings.TrimSuffix(s.Post(c, path, fields...).Want(s.T, http.StatusSeeOther).Header.Get("Location"), "/list")
}
