package books_test

import (
	"bytes"
	"context"
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/recount"
)

// network has a ledger for each of its members.
type network struct {
	t       *testing.T
	genesis *ledger.Genesis
	parties map[string]*nodetest.Party
	books   map[string]*books.Local
	chain   *handover.Chain
	cuts    []*store.Store // of the earlier networks
}

// Chain and Open implement [records.Source].
func (n *network) Chain() (*handover.Chain, error) { return n.chain, nil }

func (n *network) Open(_ context.Context, want *ledger.Predecessor) (*store.Store, string, error) {
	if cut := n.cuts[n.chain.Index(want.Network)]; cut != nil {
		return cut, "", nil
	}
	return nil, "", fs.ErrNotExist
}

func namedDoc(members ...string) ledger.GenesisDoc {
	doc := ledgertest.Doc(members...)
	doc.Parties = ledger.Parties{}
	for _, name := range members {
		doc.Parties[ledgertest.Origin(name)] = strings.TrimSuffix(name, "2") // alice2 is alice's second key
	}
	return doc
}

func firstNetwork(t *testing.T, members ...string) *network {
	return newNetwork(t, handover.NewChain(ledgertest.Genesis(t, namedDoc(members...))), nil, members...)
}

func newNetwork(t *testing.T, chain *handover.Chain, cuts []*store.Store, members ...string) *network {
	n := &network{t, chain.Last(), map[string]*nodetest.Party{}, map[string]*books.Local{}, chain, cuts}
	for _, name := range members {
		p := nodetest.Opened(t, n.genesis, store.Options{Key: ledgertest.Key(name)})
		p.Own = ledgertest.Origin(name)
		p.Reader.Link(n)
		n.parties[name], n.books[name] = p, books.NewBooks(p.Reader, p.Writer, nil)
	}
	return n
}

// sync gives every member all entries.
func (n *network) sync() {
	for _, from := range n.parties {
		var file bytes.Buffer
		_, err := from.ExportEntries(n.t.Context(), &file, nil)
		nodetest.Must(n.t, err)
		for _, to := range n.parties {
			_, err := to.ImportEntries(n.t.Context(), bytes.NewReader(file.Bytes()), nil)
			nodetest.Must(n.t, err)
		}
	}
}

// next ends the network. Without terms, its successor is uncertified.
func (n *network) next(terms *handover.Terms, members ...string) *network {
	n.sync()
	t := n.t
	signers := slices.Sorted(maps.Keys(n.parties))
	cut := nodetest.Opened(t, n.genesis, store.Options{})
	var file bytes.Buffer
	_, err := n.parties[signers[0]].ExportEntries(t.Context(), &file, nil)
	nodetest.Must(t, err)
	_, err = cut.ImportEntries(t.Context(), &file, nil)
	nodetest.Must(t, err)

	doc := namedDoc(members...)
	if terms == nil {
		signers = nil
	} else {
		proposed := handovertest.Terms(t, n.genesis, signers[0], doc)
		proposed.Keys = terms.Keys
		proposed.Books = terms.Books
		n.appendHandover(cut.S, signers[0], handover.ActionPropose, proposed)
		for _, name := range signers {
			n.appendHandover(cut.S, name, handover.ActionSeal, proposed)
		}
	}
	chain := handovertest.Extend(t, n.chain, doc, cut.Holding().Digest, signers...)
	return newNetwork(t, chain, append(slices.Clip(n.cuts), cut.S), members...)
}

// appendHandover adds a handover record to a party's log in the cut.
func (n *network) appendHandover(cut *store.Store, party string, action handover.Action, terms *handover.Terms) {
	t := n.t
	log := &ledger.Log{Origin: ledgertest.Origin(party)}
	for e, err := range cut.Log(t.Context(), log.Origin, 0, ledger.MaxSeq) {
		nodetest.Must(t, err)
		log.Advance(e)
	}
	e, err := log.Sign(n.genesis, ledgertest.Key(party), handovertest.Draft(t, n.genesis, party, action, terms), nil, 0, nil)
	nodetest.Must(t, err)
	_, err = cut.Ingest(t.Context(), e)
	nodetest.Must(t, err)
}

