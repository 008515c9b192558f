package books

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// EntriesQuestion selects entries of a book. An entry must pass every filter that is set.
type EntriesQuestion struct {
	BookQuestion
	// The period is compared with [BookTransaction.Day].
	Period
	Ref       string `json:"ref,omitempty"` // only this entry, even if it was corrected
	Fund      string `json:"fund,omitempty"`
	NoReceipt bool   `json:"no_receipt,omitempty"` // only payments without a receipt
	Corrected bool   `json:"corrected,omitempty"`  // include reversed entries and their reversals
	// Text is an amount, or words from an entry's public texts or the labels of its accounts.
	Text string `json:"text,omitempty"`
	// Private lists what Text matches in the vault. Those entries match too.
	Private PrivateMatches `json:"private,omitzero"`

	Skip  int `json:"skip,omitempty"`
	Limit int `json:"limit,omitempty"` // 0 means all
}

// PrivateMatches identifies entries by values that the ledger has in place of private text.
type PrivateMatches struct {
	People  []string      `json:"people,omitempty"` // private IDs
	Commits []ledger.Hash `json:"commits,omitempty"`
	Refs    []string      `json:"refs,omitempty"`
}

// BookEntries is one page of the entries that match a question, with the totals of all of them.
type BookEntries struct {
	BookName
	UpTo    records.Place `json:"up_to"`
	Entries []BookEntry   `json:"entries"` // newest first
	Total   int           `json:"total"`
	Flow
	Hidden    int `json:"hidden"`     // matching entries that were left out because they are reversed
	NoReceipt int `json:"no_receipt"` // payments without an attached receipt in the whole book
}

// Flow is the money that entered and left the holding accounts.
type Flow struct {
	In  []AssetBalance `json:"in,omitempty"`
	Out []AssetBalance `json:"out,omitempty"`
}

// BookEntry is a transaction as lists show it. A correction has the postings that it causes.
type BookEntry struct {
	BookTransaction
	Flow
	NoReceipt bool `json:"no_receipt,omitempty"`
	// Approved reports that the entry books an approved proposal.
	Approved bool `json:"approved,omitempty"`
	// These are set only if the question names the entry by its reference.
	ReversedBy string `json:"reversed_by,omitempty"`
	Reason     string `json:"reason,omitempty"` // why it was reversed
	ReplacedBy string `json:"replaced_by,omitempty"`
	// CreditNotes has the references of the credit notes through which a payment pays bills.
	CreditNotes []string `json:"credit_notes,omitempty"`
}

// Funds returns the labels of the entry's funds.
func (e *BookEntry) Funds() (labels []string) {
	for _, m := range e.Moves {
		if !slices.Contains(labels, m.Fund) {
			labels = append(labels, m.Fund)
		}
	}
	return labels
}

// Searcher is a [Reader] that can search entries, as all of this program's readers can.
type Searcher interface {
	Search(ctx context.Context, q EntriesQuestion, p problem.Progress) (*BookEntries, error)
}

// Search finds entries of a book. It returns [errors.ErrUnsupported] unless r is a [Searcher].
func Search(ctx context.Context, r Reader, q EntriesQuestion, p problem.Progress) (*BookEntries, error) {
	if s, ok := r.(Searcher); ok {
		return s.Search(ctx, q, p)
	}
	return nil, errors.ErrUnsupported
}

// Search implements [Searcher].
func (k *Local) Search(ctx context.Context, q EntriesQuestion, p problem.Progress) (out *BookEntries, err error) {
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		out, err = v.search(&q)
		return err
	})
	return out, err
}

