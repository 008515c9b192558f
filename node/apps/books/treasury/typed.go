package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// An entry that somebody types may be the same money as a line that is booked already, or may pay an open
// debt. It is refused until its SameAs picks one of those candidates, or says none.

// ReasonMayRepeat is the reason of a [MayRepeatError].
const ReasonMayRepeat = "may-repeat"

// MayRepeatError refuses a typed entry that has candidates.
type MayRepeatError struct {
	error
	Candidates []model.Candidate
}

func (e *MayRepeatError) Unwrap() error { return e.error }

func refuseRepeat(what string, candidates []model.Candidate) error {
	const maxNamed = 5
	var named []string
	for i := range candidates[:min(len(candidates), maxNamed)] {
		named = append(named, candidates[i].String())
	}
	if len(candidates) > maxNamed {
		named = append(named, "others")
	}
	refused := problem.Refuse(problem.ClassBad, ReasonMayRepeat, `say which it is by its reference, or "none"`,
		"%s may be the same money as %s, so nothing was written", what, strings.Join(named, " or "))
	return &MayRepeatError{refused.Try(problem.GiveOption, "same-as", "REFERENCE"), candidates}
}

// Write is like [books.Books.Act], but checks a typed entry against the booked lines and the open debts.
// Without a vault, it compares only amounts and public names. It also keeps private names out of public text.
func (t *Treasury) Write(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	if a.Validate() != nil || (!needsCheck(&a) && !DescribesOtherRecord(&a)) {
		return t.Books.Act(ctx, a, p)
	}
	return t.writeWith(ctx, a, nil, p)
}

// needsCheck reports whether an act types or amends an entry, and has not ruled out all candidates.
func needsCheck(a *books.BookAct) bool {
	if n := a.Correct; n != nil {
		changesMoney := n.Amount+n.From+n.To+n.Date != ""
		if report.IsImported(n.Ref) { // Its own statement shows that it repeats no line of that account.
			changesMoney = n.From+n.To != ""
		}
		return changesMoney && !n.Cancel && !strings.EqualFold(n.SameAs, model.None)
	}
	if n := a.Post; n != nil {
		movesMoney := n.Type != string(book.Opening) && n.Type != string(book.Correction)
		return movesMoney && !report.IsImported(n.Ref) && !strings.EqualFold(n.SameAs, model.None)
	}
	return slices.ContainsFunc(a.Batch, func(one books.BookAct) bool { return needsCheck(&one) })
}

// typedItem is one transaction of a typed act, with the result of its dry run.
type typedItem struct {
	post      *books.NewTransaction
	changes   []books.BalanceChange
	name      string
	hasPapers bool // It commits to private documents.
	number    int  // its position in a batch, from 1; otherwise 0
	// imported has the postings of the imported entry that it amends. Only other accounts are then checked.
	imported []books.BookMove
	// isApproved is set if it books an approved payment, and settles no commitment.
	isApproved bool
	isByCard   bool // It adds to what is owed on a card.
	// mayBe is the typed entry that may already book the gift that the item takes from the inbox.
	mayBe string

	entries []model.TypedEntry
}

// named returns the references that the item says it is the same as.
func (item *typedItem) named() (refs []string) {
	for ref := range strings.FieldsFuncSeq(item.post.SameAs, func(r rune) bool { return r == ',' }) {
		refs = append(refs, strings.TrimSpace(ref))
	}
	return refs
}

// typedCheck holds what the check of one act has read of the book.
type typedCheck struct {
	*bookIndex
	items  []typedItem
	booked map[string]*books.BookTransaction // the selected lines' transactions, by reference
}

// checkTyped returns the act to write in place of a, or nil if a is the same money as a booked line. plan is
// the dry run of a, and entries are its private details.
func (t *Treasury) checkTyped(
	ctx context.Context, a books.BookAct, plan *books.BookActed, entries []bookvault.ActEntry,
) (*books.BookAct, error) {
	if !needsCheck(&a) {
		return &a, nil
	}
	items, err := t.typedItems(ctx, &a, plan, entries)
	if err != nil {
		return nil, err
	}
	if err := t.addProposals(ctx, a.Book, items); err != nil {
		return nil, fmt.Errorf("reading the approved payments: %w", err)
	}
	c, err := t.newTypedCheck(ctx, plan.Book, items)
	if err != nil {
		return nil, fmt.Errorf("comparing the entry with the imported lines: %w", err)
	}

	for i := range c.items {
		item := &c.items[i]
		var candidates []model.Candidate
		for _, e := range item.entries {
			candidates = append(candidates, c.CandidatesOf(e)...)
			if item.mayBe != "" {
				candidates = append(candidates, model.Candidate{Kind: model.MayBeEntry, Ref: item.mayBe, Amount: e.Asset.Text(e.Size())})
			}
		}
		switch {
		case c.Err != nil:
			return nil, c.Err
		case item.post.SameAs != "":
			return c.pick(ctx, a, plan, item, candidates)
		case len(candidates) > 0 && item.number > 0:
			return nil, refuseRepeat(fmt.Sprintf("record %d of the batch", item.number), candidates)
		case len(candidates) > 0:
			return nil, refuseRepeat("this entry", candidates)
		}
	}
	return new(withoutCandidates(a)), nil
}

