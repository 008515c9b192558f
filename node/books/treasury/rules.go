package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/text/paper"
	"pyvnode/node/vault"
)

// Rule stores an answer so that it can be applied to similar lines in future. Rules contain names,
// so they are kept in the vault.
type Rule struct {
	// Says is the pattern: the counterparty as the bank writes it, or else the line's text. If it
	// contains a *, it matches any line that includes its words. A line's reference matches only
	// that line.
	Says string `json:"says"`
	Way  string `json:"way"`           // [CameIn] or [Left]
	Who  string `json:"who,omitempty"` // the name to store in the vault, if it differs from the bank's
	Answer
}

// Directions of the lines that a rule applies to.
const (
	CameIn = "in"
	Left   = "out"
)

// Rules lists a book's rules.
type Rules struct {
	books.BookName
	Rules []Rule `json:"rules"` // oldest first
}

// ruleHeadings are the columns of the rules table. They omit "settles", which is specific to one
// line.
var ruleHeadings = append([]string{"says", "way"}, answerHeadings[:len(answerHeadings)-1]...)

// row returns the rule as a table row.
func (r *Rule) row() []string {
	a := r.Answer
	a.Who = r.Who
	return append([]string{r.Says, r.Way}, a.cells()[:len(answerHeadings)-1]...)
}

// ruleIn parses a rule from a table row.
func ruleIn(row map[string]string) Rule {
	r := Rule{Says: row["says"], Way: strings.ToLower(row["way"]), Answer: answerIn(row)}
	r.Who, r.Answer.Who, r.Settles = r.Answer.Who, "", ""
	return r
}

// answer returns the rule's answer for a line with the given counterparty.
func (r *Rule) answer(who string) Answer {
	a := r.Answer
	a.Who = cmp.Or(r.Who, who)
	return a
}

func (r *Rule) check() string {
	switch {
	case vault.Fold(r.Says) == "":
		return "a rule needs words from the bank's description"
	case r.Way != CameIn && r.Way != Left:
		return "the direction of a rule is in or out"
	case r.What != "" && !slices.Contains(LineKinds, r.What):
		return "a rule says one of " + strings.Join(LineKinds, ", ")
	}
	return ""
}

// wayOf returns a line's direction.
func wayOf(l *bank.Line) string {
	if l.Units < 0 {
		return Left
	}
	return CameIn
}

// subject returns the text by which similar lines are recognised: the counterparty, or else the
// description without words that contain digits, which change from month to month.
func subject(l *bank.Line) string {
	if l.Who != "" {
		return l.Who
	}
	return strings.Join(slices.DeleteFunc(strings.Fields(l.Text), func(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) }), " ")
}

// ruleFor returns the best rule for a line, or nil if none matches. A rule for the line's reference
// wins, then an exact match, then the longest wildcard pattern.
func ruleFor(rules []Rule, l *bank.Line, ref string) *Rule {
	var best *Rule
	rank := 0
	for i := range rules {
		r := &rules[i]
		now := 0
		switch {
		case r.Way != wayOf(l):
		case r.Says == ref:
			now = 1 << 30
		case strings.Contains(r.Says, "*"):
			if l.Says(strings.ReplaceAll(r.Says, "*", " ")) {
				now = len(r.Says)
			}
		case vault.Fold(r.Says) == vault.Fold(subject(l)):
			now = 1 << 20
		}
		if now > 0 && now >= rank { // on a tie, the newer rule wins
			best, rank = r, now
		}
	}
	return best
}

// learn returns the rule to store for an answer that differs from the proposed one, or nil if there
// is none.
func learn(l *bank.Line, ref string, given, proposed Answer, mentions fundMentions) *Rule {
	r := &Rule{Says: subject(l), Way: wayOf(l), Answer: given}
	r.Answer.Who, r.Settles = "", ""
	if given.Who != l.Who {
		r.Who = given.Who
	}
	proposed.Settles, given.Settles = "", ""
	if !mentions.coveredBy(r) { // the fund follows from this line's text, not from its counterparty
		r.Fund, given.Fund, proposed.Fund = "", "", ""
	}
	switch {
	case given == proposed || given.What == AsRefund || given.What == AsExchange:
		return nil
	case given.What == AsSkipped: // skipping does not carry over to similar lines
		r = &Rule{Says: ref, Way: wayOf(l), Answer: Answer{What: AsSkipped}}
	}
	if r.check() != "" {
		return nil
	}
	return r
}

