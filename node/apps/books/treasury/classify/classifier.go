package classify

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

// Classifier decides what each statement line of one account is: a gift, a payment, a refund, a
// transfer, a repeat of an earlier line, and so on. The lines come from a file or from the inbox.
//
// A decision depends on the earlier ones, so a classifier serves one pass over its lines. The caller passes
// all lines to [Classifier.Reserve], and then each line to [Classifier.Read] and [Classifier.Decide].
type Classifier struct {
	*model.View
	in      *Options
	rules   RuleSet
	history *History

	// picked holds the decisions that Reserve has made.
	picked map[*model.Line]*Decision
	// days caches the sorted dates of the lines that have one amount and one name.
	days map[likeness][]book.Date
}

// Options holds the settings and the answers for one pass of a [Classifier].
type Options struct {
	// Alike rules out the entries and the lines of other statements that a line may repeat.
	Alike bool
	// Answers classifies individual lines, by reference.
	Answers map[string]model.Answer
}

// New returns a classifier for the lines of a view.
func New(v *model.View, rules *Rules, history *History, in *Options) *Classifier {
	return &Classifier{
		View:    v,
		in:      in,
		rules:   NewRuleSet(rules.All(), v.Account.Label, v.Balance.Accounts),
		history: history,
		picked:  map[*model.Line]*Decision{},
	}
}

// SortLines sorts lines by date. Within a day, a line comes after those that it can depend on.
func SortLines(lines []*model.Line) {
	later := []string{bank.KindHold, bank.KindRefund, bank.KindReinstated, bank.KindFee}
	slices.SortStableFunc(lines, func(a, b *model.Line) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), slices.Index(later, a.Kind)-slices.Index(later, b.Kind))
	})
}

// Decide finishes the decision that [Classifier.Read] has begun. The line then either has a complete
// answer, or waits with a reason. The caller must pass the outcome to [model.View.Remember] before it decides
// the next line.
func (c *Classifier) Decide(l *model.Line, d *Decision) {
	if d.isFinal {
		return
	}
	if !d.hasPicked {
		c.listCandidates(l, d)
		c.stopForCandidates(d)
	}
	if _, otherFormWaits := c.Account.BatchOf(l); otherFormWaits {
		d.Follow("another statement seems to list its batch in another form, so answer that statement's lines first")
	}
	if d.What == "" {
		d.Ask(cmp.Or(l.Why, NoRule))
	}
	if d.Why == "" && d.What != model.AsSkipped {
		c.complete(l, d)
	}
}

// listCandidates finds a line's candidates, and rules out those that its answer has seen and rejects.
func (c *Classifier) listCandidates(l *model.Line, d *Decision) {
	l.IsRefund = l.IsRefund || (d.By == model.ByPerson && d.What == model.AsRefund)
	mayRefund := l.IsRefund || d.What == model.AsRefund || (d.hint != nil && d.hint.What == model.AsRefund)
	d.Candidates = c.Candidates(l, d.Answer, mayRefund)

	for i := range d.Candidates {
		one := &d.Candidates[i]
		isRepeat := slices.Contains([]string{model.MayBeEntry, model.MayBeEntries, model.MayBeRepeat, model.MayBeBatch}, one.Kind)
		switch {
		case !one.Stops:
		case d.saysNone && d.seen.Has(one), c.in.Alike && isRepeat:
			l.RuleOut(one)
		case one.Kind == model.MayBeDebt && d.By == model.ByPerson && !d.seen.Has(one) && !slices.Contains(l.Raised, one.Ref):
			// Only this answer's name may have found the debt, and the line's next row must show it.
			l.Raised = append(l.Raised[:min(len(l.Raised), model.MaxCandidates)], one.Ref)
		}
	}
}

// stopForCandidates makes a line wait that has not picked any of its candidates, nor ruled them out.
func (c *Classifier) stopForCandidates(d *Decision) {
	switch {
	case len(d.stopping()) == 0:
	case d.saysNone:
		d.AskAbout(model.DoubtCandidates, unseenCandidate)
	default:
		d.AskAbout(model.DoubtCandidates, MayBeInBook)
	}
}

// Reasons for which a line waits.
const (
	NoRule       = "no rule says what it is"
	MayBeInBook  = "it may be the same money as something in the book, so say which it settles, or none"
	RuleDecides  = "a rule decides it now, so accept it"
	LeftForLater = "you left it for later"

	AnswerNotBooked = "your last answer could not be booked, so answer it again"

	outdatedSuggestion = "the suggestion that you accepted no longer holds, so look at the line again"
	unseenCandidate    = "it may be the same money as something that its row did not show, so look at the line again"
)
