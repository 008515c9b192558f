package books

import (
	"context"
	"maps"
	"math/big"
	"slices"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Transactions implements [Books].
func (k *Local) Transactions(ctx context.Context, q TransactionsQuestion, p problem.Progress, each func(*BookTransaction) error) error {
	var all []BookTransaction // buffered, so that a slow reader does not hold the lock
	err := k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		people := map[string]bool{}
		for _, who := range q.People {
			people[who] = true
		}
		isListed := func(who string) bool { return who != "" && people[who] }

		first := 0
		if q.Newest > 0 {
			first = max(0, v.Transactions()-q.Newest)
		}
		var numbers []int
		for i := first; i < v.Transactions(); i++ {
			if !q.Imported.selects(v.Body(i), v.hasRef) {
				continue
			}
			if t := v.Transaction(i); len(people) == 0 || isListed(t.Donor) || isListed(t.Recipient) {
				all, numbers = append(all, v.toTransaction(i, &t)), append(numbers, i)
			}
		}
		if q.Traced {
			v.addTraces(all, numbers)
		}
		return nil
	})
	for i := range all {
		if err = each(&all[i]); err != nil {
			break
		}
	}
	return err
}

// toTransaction converts a posted transaction to its API form.
func (v *bookView) toTransaction(number int, t *book.Posted) BookTransaction {
	out := BookTransaction{ID: t.ID, Place: records.Place(t.Place), Ref: t.Ref, Date: t.Date, Type: t.Type, Income: v.earned(number, t), Moves: v.toMoves(t.Moves), Category: t.Category, Purpose: t.Purpose,
		Donor: t.Donor, Recipient: t.Recipient, Commits: t.Commits, Reversed: t.Reversed, Attached: v.attachedTo(t), Happened: t.Happened, Motion: v.citationOf(t)}
	out.Ended = t.Ended
	out.Cleared = v.clearingDates(number)
	out.Replaces = v.earlierRefs(t.Transaction)
	out.NameFrom = v.nameFrom(t.Transaction)
	given := map[book.Asset]int64{}
	isGift := t.Type == book.Donation || t.Type == book.InKind
	for _, m := range t.Moves {
		if a := v.Account(m.From); a.Class == book.Income && isGift && v.EarnedBy(number, m.From) == "" {
			given[a.Asset] += m.Units
		}
	}
	for _, a := range slices.Sorted(maps.Keys(given)) {
		out.Given = append(out.Given, BalanceOf(a, given[a]))
	}
	for _, r := range t.Refunded {
		out.Refunded = append(out.Refunded, BalanceOf(r.Asset, r.Units))
	}
	out.Target = v.refOf(t.Target)
	link := v.clearing().LinkOf(number, endOfDays)
	if link.Debts != nil {
		out.Settles = v.Body(link.Debts[0]).Ref
	}
	if link.Confirmed {
		out.Allocated = true
		out.SettledFirst = v.refOf(t.Settles)
	}
	return out
}

// toMoves converts postings to their API form.
func (v *bookView) toMoves(moves []book.Move) []BookMove {
	all := []BookMove{}
	for _, m := range moves {
		a := v.asset(m.From)
		all = append(all, BookMove{v.Label(m.From), v.Label(m.To), v.Label(m.Fund), a, a.Text(m.Units), m.Units})
	}
	return all
}

// promises returns the pledges and commitments that are not fully settled.
func (v *bookView) promises() []OpenPromise {
	all := []OpenPromise{}
	for p := range v.Promises() {
		if p.Open == 0 {
			continue
		}
		open := OpenPromise{ID: p.ID, Fund: v.Label(p.Fund), Asset: p.Asset, Due: p.Due, Donor: p.Donor}
		if p.Account != nil {
			open.Account, open.Asset = v.Label(*p.Account), v.asset(*p.Account)
		}
		open.Open = open.Asset.Text(p.Open)
		all = append(all, open)
	}
	return all
}

// Inbox implements [Books].
func (k *Local) Inbox(ctx context.Context, q BookQuestion, p problem.Progress) ([]BookIncoming, error) {
	all := []BookIncoming{}
	err := k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		for _, in := range v.inbox() {
			one := BookIncoming{Place: records.Place(in.Place), Kind: book.Kind, Paid: []AssetBalance{}, Backed: in.Backed, Ended: in.ended, MayBe: in.mayBe}
			if in.Unbooked != nil {
				one.Kind, one.Amount, one.Currency = book.KindCharity, in.Unbooked.Amount, in.Unbooked.Currency
			} else if from, err := v.other(in.Book.String()); err == nil {
				one.From = from.Title
			}
			for _, paid := range in.Paid {
				one.Paid = append(one.Paid, BalanceOf(paid.Asset, paid.Units))
			}
			all = append(all, one)
		}
		return nil
	})
	return all, err
}

