package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// NewClearing says when an entry appeared on an account's statement.
type NewClearing struct {
	Account string `json:"account"`
	Of      string `json:"of"`             // the entry's reference
	Date    string `json:"date,omitempty"` // empty if it has not cleared
}

// UnclearedEntry is an entry that is in the book, but not on a statement.
type UnclearedEntry struct {
	Ref     string     `json:"ref"`
	Account string     `json:"account"`
	Date    book.Date  `json:"date"`
	Asset   book.Asset `json:"asset"`
	Amount  string     `json:"amount"` // its effect on the account's balance
}

// clear builds a clearing note.
func (v *bookView) clear(plan *BookActed, n *NewClearing) (*book.Cleared, error) {
	t, err := v.findTransaction(n.Of)
	if err != nil {
		return nil, err
	}

	var accounts []record.ContentID
	for id, a := range v.Accounts() {
		if a.Class.Carried() && slices.ContainsFunc(t.Moves, func(m book.Move) bool { return m.From == id || m.To == id }) {
			accounts = append(accounts, id)
		}
	}
	note := &book.Cleared{Of: t.ID}
	if note.Account, err = v.findOne("account", "", n.Account, accounts); err != nil {
		return nil, err
	}

	plan.Ref = t.Ref
	if n.Date == "" {
		plan.What = fmt.Sprintf("entry %s has not cleared in %s", t.Ref, v.Label(note.Account))
		return note, nil
	}
	if note.Date, err = readDate(n.Date); err != nil {
		return nil, err
	}
	plan.What = fmt.Sprintf("entry %s cleared in %s on %s", t.Ref, v.Label(note.Account), v.words.Day(note.Date))
	return note, nil
}

// clearing returns the book's clearing dates, which it reads once.
func (v *bookView) clearing() *report.Clearing {
	if v.clearings == nil {
		v.clearings = report.ClearingOf(v.Book)
	}
	return v.clearings
}

// clearingDates returns the dates that were noted for a transaction, by account.
func (v *bookView) clearingDates(transaction int) (dates map[record.ContentID]book.Date) {
	for _, m := range v.Body(transaction).Moves {
		for _, account := range []record.ContentID{m.From, m.To} {
			date, noted := v.clearing().Date(transaction, account)
			if !noted {
				continue
			}
			if dates == nil {
				dates = map[record.ContentID]book.Date{}
			}
			dates[account] = date
		}
	}
	return dates
}

// reconciliations compares each balance assertion with today's book.
func (v *bookView) reconciliations(review *report.Review) []BookAssertion {
	all := []BookAssertion{}
	for _, now := range review.Reconciliations {
		account := v.Account(now.Account)
		one := BookAssertion{
			Account:    v.Label(now.Account),
			Date:       now.Date,
			Asset:      account.Asset,
			Asserted:   accountText(account, now.Units),
			Superseded: now.Superseded,
			State:      now.State,
		}

		if now.Difference != 0 {
			one.Difference = accountText(account, now.Difference)
		}
		if len(now.Uncleared) > 0 {
			one.Uncleared = new(v.toUncleared(now.Account, now.Uncleared))
		}
		if len(now.ChangedBy) > 0 {
			one.ChangedBy = new([]string)
			for _, transaction := range now.ChangedBy {
				*one.ChangedBy = append(*one.ChangedBy, v.Body(transaction).Ref)
			}
		}
		all = append(all, one)
	}
	return all
}

// compareAsLogged adds how each assertion compared with the book when it was written.
func (v *bookView) compareAsLogged(all []BookAssertion) {
	for i, then := range v.Assertions() {
		if then.Off != 0 {
			all[i].Off = accountText(v.Account(then.Account), then.Off)
		}
		if then.Explained >= 0 {
			all[i].Explained = v.Body(then.Explained).Ref
		}
	}
}

func (v *bookView) staleEntries(review *report.Review, today book.Date) (all []UnclearedEntry) {
	for _, id := range v.Made() {
		all = append(all, v.toUncleared(id, review.Stale(id, today))...)
	}
	return all
}

func (v *bookView) toUncleared(account record.ContentID, postings []report.Posting) (all []UnclearedEntry) {
	for _, p := range postings {
		all = append(all, UnclearedEntry{
			Ref:     v.Body(p.Transaction).Ref,
			Account: v.Label(account),
			Date:    p.Day,
			Asset:   v.asset(account),
			Amount:  accountText(v.Account(account), p.Units),
		})
	}
	return all
}

// ReconciliationsOf returns an account's assertions that still count, the latest day first.
func (c *BookCheck) ReconciliationsOf(account *BookAccount) []BookAssertion {
	some := slices.DeleteFunc(slices.Clone(c.Assertions), func(a BookAssertion) bool {
		return a.Superseded || a.Account != account.Label || a.Asset != account.Asset
	})
	slices.SortFunc(some, func(a, b BookAssertion) int { return cmp.Compare(b.Date, a.Date) })
	return some
}

// Unexplained reports whether an asserted balance still counts, and the book differs from it or has
// changed since.
func (a BookAssertion) Unexplained() bool {
	return a.State != report.Agrees && !a.Superseded
}

// Describe compares the asserted balance with the book.
func (a BookAssertion) Describe() string {
	text := fmt.Sprintf("%s on %v: %s %s, ", a.Account, a.Date, a.Asserted, a.Asset.Name())
	off := cmp.Or(a.Difference, a.Off)
	switch {
	case a.Superseded && off != "":
		return text + "off by " + off + ", superseded by a newer check"
	case a.Superseded:
		return text + "superseded by a newer check"
	case a.ChangedBy != nil && a.Difference != "":
		return text + "now off by " + off + ": the book has changed since; see " + listRefs(*a.ChangedBy)
	case a.ChangedBy != nil:
		return text + "but the book has changed since, by amounts that cancel out; see " + listRefs(*a.ChangedBy)
	case a.Unexplained():
		return text + "off by " + off
	case a.Uncleared != nil:
		return text + "agrees, allowing for " + problem.Plural(len(*a.Uncleared), "uncleared entry", "uncleared entries")
	case a.Explained != "":
		return text + "off by " + a.Off + ", explained by correction " + a.Explained
	}
	return text + "agrees"
}

// maxRefsListed is the number of entries that a finding names.
const maxRefsListed = 5

// listRefs names the first few of some entries.
func listRefs(refs []string) string {
	switch {
	case len(refs) == 1:
		return "entry " + refs[0]
	case len(refs) > maxRefsListed:
		return "entries " + strings.Join(refs[:maxRefsListed], ", ") + " and others"
	}
	return "entries " + strings.Join(refs, ", ")
}

// ParseBalance parses an amount that may be zero or negative.
func ParseBalance(asset book.Asset, text string) (int64, error) {
	text, negative := strings.CutPrefix(strings.TrimSpace(text), "-")
	if strings.Trim(text, "0.,") == "" && strings.Contains(text, "0") {
		return 0, nil
	}
	units, err := readAmount(asset, text)
	if negative {
		units = -units
	}
	return units, err
}
