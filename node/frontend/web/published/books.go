package published

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
)

// PublishedBook is a snapshot of a book's public data. All of it comes from the ledger, and none
// from a vault.
type PublishedBook struct {
	At time.Time // when it was computed
	*books.BookBalance
	// Totals has one flow for each asset, summed over all funds.
	Totals []BookFlow
	Flows  []BookFlow // by fund and asset
	// Spent is the spending on each category, by fund.
	Spent  []books.ReportLine
	Months []BookMonths
	Found  *books.BookCheck
	Newest []books.BookTransaction // the newest first
	Cut    bool                    // some lists were truncated

	gifts []PublishedGift // in the order of the log
	names publishedNames
}

// BookFlow is a fund's inflow and outflow since the book began.
type BookFlow struct {
	Fund     *books.BookFund // has no ID for the total of all funds
	Asset    book.Asset
	Received string // gifts, less refunds
	Earned   string // sales, fees, interest and other income; empty if there is none
	Other    string // opening balances, loans, and transfers between funds and assets
	Paid     string
	Left     string
	Owes     string // liabilities; empty if there are none
	Owed     string // receivables
}

// PublishedGift is a gift and how it was used.
type PublishedGift struct {
	books.BookTransaction
	Name   string               `json:"name,omitempty"` // the hash by which it was found; see [PublishedBook.Bucket]
	Number int                  `json:"number"`         // the number on its acknowledgement
	Spent  []books.AssetBalance `json:"spent"`          // the total spent
	Unused []books.AssetBalance `json:"unused"`         // the total remaining
	More   int                  `json:"more,omitempty"` // the number of uses that are not listed
	// Authorities lists the carried motions that cover its uses.
	Authorities []Authority `json:"authorities,omitempty"`
	// Standing is its confirmation state, if the network has cosigners.
	Standing *records.Standing `json:"standing,omitempty"`
}

// Authority is the carried motion that covers a payment.
type Authority struct {
	Ref    string           `json:"ref"`
	Ballot record.ContentID `json:"ballot"`
	Text   string           `json:"text"`
}

// AuthorityFor returns the motion that covers one of the gift's uses, or nil.
func (g *PublishedGift) AuthorityFor(use books.BookPart) *Authority {
	if i := slices.IndexFunc(g.Authorities, func(a Authority) bool { return a.Ref == use.Ref }); i >= 0 {
		return &g.Authorities[i]
	}
	return nil
}

const (
	publishedNewest = 50  // transactions that a page of a book shows
	publishedLines  = 200 // lines of other lists
	publishedParts  = 50  // uses listed per gift; a large gift can fund thousands of payments
	sameDonor       = 16  // gifts indexed under one private ID, such as those that settle a pledge
)

// PublishBook returns a book's public data.
func PublishBook(ctx context.Context, b books.Reader, name string) (*PublishedBook, error) {
	p, q := &PublishedBook{At: time.Now()}, books.BookQuestion{Book: name}
	var err error
	if p.BookBalance, err = b.Balance(ctx, q, nil); err != nil {
		return nil, err
	}
	if p.Found, err = b.Check(ctx, q, nil); err != nil {
		return nil, err
	}
	receipts, err := b.Report(ctx, books.ReportQuestion{BookQuestion: q, Kind: books.ReceiptsReport}, nil)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(p.Funds, func(a, b books.BookFund) int { return strings.Compare(a.Label, b.Label) })
	p.Flows = flowsOf(p.Funds, receipts.Lines)
	if len(receipts.Lines) > 0 {
		p.Totals = flowsOf([]books.BookFund{{}}, inAll(receipts.Lines))
	}
	spending, err := b.Report(ctx, books.ReportQuestion{BookQuestion: q, Kind: books.SpendingReport}, nil)
	if err != nil {
		return nil, err
	}
	p.Spent = slices.DeleteFunc(spending.Lines, func(l books.ReportLine) bool { return l.What != books.SpentLine })
	months := newMonthSums(p.Accounts)
	err = b.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q, Traced: true}, nil, func(t *books.BookTransaction) error {
		months.add(t)
		if len(t.Given) > 0 {
			p.gifts = append(p.gifts, giftOf(t, len(p.gifts)+1))
		}
		p.Newest = append(p.Newest, *t)
		if len(p.Newest) >= 2*publishedNewest {
			p.Newest = slices.Clone(p.Newest[publishedNewest:])
		}
		return nil
	})
	p.Newest = p.Newest[max(0, len(p.Newest)-publishedNewest):]
	slices.Reverse(p.Newest)
	p.Months = months.months()
	p.addAuthorities()
	p.nameGifts()
	p.cut()
	return p, err
}