// Check implements [Books].
func (k *Local) Check(ctx context.Context, q BookQuestion, p problem.Progress) (*BookCheck, error) {
	return k.check(ctx, q, true, p)
}

// QuickCheck is like [Reader.Check], but may omit the assertions' Off and Explained fields. Computing
// them takes another pass over the book, and [BookAssertion.Unexplained] does not need them.
func QuickCheck(ctx context.Context, r Reader, q BookQuestion) (*BookCheck, error) {
	if k, ok := r.(*Local); ok {
		return k.check(ctx, q, false, nil)
	}
	return r.Check(ctx, q, nil)
}

func (k *Local) check(ctx context.Context, q BookQuestion, asLogged bool, p problem.Progress) (out *BookCheck, err error) {
	var uses []motionUse
	var explanations map[string]string
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		out = &BookCheck{BookName: v.BookName, UpTo: records.Place(v.Newest()), Assertions: []BookAssertion{},
			Doubtful: []string{}, NearLimit: []string{}, Proposals: []string{}, Successors: []string{}}
		out.Parties = k.reader.Genesis().Parties
		out.Breaches = v.breaches()
		review := report.ReviewOf(v.Book)
		out.Assertions = v.reconciliations(review)
		if asLogged {
			v.compareAsLogged(out.Assertions)
		}
		explanations = v.explanations()
		shortfalls := review.Shortfalls()
		out.Shortfalls = v.shortfalls(shortfalls)
		out.ShortfallStages = v.shortfallStages(shortfalls, explanations)
		out.RepeatedOpenings = v.repeatedOpenings()
		v.checkOpenings(review, out)
		out.Misdated = v.misdatedEntries(review)
		out.YearEnds = v.openYearEnds(review, book.DateOf(time.Now()))
		out.Stale = v.staleEntries(review, book.DateOf(time.Now()))

		for _, a := range v.Accepted() {
			if a.Doubtful {
				out.Doubtful = append(out.Doubtful, v.Transaction(a.Transaction).Ref)
			}
		}
		v.checkNearLimit(out)
		out.DebtPayments = v.debtPayments()
		out.Overdue = v.overdue(book.DateOf(time.Now()))
		uses = v.motionUses()

		own, _ := k.reader.Own()
		for _, ev := range k.reader.Evidence() {
			if o := ev.Origin(); o == v.Writer || slices.Contains(k.reader.Genesis().Cosigners, o) {
				out.Frozen = append(out.Frozen, o)
			}
		}
		if f := v.forwardStatus(own); f != nil {
			out.Opening = f.mismatches()
		}
		out.Proposed = v.proposals(own)
		for i := range out.Proposed {
			if p := &out.Proposed[i]; !p.SetAside {
				out.Proposals = append(out.Proposals, p.inOneLine())
			}
		}
		for _, id := range v.Successors() {
			out.Successors = append(out.Successors, id.String())
		}
		for _, t := range v.takeovers() {
			out.Takeovers = append(out.Takeovers, t.text)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := k.checkMotions(ctx, out, uses, p); err != nil {
		return out, err
	}
	out.listExplainable(explanations)
	return out, k.describeEntries(ctx, q, out)
}

// UnbookedGifts totals the gifts in one currency that original-protocol clients recorded and that
// are not yet in any balance.
type UnbookedGifts struct {
	Kind     string `json:"kind"`
	Currency string `json:"currency"`
	Gifts    int    `json:"gifts"`
	Amount   string `json:"amount"`            // sum of the exact amounts
	Inexact  int    `json:"inexact,omitempty"` // number of gifts with inexact amounts
}

// SumUnbooked totals the gifts in an inbox by currency.
func SumUnbooked(inbox []BookIncoming) (all []UnbookedGifts) {
	sums := map[string]*big.Rat{}
	for _, in := range inbox {
		if in.Kind != book.KindCharity {
			continue
		}
		i := slices.IndexFunc(all, func(g UnbookedGifts) bool { return g.Currency == in.Currency })
		if i < 0 {
			i, all = len(all), append(all, UnbookedGifts{Kind: in.Kind, Currency: in.Currency})
			sums[in.Currency] = new(big.Rat)
		}
		all[i].Gifts++
		if amount, ok := new(big.Rat).SetString(in.Amount); ok {
			sums[in.Currency].Add(sums[in.Currency], amount)
		} else {
			all[i].Inexact++
		}
	}
	for i := range all {
		sum := sums[all[i].Currency]
		places, _ := sum.FloatPrec()
		all[i].Amount = sum.FloatString(places)
	}
	return all
}
