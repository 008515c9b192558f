package book_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// history is a set of logs whose parties keep books, pay each other, lie, fork their logs and write
// to each other's books. Its records are real, but its entries have bytes only if there is a signer.
type history struct {
	*rand.Rand
	tb      testing.TB
	rules   ledger.Rules
	parties []ledger.Origin
	items   []*item
	tips    [][]*item
	books   []*kept
	made    int
	acting  int  // how many of the parties do something
	honest  bool // nobody lies or errs
	garbler ledgertest.Garbler
	signer  *signer // nil unless the entries are real
}

// item is an entry.
type item struct {
	count.Entry
	prev    *item
	seen    []*item
	event   book.Event // without a kind if it is a witness entry
	payload []byte
	sound   bool
}

// kept is what the parties know of a book, whether it counts or not.
type kept struct {
	id       record.ContentID
	def      *book.Definition
	writer   int
	accounts map[book.Class][]record.ContentID // of the first asset, then of the second
	funds    []record.ContentID
	posted   []*item
	promises []record.ContentID
	proposed []*item
	approved []*item
	refs     int
}

const (
	writer = iota
	second
	trustee
	approver
	stranger
	numParties
)

func newHistory(tb testing.TB, seed uint64, steps int) *history {
	tb.Helper()
	return historyOf(tb, seed, steps, numParties)
}

// historyOf returns a history of the first parties only.
func historyOf(tb testing.TB, seed uint64, steps, acting int) *history {
	tb.Helper()
	h := begin(tb, seed, &history{acting: acting})
	for len(h.items) < steps {
		h.step()
	}
	return h
}

// begin creates two books.
func begin(tb testing.TB, seed uint64, h *history) *history {
	tb.Helper()
	h.Rand, h.tb, h.tips = rand.New(rand.NewPCG(seed, 18)), tb, make([][]*item, numParties)
	doc := ledgertest.Doc("writer", "second", "trustee", "approver")
	h.parties = append(slices.Clone(doc.Members), ledgertest.Origin("stranger"))
	if n := h.IntN(5); n > 1 {
		doc.Cosigners, doc.Quorum = doc.Members[:n], n/2+1
	}
	h.rules = ledgertest.Genesis(tb, doc).Rules
	if h.signer != nil {
		h.signer.found(doc)
	}
	h.found(writer, nil)
	h.found(second, nil)
	h.garbler = ledgertest.Garbler{Rand: h.Rand, Once: 40}
	return h
}

func (h *history) chance(percent int) bool { return h.IntN(100) < percent }

// errs reports whether something is wrong, once in so many times.
func (h *history) errs(once int) bool { return h.IntN(once) == 0 && !h.honest }

func pick[T any](h *history, of []T) (one T) {
	if len(of) == 0 {
		return one
	}
	return of[h.IntN(len(of))]
}

// record makes a record and reads it.
func (h *history) record(of record.ContentID, body any) (book.Event, []byte) {
	h.tb.Helper()
	payload, err := book.Payload(of, body)
	if err != nil {
		h.tb.Fatalf("%T %+v: %v", body, body, err)
	}
	if !h.honest && h.garbler.Rand != nil { // the first books are whole
		h.garbler.Garble(payload)
	}
	h.made++
	return h.read(book.KindOf(body), payload)
}

