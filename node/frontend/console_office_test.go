package frontend_test

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// The test holds a whole election with hostile input. Voters' names must appear in no URL, log or
// journal.
func TestElectionPagesEscapeInputAndKeepVotersPrivate(t *testing.T) {
	t.Parallel()
	const votingPage = "https://vote.example.org"
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		at, err := url.Parse(votingPage)
		nodetest.Must(t, err)
		o.CastPage = &web.Options{Listen: "127.0.0.1:0", URL: at}
	})
	c := s.Officer("olga", users.Officer|users.Desk)
	s.Get(c, "/votes").Want(t, http.StatusOK, "There are no votes yet.")
	const passphrase = "a boat for every member"
	s.Post(c, "/voters/vault", "passphrase", passphrase, "again", "another").Want(t, http.StatusUnprocessableEntity, `id="again-error"`)
	s.Post(c, "/voters/vault", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusSeeOther)

	own := s.Node.Status().ID.String()
	closes := time.Now().UTC().AddDate(0, 0, 31)
	ballot := s.DefineVote(c, "votes", "recorded", "title", webtest.PlantedTitle, "q0-text", "Now?", "q0-c1-name", webtest.PlantedOption, "q0-c1-statement", webtest.PlantedTitle,
		"q0-c0-name", "No", "q0-details", webtest.PlantedTitle, "desk", own, "closes", closes.Format("2006-01-02T15:04"), "contact", "office@planted.test", "proxies", "1")
	s.Get(c, ballot).Want(t, http.StatusOK, closes.Format("2 January 2006, 15:04")+" UTC</bdi>", "office@planted.test</bdi>", `class="btn go" href="`+ballot+`/list"`)

	// Nobody has voted, so an option that was forgotten is added.
	page := save(t, s, c, s.Get(c, ballot+"/amend"), "q0-list", "Postpone").Want(t, http.StatusOK, "These are your changes", "Postpone")
	webtest.CheckPage(t, "amend", page.Text)
	amended := save(t, s, c, page).Want(t, http.StatusSeeOther).Header.Get("Location")
	s.Get(c, ballot).Want(t, http.StatusOK, amended, "Edited before opening", "Postpone")
	ballot = amended

	// One row is wrong, so nothing is written. The others are shown too.
	const list = "Name;Number;E-mail;Card\n" + webtest.PlantedName + ";PLANT-7731;z@planted.example;card\nBen;1;;desk\nCarla;2;;desk\nDana;3;;desk\n"
	s.Upload(c, ballot+"/list", strings.Replace(list, "Ben;1", ";1", 1)).Want(t, http.StatusOK, "There is no name.", "Zephyrine &lt;b&gt;", "Nothing has been changed.")
	// What would be published for ever waits for a yes.
	ids := s.Upload(c, ballot+"/list", "Name;Voter ID;Card\nBen;b.hope;card\n").Want(t, http.StatusOK, "would be published beside the votes", "b.hope", `name="agreed"`)
	webtest.CheckPage(t, "list", ids.Text)
	page = s.Upload(c, ballot+"/list", list).Want(t, http.StatusOK, "Add 4 members", "Zephyrine &lt;b&gt;")
	webtest.CheckPage(t, "list", page.Text)
	s.Post(c, ballot+"/list/enter", "file", page.Value(t, "file")).Want(t, http.StatusSeeOther)
	s.WaitFor(c, ballot, "4 members can vote.")
	webtest.CheckHeaders(t, s.Get(c, ballot+"/voters").Want(t, http.StatusOK, "Zephyrine &lt;b&gt;"), "no-store")
	last := s.Get(c, ballot+"/voters?after=3").Want(t, http.StatusOK, "4 members")
	if names := regexp.MustCompile(`\b(Zephyrine|Ben|Carla|Dana)\b`).FindAllString(last.Text, -1); len(slices.Compact(names)) != 1 {
		t.Errorf("voters after the third: %q, want one", names)
	}
	sheet := s.Post(c, ballot+"/cards/print").Want(t, http.StatusOK, "Zephyrine &lt;b&gt;", votingPage+"/</b>")
	if policy := sheet.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "sandbox") || strings.Contains(policy, "script") {
		t.Errorf("Content-Security-Policy of cards = %q, want a sandbox without scripts", policy)
	}
	s.Confirm(c, ballot+"/cards/remove", "1 card can no longer be printed", "1 member with a card has not voted yet")
	s.Post(c, ballot+"/cards/print", "find", "zephyrine").Want(t, http.StatusBadRequest)
	voter := ballot + "/voter/" + regexp.MustCompile(`/voter/([0-9a-f]+)"`).FindStringSubmatch(s.Post(c, ballot+"/voters", "find", "plantagenet").Text)[1]
	s.Post(c, voter+"/card").Want(t, http.StatusOK, "Zephyrine &lt;b&gt;", "is void from then on", "The card leads to")
	name := s.Get(c, s.Post(c, voter+"/card", "sure", "yes").Header.Get("Location")).Value(t, "voter")
	s.Post(c, ballot+"/cards/print", "voter", name).Want(t, http.StatusOK, votingPage+"/</b>")

	// Carla votes for Ben, until he says that he comes. Dana gets a card, and then votes at the desk after all.
	regOf := func(name string) string {
		return regexp.MustCompile(`/voter/([0-9a-f]+)"`).FindStringSubmatch(s.Post(c, ballot+"/voters", "find", name).Text)[1]
	}
	confirm := func(path string, want string, fields ...string) {
		t.Helper()
		webtest.CheckPage(t, path, s.Post(c, path, fields...).Want(t, http.StatusOK, want, "This cannot be undone.").Text)
		s.Post(c, path, append(fields, "sure", "yes")...).Want(t, http.StatusSeeOther)
	}
	key := election.CardKeyOf(election.NewCode().CardKey(s.Node.Status().Network, record.ContentID{1})) // of a card that the voter made
	made := s.Post(c, ballot+"/voter/"+regOf("plantagenet")+"/card", "key", key.String(), "sure", "yes").Want(t, http.StatusSeeOther).Header.Get("Location")
	webtest.CheckPage(t, made, s.Get(c, made).Want(t, http.StatusOK, "The new card is ready").Text)
	s.Post(c, ballot+"/cards/print", "voter", name).Want(t, http.StatusOK, "Zephyrine")
	s.Post(c, ballot+"/voter/"+regOf("Ben")+"/proxy", "holder", "Nobody").Want(t, http.StatusUnprocessableEntity)
	confirm(ballot+"/voter/"+regOf("Ben")+"/proxy", "Carla holds the vote of Ben", "holder", "Carla")
	s.Get(c, ballot+"/voter/"+regOf("Ben")).Want(t, http.StatusOK, "<dt>Proxy", "Carla</bdi>")
	s.Get(c, ballot+"/voter/"+regOf("Carla")).Want(t, http.StatusOK, "Also votes for", "Ben</bdi>")
	s.Get(c, ballot).Want(t, http.StatusOK, "Voting by proxy")
	confirm(ballot+"/voter/"+regOf("Ben")+"/proxy", "Carla does not hold the vote of Ben")
	s.Post(c, ballot+"/move", "voter", regOf("Dana")).Want(t, http.StatusOK, "1 member is selected.")
	s.Post(c, ballot+"/move", "from", "card", "to", "nowhere").Want(t, http.StatusOK, "The ballot has no desk")
	for _, to := range []string{"card", "Desk"} {
		confirm(ballot+"/move", "1 member will use", "voter", regOf("Dana"), "to", to)
		s.WaitFor(c, ballot+"/move", "1 member was moved.")
	}
	s.Post(c, ballot+"/cards/print", "find", "dana").Want(t, http.StatusOK, "Dana")

	s.Step(c, ballot+"/do/serve", "Users with the desk role")
	s.Step(c, ballot+"/do/open", "4 members can vote", "Postpone")
	s.Get(c, ballot).Want(t, http.StatusOK, "0 of 4 have voted")
	s.Vote(c, ballot)
	s.Step(c, ballot+"/do/reschedule?closes="+closes.AddDate(0, 0, 1).Format("2006-01-02T15:04"), "every reader can see that it was moved")
	s.Get(c, ballot).Want(t, http.StatusOK, "Deadline moved", closes.AddDate(0, 0, 1).Format("2 January 2006, 15:04")+" UTC")

	for _, path := range []string{"/votes", "/votes/new", "/voters", ballot, ballot + "/count", ballot + "/checks", ballot + "/voters", ballot + "/list", ballot + "/desk"} {
		webtest.CheckPage(t, path, s.Get(c, path).Want(t, http.StatusOK).Text)
	}
	found := s.Post(c, "/voters", "find", "plantagenet").Want(t, http.StatusOK, "Zephyrine &lt;b&gt;")
	person := regexp.MustCompile(`/voters/person/[0-9a-f-]+`).FindString(found.Text)
	webtest.CheckPage(t, person, s.Get(c, person).Want(t, http.StatusOK, "PLANT-7731").Text)
	s.Post(c, person+"/reveal").Want(t, http.StatusOK, "PLANT-7731")
	s.Step(c, ballot+"/do/closing", "1 of 4 have voted", "31 days from now", "Close 31 days early, although 3 members have not voted")
	s.WaitFor(c, ballot, "Nobody else confirms it.")
	s.Get(c, ballot+"/count").Want(t, http.StatusOK, "elected", "Nobody else confirms it.")
	s.Get(c, ballot+"/files/results.csv").Want(t, http.StatusOK, "not voted")
	s.Get(c, ballot+"/files/result.json").Want(t, http.StatusOK, `"close"`)
	s.Confirm(c, person+"/forget", "Zephyrine &lt;b&gt;", "Copies that remain")
	s.Post(c, "/voters/lock").Want(t, http.StatusSeeOther)
	s.Get(c, person).Want(t, http.StatusOK, `name="passphrase"`)
	s.Post(c, "/voters/unlock", "passphrase", "not the passphrase").Want(t, http.StatusUnprocessableEntity, `id="passphrase-error"`)
	s.KeepsSecret(passphrase, "Plantagenet", "PLANT-7731", "planted.example")
}

func TestOversizedOrMissingVoterListIsRejected(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("olga", users.Officer)
	s.Upload(c, "/elections/nothing/list", strings.Repeat("a", 2*web.MaxUpload+1)).Want(t, http.StatusRequestEntityTooLarge)
	s.Upload(c, "/elections/nothing/list", "name\nAna").Want(t, http.StatusNotFound)
	s.Get(c, "/elections/nothing").Want(t, http.StatusNotFound)
	s.Get(c, "/voters/person/nobody").Want(t, http.StatusNotFound)
}
