package book_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
)

// rareCases are the verdicts and surprising rules that a sample of random books may miss. The wanted
// verdict is that of the last entry.
var rareCases = []struct {
	name string
	want count.Reason
	run  func(*smallBook)
}{
	{"overflow", book.ReasonOverflow, func(b *smallBook) {
		moves := slices.Repeat(b.move(book.Income, book.Holding, book.MaxUnits), book.MaxMoves)
		for range 144 { // a correction adds to the turnover too, and is a much smaller record
			gift := b.post(book.Transaction{Type: book.Donation, Moves: moves})
			b.post(book.Transaction{Type: book.Correction, Target: &gift})
		}
		b.post(book.Transaction{Type: book.Donation, Moves: moves})
	}},
	{"duplicate", book.ReasonDuplicate, func(b *smallBook) {
		gift := book.Transaction{Ref: "gift", Type: book.Donation, Moves: b.move(book.Income, book.Holding, 5)}
		b.post(gift)
		b.post(gift)
	}},
	{"exceeds-gift", book.ReasonExceedsGift, func(b *smallBook) {
		refund := book.Transaction{Type: book.Refund, Target: new(b.give(5)), Moves: b.move(book.Holding, book.Income, 3)}
		b.post(refund)
		b.post(refund)
	}},
	{"retire-used-income", book.ReasonUnknownAccount, func(b *smallBook) {
		b.give(5)
		b.write(&book.Retire{Of: b.accounts[book.Income]})
	}},
	{"correct-after-retiring", book.ReasonUnknownAccount, func(b *smallBook) {
		gift := b.give(5)
		b.post(book.Transaction{Type: book.Payment, Moves: b.move(book.Holding, book.Spending, 5)})
		b.write(&book.Retire{Of: b.accounts[book.Holding]})
		b.post(book.Transaction{Type: book.Correction, Target: &gift})
	}},
	{"refund-again-after-correction", book.ReasonCounted, func(b *smallBook) {
		refund := book.Transaction{Type: book.Refund, Target: new(b.give(5)), Moves: b.move(book.Holding, book.Income, 5)}
		b.post(book.Transaction{Type: book.Correction, Target: new(b.post(refund))})
		b.post(refund)
	}},
	{"half-a-hash", book.ReasonAlreadyBooked, func(b *smallBook) {
		b.put(book.KindCharity, ledgertest.Texts("amount", "5"))
		gift := book.Transaction{Type: book.Donation, Source: new(b.newest()), Moves: b.move(book.Income, book.Holding, 5)}
		b.post(gift)
		gift.Source.Hash[ledger.HashSize-1]++
		b.post(gift)
	}},
	{"book-of-zeros", book.ReasonUnknownBook, func(b *smallBook) {
		b.put(book.Kind, ledgertest.Texts("Action", "fund", "book", record.ContentID{}.String(), "label", "General"))
	}},
}

func compareRareCases(t *testing.T, v *recounttest.Verifier) {
	t.Helper()
	for _, c := range rareCases {
		b := newSmallBook(t, ledgertest.Doc("writer"))
		c.run(b)
		verdicts := v.Compare(c.name, b.export()).Networks[0].BookVerdicts
		if got, _, _ := verdicts.Find(b.newest().Hash); got.Reason != c.want {
			t.Errorf("%s: the verdict is %q, want %q", c.name, got.Reason, c.want)
		}
	}
}

// TestRecountBroughtForward compares the programs on a book that is brought forward into another
// network, correctly or with one mistake (rule B16).
func TestRecountBroughtForward(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for _, mistake := range []string{"none", "end", "fund", "balance", "reversed", "pledge", "period"} {
		if fails := v.Compare("forward-"+mistake, broughtForward(t, mistake)).Fails; fails != (mistake != "none") {
			t.Errorf("with the mistake %q, failing is %t", mistake, fails)
		}
	}
	if v.Compare("forward-lapsed", broughtForward(t, "lapsed")).Fails {
		t.Error("the recount asks for the pledge of a retired fund")
	}
}

