package frontend_test

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

func newOffice(t *testing.T) (*webtest.Site, *http.Client, ballots.Elections) {
	t.Helper()
	s := webtest.NewSite(t, web.Options{})
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	return s, s.Officer("olga", users.Officer), remote.Elections(client)
}

func definitionOf(t *testing.T, e ballots.Elections, ballot string) *ballots.BallotDraft {
	t.Helper()
	s, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	return s.Definition
}

// save presses the form's main button after edits. It skips the page of the draft.
func save(t *testing.T, s *webtest.Site, c *http.Client, form webtest.Answer, edits ...string) webtest.Answer {
	t.Helper()
	return s.Post(c, form.Request.URL.Path, form.FilledForm(t, append(edits, "save", "yes", "publish", "yes")...)...)
}

// The ballot is full of values that the form's fields cannot represent.
func TestAmendFormPreservesUneditedValues(t *testing.T) {
	t.Parallel()
	s, c, e := newOffice(t)
	for _, times := range []string{
		`"opens": "2099-01-01T08:00:30+05:30", "closes": "2099-01-02T08:00:00+05:30"`,
		`"zone": "Europe/Berlin"`,
		`"zone": "Europe/Berlin", "closes": "2099-10-25T02:30:00+02:00", "autoclose": true`,
	} {
		d, err := ballots.ReadBallotDraft([]byte(`{"title": "Board\u200c", ` + times + `, "recorded": true, "overwrite": 0, "language": "fr",
			"desks": ["` + ledgertest.Origin("stranger").String() + `", "this"], "questions": [
			{"id": "chair", "text": "Who chiars?", "rule": "instant-runoff", "lot": ["c", "a", "b"], "shuffle": true, "options": [
				{"id": "a", "label": "An", "statement": "One.\n\nTwo\u202e.", "link": "https://example.org/a"},
				{"id": "b", "label": "Ben\nOkoro"}, {"id": "c", "label": "Cy"}]},
			{"id": "first", "text": "First\nchoice?", "rule": "scottish-stv", "max": 1, "options": ["X", "Y"]},
			{"id": "two", "text": "Two?", "seats": 2, "max": 1, "min": 1, "threshold": {"of": "valid", "more": [1, 4]}, "options": ["X", "Y"]},
			{"id": "fee", "text": "", "motion": true, "turnout": {"more": [1, 3]}, "options": [{"id": "up", "label": "Raise"}, {"id": "same", "label": "Keep"}]},
			{"id": "roof", "text": "Roof?", "details": "Slate.\nNot tin.", "amount": "900 EUR", "motion": true, "threshold": {"of": "cast", "least": [2, 3]}}]}`))
		nodetest.Must(t, err)
		ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
		want, path := definitionOf(t, e, ballot), "/elections/"+ballot+"/amend"
		form := s.Get(c, path).Want(t, http.StatusOK, "Order drawn by lot")
		save(t, s, c, form).Want(t, http.StatusUnprocessableEntity, "would not change the ballot")
		save(t, s, c, form, "q0-list", "Dev").Want(t, http.StatusUnprocessableEntity, `id="q0-discard-lot-error"`)
		review := save(t, s, c, form, "q0-text", "Who chairs?", "q0-c0-name", "Anne").Want(t, http.StatusOK, "These are your changes")
		webtest.CheckPage(t, path, review.Text)
		review = save(t, s, c, review, "q0-c0-name", "Ann").Want(t, http.StatusOK, "These are your changes") // edited after the review
		save(t, s, c, review).Want(t, http.StatusSeeOther)
		want.Questions[0].Text, want.Questions[0].Options[0].Label = "Who chairs?", "Ann"
		if got := definitionOf(t, e, ballot); !reflect.DeepEqual(got, want) {
			t.Errorf("got  %+v\nwant %+v", got, want)
		}
	}
}

