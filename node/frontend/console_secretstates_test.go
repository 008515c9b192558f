package frontend_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

// importFork gives the node the evidence that two entries fork a log. Unlike [webtest.Site.Accuse], it
// leaves the entries before them undisputed.
func importFork(t *testing.T, s *webtest.Site, one, other *ledger.Entry) {
	t.Helper()
	evidence, err := proof.Fork(genesisOf(s), one, other)
	nodetest.Must(t, err)

	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, genesisOf(s))
	nodetest.Must(t, err)
	nodetest.Must(t, w.WriteEvidence(evidence.Bytes()))
	nodetest.Must(t, w.Close())
	_, err = dialSite(t, s).ImportEntries(t.Context(), &file, nil)
	nodetest.Must(t, err)
}

func TestPagesReportStuckCount(t *testing.T) {
	t.Parallel()
	secret := electiontest.NewSecret(t, false)
	secret.Close()
	public, console, take := observe(t, secret)
	path := "/elections/" + secret.Definition.ID.String()

	// The count needs two of the three trustees, and two fork their logs. The registrar cites one branch of
	// each and Cora the other, because a node skips a disputed entry that nobody cites.
	n := secret.Network
	var rivals []ledger.Citation
	for _, party := range []string{"anna", "bert"} {
		rival := ledgertest.Sign(t, n.Genesis, party, n.Log(party), 1000)
		n.Entries = append(n.Entries, rival)
		rivals = append(rivals, rival.Citation())
		importFork(t, console, n.Put(party), rival)
	}
	n.Put("registrar", "anna", "bert")
	n.Entries = append(n.Entries, ledgertest.Sign(t, n.Genesis, "cora", n.Log("cora"), 1001, rivals...))
	take()

	page := console.Get(console.Officer("olga", users.Officer), path+"/count")
	wantAlarm(t, page, "nobody can open the count any more: trustees signed two histories")
	public.WaitFor(public.Browser(), "/en"+path, "The totals can no longer be unlocked. The vote must be held again.")
}

// defineSecretVote defines a secret ballot whose trustees are all parties, and returns its ID.
func defineSecretVote(t *testing.T, e ballots.Elections) string {
	t.Helper()
	draft := &ballots.BallotDraft{
		Title:     "Roof",
		Sealed:    &ballots.DraftSealed{},
		Questions: []ballots.DraftQuestion{{Motion: true}},
	}
	return ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()
}

// openSecretVote registers a voter, and opens the ballot.
func openSecretVote(t *testing.T, e ballots.Elections, ballot string) {
	t.Helper()
	voter := &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: voter})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
}

func closeVote(t *testing.T, e ballots.Elections, ballot string) {
	t.Helper()
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})
}

// approveCount approves the decryption, which a trustee does not start by itself if few have voted.
func approveCount(s *webtest.Site, officer *http.Client, ballot string) {
	s.T.Helper()
	path := "/elections/" + ballot
	s.WaitFor(officer, path, path+"/do/count-sum")
	s.Step(officer, path+"/do/count-sum")
}

func TestKeyPageAfterCountOfSoleTrustee(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith()).Site
	officer := s.Officer("olga", users.Officer)
	elections := remote.Elections(dialSite(t, s))
	ballot := defineSecretVote(t, elections)
	key := "/elections/" + ballot + "/key"
	openSecretVote(t, elections, ballot)
	s.Get(officer, key).Want(t, http.StatusOK, "Save a copy")

	closeVote(t, elections, ballot)
	approveCount(s, officer, ballot)
	s.WaitFor(officer, key, "This computer destroyed the key after the count. Destroy any copy that you saved.")
}

func TestKeyPageAfterCountOfSeveralTrustees(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	office, board := startPartners(t)
	officer := office.Officer("olga", users.Officer)
	partner := board.Officer("bea", users.Officer)
	elections := remote.Elections(dialSite(t, office))
	ballot := defineSecretVote(t, elections)
	path := "/elections/" + ballot
	office.Step(officer, path+"/do/key-offer")
	board.WaitFor(partner, path, path+"/do/key-offer")
	board.Step(partner, path+"/do/key-offer")
	office.WaitFor(officer, path, "Holds its part")
	openSecretVote(t, elections, ballot)
	office.Get(officer, path+"/key").Want(t, http.StatusOK, "Save a copy")

	closeVote(t, elections, ballot)
	approveCount(office, officer, ballot)
	approveCount(board, partner, ballot)
	office.WaitFor(officer, path+"/key", "The result is final, and this computer no longer has a part of the key.")
}

func TestChairPageWaitsForPartnersToConfirmOpening(t *testing.T) {
	t.Parallel()
	// North's node never runs, so it confirms nothing.
	s := &meetingSite{Site: startNode(t, networkWith("North")).Site}
	s.officer = s.Officer("olga", users.Officer)
	s.meetings = ballots.MeetingsOf(remote.Elections(dialSite(t, s.Site)))
	defined := s.submit("/meetings/new", "publish", "yes", "title", "AGM", "quorum", "1").Want(t, http.StatusSeeOther)
	s.path = strings.TrimSuffix(defined.Header.Get("Location"), "/list")
	s.id = strings.TrimPrefix(s.path, "/elections/")

	const passphrase = "a boat for every member"
	s.Post(s.officer, "/voters/vault", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusSeeOther)
	preview := s.Upload(s.officer, s.path+"/list", "Name\nAna Lee\nBen Roe\n").Want(t, http.StatusOK)
	s.Post(s.officer, s.path+"/list/enter", "file", preview.Value(t, "file")).Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, s.path, "2 members can vote")
	item := s.addMotion("Accounts")
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.checkIn("Ana Lee")

	s.chair(item, "open")
	page := s.Get(s.officer, s.path+"/chair")
	page.Want(t, http.StatusOK, "Members can vote as soon as your partners have confirmed the opening.")
	wantUnseen(t, page, "have voted")
}