// broughtForward returns an entry file of two networks.
func broughtForward(t *testing.T, mistake string) []byte {
	t.Helper()
	old := newSmallBook(t, ledgertest.Doc("writer"))
	old.give(50)
	old.write(&book.Promise{Fund: old.fund, Asset: first, Units: 7})
	if mistake == "lapsed" {
		retired := old.write(&book.Fund{Label: "Appeal"})
		old.write(&book.Promise{Fund: retired, Asset: first, Units: 3})
		old.write(&book.Retire{Of: retired})
	}
	old.write(&book.Close{Date: 20261130})
	if mistake == "fund" {
		old.write(&book.Fund{Label: "Forgotten"})
	}
	end := old.newest()
	if mistake == "end" {
		old.write(&book.Close{Date: 20261130})
	}

	audited, err := audit.EntryFile(t.Context(), bytes.NewReader(old.export()), audit.Options{})
	must(t, err)
	doc := ledgertest.Doc("writer")
	doc.Predecessor = &ledger.Predecessor{Network: old.Genesis.Network(), Digest: *audited.Digest}
	now := newSmallBook(t, doc)
	now.write(&book.BroughtForward{Network: old.Genesis.Network(), Book: old.id, UpTo: end})

	opening := book.Transaction{Ref: book.OpeningRef(0), Type: book.Opening, Moves: now.move(book.Equity, book.Holding, 50)}
	if mistake == "balance" {
		opening.Moves[0].Units--
	}
	opened := now.post(opening)
	if mistake == "reversed" {
		now.post(book.Transaction{Type: book.Correction, Target: &opened})
	}
	if mistake != "pledge" {
		now.write(&book.Promise{Fund: now.fund, Asset: first, Units: 7})
	}
	if mistake != "period" {
		now.write(&book.Close{Date: 20261130})
	}
	return now.exportWith(old)
}

// smallBook writes a book with one fund, and an account of each basic class.
type smallBook struct {
	*ledgertest.Network
	t        *testing.T
	id, fund record.ContentID
	accounts map[book.Class]record.ContentID
}

func newSmallBook(t *testing.T, doc ledger.GenesisDoc) *smallBook {
	t.Helper()
	b := &smallBook{
		Network:  ledgertest.NewNetwork(t, ledgertest.Genesis(t, doc)),
		t:        t,
		accounts: map[book.Class]record.ContentID{},
	}
	b.id = b.write(&book.Definition{Writer: ledgertest.Origin("writer"), Title: "Relief"})
	b.fund = b.write(&book.Fund{Label: "General"})
	for _, class := range []book.Class{book.Holding, book.Income, book.Spending, book.Equity} {
		b.accounts[class] = b.write(&book.Account{Label: string(class), Class: class, Asset: first})
	}
	return b
}

func (b *smallBook) put(kind string, payload *record.Dict) record.ContentID {
	number := len(b.Entries)
	if b.Genesis.Predecessor != nil {
		number += 1000 // so that no ID is also one of the earlier network
	}
	d := recounttest.Draft(b.t, b.Genesis, kind, payload, number)
	b.PutDraft("writer", d)
	return d.Facts.ContentID
}

func (b *smallBook) write(body any) record.ContentID {
	payload, err := book.Payload(b.id, body)
	must(b.t, err)
	return b.put(book.KindOf(body), payload)
}

func (b *smallBook) move(from, to book.Class, units int64) []book.Move {
	return []book.Move{{From: b.accounts[from], To: b.accounts[to], Fund: b.fund, Units: units}}
}

func (b *smallBook) post(t book.Transaction) record.ContentID {
	t.Ref = cmp.Or(t.Ref, fmt.Sprint(len(b.Entries)))
	t.Date = 20261201
	return b.write(&t)
}

func (b *smallBook) give(units int64) record.ContentID {
	return b.post(book.Transaction{Type: book.Donation, Moves: b.move(book.Income, book.Holding, units)})
}

func (b *smallBook) newest() book.Place {
	e := b.Entries[len(b.Entries)-1]
	return book.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
}

func (b *smallBook) export() []byte { return recounttest.Export(b.t, b.Genesis, partyNames, b.Entries) }

// exportWith returns an entry file that also has the earlier network, behind an uncertified link.
func (b *smallBook) exportWith(earlier *smallBook) []byte {
	chain, err := json.Marshal(map[string]any{
		"handovers": 1,
		"first":     earlier.Genesis.Bytes(),
		"links":     []any{map[string]any{"genesis": b.Genesis.Bytes(), "signatures": map[string]string{}}},
	})
	must(b.t, err)

	var file bytes.Buffer
	w, err := ledger.NewChainFileWriter(&file, b.Genesis, chain, 1)
	must(b.t, err)
	for _, e := range b.Entries {
		must(b.t, w.Write(e))
	}
	must(b.t, w.Close())
	return append(file.Bytes(), earlier.export()...)
}
