package statements

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// spareParts is the number of empty parts that are offered for splitting a line.
const spareParts = 2

// waitingData is the data of the page "waiting", which edits or splits one statement line.
type waitingData struct {
	answerPage
	Problem *problem.Problem
	Group   *treasury.InboxGroup
	Line    *model.ImportedLine
	Parts   []model.Answer
}

func (h *Handlers) listWaiting(x *web.Exchange, b bookpage.View) (inbox *treasury.Inbox, err error) {
	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) (err error) {
		inbox, err = bookops.ListInbox.Run(x.Context(), h.Caller(x), t, b.Question())
		return err
	})
	return inbox, err
}

func (h *Handlers) showWaitingLine(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "waiting")
	if err != nil {
		return err
	}
	return h.showWaitingWith(x, &waitingData{answerPage: answerPage{b}})
}

// showWaitingWith shows the line that the path names, or the register if it no longer waits.
func (h *Handlers) showWaitingWith(x *web.Exchange, data *waitingData) error {
	inbox, err := h.listWaiting(x, data.View)
	if err != nil {
		return err
	}
	for i := range inbox.Groups {
		g := &inbox.Groups[i]
		if at := slices.IndexFunc(g.Lines, func(l model.ImportedLine) bool { return l.BankRef == x.PathValue("line") }); at >= 0 {
			data.Group = g
			data.Line = &g.Lines[at]
		}
	}
	l := data.Line
	if l == nil {
		return x.Redirect(data.Path() + "/register")
	}

	if s := l.Suggestion; data.Parts == nil && s != nil && s.IsSplit() { // The file has these parts.
		data.Parts = s.Parts()
	}
	if data.Parts == nil {
		data.Parts = []model.Answer{l.Answer}
		data.Parts[0].Amount = l.Amount
	}
	for range min(spareParts, model.MaxParts-len(data.Parts)) {
		data.Parts = append(data.Parts, model.Answer{What: l.Answer.What, Who: l.Answer.Who, Account: l.Answer.Account})
	}
	return x.ShowPageAs(bookpage.StatusOf(data.Problem), "waiting", data)
}

// ProposalForm returns the address of the form that asks for approval. For new spending, the address
// fills in the amounts, accounts and funds of the refused answer. It leaves out the payee, whose name
// is private.
func (d *waitingData) ProposalForm(p *problem.Problem) string {
	if p == nil || !strings.Contains(p.Message, booker.AskForSameParts) {
		return d.answerPage.ProposalForm(p)
	}

	form := url.Values{"type": {string(book.Payment)}}
	rows := 0
	for _, part := range d.Parts {
		if part.Amount == "" {
			continue
		}
		row := "-" + strconv.Itoa(rows)
		form.Set("amount"+row, strings.TrimPrefix(part.Amount, "-"))
		form.Set("from"+row, d.AccountID(d.Group.Account, d.Group.Asset))
		form.Set("to"+row, d.AccountID(part.Account, d.Group.Asset))
		for _, f := range d.Funds {
			if f.Label == part.Fund {
				form.Set("fund"+row, f.ID.String())
			}
		}
		rows++
	}
	form.Set("rows", strconv.Itoa(rows))
	return "/do/propose-several?" + form.Encode()
}

// partsTyped returns the answers of a form. Further parts count only if they have an amount.
func partsTyped(x *web.Exchange) (parts []model.Answer) {
	field := func(name string, i int) string {
		if all := x.PostForm[name]; i < len(all) {
			return vault.Clean(all[i])
		}
		return ""
	}
	for i := range model.MaxParts {
		if i == 0 || field("amount", i) != "" {
			parts = append(parts, model.Answer{
				What:     field("what", i),
				Who:      field("who", i),
				Account:  field("account", i),
				Fund:     field("fund", i),
				Category: field("category", i),
				Settles:  field("settles", i),
				Amount:   field("amount", i),
			})
		}
	}
	return parts
}

func (h *Handlers) answerWaitingLine(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "waiting")
	if err != nil {
		return err
	}
	data := &waitingData{answerPage: answerPage{b}, Parts: partsTyped(x)}
	if x.PostFormValue("do") == "more" {
		return h.showWaitingWith(x, data)
	}

	answer := data.Parts[0].And(data.Parts[1:]...)
	answer.Seen = model.SeenList(x.PostFormValue("seen"))
	rows := map[string]model.Answer{x.PathValue("line"): answer}
	data.Problem, err = h.Treasuries.Decide(x, b, treasury.Decisions{BookQuestion: b.Question(), Rows: rows})
	if err != nil {
		return err
	}
	if data.Problem != nil {
		return h.showWaitingWith(x, data)
	}
	return x.Redirect(b.Path() + "/register?answered&account=" + url.QueryEscape(x.PostFormValue("register")))
}