func (h *history) read(kind string, payload *record.Dict) (book.Event, []byte) {
	h.tb.Helper()
	r, err := record.New(payload, time.Date(2026, 12, 18, 12, 0, h.made, 0, time.UTC), ledgertest.NewRand(h.Uint64()))
	must(h.tb, err)
	if h.signer != nil {
		r = h.signer.parse(h.signer.draft(kind, payload))
	}
	packed, err := record.AppendPack(nil, r.Payload())
	must(h.tb, err)
	return book.Decode(kind, r), packed
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// put writes an entry that cites some others, on any branch of its log and perhaps on a new one.
func (h *history) put(who int, event book.Event, payload []byte, cite ...*item) *item {
	e := &item{event: event, payload: payload}
	e.Origin, e.Hash, e.Valid, e.Event = h.parties[who], sha256.Sum256(fmt.Append(nil, h.Uint64(), len(h.items))), !h.errs(1500), true
	e.sound = e.Valid
	if tips := h.tips[who]; len(tips) > 0 {
		e.prev = tips[h.IntN(len(tips))]
		if h.errs(300) && e.prev.prev != nil {
			e.prev = e.prev.prev // it forks
		}
		e.Seq, e.Prev, e.sound = e.prev.Seq+1, e.prev.Hash, e.Valid && e.prev.sound
	}
	for other, tips := range h.tips {
		if other != who && len(tips) > 0 && h.chance(35) {
			cite = append(cite, pick(h, tips))
		}
	}
	for _, c := range cite {
		if c != nil && c.Origin != e.Origin && !slices.ContainsFunc(e.seen, func(s *item) bool { return s.Origin == c.Origin }) {
			e.seen, e.Seen = append(e.seen, c), append(e.Seen, c.Citation)
		}
	}
	if h.signer != nil {
		h.signer.sign(who, e)
	}
	h.items = append(h.items, e)
	if i := slices.Index(h.tips[who], e.prev); e.prev != nil && i >= 0 {
		h.tips[who][i] = e
	} else {
		h.tips[who] = append(h.tips[who], e)
	}
	return e
}

func (h *history) write(who int, of record.ContentID, body any, cite ...*item) *item {
	event, payload := h.record(of, body)
	return h.put(who, event, payload, cite...)
}

const (
	first  = book.Asset("USD/2")
	other  = book.Asset("rice-kg/0")
	filled = 60
)

// found creates a book with accounts and funds, and puts something into it.
func (h *history) found(who int, heir *book.Definition) *kept {
	d := heir
	if d == nil {
		d = &book.Definition{Writer: h.parties[who], Title: "Relief", Trustees: []ledger.Origin{h.parties[second], h.parties[trustee], h.parties[approver]}}
		if h.chance(60) {
			d.Approver, d.Above = h.parties[approver], []book.Amount{{Asset: first, Units: 40}}
		}
		if h.chance(50) && !h.honest {
			d.Rules = book.OwedRulesVersion
		}
	}
	k := &kept{def: d, id: h.write(who, record.ContentID{}, d).event.Content, writer: who, accounts: map[book.Class][]record.ContentID{}}
	h.books = append(h.books, k)
	terms := book.Terms{Categories: []string{"poor", "needy"}, Administration: "amil", Cap: [2]int64{1, 8}, Purposes: []string{"food", "rent"}, Budget: []book.Amount{{Asset: first, Units: 50}}}
	if h.chance(30) {
		terms.Administration, terms.Cap = "", [2]int64{}
	}
	for _, f := range []*book.Fund{{Label: "General"}, {Label: "Zakat", Restricted: true, Terms: terms}} {
		k.funds = append(k.funds, h.write(who, k.id, f).event.Content)
	}
	for _, asset := range []book.Asset{first, other} {
		for _, class := range []book.Class{book.Holding, book.Income, book.Spending, book.Payable, book.Equity, book.Holding} {
			a := &book.Account{Label: string(class), Class: class, Asset: asset}
			if class == book.Holding && len(k.accounts[class])%2 == 0 {
				a.Limit = book.Limit{Refuse: true, Least: int64(-3 * h.IntN(2))}
				if h.chance(30) {
					a.Except = map[record.ContentID]book.Limit{k.funds[1]: {Least: 2, Refuse: h.chance(50)}}
				}
			}
			k.accounts[class] = append(k.accounts[class], h.write(who, k.id, a).event.Content)
		}
	}
	h.owe(who, k)
	for i := range 2 {
		h.post(who, k, &book.Transaction{Type: book.Opening, Moves: []book.Move{{From: k.accounts[book.Equity][0], To: k.accounts[book.Holding][i], Fund: k.funds[i], Units: filled}}})
	}
	return k
}

// owe adds accounts for what is owed, also to books that do not know them.
func (h *history) owe(who int, k *kept) {
	if h.honest {
		return
	}
	for _, class := range []book.Class{book.Liability, book.Receivable} {
		k.accounts[class] = append(k.accounts[class], h.write(who, k.id, &book.Account{Label: string(class), Class: class, Asset: first}).event.Content)
	}
}

// money returns a class of accounts that have money, or say who owes some.
func (h *history) money(k *kept) book.Class {
	if h.honest || (k.def.RulesOf() < book.OwedRulesVersion && !h.errs(30)) {
		return book.Holding
	}
	return pick(h, []book.Class{book.Holding, book.Holding, book.Holding, book.Liability, book.Receivable})
}

// account returns an account of a class, mostly of the first asset.
func (h *history) account(k *kept, class book.Class) record.ContentID {
	all := k.accounts[class]
	if h.chance(95) {
		all = all[:(len(all)+1)/2]
	}
	return pick(h, all)
}

func (h *history) date() book.Date { return book.Date(20261201 + h.IntN(17)) }

func (h *history) post(who int, k *kept, t *book.Transaction, cite ...*item) *item {
	k.refs++
	t.Ref, t.Date = fmt.Sprint("r", k.refs), h.date()
	if h.chance(4) && !h.honest {
		t.Ref = fmt.Sprint("r", h.IntN(k.refs))
	}
	e := h.write(who, k.id, t, cite...)
	k.posted = append(k.posted, e)
	return e
}

// step lets somebody do something.
func (h *history) step() {
	k := h.books[h.IntN(len(h.books))]
	who := k.writer
	if h.chance(5) {
		who = h.IntN(h.acting) // who meddles
	}
	switch n := h.IntN(100); {
	case n < 12:
		h.put(h.IntN(h.acting), book.Event{}, nil)
	case n < 14: // a copy, by whomever
		e := pick(h, h.items)
		h.put(h.IntN(h.acting), e.event, e.payload)
	case n < 16:
		payload := ledgertest.Texts("donor", "Zoë", "amount", "12.50", "currency", "USD")
		event, packed := h.read(book.KindCharity, payload)
		h.put(h.IntN(h.acting), event, packed)
	case n < 70:
		h.move(who, k)
	case n < 75:
		h.propose(who, k)
	case n < 77:
		h.carryOn(k)
	case n < 78:
		h.renew(who, k)
	default:
		h.administer(who, k)
	}
}

func (h *history) pointer(id record.ContentID) *record.ContentID { return &id }

// moves makes up moves of a type, mostly right ones.
func (h *history) moves(k *kept, t book.Type) (moves []book.Move) {
	fund := pick(h, k.funds)
	add := func(from, to book.Class, units int) {
		a, b := h.account(k, from), h.account(k, to)
		if a != b {
			moves = append(moves, book.Move{From: a, To: b, Fund: fund, Units: int64(units)})
		}
	}
	for range 1 + h.IntN(2)*h.IntN(2) {
		units := 1 + h.IntN(30)
		switch t {
		case book.Donation, book.InKind:
			add(book.Income, h.money(k), units)
			if h.chance(20) {
				add(h.money(k), book.Spending, 1)
			}
			if h.chance(10) {
				add(h.money(k), h.money(k), 1)
			}
		case book.Payment:
			switch h.IntN(4) {
			case 0:
				add(book.Payable, book.Spending, units)
			case 1:
				add(h.money(k), book.Payable, units)
			case 2:
				add(h.money(k), pick(h, []book.Class{book.Spending, h.money(k)}), units)
			default:
				add(book.Holding, book.Spending, 2*units)
			}
		case book.Fee:
			add(h.money(k), book.Spending, units/5+1)
		case book.Transfer:
			add(h.money(k), h.money(k), units)
		case book.Opening:
			if h.chance(30) {
				add(pick(h, []book.Class{book.Holding, book.Payable, book.Income, book.Spending}), book.Equity, units)
			} else {
				add(book.Equity, pick(h, []book.Class{book.Holding, book.Payable, book.Spending, book.Income}), units)
			}
		}
	}
	holding, equity := k.accounts[book.Holding], k.accounts[book.Equity]
	units := int64(1 + h.IntN(30))
	switch t {
	case book.Exchange:
		moves = []book.Move{{From: pick(h, holding[:2]), To: equity[0], Fund: fund, Units: units}, {From: equity[1], To: pick(h, holding[2:]), Fund: fund, Units: 2 * units}}
	case book.FundChange:
		i := h.IntN(2)
		moves = []book.Move{{From: pick(h, holding[:2]), To: equity[0], Fund: k.funds[i], Units: units}, {From: equity[0], To: pick(h, holding[:2]), Fund: k.funds[1-i], Units: units}}
	}
	if h.chance(2) && len(moves) > 0 && t != book.FundChange && t != book.Exchange {
		moves[0].To = pick(h, k.accounts[pick(h, []book.Class{book.Income, book.Spending, book.Equity})])
		if moves[0].To == moves[0].From {
			return nil
		}
	}
	return moves
}

// move posts a transaction.
func (h *history) move(who int, k *kept) {
	t := &book.Transaction{Type: pick(h, []book.Type{book.Donation, book.Donation, book.InKind, book.Payment, book.Payment, book.Payment, book.Payment, book.Fee, book.Transfer, book.Opening,
		book.Refund, book.Refund, book.Exchange, book.FundChange, book.FundChange, book.Correction, book.Correction})}
	t.Category, t.Purpose, t.Recipient = pick(h, []string{"poor", "amil", "", "needy", "else"}), pick(h, []string{"food", "food", "rent", "food", "", "cars"}), pick(h, []string{"", "shop"})
	var cite []*item
	switch t.Type {
	case book.Correction, book.Refund:
		of := pick(h, k.posted)
		if h.chance(3) {
			of = pick(h, h.items)
		}
		t.Target = &of.event.Content
		if t.Type == book.Refund {
			t.Moves = h.giveBack(k, of)
		}
	default:
		t.Moves = h.moves(k, t.Type)
	}
	if t.Type != book.Correction && len(t.Moves) == 0 {
		return
	}
	if h.chance(20) && len(k.promises) > 0 {
		t.Promise = h.pointer(pick(h, k.promises))
	}
	if t.Type == book.Payment && h.chance(40) {
		t.Pays = &h.books[h.IntN(len(h.books))].id
	}
	if p := pick(h, k.approved); p != nil && h.chance(25) {
		approval := p.event.Body.(*book.Approval)
		for _, e := range k.proposed {
			if proposal, ok := e.event.Body.(*book.Proposal); ok && e.event.Content == approval.Proposal && proposal.Continues == nil {
				t.Type, t.Moves, t.Target, t.Rate = proposal.Type, proposal.Moves, proposal.Target, ""
				t.Proposal, t.Approval = &approval.Proposal, &p.event.Content
				if h.chance(85) {
					cite = append(cite, p)
				}
			}
		}
	}
	if t.Type == book.Exchange {
		t.Rate = "1:2"
	}
	if (t.Type == book.Donation || t.Type == book.InKind) && h.chance(45) {
		cite = append(cite, h.takeIn(k, t))
	}
	h.post(who, k, t, cite...)
}

// giveBack makes up the moves of a refund.
func (h *history) giveBack(k *kept, of *item) (moves []book.Move) {
	t, ok := of.event.Body.(*book.Transaction)
	if !ok || len(t.Moves) == 0 {
		return h.refund(k)
	}
	m := t.Moves[0]
	m.From, m.To = m.To, m.From
	if h.chance(70) {
		m.Units = 1 + int64(h.IntN(int(m.Units)+1))
	}
	if h.chance(10) {
		return h.refund(k)
	}
	return []book.Move{m}
}

func (h *history) refund(k *kept) []book.Move {
	return []book.Move{{From: k.accounts[book.Holding][0], To: k.accounts[book.Income][0], Fund: k.funds[0], Units: 1}}
}

// takeIn makes a gift one that accepts the payment of another book, or adopts a gift.
func (h *history) takeIn(k *kept, t *book.Transaction) *item {
	var of []*item
	for _, e := range h.items {
		if p, ok := e.event.Body.(*book.Transaction); (ok && p.Pays != nil && *p.Pays == k.id) || e.event.Kind == book.KindCharity || h.IntN(200) == 0 {
			of = append(of, e)
		}
	}
	source := pick(h, of)
	if source == nil {
		return nil
	}
	t.Source = &book.Place{Origin: source.Origin, Seq: source.Seq, Hash: source.Hash}
	if p, ok := source.event.Body.(*book.Transaction); ok && h.chance(95) {
		units := int64(0)
		for _, m := range p.Moves {
			units += m.Units
		}
		if units > 0 {
			t.Moves = []book.Move{{From: k.accounts[book.Income][0], To: k.accounts[book.Holding][h.IntN(2)], Fund: pick(h, k.funds), Units: units}}
		}
	}
	if h.chance(60) {
		return source
	}
	return nil
}

// propose proposes a transaction and mostly has it approved.
func (h *history) propose(who int, k *kept) {
	p := &book.Proposal{Type: pick(h, []book.Type{book.Payment, book.Payment, book.FundChange, book.Correction})}
	if p.Type == book.Correction {
		p.Target = &pick(h, k.posted).event.Content
	} else {
		for len(p.Moves) == 0 {
			p.Moves = h.moves(k, p.Type)
		}
		if p.Type == book.Payment {
			p.Moves = []book.Move{{From: k.accounts[book.Holding][1], To: k.accounts[book.Spending][0], Fund: k.funds[0], Units: 41}}
		}
	}
	h.agree(k, h.write(who, k.id, p))
}

func (h *history) agree(k *kept, proposal *item) {
	k.proposed = append(k.proposed, proposal)
	for _, who := range []int{approver, trustee, second, h.IntN(h.acting)} {
		if !h.chance(70) {
			continue
		}
		var cite []*item
		if h.chance(90) {
			cite = append(cite, proposal)
		}
		if e := h.write(who, k.id, &book.Approval{Proposal: proposal.event.Content}, cite...); e.event.Malformed == "" {
			k.approved = append(k.approved, e)
		}
	}
}

// carryOn lets somebody continue a book, with the agreement of trustees or without.
func (h *history) carryOn(k *kept) {
	if len(h.books) > 4 || len(h.tips[k.writer]) == 0 {
		return
	}
	last, who := pick(h, h.tips[k.writer]), pick(h, []int{second, trustee, k.writer})
	proposal := h.write(who, k.id, &book.Proposal{Continues: &book.Continues{Seq: last.Seq, Hash: last.Hash}}, last)
	before := len(k.approved)
	h.agree(k, proposal)
	if proposal.event.Malformed != "" {
		return
	}
	d := &book.Definition{Writer: h.parties[who], Title: "Heir", Continues: &proposal.event.Content, Trustees: []ledger.Origin{h.parties[trustee]}, Rules: pick(h, []int{0, k.def.Rules, k.def.Rules, book.OwedRulesVersion})}
	var cite []*item
	for _, e := range k.approved[before:] {
		d.Approvals, cite = append(d.Approvals, e.event.Content), append(cite, e)
	}
	if len(d.Approvals) == 0 || (len(d.Approvals) < 3 && h.chance(70)) {
		return
	}
	e := h.write(who, record.ContentID{}, d, cite...)
	heir := *k
	heir.id, heir.writer, heir.def = e.event.Content, who, d
	heir.posted, heir.promises, heir.proposed, heir.approved = slices.Clone(k.posted), slices.Clone(k.promises), nil, nil
	h.books = append(h.books, &heir)
}

// renew lets a writer go on with a book by newer rules, or try to.
func (h *history) renew(who int, k *kept) {
	if len(h.books) > 5 || who == approver {
		return
	}
	d := *k.def
	d.Writer, d.Continues, d.Approvals, d.Renews, d.Rules = h.parties[who], nil, nil, &k.id, book.OwedRulesVersion
	if h.errs(4) {
		d.Trustees = nil
	}
	heir := *k
	heir.id, heir.writer, heir.def = h.write(who, record.ContentID{}, &d).event.Content, who, &d
	heir.posted, heir.promises, heir.proposed, heir.approved, heir.accounts = slices.Clone(k.posted), slices.Clone(k.promises), nil, nil, maps.Clone(k.accounts)
	h.owe(who, &heir)
	h.books = append(h.books, &heir)
}

// administer does something that is no transaction.
func (h *history) administer(who int, k *kept) {
	if h.chance(5) {
		h.write(who, k.id, pick(h, []any{&book.Rate{Date: h.date(), Of: first, In: other, Quantity: "0.5"}, &book.Plan{Fund: pick(h, k.funds), Asset: first, Units: 7, Since: 20260101, Until: 20261231},
			&book.Template{Label: "Rent"}, &book.Booking{Holder: h.account(k, book.Holding), Since: "2026-12-24 10:00", Until: "2026-12-24 12:00"}}))
		return
	}
	var body any
	any := func() record.ContentID {
		return pick(h, append(slices.Clone(k.funds), h.account(k, book.Holding), h.account(k, book.Spending)))
	}
	switch h.IntN(12) {
	case 0:
		body = &book.Rename{Of: any(), Label: "New"}
	case 1:
		if h.chance(30) {
			body = &book.Retire{Of: any()}
		} else {
			e := h.write(who, k.id, &book.Account{Label: "short-lived", Class: book.Holding, Asset: first})
			body = &book.Retire{Of: e.event.Content}
		}
	case 2, 3:
		body = &book.Promise{Fund: pick(h, k.funds), Asset: first, Units: int64(1 + h.IntN(40))}
	case 4, 5, 6:
		account := h.account(k, book.Holding)
		body = &book.Promise{Account: &account, Fund: pick(h, k.funds), Units: int64(1 + h.IntN(30))}
	case 7:
		if len(k.promises) == 0 {
			return
		}
		body = &book.Release{Promise: pick(h, k.promises)}
	case 8:
		if h.chance(70) {
			return
		}
		body = &book.Close{Date: book.Date(20261201 + h.IntN(5))}
	default:
		body = &book.Assertion{Account: h.account(k, book.Holding), Date: h.date(), Units: int64(h.IntN(100))}
	}
	e := h.write(who, k.id, body)
	if _, ok := body.(*book.Promise); ok {
		k.promises = append(k.promises, e.event.Content)
	}
}
