package statements

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/bookpage"
)

// answerFields is the classification of a statement line, as a text or as the fields of a form.
type answerFields struct {
	model.Answer
	Book bookpage.View
	ID   string // makes the fields' IDs unique
}

// answerPage is the book of a page that shows or edits the answers to statement lines.
type answerPage struct{ bookpage.View }

// AnswerFields returns the fields for an answer.
func (d answerPage) AnswerFields(a model.Answer, id string) answerFields {
	return answerFields{Answer: a, Book: d.View, ID: id}
}

// ProposalForm returns the path, below the book's, of the form that asks for the approval which a
// problem calls for. It returns "" for any other problem. p may be nil.
func (answerPage) ProposalForm(p *problem.Problem) string {
	if p == nil || !strings.Contains(p.Message, booker.AskForApproval) {
		return ""
	}
	return "/do/propose"
}

// kind is a classification of a line, with its text key.
type kind struct{ Name, Text string }

var kinds = []kind{{model.AsGift, "bank.gift"}, {model.AsIncome, "bank.no-gift"}, {model.AsPayment, "bank.payment"}, {model.AsFee, "bank.bank-fee"}, {model.AsTransfer, "bank.own-transfer"},
	{model.AsExchange, "bank.exchange"}, {model.AsRefund, "bank.refund"}, {model.AsOwed, "bank.owed"}, {model.AsSkipped, "bank.skip"}}

// Text returns the text key of a classification, or "" for an unknown one.
func (f answerFields) Text() string {
	for _, k := range kinds {
		if k.Name == f.What {
			return k.Text
		}
	}
	return ""
}

// Kinds returns the possible classifications of a line.
func (answerFields) Kinds() []kind { return kinds }

// accountGroup is an option group of accounts of one class.
type accountGroup struct {
	Text   string
	Labels []string
}

// Accounts returns the possible counter-accounts of a line.
func (f answerFields) Accounts() (groups []accountGroup) {
	for _, of := range []struct {
		class book.Class
		text  string
	}{{book.Income, "bank.income"}, {book.Spending, "bank.spending"}, {book.Holding, "bank.holding"}, {book.Payable, "bank.payable"}, {book.Liability, "bank.liability"}, {book.Receivable, "bank.receivable"}} {
		g := accountGroup{Text: of.text}
		for _, a := range f.Book.Accounts {
			if a.Class == of.class && !a.Retired && !slices.Contains(g.Labels, a.Label) {
				g.Labels = append(g.Labels, a.Label)
			}
		}
		if len(g.Labels) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}
