package books

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem/ignored"
)

// Fields that requests ignore in any book.
var (
	ignoredByCreate = ignored.Fields("book")
	ignoredByCancel = ignored.Fields("date", "amount", "from", "to", "fund", "category", "purpose", "recipient", "commits")
	// ignoredWithoutMove is for a correction that moves no entry to another fund.
	ignoredWithoutMove = ignored.Fields("fees")
)

// ignoredFields warns of the fields of an act that its record's body does not reflect.
// TestEveryFieldTakesEffect finds a field that is missing here.
func (v *bookView) ignoredFields(a *BookAct, body any) (warnings []string) {
	if a.prepared != nil {
		return nil
	}
	switch b := body.(type) {
	case *book.Transaction:
		return v.transactionEffects(a.Post, b).Warnings(a.Post)
	case *book.Proposal:
		if a.Continue != nil {
			return ignored.Fields("title", "trustees", "approver", "above").Warnings(a.Continue)
		}
		effects := v.transactionEffects(a.Propose, &book.Transaction{Type: b.Type, Moves: b.Moves, Target: b.Target, Settles: b.Settles, Date: b.Date})
		if n := a.Propose; n.Promise != "" && n.Type+n.Debt+n.Proposal == "" { // the promise has supplied the omitted fields
			effects["promise"] = true
			warnings = []string{"the proposal does not name the money set aside. Once it is approved, choose that money again when you book the payment"}
		}
		return append(warnings, effects.Warnings(a.Propose)...)
	case *book.Promise:
		n, pledge := cmp.Or(a.Pledge, a.Commit), a.Pledge != nil
		return ignored.Effects{"account": !pledge, "asset": n.Asset == string(b.Asset), "donor": pledge, "commits": pledge}.Warnings(n)
	case *book.Rename: // an account for other income cannot become one for gifts
		return ignored.Effects{"income": b.Income != "" || v.Earns(b.Of) == ""}.Warnings(a.Rename)
	case *book.Plan:
		n := a.Plan
		return ignored.Effects{"since": n.Since == b.Since.String(), "until": n.Until == b.Until.String(), "category": b.Account == nil}.Warnings(n)
	case *book.Template:
		n := a.Template
		if n.Drop {
			return ignored.Fields("entry", "type", "parts", "category", "purpose", "recipient").Warnings(n)
		}
		return ignored.Effects{"type": n.Type == string(b.Type), "parts": n.Entry == ""}.Warnings(n)
	case *book.BroughtForward:
		return ignored.Fields("compared_by", "trustees", "needed", "yours", "joined", "differences", "awaited", "approved", "changes", "earlier", "incomplete").Warnings(a.Forward)
	}
	return nil
}

func (v *bookView) transactionEffects(n *NewTransaction, t *book.Transaction) ignored.Effects {
	moves := v.movesOf(&book.Proposal{Type: t.Type, Moves: t.Moves, Target: t.Target})
	anyMove := func(fits func(book.Move) bool) bool { return slices.ContainsFunc(moves, fits) }
	hasAmount := func(m book.Move, text string) bool {
		units, err := v.asset(m.From).Units(text)
		return err == nil && units == m.Units
	}
	isHolder := func(account record.ContentID) bool { return !strings.EqualFold(v.Label(account), ResourcePool) }
	hasHolder := func(m book.Move) bool {
		switch n.Holder {
		case HolderGives:
			return isHolder(m.From)
		case HolderGets:
			return isHolder(m.To)
		}
		return false
	}
	target, found := v.Find(n.Target)
	return ignored.Effects{
		"ref":      t.Ref != "",
		"date":     t.Date != 0,
		"amount":   n.Amount != "" && anyMove(func(m book.Move) bool { return hasAmount(m, n.Amount) }),
		"units":    anyMove(func(m book.Move) bool { return m.Units == n.Units }),
		"from":     anyMove(func(m book.Move) bool { return v.isNamed(m.From, n.From) }),
		"to":       anyMove(func(m book.Move) bool { return v.isNamed(m.To, n.To) }),
		"fund":     anyMove(func(m book.Move) bool { return v.isNamed(m.Fund, n.Fund) }),
		"to_fund":  t.Type == book.FundChange,
		"gets":     t.Type == book.Exchange && hasAmount(moves[1], n.Gets),
		"target":   found && t.Target != nil && *t.Target == v.Transaction(target).ID,
		"promise":  t.Promise != nil,
		"pays":     t.Pays != nil,
		"source":   t.Source != nil || t.Adopts != nil,
		"settles":  t.Settles != nil,
		"donor":    t.Donor != "",
		"earned":   anyMove(func(m book.Move) bool { return v.Earns(m.From) != "" }),
		"debt":     n.Proposal == "" && n.Type == "",
		"parts":    n.Proposal == "",
		"template": n.Proposal == "",
		"holder":   anyMove(hasHolder),
	}
}

// IgnoredByExport warns of the options that an export's format does not use.
func IgnoredByExport(q *ExportQuestion) []string {
	grants := q.As == AsGrants || q.As == AsGrantsCSV
	dated := grants || q.As == AsTable
	return ignored.Effects{"since": dated, "until": dated, "category": grants, "prefix": grants, "organisation": grants}.Warnings(q)
}
