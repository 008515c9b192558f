package books_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/auditpack"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

var (
	everybody  = []string{"alice", "bob", "carol", "dave"}
	bankImport = treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: "Bank"}
)

// carried returns the next network of the same parties, with the book carried into it.
func (n *network) carried() *network {
	n = n.next(&handover.Terms{}, everybody...)
	n.carry("alice")
	return n
}

func bookTerms(id record.ContentID, roles handover.Roles) *handover.Terms {
	return &handover.Terms{Books: map[record.ContentID]handover.Roles{id: roles}}
}

// treasurer imports statements with a vault that outlives networks.
type treasurer struct {
	treasury.Treasury
	t       *testing.T
	dir     string
	key     vault.Key
	deriver vault.Deriver
}

func newTreasurer(n *network) *treasurer {
	y := &treasurer{t: n.t, dir: n.t.TempDir()}
	var err error
	y.key, err = vault.CreateKeyFile(filepath.Join(n.t.TempDir(), "key"), y.dir)
	nodetest.Must(n.t, err)
	nodetest.Must(n.t, vault.Create(n.t.Context(), y.dir, n.genesis.Network(), y.key))
	y.workAs("alice", n)
	return y
}

func (y *treasurer) workAs(who string, n *network) {
	nodetest.Must(y.t, os.WriteFile(filepath.Join(y.dir, handover.ChainFile), n.chain.Bytes(), 0o600))
	v, err := vault.Open(y.t.Context(), y.dir, n.genesis.Network(), y.key)
	nodetest.Must(y.t, err)
	y.t.Cleanup(func() { nodetest.Must(y.t, v.Close()) })
	y.Treasury = treasury.Treasury{Books: n.books[who], Vault: v}
	y.deriver, err = vault.NewDeriver([]byte(who))
	nodetest.Must(y.t, err)
}

const headings = "date,cleared,payee,description,amount\n"

// expect imports lines, and compares their states.
func (y *treasurer) expect(in treasury.Importing, m bank.Mapping, lines, want string) []model.ImportedLine {
	y.t.Helper()
	out, err := y.Treasury.ImportAndRemember(y.t.Context(), in, strings.NewReader(headings+lines), m, &y.deriver, nil)
	nodetest.Must(y.t, err)
	var states []string
	for _, l := range out.Lines {
		states = append(states, l.State)
	}
	if got := strings.Join(states, " "); got != want {
		y.t.Errorf("the lines are %s, want %s", got, want)
	}
	return out.Lines
}

// withoutAliases makes a treasury file its data under the current IDs, as release 0.2.0 did.
type withoutAliases struct{ books.Books }

func (w withoutAliases) Balance(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookBalance, error) {
	b, err := w.Books.Balance(ctx, q, p)
	if err == nil {
		b.Aliases = nil
	}
	return b, err
}

func TestStableIDs(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	first := n.balance("alice")
	n = n.carried().carried()
	last := n.balance("dave")

	for old, now := range map[record.ContentID]record.ContentID{first.ID: last.ID, first.Accounts[0].ID: last.Accounts[0].ID, first.Funds[0].ID: last.Funds[0].ID} {
		if id := last.StableIDOf(now); id.First() != old || len(id.Aliases()) != 3 || id.Aliases()[2] != now {
			t.Errorf("aliases %v, want three from %v to %v", id.Aliases(), old, now)
		}
	}
	n.act("alice", books.BookAct{Book: first.ID.String(), Post: &books.NewTransaction{
		Type: "donation", Amount: "1", To: first.Accounts[0].ID.String(), Fund: first.Funds[0].ID.String(),
	}}, books.BookAct{Post: &books.NewTransaction{Type: "payment", Amount: "1", Pays: first.ID.String()}})
}

func TestImportsContinue(t *testing.T) {
	t.Parallel()
	const (
		april = "2026-04-01,2026-04-03,Ben,gift,20\n2026-04-02,2026-04-04,Cleo,gift,20\n" +
			"2026-04-05,2026-04-07,Dara,gift,30\n2026-04-08,2026-04-10,Eli,mistake,40\n"
		may  = "2026-05-01,2026-05-03,Ben,gift,21\n"
		june = "2026-06-01,2026-06-03,Ben,gift,22\n"
	)
	cleared := bank.Mapping{Out: "-", Columns: map[string]bank.Column{"cleared": bank.Date, "date": bank.Ignore}}
	n := reliefNetwork(t)
	y := newTreasurer(n)
	treasurytest.AddCatchAlls(t, &y.Treasury)

	in := bankImport
	in.DryRun = true
	lines := y.expect(in, cleared, april, "booked booked booked booked")
	in.DryRun = false
	in.Answers = map[string]model.Answer{lines[3].Ref: {What: model.AsSkipped}}
	y.expect(in, cleared, april, "booked booked booked skipped")
	n.act("alice", books.BookAct{Correct: &books.NewCorrection{Ref: lines[1].Ref, Date: "2026-04-20"}},
		books.BookAct{Batch: []books.BookAct{{Post: &books.NewTransaction{Type: "correction", Ref: "cancelled", Target: lines[2].Ref}}}})

	// An import that release 0.2.0 filed under the second ID is recognised, and can be reversed.
	n = n.carried()
	y.workAs("alice", n)
	y.Books = withoutAliases{y.Books}
	y.expect(bankImport, cleared, may, "booked")
	y.expect(bankImport, cleared, june, "booked")
	y.workAs("alice", n)
	id, err := y.ImportOf(t.Context(), bankImport, strings.NewReader(headings+june), &y.deriver, nil)
	nodetest.Must(t, err)
	_, err = y.ReverseImport(t.Context(), bankImport.BookQuestion, id, false, nil)
	nodetest.Must(t, err)

	n = n.carried()
	y.workAs("alice", n)
	y.expect(bankImport, bank.Mapping{}, april+may+june, "known known known skipped known booked")
	if all, err := y.Imports(t.Context(), bankImport.BookQuestion, nil); err != nil || len(all) != 3 {
		t.Errorf("imports: %+v, %v", all, err)
	}

	// The next treasurer has another key. A new gift on the same day is still booked.
	n = n.next(bookTerms(n.balance("alice").ID, handover.Roles{Writer: ledgertest.Origin("carol")}), everybody[1:]...)
	n.carry("carol")
	y.workAs("carol", n)
	all := april + may + "2026-06-01,2026-06-03,Fay,gift,22\n" + june
	y.expect(bankImport, bank.Mapping{}, all, "known known known skipped known booked known")
	y.expect(bankImport, bank.Mapping{}, all, "known known known skipped known known known")
}

