package treasury

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Inbox lists the statement lines of a book that are neither booked, matched nor skipped. Suggestions
// are not stored, so they always follow from the current book and rules.
type Inbox struct {
	books.BookName
	Waiting int `json:"waiting"`

	// Groups are in the order in which to answer them. Duplicates come first, and then money in.
	Groups []InboxGroup `json:"groups"`

	Gaps      []balances.BalanceGap       `json:"gaps,omitempty"`
	Doubled   []DoubledEntry              `json:"doubled,omitempty"`
	Guesses   []Guess                     `json:"guesses,omitempty"`
	Dropped   []balances.DroppedEntry     `json:"dropped,omitempty"`
	Unchecked []balances.UncheckedBalance `json:"unchecked,omitempty"`
	Openings  []OpeningChange             `json:"openings,omitempty"`
	Dates     []DateChange                `json:"dates,omitempty"`

	settling []string // see [Backlog.Settling]
}

// InboxGroup holds the waiting lines of an account that have the same reason and suggestion.
type InboxGroup struct {
	// ID changes whenever the group's lines or suggestions do, so an outdated group cannot be accepted.
	ID string `json:"group"`

	Account    string               `json:"account"`
	Asset      book.Asset           `json:"asset"`
	Total      string               `json:"total"`
	Why        string               `json:"why"`
	Doubt      string               `json:"doubt,omitempty"`
	Suggestion model.Answer         `json:"suggestion"`
	Acceptable bool                 `json:"acceptable"` // the suggestion is complete
	Lines      []model.ImportedLine `json:"lines"`

	lines []*model.Line
}

// IsMatch reports whether the suggestion is a match, which a person can reject.
func (g *InboxGroup) IsMatch() bool { return model.IsMatch(g.Doubt) }

// fingerprint identifies the visible content of a waiting line. It ignores the fields that were
// filled in from earlier entries, because the register may have read only some of those entries.
func fingerprint(l *model.ImportedLine) string {
	return fmt.Sprint(l.BankRef, withoutHistory(l).Mark, l.Like, l.Parts, l.Debts, l.Seen)
}

// isAcceptable reports whether a waiting line's suggestion may be taken without looking at the line, as an
// accepted group and an unedited plan do. The suggestion is always l.Answer, which the classifier leaves
// incomplete if a person has to decide.
func isAcceptable(l *model.ImportedLine) bool {
	return l.Doubt != model.DoubtFollows && l.Doubt != model.DoubtRefused && l.Answer.IsComplete(l.Units)
}

// indexInbox is like [Treasury.indexBook], but does not read the book if the vault has neither lines nor
// imports.
func (t *Treasury) indexInbox(ctx context.Context, q books.BookQuestion, p problem.Progress) (*bookIndex, error) {
	if t.Vault == nil {
		return nil, vault.ErrNoVault
	}
	q.Unjoined = false
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	incomplete := b.RequireHistory()
	if len(stored) == 0 {
		if imports, err := t.reader().Notes(b, importNote); err != nil || len(imports) == 0 || incomplete != nil {
			return t.emptyIndex(q, b), err
		}
	}
	if incomplete != nil {
		return nil, incomplete
	}
	return t.indexBook(ctx, q, b, stored, p)
}

// review returns a writer for an account's waiting lines.
func (ix *bookIndex) review(a *model.Account, d *vault.Deriver) *writer {
	w := ix.newWriter(a, Importing{Review: true}, d)
	w.Lines = a.Waiting
	return w
}

// ListInbox returns a book's waiting lines.
func (t *Treasury) ListInbox(ctx context.Context, q books.BookQuestion, p problem.Progress) (*Inbox, error) {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return nil, err
	}
	// The backlog is saved first, because classification changes the lines.
	backlog, err := ix.saveBacklog(ctx)
	if err != nil {
		return nil, err
	}
	inbox, err := ix.inbox(ctx, p)
	if err != nil {
		return nil, err
	}
	inbox.Gaps = backlog.during(books.Days{}).Gaps
	inbox.Dropped = backlog.Dropped
	inbox.Unchecked = backlog.Unchecked
	inbox.Openings = backlog.Openings
	inbox.settling = backlog.Settling

	check, err := ix.ledgerCheck(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range backlog.ownCorrections(check) {
		inbox.Openings = append(inbox.Openings, newOpeningPlan(&c, books.NewOpening{}).OpeningChange)
	}
	inbox.Dates = dateChanges(check)
	return inbox, nil
}

