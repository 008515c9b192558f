package books

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/web"
	"pyvnode/node/web/console/bookpage"
	"pyvnode/node/web/console/site"
)

// bankData is the data of the page "bank", which imports a bank statement.
type bankData struct {
	bookData
	Form      *web.Form          // the upload's errors
	Unlock    *site.UnlockPrompt // nil if the vault is unlocked
	Answering bool               // the user has confirmed how the file is read
	likes     map[string]string  // descriptions of the entries and proposals that lines resemble
	Job       *site.Job          // the import job
	Typed     treasury.Importing
	Read      bank.Mapping
	Map       string // the column mapping, as typed
	Transfers string // the transfer rules, as typed
	Problem   *problem.Problem
	Question  *bank.Question              // how to read the statement, if that is open
	answered  bank.Mapping                // the answers to earlier questions about this statement
	Found     *treasury.ImportedStatement // the preview of each line; nil without a statement
	List      string                      // the statement in base64; the form returns it, so it is never stored
	Waiting   int                         // lines that need an answer before they can be booked
	Asks      bool                        // the user tried to book the statement while lines were waiting
	Imports   []treasury.PastImport       // the latest ones that can be reversed
	Rules     []shownRule                 // the saved rules
}

// shownLine and shownRule add text keys to a line and a rule.
type (
	shownLine struct {
		treasury.ImportedLine
		Text      string
		Row       int    // makes its fields' IDs unique
		Resembles string // the entry or proposal that it may be
		Page      *bankData
	}
	shownRule struct {
		treasury.Rule
		Text, WayText string
	}
	// kind is a classification of a line, with its text key.
	kind struct{ Name, Text string }
)

var kinds = []kind{{treasury.AsGift, "bank.gift"}, {treasury.AsIncome, "bank.no-gift"}, {treasury.AsPayment, "bank.payment"}, {treasury.AsFee, "bank.bank-fee"}, {treasury.AsTransfer, "bank.own-transfer"},
	{treasury.AsExchange, "bank.exchange"}, {treasury.AsRefund, "bank.refund"}, {treasury.AsOwed, "bank.owed"}, {treasury.AsSkipped, "bank.skip"}}

// textOf returns the text key of a classification, or "" for an unknown one.
func textOf(what string) string {
	for _, k := range kinds {
		if k.Name == what {
			return k.Text
		}
	}
	return ""
}

const (
	linesShown   = 200 // lines that can be edited at once; the others are booked as proposed
	linesSampled = 3   // lines that show how the file is read
)

// Booked returns how many lines of a statement would be booked, or were.
func (*bankData) Booked(s *treasury.ImportedStatement) int { return s.Sum().Booked }

// Shown returns the lines that the page lists, in the statement's order. If not all fit, it prefers
// those that the form has answers for, which would otherwise be lost, and then those that need one.
func (d *bankData) Shown() (lines []shownLine) {
	var ranks [4][]int
	for i := range d.Found.Lines {
		l, rank := &d.Found.Lines[i], 2
		switch _, answered := d.Typed.Answers[l.BankRef()]; {
		case l.State == treasury.LineKnown:
			rank = 3
		case answered:
			rank = 0
		case l.State != treasury.LineBooked:
			rank = 1
		}
		ranks[rank] = append(ranks[rank], i)
	}
	shown := slices.Concat(ranks[:]...)
	shown = shown[:min(len(shown), linesShown)]
	slices.Sort(shown)
	for _, i := range shown {
		l := &d.Found.Lines[i]
		lines = append(lines, shownLine{*l, textOf(l.Answer.What), i, d.likes[l.Like], d})
	}
	return lines
}

// More returns the number of lines that are not listed.
func (d *bankData) More() int { return max(0, len(d.Found.Lines)-linesShown) }

// Answered returns the answers so far and any further ones, encoded for a form.
func (d *bankData) Answered(more ...bank.Mapping) (string, error) {
	all := d.answered
	for _, m := range more {
		all = all.With(m)
	}
	raw, err := json.Marshal(all)
	return string(raw), err
}

// Kinds returns the possible classifications of a line.
func (*bankData) Kinds() []kind { return kinds }

// accountGroup is an option group of accounts of one class.
type accountGroup struct {
	Text   string
	Labels []string
}

