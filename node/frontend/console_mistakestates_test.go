package frontend_test

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/notary"
	"pyvnode/legacy"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail/mailtest"
)

const proxyBase = "/north"

// formStates bring nodes into the states in which they show their forms, and let a careless user try those.
var formStates = []struct {
	name string
	try  func(*testing.T, *carelessUser)
}{
	{"first user", tryFirstUser},
	{"founding", tryFounding},
	{"partners", tryPartners},
	{"users", tryUsers},
	{"backups", tryBackups},
	{"draft", tryDraft},
	{"election", tryElection},
	{"desk", tryDesk},
	{"meeting", tryMeeting},
	{"key share", tryKeyShare},
	{"book", tryBook},
	{"file to erase", tryFileToErase},
	{"locked vault", tryLockedVault},
	{"earlier network", tryEarlierNetwork},
}

// formsWithoutInput lists the routes of forms that have only buttons, boxes and lists.
var formsWithoutInput = strings.Fields(`
	/address/test /administration/files/delete /administration/logo/remove /administration/sessions/end
	/administration/stop /administration/users/code /administration/users/disable /administration/users/roles
	/administration/users/roles/own /audit /audit/acknowledge /audit/stop /backup/accept /backup/now /backup/purge
	/backup/report /books/{book}/doubled /books/{book}/import/reverse /books/{book}/import/write /books/{book}/opening
	/books/{book}/receipts/{commit}/erase /earlier/books/{book} /elections/{ballot}/agenda
	/elections/{ballot}/cards/remove /elections/{ballot}/desk/save /elections/{ballot}/do/{action}
	/elections/{ballot}/key/forget /elections/{ballot}/list/enter /elections/{ballot}/minutes/print
	/elections/{ballot}/move /elections/{ballot}/voters/reminders /elections/{ballot}/voters/table /files/{id}/erase /files/{id}/share
	/live/level /logout /mail/remove /members/table /members/{id}/remove /network/hosts/remove /network/key/dismiss
	/network/moved /network/observers/remove /network/only-copy /network/unconfirmed /parties/approve /parties/finish
	/parties/uninvite /parties/withdraw /practice /practice/end /readers/audience /readers/link /readers/link/replace /readers/republish
	/records/search/stop /setup/abandon /setup/compared /setup/found /setup/withdraw
	/voters/copy /voters/erase /voters/lock
	/voters/person/{id}/forget /voters/person/{id}/register /voters/person/{id}/reveal /voters/set-aside
	/votes/drafts/{id}/delete /votes/drafts/{id}/open
`)

// logIn makes the user one with every role, who has just confirmed their password. Like a node's first user,
// they have no second factor.
func (u *carelessUser) logIn(s *webtest.Site) {
	const allRoles = users.Admin | users.Officer | users.Desk | users.Treasurer | users.Records | users.Files
	nodetest.Must(s.T, s.Users.Add(s.T.Context(), "careless", webtest.Password, users.WebOnly))
	_, err := s.Users.ChangeRoles(s.T.Context(), "careless", allRoles, 0)
	nodetest.Must(s.T, err)
	u.Site, u.browser = s, s.Browser()
	u.post("/login", "name", "careless", "password", webtest.Password).Want(s.T, http.StatusSeeOther)
	u.post("/account/factor", "reauth", webtest.Password).Want(s.T, http.StatusOK)
}

func (u *carelessUser) post(path string, pairs ...string) webtest.Answer {
	return u.Post(u.browser, path, pairs...)
}

// tryAnswer tries the forms of a page that answers a form.
func (u *carelessUser) tryAnswer(path string, pairs ...string) {
	u.tryPage(func() webtest.Answer { return u.post(path, pairs...) })
}

func (u *carelessUser) createVault() {
	u.post("/voters/vault", "passphrase", mailPassphrase, "again", mailPassphrase).Want(u.T, http.StatusSeeOther)
}

func (u *carelessUser) setUpMail(server *mailtest.Server) {
	u.post("/mail", "from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(server.Port),
		"password", mailtest.Password, "per-minute", "60000").Want(u.T, http.StatusSeeOther)
}