func (ix *bookIndex) inbox(ctx context.Context, p problem.Progress) (*Inbox, error) {
	inbox := &Inbox{BookName: ix.Balance.BookName, Groups: []InboxGroup{}}
	for _, a := range ix.OwnAccounts {
		inbox.Doubled = append(inbox.Doubled, ix.listDoubled(a)...)
		inbox.Guesses = append(inbox.Guesses, listGuesses(a)...)
		if len(a.Waiting) == 0 {
			continue
		}
		w := ix.review(a, new(vault.Deriver)) // Nothing is written, so any key will do.
		if err := w.plan(ctx, p); err != nil {
			return nil, err
		}
		inbox.Waiting += len(w.Lines)
		inbox.Groups = append(inbox.Groups, w.groups()...)
	}
	slices.SortStableFunc(inbox.Groups, func(a, b InboxGroup) int { return a.rank() - b.rank() })
	return inbox, nil
}

func (g *InboxGroup) rank() int {
	in, transfer := g.Lines[0].Units > 0, g.Suggestion.What == model.AsTransfer
	switch {
	case g.Doubt == model.DoubtDuplicate:
		return -1
	case g.Doubt == model.DoubtFollows:
		return 4
	case in && !transfer:
		return 0
	case transfer && !in:
		return 1
	case transfer:
		return 2
	}
	return 3
}

func (w *writer) groups() (groups []InboxGroup) {
	type key struct {
		suggestion       model.Answer
		why, way, column string
		acceptable       bool
		alone            string // the reference of a line that needs its own answer
	}
	position := map[key]int{}
	for _, l := range w.Lines {
		told := &w.out.Lines[l.At]
		plain := inGroup(told)
		k := key{plain.Answer.Generalise(), cmp.Or(told.Why, "a rule or an exact match decides it now"), classify.WayOf(l), l.Fund, isAcceptable(plain), ""}
		needsChoice := !k.acceptable || told.Guess != nil
		if needsChoice && (told.Debts != nil || told.Doubt == model.DoubtDuplicate) {
			k.alone = l.Ref
		}
		if told.Doubt == model.DoubtFollows {
			k = key{why: k.why, way: k.way}
		} else if told.Parts != nil {
			k.suggestion.Fund = ""
		}
		if _, ok := position[k]; !ok {
			position[k] = len(groups)
			groups = append(groups, InboxGroup{
				Account:    w.Account.Label,
				Asset:      w.Account.Asset,
				Why:        k.why,
				Doubt:      told.Doubt,
				Suggestion: k.suggestion,
				Acceptable: k.acceptable,
			})
		}
		g := &groups[position[k]]
		g.Lines = append(g.Lines, *told)
		g.lines = append(g.lines, l)
	}

	for i := range groups {
		g := &groups[i]
		var units int64
		var shown strings.Builder
		for j := range g.Lines {
			l := &g.Lines[j]
			units += l.Units
			shown.WriteString(fingerprint(l))
		}
		g.ID = model.ShortHash(shown.String())[:8]
		g.Total = g.Asset.Text(units)
	}
	return groups
}

// RuleFor returns a rule for the lines that match says. Its answer is the group's suggestion with a
// person's changes. See [classify.Rule.Says] and [Decisions.Change].
func (g *InboxGroup) RuleFor(says string, change model.Answer) classify.Rule {
	first := g.lines[0]
	r := classify.RuleFrom(first, changedAnswer(g.Suggestion, change, new(model.ImportedLine)))
	r.Says = says
	r.Statement = g.Account
	// The fund of a transfer, a fee or a refund follows from the book, unless the person chose one.
	if r.What == model.AsTransfer || first.Kind != bank.KindPayment {
		r.Fund = change.Fund
	}

	differs := func(l *model.Line) bool { return l.Subject() == "" || l.Subject() != first.Subject() }
	// If the lines have no name or text in common, the rule must match their kind.
	if first.Kind != bank.KindPayment && slices.ContainsFunc(g.lines, differs) {
		r.Kind = first.Kind
	}
	return r
}