func (n *network) act(who string, acts ...books.BookAct) {
	n.t.Helper()
	for _, a := range acts {
		if a.Create == nil && a.Book == "" {
			a.Book = "Relief"
		}
		_, err := n.books[who].Act(n.t.Context(), a, nil)
		nodetest.Must(n.t, err)
	}
}

func (n *network) carry(who string) (waiting bool) {
	n.t.Helper()
	waiting, err := n.books[who].Carry(n.t.Context())
	nodetest.Must(n.t, err)
	n.sync()
	return waiting
}

func (n *network) balance(who string) *books.BookBalance {
	n.t.Helper()
	b, err := n.books[who].Balance(n.t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(n.t, err)
	return b
}

func (n *network) forwarding(who string) *books.Forwarding {
	before := slices.Collect(n.parties[who].Reader.History(n.t.Context()))[0]
	return &books.Forwarding{Now: n.books[who], Before: books.NewBooks(before.Reader, nil, books.BalancesOf(before)), Here: n.genesis, Own: ledgertest.Origin(who)}
}

func (n *network) bring(who string, roles books.NewBook) {
	n.t.Helper()
	_, err := n.forwarding(who).Bring(n.t.Context(), books.NewForward{Book: "Relief", NewBook: roles}, nil)
	nodetest.Must(n.t, err)
	n.sync()
}

func posting(kind, ref, date, amount string) books.BookAct {
	return books.BookAct{Post: &books.NewTransaction{Type: kind, Ref: ref, Date: date, Amount: amount}}
}

var reliefAccounts = []books.BookAct{
	{Fund: &books.NewFund{Label: "Wells", Budget: []string{"500.00 USD/2"}, Payout: "354"}},
	{Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2", Refuse: true}},
	{Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
	{Account: &books.NewAccount{Label: "Aid", Class: "spending", Asset: "USD/2"}},
}

// reliefNetwork returns a network in which alice keeps a book with a gift of 100. Bob, carol and dave
// are its trustees, and bob approves large payments.
func reliefNetwork(t *testing.T) *network {
	n := firstNetwork(t, "alice", "bob", "carol", "dave")
	n.act("alice", books.BookAct{Create: &books.NewBook{Title: "Relief", Trustees: []string{"bob", "carol", "dave"}, Approver: "bob", Above: []string{"80.00 USD/2"}}})
	n.act("alice", reliefAccounts...)
	n.act("alice", posting("donation", "G1", "2026-01-10", "100"))
	return n
}

// A book that spans changes of parties must read exactly like one that was never interrupted.
func TestJoinedBookReadsLikeOne(t *testing.T) {
	t.Parallel()
	periods := [][]books.BookAct{{
		posting("donation", "G2", "2026-01-20", "50"), posting("payment", "P0", "2026-01-25", "5"),
		{Correct: &books.NewCorrection{Ref: "P0", Cancel: true}},
		{Plan: &books.NewPlan{Amount: "600", Period: books.Period{Since: "2026-01-01", Until: "2026-12-31"}}},
		{Pledge: &books.NewPromise{Amount: "40", Asset: "USD/2"}},
		{Assert: &books.NewAssertion{Account: "Bank", Date: "2026-01-31", Amount: "150"}},
		{Close: "2026-01-31"},
	}, {
		{Batch: []books.BookAct{posting("payment", "P1", "2026-03-01", "30"), posting("donation", "", "2026-03-02", "20")}},
		{Correct: &books.NewCorrection{Ref: "G2", Amount: "55"}},
		refund("R1", "G1", "4"), refund("R2", "G1", "6"), {Correct: &books.NewCorrection{Ref: "R1", Cancel: true}},
	}, {
		posting("payment", "P2", "2026-06-01", "75"), posting("donation", "", "2026-06-02", "1"),
		{Correct: &books.NewCorrection{Ref: "R2", Cancel: true}}, refund("R3", "P1", "2"),
		{Correct: &books.NewCorrection{Ref: "R3", Amount: "3"}}, {Correct: &books.NewCorrection{Ref: "G2/2", Date: "2026-02-02"}},
	}}
	whole, split := reliefNetwork(t), reliefNetwork(t)
	for i, acts := range periods {
		if i > 0 {
			split = split.next(&handover.Terms{}, "alice", "bob", "carol", "dave")
			split.carry("alice")
		}
		whole.act("alice", acts...)
		split.act("alice", acts...)
	}
	split.sync()
	read := func(b books.Books) (all []any) {
		q := books.BookQuestion{Book: "Relief"}
		for _, kind := range []string{"annual", "receipts", "income", "spending", "budget"} {
			r, err := b.Report(t.Context(), books.ReportQuestion{BookQuestion: q, Kind: kind, Period: books.Period{Since: "2026-01-01", Until: "2026-12-31"}}, nil)
			nodetest.Must(t, err)
			all = append(all, r.Page().Rows)
		}
		s, err := b.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Bank"}, nil)
		nodetest.Must(t, err)
		c, err := b.Check(t.Context(), q, nil)
		nodetest.Must(t, err)
		nodetest.Must(t, b.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: q, Traced: true}, nil, func(tx *books.BookTransaction) error {
			all = append(all, tx.Ref, tx.Moves, tx.Target, tx.Type, tx.Replaces, tx.Refunded, tx.Reversed, tx.Used, tx.Left)
			return nil
		}))
		return append(all, s.Page().Rows, c.Assertions, c.Breaches, c.Overdue)
	}
	want, got := read(whole.books["alice"]), read(split.books["dave"])
	if len(got) != len(want) {
		t.Fatalf("got %v, want %v", got, want)
	}
	for i := range want {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Errorf("got %+v\nwant %+v", got[i], want[i])
		}
	}
	trace, err := split.books["dave"].Trace(t.Context(), books.TraceQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Ref: "G1"}, nil)
	nodetest.Must(t, err)
	if len(trace.Used) != 2 || trace.Used[0].Amount != "30.00" || trace.Used[1].Amount != "70.00" {
		t.Errorf("the first gift paid for %+v", trace.Used)
	}
	refusedFor(t, split.books["alice"], books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "P1", Cancel: true}}, "has been refunded")
	refusedFor(t, split.books["alice"], books.BookAct{Book: "Relief", Batch: []books.BookAct{posting("donation", "G1", "2026-07-01", "1")}}, "reference")
}