func (v *bookView) search(q *EntriesQuestion) (*BookEntries, error) {
	f, err := v.newFilter(q)
	if err != nil {
		return nil, err
	}
	out := &BookEntries{BookName: v.BookName, UpTo: records.Place(v.Newest()), Entries: []BookEntry{}}
	type hit struct {
		day    book.Date
		number int
	}
	hits := make([]hit, 0, v.Transactions())
	var total flowSum
	for i := range v.Transactions() {
		if q.NoReceipt && v.Body(i).Type != book.Payment {
			continue
		}
		t := v.Transaction(i)
		lacks := v.lacksReceipt(&t)
		if lacks {
			out.NoReceipt++
		}
		wantsCorrected := q.Ref != "" || q.Corrected
		stillCounts := !t.Reversed && t.Type != book.Correction
		switch {
		case q.NoReceipt && !lacks, !f.matches(&t):
		case wantsCorrected || stillCounts:
			hits = append(hits, hit{cmp.Or(t.Happened, t.Date), i})
			total.add(v, v.postings(&t), f.fund)
		case t.Reversed:
			out.Hidden++
		}
	}
	out.Total, out.Flow = len(hits), total.flow()
	slices.SortFunc(hits, func(a, b hit) int { return cmp.Or(cmp.Compare(b.day, a.day), b.number-a.number) })
	if hits = hits[min(max(q.Skip, 0), len(hits)):]; q.Limit > 0 {
		hits = hits[:min(q.Limit, len(hits))]
	}
	for _, h := range hits {
		out.Entries = append(out.Entries, v.toEntry(h.number, f.fund))
	}
	if q.Ref != "" && len(out.Entries) == 1 {
		e := &out.Entries[0]
		e.CreditNotes = v.creditNoteRefs(new(v.Transaction(hits[0].number)))
		if e.Reversed {
			v.addCorrection(e)
		}
	}
	return out, nil
}

// postings returns a transaction's postings. For a correction they are the reverse of its target's.
func (v *bookView) postings(t *book.Posted) []book.Move {
	if t.Type != book.Correction {
		return t.Moves
	}
	return v.movesOf(&book.Proposal{Type: t.Type, Target: t.Target})
}

func (v *bookView) toEntry(number int, fund *record.ContentID) BookEntry {
	t := v.Transaction(number)
	var sum flowSum
	sum.add(v, v.postings(&t), fund)
	e := BookEntry{BookTransaction: v.toTransaction(number, &t), Flow: sum.flow(), NoReceipt: v.lacksReceipt(&t), Approved: t.Approval != nil}
	e.Moves = v.toMoves(v.postings(&t))
	return e
}

// addCorrection fills in how a reversed entry was corrected.
func (v *bookView) addCorrection(e *BookEntry) {
	for i := range v.Transactions() {
		switch t := v.Transaction(i); {
		case t.Type == book.Correction && *t.Target == e.ID:
			e.ReversedBy, e.Reason = t.Ref, t.Purpose
		case sameID(t.Replaces, &e.ID):
			e.ReplacedBy = t.Ref
		}
	}
}

// flowSum adds up a [Flow].
type flowSum struct {
	in, out map[book.Asset]int64
	// net is a buffer for the net effect of one transaction.
	net []book.Amount
}

// add adds a transaction's net effect on the holding accounts, in one fund or, if fund is nil, in
// all.
func (s *flowSum) add(v *bookView, moves []book.Move, fund *record.ContentID) {
	if s.in == nil {
		s.in, s.out = map[book.Asset]int64{}, map[book.Asset]int64{}
	}
	s.net = s.net[:0]
	for i := range moves {
		m := &moves[i]
		from, to := v.Account(m.From), v.Account(m.To)
		if (fund != nil && m.Fund != *fund) || (from.Class == book.Holding) == (to.Class == book.Holding) {
			continue
		}
		at := slices.IndexFunc(s.net, func(a book.Amount) bool { return a.Asset == from.Asset })
		if at < 0 {
			at, s.net = len(s.net), append(s.net, book.Amount{Asset: from.Asset})
		}
		if to.Class == book.Holding {
			s.net[at].Units += m.Units
		} else {
			s.net[at].Units -= m.Units
		}
	}
	for _, a := range s.net {
		if a.Units > 0 {
			s.in[a.Asset] += a.Units
		} else if a.Units < 0 {
			s.out[a.Asset] -= a.Units
		}
	}
}

func (s *flowSum) flow() Flow {
	list := func(sums map[book.Asset]int64) (all []AssetBalance) {
		for _, a := range slices.Sorted(maps.Keys(sums)) {
			all = append(all, BalanceOf(a, sums[a]))
		}
		return all
	}
	return Flow{list(s.in), list(s.out)}
}

