// Package garbledtest creates nodes whose ledgers mix valid elections and books with malformed
// records: fields are missing or swapped, and texts attempt HTML and terminal injection.
//
// This package is internal to pyvnode, and can change with every release.
package garbledtest

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/core/identity"
)

// Texts are hostile values for free-text fields.
var Texts = []string{
	`<script>alert(1)</script>`, `"><img src=x onerror=alert(2)>`, `' onmouseover='alert(3)`, `javascript:alert(4)`, `{{.}}</title><svg onload=alert(5)>`,
	"paid \u202e001\u202c \u2066x", "=1+1", "../../x", "a\tb\nc\x1b[2J", "", "Roof", "%s%d", "Ünïcode, \"quoted\"; and 'so'",
}

// world is a ledger under construction.
type world struct {
	*rand.Rand
	tb      testing.TB
	g       *ledger.Genesis
	garbler ledgertest.Garbler
	keys    []ed25519.PrivateKey
	logs    []ledger.Log
	heads   []ledger.Citation
	entries []*ledger.Entry
}

// New creates a data directory with a ledger generated from seed: ballots and books in the logs of
// four parties. This node is the first party and writes the most.
func New(tb testing.TB, dir string, seed uint64) {
	tb.Helper()
	names := []string{"alice", "bob", "carol", "dave"}
	r := rand.New(rand.NewPCG(seed, 31))
	w := &world{Rand: r, tb: tb, garbler: ledgertest.Garbler{Rand: r, Once: 6}, heads: make([]ledger.Citation, len(names))}
	for _, name := range names {
		w.keys, w.logs = append(w.keys, ledgertest.Key(name)), append(w.logs, ledger.Log{Origin: ledgertest.Origin(name)})
	}
	doc := ledgertest.Doc(names...)
	doc.Cosigners, doc.Quorum = doc.Members, 3
	w.g = ledgertest.Genesis(tb, doc)
	der, err := x509.MarshalPKCS8PrivateKey(w.keys[0])
	w.must(err)
	w.must(os.MkdirAll(dir, 0o700))
	w.must(os.WriteFile(filepath.Join(dir, identity.File), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
	_, err = node.DataDir(dir).Join(tb.Context(), w.g)
	w.must(err)
	d, _, err := store.OpenDir(tb.Context(), dir, store.DirOptions{})
	w.must(err)
	for i := range 3 {
		w.ballot(i * w.IntN(2))
		w.book(i * w.IntN(2))
		w.original()
	}
	_, err = d.Store.Ingest(tb.Context(), w.entries...)
	w.must(err)
	w.must(d.Close())
}

// write appends a record, occasionally garbled, to the log of party who. If err is not nil, it
// writes nothing.
func (w *world) write(who int, kind string, payload *record.Dict, err error) (record.ContentID, ledger.Hash) {
	w.tb.Helper()
	if err != nil {
		return w.nothing(), ledger.Hash(w.nothing())
	}
	w.garbler.Garble(payload)
	random := ledgertest.NewRand(w.Uint64())
	r, err := record.New(payload, ledgertest.Start.Add(time.Duration(len(w.entries))*time.Second), random)
	w.must(err)
	w.must(record.Minter{Strength: 1, Workers: 1, Rand: random}.Mint(w.tb.Context(), r))
	packed, err := r.Normal()
	w.must(err)
	checker := ledger.Checker{Genesis: w.g}
	d, err := checker.Draft(kind, packed)
	w.must(err)
	var seen []ledger.Citation
	for i := range w.logs {
		if i != who && w.logs[i].Size() > 0 && w.IntN(10) > 0 {
			seen = append(seen, w.heads[i])
		}
	}
	e, err := w.logs[who].Sign(w.g, w.keys[who], d, seen, 0, nil)
	w.must(err)
	w.logs[who].Advance(e)
	w.heads[who] = e.Citation()
	w.entries = append(w.entries, e)
	return d.Facts.ContentID, e.Hash
}

func (w *world) must(err error) {
	if err != nil {
		w.tb.Helper()
		w.tb.Fatal(err)
	}
}

// nothing returns an ID that matches no record.
func (w *world) nothing() record.ContentID { return sha256.Sum256(fmt.Append(nil, w.Uint64())) }

func (w *world) text() string { return Texts[w.IntN(len(Texts))] }

// some returns a random party, usually the first.
func (w *world) some() int { return w.IntN(len(w.keys)) * w.IntN(2) }

func (w *world) chance(percent int) bool { return w.IntN(100) < percent }

// ballot writes an election, which may be unfinished.
func (w *world) ballot(registrar int) {
	d := &election.Definition{Registrar: w.logs[registrar].Origin, Title: w.text(), UUID: fmt.Sprint("u", w.IntN(3)), Overwrite: w.IntN(4) - 1, Contact: w.text(),
		Voters: []election.Voters{election.ByBoth, election.ByBoth, election.ByCard, election.ByDesk}[w.IntN(4)], Weights: w.chance(50), Late: w.chance(50), Original: w.chance(50)}
	if d.Voters != election.ByCard {
		for i := range 2 {
			d.Desks = append(d.Desks, w.logs[i].Origin)
		}
	}
	for i := range 1 + w.IntN(2) {
		q := election.Question{ID: fmt.Sprint("q", i), Text: w.text(), Max: 2, Seats: 1}
		for j := range 2 + w.IntN(3) {
			q.Options = append(q.Options, election.Option{ID: fmt.Sprint("o", j), Label: w.text() + fmt.Sprint(j)})
		}
		if w.chance(30) {
			q.Threshold = &election.Threshold{Of: election.OfCast, More: [2]int64{1, 2}}
		}
		d.Questions = append(d.Questions, q)
	}
	payload, err := d.Payload()
	if err != nil { // the text is invalid in a ballot
		d.Title, d.Contact = "Roof", ""
		payload, err = d.Payload()
	}
	d.ID, _ = w.write(registrar, election.KindBallot, payload, err)
	for i := range d.Desks {
		payload, err = election.OfficerPayload(election.ActionServe, d.ID)
		w.write(i, election.KindBallot, payload, err)
	}
	var voters []*voter
	weight := int64(0)
	for i := range 8 {
		v := w.register(registrar, d, i)
		voters = append(voters, v)
		weight += v.Weight
	}
	payload, err = (&election.Open{Registered: int64(len(voters)), Weight: weight}).Payload(d.ID)
	w.write(registrar, election.KindBallot, payload, err)
	for n := range 24 {
		w.vote(d, voters[w.IntN(len(voters))], uint64(n/3+1))
	}
	if w.chance(75) {
		w.end(registrar, d)
	}
}

type voter struct {
	election.Registration
	key ed25519.PrivateKey // nil for a desk voter
}

func (w *world) register(registrar int, d *election.Definition, i int) *voter {
	v := &voter{Registration: election.Registration{Ballot: d.ID, BUUID: d.UUID, VoterID: fmt.Sprint("v", i, w.text()), ElectronicID: fmt.Sprint("e", i), Weight: 1, Commit: fmt.Sprintf("%064d", i)}}
	if d.Weights {
		v.Weight += int64(i % 3)
	}
	if len(d.Desks) == 0 || (d.Voters == election.ByBoth && i%2 == 0) {
		v.key = ledgertest.Key(fmt.Sprint("voter ", w.Uint64()))
		v.Card = election.CardKeyOf(v.key)
	} else {
		v.Desk = d.Desks[i/2%2]
	}
	payload, err := v.Payload()
	if err != nil {
		v.VoterID = fmt.Sprint("v", i)
		payload, err = v.Payload()
	}
	v.ID, _ = w.write(registrar, election.KindVote, payload, err)
	return v
}

func (w *world) vote(d *election.Definition, v *voter, n uint64) {
	action := []election.Action{election.ActionCast, election.ActionCast, election.ActionCast, election.ActionUncast, election.ActionWithdraw, election.ActionChallenge}[w.IntN(6)]
	choices := election.Choices{"q0": {fmt.Sprint("o", w.IntN(3))}}
	if v.key == nil {
		code, err := election.ParseCode("EZ17FV78FSFTZKYFTR18")
		w.must(err)
		payload, err := (&election.Vote{Choices: choices, Slip: code.SlipHash(), Code: code, Text: w.text()}).Payload(action, d, &v.Registration)
		w.write(w.IntN(2), election.KindVote, payload, err)
		return
	}
	s := &election.Statement{Network: w.g.Network(), Ballot: d.ID, Reg: v.ID, Action: action, N: n}
	switch action {
	case election.ActionCast:
		s.Choices = choices
	case election.ActionChallenge:
		s.Text = w.text()
	}
	if s.Sign(v.key) != nil {
		return
	}
	payload, err := s.Payload(d, &v.Registration)
	w.write(w.some(), election.KindVote, payload, err)
}

// end closes a ballot, and has every party state a result.
func (w *world) end(registrar int, d *election.Definition) {
	payload, err := election.OfficerPayload(election.ActionClosing, d.ID)
	_, closing := w.write(registrar, election.KindBallot, payload, err)
	for _, action := range []election.Action{election.ActionShut, election.ActionView} {
		for i := range w.keys {
			payload, err = election.ClosingsPayload(action, []ledger.Hash{closing})
			w.write(i, election.KindBallot, payload, err)
		}
	}
	payload, err = election.OfficerPayload(election.ActionClose, d.ID)
	_, at := w.write(registrar, election.KindBallot, payload, err)
	for i := range w.keys {
		payload, err = (&election.ResultClaim{Digest: ledger.Hash{1}, At: at}).Payload(d.ID)
		w.write(i, election.KindBallot, payload, err)
	}
}

// original writes records like those of the original programs.
func (w *world) original() {
	for range 5 {
		w.write(w.some(), election.KindVote, ledgertest.Texts("name", w.text(), "buuid", "u1", "nuuid", "v1", "uuid", w.text(), "vprim", w.text()), nil)
		w.write(w.some(), book.KindCharity, ledgertest.Texts("donor", w.text(), "amount", "12.50", "currency", "USD", w.text(), w.text()), nil)
		w.write(w.some(), election.KindBallot, ledgertest.Texts("name", w.text(), "can1", w.text(), "can2", w.text()), nil)
	}
}

// book writes a book with several days of transactions.
func (w *world) book(writer int) {
	const dollars = book.Asset("USD/2")
	d := &book.Definition{Writer: w.logs[writer].Origin, Title: w.text(), Trustees: []ledger.Origin{w.logs[1].Origin, w.logs[2].Origin}}
	if w.chance(50) {
		d.Approver, d.Above = w.logs[2].Origin, []book.Amount{{Asset: dollars, Units: 40}}
	}
	var id record.ContentID
	write := func(who int, body any) record.ContentID {
		payload, err := book.Payload(id, body)
		content, _ := w.write(who, book.Kind, payload, err)
		return content
	}
	payload, err := book.Payload(id, d)
	if err != nil {
		d.Title = "Relief"
		payload, err = book.Payload(id, d)
	}
	id, _ = w.write(writer, book.Kind, payload, err)
	terms := book.Terms{Categories: []string{w.text(), "poor"}, Purposes: []string{w.text(), "food"}, Budget: []book.Amount{{Asset: dollars, Units: 50}}}
	funds := []record.ContentID{write(writer, &book.Fund{Label: "General"}), write(writer, &book.Fund{Label: w.text() + "f", Purpose: w.text(), Restricted: true, Terms: terms})}
	accounts := map[book.Class]record.ContentID{}
	for _, class := range []book.Class{book.Holding, book.Income, book.Spending, book.Payable, book.Equity} {
		accounts[class] = write(writer, &book.Account{Label: w.text() + string(class), Class: class, Asset: dollars})
	}
	holding := accounts[book.Holding]
	for _, note := range []any{
		&book.Template{Label: w.text() + "t", Type: book.Payment, Moves: []book.Move{{From: holding, To: accounts[book.Spending], Fund: funds[0], Units: 7}}, Purpose: w.text()},
		&book.Plan{Fund: funds[1], Category: w.text(), Asset: dollars, Units: 90, Since: 20261201, Until: 20261231}, &book.Rate{Date: 20261201, Of: dollars, In: "EUR/2", Quantity: "0.9", Source: w.text()},
		&book.Booking{Holder: holding, Since: "2026-12-24 10:00", Until: "2026-12-24 12:00", What: w.text(), Purpose: w.text()},
	} {
		payload, err := book.Payload(id, note)
		w.write(writer, book.KindNote, payload, err)
	}
	last, promise := w.nothing(), w.nothing()
	for i := range 24 {
		fund, date := funds[w.IntN(2)], book.Date(20261201+w.IntN(17))
		t := &book.Transaction{Ref: fmt.Sprint("r", i, w.text()), Date: date, Type: book.Types[w.IntN(len(book.Types))], Category: w.text(), Purpose: w.text(), Donor: w.text(), Recipient: w.text(),
			Moves: []book.Move{{From: accounts[book.Income], To: accounts[book.Holding], Fund: fund, Units: int64(1 + w.IntN(90))}}}
		switch t.Type {
		case book.Donation, book.InKind:
			t.Recipient, t.Promise = "", &promise
		case book.Payment, book.Fee:
			t.Moves[0].From, t.Moves[0].To, t.Donor = accounts[book.Holding], accounts[book.Spending], ""
			if w.chance(30) {
				t.Pays = &id
			}
		case book.Refund:
			t.Moves[0].From, t.Moves[0].To, t.Target = accounts[book.Holding], accounts[book.Income], &last
		case book.Correction:
			t.Moves, t.Target = nil, &last
		case book.Opening:
			t.Moves[0].From = accounts[book.Equity]
		}
		if _, err := book.Payload(id, t); err != nil { // only some types and texts allow all these fields
			t.Ref, t.Category, t.Purpose, t.Donor, t.Recipient, t.Promise = fmt.Sprint("r", i), "poor", "food", "", "", nil
		}
		last = write(writer, t)
		switch w.IntN(10) {
		case 0:
			promise = write(writer, &book.Promise{Fund: fund, Asset: dollars, Units: 20, Due: date, Donor: w.text()})
		case 1:
			holding := accounts[book.Holding]
			promise = write(writer, &book.Promise{Account: &holding, Fund: fund, Units: 20})
		case 2:
			write(writer, &book.Release{Promise: promise})
		case 3:
			write(writer, &book.Assertion{Account: accounts[book.Holding], Date: date, Units: int64(w.IntN(90))})
		case 4:
			write(writer, &book.Rename{Of: fund, Label: w.text()})
		case 5:
			proposal := write(w.some(), &book.Proposal{Type: book.Payment, Moves: []book.Move{{From: accounts[book.Holding], To: accounts[book.Spending], Fund: fund, Units: 41}}})
			write(2, &book.Approval{Proposal: proposal})
		case 6:
			at := w.heads[writer]
			proposal := write(1, &book.Proposal{Continues: &book.Continues{Seq: at.Seq, Hash: at.Hash}})
			heir := &book.Definition{Writer: w.logs[1].Origin, Title: w.text(), Continues: &proposal, Approvals: []record.ContentID{write(1, &book.Approval{Proposal: proposal}), write(2, &book.Approval{Proposal: proposal})}}
			write(1, heir)
		}
	}
	if w.chance(50) {
		write(writer, &book.Close{Date: 20261205})
	}
}
