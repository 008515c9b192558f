package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// Rules contain names, so each is a vault entry. Its Notes hold a row of the rules table as JSON, and
// its Number is the import that created it.
const (
	ruleNote = "booking rule"
	// oldRuleNote is the name up to release 0.2.0, which would ignore the conditions of newer rules.
	oldRuleNote = "rule for bank statements"
	// startersNote marks a book whose starter rules were edited, and are therefore stored.
	startersNote = "edited starter rules"

	// placedKey marks a row whose position the user chose.
	placedKey = "placed"
)

// Rules lists a book's rules.
type Rules struct {
	books.BookName
	Rules    []Rule `json:"rules"` // the user's own, in order
	Starters []Rule `json:"starters"`
	// Matches is set if the rules were only tried. It counts the waiting lines that each of [Rules.All] decides.
	Matches []int `json:"matches,omitempty"`
}

// All returns the rules in the order in which they are tried: the user's own, the starter rules, and
// last those that match every line.
func (r *Rules) All() []Rule {
	var first, last []Rule
	for _, rule := range r.Rules {
		if rule.catchesAll() {
			last = append(last, rule)
		} else {
			first = append(first, rule)
		}
	}
	return slices.Concat(first, r.Starters, last)
}

// rulesFrom is the inverse of [Rules.All].
func rulesFrom(all []Rule) *Rules {
	out := &Rules{Rules: []Rule{}, Starters: []Rule{}}
	for _, r := range all {
		if r.Origin == StarterRule {
			out.Starters = append(out.Starters, r)
		} else {
			out.Rules = append(out.Rules, r)
		}
	}
	return out
}

// add inserts rules, given oldest first, in place of those with the same conditions. Rules for an
// exact text go first, and the others before the first rule of their sort.
func (r *Rules) add(fresh ...Rule) {
	var exact, wide []Rule
	seen := map[Rule]bool{}
	for _, rule := range slices.Backward(fresh) {
		switch {
		case seen[rule.conditions()]:
		case rule.contains():
			wide = append(wide, rule)
		default:
			exact = append(exact, rule)
		}
		seen[rule.conditions()] = true
	}
	kept := slices.DeleteFunc(r.Rules, func(old Rule) bool { return seen[old.conditions()] })
	at := slices.IndexFunc(kept, func(old Rule) bool { return old.contains() })
	if at < 0 {
		at = len(kept)
	}
	r.Rules = append([]Rule{}, slices.Concat(exact, kept[:at], wide, kept[at:])...)
}

// RuleHeadings are the columns of the rules table.
var RuleHeadings = []string{"says", "way", "what", "who", "account", "fund", "category", "field", "statement", "kind", "origin"}

func (r *Rule) columns() []*string {
	return []*string{&r.Says, &r.Way, &r.What, &r.Who, &r.Account, &r.Fund, &r.Category, &r.Field, &r.Statement, &r.Kind, &r.Origin}
}

// ParseRule returns the rule in a row with [RuleHeadings].
func ParseRule(row map[string]string) (r Rule) {
	for i, column := range r.columns() {
		*column = row[RuleHeadings[i]]
	}
	for _, keyword := range []*string{&r.Way, &r.What, &r.Field, &r.Kind, &r.Origin} {
		*keyword = strings.ToLower(*keyword)
	}
	return r
}

// byOldPrecedence orders rules as release 0.2.0 chose among them: a reference, an exact text, the
// longest pattern, and on a tie the newest.
func byOldPrecedence(rules []Rule) []Rule {
	rank := func(r Rule) int {
		switch {
		case r.contains():
			return len(r.Says)
		case derivedRef.MatchString(r.Says):
			return vault.MaxNotes + 1
		}
		return vault.MaxNotes
	}
	rules = slices.Clone(rules)
	slices.Reverse(rules)
	slices.SortStableFunc(rules, func(a, b Rule) int { return rank(b) - rank(a) })
	for i := range rules {
		rules[i].Origin = OldRule
	}
	return rules
}

