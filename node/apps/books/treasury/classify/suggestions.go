package classify

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// suggest returns an answer that a person can accept for a waiting line, or nil.
func (c *Classifier) suggest(l *model.Line, d *Decision) *model.Suggestion {
	if d.Doubt == model.DoubtFollows {
		return nil
	}
	if stopping := d.stopping(); len(stopping) > 0 {
		if len(stopping) > 1 {
			return nil
		}
		return c.suggestCandidate(l, d, stopping[0])
	}
	if len(d.Candidates) == 1 && d.Candidates[0].Kind == model.MayBeRefunded {
		if s := c.suggestCandidate(l, d, &d.Candidates[0]); s != nil {
			return s
		}
	}

	s := cmp.Or(c.suggestParts(l), c.history.suggest(c.View, l), d.hint)
	if s == nil {
		s = c.suggestFund(l, d.Shown)
	}
	if s == nil || !addsTo(s.Answer, d.Shown) {
		return nil
	}
	return s
}

// addsTo reports whether a suggestion fills a cell that facts and rules have left empty, and contradicts none.
func addsTo(suggested, shown model.Answer) bool {
	isOtherKind := shown.What != "" && shown.What != suggested.What
	return !isOtherKind && shown.Filled(suggested).Mark() != shown.Mark()
}

// suggestCandidate suggests a line's only candidate, if more than the amount connects the two.
func (c *Classifier) suggestCandidate(l *model.Line, d *Decision, one *model.Candidate) *model.Suggestion {
	isGuessed := one.Debt != nil && one.Debt.Guessed
	if !one.SameAmount || isGuessed || (one.Fund != "" && c.namesOtherFund(l, one.Fund)) {
		return nil
	}

	var why string
	switch {
	case one.Quoted:
		why = "the line has its amount, and quotes its reference"
	case one.SameName && one.Kind == model.MayBeEntry && c.hasNearerLine(l, one.Entry):
		return nil
	case one.SameName:
		why = "it has the line's amount and name"
	case one.Kind == model.MayBeEntry && c.looksLikeOtherEnd(l, d, one.Entry):
		why = "the line looks like the other end of this transfer"
	default:
		return nil
	}
	return &model.Suggestion{Answer: model.Answer{Settles: one.Ref}, Why: why}
}

// likeness is equal for the lines of a standing order.
type likeness struct {
	units int64
	name  string
}

// hasNearerLine reports whether a line with the same amount and name is nearer to an entry than l is.
func (c *Classifier) hasNearerLine(l *model.Line, e *model.Entry) bool {
	if c.days == nil {
		c.days = map[likeness][]book.Date{}
		lines := slices.Clone(c.Lines)
		SortLines(lines)
		for _, one := range lines {
			if one.Matched == nil && one.LeftOut == "" && c.Account.ByKey[one.Ref] == nil {
				key := likeness{one.Units, one.Subject()}
				c.days[key] = append(c.days[key], one.Date)
			}
		}
	}

	days := c.days[likeness{l.Units, l.Subject()}]
	at, _ := slices.BinarySearch(days, e.Date)
	return slices.ContainsFunc(days[max(at-1, 0):min(at+1, len(days))], func(day book.Date) bool {
		return bankfeed.DaysBetween(day, e.Date) < bankfeed.DaysBetween(l.Date, e.Date)
	})
}

// looksLikeOtherEnd reports whether a line is close to a transfer, and names its other account or is worded
// like a transfer with it. A transfer has no name that could be compared.
func (c *Classifier) looksLikeOtherEnd(l *model.Line, d *Decision, e *model.Entry) bool {
	if !e.Crosses || isWeeksAway(l, e) {
		return false
	}

	other := e.Other
	fits := func(s *model.Suggestion) bool {
		return s != nil && s.What == model.AsTransfer && cmp.Or(s.Account, other) == other
	}
	return l.Said.Has(banktext.PhraseOf(other)) || fits(d.hint) || fits(c.history.suggest(c.View, l))
}

// suggestFund suggests the fund that a line names, once its kind is known.
func (c *Classifier) suggestFund(l *model.Line, shown model.Answer) *model.Suggestion {
	m := c.mentions(l)
	if shown.What == "" || len(m.funds) != 1 || m.limited {
		return nil
	}
	return &model.Suggestion{Answer: model.Answer{What: shown.What, Fund: m.funds[0].Label}, Why: "its text names this fund"}
}

// suggestParts suggests splitting a line as the file does. It returns nil if the file does not.
func (c *Classifier) suggestParts(l *model.Line) *model.Suggestion {
	if l.Parts == nil {
		return nil
	}
	var parts []model.Answer
	for _, p := range *l.Parts {
		part := model.Answer{What: model.AsPayment, Who: l.Party(), Amount: c.Account.Asset.Text(p.Units)}
		if f := c.Fund(cmp.Or(p.Fund, p.Category)); f != nil {
			part.Fund = f.Label
		}
		switch {
		case p.Units == 0:
			continue
		case p.Kind == bank.KindTransfer:
			part.What = model.AsTransfer
			if other := c.OtherAccount(p.Account); other != nil {
				part.Account = other.Label
			}
		case p.Units > 0:
			part.What = model.AsGift
		case len(p.Category) <= book.MaxName:
			part.Category = p.Category
		}
		parts = append(parts, part)
	}
	if len(parts) == 0 {
		return nil
	}
	return &model.Suggestion{Answer: parts[0].And(parts[1:]...), Why: "the file splits it in this way"}
}
