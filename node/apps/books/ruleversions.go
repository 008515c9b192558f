package books

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// newestRules sets the newest rules on a new book if its cosigners, trustees and approver all
// support them. Otherwise it returns what must happen first. A node cannot evaluate a book whose
// rules it does not know.
func (k *Local) newestRules(d *book.Definition) (why string) {
	genesis := k.reader.Genesis()
	parties := slices.Concat(genesis.Cosigners, d.Trustees)
	if d.Approver != (ledger.Origin{}) {
		parties = append(parties, d.Approver)
	}
	older, unknown := k.counts.Behind(d.Writer, parties...)
	if len(older)+len(unknown) == 0 {
		d.Rules = book.OwedRulesVersion
		return ""
	}
	var all []string
	if len(older) > 0 {
		all = append(all, "pyvnode has to be upgraded at "+genesis.Parties.List(older))
	}
	if len(unknown) > 0 {
		all = append(all, "this node has to be connected to "+genesis.Parties.List(unknown))
	}
	return strings.Join(all, ", and ")
}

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
	d := &book.Definition{Writer: old.Writer, Title: old.Title, Trustees: old.Trustees, Approver: old.Approver, Above: old.Above, Renews: &id}
	if why := v.newest(d); why != "" {
		return nil, problem.Refuse(problem.ClassFailure, "older-nodes", why, "some nodes do not support the newest rules")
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
