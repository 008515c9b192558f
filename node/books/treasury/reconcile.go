package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"pyvnode/ledger/book"
	"pyvnode/node/ballots/roll"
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

// partyVerdict says whether a line and a book entry of the same amount have the same counterparty.
// Higher values are closer matches.
type partyVerdict int

const (
	noEntry      partyVerdict = iota
	otherParty                // two different donors
	unclearParty              // the names differ, but may mean the same party
	unknownParty              // one side has no name
	sameParty
)

// match is the result of looking for a line in the book.
type match struct {
	refs    string
	verdict partyVerdict
}

// doubt returns the question to ask about a line that resembles an entry, or else a remark.
func (m match) doubt() (question, remark string) {
	switch m.verdict {
	case unclearParty:
		return "the book has this amount as " + m.refs + ", but under another name. Skip the line if it is the same money; otherwise confirm it", ""
	case otherParty:
		return "", m.refs + " has the same amount, from another donor"
	}
	return "", ""
}

// loadParties loads the names of the donors and recipients of the entries that the lines could
// duplicate.
func (s *statement) loadParties(ctx context.Context, lines []bank.Line, p problem.Progress) error {
	if len(lines) == 0 || !slices.ContainsFunc(s.others, func(l books.BookLine) bool { return days(lines[0].Date, l.Date) <= daysToClear }) {
		return nil
	}
	s.parties = map[string]string{}
	return s.withParties(ctx, p, func(one *books.BookTransaction, who string) {
		if who != "" && !books.IsPrivateID(who) {
			s.parties[one.Ref] = who
		}
	})
}

// withParties calls each for every transaction with its donor or recipient: a name if the vault or
// the book has one, and otherwise a private ID or "".
func (s *statement) withParties(ctx context.Context, p problem.Progress, each func(one *books.BookTransaction, who string)) error {
	names, err := s.names(ctx, s.in.BookQuestion, p)
	if err != nil {
		return err
	}
	corrected, err := s.attributions(s.balance)
	if err != nil {
		return err
	}
	return s.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: s.in.BookQuestion}, p, func(one *books.BookTransaction) error {
		who := corrected.of(one, cmp.Or(one.Donor, one.Recipient))
		each(one, cmp.Or(names[who], who))
		return nil
	})
}

// compareParties compares a line's counterparty with that of a book entry.
func (s *statement) compareParties(entry *books.BookLine, l *bank.Line, rule *Rule) partyVerdict {
	booked, imported := strings.Fields(roll.PersonKey(s.parties[entry.Ref])), strings.HasPrefix(entry.Ref, "b-")
	if len(booked) == 0 || s.earlier[entry.Ref] || l.Who == "" && (l.Text == "" || l.Units < 0 || imported) {
		return unknownParty
	}
	who, said := strings.Fields(roll.PersonKey(l.Who)), foldedWords(l.Who+" "+l.Text)
	switch {
	case abbreviates(who, booked), abbreviates(booked, who), !slices.ContainsFunc(booked, func(word string) bool { return !slices.Contains(said, word) }),
		rule != nil && roll.PersonKey(rule.Who) == strings.Join(booked, " "):
		return sameParty
	case l.Who == "", l.Units < 0, imported, // a shop has several names, and so has a line in two exports
		slices.ContainsFunc(booked, func(word string) bool { return len(word) > 1 && slices.Contains(said, word) }):
		return unclearParty
	}
	return otherParty
}

// abbreviates reports whether each word of short is a word of full or its initial, and one is
// written out, as in "A Haddad" for "Amina Haddad".
func abbreviates(short, full []string) bool {
	whole := false
	for _, word := range short {
		if !slices.ContainsFunc(full, func(other string) bool {
			return other == word || utf8.RuneCountInString(word) == 1 && strings.HasPrefix(other, word)
		}) {
			return false
		}
		whole = whole || utf8.RuneCountInString(word) > 1
	}
	return whole
}

