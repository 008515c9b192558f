package frontend_test

import (
	"encoding/json"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

var liveAddress = regexp.MustCompile(`data-live="([^"]+)"`)

// TestMeetingPages takes the chair's less common paths, which the browser test of a whole meeting
// leaves out, and reads the public pages in every language.
func TestMeetingPages(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Cast, o.Public, o.CastPage = true, &web.Options{Listen: "127.0.0.1:0"}, &web.Options{Listen: "127.0.0.1:0"}
	})
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	c, meetings := s.Officer("olga", users.Officer), ballots.MeetingsOf(remote.Elections(client))
	public, voting := &webtest.Site{T: t, URL: s.Node.Status().Public}, &webtest.Site{T: t, URL: s.Node.Status().CastPage}
	submit := func(path string, edits ...string) webtest.Answer {
		t.Helper()
		action, _, _ := strings.Cut(path, "?")
		return s.Post(c, action, s.Get(c, path).Want(t, http.StatusOK).FilledForm(t, edits...)...)
	}
	pathOf := func(a webtest.Answer) string {
		t.Helper()
		return strings.TrimSuffix(a.Want(t, http.StatusSeeOther).Header.Get("Location"), "/list")
	}

	submit("/meetings/new", "quorum", "many").Want(t, http.StatusUnprocessableEntity, "Enter a title", "whole number")
	first := pathOf(submit("/meetings/new", "publish", "yes", "title", "Spring meeting", "quorum", "2", "proxies", "1"))
	for _, title := range []string{"Boats", "Huts", "Private plan", "Mistake"} {
		submit(first+"/agenda/item", "title", title, "q0-majority", "all-members", "votes", "recorded", "save", "yes").Want(t, http.StatusSeeOther)
	}
	review := submit(first+"/amend", "quorum", "4").Want(t, http.StatusOK, "These are your changes")
	path := pathOf(s.Post(c, first+"/amend", review.FilledForm(t)...))
	id, chair := strings.TrimPrefix(path, "/elections/"), path+"/chair"
	agenda := func() []ballots.AgendaItem {
		t.Helper()
		m, err := meetings.Meeting(t.Context(), ballots.MeetingQuestion{Meeting: id}, nil)
		nodetest.Must(t, err)
		return m.Agenda
	}
	items := agenda()
	submit(path+"/agenda/item?item="+items[1].ID, "title", "Sheds", "votes", "secret", "save", "yes").Want(t, http.StatusSeeOther)
	s.Post(c, path+"/agenda", "item", items[3].ID, "remove", "yes").Want(t, http.StatusOK, "Remove this item")
	s.Post(c, path+"/agenda", "item", items[3].ID, "remove", "yes", "sure", "yes").Want(t, http.StatusSeeOther)
	if items = agenda(); len(items) != 3 || items[1].Draft.Title != "Sheds" || !items[1].Secret {
		t.Fatalf("the agenda is %+v", items)
	}

	const passphrase = "a boat for every member"
	s.Post(c, "/voters/vault", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusSeeOther)
	preview := s.Upload(c, path+"/list", "Name\nAna Lee\nBen Roe\nCy Doe\nDi Poe\n").Want(t, http.StatusOK)
	s.Post(c, path+"/list/enter", "file", preview.Value(t, "file")).Want(t, http.StatusSeeOther)
	s.WaitFor(c, path, "4 members can vote")
	s.Get(c, chair).Want(t, http.StatusOK, "Start check-in", "of all members")
	submit(path+"/do/open").Want(t, http.StatusSeeOther)

	members, err := meetings.Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: id}, nil)
	nodetest.Must(t, err)
	s.Post(c, chair, "action", "open", "item", items[0].ID).Want(t, http.StatusUnprocessableEntity, "Nobody is present")
	s.Post(c, path+"/attendance", "door", "on").Want(t, http.StatusOK, "Let members check in")
	s.Post(c, path+"/attendance", "in", members[0].VoterID).Want(t, http.StatusOK, "is checked in")
	s.Post(c, path+"/voter/"+members[1].VoterID+"/proxy", "holder", members[0].VoterID, "sure", "yes").Want(t, http.StatusSeeOther)
	s.Get(c, path+"/voter/"+members[0].VoterID).Want(t, http.StatusOK, "Present", "Also votes for")
	s.Get(c, path+"/attendance?show=present").Want(t, http.StatusOK, "1 by proxy", "Holds 1 proxy", "No quorum")
	search := s.Post(c, path+"/attendance", "find", "Ana").Want(t, http.StatusOK, "Ana Lee")
	live, err := http.NewRequest(http.MethodGet, s.URL+html.UnescapeString(liveAddress.FindStringSubmatch(search.Text)[1]), nil)
	nodetest.Must(t, err)
	live.Header.Set("Accept", "application/json")
	if update := s.Do(c, live).Want(t, http.StatusOK, "Ana Lee"); strings.Count(update.Text, "/voter/") != 1 || strings.Contains(live.URL.RawQuery, "Ana") {
		t.Errorf("the update of a search at %v is %s", live.URL, update.Text)
	}

	open := func(item ballots.AgendaItem) {
		t.Helper()
		warning := s.Post(c, chair, "action", "open", "item", item.ID).Want(t, http.StatusOK, "2 present, 4 needed")
		for range 2 { // a double click
			s.Post(c, chair, warning.FilledForm(t, "sure", "yes")...).Want(t, http.StatusSeeOther)
		}
	}
	open(items[0])
	stopped := "/elections/" + agenda()[0].Ballot.String()
	s.Post(c, chair, "action", "close", "item", items[1].ID).Want(t, http.StatusUnprocessableEntity)
	s.Post(c, chair, "action", "stop", "item", items[0].ID).Want(t, http.StatusSeeOther)
	if page := public.Get(public.Browser(), "/en"+stopped).Want(t, http.StatusOK, "Stopped without a count"); strings.Contains(page.Text, "carried") {
		t.Error("a stopped item has an outcome")
	}
	public.Get(public.Browser(), "/en"+stopped+"/my-vote").Want(t, http.StatusOK, "Votes cast before then do not count")
	open(items[0])
	for _, tag := range locale.Languages() {
		voting.Get(voting.Browser(), "/"+tag.String()+"/meetings/"+id).Want(t, http.StatusOK, "Boats")
	}
	running := agenda()[0].Ballot.String()
	s.Get(c, "/elections/"+running+"/count").Want(t, http.StatusOK, "The totals appear")
	if page := public.Get(public.Browser(), "/en/elections/"+running).Want(t, http.StatusOK, "The totals appear"); strings.Contains(page.Text, "carried") {
		t.Error("an open item shows how it stands")
	}
	public.Get(public.Browser(), "/files/"+running+"/results.csv").Want(t, http.StatusOK, "all,yes,Yes,,,", "all,,not voted,2,")
	public.Get(public.Browser(), "/files/"+running+"/result.json").Want(t, http.StatusOK, running, `"yes"`)
	s.Post(c, chair, "action", "close", "item", items[0].ID).Want(t, http.StatusOK, "2 members who are present have not voted")
	s.Post(c, chair, "action", "close", "item", items[0].ID, "sure", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(c, chair, "For: 0. Against: 0.")
	counted := "/elections/" + agenda()[0].Ballot.String()
	const noQuorum = "There was no quorum when this vote opened"
	s.Get(c, chair).Want(t, http.StatusOK, noQuorum)
	s.Get(c, counted+"/count").Want(t, http.StatusOK, noQuorum)
	s.Get(c, counted+"/chair").Want(t, http.StatusNotFound)
	for _, page := range []string{path, counted} {
		if shown := public.Get(public.Browser(), "/en"+page).Want(t, http.StatusOK, noQuorum); strings.Contains(shown.Text, "Private plan") {
			t.Errorf("%s shows an item that was never opened", page)
		}
	}
	for _, tag := range locale.Languages() {
		public.Get(public.Browser(), "/"+tag.String()+path).Want(t, http.StatusOK)
		for _, view := range []string{"", "projector"} { // with the ID that is on older cards
			var update struct{ HTML string }
			poll := "/api/v1/meetings/" + strings.TrimPrefix(first, "/elections/") + "?view=" + view + "&language=" + tag.String()
			nodetest.Must(t, json.Unmarshal([]byte(voting.Get(voting.Browser(), poll).Want(t, http.StatusOK).Text), &update))
			if !strings.Contains(update.HTML, "Boats") || (tag.String() == "en" && !strings.Contains(update.HTML, noQuorum)) {
				t.Errorf("%s: %s", poll, update.HTML)
			}
		}
	}
	for _, wrong := range []string{id + "?language=xx", "nonsense", strings.Repeat("0", 64), strings.TrimPrefix(counted, "/elections/")} {
		voting.Get(voting.Browser(), "/api/v1/meetings/"+wrong).Want(t, http.StatusNotFound)
	}

	open(items[1])
	s.Post(c, chair, "action", "close", "item", items[1].ID, "sure", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(c, chair, "The totals could reveal how members voted")
	s.Post(c, chair, "action", "stop", "item", items[1].ID).Want(t, http.StatusOK, "These votes decide nothing")
	s.WaitFor(c, "/", "Agree to decrypt the totals")
	submit("/elections/"+agenda()[1].Ballot.String()+"/do/count-sum").Want(t, http.StatusSeeOther)
	s.WaitFor(c, chair+"?item="+items[1].ID, "Details and downloads")

	submit(path+"/agenda/item", "title", "From the floor", "save", "yes").Want(t, http.StatusSeeOther)
	if next := agenda()[2]; !next.Next || next.Draft.Title != "From the floor" {
		t.Errorf("an item from the floor is not next: %+v", next)
	}
	s.Post(c, chair, "action", "withdraw", "item", items[2].ID).Want(t, http.StatusSeeOther)
	s.Post(c, chair, "action", "note", "text", "The treasurer reported.").Want(t, http.StatusSeeOther)
	s.Get(c, chair).Want(t, http.StatusOK, "Withdrawn", "The treasurer reported.")
	end := s.Post(c, chair, "action", "end").Want(t, http.StatusOK, "1 item has not been voted on")
	s.Post(c, chair, end.FilledForm(t, "sure", "yes")...).Want(t, http.StatusSeeOther)
	s.Get(c, path+"/count").Want(t, http.StatusOK, "Sign the minutes")
	submit(path+"/do/certify").Want(t, http.StatusSeeOther)
	s.Get(c, path+"/files/certificate.json").Want(t, http.StatusOK)
	for _, page := range []string{path, chair, path + "/agenda", path + "/attendance", path + "/count", "/", "/votes"} {
		s.Get(c, page).Want(t, http.StatusOK, "Spring meeting")
	}
}