func tryFirstUser(t *testing.T, u *carelessUser) {
	u.Site = webtest.NewSite(t, web.Options{Base: proxyBase}) // Behind a proxy, the user must enrol a second factor.
	u.URL = "http://" + u.Listens()
	u.browser = u.Browser()
	u.tryPaths("/welcome", "/login/code")

	_, code, _ := strings.Cut(u.Node.WelcomeLink(), "#")
	u.tryAnswer("/welcome", "code", code, "name", "anna", "password", webtest.Password)
	u.AddUser("bob", users.Administrator)
	u.tryPaths("/login")
}

func tryFounding(t *testing.T, u *carelessUser) {
	u.logIn(startVacant(t))
	u.tryPaths("/setup/restore", "/setup/join")
	u.tryAllPages()
	u.logIn(startVacant(t))
	u.tryPaths("/setup/vote")

	founder, guest := startVacant(t), startVacant(t)
	u.logIn(founder)
	u.post("/setup/plan", "network", "Relief", "party", "Office", "others", "North").Want(t, http.StatusSeeOther)
	invitation := u.Get(u.browser, "/setup/guests/"+readFounding(t, founder).Plan.Guests[0].ID()+"/file").Text
	u.tryPaths("/setup")
	u.logIn(guest)
	u.tryAnswer("/setup/invited", "invitation", invitation)
}

func tryPartners(t *testing.T, u *carelessUser) {
	u.logIn(startNode(t, networkWith("North", "South", "West")).Site)
	u.tryAllPages()
}

func tryUsers(t *testing.T, u *carelessUser) {
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Legacy = &legacy.Options{Address: "127.0.0.1:0", Dir: filepath.Join(o.Data, "legacy")}
	})
	nodetest.Must(t, s.Users.Add(t.Context(), "carol", webtest.Password, 0))
	u.logIn(s)
	u.tryAnswer("/administration/users/enrol", "name", "carol")
	u.tryAnswer("/account/factor")
	u.tryAllPages()

	u.browser = s.Officer("dora", users.Admin)
	u.tryAnswer("/account/factor") // It asks for a second code.
}

func tryBackups(t *testing.T, u *carelessUser) {
	key, err := backup.NewIdentity()
	nodetest.Must(t, err)
	disk := t.TempDir()
	u.logIn(webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Backup = recovery.BackupOptions{Stores: node.Stores, Dir: disk, Data: o.Data}
		o.Backup.Recipients = []age.Recipient{key.Recipient()}
		o.Settings = backupSettings(disk, key.Recipient().String())
	}))
	u.post("/backup/now").Want(t, http.StatusSeeOther)
	u.WaitFor(u.browser, "/backup", "<td>1</td>")
	u.tryPaths("/backup")
}

func tryDraft(t *testing.T, u *carelessUser) {
	u.Site, u.browser, _ = newOffice(t)
	form := u.Get(u.browser, "/votes/new?kind=motion").FilledForm(t, "save", "yes", "title", "Roof")
	u.tryPaths(lastPage(t, u.post("/votes/new", form...)) + "/edit")
}

func tryElection(t *testing.T, u *carelessUser) {
	s, server, _, ballot := mailSite(t, mailtest.Options{})
	u.logIn(s)
	u.post("/voters/unlock", "passphrase", mailPassphrase).Want(t, http.StatusSeeOther)
	u.setUpMail(server)
	u.tryPaths("/elections/" + ballot + "/mail")
	u.tryAllPages()
}

func tryDesk(t *testing.T, u *carelessUser) {
	u.logIn(webtest.NewSite(t, web.Options{}))
	u.createVault()
	ballot := u.DefineVote(u.browser, "votes", "recorded", "title", "Chair", "q0-list", "Ana\nBen", "desk", u.Node.Status().ID.String())
	list := u.Upload(u.browser, ballot+"/list", "Name,Card\nBen,desk\nCarla,desk\n")
	u.post(ballot+"/list/enter", "file", list.Value(t, "file")).Want(t, http.StatusSeeOther)
	u.WaitFor(u.browser, ballot, "2 members can vote.")
	u.Step(u.browser, ballot+"/do/serve")
	u.Step(u.browser, ballot+"/do/open")

	reg := u.post(ballot+"/desk", "voter", "Ben").Value(t, "reg")
	review := u.post(ballot+"/desk/review", "action", "cast", "reg", reg, "q-q1", "ana")
	slip := u.post(ballot+"/desk/save", review.FormsTo(t, ballot+"/desk/save")...)
	code := regexp.MustCompile(`(?s)class="code">([^<]+)<br>([^<]+)<`).FindStringSubmatch(slip.Text)
	u.tryAnswer(ballot+"/desk", "voter", code[1]+"-"+code[2])
	u.tryAllPages()
}