// storedRules is a book's rules with their vault entries.
type storedRules struct {
	Rules
	ids     []uuid.UUID
	sources map[Rule]string // the imports that created them
}

func (t *Treasury) rulesOf(b *books.BookBalance) (*storedRules, error) {
	entries, err := t.reader().Notes(b, startersNote, oldRuleNote, ruleNote)
	if err != nil {
		return nil, err
	}
	out := &storedRules{Rules: Rules{BookName: b.BookName, Starters: starterRules(b)}, sources: map[Rule]string{}}
	var old, placed, added []Rule
	for _, e := range entries {
		out.ids = append(out.ids, e.ID)
		if e.Person.Name == startersNote {
			out.Starters = []Rule{}
		}
		var row map[string]string
		if json.Unmarshal([]byte(e.Person.Notes), &row) != nil {
			continue
		}
		r := ParseRule(row)
		out.sources[r] = e.Person.Number
		switch {
		case e.Person.Name == oldRuleNote:
			old = append(old, r)
		case r.Origin == StarterRule:
			out.Starters = append(out.Starters, r)
		case row[placedKey] != "":
			placed = append(placed, r)
		default:
			added = append(added, r)
		}
	}
	out.Rules.Rules = slices.Concat(placed, byOldPrecedence(old))
	out.add(added...)
	return out, nil
}

func (r *Rule) entry(b *books.BookBalance, source string, placed bool) (vault.Entry, error) {
	row := map[string]string{}
	for i, column := range r.columns() {
		if *column != "" {
			row[RuleHeadings[i]] = vault.Clean(*column)
		}
	}
	if placed {
		row[placedKey] = "yes"
	}
	return bookvault.NewNote(b, ruleNote, source, row)
}

// addRules stores rules that an import created, or the user if source is empty. The rules that they
// replace stay in the vault, so that undoing the import restores them.
func (t *Treasury) addRules(ctx context.Context, b *books.BookBalance, source string, fresh []Rule) error {
	if len(fresh) == 0 {
		return nil
	}
	stored, err := t.rulesOf(b)
	if err != nil {
		return err
	}
	current := map[Rule]Rule{}
	for _, r := range stored.Rules.Rules {
		current[r.conditions()] = r
	}
	var entries []vault.Entry
	for _, r := range fresh {
		e, err := r.entry(b, source, false)
		if err == nil && current[r.conditions()] != r { // if a rule is too long, the user is asked again
			entries = append(entries, e)
			current[r.conditions()] = r
		}
	}
	return t.store().Put(ctx, entries)
}

// Rules lists the rules of a book.
func (t *Treasury) Rules(ctx context.Context, q books.BookQuestion, p problem.Progress) (*Rules, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	stored, err := t.rulesOf(b)
	if err != nil {
		return nil, err
	}
	return &stored.Rules, nil
}

// RuleEdit is a new list of a book's rules.
type RuleEdit struct {
	books.BookQuestion
	Rules        []Rule `json:"rules"`                   // in order
	WithStarters bool   `json:"with_starters,omitempty"` // Rules replaces the starter rules too
	DryRun       bool   `json:"dry_run,omitempty"`       // only try the rules on the waiting lines
}

// ReadRules parses an edited [Rules.Page] table, or one that an earlier release wrote.
func ReadRules(in io.Reader) (edit RuleEdit, err error) {
	rows, headings, err := csvtable.Read(in, "says", "way", "what")
	if err != nil {
		return edit, err
	}
	for _, row := range rows {
		edit.Rules = append(edit.Rules, ParseRule(row))
	}
	if err := checkRules(edit.Rules); err != nil {
		return edit, err
	}
	edit.WithStarters = slices.Contains(headings, "origin")
	if !edit.WithStarters {
		edit.Rules = byOldPrecedence(edit.Rules)
	}
	return edit, nil
}

