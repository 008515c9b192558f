package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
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

// byOldPrecedence orders rules as release 0.2.0 chose among them: a reference, an exact text, the
// longest pattern, and on a tie the newest.
func byOldPrecedence(rules []classify.Rule) []classify.Rule {
	rank := func(r classify.Rule) int {
		switch {
		case r.HasWildcard():
			return len(r.Says)
		case model.DerivedRef.MatchString(r.Says):
			return vault.MaxNotes + 1
		}
		return vault.MaxNotes
	}
	rules = slices.Clone(rules)
	slices.Reverse(rules)
	slices.SortStableFunc(rules, func(a, b classify.Rule) int { return rank(b) - rank(a) })
	for i := range rules {
		rules[i].Origin = classify.OldRule
	}
	return rules
}

// storedRules is a book's rules with their vault entries.
type storedRules struct {
	classify.Rules
	ids     []uuid.UUID
	sources map[classify.Rule]string // the imports that created them
}

func (t *Treasury) rulesOf(b *books.BookBalance) (*storedRules, error) {
	entries, err := t.reader().Notes(b, startersNote, oldRuleNote, ruleNote)
	if err != nil {
		return nil, err
	}
	out := &storedRules{Rules: classify.Rules{BookName: b.BookName, Starters: classify.StarterRules(b)}, sources: map[classify.Rule]string{}}
	var old, placed, added []classify.Rule
	for _, e := range entries {
		out.ids = append(out.ids, e.ID)
		if e.Person.Name == startersNote {
			out.Starters = []classify.Rule{}
		}
		var row map[string]string
		if json.Unmarshal([]byte(e.Person.Notes), &row) != nil {
			continue
		}
		r := classify.ParseRule(row)
		out.sources[r] = e.Person.Number
		switch {
		case e.Person.Name == oldRuleNote:
			old = append(old, r)
		case r.Origin == classify.StarterRule:
			out.Starters = append(out.Starters, r)
		case row[placedKey] != "":
			placed = append(placed, r)
		default:
			added = append(added, r)
		}
	}
	out.Rules.Rules = slices.Concat(placed, byOldPrecedence(old))
	out.Rules.Add(added...)
	return out, nil
}

func ruleEntry(r *classify.Rule, b *books.BookBalance, source string, placed bool) (vault.Entry, error) {
	row := map[string]string{}
	for i, column := range r.Columns() {
		if *column != "" {
			row[classify.RuleHeadings[i]] = vault.Clean(*column)
		}
	}
	if placed {
		row[placedKey] = "yes"
	}
	return bookvault.NewNote(b, ruleNote, source, row)
}

// addRules stores rules that an import created, or the user if source is empty. The rules that they
// replace stay in the vault, so that undoing the import restores them.
func (t *Treasury) addRules(ctx context.Context, b *books.BookBalance, source string, fresh []classify.Rule) error {
	if len(fresh) == 0 {
		return nil
	}
	stored, err := t.rulesOf(b)
	if err != nil {
		return err
	}
	current := map[classify.Rule]classify.Rule{}
	for _, r := range stored.Rules.Rules {
		current[r.Conditions()] = r
	}
	var entries []vault.Entry
	for _, r := range fresh {
		e, err := ruleEntry(&r, b, source, false)
		if err == nil && current[r.Conditions()] != r { // if a rule is too long, the user is asked again
			entries = append(entries, e)
			current[r.Conditions()] = r
		}
	}
	return t.store().Put(ctx, entries)
}

// Rules lists the rules of a book.
func (t *Treasury) Rules(ctx context.Context, q books.BookQuestion, p problem.Progress) (*classify.Rules, error) {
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
	Rules        []classify.Rule `json:"rules"`                   // in order
	WithStarters bool            `json:"with_starters,omitempty"` // Rules replaces the starter rules too
	DryRun       bool            `json:"dry_run,omitempty"`       // only try the rules on the waiting lines

	Deriver *vault.Deriver `json:"-"`
}

// ReadRules parses an edited [classify.Rules.Page] table, or one that an earlier release wrote.
func ReadRules(in sheet.File) (edit RuleEdit, err error) {
	rows, headings, err := csvtable.Read(in, "says", "way", "what")
	if err != nil {
		return edit, err
	}
	for _, row := range rows {
		edit.Rules = append(edit.Rules, classify.ParseRule(row))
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

func checkRules(rules []classify.Rule) error {
	for i := range rules {
		why := rules[i].Check()
		if _, err := ruleEntry(&rules[i], new(books.BookBalance), "", true); err != nil {
			why = cmp.Or(why, "it is too long, or has unprintable characters")
		}
		if why != "" {
			return problem.Refuse(problem.ClassBad, "bad-table", "correct it; nothing was changed", "rule %d: %s", i+1, why)
		}
	}
	return nil
}

// EditRules replaces a book's rules in one write, and then books the waiting lines that they decide.
func (t *Treasury) EditRules(ctx context.Context, edit RuleEdit, p problem.Progress) (*classify.Rules, error) {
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
	out := classify.RulesFrom(edit.Rules)
	out.BookName = b.BookName
	if !edit.WithStarters && len(out.Starters) == 0 {
		out.Starters = old.Starters
	}
	if edit.DryRun {
		return out, t.countMatches(ctx, q, out, p)
	}

	var entries []vault.Entry
	stored := out.Rules
	if !slices.Equal(out.Starters, classify.StarterRules(b)) {
		entries = append(entries, vault.NewEntry(b.ID.String(), vault.Person{Name: startersNote}))
		stored = out.All()
	}
	for _, r := range stored {
		e, err := ruleEntry(&r, b, old.sources[r], true)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	if err := t.store().Replace(ctx, old.ids, entries); err != nil {
		return nil, err
	}

	decided, err := t.Decide(ctx, Decisions{BookQuestion: q, Deriver: edit.Deriver}, p)
	if err != nil {
		return nil, fmt.Errorf("the rules are saved, but booking the waiting lines failed: %w", err)
	}
	out.Decided = decided.Booked + decided.Matched + decided.Skipped
	return out, nil
}

// renameByRule gives later lines the new names in renamed. It adds a rule for each old name, and updates the
// rules that give an old name, such as those from an earlier correction.
func (t *Treasury) renameByRule(ctx context.Context, b *books.BookBalance, renamed map[string]string) error {
	stored, err := t.rulesOf(b)
	if err != nil {
		return err
	}
	rules := stored.Rules.Rules
	var fresh []classify.Rule
	add := func(r classify.Rule, who string) {
		r.Who = who
		fresh = append(fresh, r)

		// A plan's rule only suggests, so the name needs its own. Its kind keeps it from replacing that rule.
		if r.Origin == classify.PlanRule || r.Origin == classify.ScriptRule {
			fresh = append(fresh, classify.Rule{Says: r.Says, Way: classify.CameIn, Kind: bank.KindPayment, Who: who})
		}
	}

	// Saving a rule moves it ahead of those of its sort. A pattern could then take over another rule's lines.
	for _, r := range slices.Backward(rules) {
		if is := renamed[r.Who]; is != "" && r.Way != classify.Left && !r.HasWildcard() {
			add(r, is)
		}
	}
	for was, is := range renamed {
		r := classify.Rule{Says: vault.Clean(classify.LiteralText.Replace(was)), Way: classify.CameIn}
		isSame := func(old classify.Rule) bool {
			return old.Way == classify.CameIn && vault.Fold(old.Says) == vault.Fold(was)
		}
		if i := slices.IndexFunc(rules, isSame); i >= 0 {
			r = rules[i]
		}
		add(r, is)
	}
	return t.addRules(ctx, b, "", fresh)
}
