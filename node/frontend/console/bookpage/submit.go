package bookpage

import (
	"context"
	"errors"
	"net/http"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/web"
)

// ImportJob names the job that books a statement.
func ImportJob(id record.ContentID) string { return "statement " + id.String() }

// Decide books answers in a job, and returns its problem if it fails at once.
func (ts *Treasuries) Decide(x *web.Exchange, b View, d treasury.Decisions) (*problem.Problem, error) {
	if ts.Vault.Locked() {
		return nil, vault.ErrLocked
	}
	deriver, err := ts.Deriver()
	if err != nil {
		return nil, err
	}
	d.Deriver = &deriver
	writing, caller := ts.BooksFor(ts.Writer(x)), ts.Caller(x)
	err = ts.StartJob(ImportJob(b.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		var out *treasury.Decided
		err := ts.Vault.Use(func(open *vault.Vault) (err error) {
			out, err = bookops.AnswerInbox.Run(ctx, caller.Showing(p), &treasury.Treasury{Books: writing, Vault: open}, d)
			return err
		})
		if out != nil { // the job outlives the unlocked vault
			out.Groups = nil
			out.Refused = nil
		}
		return out, err
	})
	if err == nil && ts.FailsSoon(x.Context(), ImportJob(b.ID)) {
		return ts.Job(ImportJob(b.ID)).Problem, nil
	}
	return nil, err
}

// StatusOf returns the status of a page that shows a form again, with its problem if it has one.
func StatusOf(p *problem.Problem) int {
	if p != nil {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}

// IsInputError reports whether the user can fix err by changing the form.
func IsInputError(err error) bool {
	if err == nil || errors.Is(err, vault.ErrLocked) || errors.Is(err, vault.ErrNoVault) {
		return false
	}
	return explain.Error(err).Class != problem.ClassFailure || errors.As(err, new(*problem.RefusedError))
}
