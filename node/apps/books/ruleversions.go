package books

import (
	"fmt"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// refuseOwed rejects a liability or receivable account in a book whose rules predate them.
func (v *bookView) refuseOwed(class book.Class) error {
	if (class != book.Liability && class != book.Receivable) || v.Definition().RulesOf() >= book.OwedRulesVersion {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "older-rules", "upgrade the book first", "the book %q is counted by older rules, which have no accounts of class %s", v.Title, class).
		Try(problem.UpgradeBook, v.Short())
}

// upgraded returns the successor that the same writer created by upgrading this book, or nil if
// there is none.
func (v *bookView) upgraded() *bookView {
	for _, id := range v.Successors() {
		if heir, err := v.other(id.String()); err == nil && heir.Writer == v.Writer {
			return heir
		}
	}
	return nil
}

// upgrade builds a successor that differs from this book only in using the newest rules.
func (v *bookView) upgrade(plan *BookActed) (any, error) {
	old := v.Definition()
	if old.RulesOf() >= book.OwedRulesVersion {
		return nil, problem.Refuse(problem.ClassFailure, "already", "", "the book %q is counted by the newest rules already", v.Title)
	}
	id := v.BookName.ID
	d := &book.Definition{
		Writer:   old.Writer,
		Title:    old.Title,
		Trustees: old.Trustees,
		Approver: old.Approver,
		Above:    old.Above,
		Renews:   &id,
		Rules:    book.OwedRulesVersion,
	}
	waiting := 0
	for _, p := range v.Proposals() {
		if !p.Used {
			waiting++
		}
	}
	if waiting > 0 {
		plan.Warnings = append(plan.Warnings, problem.Plural(waiting, "proposal", "proposals")+" that nobody booked yet will have to be made again")
	}
	plan.What = fmt.Sprintf("the book %q goes on with everything that is in it, by newer rules and under a new ID", v.Title)
	return d, nil
}