func TestCarryMapsRoles(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	o := ledgertest.Origin
	for name, c := range map[string]struct {
		members []string
		keys    map[ledger.Origin]ledger.Origin
		given   handover.Roles
		writer  string
		changes []books.RoleChange
	}{
		"new keys": {members: []string{"alice2", "bob2", "carol", "dave"}, keys: map[ledger.Origin]ledger.Origin{o("alice"): o("alice2"), o("bob"): o("bob2")}, writer: "alice2"},
		"approver leaves": {members: []string{"alice", "carol", "dave"}, writer: "alice", changes: []books.RoleChange{
			{Role: "trustees", Before: "bob, carol, dave", After: "carol, dave"},
			{Role: "approver", Before: "bob", After: ""},
			{Role: "threshold", Before: "80.00 USD", After: ""},
		}},
		"approver is replaced": {members: []string{"alice", "carol", "dave", "erin"}, given: handover.Roles{Approver: o("erin"), Trustees: []ledger.Origin{o("erin")}}, writer: "alice", changes: []books.RoleChange{
			{Role: "trustees", Before: "bob, carol, dave", After: "carol, dave, erin"},
			{Role: "approver", Before: "bob", After: "erin"},
		}},
		"approver becomes the writer": {members: []string{"bob", "carol", "dave"}, given: handover.Roles{Writer: o("bob")}, writer: "bob", changes: []books.RoleChange{
			{Role: "writer", Before: "alice", After: "bob"},
			{Role: "trustees", Before: "bob, carol, dave", After: "carol, dave"},
			{Role: "approver", Before: "bob", After: ""},
			{Role: "threshold", Before: "80.00 USD", After: ""},
		}},
		"holders that stay are not displaced": {
			members: []string{"alice", "bob", "carol", "dave", "erin"}, writer: "alice",
			given: handover.Roles{Writer: o("erin"), Approver: o("erin"), Trustees: []ledger.Origin{o("erin")}, Above: []handover.Amount{{Asset: "USD/2", Units: 1 << 40}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first := reliefNetwork(t)
			old := first.balance("alice")
			n := first.next(&handover.Terms{Keys: c.keys, Books: map[record.ContentID]handover.Roles{old.ID: c.given}}, c.members...)
			if !n.carry("carol") || !n.balance("carol").Ended {
				t.Error("a trustee does not wait for the writer")
			}
			for _, who := range slices.Concat(c.members, c.members) {
				n.carry(who)
			}
			b := n.balance("carol")
			if !b.Forward.Joined || b.Writer != o(c.writer) || b.Rules != old.Rules || !slices.Equal(b.Forward.Changes, c.changes) {
				t.Errorf("writer %v, rules %d, %+v", b.Writer, b.Rules, b.Forward)
			}
			if b.Forward.Trustees != len(b.Trustees) || n.carry("carol") {
				t.Errorf("%d of %d trustees compared it", b.Forward.Trustees, len(b.Trustees))
			}
			if all, err := n.books["carol"].List(t.Context(), books.ListBooks{Earlier: true}, nil); err != nil || len(all) != 1 || len(all[0].Proposals) > 0 {
				t.Errorf("books: %+v, %v", all, err)
			}
		})
	}
}

// The writer's node stops after any record, and then misses a second change of parties or not.
func TestCarryResumes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	first := reliefNetwork(t)
	first.act("alice", books.BookAct{Pledge: &books.NewPromise{Amount: "40", Asset: "USD/2"}}, books.BookAct{Pledge: &books.NewPromise{Amount: "7", Asset: "USD/2"}}, books.BookAct{Close: "2026-01-31"})
	done := first.next(&handover.Terms{}, "alice", "bob")
	done.carry("alice")
	var entries []*ledger.Entry
	for e, err := range done.parties["alice"].S.Chain(t.Context()) {
		nodetest.Must(t, err)
		entries = append(entries, e)
	}
	for written := range entries {
		for _, again := range []bool{false, true} {
			n := newNetwork(t, done.chain, done.cuts, "alice", "bob")
			if written > 0 {
				_, err := n.parties["alice"].S.Ingest(t.Context(), entries[:written]...)
				nodetest.Must(t, err)
			}
			if again {
				n = n.next(&handover.Terms{}, "alice", "bob")
			}
			n.carry("alice")
			all, err := n.books["bob"].List(t.Context(), books.ListBooks{}, nil)
			nodetest.Must(t, err)
			if b := n.balance("bob"); len(all) != 1 || !b.Forward.Joined || len(b.Promises) != 2 || b.Held[0].Balance != "100.00" {
				t.Errorf("stopped after %d records, second change %v: %d books, %+v, %+v", written, again, len(all), b.Forward, b)
			}
		}
	}
}

