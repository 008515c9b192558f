package frontend_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/identity"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// dialSite returns a client of the node's local API.
func dialSite(t *testing.T, s *webtest.Site) *localapi.Client {
	t.Helper()
	c, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(c.Close)
	return c
}

// wantAlarm fails unless a red note on the page contains the text. Pages repeat some alarms in the
// node's status, so a search of the whole page would not do.
func wantAlarm(t *testing.T, page webtest.Answer, text string) {
	t.Helper()
	page.Want(t, http.StatusOK)
	for _, rest := range strings.Split(page.Text, `class="note bad"`)[1:] {
		if note, _, _ := strings.Cut(rest, "</div>"); strings.Contains(note, text) {
			return
		}
	}
	t.Errorf("%s has no alarm that says %q:\n%s", page.Request.URL, text, page.Text)
}

func TestAuditPageReportsForkOfAParty(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	admin := s.Officer("anna", users.Admin)
	s.Store("note", "text", "something to audit")
	s.Post(admin, "/audit").Want(t, http.StatusSeeOther)
	s.WaitFor(admin, "/audit", "Nothing is damaged.")

	// The verdict must include evidence that arrives after the audit.
	s.Accuse(genesisOf(s), ledgertest.Key("North"))
	page := s.Get(admin, "/audit")
	wantAlarm(t, page, "No damage was found in this copy, but North signed two histories")
	wantAlarm(t, page, "North signed two histories: its log is frozen from entry 0 on")
	wantUnseen(t, page, "Nothing is damaged.")
}

func TestRecountReportsCopyWithAnotherHistory(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	officer := s.Officer("olga", users.Officer)
	g := genesisOf(s)

	// Each file is sound by itself, and has a different first entry of North.
	history := func(record int) *bytes.Buffer {
		file := new(bytes.Buffer)
		w, err := ledger.NewEntryFileWriter(file, g)
		nodetest.Must(t, err)
		log := &ledger.Log{Origin: ledgertest.Origin("North")}
		nodetest.Must(t, w.Write(ledgertest.Sign(t, g, "North", log, record)))
		nodetest.Must(t, w.Close())
		return file
	}
	_, err := dialSite(t, s).ImportEntries(t.Context(), history(1), nil)
	nodetest.Must(t, err)

	s.UploadAs(officer, "/audit/copy", "file", history(2).String(), "take", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(officer, "/audit/copy", "signed two histories")
	page := s.Get(officer, "/audit/copy")
	wantAlarm(t, page, "signed two histories: one is in this copy, and the other on this computer.")
	wantAlarm(t, page, "Nothing from the file was added here.")
	wantUnseen(t, page, "Nothing in it is damaged.")
	if len(s.Node.Core().Host().Reader.Evidence()) > 0 {
		t.Error("the contradicting entry was imported")
	}
}

// endNetworkWithBook returns a node whose earlier network has a book of 100 GBP, and that book's last
// state.
func endNetworkWithBook(t *testing.T) (*webtest.Site, *books.BookForward) {
	t.Helper()
	s := startNode(t, networkWith()).Site
	treasurer := s.Officer("tina", users.Treasurer)
	form := s.Get(treasurer, "/books/new")
	s.Post(treasurer, "/books/new", "header", form.Value(t, "header"),
		"title", "Fees", "currency", "GBP", "opening", "100", "date", "2025-01-01").Want(t, http.StatusSeeOther)

	old, err := remote.Books(dialSite(t, s)).Balance(t.Context(), books.BookQuestion{Book: "Fees"}, nil)
	nodetest.Must(t, err)
	last := &books.BookForward{Network: genesisOf(s).Network(), Book: old.ID, UpTo: old.UpTo}
	return succeedAlone(t, s), last
}

func TestOpeningPageReportsMatchingBalances(t *testing.T) {
	t.Parallel()
	s, earlier := endNetworkWithBook(t)
	treasurer := s.Officer("tom", users.Treasurer)
	carried := s.Post(treasurer, "/earlier/books/"+earlier.Book.String(), "sure", "yes").Want(t, http.StatusSeeOther)

	page := s.Get(treasurer, carried.Header.Get("Location")+"/opening")
	page.Want(t, http.StatusOK, "The opening balances match the earlier book.", "100.00")
	wantUnseen(t, page, "do not match")
}

func TestPagesReportDifferingOpeningBalances(t *testing.T) {
	t.Parallel()
	s, earlier := endNetworkWithBook(t)
	treasurer := s.Officer("tom", users.Treasurer)

	// The new book claims to continue the earlier one, but leaves out its accounts and its money.
	path := s.EmptyBook("Fees")
	claim := books.BookAct{Book: strings.TrimPrefix(path, "/books/"), Forward: earlier}
	_, err := remote.Books(dialSite(t, s)).Act(t.Context(), claim, nil)
	nodetest.Must(t, err)

	page := s.Get(treasurer, path+"/opening")
	wantAlarm(t, page, "The opening balances do not match the earlier book.")
	page.Want(t, http.StatusOK, "100.00 GBP before, and 0.00 now")
	wantUnseen(t, page, "Confirm the opening balances")

	// The inbox names the first account that the new book lacks.
	wantAlarm(t, s.Get(treasurer, path+"/inbox"), "&#34;Owed to us&#34; is missing.")
}

func TestInboxReportsForkOfACosigner(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	treasurer := s.Officer("tom", users.Treasurer)
	path := s.EmptyBook("Fees")

	s.Accuse(genesisOf(s), ledgertest.Key("North"))
	wantAlarm(t, s.Get(treasurer, path+"/inbox"), "There is evidence against North, whose log is frozen")
}

func TestPartiesPageReportsChangeSignedWithStolenKey(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith()).Site
	admin := s.Officer("anna", users.Admin)
	old := genesisOf(s)

	// A thief uses the node's key to hand the network over to themselves.
	stolen, err := identity.Read(s.Dir)
	nodetest.Must(t, err)
	doc := ledgertest.Cosigned(ledgertest.Doc("thief"))
	doc.Parties = ledger.Parties{ledgertest.Origin("thief"): "Mallory"}
	doc.Predecessor = &ledger.Predecessor{Network: old.Network(), Digest: ledger.Hash{1}}
	next := ledgertest.Genesis(t, doc)
	signature := handover.Sign(stolen, old.Network(), handover.ActionSign, next.Network())
	chain, err := handover.NewChain(old).Extend(next, map[ledger.Origin]handover.Signature{ownKey(s): signature})
	nodetest.Must(t, err)

	// Adopt receives the chains that peers send.
	parties, ok := s.Node.Core().Parties().(interface{ Adopt(*handover.Chain) error })
	if !ok {
		t.Fatal("the node's parties have no method Adopt")
	}
	nodetest.Must(t, parties.Adopt(chain))

	page := s.Get(admin, "/parties")
	wantAlarm(t, page, "but not by this node. The new parties are Mallory")
	wantAlarm(t, page, "The key may be stolen.")
	page.Want(t, http.StatusOK, "Follow this change")
}
