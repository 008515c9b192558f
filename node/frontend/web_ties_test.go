package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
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

// TestTiesOnPages settles each kind of tie on the console, and reads the outcome there, on the public
// page and in the minutes.
func TestTiesOnPages(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	e, officer := remote.Elections(client), s.Officer("olga", users.Officer)
	public := &webtest.Site{T: t, URL: s.Node.Status().Public}
	candidates := []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}, {Label: "Cy"}}
	for _, c := range []struct {
		question       ballots.DraftQuestion
		votes          []string
		asks, decision string
		shows          string
	}{
		{ballots.DraftQuestion{Options: candidates, Seats: 2}, []string{"ana", "ben", "cy"}, "Who else won?", "by=lot&winner=cy&winner=ben", "settled by lot"},
		{ballots.DraftQuestion{Options: candidates}, []string{"ana", "ben"}, "Hold a run-off", "by=run-off", "goes to a run-off"},
		{ballots.DraftQuestion{Motion: true}, []string{"yes", "no"}, "Which answer won?", "by=chair&winner=yes", "casting vote"},
		{ballots.DraftQuestion{Options: candidates, Rule: ranked.InstantRunoff}, []string{"ana", "ben"}, "Who drops out?", "by=lot&exclude=ana", "Excluded:"},
	} {
		draft := &ballots.BallotDraft{Title: c.asks, Recorded: true, Desks: []string{"this"}, Questions: []ballots.DraftQuestion{c.question}}
		name := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot
		ballot, path := name.ID.String(), "/elections/"+name.ID.String()
		ballottest.VoteAtDesk(t, e, ballot, ballottest.Choosing(c.votes...)...)
		ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
		ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})

		s.Get(officer, path+"/count").Want(t, http.StatusOK, "Check what your rules say", c.asks)
		review := s.Get(officer, path+"/do/decide?question=q1&"+c.decision).Want(t, http.StatusOK)
		s.Post(officer, path+"/do/decide", review.FilledForm(t)...)
		s.Get(officer, path+"/count").Want(t, http.StatusOK, "The organiser states", c.shows)
		for _, page := range []string{"", "/minutes"} {
			public.Get(public.Browser(), "/en"+path+page).Want(t, http.StatusOK, "The organiser states", c.shows)
			for _, tag := range locale.Languages() {
				public.Get(public.Browser(), "/"+tag.String()+path+page).Want(t, http.StatusOK)
			}
		}
		if c.question.Rule != "" {
			s.Get(officer, path+"/files/"+name.Short()+"-1.blt").Want(t, http.StatusOK, "3 1\n-3\n1 1 0\n1 2 0\n0\n")
		}
	}
}
