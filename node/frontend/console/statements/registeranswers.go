package statements

import (
	"cmp"
	"net/url"
	"slices"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// answerRegister books the completed rows of a page, or the lines that one of its buttons answers.
func (h *Handlers) answerRegister(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "register")
	if err != nil {
		return err
	}
	if h.Vault.Locked() {
		return vault.ErrLocked
	}
	data := new(registerData)
	rows, err := h.typedRows(x, b)
	data.typed = x.PostForm
	if bookpage.IsInputError(err) {
		data.Problem = explain.Error(err)
		return h.showRegisterWith(x, data, false)
	}
	if err != nil {
		return err
	}

	hasOtherEdits := slices.ContainsFunc(x.PostForm["line"], func(ref string) bool {
		_, answered := rows[ref]
		return !answered && isEdited(x.PostForm, ref)
	})
	if data.Problem, err = h.Treasuries.Decide(x, b, treasury.Decisions{BookQuestion: b.Question(), Rows: rows}); err != nil {
		return err
	}
	if data.Problem != nil || hasOtherEdits { // a redirect would lose what was typed
		return h.showRegisterWith(x, data, true)
	}
	return x.Redirect(b.Path() + "/register?answered&account=" + url.QueryEscape(x.FormValue("account")))
}

// typedRows returns the answers of the button that was pressed, by reference.
func (h *Handlers) typedRows(x *web.Exchange, b bookpage.View) (map[string]model.Answer, error) {
	accept, none := x.PostFormValue("accept"), x.PostFormValue("none")
	target := cmp.Or(accept, none, x.PostFormValue("answer"))
	chosen, err := h.chosenRows(x, b, target)
	if err != nil {
		return nil, err
	}

	rows := map[string]model.Answer{}
	for ref, row := range chosen {
		if none != "" {
			row.Picks = model.None
		}
		if accept == "" && !row.decides() {
			continue
		}
		a := row.answer(row.seen)
		a.Accept = accept != ""
		rows[ref] = a
	}
	if len(rows) == 0 {
		return nil, problem.Refuse(problem.ClassBad, "usage", "choose a category, or what the line settles", "no line is complete yet")
	}
	return rows, nil
}

// chosenRow is a line that a button answers.
type chosenRow struct {
	rowValues
	seen model.SeenList
}

// chosenRows returns the lines that a button answers, by reference. target is a line's reference, a set's ID
// or [ticked]. If it is empty, they are the edited lines.
func (h *Handlers) chosenRows(x *web.Exchange, b bookpage.View, target string) (map[string]chosenRow, error) {
	form := x.PostForm
	onPage := func(ref string) chosenRow {
		return chosenRow{typedValues(form, ref), model.SeenList(form.Get("seen-" + ref))}
	}

	rows := map[string]chosenRow{}
	switch {
	case target == "":
		for _, ref := range form["line"] {
			if isEdited(form, ref) {
				rows[ref] = onPage(ref)
			}
		}
		return rows, nil
	case slices.Contains(form["line"], target):
		rows[target] = onPage(target)
		return rows, nil
	case target == ticked:
		if len(form["tick"]) == 0 {
			return nil, problem.Refuse(problem.ClassBad, "usage", "tick the lines that get this answer", "no line is ticked")
		}
		for _, ref := range form["tick"] {
			rows[ref] = onPage(ref)
		}
	default:
		set, err := h.findSet(x, b, target)
		if err != nil {
			return nil, err
		}
		for i := range set.Lines {
			l := &set.Lines[i]
			rows[l.BankRef] = chosenRow{shownValues(l.Answer), l.Seen()}
			if isEdited(form, l.BankRef) {
				rows[l.BankRef] = onPage(l.BankRef)
			}
		}
	}

	common := typedValues(form, target)
	for ref, row := range rows {
		row.rowValues = row.with(common, isEdited(form, ref))
		rows[ref] = row
	}
	return rows, nil
}

// findSet returns the register's set with an ID, unless its lines have changed since it was shown.
func (h *Handlers) findSet(x *web.Exchange, b bookpage.View, id string) (*treasury.InboxGroup, error) {
	r, err := h.readRegister(x, b, true)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(r.Sets, func(set *treasury.InboxGroup) bool { return set.ID == id })
	if at < 0 {
		return nil, problem.Refuse(problem.ClassBad, "inbox-changed", "look at them again", "these lines have changed; nothing was written")
	}
	return r.Sets[at], nil
}
