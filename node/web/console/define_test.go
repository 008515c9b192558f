package console_test

import (
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/localapi"
	"pyvnode/node/nodetest"
	"pyvnode/node/web"
	"pyvnode/node/web/webtest"
)

// filledForm returns the fields that a browser sends for the form with the ID "form", after edits.
// Both are pairs of name and value.
func filledForm(t *testing.T, page webtest.Answer, edits ...string) (pairs []string) {
	t.Helper()
	doc, err := html.Parse(strings.NewReader(page.Text))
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
		owner, _ := attr(n, "form")
		for up := range n.Ancestors() {
			if up.Data == "form" {
				owner, _ = attr(up, "id")
			}
		}
		if !named || owner != "form" {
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
				if _, selected := attr(option, "selected"); selected {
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

func newOffice(t *testing.T) (*webtest.Site, *http.Client, ballots.Elections) {
	t.Helper()
	s := webtest.NewSite(t, web.Options{})
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	return s, s.Officer("olga", users.Officer), client.Elections()
}

func definitionOf(t *testing.T, e ballots.Elections, ballot string) *ballots.BallotDraft {
	t.Helper()
	s, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	return s.Definition
}

// TestAmendFormKeepsTheRest corrects two words in a ballot full of values that fields cannot hold.
func TestAmendFormKeepsTheRest(t *testing.T) {
	t.Parallel()
	s, c, e := newOffice(t)
	for _, times := range []string{
		`"opens": "2099-01-01T08:00:30+05:30", "closes": "2099-01-02T08:00:00+05:30"`,
		`"zone": "Europe/Berlin"`,
		`"zone": "Europe/Berlin", "closes": "2099-10-25T02:30:00+02:00", "autoclose": true`,
	} {
		d, err := ballots.ReadBallotDraft([]byte(`{"title": "Board\u200c", ` + times + `, "overwrite": 0, "language": "fr",
			"desks": ["this"], "questions": [
			{"id": "chair", "text": "Who chiars?", "rule": "instant-runoff", "lot": ["c", "a", "b"],
				"options": [{"id": "a", "label": "An"}, {"id": "b", "label": "Ben\nOkoro"}, {"id": "c", "label": "Cy"}]},
			{"id": "first", "text": "First\nchoice?", "rule": "instant-runoff", "max": 1, "options": ["X", "Y"]},
			{"id": "fee", "text": "", "motion": true, "turnout": {"more": [1, 3]}, "options": [{"id": "up", "label": "Raise"}, {"id": "same", "label": "Keep"}]},
			{"id": "roof", "text": "Roof?", "motion": true, "threshold": {"of": "cast", "least": [2, 3]}}]}`))
		nodetest.Must(t, err)
		ballot := nodetest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
		want, path := definitionOf(t, e, ballot), "/elections/"+ballot+"/amend"
		form := s.Get(c, path).Want(t, http.StatusOK, "Order drawn by lot")
		s.Post(c, path, filledForm(t, form)...).Want(t, http.StatusOK, "would not change the ballot")
		preview := s.Post(c, path, filledForm(t, form, "q0-text", "Who chairs?", "q0-options", "Ann\nBen Okoro\nCy")...)
		webtest.CheckPage(t, path, preview.Text)
		s.Post(c, "/elections", filledForm(t, preview)...).Want(t, http.StatusSeeOther)
		want.Questions[0].Text, want.Questions[0].Options[0].Label = "Who chairs?", "Ann"
		if got := definitionOf(t, e, ballot); !reflect.DeepEqual(got, want) {
			t.Errorf("got  %+v\nwant %+v", got, want)
		}
	}
}

// TestAmendFormKeepsOtherDesks covers a desk that the genesis document does not name.
func TestAmendFormKeepsOtherDesks(t *testing.T) {
	t.Parallel()
	s, c, e := newOffice(t)
	d := nodetest.Roof()
	d.Desks = []string{ledgertest.Origin("stranger").String(), "this"}
	path := "/elections/" + nodetest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String() + "/amend"
	s.Post(c, path, filledForm(t, s.Get(c, path))...).Want(t, http.StatusOK, "would not change the ballot")
}

// TestMotionForm defines a motion, with an edit below the preview.
func TestMotionForm(t *testing.T) {
	t.Parallel()
	const path = "/elections/new"
	s, c, e := newOffice(t)
	form := s.Post(c, path, filledForm(t, s.Get(c, path), "title", "Fee", "q0-motion", "on", "q0-options", "Contre\nPour", "language", "fr")...).
		Want(t, http.StatusOK, "look reversed", `name="q0-for" value="Contre"`)
	s.Post(c, path, filledForm(t, form, "q0-for", "", "q0-against", "", "closes", "2020-01-18T20:00", "autoclose", "on")...).Want(t, http.StatusOK, "is over")
	preview := s.Post(c, path, filledForm(t, form, "q0-for", "Augmenter", "q0-against", "")...).
		Want(t, http.StatusOK, `Augmenter</bdi> <span class="soft">(counts as <bdi>for</bdi>)`, `Non</bdi> <span class="soft">(counts as <bdi>against</bdi>)`)

	preview = s.Post(c, "/elections", filledForm(t, preview, "title", "Cotisation")...).Want(t, http.StatusOK, "Nothing was saved yet", "<h2><bdi>Cotisation")
	if all, err := e.List(t.Context(), ballots.ListBallots{}, nil); err != nil || len(all) > 0 {
		t.Fatalf("written without a preview: %v, %v", all, err)
	}
	s.Post(c, "/elections", filledForm(t, preview)...).Want(t, http.StatusSeeOther)
	if got := definitionOf(t, e, "Cotisation").Questions[0].Options; !slices.Equal(got, []ballots.DraftOption{{ID: "yes", Label: "Augmenter"}, {ID: "no", Label: "Non"}}) {
		t.Errorf("got %v", got)
	}
}
