package frontend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// meetingSite is a console with an officer, and a meeting of three members that has not started.
type meetingSite struct {
	*webtest.Site
	officer  *http.Client
	meetings ballots.Meetings
	id, path string
}

func newMeetingSite(t *testing.T) *meetingSite {
	t.Helper()
	s := &meetingSite{Site: webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Cast, o.Public, o.CastPage = true, &web.Options{Listen: "127.0.0.1:0"}, &web.Options{Listen: "127.0.0.1:0"}
	})}
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	s.officer, s.meetings = s.Officer("olga", users.Officer), ballots.MeetingsOf(remote.Elections(client))
	defined := s.submit("/meetings/new", "publish", "yes", "title", "AGM", "proxies", "1", "quorum", "1", "contact", "The office", "opens", "2099-05-01T18:00")
	s.path = strings.TrimSuffix(defined.Want(t, http.StatusSeeOther).Header.Get("Location"), "/list")
	s.id = strings.TrimPrefix(s.path, "/elections/")

	const passphrase = "a boat for every member"
	s.Post(s.officer, "/voters/vault", "passphrase", passphrase, "again", passphrase)
	preview := s.Upload(s.officer, s.path+"/list", "Name,Number,Shares\nAna Lee,M1,60\nBen Roe,M2,25\nCy Doe,M3,15\n").Want(t, http.StatusOK)
	s.Post(s.officer, s.path+"/list/enter", "file", preview.Value(t, "file"), "keep", "on").Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path, "3 members can vote")
	return s
}

func (s *meetingSite) submit(path string, edits ...string) webtest.Answer {
	s.T.Helper()
	action, _, _ := strings.Cut(path, "?")
	action = strings.Replace(action, "/count", "/minutes/names", 1)
	return s.Post(s.officer, action, s.Get(s.officer, path).Want(s.T, http.StatusOK).FilledForm(s.T, edits...)...)
}

func (s *meetingSite) status() *ballots.MeetingStatus {
	m, err := s.meetings.Meeting(s.T.Context(), ballots.MeetingQuestion{Meeting: s.id}, nil)
	nodetest.Must(s.T, err)
	return m
}

func TestUnchangedMeetingFormsChangeNothing(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	add := ballots.Chairing{Meeting: s.id, Action: ballots.ChairAdd}
	nodetest.Must(t, json.Unmarshal([]byte(`[
		{"title": "Roof", "overwrite": 2, "questions": [{"text": "Roof", "for": "Approve", "against": "Reject", "details": "One.\nTwo.", "amount": "9000 GBP"}]},
		{"title": "Van", "sealed": true, "unopposed": true, "questions": [{"motion": true, "options": [{"id": "aye", "label": "Aye"}, "Nay"],
			"threshold": {"of": "members", "least": [3, 4]}, "turnout": {"of": "members", "more": [1, 5]}}]},
		{"title": "Board", "recorded": true, "unopposed": true, "questions": [
			{"text": "Chair?", "rule": "instant-runoff", "lot": ["b", "a"], "options": ["A", {"label": "B", "statement": "Hello"}]},
			{"text": "Others?", "seats": 2, "min": 1, "shuffle": true, "options": ["C", "D", "E"]}]}]`), &add.Drafts))
	for _, c := range []ballots.Chairing{add, {Meeting: s.id, Action: ballots.ChairAmend, Item: "1", Text: "Three.", Amount: "40 GBP"},
		{Meeting: s.id, Action: ballots.ChairMove, Item: "2", Before: "1"}} {
		_, err := s.meetings.Chair(t.Context(), c, nil)
		nodetest.Must(t, err)
	}
	agenda := s.status().Agenda
	if title := agenda[1].Draft.Title; title != "Amendment to motion 2" {
		t.Errorf("after its motion has moved, the amendment is called %q", title)
	}
	s.submit(s.path+"/count", "place", "Mill Lane", "mover-"+agenda[0].ID, "Ana Lee", "notes-"+agenda[0].ID, "One.\r\nTwo.").Want(t, http.StatusSeeOther)
	member := regexp.MustCompile(`/members/[0-9a-f-]{36}`).FindString(s.Get(s.officer, "/members").Text)
	s.Get(s.officer, member).Want(t, http.StatusOK, `value="60"`) // although this meeting votes by head

	state := func() string {
		raw, err := json.Marshal(s.status())
		nodetest.Must(t, err)
		typed := slices.Concat(s.Get(s.officer, member).FilledForm(t), s.Get(s.officer, s.path+"/count").FilledForm(t))
		return fmt.Sprint(string(raw), slices.Sorted(slices.Values(typed)))
	}
	before, forms := state(), []string{member, s.path + "/count"}
	for _, item := range agenda {
		forms = append(forms, s.path+"/agenda/item?item="+item.ID)
	}
	for _, form := range forms {
		s.submit(form, "save", "yes").Want(t, http.StatusSeeOther)
		if after := state(); after != before {
			t.Fatalf("%s changed\n%s\nto\n%s", form, before, after)
		}
	}
	s.submit(s.path+"/amend").Want(t, http.StatusUnprocessableEntity, "would not change")
}

func TestDeskStaffCannotChangeTheRoll(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	members, err := s.meetings.Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: s.id}, nil)
	nodetest.Must(t, err)
	header, err := uuid.NewUUID()
	nodetest.Must(t, err)
	answer := s.Post(s.Officer("dan", users.Desk), s.path+"/desk/save", "action", "withdraw", "reg", members[0].VoterID, "header", header.String())
	if n := s.status().Attendance.Members.Number; n != 3 || !strings.Contains(answer.Text, "officer") {
		t.Errorf("%d members are left after %s", n, answer.Text)
	}
}