func tryMeeting(t *testing.T, u *carelessUser) {
	s := newMeetingSite(t)
	u.Site, u.browser = s.Site, s.officer
	add := ballots.Chairing{Meeting: s.id, Action: ballots.ChairAdd}
	nodetest.Must(t, json.Unmarshal([]byte(`[{"title": "Roof", "questions": [{"text": "Roof", "motion": true}]}]`), &add.Drafts))
	_, err := s.meetings.Chair(t.Context(), add, nil)
	nodetest.Must(t, err)
	u.tryAllPages()

	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	u.tryAllPages()
}

func tryKeyShare(t *testing.T, u *carelessUser) {
	u.logIn(startNode(t, networkWith("Auditors")).Site)
	client, err := localapi.Dial(t.Context(), u.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	id := ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{
		Title:     "Board",
		Sealed:    &ballots.DraftSealed{Trustees: []string{"this", "Auditors"}},
		Questions: []ballots.DraftQuestion{{Text: "Who?", Options: []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}}}},
	}}).Ballot.ID
	ballot := "/elections/" + id.String()
	u.Step(u.browser, ballot+"/do/key-offer")
	u.tryPaths(ballot + "/key")

	nodetest.Must(t, trustee.In(u.Dir).Forget(t.Context(), id))
	u.tryPaths(ballot + "/key")
}

func tryBook(t *testing.T, u *carelessUser) {
	s, server, _, _ := mailSite(t, mailtest.Options{})
	u.logIn(s)
	u.post("/voters/unlock", "passphrase", mailPassphrase).Want(t, http.StatusSeeOther)
	u.setUpMail(server)
	header := u.Get(u.browser, "/books/new").Value(t, "header")
	book := u.post("/books/new", "title", "Relief", "currency", "GBP", "header", header).Header.Get("Location")
	api := u.As("script", users.Treasurer)
	api.Send(http.MethodPost, "books", `{"book": "Relief", "batch": [{"organisation": {"legal_name": "Relief Trust"}},
		{"post": {"type": "donation", "ref": "G", "date": "2025-03-01", "amount": "5", "to": "Bank", "from": "Donations", "donor": "REED TJ"}}]}`).Want(t, http.StatusOK)
	u.UploadAs(u.browser, book+"/donors", "table",
		"reference,name,addr1,zip,email,declaration\nG,REED TJ,1 High Street,LS1 4AB,reed@example.org,2024-01-01\n").Want(t, http.StatusOK, "was updated")
	u.tryPaths(book+"/report/tax-claim?since=2025-01-01", book+"/mail?kind=acknowledgement&since=2025-01-01")

	u.Upload(u.browser, book+"/import/write", "date,payee,amount\n2025-03-03,Ann,9\n2025-03-04,Shop,-5\n", "account", "Bank")
	u.WaitFor(u.browser, book+"/import", "Answer them")
	u.tryAllPages()
}

func tryLockedVault(t *testing.T, u *carelessUser) {
	u.logIn(webtest.NewSite(t, web.Options{}))
	u.createVault()
	u.post("/voters/recovery-key", "passphrase", mailPassphrase).Want(t, http.StatusOK)
	u.post("/voters/lock").Want(t, http.StatusSeeOther)
	u.tryAllPages()
}

func tryEarlierNetwork(t *testing.T, u *carelessUser) {
	s := startNode(t, networkWith()).Site
	s.Store("note", "text", "in the earlier network")
	u.logIn(succeedAlone(t, s))
	u.tryPaths("/earlier")
}

func tryFileToErase(t *testing.T, u *carelessUser) {
	n := startNode(t, networkWith())
	added, err := n.connect("scanner", users.Files, false).AddFile(t.Context(), client.Upload{Name: "deed"}, strings.NewReader("deed"))
	nodetest.Must(t, err)
	id, err := ledger.ParseHash(added.ID)
	nodetest.Must(t, err)

	host := n.Node.Core().Host()
	key, err := identity.Read(host.Data)
	nodetest.Must(t, err)
	erased := (&notary.Statement{Action: notary.Erased, ID: id}).Sign(key)
	_, err = host.Writer.Put(t.Context(), intake.PutRequest{Kind: notary.Kind, JSON: erased})
	nodetest.Must(t, err)

	u.logIn(n.Site)
	u.tryPaths("/files")
}
