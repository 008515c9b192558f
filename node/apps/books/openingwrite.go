package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// openingRecords are the records that carry out an [openingPlan].
type openingRecords struct {
	first            []BookAct // the notes, and the equity account if it is missing
	parts, proposals []BookAct // see [bookView.withProposals]
}

// records builds the plan's records. The change is nil if no entry changes.
func (p *openingPlan) records(change *OpeningCorrection) (w openingRecords, err error) {
	if change != nil && change.Obstacle != "" {
		return w, problem.Refuse(problem.ClassBad, "usage", "", "%s", change.Text)
	}
	if change == nil && len(p.notes) == 0 {
		return w, nil
	}

	if p.entrySuffices() {
		p.notes = nil
	}
	p.keepFacts()
	for _, note := range p.notes {
		w.first = append(w.first, BookAct{prepared: &preparedBody{body: note}})
	}
	if change == nil {
		return w, nil
	}

	equity, ok := p.equity()
	if !ok {
		account := &book.Account{Label: OpeningAccount, Class: book.Equity, Asset: change.Asset}
		act := BookAct{prepared: &preparedBody{body: account}}
		if err := act.ensureHeader(); err != nil { // the account's ID depends on its header
			return w, err
		}
		event, _, err := act.buildRecord(p.v.BookName.ID, account, "")
		if err != nil {
			return w, err
		}
		equity = event.Content
		w.first = append(w.first, act)
	}
	w.parts, w.proposals = p.v.withProposals(nil, p.transactions(equity), nil)
	return w, nil
}

// entrySuffices reports whether a fund's first opening entry will have exactly the date and amount of
// the stated balance. No note is written then, so that amending the entry later also corrects the
// stated balance.
func (p *openingPlan) entrySuffices() bool {
	if !p.opensFund || p.stated.Units == 0 {
		return false
	}
	if takesRestOfStatement := p.Total.Date != 0 && p.stated.Fund == p.Rest; takesRestOfStatement {
		return false
	}
	return slices.ContainsFunc(p.wanted, func(w report.WantedOpening) bool {
		return w.Of.Fund == p.stated.Fund && w.Date == p.stated.Date && w.Units == p.stated.Units
	})
}

// keepFacts adds a note for each stated balance that is only inferred from opening entries, if
// changing those entries would lose it.
func (p *openingPlan) keepFacts() {
	if p.Total.Date != 0 && !p.Total.Noted {
		p.note(p.Rest, p.Total, true)
	}
	for _, w := range p.wanted {
		f := w.Of
		onlyInferred := f.Fact.Date != 0 && !f.Fact.Noted
		mayBeLost := w.Changes() || f.Fact.Date != f.Date
		if onlyInferred && mayBeLost {
			p.note(f.Fund, f.Fact, false)
		}
	}
}

// equity returns the account that opening balances come from.
func (p *openingPlan) equity() (id record.ContentID, ok bool) {
	all := p.v.accounts(p.v.asset(p.Account), book.Equity)
	if len(all) == 0 {
		return id, false
	}
	usual := slices.IndexFunc(all, func(id record.ContentID) bool { return p.v.Label(id) == OpeningAccount })
	return all[max(0, usual)], true
}

// transactions returns the reversals of the opening entries that change, and the entries that replace
// them. Those that add money come first, so that the account is not overdrawn in between.
func (p *openingPlan) transactions(equity record.ContentID) (all []*book.Transaction) {
	v := p.v
	kept := map[int][]book.Move{} // by reversed entry: its moves for other funds and accounts
	for _, w := range p.wanted {
		if !w.Changes() {
			continue
		}
		isOwn := func(m book.Move) bool { return m.Fund == w.Of.Fund && (m.From == p.Account || m.To == p.Account) }
		for _, i := range w.Of.Entries {
			if _, seen := kept[i]; !seen {
				kept[i] = slices.Clone(v.Body(i).Moves)
			}
			kept[i] = slices.DeleteFunc(kept[i], isOwn)
		}
		if w.Units != 0 {
			all = append(all, p.entryFor(w, equity))
		}
	}

	for _, i := range slices.Sorted(maps.Keys(kept)) {
		of := v.Transaction(i)
		if len(kept[i]) > 0 {
			rest := v.nextVersion(&of)
			rest.Moves = kept[i]
			all = append(all, rest)
		}
		all = append(all, v.reversalOf(&of, ""))
	}

	takesOut := func(t *book.Transaction) int {
		moves := v.movesOf(&book.Proposal{Type: t.Type, Moves: t.Moves, Target: t.Target})
		if slices.ContainsFunc(moves, func(m book.Move) bool { return m.From == p.Account }) {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *book.Transaction) int { return takesOut(a) - takesOut(b) })

	number := v.Transactions()
	for _, t := range all {
		if t.Ref == "" {
			t.Ref, number = v.nextRef(number)
		}
	}
	return all
}

// entryFor returns a fund's new opening entry. It has a reference only if it replaces an entry.
func (p *openingPlan) entryFor(w report.WantedOpening, equity record.ContentID) *book.Transaction {
	t := &book.Transaction{Type: book.Opening}
	if entries := w.Of.Entries; entries != nil && len(p.v.Body(entries[0]).Moves) == 1 {
		t = p.v.nextVersion(new(p.v.Transaction(entries[0])))
		if equity = t.Moves[0].From; equity == p.Account {
			equity = t.Moves[0].To
		}
	}

	t.Date = w.Date
	t.Moves = []book.Move{{From: equity, To: p.Account, Fund: w.Of.Fund, Units: w.Units}}
	if w.Units < 0 {
		t.Moves[0] = book.Move{From: p.Account, To: equity, Fund: w.Of.Fund, Units: -w.Units}
	}
	return t
}

// writeOpening writes the records in w as one batch. If any of the corrections needs an approval, the
// batch has the notes and the necessary proposals, and none of the corrections.
//
// Only the last record gets the request's header, which thus marks the request as finished. The other
// headers must not be derived from it: a retry of an interrupted request plans different records,
// which would be dropped as duplicates.
func (k *Local) writeOpening(ctx context.Context, a *BookAct, w openingRecords, out *BookActed, p problem.Progress) error {
	if len(w.first)+len(w.parts) == 0 {
		return nil
	}
	tried, err := k.actBatch(ctx, &BookAct{Book: a.Book, DryRun: true, Batch: slices.Concat(w.first, w.parts)}, nil)
	if err != nil {
		return err
	}
	acts, action, err := partsOrProposals(tried.Batch[len(w.first):], w.parts, w.proposals)
	if err != nil {
		return err
	}

	batch := slices.Concat(w.first, acts)
	batch[len(batch)-1].Header = a.Header
	done, err := k.actBatch(ctx, &BookAct{Book: a.Book, Batch: batch}, p)
	if err != nil {
		return err
	}

	for _, one := range done.Batch {
		out.ID = one.ID
		out.Put = cmp.Or(one.Put, out.Put)
	}
	out.Balances = NetChanges(done.Batch)
	switch {
	case len(acts) == 0:
	case action == book.ActionPropose:
		out.Action = action
		out.What += ". That needs an approval, and is proposed; confirm it again once it is approved"
	default:
		out.Action = action
		out.What = strings.Replace(out.What, " should open with ", " now opens with ", 1)
	}
	return nil
}