func TestMeetingPagesLinkToTheirOwnHelp(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	s.Get(s.officer, s.path).Want(t, http.StatusOK, `/help/hold-a-meeting"`)
	s.Get(s.officer, s.path+"/agenda/item").Want(t, http.StatusOK, "/help/hold-a-meeting#1-prepare-the-meeting")
	s.Get(s.officer, s.path+"/do/open").Want(t, http.StatusOK, "/help/hold-a-meeting#3-check-members-in")
}

func TestShowOfHandsAndNamedMinutes(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	public := &webtest.Site{T: t, URL: s.Node.Status().Public}
	for _, title := range []string{"Accounts", "Boats"} {
		s.submit(s.path+"/agenda/item", "title", title, "votes", "recorded", "save", "yes").Want(t, http.StatusSeeOther)
	}
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.Post(s.officer, s.path+"/voter/M2/proxy", "holder", "Ana Lee").Want(t, http.StatusOK, "Ana Lee holds the vote of Ben Roe")
	appointed := s.Post(s.officer, s.path+"/voter/M2/proxy", "holder", "Ana Lee", "sure", "yes").Want(t, http.StatusSeeOther)
	s.Get(s.officer, appointed.Header.Get("Location")).Want(t, http.StatusOK, "Give it only to the proxy")
	members, err := s.meetings.Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: s.id}, nil)
	nodetest.Must(t, err)
	ana := members[slices.IndexFunc(members, func(a ballots.Attendee) bool { return a.Holds > 0 })]
	s.Post(s.officer, s.path+"/attendance", "in", ana.VoterID).Want(t, http.StatusOK, "1 by proxy")

	items := s.status().Agenda
	press := func(item int, action string, more ...string) webtest.Answer {
		return s.Post(s.officer, s.path+"/chair", append(more, "item", items[item].ID, "action", action)...)
	}
	press(0, "announce").Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path+"/chair", "Changed since it was announced?")
	press(0, "hands").Want(t, http.StatusSeeOther)
	press(0, "close", "result", "rejected").Want(t, http.StatusOK, "was lost on a show of hands") // a slip, which is not confirmed
	press(0, "close", "result", "carried", "sure", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path+"/chair", "Declared by the chair")
	press(1, "note", "text", "The treasurer reported.").Want(t, http.StatusSeeOther)
	press(1, "paper").Want(t, http.StatusSeeOther)
	press(1, "close", "result", "figures", "q0-0", "3", "sure", "yes").Want(t, http.StatusUnprocessableEntity, "have only 2", `value="3"`)
	review := press(1, "close", "result", "figures", "q0-1", "1", "q0-spoilt", "1").Want(t, http.StatusOK, "No: 1")
	s.Post(s.officer, s.path+"/chair", review.FilledForm(t, "sure", "yes")...).Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path+"/chair", "For: 0. Against: 1.")
	press(1, "end", "sure", "yes").Want(t, http.StatusSeeOther)
	for _, item := range s.status().Agenda {
		page := "/elections/" + item.Ballot.String()
		s.Get(s.officer, page+"/count").Want(t, http.StatusOK, "attested")
		s.Get(s.officer, page+"/files/results.csv").Want(t, http.StatusOK, "attested")
		public.Get(public.Browser(), "/en"+page).Want(t, http.StatusOK, "attested")
	}

	s.Post(s.officer, s.path+"/agenda/topic", "topic", " ").Want(t, http.StatusUnprocessableEntity, "title must be")
	s.submit(s.path+"/count", "started", "noon", "apologies", "Di").Want(t, http.StatusUnprocessableEntity, "date and time", `value="Di"`)
	s.submit(s.path+"/count", "place", "Mill Lane", "mover-"+items[1].ID, "Ana Lee").Want(t, http.StatusSeeOther)
	minutes := s.Post(s.officer, s.path+"/minutes/print").Want(t, http.StatusOK).Text
	inOrder := regexp.MustCompile(`(?s)Mill Lane.*Accounts.*treasurer reported.*Boats.*Moved by.*Ana Lee.*Ben Roe.*Represented by`)
	if !inOrder.MatchString(minutes) || strings.Contains(minutes, "Cy Doe") || strings.Contains(minutes, ana.VoterID) {
		t.Errorf("the minutes are %s", minutes)
	}
	s.Post(s.officer, s.path+"/minutes/print", "as", "table").Want(t, http.StatusOK, "Ana Lee,M1,yes,", "Ben Roe,M2,no,Ana Lee")
	if page := public.Get(public.Browser(), "/en"+s.path+"/minutes").Want(t, http.StatusOK, "Boats"); strings.Contains(page.Text, "Ana Lee") {
		t.Error("the public minutes have a name")
	}

	s.Post(s.officer, "/voters/lock").Want(t, http.StatusSeeOther)
	if page := s.Get(s.officer, s.path+"/count").Want(t, http.StatusOK, "Unlock"); strings.Contains(page.Text, "Mill Lane") {
		t.Error("the page shows the place while the vault is locked")
	}
	s.Post(s.officer, s.path+"/minutes/names", "place", "The hall").Want(t, http.StatusUnprocessableEntity, "not saved yet", "The hall")
}

func TestCardsPageExplainsMissingCodes(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	s.Confirm(s.officer, s.path+"/cards/remove")
	s.Get(s.officer, s.path+"/cards").Want(t, http.StatusOK, "backups never include them")
}
