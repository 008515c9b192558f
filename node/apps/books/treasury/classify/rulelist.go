package classify

import (
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// Rules lists a book's rules.
type Rules struct {
	books.BookName
	Rules    []Rule `json:"rules"` // the user's own, in order
	Starters []Rule `json:"starters"`
	// Matches is set if the rules were only tried. It counts the waiting lines that each of [Rules.All] decides.
	Matches []int `json:"matches,omitempty"`
	// Decided is set if the rules were changed. It counts the lines that no longer wait.
	Decided int `json:"decided,omitempty"`
}

// With returns a copy of the rules, with more added.
func (r Rules) With(more ...Rule) *Rules {
	r.Rules = slices.Clone(r.Rules)
	r.Add(more...)
	return &r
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

// RulesFrom is the inverse of [Rules.All].
func RulesFrom(all []Rule) *Rules {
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

// Add inserts rules, given oldest first, in place of those with the same conditions. Rules for an
// exact text go first, and the others before the first rule of their sort.
func (r *Rules) Add(fresh ...Rule) {
	var exact, wide []Rule
	seen := map[Rule]bool{}
	for _, rule := range slices.Backward(fresh) {
		switch {
		case seen[rule.Conditions()]:
		case rule.isWide():
			wide = append(wide, rule)
		default:
			exact = append(exact, rule)
		}
		seen[rule.Conditions()] = true
	}
	kept := slices.DeleteFunc(r.Rules, func(old Rule) bool { return seen[old.Conditions()] })
	at := slices.IndexFunc(kept, func(old Rule) bool { return old.isWide() })
	if at < 0 {
		at = len(kept)
	}
	r.Rules = append([]Rule{}, slices.Concat(exact, kept[:at], wide, kept[at:])...)
}

// isWide reports whether a rule covers the lines of many payees, and so comes after the rules for one.
func (r *Rule) isWide() bool {
	return r.HasWildcard() || r.Field == fieldFund || (r.Field == FieldWording && r.Name == "")
}

// RuleHeadings are the columns of the rules table.
var RuleHeadings = []string{"says", "way", "what", "who", "account", "fund", "category", "field", "statement", "kind", "origin", "name"}

// Columns returns pointers to the cells of a rule, in the order of [RuleHeadings].
func (r *Rule) Columns() []*string {
	return []*string{&r.Says, &r.Way, &r.What, &r.Who, &r.Account, &r.Fund, &r.Category, &r.Field, &r.Statement, &r.Kind, &r.Origin, &r.Name}
}

// ParseRule returns the rule in a row with [RuleHeadings].
func ParseRule(row map[string]string) (r Rule) {
	for i, column := range r.Columns() {
		*column = row[RuleHeadings[i]]
	}
	for _, keyword := range []*string{&r.Way, &r.What, &r.Field, &r.Kind, &r.Origin} {
		*keyword = strings.ToLower(*keyword)
	}
	return r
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
	if r.Decided > 0 {
		p.About = append(p.About, [2]string{"decided", problem.Plural(r.Decided, "waiting line", "waiting lines")})
	}
	for i, rule := range r.All() {
		p.Rows = append(p.Rows, append(csvtable.Cells(rule.Columns()), strconv.Itoa(i+1)))
		if r.Matches != nil && r.Matches[i] > 0 {
			p.About = append(p.About, [2]string{"rule " + strconv.Itoa(i+1), "matches " + problem.Plural(r.Matches[i], "waiting line", "waiting lines")})
		}
	}
	return p
}
