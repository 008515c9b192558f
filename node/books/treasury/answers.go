package treasury

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"
	"strings"

	"pyvnode/node/problem"
	"pyvnode/node/text/sheet"
)

// What a line of a bank's statement can be.
const (
	AsGift     = "gift"
	AsIncome   = "income" // that is no gift: a sale, a fee, interest
	AsPayment  = "payment"
	AsFee      = "fee"      // of the bank
	AsTransfer = "transfer" // between accounts of the party; also a card's bill that is paid
	AsExchange = "exchange" // of currencies, between accounts of the party
	AsRefund   = "refund"   // of a gift or a payment
	AsOwed     = "owed"     // a bill, a loan, a deposit or an invoice: it is paid, or begins
	AsSkipped  = "skip"     // nothing for the book
)

// LineKinds are all of them.
var LineKinds = []string{AsGift, AsIncome, AsPayment, AsFee, AsTransfer, AsExchange, AsRefund, AsOwed, AsSkipped}

// Answer says what a line of a statement is. Names are those of the book.
type Answer struct {
	What     string `json:"what,omitempty"`     // one of [LineKinds]
	Who      string `json:"-"`                  // gave or got it; for the vault
	Account  string `json:"account,omitempty"`  // the other one: where it came from, or went to
	Fund     string `json:"fund,omitempty"`     // whose money it is
	Category string `json:"category,omitempty"` // of a payment
	Settles  string `json:"settles,omitempty"`  // a pledge or a commitment; of a refund the reference of what is given back, and of what is owed that of the bill; of an exchange the other amount

	since string // the mark of what was proposed
}

// mark returns a few letters that tell whether an answer was changed.
func (a *Answer) mark() string {
	sum := sha256.Sum256([]byte(strings.Join(a.cells(), "\x00")))
	return hex.EncodeToString(sum[:4])
}

// Since returns the answer with the [ImportedLine.Mark] of its line, by which it is known what somebody changed.
func (a Answer) Since(mark string) Answer {
	a.since = mark
	return a
}

// isTaken reports whether an answer is what was proposed, so that there is nothing to remember.
func (a *Answer) isTaken() bool { return a.since == a.mark() }

// answerHeadings are what tables call the fields of an answer.
var answerHeadings = []string{"what", "who", "account", "fund", "category", "settles"}

func (a *Answer) fields() []*string {
	return []*string{&a.What, &a.Who, &a.Account, &a.Fund, &a.Category, &a.Settles}
}

func (a *Answer) cells() (cells []string) {
	for _, field := range a.fields() {
		cells = append(cells, *field)
	}
	return cells
}

// answerIn reads an answer from a row of a table.
func answerIn(row map[string]string) (a Answer) {
	for i, field := range a.fields() {
		*field = row[answerHeadings[i]]
	}
	a.What = strings.ToLower(a.What)
	return a
}

// check says what is wrong with an answer to a line that moved an amount; "" if nothing is.
func (a *Answer) check(units int64) string {
	switch {
	case !slices.Contains(LineKinds, a.What):
		return "nothing says what it is: " + strings.Join(LineKinds, ", ")
	case a.What == AsIncome && units < 0:
		return "it left the account, so it is not income"
	case a.What == AsGift && units < 0:
		return "it left the account, so it is not a gift; a gift that goes back is a refund"
	case (a.What == AsPayment || a.What == AsFee) && units > 0:
		return "it came into the account, so it is not a " + a.What + "; one that comes back is a refund"
	case a.What == AsOwed && a.Account == "":
		return "name the account that says what is owed"
	case a.What == AsTransfer && a.Account == "":
		return "name your other account"
	case a.What == AsExchange && (a.Account == "" || a.Settles == ""):
		return "name the account in the other currency, and the amount there as what it settles"
	case a.What == AsRefund && a.Settles == "":
		return "name what is given back by its reference in the book, as what it settles"
	}
	return ""
}

// BankRef returns the reference by which a line is answered.
func (l *ImportedLine) BankRef() string { return l.bankRef }

// Mark tells what was proposed for a line from what is answered: see [Answer.Since].
func (l *ImportedLine) Mark() string { return l.mark }

const (
	refHeading  = "reference"
	saysHeading = "bank says"
)

// Plan writes the lines that are not in the book yet, with what they would be booked as, as a table. Somebody changes that
// in a spreadsheet, and [ReadPlan] reads it. What the bank says of people is in it.
func (s *ImportedStatement) Plan(to io.Writer) error {
	w, err := sheet.New(to, slices.Concat([]string{"line", "date", "amount", saysHeading}, answerHeadings, []string{"note", refHeading})...)
	if err != nil {
		return err
	}
	for i := range s.Lines {
		l := &s.Lines[i]
		if l.State == LineKnown || l.Ref == "" {
			continue
		}
		notes := l.notes()
		if l.State == LineAlike {
			notes = append(notes, "looks like "+l.Ref+", which is in the book")
		}
		row := slices.Concat([]string{lineNumber(l.Line), l.Date.String(), l.Amount, l.Said}, l.Answer.cells(), []string{strings.Join(notes, "; "), l.bankRef + "/" + l.mark})
		if err := w.Row(row...); err != nil {
			return err
		}
	}
	return w.Flush()
}

// ReadPlan reads answers from a plan, by the references of lines.
func ReadPlan(in io.Reader) (map[string]Answer, error) {
	rows, err := readTable(in, refHeading, "what")
	if err != nil {
		return nil, err
	}
	answers := map[string]Answer{}
	for _, row := range rows {
		ref, mark, _ := strings.Cut(row[refHeading], "/")
		if _, twice := answers[ref]; twice {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "leave one row for each line of the statement", "the plan has two rows with one reference")
		}
		if ref != "" {
			answers[ref] = answerIn(row).Since(mark)
		}
	}
	return answers, nil
}

// Planned reports whether there is any line to plan.
func (s *ImportedStatement) Planned() bool {
	return slices.ContainsFunc(s.Lines, func(l ImportedLine) bool { return l.bankRef != "" })
}

// LineSum says what becomes of how many lines.
type LineSum struct {
	Booked int `json:"booked"`
	Wrong  int `json:"wrong"`
	Known  int `json:"known"` // or like something in the book
}

// Sum counts the lines.
func (s *ImportedStatement) Sum() (sum LineSum) {
	for _, l := range s.Lines {
		switch l.State {
		case LineBooked:
			sum.Booked++
		case LineWrong:
			sum.Wrong++
		case LineKnown, LineAlike:
			sum.Known++
		}
	}
	return sum
}