// The next treasurer, who has another key, takes over the waiting lines. The approval limit is 80.
func TestWaitingLinesContinue(t *testing.T) {
	t.Parallel()
	const lines = "2026-04-01,,Ben,gift,20\n2026-04-02,,Shop,tools,-90\n"
	n := reliefNetwork(t)
	y := newTreasurer(n)
	review := func(waiting int) []treasury.InboxGroup {
		t.Helper()
		in := bankImport
		if out, err := y.Import(t.Context(), in, strings.NewReader(headings+lines), bank.Mapping{Out: "-"}, &y.deriver, nil); out == nil {
			t.Fatal(err)
		}
		inbox, err := y.Treasury.ListInbox(t.Context(), in.BookQuestion, nil)
		if err != nil || inbox.Waiting != waiting {
			t.Fatalf("%+v, %v; want %d waiting", inbox, err, waiting)
		}
		return inbox.Groups
	}
	accept := func(g treasury.InboxGroup, change model.Answer) error {
		d := treasury.Decisions{BookQuestion: bankImport.BookQuestion, Accept: []string{g.ID}, Change: change, Deriver: &y.deriver}
		_, err := y.Treasury.Decide(t.Context(), d, nil)
		return err
	}
	review(2)

	n = n.next(bookTerms(n.balance("alice").ID, handover.Roles{Writer: ledgertest.Origin("carol")}), everybody[1:]...)
	n.carry("carol")
	y.workAs("carol", n)
	nodetest.Must(t, accept(review(2)[0], model.Answer{What: model.AsGift}))
	half := model.Answer{What: model.AsPayment, Amount: "45"}
	if err := accept(review(1)[0], half.And(half)); err == nil || !strings.Contains(err.Error(), "approval limit") {
		t.Errorf("a split below the limit: %v", err)
	}
}

func TestMissingLedgerHoldsUpImportsAndPacks(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t).carried().carried()
	y := newTreasurer(n)
	writePack := func(n *network) (*auditpack.Pack, error) {
		var file bytes.Buffer
		if _, err := auditpack.Write(t.Context(), &file, &y.Treasury, n.parties["alice"].Reader, bankImport.BookQuestion, books.Period{}, nil); err != nil {
			return nil, err
		}
		return auditpack.Open(bytes.NewReader(file.Bytes()), int64(file.Len()))
	}
	pack, err := writePack(n)
	nodetest.Must(t, err)
	nodetest.Must(t, pack.ExtractLedger(io.Discard))
	if r, err := pack.Verify(t.Context(), y.Books, nil); err != nil || r.Entries != 1 || len(r.NotChecked) != 1 {
		t.Errorf("the pack of the whole chain: %+v, %v", r, err)
	}

	cuts := slices.Clone(n.cuts)
	cuts[0] = nil
	partial := newNetwork(t, n.chain, cuts, "alice")
	partial.parties["complete"] = n.parties["bob"]
	partial.sync()
	y.workAs("alice", partial)
	_, imported := y.Import(t.Context(), bankImport, strings.NewReader(headings), bank.Mapping{}, &y.deriver, nil)
	_, packed := writePack(partial)
	for _, err := range []error{imported, packed} {
		if err == nil || explain.Error(err).Reason != "earlier-missing" {
			t.Errorf("without the first ledger: %v", err)
		}
	}
}

// The writer is offline when roles are proposed, and carries the book before the handover completes.
func TestRolesProposedBeforeTheBookIsCarried(t *testing.T) {
	t.Parallel()
	carol := ledgertest.Origin("carol")
	for _, carries := range []bool{true, false} {
		n := reliefNetwork(t).next(&handover.Terms{}, everybody...)
		terms := bookTerms(n.balance("carol").ID, handover.Roles{Writer: carol})
		if carries {
			n.carry("alice")
		}
		n = n.next(terms, everybody[1:]...)
		n.carry("carol")
		if b := n.balance("dave"); b.Ended || b.Writer != carol || !b.Forward.Joined || !b.Forward.Approved {
			t.Errorf("carried in between: %v; got writer %v and %+v", carries, b.Writer, b.Forward)
		}
	}
}

// Release 0.2.0 ignored such roles. The book that it carried stays one book.
func TestBookCarriedWithoutLateRolesStaysJoined(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	terms := bookTerms(n.balance("alice").ID, handover.Roles{Trustees: []ledger.Origin{ledgertest.Origin("erin")}})
	n = n.carried().next(terms, "alice", "bob", "carol", "erin")
	n.bring("alice", books.NewBook{Trustees: []string{"bob", "carol"}})
	if b := n.balance("erin"); !b.Forward.Joined || len(b.Trustees) != 2 {
		t.Errorf("trustees %v, %+v", b.Trustees, b.Forward)
	}
}