func TestDefineFormRejectsInvalidDrafts(t *testing.T) {
	t.Parallel()
	s, c, e := newOffice(t)
	const details = "typed &amp; kept"
	valid := []string{"title", "Board", "q0-c0-name", "Ana", "q0-details", "typed & kept"}
	for _, test := range []struct {
		kind, field string
		edits       []string
	}{
		{"election", "title", []string{"title", " "}},
		{"election", "q0-c0-name", []string{"q0-c0-name", ""}},
		{"election", "q0-c1-name", []string{"q0-c1-name", "Ana"}},
		{"election", "q0-c2-name", []string{"q0-c2-statement", "Vote for me."}},
		{"election", "q0-c0-link", []string{"q0-c0-link", "javascript:alert(1)"}},
		{"election", "q0-c0-statement", []string{"q0-c0-statement", strings.Repeat("é", election.MaxStatement)}},
		{"election", "q0-list", []string{"q0-list", strings.Repeat("Ben\n", 2)}},
		{"election", "q0-seats", []string{"q0-seats", "three"}},
		{"election", "q0-max", []string{"q0-max", "2"}},
		{"election", "closes", []string{"opens", "2099-01-19T20:00", "closes", "2099-01-18T20:00"}},
		{"election", "zone", []string{"closes", "2099-01-18T20:00", "zone", "Atlantis"}},
		{"election", "voters", []string{"voters", "desk"}},
		{"motion", "q0-for", []string{"q0-for", "Contre", "q0-against", "Pour"}},
		{"motion", "q0-share", []string{"q0-majority", "other", "q0-share", "4/3"}},
		{"motion", "q0-turnout", []string{"q0-turnout", "half"}},
	} {
		page := save(t, s, c, s.Get(c, "/votes/new?kind="+test.kind), slices.Concat(valid, test.edits)...).
			Want(t, http.StatusUnprocessableEntity, `id="`+test.field+`-error"`, `href="#`+test.field+`"`, details)
		webtest.CheckPage(t, test.field, page.Text)
	}
	if all, err := e.List(t.Context(), ballots.ListBallots{}, nil); err != nil || len(all) > 0 {
		t.Errorf("invalid drafts were written: %v, %v", all, err)
	}
}

func TestDefineFormWorksWithoutJavaScript(t *testing.T) {
	t.Parallel()
	const path = "/votes/new"
	s, c, e := newOffice(t)
	form := s.Get(c, path+"?kind=motion")
	for _, edits := range [][]string{
		{"title", "Fee", "language", "fr", "q0-for", "Augmenter", "q0-majority", "two-thirds", "q0-turnout", "20%", "add-question", "motion"},
		{"title", "Meeting", "add-question", "election"},
		{"remove-question", "q1"},
		{"q2-text", "Board", "q2-seats", "2", "q2-c0-name", "Ana", "q2-majority", "absolute", "q2-shuffle", "on", "add-candidate", "q2"},
		{"q2-c3-name", "Ben", "q2-c3-statement", "One.\r\nTwo.", "q2-list", "Cem\r\n\r\n"},
	} {
		form = s.Post(c, path, form.FilledForm(t, edits...)...).Want(t, http.StatusOK)
	}
	form.Want(t, http.StatusOK, "<b><bdi>Non</bdi></b>", "Choose up to 2.")
	first := save(t, s, c, form).Want(t, http.StatusSeeOther).Header.Get("Location")
	if again := save(t, s, c, form).Header.Get("Location"); again != first {
		t.Errorf("resubmitting the form created two ballots: %s and %s", first, again)
	}
	want := []ballots.DraftQuestion{{
		ID: "q1", Text: "Fee", Motion: true, Max: 1, Seats: 1,
		Options:   []ballots.DraftOption{{ID: "yes", Label: "Augmenter"}, {ID: "no", Label: "Non"}, {ID: "abstain", Label: "Abstention"}},
		Threshold: &ballots.DraftThreshold{Of: election.OfForAndAgainst, Least: [2]int64{2, 3}},
		Turnout:   &ballots.DraftThreshold{Of: election.OfRegistered, Least: [2]int64{20, 100}},
	}, {
		ID: "q2", Text: "Board", Max: 2, Seats: 2, Shuffle: true,
		Options:   []ballots.DraftOption{{ID: "ana", Label: "Ana"}, {ID: "ben", Label: "Ben", Statement: "One.\nTwo."}, {ID: "cem", Label: "Cem"}},
		Threshold: &ballots.DraftThreshold{Of: election.OfCast, More: [2]int64{1, 2}},
	}}
	if got := definitionOf(t, e, "Meeting").Questions; !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}

	warned := save(t, s, c, s.Get(c, path), "title", "Roof", "q0-list", "Yes\nNo").Want(t, http.StatusOK, "Not saved yet", "define it as a motion")
	save(t, s, c, warned).Want(t, http.StatusSeeOther)
}
