package frontend_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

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

// markup matches tags, and the rounds of a ranked count, which say in which round a candidate was
// elected.
var markup = regexp.MustCompile(`(?s)<details open>.*?</details>|<[^>]*>`)

// wantOnce checks that the text of a page has each sentence exactly once.
func wantOnce(t *testing.T, name string, page webtest.Answer, sentences ...string) {
	t.Helper()
	text := html.UnescapeString(markup.ReplaceAllString(page.Want(t, http.StatusOK).Text, ""))
	for _, sentence := range sentences {
		if n := strings.Count(text, sentence); n != 1 {
			t.Errorf("%s: %s says %q %d times", name, page.Request.URL.Path, sentence, n)
		}
	}
}

// resultSite is a node with a console and public pages.
type resultSite struct {
	*webtest.Site
	public    *webtest.Site
	officer   *http.Client
	elections ballots.Elections
}

func newResultSite(t *testing.T) *resultSite {
	t.Helper()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	return &resultSite{s, &webtest.Site{T: t, URL: s.Node.Status().Public}, s.Officer("olga", users.Officer), remote.Elections(client)}
}

// wantEverywhere checks the console's pages, the members' result page and the minutes of a vote.
func (s *resultSite) wantEverywhere(t *testing.T, name, ballot string, sentences ...string) {
	t.Helper()
	path := "/elections/" + ballot
	for _, page := range []string{"", "/count", "/files/minutes.html"} {
		wantOnce(t, name, s.Get(s.officer, path+page), sentences...)
	}
	wantOnce(t, name, s.public.Get(s.public.Browser(), "/en"+path), sentences...)
}

// TestEveryOutcomeOfAVote reads each kind of outcome on every page. Package mail tests the same
// outcomes in emails.
func TestEveryOutcomeOfAVote(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newResultSite(t)
	for _, o := range ballottest.Outcomes() {
		s.wantEverywhere(t, o.Name, o.Hold(t, s.elections), o.Says...)
	}
}

// TestEveryOutcomeInAMeeting reads each kind of outcome on the chair's page, the projector and phones, and
// in the minutes.
func TestEveryOutcomeInAMeeting(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newMeetingSite(t)
	hall := &webtest.Site{T: t, URL: s.Node.Status().CastPage}
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)

	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	members, err := s.meetings.Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: s.id}, nil)
	nodetest.Must(t, err)
	for _, member := range members {
		s.Post(s.officer, s.path+"/attendance", "in", member.VoterID).Want(t, http.StatusOK)
	}

	// Tellers cannot count rankings.
	outcomes := slices.DeleteFunc(ballottest.Outcomes(), func(o ballottest.Outcome) bool { return o.Question.Rule != "" })
	for i, o := range outcomes {
		draft := ballots.BallotDraft{Title: o.Name, Recorded: true, Questions: []ballots.DraftQuestion{o.Question}}
		_, err := s.meetings.Chair(t.Context(), ballots.Chairing{Meeting: s.id, Action: ballots.ChairAdd, Drafts: []ballots.BallotDraft{draft}}, nil)
		nodetest.Must(t, err)
		s.countOnPaper(s.status().Agenda[i].ID, o.Votes)
		for s.status().Agenda[i].Phase != ballots.ItemCounted {
			time.Sleep(10 * time.Millisecond)
		}
		if o.Decide != nil {
			item := s.status().Agenda[i].Ballot.String()
			ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDecide, Ballot: item, Decide: o.Decide})
		}

		last := o.Says[len(o.Says)-1]
		last = last[strings.LastIndex(last, " "):] // names are marked up
		hall.WaitFor(hall.Browser(), "/en/meetings/"+s.id, o.Name)
		hall.WaitFor(hall.Browser(), "/en/meetings/"+s.id, last)
		wantOnce(t, o.Name, hall.Get(hall.Browser(), "/en/meetings/"+s.id), o.Says...)

		phone := hall.Get(hall.Browser(), "/api/v1/meetings/"+s.id)
		phone.Text = webtest.Decode[struct{ HTML string }](t, phone).HTML
		wantOnce(t, o.Name, phone, o.Says...)
		wantOnce(t, o.Name, s.Get(s.officer, "/elections/"+s.status().Agenda[i].Ballot.String()+"/count"), o.Says...)
	}

	s.Post(s.officer, s.path+"/chair", "action", "end", "sure", "yes").Want(t, http.StatusSeeOther)
	minutes := s.Post(s.officer, s.path+"/minutes/print")
	decisions := strings.Split(minutes.Text, `<div class="decision">`)[1:]
	inPast := strings.NewReplacer(
		"The motion is carried.", "was carried with", "The motion is not carried.", "was lost with",
		"is elected", "was elected", "are elected", "were elected", "are tied", "were tied")
	for i, o := range outcomes {
		minutes.Text, _, _ = strings.Cut(decisions[i], "</div>")
		for _, sentence := range o.Says {
			wantOnce(t, o.Name, minutes, inPast.Replace(sentence))
		}
	}
}

