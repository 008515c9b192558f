package frontend_test

import (
	"crypto/rand"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// startPartners starts the nodes of a network of two parties, Office and Board, and connects them.
func startPartners(t *testing.T) (office, board *webtest.Site) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "board")
	key, _, err := identity.Create(dir, rand.Reader)
	nodetest.Must(t, err)
	doc := networkWith()
	doc.Members = []ledger.Origin{ledger.OriginOf(key)}
	doc.Parties[ledger.OriginOf(key)] = "Board"
	office = startNode(t, doc).Site

	listen := office.Node.Status().Listen
	_, err = node.DataDir(dir).Join(t.Context(), genesisOf(office), listen...)
	nodetest.Must(t, err)
	address, err := peer.AddrInfoFromString(listen[0])
	nodetest.Must(t, err)
	board = webtest.RunSite(t, dir, web.Options{}, webtest.Alone, func(o *node.RunOptions) {
		o.Network.Peers = []peer.AddrInfo{*address}
	})
	return office, board
}

func TestPartnersAdministratorApprovesChange(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const path = "/parties/approve"
	office, board := startPartners(t)
	admin := board.Officer("bea", users.Admin)
	proposal, err := office.Node.Core().Parties().Propose(t.Context(), change.Plan{Party: "Head office", Force: true})
	nodetest.Must(t, err)
	board.WaitFor(admin, "/parties", "Approve the change")
	form := []string{"proposal", proposal.ID.String()}
	confirmed := append([]string{"seen", "yes", "sure", "yes"}, form...)

	board.Post(loginWithout(board, users.Admin), path, confirmed...).Want(t, http.StatusForbidden)
	board.Post(admin, path, form...).Want(t, http.StatusOK, "Head office")
	status, err := board.Node.Core().Parties().Status(t.Context())
	nodetest.Must(t, err)
	if len(status.Proposals) != 1 || len(status.Proposals[0].ApprovedBy) != 1 {
		t.Fatalf("before the confirmation, the proposals are %+v; want one that only its proposer has approved", status.Proposals)
	}

	board = postAndRestart(t, board, admin, path, confirmed...)
	if got := genesisOf(board).Parties.Of(ownKey(office)); got != "Head office" {
		t.Errorf("after the approval, the party is named %q", got)
	}
}

func TestApproversNodeFetchesPayeeOfProposal(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const payee, passphrase = "Selby Glazing", "a boat for every member"
	office, board := startPartners(t)
	api, err := localapi.Dial(t.Context(), office.Dir)
	nodetest.Must(t, err)
	defer api.Close()
	act := func(a books.BookAct) {
		t.Helper()
		_, err := remote.Books(api).Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	act(books.BookAct{Create: &books.NewBook{Title: "Relief", Approver: "Board", Above: []string{"10.00 USD/2"}}})
	for label, class := range map[string]string{"Bank": "holding", "Aid": "spending"} {
		act(books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}})
	}
	act(books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "General"}})

	key, err := vault.Passphrase(passphrase)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), office.Dir, key))
	v, err := registry.OpenVault(t.Context(), office.Dir, key)
	nodetest.Must(t, err)
	defer func() { nodetest.Must(t, v.Close()) }()
	payment := &books.NewTransaction{Type: "payment", Amount: "95", Fund: "General", Recipient: payee}
	treasurer := &treasury.Treasury{Books: remote.Books(api), Vault: v}
	_, err = treasurer.ActUnnamed(t.Context(), books.BookAct{Book: "Relief", Propose: payment}, nil)
	nodetest.Must(t, err)

	approver, err := identity.Read(board.Dir)
	nodetest.Must(t, err)
	envelopes, err := disclosure.NewReader(board.Dir, approver)
	nodetest.Must(t, err)
	entries, _, err := v.Search(payee, "", 1)
	if err != nil || len(entries) != 1 {
		t.Fatalf("the vault has %d entries for the payee, %v", len(entries), err)
	}
	commit := entries[0].Reveal(v.Network()).Commit
	for deadline := time.Now().Add(time.Minute); envelopes.Revelation(commit) == nil; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the approver's node did not fetch the payee")
		}
	}
	if got := envelopes.Revelation(commit).Person.Name; got != payee {
		t.Errorf("the approver reads the payee %q, want %q", got, payee)
	}
	office.KeepsSecret(payee)
	board.KeepsSecret(payee)
}
