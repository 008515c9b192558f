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

// Rule remembers an answer, for the next line that says the same. Rules name people, so they are in the vault.
type Rule struct {
	// Says is who it was, as the bank writes it, or else the words of the line. With a * somewhere, words that are within the
	// line are enough. The reference of a line stands for that line alone.
	Says string `json:"says"`
	Way  string `json:"way"`           // [CameIn] or [Left]
	Who  string `json:"who,omitempty"` // whom the vault is to have, if that is another name
	Answer
}

// Which lines a rule is for.
const (
	CameIn = "in"
	Left   = "out"
)

// Rules are those of a book.
type Rules struct {
	books.BookName
	Rules []Rule `json:"rules"` // the oldest first
}

// ruleHeadings are the columns of rules. What one line settles no other does.
var ruleHeadings = append([]string{"says", "way"}, answerHeadings[:len(answerHeadings)-1]...)

// row returns a rule as a row of a table.
func (r *Rule) row() []string {
	a := r.Answer
	a.Who = r.Who
	return append([]string{r.Says, r.Way}, a.cells()[:len(answerHeadings)-1]...)
}

// ruleIn reads a rule from a row.
func ruleIn(row map[string]string) Rule {
	r := Rule{Says: row["says"], Way: strings.ToLower(row["way"]), Answer: answerIn(row)}
	r.Who, r.Answer.Who, r.Settles = r.Answer.Who, "", ""
	return r
}

// answer returns what a rule answers for a line of somebody.
func (r *Rule) answer(who string) Answer {
	a := r.Answer
	a.Who = cmp.Or(r.Who, who)
	return a
}

func (r *Rule) check() string {
	switch {
	case vault.Fold(r.Says) == "":
		return "a rule needs words that the bank says"
	case r.Way != CameIn && r.Way != Left:
		return "the direction of a rule is in or out"
	case r.What != "" && !slices.Contains(LineKinds, r.What):
		return "a rule says one of " + strings.Join(LineKinds, ", ")
	}
	return ""
}

// wayOf returns the way of a line.
func wayOf(l *bank.Line) string {
	if l.Units < 0 {
		return Left
	}
	return CameIn
}

// subject returns by what a line is known again: who it was, or its words without numbers, which change from month to month.
func subject(l *bank.Line) string {
	if l.Who != "" {
		return l.Who
	}
	return strings.Join(slices.DeleteFunc(strings.Fields(l.Text), func(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) }), " ")
}

// ruleFor returns the rule for a line; nil if there is none. That of the line itself goes first, then one that says all of it,
// then the one that says most.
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
		if now > 0 && now >= rank { // of two that are alike the newer one
			best, rank = r, now
		}
	}
	return best
}

// learn returns what is to be remembered of an answer that is not what was proposed; nil if nothing is.
func learn(l *bank.Line, ref string, given, proposed Answer) *Rule {
	r := &Rule{Says: subject(l), Way: wayOf(l), Answer: given}
	r.Answer.Who, r.Settles = "", ""
	if given.Who != l.Who {
		r.Who = given.Who
	}
	proposed.Settles, given.Settles = "", ""
	switch {
	case given == proposed || given.What == AsRefund || given.What == AsExchange:
		return nil
	case given.What == AsSkipped: // of others that say the same nobody knows
		r = &Rule{Says: ref, Way: wayOf(l), Answer: Answer{What: AsSkipped}}
	}
	if r.check() != "" {
		return nil
	}
	return r
}

// ruleNote is the name under which the vault has a rule. An entry of the vault is a person's; one with such a name is
// nobody's, and older releases leave it alone.
const ruleNote = "rule for bank statements"

// rulesOf returns the rules of a book and of those that it continues, the oldest first, with the entries that have them.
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

// sameLines reports whether another rule is for the same lines.
func (r *Rule) sameLines(other Rule) bool {
	return r.Way == other.Way && vault.Fold(r.Says) == vault.Fold(other.Says) && strings.Contains(r.Says, "*") == strings.Contains(other.Says, "*")
}

// addRules keeps rules, in place of those for the same lines.
func (t *Treasury) addRules(ctx context.Context, book *books.BookBalance, fresh []Rule) error {
	if len(fresh) == 0 {
		return nil
	}
	old, ids, err := t.rulesOf(book)
	if err != nil {
		return err
	}
	var last []Rule // of answers to lines that say the same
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
		if e.Person.Check() == nil { // what is too long to be kept is asked for again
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

// ChangeRules puts the rules of a table, as [Rules.Page] writes it, in place of all that there are.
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

// SetRules puts rules in place of all that a book has.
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

// Page returns rules as they are printed.
func (r *Rules) Page() *paper.Page {
	p := &paper.Page{Title: "Rules for statements of banks", About: [][2]string{{"book", r.Title}}, Heads: paper.Heads(strings.Join(ruleHeadings, ","))}
	for i := range r.Rules {
		p.Rows = append(p.Rows, r.Rules[i].row())
	}
	return p
}