// countOnPaper opens an item as a paper ballot, and enters the tellers' figures.
func (s *meetingSite) countOnPaper(item string, votes []string) {
	s.T.Helper()
	s.Post(s.officer, s.path+"/chair", "item", item, "action", "paper").Want(s.T, http.StatusSeeOther)

	var totals [3]int
	for _, vote := range votes {
		totals[map[string]int{"ben": 1, "no": 1, "cy": 2}[vote]]++
	}
	fields := []string{"item", item, "action", "close", "result", "figures", "q0-valid", strconv.Itoa(len(votes))}
	for i, total := range totals {
		fields = append(fields, fmt.Sprint("q0-", i), strconv.Itoa(total))
	}
	review := s.Post(s.officer, s.path+"/chair", fields...).Want(s.T, http.StatusOK)
	s.Post(s.officer, s.path+"/chair", review.FilledForm(s.T, "sure", "yes")...).Want(s.T, http.StatusSeeOther)
}

func TestLateVotesAreNoted(t *testing.T) {
	t.Parallel()
	s := newResultSite(t)
	draft := ballottest.Roof()
	draft.Closes = "2099-01-18T20:00:00Z"
	draft.Autoclose = new(false)
	ballot := ballottest.Act(t, s.elections, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, s.elections, ballot, ballottest.Choosing("yes", "", "")...)

	letDeadlinePass(t, s.elections, ballot)
	s.public.Get(s.public.Browser(), "/en/elections/"+ballot).Want(t, http.StatusOK, "members can still vote")
	for _, voter := range []string{"v1", "v2"} {
		ballottest.Act(t, s.elections, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: voter, Chosen: []string{"no"}})
	}
	ballottest.Act(t, s.elections, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	ballottest.Act(t, s.elections, ballots.Act{Action: election.ActionClose, Ballot: ballot})

	s.public.WaitFor(s.public.Browser(), "/en/elections/"+ballot, "is elected")
	s.wantEverywhere(t, "late", ballot, "No is elected.", "Two votes were cast or changed after the deadline, by the clock of")
	for _, tag := range locale.Languages() {
		s.public.Get(s.public.Browser(), "/"+tag.String()+"/elections/"+ballot).Want(t, http.StatusOK)
	}
	if signed := s.Get(s.officer, "/elections/"+ballot+"/files/result.json").Text; strings.Contains(signed, "deadline") {
		t.Errorf("the signed result has the note: %s", signed)
	}
}

// letDeadlinePass moves a ballot's deadline as close as the node accepts, and waits until it has passed.
func letDeadlinePass(t *testing.T, e ballots.Elections, ballot string) {
	t.Helper()
	var err error
	for lead := 2 * time.Second; lead < time.Minute; lead *= 2 { // a slow machine can miss a deadline
		end := time.Now().Add(lead).Truncate(time.Second)
		move := ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: end.Format(time.RFC3339)}
		if _, err = e.Act(t.Context(), move, nil); err == nil {
			time.Sleep(time.Until(end) + 2*time.Millisecond) // entries are dated in milliseconds
			return
		}
	}
	t.Fatal(err)
}