// addAuthorities links the uses of gifts to their motions, except where the check found a breach.
func (p *PublishedBook) addAuthorities() {
	uncovered := map[string]bool{}
	for _, b := range p.Found.Breaches {
		uncovered[b.Ref] = uncovered[b.Ref] || b.Kind == books.NotCarried || b.Kind == books.OverMotion
	}
	for i := range p.gifts {
		g := &p.gifts[i]
		for _, use := range g.Used {
			if use.Motion == nil || uncovered[use.Ref] || g.AuthorityFor(use) != nil {
				continue
			}
			if m := p.Found.MotionOf(use.Motion); m != nil && m.State == books.MotionCarried && m.Title+m.Wording != "" {
				g.Authorities = append(g.Authorities, Authority{use.Ref, m.Ballot, m.Wording})
			}
		}
	}
}

// cut truncates lists that would make the page too long. Of the findings, it keeps the newest.
func (p *PublishedBook) cut() {
	f := p.Found
	f.Explainable = nil // the treasurer must not be able to take a finding off the public page
	f.Breaches = slices.DeleteFunc(f.Breaches, func(b books.BookBreach) bool { return b.Corrected })
	f.DebtPayments = nil // they are tasks for the treasurer, and affect no balance
	// Breaches that are not findings must not push a finding off the page.
	if len(f.Breaches) > publishedLines {
		f.Breaches = f.ReportedBreaches()
	}
	f.Shortfalls = slices.DeleteFunc(f.Shortfalls, func(s books.Shortfall) bool { return s.Verified })

	p.Cut = slices.Max([]int{len(p.Funds), len(p.Flows), len(p.Spent), len(p.Promises), len(f.Breaches), len(f.Assertions), len(f.Doubtful), len(f.Successors), len(f.Motions), len(f.Overdue)}) > publishedLines
	p.Funds, p.Flows, p.Spent, p.Promises, f.Successors = first(p.Funds), first(p.Flows), first(p.Spent), first(p.Promises), first(f.Successors)
	if len(f.Assertions) > publishedLines { // balances that agree must not push out one that does not
		recent := last(f.Assertions)
		older := slices.DeleteFunc(f.Assertions[:len(f.Assertions)-len(recent)], func(a books.BookAssertion) bool { return !a.Unexplained() })
		f.Assertions = slices.Concat(last(older), recent)
	}
	f.Breaches, f.Doubtful = last(f.Breaches), last(f.Doubtful)
	p.Cut = p.Cut || max(len(f.Shortfalls), len(f.Stale), len(f.RepeatedOpenings)) > publishedLines
	f.RepeatedOpenings = last(f.RepeatedOpenings)

	f.Stated = slices.DeleteFunc(f.Stated, func(s books.StatedBalance) bool { return s.Booked == "" })
	p.Cut = p.Cut || max(len(f.Stated), len(f.OpeningCorrections), len(f.Misdated)) > publishedLines
	f.Stated = last(f.Stated)
	f.OpeningCorrections = last(f.OpeningCorrections)
	f.Misdated = last(f.Misdated)
	f.YearEnds = nil
	f.ShortfallStages = nil

	f.Entries = nil // the page names entries by reference
	f.Shortfalls, f.Stale = last(f.Shortfalls), last(f.Stale)
	f.Motions, f.Overdue = last(f.Motions), last(f.Overdue)
}

func first[T any](all []T) []T { return all[:min(len(all), publishedLines)] }
func last[T any](all []T) []T  { return all[max(0, len(all)-publishedLines):] }

// inAll returns a copy of lines without their funds.
func inAll(lines []books.ReportLine) []books.ReportLine {
	all := slices.Clone(lines)
	for i := range all {
		all[i].FundID = record.ContentID{}
	}
	return all
}

