package statements

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// registerData is the data of the page "register".
type registerData struct {
	answerPage
	*treasury.Register
	Tiles   *bookpage.AccountTiles
	Locked  bool      // names and waiting lines are hidden
	Job     *site.Job // one that is running, or the answer that has just been given
	Problem *problem.Problem
	Agreed  *treasury.Comparison // a reconciliation that only needs confirming, or nil

	typed url.Values // the form, if it is shown again
}

// Busy reports whether an import or an answer is still being written.
func (d *registerData) Busy() bool { return d.Job != nil && !d.Job.Over }

// Decided returns the result of the last answer, or nil.
func (d *registerData) Decided() *treasury.Decided {
	if d.Job == nil {
		return nil
	}
	decided, _ := d.Job.Made.(*treasury.Decided)
	return decided
}

// Imported returns the result of the import that led to this page, or nil.
func (d *registerData) Imported() *treasury.ImportedStatement {
	if d.Job == nil {
		return nil
	}
	imported, _ := d.Job.Made.(*treasury.ImportedStatement)
	return imported
}

// OtherImported returns the other accounts that have had a statement imported.
func (d *registerData) OtherImported() []books.BookAccount {
	return slices.DeleteFunc(slices.Clone(d.Accounts), func(a books.BookAccount) bool {
		return a.ID == d.Account.ID || !bookpage.HasRegister(a) || !slices.Contains(d.Checked.Backlog.Imported, a.ID.String())
	})
}

// Link returns the path of the account's register.
func (d *registerData) Link() string { return d.Path() + "/register?account=" + d.Account.ID.String() }

// Suggested returns the number of waiting lines that have a suggestion.
func (d *registerData) Suggested() (n int) {
	for _, row := range d.Waiting {
		if row.Suggestion != nil {
			n++
		}
	}
	return n
}

// Answerable reports whether this page has a waiting line.
func (d *registerData) Answerable() bool {
	return slices.ContainsFunc(d.Rows, func(r treasury.RegisterRow) bool { return r.Waiting != nil && !r.Waiting.Passive })
}

// Older returns the first row of the page before.
func (d *registerData) Older() int { return max(0, d.From-treasury.RegisterPage) }

// Newer returns the first row of the next page, or 0 if there is none.
func (d *registerData) Newer() int {
	if next := d.From + len(d.Rows); next < d.Total {
		return next
	}
	return 0
}

// Counterpart returns what an entry shows as its category.
func (d *registerData) Counterpart(e *reveal.Entry) string {
	var others []string
	for _, m := range e.Moves {
		others = append(others, m.From, m.To)
	}
	others = slices.DeleteFunc(others, func(label string) bool { return label == d.Account.Label })
	return cmp.Or(e.Category, strings.Join(slices.Compact(others), ", "))
}

// readRegister reads the page of a register that the request names.
func (h *Handlers) readRegister(x *web.Exchange, b bookpage.View, withNames bool) (r *treasury.Register, err error) {
	q := treasury.RegisterQuestion{BookQuestion: b.Question()}
	if id := x.FormValue("account"); id != "" && q.Account.UnmarshalText([]byte(id)) != nil {
		return nil, web.ErrNoPage
	}
	if from, err := strconv.Atoi(x.FormValue("from")); err == nil {
		q.From = &from
	}

	read := func(t *treasury.Treasury) (err error) {
		r, err = t.ReadRegister(x.Context(), q)
		return err
	}
	if withNames {
		err = h.Treasuries.WithNames(x, read)
	} else {
		err = h.Treasuries.With(x, nil, read)
	}
	return r, err
}

func (h *Handlers) showRegister(x *web.Exchange) error {
	return h.showRegisterWith(x, new(registerData), x.URL.Query().Has("answered"))
}

// showRegisterWith completes and shows the page. If answered is set, it has the last job's result.
func (h *Handlers) showRegisterWith(x *web.Exchange, data *registerData, answered bool) (err error) {
	if data.View, err = h.Treasuries.LoadWithTabs(x, "register"); err != nil {
		return err
	}
	status := bookpage.StatusOf(data.Problem)
	if job := h.Job(bookpage.ImportJob(data.ID)); job != nil && (answered || !job.Over) {
		data.Job = job
		data.Problem = cmp.Or(data.Problem, job.Problem)
	}
	data.Locked = data.Own && h.Treasuries.NamesLocked()

	if data.Register, err = h.readRegister(x, data.View, data.Own && !data.Busy()); err != nil {
		return err
	}
	if answered && data.Own && !data.Locked && !data.Busy() && len(data.Waiting) == 0 {
		if err := h.proposeReconciliation(x, data); err != nil {
			return err
		}
	}
	data.Tiles = data.AccountTiles()
	data.Tiles.Current = data.Account.ID
	data.Tiles.Waiting = data.WaitingIn
	return x.ShowPageAs(status, "register", data)
}

// proposeReconciliation offers the account's next imported balance, if the book agrees with it.
func (h *Handlers) proposeReconciliation(x *web.Exchange, data *registerData) error {
	return h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		c, err := t.Compare(x.Context(), treasury.Reconciling{BookQuestion: data.Question(), Account: data.Account.ID})
		if err == nil && c.Imported && c.Difference() == 0 && c.FirstGap == nil {
			data.Agreed = c
		}
		return err
	})
}