func checkRules(rules []Rule) error {
	for i := range rules {
		why := rules[i].check()
		if _, err := rules[i].entry(new(books.BookBalance), "", true); err != nil {
			why = cmp.Or(why, "it is too long, or has unprintable characters")
		}
		if why != "" {
			return problem.Refuse(problem.ClassBad, "bad-table", "correct it; nothing was changed", "rule %d: %s", i+1, why)
		}
	}
	return nil
}

// ChangeRules replaces all of a book's rules with those in an edited [Rules.Page] table.
func (t *Treasury) ChangeRules(ctx context.Context, q books.BookQuestion, in io.Reader, p problem.Progress) (*Rules, error) {
	edit, err := ReadRules(in)
	if err != nil {
		return nil, err
	}
	edit.BookQuestion = q
	return EditRules(ctx, t, edit, p)
}

// SetRules replaces a book's own rules. It puts rules for an exact text first, and then the longest
// patterns.
func (t *Treasury) SetRules(ctx context.Context, q books.BookQuestion, rules []Rule, p problem.Progress) (*Rules, error) {
	return EditRules(ctx, t, RuleEdit{BookQuestion: q, Rules: byOldPrecedence(rules)}, p)
}

// EditRules replaces a book's rules in one write. It books nothing.
func EditRules(ctx context.Context, t *Treasury, edit RuleEdit, p problem.Progress) (*Rules, error) {
	q := edit.BookQuestion
	if err := checkRules(edit.Rules); err != nil {
		return nil, err
	}
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	old, err := t.rulesOf(b)
	if err != nil {
		return nil, err
	}
	out := rulesFrom(edit.Rules)
	out.BookName = b.BookName
	if !edit.WithStarters && len(out.Starters) == 0 {
		out.Starters = old.Starters
	}
	if edit.DryRun {
		return out, t.countMatches(ctx, q, out, p)
	}

	var entries []vault.Entry
	stored := out.Rules
	if !slices.Equal(out.Starters, starterRules(b)) {
		entries = append(entries, vault.NewEntry(b.ID.String(), vault.Person{Name: startersNote}))
		stored = out.All()
	}
	for _, r := range stored {
		e, err := r.entry(b, old.sources[r], true)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	return out, t.store().Replace(ctx, old.ids, entries)
}

// Page returns the rules as a printable page.
func (r *Rules) Page() *paper.Page {
	p := &paper.Page{
		Title: "Rules for bank statements",
		About: [][2]string{{"book", r.Title}},
		Heads: paper.Heads(strings.Join(RuleHeadings, ",") + ",number"),
	}
	if r.Matches != nil {
		p.About = append(p.About, [2]string{"dry run", "nothing was changed"})
	}
	for i, rule := range r.All() {
		p.Rows = append(p.Rows, append(csvtable.Cells(rule.columns()), strconv.Itoa(i+1)))
		if r.Matches != nil && r.Matches[i] > 0 {
			p.About = append(p.About, [2]string{"rule " + strconv.Itoa(i+1), "matches " + problem.Plural(r.Matches[i], "waiting line", "waiting lines")})
		}
	}
	return p
}

// renameByRule adds a rule for each old name in renamed, which gives later lines the new name.
func (t *Treasury) renameByRule(ctx context.Context, b *books.BookBalance, renamed map[string]string) error {
	stored, err := t.rulesOf(b)
	if err != nil {
		return err
	}
	rules := stored.Rules.Rules
	var fresh []Rule
	for was, is := range renamed {
		r := Rule{Says: vault.Clean(literal.Replace(was)), Way: CameIn}
		isSame := func(old Rule) bool { return old.Way == CameIn && vault.Fold(old.Says) == vault.Fold(was) }
		if i := slices.IndexFunc(rules, isSame); i >= 0 {
			r = rules[i]
		}
		r.Who = is
		fresh = append(fresh, r)
	}
	return t.addRules(ctx, b, "", fresh)
}