func TestDifferentBookIsNotJoined(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	roles := books.NewBook{Title: "Relief", Trustees: []string{"bob", "carol", "dave"}, Approver: "bob", Above: []string{"80.00 USD/2"}}
	equity := books.BookAct{Account: &books.NewAccount{Label: "Equity", Class: "equity", Asset: "USD/2"}}
	for want, change := range map[string]func(roles *books.NewBook, acts []books.BookAct){
		"":                     func(*books.NewBook, []books.BookAct) {},
		"trustees or approver": func(roles *books.NewBook, _ []books.BookAct) { roles.Trustees = []string{"dave"} },
		"that the parties":     func(roles *books.NewBook, _ []books.BookAct) { roles.Above = []string{"8000.00 USD/2"} },
		"other terms":          func(_ *books.NewBook, acts []books.BookAct) { acts[0].Fund = &books.NewFund{Label: "Wells"} },
		"class or limit": func(_ *books.NewBook, acts []books.BookAct) {
			acts[1].Account = &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}
		},
		"opening balances": func(_ *books.NewBook, acts []books.BookAct) { acts[5].Post.Amount = "99" },
		"pledge":           func(_ *books.NewBook, acts []books.BookAct) { acts[6].Pledge.Amount = "4" },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			first := reliefNetwork(t)
			first.act("alice", books.BookAct{Pledge: &books.NewPromise{Amount: "40", Asset: "USD/2"}})
			old := first.balance("alice")
			n := first.next(&handover.Terms{}, "alice", "bob", "carol", "dave")
			roles, acts := roles, append(slices.Clone(reliefAccounts), equity,
				books.BookAct{Post: &books.NewTransaction{Type: "opening", Ref: book.OpeningRef(0), From: "Equity", To: "Bank", Amount: "100"}},
				books.BookAct{Pledge: &books.NewPromise{Amount: "40", Asset: "USD/2"}},
				books.BookAct{Forward: &books.BookForward{Network: first.genesis.Network(), Book: old.ID, UpTo: old.UpTo}})
			change(&roles, acts)
			n.act("alice", books.BookAct{Create: &roles})
			n.act("alice", acts...)
			n.sync()
			n.carry("dave")
			f := n.balance("dave").Forward
			if same := want == ""; f.Joined != same || (len(f.ComparedBy) == 1) != same || !strings.Contains(strings.Join(f.Differences, ";"), want) {
				t.Errorf("%+v", f)
			}
			recounted, err := recount.Run(t.Context(), n.parties["dave"].Reader, "", nil)
			nodetest.Must(t, err)
			if failures := strings.Join(recounted.Books[0].Failures, ";"); (failures == "") != (want == "") || !strings.Contains(failures, want) {
				t.Errorf("the recount fails with %q", failures)
			}
		})
	}
}