// Others returns the possible counter-accounts of a line.
func (d *bankData) Others() (groups []accountGroup) {
	for _, of := range []struct {
		class book.Class
		text  string
	}{{book.Income, "bank.income"}, {book.Spending, "bank.spending"}, {book.Holding, "bank.holding"}, {book.Payable, "bank.payable"}, {book.Liability, "bank.liability"}, {book.Receivable, "bank.receivable"}} {
		g := accountGroup{Text: of.text}
		for _, a := range d.Accounts {
			if a.Class == of.class && !a.Retired && a.ID.String() != d.Typed.Account && !slices.Contains(g.Labels, a.Label) {
				g.Labels = append(g.Labels, a.Label)
			}
		}
		if len(g.Labels) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}

// rowChoice holds the options of an account or fund selector in a row.
type rowChoice struct {
	Name, ID, Chosen string
	Accounts         []accountGroup
	Funds            []books.BookFund
}

// Choice returns the options of a row's selector.
func (d *bankData) Choice(name string, row int, chosen string) rowChoice {
	return rowChoice{Name: name, ID: fmt.Sprintf("%s-%d", name, row), Chosen: chosen, Accounts: d.Others(), Funds: d.Funds}
}

// Categories returns the categories from the funds' terms and from the statement's lines.
func (d *bankData) Categories() (all []string) {
	for _, f := range d.Funds {
		if f.Terms != nil {
			all = append(all, f.Terms.Categories...)
		}
	}
	if d.Found != nil {
		for _, l := range d.Found.Lines {
			all = append(all, l.Answer.Category)
		}
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(text string) bool { return text == "" })
}

// Made returns the result of the last import, or nil.
func (d *bankData) Made() *treasury.ImportedStatement {
	if d.Job == nil || !d.Job.Over {
		return nil
	}
	made, _ := d.Job.Made.(*treasury.ImportedStatement)
	return made
}

// Reversed returns the import that the last job reversed, or nil.
func (d *bankData) Reversed() *treasury.PastImport {
	if d.Job == nil || !d.Job.Over || d.Job.Problem != nil {
		return nil
	}
	reversed, _ := d.Job.Made.(*treasury.PastImport)
	return reversed
}

// Sample returns the first readable lines, with money both in and out if there is any.
func (d *bankData) Sample() (lines []treasury.ImportedLine) {
	for _, l := range d.Found.Lines {
		switch {
		case l.BankRef() == "":
		case len(lines) < linesSampled:
			lines = append(lines, l)
		case !slices.ContainsFunc(lines, func(other treasury.ImportedLine) bool { return (other.Units < 0) == (l.Units < 0) }):
			lines[linesSampled-1] = l
		}
	}
	return lines
}

// Sums returns the money in and out of all readable lines.
func (d *bankData) Sums() (sums struct{ In, Out string }) {
	var in, out int64
	for i := range d.Found.Lines {
		units := d.Found.Lines[i].Units
		in, out = in+max(units, 0), out+max(-units, 0)
	}
	sums.In, sums.Out = d.Found.Asset.Text(in), d.Found.Asset.Text(out)
	return sums
}

// Size returns a line's amount without its sign.
func (*bankData) Size(amount string) string { return strings.TrimPrefix(amount, "-") }

// describeLikes describes the entries and proposals that the waiting lines resemble.
func (d *bankData) describeLikes(x *web.Exchange, t *treasury.Treasury) error {
	d.likes = map[string]string{}
	words := printed.Words{Format: x.Format()}
	for _, l := range d.Shown() {
		switch l.Doubt {
		case treasury.DoubtDuplicate:
			var parts []string
			for ref := range strings.SplitSeq(l.Like, ", ") {
				if found, err := t.Search(x.Context(), books.EntriesQuestion{BookQuestion: d.question(), Ref: ref}, nil); err == nil { // a reference may contain a comma
					e := &found.Entries[0]
					parts = append(parts, fmt.Sprintf("%s, %s, %s", cmp.Or(e.Summary(), e.Ref), bookpage.Amounts(words, e.Moves), words.Day(e.Day())))
				}
			}
			d.likes[l.Like] = cmp.Or(strings.Join(parts, "; "), l.Like)
		case treasury.DoubtApproved:
			all, err := t.Proposals(x.Context(), d.ID.String(), nil)
			if err != nil {
				return err
			}
			for _, p := range all {
				if books.Names(l.Like, p.BookProposal.ID, "") {
					d.likes[l.Like] = strings.Join(slices.DeleteFunc([]string{bookpage.Amounts(words, p.Moves), p.Payee, p.Purpose}, func(s string) bool { return s == "" }), ", ")
				}
			}
		}
	}
	return nil
}
