package model

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/vault"
)

// Originals indexes the entries, including those of this run, to which a refund, fee or hold can belong.
// Most statements have no such line, so each index is filled on demand.
type Originals struct {
	all                 []*Entry
	byID, byName, byRef lazyIndex

	// elsewhere holds the entries of the other accounts. It is nil until it is needed.
	elsewhere map[string]*Entry
}

type lazyIndex struct {
	entries map[string][]*Entry
	done    int
}

// DescribeOriginal describes the feed line that l may repeat.
func (ix *Index) DescribeOriginal(a *Account, l *Line) (ref, evidence string) {
	if e := a.ByKey[l.Repeats]; e != nil {
		return e.Ref, ix.Summary(a, e)
	}
	if other := a.Stored[l.Repeats]; other != nil {
		return other.Ref, DescribeLine(other.Subject(), other.Date, a.Asset, other.Units)
	}
	return ix.PostingRef(l.Repeats), "an entry that was cancelled"
}

func (x *lazyIndex) get(key string, all []*Entry, keysOf func(*Entry) []string) []*Entry {
	if x.entries == nil {
		x.entries = map[string][]*Entry{}
	}
	for _, e := range all[x.done:] {
		for _, key := range slices.Compact(keysOf(e)) {
			if key != "" {
				x.entries[key] = append(x.entries[key], e)
			}
		}
	}
	x.done = len(all)
	return x.entries[key]
}

// rowKey is equal for the lines from one row of a file.
func (l *Line) rowKey() string { return l.Source.Import + "/" + strconv.Itoa(l.Line.Line) }

// originalKeys returns the keys by which a line refers to its original.
func (l *Line) originalKeys() []string {
	id := l.ProviderID()
	return strings.Fields(cmp.Or(id.Related, id.ID, l.rowKey()))
}

// maxRelated bounds the work for a file that gives all rows one ID.
const maxRelated = 100