// withoutCandidates marks an act as checked, so that a running node does not check it again.
func withoutCandidates(a books.BookAct) books.BookAct {
	if a.Post != nil {
		a.Post = new(*a.Post)
		a.Post.SameAs = model.None
	}
	if a.Correct != nil {
		a.Correct = new(*a.Correct)
		a.Correct.SameAs = model.None
	}
	a.Batch = slices.Clone(a.Batch)
	for i := range a.Batch {
		a.Batch[i] = withoutCandidates(a.Batch[i])
	}
	return a
}

// typedItems returns the transactions of an act that need the check.
func (t *Treasury) typedItems(
	ctx context.Context, a *books.BookAct, plan *books.BookActed, entries []bookvault.ActEntry,
) (items []typedItem, err error) {
	names := map[int]string{}
	for i := range entries {
		if entries[i].As != bookvault.AsPaper {
			names[entries[i].Item] = entries[i].Person.Name
		}
	}
	nameOf := func(item int, n *books.NewTransaction) string {
		if public := cmp.Or(n.Recipient, n.Donor); !books.IsPrivateID(public) {
			return public
		}
		return names[item]
	}

	switch {
	case a.Post != nil:
		hasPapers := slices.ContainsFunc(entries, func(e bookvault.ActEntry) bool { return e.As == bookvault.AsPaper })
		return []typedItem{{post: a.Post, changes: plan.Balances, name: nameOf(0, a.Post), hasPapers: hasPapers, mayBe: plan.MayBe}}, nil
	case a.Correct != nil:
		return t.amendedItem(ctx, a, plan)
	}
	for i, one := range a.Batch {
		if needsCheck(&one) && one.Post != nil && plan.Batch[i].Put == nil {
			tried := &plan.Batch[i]
			items = append(items, typedItem{post: one.Post, changes: tried.Balances, name: nameOf(i, one.Post), number: i + 1, mayBe: tried.MayBe})
		}
	}
	return items, nil
}

// addProposals completes the items that book an approved payment, whose requests do not have its payee.
func (t *Treasury) addProposals(ctx context.Context, name string, items []typedItem) error {
	if !slices.ContainsFunc(items, func(item typedItem) bool { return item.post.Proposal != "" }) {
		return nil
	}
	proposals, err := t.Revealer().Proposals(ctx, name, nil)
	if err != nil {
		return err
	}
	for i := range items {
		item := &items[i]
		for _, p := range proposals {
			isNamed := item.post.Proposal != "" && books.Names(item.post.Proposal, p.BookProposal.ID, "")
			if isNamed && p.Type == book.Payment && item.post.Promise == "" {
				item.isApproved = true
				item.name = cmp.Or(item.name, p.Payee)
				item.post = new(*item.post)
				item.post.Date = cmp.Or(item.post.Date, p.Date.String())
			}
		}
	}
	return nil
}

// amendedItem returns the entry that a correction would book. There is none while it needs an approval.
func (t *Treasury) amendedItem(ctx context.Context, a *books.BookAct, plan *books.BookActed) ([]typedItem, error) {
	at := slices.IndexFunc(plan.Batch, func(one books.BatchedAct) bool { return one.Ref == plan.Ref })
	if at < 0 || plan.Action != book.ActionPost {
		return nil, nil
	}
	found, err := t.Revealer().Search(ctx, books.EntriesQuestion{BookQuestion: books.BookQuestion{Book: a.Book}, Ref: a.Correct.Ref}, nil)
	if err != nil {
		return nil, fmt.Errorf("reading entry %s: %w", a.Correct.Ref, err)
	}
	was := &found.Entries[0]
	if was.Type == book.Opening {
		return nil, nil
	}
	post := &books.NewTransaction{Type: string(book.Correction), Date: cmp.Or(a.Correct.Date, was.Day().String()), SameAs: a.Correct.SameAs}
	item := typedItem{post: post, changes: plan.Batch[at].Balances, name: was.Who}
	if report.IsImported(was.Ref) {
		item.imported = was.Moves
	}
	return []typedItem{item}, nil
}