// flowsOf totals receipts by fund and asset. An active fund without any activity gets one line
// without an asset.
func flowsOf(funds []books.BookFund, lines []books.ReportLine) (flows []BookFlow) {
	for i := range funds {
		f := &funds[i]
		before := len(flows)
		var sums []map[report.Way]int64
		for _, l := range lines {
			if l.FundID != f.ID {
				continue
			}
			at := before + slices.IndexFunc(flows[before:], func(one BookFlow) bool { return one.Asset == l.Asset })
			if at < before {
				at = len(flows)
				flows, sums = append(flows, BookFlow{Fund: f, Asset: l.Asset}), append(sums, map[report.Way]int64{})
			}
			sums[at-before][report.Way(l.What)] += l.Units
		}
		for j, sum := range sums {
			flow := &flows[before+j]
			text := flow.Asset.Text
			flow.Received, flow.Other, flow.Paid, flow.Left = text(sum[report.Received]), text(sum[report.Brought]+sum[report.Moved]+sum[report.Debts]), text(-sum[report.Paid]), text(sum[report.Closed])
			if sum[report.Earned] != 0 {
				flow.Earned = text(sum[report.Earned])
			}
			if sum[report.Owes] != 0 {
				flow.Owes = text(-sum[report.Owes])
			}
			if sum[report.Owed] != 0 {
				flow.Owed = text(sum[report.Owed])
			}
		}
		if len(sums) == 0 && !f.Retired {
			flows = append(flows, BookFlow{Fund: f})
		}
	}
	return flows
}

// giftOf returns a gift with its number.
func giftOf(t *books.BookTransaction, number int) PublishedGift {
	g := PublishedGift{BookTransaction: *t, Number: number, Spent: []books.AssetBalance{}, Unused: []books.AssetBalance{}}
	for _, part := range t.Used {
		if !part.Moved && part.Type != book.Refund { // transfers and refunds are not spending
			g.Spent = addAmount(g.Spent, part.Asset, part.Units)
		}
	}
	for _, part := range t.Left {
		g.Unused = addAmount(g.Unused, part.Asset, part.Units)
	}
	if g.More = max(0, len(g.Used)-publishedParts); g.More > 0 {
		g.Used = slices.Clone(g.Used[:publishedParts])
	}
	return g
}

func addAmount(sums []books.AssetBalance, a book.Asset, units int64) []books.AssetBalance {
	i := slices.IndexFunc(sums, func(s books.AssetBalance) bool { return s.Asset == a })
	if i < 0 {
		return append(sums, books.BalanceOf(a, units))
	}
	sums[i] = books.BalanceOf(a, sums[i].Units+units)
	return sums
}

// nameGifts indexes gifts by the values on their acknowledgements (number, reference and ID) and by
// the donor's private ID. Those of a corrected gift lead to its newest version.
func (p *PublishedBook) nameGifts() {
	known, donors := map[publishedName]bool{}, map[string]int{}
	newest := map[string]int{} // by the reference of an earlier version
	for i := range p.gifts {
		for _, ref := range p.gifts[i].Replaces {
			newest[ref] = i
		}
	}
	for i := range p.gifts {
		g := &p.gifts[i]
		names := []string{strconv.Itoa(g.Number), strings.ToLower(strings.TrimSpace(g.Ref)), g.ID.String()}
		if books.IsPrivateID(g.Donor) && donors[g.Donor] < sameDonor {
			donors[g.Donor]++
			names = append(names, strings.ToLower(g.Donor))
		}
		for _, name := range names {
			known[publishedName{nameOfID(name), int32(cmp.Or(newest[g.Ref], i))}] = true
		}
	}
	p.names = make(publishedNames, 0, len(known))
	for n := range known {
		p.names = append(p.names, n)
	}
	slices.SortFunc(p.names, publishedName.compare)
}

// Bits returns the length of the hash prefix that selects a bucket. It depends on the number of
// names rather than gifts, because each of a gift's names puts the whole gift in a bucket.
func (p *PublishedBook) Bits() int { return bucketBits(len(p.names)) }

// Bucket is like [Published.Bucket] for gifts.
func (p *PublishedBook) Bucket(prefix string) (found []PublishedGift, ok bool) {
	names, ok := p.names.bucket(prefix, p.Bits())
	for _, n := range names {
		gift := p.gifts[n.of]
		gift.Name = n.String()
		found = append(found, gift)
	}
	return found, ok
}

// Gifts returns how many gifts there are.
func (p *PublishedBook) Gifts() int { return len(p.gifts) }

// Gift returns a gift by its number, from 1.
func (p *PublishedBook) Gift(number int) *PublishedGift { return &p.gifts[number-1] }

// GiftIn returns the gift that the entry with a hash records, or nil.
func (p *PublishedBook) GiftIn(entry ledger.Hash) *PublishedGift {
	for i := range p.gifts {
		if p.gifts[i].Place.Hash == entry {
			return &p.gifts[i]
		}
	}
	return nil
}
