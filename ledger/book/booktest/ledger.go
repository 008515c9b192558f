// Package booktest generates ledgers that contain a book of any size, for benchmarks.
//
// This package is internal to pyvnode, and can change with every release.
package booktest

import (
	"fmt"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Ledger writes a ledger with one book, which has one fund and an income, a holding and a spending
// account.
type Ledger struct {
	Book, Fund                record.ContentID
	Income, Holding, Spending record.ContentID

	tb              testing.TB
	g               *ledger.Genesis
	s               *store.Store
	writer, witness string // party names
	log, others     ledger.Log
	head            ledger.Citation
	batch           []*ledger.Entry
	made            int
}

// New writes a book into a store. The witness cites every hundredth transaction.
func New(tb testing.TB, g *ledger.Genesis, s *store.Store, writer, witness string) *Ledger {
	tb.Helper()
	l := &Ledger{tb: tb, g: g, s: s, writer: writer, witness: witness, log: ledger.Log{Origin: ledgertest.Origin(writer)}, others: ledger.Log{Origin: ledgertest.Origin(witness)}}
	l.Book = l.write(&book.Definition{Writer: l.log.Origin, Title: "b"})
	l.Fund = l.write(&book.Fund{Label: "General"})
	for class, id := range map[book.Class]*record.ContentID{book.Income: &l.Income, book.Holding: &l.Holding, book.Spending: &l.Spending} {
		*id = l.write(&book.Account{Label: string(class), Class: class, Asset: "USD/2"})
	}
	l.flush()
	return l
}

// Post adds n single-move transactions to the store, repeating two gifts and a payment.
func (l *Ledger) Post(n int) {
	for range n {
		l.made++
		t := &book.Transaction{Ref: fmt.Sprint("r", l.made), Date: 20261218, Type: book.Donation, Moves: []book.Move{{From: l.Income, To: l.Holding, Fund: l.Fund, Units: int64(10 + l.made%7)}}}
		if l.made%3 == 0 {
			t.Type, t.Moves[0].From, t.Moves[0].To = book.Payment, l.Holding, l.Spending
		}
		l.write(t)
		if l.made%100 == 0 {
			l.sign(l.witness, &l.others, ledger.KindWitness, new(record.Dict), l.head)
		}
	}
	l.flush()
}

func (l *Ledger) write(body any) record.ContentID {
	payload, err := book.Payload(l.Book, body)
	must(l.tb, err)
	return l.sign(l.writer, &l.log, book.Kind, payload)
}

func (l *Ledger) sign(who string, log *ledger.Log, kind string, payload *record.Dict, seen ...ledger.Citation) record.ContentID {
	d, err := livecount.Draft(l.tb.Context(), l.g, kind, payload, nil)
	must(l.tb, err)
	e, err := log.Sign(l.g, ledgertest.Key(who), d, seen, 0, nil)
	must(l.tb, err)
	log.Advance(e)
	l.head = e.Citation()
	if l.batch = append(l.batch, e); len(l.batch) == 1000 {
		l.flush()
	}
	return d.Facts.ContentID
}

func (l *Ledger) flush() {
	_, err := l.s.Ingest(l.tb.Context(), l.batch...)
	must(l.tb, err)
	l.batch = l.batch[:0]
}

func must(tb testing.TB, err error) {
	if err != nil {
		tb.Helper()
		tb.Fatal(err)
	}
}
