package books

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// effects reports whether fields of a request took effect, by their JSON names. Fields that always do
// are left out. TestEveryFieldTakesEffect finds one that is missing.
type effects map[string]bool

// warnIgnored warns of each field that is set in a request but had no effect. The request is not
// refused, because released programs send such fields with records that are right.
func (e effects) warnIgnored(plan *BookActed, request any) {
	for field, value := range reflect.Indirect(reflect.ValueOf(request)).Fields() {
		if value.IsZero() || value.Kind() == reflect.Slice && value.Len() == 0 {
			continue
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous {
			e.warnIgnored(plan, value.Interface())
		} else if took, listed := e[name]; listed && !took {
			plan.Warnings = append(plan.Warnings, name+" was ignored, because it does not apply to this entry")
		}
	}
}

// noEffect lists fields that had no effect, separated by spaces.
func noEffect(names string) effects {
	e := effects{}
	for name := range strings.FieldsSeq(names) {
		e[name] = false
	}
	return e
}

// Fields that requests ignore in any book.
var (
	ignoredByCreate = noEffect("book")
	ignoredByCancel = noEffect("date amount from to fund category purpose")
)

// compareWithRequest warns of the fields of an act that its record's body does not reflect.
func (v *bookView) compareWithRequest(plan *BookActed, a *BookAct, body any) {
	if a.prepared != nil {
		return
	}
	switch b := body.(type) {
	case *book.Transaction:
		v.transactionEffects(a.Post, b).warnIgnored(plan, a.Post)
	case *book.Proposal:
		if a.Continue != nil {
			noEffect("title trustees approver above").warnIgnored(plan, a.Continue)
		} else {
			v.transactionEffects(a.Propose, &book.Transaction{Type: b.Type, Moves: b.Moves, Target: b.Target}).warnIgnored(plan, a.Propose)
		}
	case *book.Promise:
		n, pledge := cmp.Or(a.Pledge, a.Commit), a.Pledge != nil
		effects{"account": !pledge, "asset": n.Asset == string(b.Asset), "donor": pledge, "commits": pledge}.warnIgnored(plan, n)
	case *book.Rename: // an account for other income cannot become one for gifts
		effects{"income": b.Income != "" || v.Earns(b.Of) == ""}.warnIgnored(plan, a.Rename)
	case *book.Plan:
		n := a.Plan
		effects{"since": n.Since == b.Since.String(), "until": n.Until == b.Until.String(), "category": b.Account == nil}.warnIgnored(plan, n)
	case *book.Template:
		if n := a.Template; n.Drop {
			noEffect("entry type parts category purpose recipient").warnIgnored(plan, n)
		} else {
			effects{"type": n.Type == string(b.Type), "parts": n.Entry == ""}.warnIgnored(plan, n)
		}
	case *book.BroughtForward:
		noEffect("compared_by trustees needed yours joined differences awaited approved changes earlier incomplete").warnIgnored(plan, a.Forward)
	}
}

func (v *bookView) transactionEffects(n *NewTransaction, t *book.Transaction) effects {
	moves := v.movesOf(&book.Proposal{Type: t.Type, Moves: t.Moves, Target: t.Target})
	anyMove := func(fits func(book.Move) bool) bool { return slices.ContainsFunc(moves, fits) }
	hasAmount := func(m book.Move, text string) bool {
		units, err := v.asset(m.From).Units(text)
		return err == nil && units == m.Units
	}
	isHolder := func(account record.ContentID) bool { return !strings.EqualFold(v.Label(account), ResourcePool) }
	target, found := v.Find(n.Target)
	return effects{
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
		"source":   t.Source != nil,
		"settles":  t.Settles != nil,
		"donor":    t.Donor != "",
		"earned":   anyMove(func(m book.Move) bool { return v.Earns(m.From) != "" }),
		"debt":     n.Proposal == "" && n.Type == "",
		"parts":    n.Proposal == "",
		"template": n.Proposal == "",
		"holder": anyMove(func(m book.Move) bool {
			return n.Holder == HolderGives && isHolder(m.From) || n.Holder == HolderGets && isHolder(m.To)
		}),
	}
}