// Related returns the entries with the ID that a line refers to, or else those from its row.
func (v *View) Related(l *Line) (found []*Entry) {
	keysOf := func(e *Entry) []string {
		id, row := e.ID, ""
		if of := cmp.Or(e.From, e.Link); of != nil {
			id = of.ProviderID()
			row = of.rowKey()
		}
		return append(strings.Fields(id.Related), id.ID, row)
	}
	for _, key := range l.originalKeys() {
		for _, e := range v.Originals.byID.get(key, v.Originals.all, keysOf) {
			if len(found) < maxRelated && !slices.Contains(found, e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// EntryByRef returns the entry that has a transaction, and that transaction's part of it. It prefers this
// account's side of the transaction, and then that of another own account. The entry is nil if there is none.
func (v *View) EntryByRef(ref string) (*Entry, EntryPart) {
	var e *Entry
	if found := v.Originals.byRef.get(ref, v.Originals.all, (*Entry).Refs); len(found) > 0 {
		e = found[0]
	} else if e = v.entriesElsewhere()[ref]; e == nil {
		return nil, EntryPart{}
	}

	if at := slices.IndexFunc(e.Parts, func(part EntryPart) bool { return part.Ref == ref }); at >= 0 {
		return e, e.Parts[at]
	}
	return e, EntryPart{ref, e.Fund, e.Units}
}

// Refs returns the references of the entry's transactions, in the order in which they were written.
func (e *Entry) Refs() []string { return append(slices.Clone(e.PartRefs), e.Ref) }

func (v *View) entriesElsewhere() map[string]*Entry {
	if v.Originals.elsewhere != nil {
		return v.Originals.elsewhere
	}

	all := map[string]*Entry{}
	for _, a := range v.OwnAccounts {
		if a == v.Account {
			continue
		}
		for _, e := range a.Entries {
			for _, ref := range e.Refs() {
				if all[ref] == nil || IsOwn(a.BookAccount) {
					all[ref] = e
				}
			}
		}
	}
	v.Originals.elsewhere = all
	return all
}

// fundOf returns the fund of an answer's part. That of a refund is its original's.
func (v *View) fundOf(part Answer) string {
	if part.What != AsRefund || part.Settles == "" {
		return part.Fund
	}
	_, original := v.EntryByRef(part.Settles)
	return original.Fund
}

// addOriginal makes a line of this run available to later refunds and fees, as an entry with the
// reference ref.
func (v *View) addOriginal(l *Line, d *Outcome, ref string) {
	a := d.Answer
	var paysDebt bool
	if other := v.ByLabel[AccountKey{a.Account, v.Account.Asset}]; other != nil && !a.IsSplit() {
		paysDebt = reducesDebt(other.Class, l.Units)
	}
	v.Originals.all = append(v.Originals.all, &Entry{
		Ref:      ref,
		Date:     l.Date,
		Units:    l.Units,
		Other:    a.Account,
		Fund:     v.fundOf(a),
		mainFund: v.mainFundOf(l, a),
		PaysDebt: paysDebt,
		Simple:   !a.IsSplit() && a.IsNewMoney(),
		Details:  &books.PrivateDetails{Who: a.Who},
		From:     l,
	})
}

// addWaiting lets the fees and refunds of a waiting line find it, so that they wait too.
func (v *View) addWaiting(l *Line) {
	l.waits = true
	v.waiting = append(v.waiting, l)
	v.Originals.all = append(v.Originals.all, &Entry{
		Date:    l.Date,
		Units:   l.Units,
		Simple:  l.Kind == bank.KindPayment,
		Details: new(books.PrivateDetails),
		From:    l,
	})
}

// addMatched lets the fees and refunds of a matched line find the largest of its entries.
func (v *View) addMatched(l *Line, entries []*Entry) {
	largest := *slices.MaxFunc(entries, func(x, y *Entry) int { return cmp.Compare(x.Size(), y.Size()) })
	largest.From = l
	v.Originals.all = append(v.Originals.all, &largest)
}

// Reasons for [DoubtFollows].
const (
	FollowsLine  = "it belongs to a line that is waiting, and will follow it"
	FollowsMoney = "it needs money that is still waiting, and will follow it"
)

// FollowsPayment reports whether a line is a fee, a hold or a reinstated gift. Each of these belongs
// to an earlier payment.
func (l *Line) FollowsPayment() bool {
	return l.Kind == bank.KindFee || l.Kind == bank.KindHold || l.Kind == bank.KindReinstated
}

// OriginalOf returns the entry to which a fee, a hold or a reinstated gift belongs, or nil. It prefers a
// gift or a payment.
func (v *View) OriginalOf(l *Line) *Entry {
	found := v.Related(l)

	if at := slices.IndexFunc(found, func(e *Entry) bool { return e.IsFromRowOf(l) }); at >= 0 {
		found = found[at:]
	}
	if len(found) == 0 {
		return nil
	}
	return found[max(0, slices.IndexFunc(found, func(e *Entry) bool { return e.Simple }))]
}

// EntriesNamed returns the account's entries with a counterparty, oldest first.
func (v *View) EntriesNamed(who string) []*Entry {
	return v.Originals.byName.get(vault.PersonKey(who), v.Originals.all, func(e *Entry) []string {
		return []string{vault.PersonKey(v.Describe(e).Who)}
	})
}

// IsFromRowOf reports whether the entry is booked from the same row as l, even that of another file.
func (e *Entry) IsFromRowOf(l *Line) bool {
	id := e.ID
	if of := cmp.Or(e.From, e.Link); of != nil {
		if of.rowKey() == l.rowKey() {
			return true
		}
		id = of.ProviderID()
	}
	return id.ID != "" && id.ID == l.ProviderID().ID
}

// RefundOfParts returns the answer that gives back every part of a split entry.
func (v *View) RefundOfParts(e *Entry, who string) Answer {
	var parts []Answer
	for _, p := range e.Parts {
		parts = append(parts, Answer{What: AsRefund, Who: who, Fund: p.Fund, Settles: p.Ref, Amount: v.Account.Asset.Text(-p.Units)})
	}
	return parts[0].And(parts[1:]...)
}

// Summary describes an entry for a person who compares a line with it.
func (ix *Index) Summary(a *Account, e *Entry) string {
	about := ix.Describe(e)
	return DescribeLine(cmp.Or(about.Who, about.Text, e.Other), e.Date, a.Asset, e.Units)
}

// DescribeLine describes a line or an entry by a text, its amount without a sign, and its date.
func DescribeLine(text string, date book.Date, asset book.Asset, units int64) string {
	return text + ", " + asset.Text(max(units, -units)) + ", " + date.String()
}

// FeesOf returns the booked fees of an account that belong to an entry's statement line. It reports false
// if the account's imports do not list that line.
func (ix *Index) FeesOf(a *Account, e *Entry) (fees []*Entry, known bool) {
	line := e.Key
	if e.Link != nil {
		line = e.Link.Ref
	}
	for _, file := range a.Imports {
		at := slices.IndexFunc(file.Rows, func(row bankfeed.Row) bool { return row.Ref == line })
		if at < 0 {
			continue
		}
		known = true

		id := file.Rows[at].ID
		keys := strings.Fields(id.Related + " " + id.ID)
		isKey := func(key string) bool { return slices.Contains(keys, key) }
		for _, fee := range a.Entries {
			if fee.Kind != book.Fee || slices.Contains(fees, fee) {
				continue
			}
			hasID := slices.ContainsFunc(strings.Fields(cmp.Or(fee.ID.Related, fee.ID.ID)), isKey)
			// Without IDs, only its position links the fee of a row with that row's payment.
			isNext := at+1 < len(file.Rows) && file.Rows[at+1].Ref == fee.Key
			if hasID || (len(keys) == 0 && isNext && bank.IsRowFee(ix.Describe(fee).Text)) {
				fees = append(fees, fee)
			}
		}
	}
	return fees, known
}