// alike finds unmatched book entries that look like duplicates of a line. It prefers a transaction
// with the same amount, by counterparty and then by date, and otherwise looks for several on one
// day that add up to it. Unless the names differ, it marks the entries as matched and returns the
// verdict sameParty.
func (s *statement) alike(of *bank.Line, rule *Rule) match {
	best, verdict, byDay := -1, noEntry, map[book.Date][]int{}
	for i := range s.others {
		l := &s.others[i]
		if l.Units == 0 || (l.Units < 0) != (of.Units < 0) || l.Units != of.Units && strings.HasPrefix(l.Ref, "b-") || !s.near(l, of) {
			continue
		}
		if l.Units != of.Units {
			byDay[l.Date] = append(byDay[l.Date], i)
			continue
		}
		v := s.compareParties(l, of, rule)
		if v > verdict || v == verdict && abs(days(l.Date, of.Date)) < abs(days(s.others[best].Date, of.Date)) {
			best, verdict = i, v
		}
	}
	found := []int{best}
	if best < 0 {
		if found = s.parts(byDay, of.Units); found == nil {
			return match{}
		}
		verdict = unclearParty // a deposit of several people's gifts names none of them
		if of.Who == "" || slices.ContainsFunc(found, func(at int) bool { return s.compareParties(&s.others[at], of, rule) >= unknownParty }) {
			verdict = sameParty
		}
	}
	refs := make([]string, len(found))
	for i, at := range found {
		refs[i] = s.others[at].Ref
	}
	if verdict >= unknownParty {
		verdict = sameParty
		for _, at := range slices.Backward(found) {
			s.others = slices.Delete(s.others, at, at+1)
		}
	}
	return match{strings.Join(refs, ", "), verdict}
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
	moving = newPhraseSet([]string{"transfer", "transfers", "savings", "übertrag", "virement", "overboeking", "traspaso", "transferencia", "giroconto", "przelew", "överföring", "overførsel", "overføring"})
	within = newPhraseSet([]string{"payout", "own account", "own accounts", "internal transfer", "to savings", "from savings", "umbuchung", "sparkonto", "tagesgeld", "tagesgeldkonto", "virement interne", "livret", "spaarrekening", "betaalrekening", "girofondi"})
	bill   = newPhraseSet([]string{"payment thank you", "payment received thank you", "thank you for your payment", "autopay payment", "automatic payment thank you", "zahlung erhalten besten dank", "bedankt voor uw betaling", "prélèvement automatique enregistré"})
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
	// A hint offers a rule only if the evidence names the account. Its phrase is never a person's name.
	const byHand = "say what it is beside the line"
	say := func(phrase, account string) string {
		if phrase == "" {
			return byHand
		}
		return byHand + ", or for all such lines say " + s.mapping.Say(bank.SayTransfer, phrase+"="+account)
	}
	strong := within.in(l)
	switch banks := s.accounts(book.Holding); {
	case s.isCard() && l.Units < 0:
		return a, ""
	case s.isCard() && len(banks) == 1 && bill.in(l):
		return with(banks[0]), ""
	case s.isCard():
		return a, "it came into a card's account. Money that a shop gave back is booked by hand. If it paid the card's bill it is a transfer: " + byHand
	case s.mapping.IsFee(l):
		return a, ""
	case l.Units > 0 && bill.in(l):
		return a, "it looks like a card's bill that was paid from another account of yours, which is a transfer; " + byHand
	case !strong && !moving.in(l):
		return a, ""
	}
	for _, other := range s.elsewhere[l.Units] {
		if abs(days(other.Date, l.Date)) <= daysApart {
			return a, fmt.Sprintf("it looks like the other end of %s, which was booked as a %s in %s. If it is a transfer between your accounts, correct that transaction and %s", other.Ref, other.Type, other.account, say(within.find(l), other.account))
		}
	}
	if i := slices.IndexFunc(s.own, func(label string) bool { return l.Says(label) }); i >= 0 {
		return a, fmt.Sprintf("it looks like a transfer between your accounts, since it names %s; %s", s.own[i], say(s.own[i], s.own[i]))
	}
	if strong && len(s.own) > 0 {
		return a, "it looks like a transfer between your accounts; " + byHand
	}
	return a, ""
}
