package treasury

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
)

// Maximum number of days between a bank line and a matching book entry.
const (
	daysApart   = 4   // dated differently by the bookkeeper or by another bank
	daysToSend  = 10  // a payment that was booked before it was sent
	daysToClear = 190 // a cheque, which is valid for six months
)

// days returns the number of days from b to a.
func days(a, b book.Date) int {
	at := func(d book.Date) time.Time {
		return time.Date(int(d/10000), time.Month(d/100%100), int(d%100), 0, 0, 0, 0, time.UTC)
	}
	return int(at(a).Sub(at(b)) / (24 * time.Hour))
}

// near reports whether a book entry's date is close enough to match a bank line. An entry imported
// from this account's own statement must have the same date; its reference can differ if the
// columns were mapped differently. An entry that involves another own account may come from either
// bank.
func (s *statement) near(l *books.BookLine, of *bank.Line) bool {
	late := days(of.Date, l.Date)
	switch {
	case strings.HasPrefix(l.Ref, "b-") && !s.crosses(l):
		return late == 0
	case of.Units < 0 && of.Says("cheque", "check", "chq", "scheck", "cheques"):
		return -daysApart <= late && late <= daysToClear
	case of.Units < 0:
		return -daysApart <= late && late <= daysToSend
	}
	return -daysApart <= late && late <= daysApart
}

// alike finds unmatched book entries that look like duplicates of a line, marks them as matched,
// and returns their references. It prefers the nearest transaction with the same amount, and
// otherwise looks for several on one day that add up to it.
func (s *statement) alike(of *bank.Line) string {
	best, byDay := -1, map[book.Date][]int{}
	for i := range s.others {
		l := &s.others[i]
		if l.Units == 0 || (l.Units < 0) != (of.Units < 0) || !s.near(l, of) {
			continue
		}
		switch {
		case l.Units != of.Units:
			if !strings.HasPrefix(l.Ref, "b-") {
				byDay[l.Date] = append(byDay[l.Date], i)
			}
		case best < 0 || abs(days(l.Date, of.Date)) < abs(days(s.others[best].Date, of.Date)):
			best = i
		}
	}
	found := []int{best}
	if best < 0 {
		found = s.parts(byDay, of.Units)
	}
	refs := make([]string, len(found))
	for i, at := range found {
		refs[i] = s.others[at].Ref
	}
	for _, at := range slices.Backward(found) {
		s.others = slices.Delete(s.others, at, at+1)
	}
	return strings.Join(refs, ", ")
}

func abs(n int) int { return max(n, -n) }

// parts finds two transactions of one day, or all of a day's transactions, that add up to an
// amount. It returns their indexes in book order.
func (s *statement) parts(byDay map[book.Date][]int, units int64) []int {
	const most = 100 // days with more transactions are skipped
	for i := range s.others {
		day := byDay[s.others[i].Date]
		if len(day) < 2 || day[0] != i || len(day) > most {
			continue
		}
		sum := int64(0)
		for n, a := range day {
			sum += s.others[a].Units
			for _, b := range day[n+1:] {
				if s.others[a].Units+s.others[b].Units == units {
					return []int{a, b}
				}
			}
		}
		if sum == units {
			return day
		}
	}
	return nil
}

// otherPosting is a posting in another of the party's own accounts.
type otherPosting struct {
	account string
	books.BookLine
}

// Phrases with which banks describe transfers between own accounts. Those in moving are also used
// for other payments, those in within are unambiguous, and those in bill describe the payment of a
// card bill.
var (
	moving = []string{"transfer", "transfers", "savings", "übertrag", "virement", "overboeking", "traspaso", "transferencia", "giroconto", "przelew", "överföring", "overførsel", "overføring"}
	within = []string{"own account", "own accounts", "internal transfer", "to savings", "from savings", "umbuchung", "sparkonto", "tagesgeld", "tagesgeldkonto", "virement interne", "livret", "spaarrekening", "betaalrekening", "girofondi"}
	bill   = []string{"payment thank you", "payment received thank you", "thank you for your payment", "autopay payment", "automatic payment thank you", "zahlung erhalten besten dank", "bedankt voor uw betaling", "prélèvement automatique enregistré"}
)

// ownAccounts loads the postings of the party's other accounts in the same currency.
func (s *statement) ownAccounts(ctx context.Context, q books.BookQuestion, all []books.BookAccount, p problem.Progress) error {
	for i := range all {
		a := &all[i]
		if a.Class != book.Holding && a.Class != book.Payable || a.Asset != s.account.Asset || a.ID == s.account.ID || a.Retired {
			continue
		}
		s.own = append(s.own, a.Label)
		of, err := s.Books.Statement(ctx, books.StatementQuestion{BookQuestion: q, Of: a.ID.String()}, p)
		if err != nil {
			return err
		}
		for _, l := range of.Lines {
			s.between[l.Ref] = true
			if a.Class == book.Holding && !l.Reversed && (l.Type == book.Payment || l.Type == book.Donation) {
				s.elsewhere[-l.Units] = append(s.elsewhere[-l.Units], otherPosting{a.Label, l})
			}
		}
	}
	return nil
}

// transfer classifies a line as a transfer between own accounts if the mapping says so. If the line
// only looks like a transfer, why asks the user to decide.
func (s *statement) transfer(l *bank.Line) (a Answer, why string) {
	with := func(account string) Answer { return Answer{What: AsTransfer, Account: account} }
	if said, account := s.mapping.Transfer(l); said {
		if account == "" {
			return a, ""
		}
		return with(account), ""
	}
	say := func(account string) string {
		return "say what it is beside the line, or say " + s.mapping.Say(bank.SayTransfer, "WORDS="+account) + " with words of the line, and no account if it is none"
	}
	strong := l.Says(within...)
	switch banks := s.accounts(book.Holding); {
	case s.isCard() && l.Units < 0:
		return a, ""
	case s.isCard() && len(banks) == 1 && l.Says(bill...):
		return with(banks[0]), ""
	case s.isCard():
		return a, "it came into a card's account. Money that a shop gave back is booked by hand. If it paid the card's bill it is a transfer: " + say("ACCOUNT")
	case s.mapping.IsFee(l):
		return a, ""
	case l.Units > 0 && l.Says(bill...):
		return a, "it looks like a card's bill that was paid from another account of yours, which is a transfer; " + say("ACCOUNT")
	case !strong && !l.Says(moving...):
		return a, ""
	}
	for _, other := range s.elsewhere[l.Units] {
		if abs(days(other.Date, l.Date)) <= daysApart {
			return a, fmt.Sprintf("it looks like the other end of %s, which was booked as a %s in %s. If it is a transfer between your accounts, correct that transaction and %s", other.Ref, other.Type, other.account, say(other.account))
		}
	}
	if i := slices.IndexFunc(s.own, func(label string) bool { return l.Says(label) }); i >= 0 {
		return a, fmt.Sprintf("it looks like a transfer between your accounts, since it names %s; %s", s.own[i], say(s.own[i]))
	}
	if strong && len(s.own) > 0 {
		return a, "it looks like a transfer between your accounts; " + say("ACCOUNT")
	}
	return a, ""
}