// entryFilter is a parsed [EntriesQuestion].
type entryFilter struct {
	v    *bookView
	ref  string
	days Days
	fund *record.ContentID

	words   []string                   // in lower case; empty matches every entry
	amounts map[record.ContentID]int64 // the text as an amount, by account
	// accounts has the accounts whose label contains the words.
	accounts map[record.ContentID]bool
	people   map[string]bool
	commits  map[uint64]bool // by [commitKey]
	refs     map[string]bool
}

func (v *bookView) newFilter(q *EntriesQuestion) (f *entryFilter, err error) {
	f = &entryFilter{
		v: v, ref: q.Ref, words: strings.Fields(strings.ToLower(q.Text)), amounts: map[record.ContentID]int64{}, accounts: map[record.ContentID]bool{},
		people: setOf(q.Private.People), commits: make(map[uint64]bool, len(q.Private.Commits)), refs: setOf(q.Private.Refs),
	}
	for _, commit := range q.Private.Commits {
		f.commits[commitKey(commit)] = true
	}
	if f.days, err = q.Days(); err != nil {
		return nil, err
	}
	if q.Ref != "" {
		if _, err := v.findTransaction(q.Ref); err != nil {
			return nil, err
		}
	}
	if q.Fund != "" {
		// A search can name a retired fund too.
		var all []record.ContentID
		for id := range v.Funds() {
			all = append(all, id)
		}
		id, err := v.findOne("fund", "fund", q.Fund, all)
		if err != nil {
			return nil, err
		}
		f.fund = &id
	}
	for id, a := range v.Accounts() {
		if units, err := a.Asset.Units(strings.TrimLeft(q.Text, "£$€ ")); err == nil {
			f.amounts[id] = units
		}
		if f.hasWords(v.Label(id)) {
			f.accounts[id] = true
		}
	}
	return f, nil
}

// commitKey shortens a commitment to a map key that is quick to look up. Commitments are random, and
// a collision would only show one more entry.
func commitKey(h ledger.Hash) uint64 { return binary.LittleEndian.Uint64(h[:]) }

func setOf[T comparable](all []T) map[T]bool {
	set := make(map[T]bool, len(all))
	for _, one := range all {
		set[one] = true
	}
	return set
}

func (f *entryFilter) matches(t *book.Posted) bool {
	if f.ref != "" && t.Ref != f.ref {
		return false
	}
	if !f.days.contains(cmp.Or(t.Happened, t.Date)) {
		return false
	}
	if f.fund != nil && !slices.ContainsFunc(f.v.postings(t), func(m book.Move) bool { return m.Fund == *f.fund }) {
		return false
	}
	return len(f.words) == 0 || f.matchesPrivate(t) || f.matchesPublic(t)
}

func (f *entryFilter) matchesPrivate(t *book.Posted) bool {
	if f.people[t.Donor] || f.people[t.Recipient] || f.refs[t.Ref] || slices.ContainsFunc(t.Commits, func(h ledger.Hash) bool { return f.commits[commitKey(h)] }) {
		return true
	}
	for earlier := range f.v.replaced(t.Replaces) {
		if f.refs[earlier.Ref] {
			return true
		}
	}
	return false
}

func (f *entryFilter) matchesPublic(t *book.Posted) bool {
	for i := range t.Moves {
		if m := &t.Moves[i]; f.accounts[m.From] || f.accounts[m.To] || f.amounts[m.From] == m.Units {
			return true
		}
	}
	named := func(who string) bool { return f.hasWords(who) && !IsPrivateID(who) }
	return strings.EqualFold(t.Ref, strings.Join(f.words, " ")) || f.hasWords(t.Purpose) || f.hasWords(t.Category) || named(t.Donor) || named(t.Recipient)
}

// hasWords reports whether text contains every word of the search.
func (f *entryFilter) hasWords(text string) bool {
	text = strings.ToLower(text)
	return text != "" && !slices.ContainsFunc(f.words, func(word string) bool { return !strings.Contains(text, word) })
}