// Plan writes the waiting lines as [ImportedStatement.Plan] does.
func (in *Inbox) Plan(to io.Writer) error {
	var all ImportedStatement
	for i := range in.Groups {
		all.Lines = append(all.Lines, in.Groups[i].Lines...)
	}
	return all.Plan(to)
}

// Group returns the group with an ID.
func (in *Inbox) Group(id string) (*InboxGroup, error) {
	at := slices.IndexFunc(in.Groups, func(g InboxGroup) bool { return g.ID == id })
	if at < 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "inbox-changed", "look at the waiting lines again",
			"the inbox has no such group, or its lines or suggestions have changed; nothing was written")
	}
	return &in.Groups[at], nil
}

// TryRule returns the waiting lines that a rule applies to. If among is not nil, it is the whole
// list of rules to try, and includes r. Otherwise r is added to the book's rules for the trial.
func (t *Treasury) TryRule(ctx context.Context, q books.BookQuestion, r classify.Rule, among []classify.Rule) (lines []model.ImportedLine, err error) {
	if err := checkRules([]classify.Rule{r}); err != nil {
		return nil, err
	}
	ix, err := t.indexInbox(ctx, q, nil)
	if err != nil || ix.rules == nil {
		return nil, err
	}
	ix.rules = ix.rules.With(r)
	if among != nil {
		ix.rules = classify.RulesFrom(among)
	}
	number := 1 + slices.Index(ix.rules.All(), r)
	err = ix.eachWaiting(ctx, nil, func(w *writer, l *model.Line) {
		if slices.Contains(w.classifier.AppliedRules(l), number) {
			lines = append(lines, w.out.Lines[l.At])
		}
	})
	return lines, err
}

func (t *Treasury) countMatches(ctx context.Context, q books.BookQuestion, rules *classify.Rules, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return err
	}
	ix.rules = rules
	rules.Matches = make([]int, len(rules.All()))
	return ix.eachWaiting(ctx, p, func(w *writer, l *model.Line) {
		for _, number := range w.classifier.AppliedRules(l) {
			rules.Matches[number-1]++
		}
	})
}

// eachWaiting classifies the waiting lines, without writing anything.
func (ix *bookIndex) eachWaiting(ctx context.Context, p problem.Progress, each func(*writer, *model.Line)) error {
	for _, a := range ix.OwnAccounts {
		if len(a.Waiting) == 0 {
			continue
		}
		w := ix.review(a, new(vault.Deriver))
		if err := w.draft(ctx, p); err != nil {
			return err
		}
		for _, l := range w.Lines {
			each(w, l)
		}
	}
	return ix.Err
}

// updateInbox records the clearing dates of matched lines, and saves the backlog again. If link is
// set, it first matches the waiting lines that now fit an entry exactly.
func (t *Treasury) updateInbox(ctx context.Context, q books.BookQuestion, link bool, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return err
	}

	var changed []*model.Line
	if link {
		err = ix.eachWaiting(ctx, p, func(_ *writer, l *model.Line) {
			if l.Matched != nil {
				changed = append(changed, l)
			}
		})
		if err != nil {
			return err
		}
	}
	notes, cleared, err := ix.missingClearings(ctx)
	if err != nil {
		return err
	}
	changed = append(changed, cleared...)
	slices.SortFunc(changed, func(a, b *model.Line) int { return strings.Compare(a.Ref, b.Ref) })

	superseded, err := t.storeLines(ctx, ix.Balance, slices.Compact(changed))
	if err != nil {
		return err
	}
	if err := errors.Join(t.writeRecords(ctx, ix.Balance, notes, nil), t.store().Forget(ctx, superseded)); err != nil {
		return err
	}
	if len(notes)+len(changed) > 0 { // the index is out of date
		if ix, err = t.indexInbox(ctx, q, p); err != nil {
			return err
		}
	}
	_, err = ix.saveBacklog(ctx)
	return err
}
