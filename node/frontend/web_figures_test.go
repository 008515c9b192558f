package frontend_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

// TestResultPagesShowDecidingFigures reads one weighted, reversed motion on the console, the public
// page and the minutes.
func TestResultPagesShowDecidingFigures(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	w, err := client.Writer(t.Context())
	nodetest.Must(t, err)
	draft := &ballots.BallotDraft{Title: "Fee", Recorded: true, Desks: []string{"this"}, Weights: true, Questions: []ballots.DraftQuestion{{
		Motion: true, Turnout: &ballots.DraftThreshold{Least: [2]int64{1, 2}},
		Threshold: &ballots.DraftThreshold{Of: election.OfForAndAgainst, Least: [2]int64{2, 3}},
	}}}
	own, err := ledger.ParseOrigin(s.Node.Status().ID.String())
	nodetest.Must(t, err)
	ballot := ballottest.DefineUnchecked(t, w, own, draft, func(d *election.Definition) { slices.Reverse(d.Questions[0].Options[:2]) })
	nodetest.Must(t, w.Close())
	e := remote.Elections(client)
	ballottest.VoteAtDesk(t, e, ballot, []ballottest.DeskVoter{{Choice: "no", Weight: 6}, {Choice: "yes", Weight: 3}, {Choice: "abstain", Weight: 4}, {Weight: 52}}...)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})

	tags := regexp.MustCompile(`<[^>]*>`)
	check := func(page webtest.Answer, wants ...string) {
		t.Helper()
		text := tags.ReplaceAllString(page.Want(t, http.StatusOK).Text, "")
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q:\n%s", page.Request.URL, want, text)
			}
		}
		// Neither the share of all valid votes nor the turnout by heads decides.
		if found := regexp.MustCompile(`46[.,]2|75[.,]0`).FindString(text); found != "" {
			t.Errorf("%s shows %s", page.Request.URL, found)
		}
	}
	english := []string{"In favour: 6 of 9 (66.7%). Needed: 6.", "Turnout by weight: 13 of 65 (20.0%). Needed: 33.", "The turnout by weight is too low.", "look reversed"}
	check(s.Get(s.Officer("olga", users.Officer), "/elections/"+ballot+"/count"), english...)
	public := &webtest.Site{T: t, URL: s.Node.Status().Public}
	for _, page := range []string{"", "/minutes"} {
		check(public.Get(public.Browser(), "/en/elections/"+ballot+page), english...)
		for _, tag := range locale.Languages() {
			f := locale.FormatOf(tag)
			check(public.Get(public.Browser(), "/"+tag.String()+"/elections/"+ballot+page), f.Percent(6, 9), f.Percent(13, 65))
		}
	}
}
