package books

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"pyvnode/node/books/treasury"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

const (
	groupsShown = 30
	spareParts  = 2 // empty rows for splitting a line
)

// waitingData is the data of the page "waiting": the statement lines that need an answer.
type waitingData struct {
	bookData
	Inbox   *treasury.Inbox // nil while the vault is locked or a job runs
	Job     *site.Job
	Problem *problem.Problem

	// These are set if one line is being answered.
	Group *treasury.InboxGroup
	Line  *treasury.ImportedLine
	Parts []treasury.Answer
}

// shownGroup is a group with the lines that the page lists.
type shownGroup struct {
	*treasury.InboxGroup
	Shown []treasury.ImportedLine
	More  int
}

// Largest returns the line that most deserves a look while the group's list is folded.
func (g shownGroup) Largest() treasury.ImportedLine {
	return slices.MaxFunc(g.Lines, func(a, b treasury.ImportedLine) int {
		return cmp.Compare(max(a.Units, -a.Units), max(b.Units, -b.Units))
	})
}

// Groups returns the groups that the page lists.
func (d *waitingData) Groups() (groups []shownGroup) {
	for i := range min(len(d.Inbox.Groups), groupsShown) {
		g := &d.Inbox.Groups[i]
		n := min(len(g.Lines), linesShown)
		groups = append(groups, shownGroup{g, g.Lines[:n], len(g.Lines) - n})
	}
	return groups
}

// Decided returns the result of the last answer, or nil.
func (d *waitingData) Decided() *treasury.Decided {
	if d.Job == nil {
		return nil
	}
	decided, _ := d.Job.Made.(*treasury.Decided)
	return decided
}

// ownBook is like bookOf, for the pages that only the book's writer has.
func (h *Handlers) ownBook(x *web.Exchange, page string) (bookData, error) {
	b, err := h.bookOf(x, page)
	if err == nil && !b.Own {
		err = web.ErrNoPage
	}
	return b, err
}

func (h *Handlers) listWaiting(x *web.Exchange, b bookData) (inbox *treasury.Inbox, err error) {
	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) (err error) {
		inbox, err = operations.ListInbox.Run(x.Context(), h.Caller(x), t, b.question())
		return err
	})
	return inbox, err
}

func (h *Handlers) showWaiting(x *web.Exchange) error {
	b, err := h.ownBook(x, "waiting")
	if err != nil {
		return err
	}
	data := &waitingData{bookData: b}
	if job := h.Job(importing(b.ID)); job != nil && (!job.Over || x.URL.Query().Has("answered")) {
		data.Job = job
		data.Problem = job.Problem
	}
	return h.showWaitingWith(x, data, x.URL.Query().Get("line"))
}

// showWaitingWith shows the line with a reference, or all groups if that line does not wait.
func (h *Handlers) showWaitingWith(x *web.Exchange, data *waitingData, ref string) (err error) {
	if h.Vault.Locked() || data.Job != nil && !data.Job.Over {
		return x.ShowPage("waiting", data)
	}
	if data.Inbox, err = h.listWaiting(x, data.bookData); err != nil {
		return err
	}
	for i := range data.Inbox.Groups {
		g := &data.Inbox.Groups[i]
		if at := slices.IndexFunc(g.Lines, func(l treasury.ImportedLine) bool { return l.BankRef() == ref }); at >= 0 {
			data.Group = g
			data.Line = &g.Lines[at]
		}
	}

	if l := data.Line; l != nil {
		if data.Parts == nil {
			data.Parts = l.Parts
		}
		if data.Parts == nil {
			data.Parts = []treasury.Answer{l.Answer}
			data.Parts[0].Amount = l.Amount
		}
		for range min(spareParts, treasury.MaxParts-len(data.Parts)) {
			data.Parts = append(data.Parts, treasury.Answer{What: l.Answer.What, Who: l.Answer.Who, Account: l.Answer.Account})
		}
	}
	if data.Problem != nil && x.Method == http.MethodPost {
		return x.ShowPageAs(http.StatusUnprocessableEntity, "waiting", data)
	}
	return x.ShowPage("waiting", data)
}

// partsTyped returns the answers of a form. Further parts count only if they have an amount.
func partsTyped(x *web.Exchange) (parts []treasury.Answer) {
	field := func(name string, i int) string {
		if all := x.PostForm[name]; i < len(all) {
			return vault.Clean(all[i])
		}
		return ""
	}
	for i := range treasury.MaxParts {
		if i == 0 || field("amount", i) != "" {
			parts = append(parts, treasury.Answer{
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

// answerWaiting handles the buttons of a group or a single line.
func (h *Handlers) answerWaiting(x *web.Exchange) error {
	b, err := h.ownBook(x, "waiting")
	if err != nil {
		return err
	}
	group, single := x.PostFormValue("group"), x.PostFormValue("single")
	data := &waitingData{bookData: b, Parts: partsTyped(x)}
	d := treasury.Decisions{BookQuestion: b.question(), Only: x.PostForm["line"]}
	if len(d.Only) == 0 {
		data.Problem = explain.Error(web.BadRequest("tick the lines that your answer is for", "no line is ticked"))
		return h.showWaitingWith(x, data, "")
	}
	if len(d.Only) == linesShown { // all are ticked, which includes those that are not listed
		d.Only = nil
	}

	switch x.PostFormValue("do") {
	case "more":
		return h.showWaitingWith(x, data, single)
	case "always":
		return h.draftRule(x, b, group, data.Parts[0], d.Only)
	case "reject":
		d.Reject = []string{group}
	default:
		d.Accept = []string{group}
		d.Change = data.Parts[0].And(data.Parts[1:]...)
	}
	if data.Problem, err = h.decide(x, b, d); err != nil {
		return err
	}
	if data.Problem != nil && single != "" {
		return h.showWaitingWith(x, data, single)
	}
	return x.Redirect(b.Path() + "/import/inbox?answered")
}

// decide books answers in a job, and returns its problem if it fails at once.
func (h *Handlers) decide(x *web.Exchange, b bookData, d treasury.Decisions) (*problem.Problem, error) {
	if h.Vault.Locked() {
		return nil, vault.ErrLocked
	}
	deriver, err := h.Deriver()
	if err != nil {
		return nil, err
	}
	d.Deriver = &deriver
	writing, caller := h.BooksFor(h.Writer(x)), h.Caller(x)
	err = h.StartJob(importing(b.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		var out *treasury.Decided
		err := h.Vault.Use(func(open *vault.Vault) (err error) {
			out, err = operations.AnswerInbox.Run(ctx, caller.Showing(p), &treasury.Treasury{Books: writing, Vault: open}, d)
			return err
		})
		if out != nil { // the job outlives the unlocked vault
			out.Groups = nil
			out.Refused = nil
		}
		return out, err
	})
	if err == nil && h.FailsSoon(x.Context(), importing(b.ID)) {
		return h.Job(importing(b.ID)).Problem, nil
	}
	return nil, err
}
