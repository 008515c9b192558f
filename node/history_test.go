package node

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/nodetest/ballottest"
)

// After a handover, public addresses keep their meaning, ballots stay listed, and the key share of an
// interrupted ballot is reported until it is destroyed.
func TestHistoryAfterHandover(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "h") // short enough for a socket
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	old, own, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Choir", Strength: 1, Parties: ledger.Parties{{}: "Office"}})
	must(t, err)
	p := runParty(t, dir)
	e := p.elections.Office(p.host.Writer)
	roof := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, e, roof, ballottest.Choosing("Yes", "Yes", "No")...)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: roof})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: roof})
	secret := &ballots.BallotDraft{Title: "Chair", Sealed: &ballots.DraftSealed{}, Questions: ballottest.Roof().Questions}
	chair := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: secret}).Ballot.ID
	await(t, "the secret ballot takes a voter", func() bool {
		voter := &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}
		_, err := e.Act(t.Context(), ballots.Act{Action: election.ActionRegister, Ballot: chair.String(), Register: voter}, nil)
		return err == nil
	})
	await(t, "the secret ballot opens", func() bool {
		_, err := e.Act(t.Context(), ballots.Act{Action: election.ActionOpen, Ballot: chair.String()}, nil)
		return err == nil
	})
	spent := trustee.New(old.Network(), [32]byte{1}, 1) // of a ballot that the final ledger lacks
	must(t, trustee.In(p.o.Data).Keep(t.Context(), spent))
	made, err := p.books.Books(p.host.Writer).Act(t.Context(), books.BookAct{Create: &books.NewBook{Title: "Fees"}}, nil)
	must(t, err)

	log := "/tlog/" + tiles.Name(old.Network(), own).String()
	paths := map[string]string{
		"/en/elections/" + roof:                              "Roof",
		"/elections/" + roof + "/my-vote":                    old.Network().String(),
		"/files/" + roof + "/result.json":                    old.Network().String(),
		"/files/" + roof + "/ballot.receipt":                 "pyvnode/receipt",
		"/en/books/" + made.ID.String() + "/my-gift":         "Fees",
		"/files/books/" + made.ID.String() + "/book.journal": "Fees",
		log + "/checkpoint":                                  old.Network().String()[:16],
		log + "/record/0":                                    "Roof",
	}
	check := func(when string) {
		for path, want := range paths {
			if text := page(t, p.Status().Public+path); !strings.HasPrefix(text, "200") || !strings.Contains(text, want) {
				t.Errorf("%s, %s lacks %q:\n%.300s", when, path, want, text)
			}
		}
	}
	check("before")

	_, err = p.core.Parties().Propose(t.Context(), change.Plan{Name: "Choir of the town", Abandon: []string{"Office"}})
	must(t, err)
	await(t, "the handover finishes", func() bool {
		return p.core.Parties().Finish(t.Context(), change.Finishing{}) == nil || len(p.core.Restarts()) > 0
	})
	for len(p.core.Earlier()) == 0 {
		p.again(t)
	}
	await(t, "the book is carried", func() bool { return strings.Contains(page(t, p.Status().Public+"/en"), "Fees") })
	paths["/en"] = "Interrupted"
	paths["/en/elections/"+chair.String()] = "It has no result"
	paths["/en/books/"+made.ID.String()] = "This book continued"
	check("afterwards")

	// Both networks now have an entry 0 of this node.
	place := fmt.Sprintf("%v/0", own)
	for path, g := range map[string]*ledger.Genesis{"/receipts/": old, records.ReceiptsPath(old.Network()): old, records.ReceiptsPath(p.host.Genesis().Network()): p.host.Genesis()} {
		_, text, _ := strings.Cut(page(t, p.Status().Public+path+place), "\n")
		if _, err := records.CheckReceipt(g, []byte(text)); err != nil {
			t.Errorf("%s is not a receipt of %q: %v", path, g.Name, err)
		}
	}

	e = p.elections.Office(p.host.Writer)
	listed, err := e.List(t.Context(), ballots.ListBallots{Earlier: true}, nil)
	must(t, err)
	if len(listed) != 2 || listed[0].Voted != 3 || listed[0].Interrupted() || !listed[1].Interrupted() {
		t.Errorf("listed %+v", listed)
	}
	if _, err := e.Act(t.Context(), ballots.Act{Action: election.ActionClosing, Ballot: "Chair"}, nil); err == nil || !strings.Contains(err.Error(), "can only be read") {
		t.Errorf("closing an earlier network's ballot: %v", err)
	}
	await(t, "the key share is reported", func() bool { return len(p.elections.Warnings()) == 1 })
	secrets := trustee.In(store.EarlierData(dir, old.Network()))
	if left, err := secrets.Ballots(); err != nil || len(left) != 1 || left[0] != chair {
		t.Errorf("key shares of %v are left: %v", left, err)
	}
	status, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: "Chair"}, nil)
	must(t, err)
	share, err := ballots.KeyPartOf(status, secrets)
	must(t, err)
	must(t, share.Forget(t.Context(), false))
	if left := p.elections.Warnings(); len(left) > 0 {
		t.Errorf("after it was destroyed: %v", left)
	}
}

// await polls until done reports true.
func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