// Where no terms name a writer, the old trustees decide, and nodes do nothing by themselves.
func TestOldTrusteesAgreeToAnUnnamedWriter(t *testing.T) {
	t.Parallel()
	for name, terms := range map[string]*handover.Terms{"the writer left": {}, "uncertified": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := reliefNetwork(t).next(terms, "bob", "carol", "dave", "erin", "frank")
			if n.carry("bob") || !n.balance("bob").Ended {
				t.Error("a book without a writer was carried")
			}
			refusedFor(t, n.books["erin"], books.BookAct{Book: "Relief", Close: "2026-02-01"}, "not been continued")
			n.bring("erin", books.NewBook{Trustees: []string{"frank"}})
			for _, who := range []string{"frank", "bob", "carol"} {
				n.carry("dave")
				if f := n.balance("dave").Forward; f.Joined || !f.Yours {
					t.Errorf("before %s compared it: %+v", who, f)
				}
				_, err := n.forwarding(who).Compare(t.Context(), "Relief", false, nil)
				nodetest.Must(t, err)
				n.sync()
			}
			if f := n.balance("dave").Forward; !f.Joined || f.Approved {
				t.Errorf("two of three old trustees agreed: %+v", f)
			}
		})
	}
}

func TestStrangerCannotContinueABookWithoutTrustees(t *testing.T) {
	t.Parallel()
	first := firstNetwork(t, "alice", "bob")
	first.act("alice", books.BookAct{Create: &books.NewBook{Title: "Relief"}})
	first.act("alice", reliefAccounts...)
	for who, joined := range map[string]bool{"alice": true, "bob": false} {
		n := first.next(nil, "alice", "bob")
		n.bring(who, books.NewBook{})
		if f := n.balance("bob").Forward; f.Joined != joined {
			t.Errorf("brought forward by %s: %+v", who, f)
		}
	}
}

func TestTakeoverCannotBeginInAnEarlierNetwork(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t).next(&handover.Terms{}, "alice", "bob", "carol", "dave")
	n.carry("alice")
	n.act("alice", posting("donation", "G2", "2026-02-10", "20"))
	n.sync()

	continueAfter := func(ref string) error {
		act := books.BookAct{Book: "Relief", Continue: &books.Continuing{After: ref}, DryRun: true}
		_, err := n.books["bob"].Act(t.Context(), act, nil)
		return err
	}
	if err := continueAfter("G1"); err == nil || !strings.Contains(err.Error(), "from before the parties changed") {
		t.Errorf("a takeover after a transaction of the earlier network: %v", err)
	}
	nodetest.Must(t, continueAfter("G2"))
}