// newTypedCheck describes the items as the bank would list them, and reads the lines that they may repeat.
func (t *Treasury) newTypedCheck(ctx context.Context, name books.BookName, items []typedItem) (*typedCheck, error) {
	q := books.BookQuestion{Book: name.ID.String()}
	b, err := t.Books.Balance(ctx, q, nil)
	if err != nil {
		return nil, err
	}
	debts, err := t.debtsByAsset(ctx, b)
	if err != nil {
		return nil, err
	}

	newest, err := t.newestTyped(ctx, q)
	if err != nil {
		return nil, err
	}

	filter := new(books.ImportedFilter)
	for i := range items {
		item := &items[i]
		item.describe(b, debts)
		filter.Refs = append(filter.Refs, item.named()...)
		if item.number == 0 && item.isPlain() && len(item.entries) == 1 {
			item.entries[0].Sums = sumsWith(&item.entries[0], newest)
		}
		for _, e := range item.entries {
			filter.Units = append(filter.Units, e.Size())
			for total := range e.Sums {
				filter.Units = append(filter.Units, max(total, -total))
			}
			if since := e.Date.AddDays(-model.DaysBefore); e.Account == "" && e.Subject() != "" {
				filter.Since = min(cmp.Or(filter.Since, since), since)
			}
		}
	}
	slices.Sort(filter.Units)
	filter.Units = slices.Compact(filter.Units)

	c := &typedCheck{items: items, booked: map[string]*books.BookTransaction{}}
	c.bookIndex, err = t.indexWith(q, b, nil, func(add func(*books.BookTransaction)) error {
		return t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q, Imported: filter}, nil, func(one *books.BookTransaction) error {
			c.booked[one.Ref] = one
			add(one)
			return nil
		})
	})
	return c, err
}

// debtsByAsset returns a book's open bills, invoices and loans.
func (t *Treasury) debtsByAsset(ctx context.Context, b *books.BookBalance) (map[book.Asset]*model.DebtIndex, error) {
	isDebtAccount := func(a books.BookAccount) bool { return a.Class == book.Liability || a.Class == book.Receivable }
	if !slices.ContainsFunc(b.Accounts, isDebtAccount) {
		return nil, nil
	}
	open, _, err := t.Revealer().OpenItems(ctx, b, nil)
	if err != nil {
		return nil, err
	}

	lines := map[book.Asset][]books.ReportLine{}
	for _, o := range open {
		if o.Units > 0 && isDebtAccount(accountOf(b, o.Of, o.Asset)) {
			lines[o.Asset] = append(lines[o.Asset], o)
		}
	}
	all := map[book.Asset]*model.DebtIndex{}
	for asset := range lines {
		all[asset] = model.NewDebtIndex(lines[asset], nil)
	}
	return all, nil
}

func accountOf(b *books.BookBalance, label string, asset book.Asset) (found books.BookAccount) {
	for _, a := range b.Accounts {
		if a.Label == label && a.Asset == asset && (found.Label == "" || found.Retired) {
			found = a
		}
	}
	return found
}

// describe fills in the item's entries: one for each bank account, cash box or card that it changes, or else
// one for the payment of the bill or the invoice that it records.
func (item *typedItem) describe(b *books.BookBalance, debts map[book.Asset]*model.DebtIndex) {
	day, err := book.ParseDate(item.post.Date)
	if err != nil { // The book has accepted the date, so it is empty.
		day = book.DateOf(time.Now())
	}
	entry := func(key model.AccountKey, units int64) model.TypedEntry {
		l := model.LineNaming(item.name)
		l.Date = day
		l.Units = units
		return model.TypedEntry{Line: l, Asset: key.Asset, Account: key.Label, Debts: new(model.DebtIndex), Named: item.named()}
	}

	var own []model.AccountKey
	var bills []model.TypedEntry
	moved := map[model.AccountKey]int64{}
	isNewMoney := item.isPlain() || item.isApproved
	for _, change := range item.changes {
		a := accountOf(b, change.Account, change.Asset)
		key, units := model.AccountKey{Label: a.Label, Asset: a.Asset}, change.Units*books.SignOf(a.Class)
		isNewMoney = isNewMoney && (!a.Class.Owed() || model.IsOwn(&a))
		item.isByCard = item.isByCard || (a.Class == book.Payable && units < 0)
		switch {
		case model.IsOwn(&a):
			if _, known := moved[key]; !known {
				own = append(own, key)
			}
			moved[key] += units
		case a.Class.Owed() && change.Units > 0:
			bills = append(bills, entry(model.AccountKey{Asset: a.Asset}, units))
		}
	}

	for _, key := range own {
		hadPosting := func(m books.BookMove) bool { return m.Asset == key.Asset && (m.From == key.Label || m.To == key.Label) }
		if moved[key] != 0 && !slices.ContainsFunc(item.imported, hadPosting) {
			item.entries = append(item.entries, entry(key, moved[key]))
		}
	}
	switch {
	case len(own) == 0 && len(bills) == 1 && item.post.Type != string(book.Correction):
		item.entries = bills
	case len(item.entries) == 1 && isNewMoney && debts[own[0].Asset] != nil:
		e := &item.entries[0]
		e.Debts = debts[own[0].Asset]
		// One large payment often covers several bills, so only another name rules a debt out.
		if item.isApproved {
			for _, debt := range e.Debts.All {
				e.Raised = append(e.Raised, debt.Ref)
			}
		}
	}
}

// isPlain reports whether the item is a single gift, income or payment that nothing else in the book fixes.
func (item *typedItem) isPlain() bool {
	n := item.post
	hasType := n.Type == string(book.Payment) || n.Type == string(book.Donation)
	return hasType && len(n.Parts) == 0 && n.Template+n.Proposal+n.Promise+n.Source == ""
}
