package frontend_test

import (
	"bufio"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/datadir"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

// hiddenParts matches tags, and the folds whose content is hidden until they are opened.
var hiddenParts = regexp.MustCompile(`(?s)<details.*?</details>|<[^>]*>`)

// wantUnseen fails if a page shows one of the texts outside its folds.
func wantUnseen(t *testing.T, page webtest.Answer, texts ...string) {
	t.Helper()
	shown := hiddenParts.ReplaceAllString(page.Text, "")
	for _, text := range texts {
		if strings.Contains(shown, text) {
			t.Errorf("the page shows %q:\n%s", text, shown)
		}
	}
}

func TestOfficersSeeNeitherIDsNorTechnicalAdvice(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	partner := ledgertest.Origin("auditor")
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Relief", Strength: 1, Members: []ledger.Origin{partner}})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{}, webtest.Alone)

	officer := s.Officer("olga", users.Officer)
	home := s.Get(officer, "/").Want(t, http.StatusOK, "trouble reaching your partners", "Ask your administrator")
	if strings.Contains(home.Text, "bootstrap.json") {
		t.Errorf("an officer gets technical advice:\n%s", home.Text)
	}
	admin := s.Officer("adam", users.Admin)
	wantUnseen(t, s.Get(admin, "/").Want(t, http.StatusOK, "bootstrap.json"), "bootstrap.json", "Ask your administrator")

	// The Network page and its live updates follow the same rule.
	s.Get(admin, "/network").Want(t, http.StatusOK, "bootstrap.json")
	wantUnseen(t, s.Get(officer, "/network").Want(t, http.StatusOK, "trouble reaching your partners"), "bootstrap.json")
	if update := firstNetworkUpdate(t, s, admin); !strings.Contains(update, "bootstrap.json") {
		t.Errorf("an administrator's update lacks the technical advice:\n%s", update)
	}
	if update := firstNetworkUpdate(t, s, officer); strings.Contains(update, "bootstrap.json") {
		t.Errorf("an officer's update has technical advice:\n%s", update)
	}

	own := s.Node.Status().ID.String()
	client, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	defer client.Close()
	ballot := ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID
	for _, path := range []string{"/votes", "/elections/" + ballot.String()} {
		wantUnseen(t, s.Get(officer, path).Want(t, http.StatusOK, "Organisation "), own[len(own)-8:], partner.String()[len(own)-8:])
	}
}

// firstNetworkUpdate returns the first live update of a user's Network page.
func firstNetworkUpdate(t *testing.T, s *webtest.Site, user *http.Client) string {
	t.Helper()
	res, err := user.Get(s.URL + "/api/v1/events?page=network&topics=network")
	nodetest.Must(t, err)
	defer func() { _ = res.Body.Close() }()

	for lines := bufio.NewReader(res.Body); ; {
		line, err := lines.ReadString('\n')
		nodetest.Must(t, err)
		if strings.Contains(line, `"html"`) {
			return line
		}
	}
}

func TestPausedNodeAsksNobodyToVoteAgain(t *testing.T) {
	t.Parallel()
	withPages := func(o *node.RunOptions) {
		o.Cast = true
		o.Public = &web.Options{Listen: "127.0.0.1:0"}
		o.CastPage = &web.Options{Listen: "127.0.0.1:0"}
	}
	s := webtest.NewSite(t, web.Options{}, withPages)
	ballot := defineForMail(t, s, "name,email\nAda Byron,ada@example.org\n")
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	client.Close()
	nodetest.Must(t, s.Node.Close())

	nodetest.Must(t, datadir.MarkCopied(t.Context(), s.Dir))
	s = webtest.RunSite(t, s.Dir, web.Options{}, withPages)
	pages := func(language, want string) (all []webtest.Answer) {
		status := s.Node.Status()
		for _, url := range []string{status.Public + "/" + language + "/elections/" + ballot, status.CastPage + "/" + language} {
			r, err := http.NewRequest(http.MethodGet, url, nil)
			nodetest.Must(t, err)
			all = append(all, s.Do(s.Browser(), r).Want(t, http.StatusOK, want))
		}
		return all
	}

	const behind = "The latest records may be missing"
	const shownPause = "data-paused data-despite-pause>"
	waiting := pages("en", "This site cannot take votes yet.")
	wantUnseen(t, waiting[0], "If it is missing, vote again.", behind)
	wantUnseen(t, waiting[1].Want(t, http.StatusOK, shownPause), behind)

	// The officers' pages describe the same restore once, and name the party.
	own := s.Node.Status().ID.String()
	officer := s.Officer("olga", users.Officer)
	for _, path := range []string{"/elections/" + ballot, "/elections/" + ballot + "/do/closing"} {
		page := s.Get(officer, path).Want(t, http.StatusOK)
		wantUnseen(t, page, own[len(own)-8:], behind)
		if n := strings.Count(page.Text, "was restored"); n != 1 {
			t.Errorf("%s mentions the restore %d times", path, n)
		}
	}
	wantUnseen(t, s.Get(officer, "/").Want(t, http.StatusOK), behind)
	s.Get(officer, "/votes").Want(t, http.StatusOK, behind) // which has no notice of its own

	s.Post(s.Officer("adam", users.Admin), "/network/only-copy", "sure", "yes")
	resumed := pages("de", "stimmen Sie erneut ab") // the English pages are still cached
	if strings.Contains(resumed[1].Text, shownPause) {
		t.Error("the voting page still says that it cannot take votes")
	}
}

func TestAttendanceHidesSharedNumbers(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	const renumbered = "Name,Number\nAbe Bell,M1\nAna Lee,M2\nBen Roe,M3\nCy Doe,M4\n"
	list := s.Upload(s.officer, "/members/import", renumbered)
	s.Post(s.officer, "/members/import", "file", list.Value(t, "file"), "apply", list.Value(t, "apply"), "agreed", "yes").Want(t, http.StatusSeeOther)
	s.Post(s.officer, s.path+"/list/enter", "source", "members").Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path, "4 members can vote")

	page := s.path + "/attendance"
	wantUnseen(t, s.Get(s.officer, page).Want(t, http.StatusOK, "Abe Bell", "M2"), "M1")
	wantUnseen(t, s.Post(s.officer, page, "find", "Abe").Want(t, http.StatusOK, "Abe Bell"), "M1")
}

func TestHistoryNamesWhatChanged(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	ada := lastPage(t, l.Post(l.officer, ballot+"/proxy", "voter", "Ada", "holder", "Cem", "sure", "yes"))
	ada, _, _ = strings.Cut(ada, "?")
	ada = l.post(ada+"/proxy", "sure", "yes")

	page := l.page(ada, "Proxy appointed", "Proxy ended").Text
	for _, added := range []string{"Added to the vote", "was added to the roll"} {
		if n := strings.Count(page, added); n != 1 {
			t.Errorf("the history says %q %d times", added, n)
		}
	}
}