// ruleNote is the Name of a vault entry that holds a rule. Vault entries normally describe people;
// one with this name does not, and older releases ignore it.
const ruleNote = "rule for bank statements"

// rulesOf returns the rules of a book and its predecessors, oldest first, with the IDs of their
// vault entries.
func (t *Treasury) rulesOf(book *books.BookBalance) (rules []Rule, ids []uuid.UUID, err error) {
	if t.Vault == nil {
		return nil, nil, nil
	}
	for e, err := range t.entriesOf(book) {
		if err != nil {
			return nil, nil, err
		}
		if e.Person.Name != ruleNote {
			continue
		}
		var row map[string]string
		if json.Unmarshal([]byte(e.Person.Notes), &row) == nil {
			rules, ids = append(rules, ruleIn(row)), append(ids, e.ID)
		}
	}
	return rules, ids, nil
}

// sameLines reports whether two rules match the same lines.
func (r *Rule) sameLines(other Rule) bool {
	return r.Way == other.Way && vault.Fold(r.Says) == vault.Fold(other.Says) && strings.Contains(r.Says, "*") == strings.Contains(other.Says, "*")
}

// addRules stores rules, replacing existing ones that match the same lines.
func (t *Treasury) addRules(ctx context.Context, book *books.BookBalance, fresh []Rule) error {
	if len(fresh) == 0 {
		return nil
	}
	old, ids, err := t.rulesOf(book)
	if err != nil {
		return err
	}
	var last []Rule // the last of the new rules for each pattern
	for i := range fresh {
		if !slices.ContainsFunc(fresh[i+1:], fresh[i].sameLines) {
			last = append(last, fresh[i])
		}
	}
	var gone []uuid.UUID
	for i := range old {
		if slices.ContainsFunc(last, old[i].sameLines) {
			gone = append(gone, ids[i])
		}
	}
	return t.replaceRules(ctx, book, gone, last)
}

func (t *Treasury) replaceRules(ctx context.Context, book *books.BookBalance, gone []uuid.UUID, fresh []Rule) error {
	var entries []vault.Entry
	for i := range fresh {
		row := map[string]string{}
		for n, cell := range fresh[i].row() {
			if cell != "" {
				row[ruleHeadings[n]] = cell
			}
		}
		notes, err := json.Marshal(row)
		if err != nil {
			return err
		}
		e := vault.NewEntry(book.ID.String(), vault.Person{Name: ruleNote, Notes: string(notes)})
		if e.Person.Check() == nil { // a rule that is too long is dropped, so the user is asked again
			entries = append(entries, e)
		}
	}
	if _, err := t.Vault.Put(ctx, entries...); err != nil || len(gone) == 0 {
		return err
	}
	_, err := t.Vault.Forget(ctx, gone...)
	return err
}

// Rules lists the rules of a book.
func (t *Treasury) Rules(ctx context.Context, q books.BookQuestion, p problem.Progress) (*Rules, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	out := &Rules{BookName: b.BookName}
	out.Rules, _, err = t.rulesOf(b)
	return out, err
}

// ChangeRules replaces all of a book's rules with those in an edited [Rules.Page] table.
func (t *Treasury) ChangeRules(ctx context.Context, q books.BookQuestion, in io.Reader, p problem.Progress) (*Rules, error) {
	rows, err := readTable(in, "says", "way", "what")
	if err != nil {
		return nil, err
	}
	rules := make([]Rule, len(rows))
	for i, row := range rows {
		rules[i] = ruleIn(row)
	}
	return t.SetRules(ctx, q, rules, p)
}

// SetRules replaces all of a book's rules.
func (t *Treasury) SetRules(ctx context.Context, q books.BookQuestion, rules []Rule, p problem.Progress) (*Rules, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	for i := range rules {
		if why := rules[i].check(); why != "" {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "correct it; nothing was changed", "rule %d: %s", i+1, why)
		}
	}
	_, old, err := t.rulesOf(b)
	if err != nil {
		return nil, err
	}
	return &Rules{b.BookName, rules}, t.replaceRules(ctx, b, old, rules)
}

// Page returns the rules as a printable page.
func (r *Rules) Page() *paper.Page {
	p := &paper.Page{Title: "Rules for statements of banks", About: [][2]string{{"book", r.Title}}, Heads: paper.Heads(strings.Join(ruleHeadings, ","))}
	for i := range r.Rules {
		p.Rows = append(p.Rows, r.Rules[i].row())
	}
	return p
}
