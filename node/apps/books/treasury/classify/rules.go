package classify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// Rule classifies the statement lines that meet its conditions. The first matching rule with a What
// decides. A rule without one only supplies a name, account, fund or category.
type Rule struct {
	// Says is the text that the field must equal, ignoring case, accents and punctuation. With a *, the
	// field must contain its words, and a * alone matches every line. " | " separates alternatives. A
	// line's reference matches only that line.
	Says string `json:"says"`
	Way  string `json:"way"`           // [CameIn], [Left] or [BothWays]
	Who  string `json:"who,omitempty"` // the name to store in the vault, if it differs from the bank's
	model.Answer

	// Field is one of [RuleFields]. By default, Says is compared with the name, or else the text, and
	// words are looked for in the name, text and note.
	Field string `json:"field,omitempty"`
	// Name is the name that a line must also have, if Field is "wording". Says may then be empty.
	Name      string `json:"name,omitempty"`
	Statement string `json:"statement,omitempty"` // the label of the statement's account; default: any
	Kind      string `json:"kind,omitempty"`      // one of [bank.Kinds]; default: those that suit What
	Origin    string `json:"origin,omitempty"`    // [StarterRule], [OldRule], [PlanRule], [ScriptRule] or empty
}

// Directions of the lines that a rule applies to.
const (
	CameIn   = "in"
	Left     = "out"
	BothWays = "both"
)

// Values of [Rule.Origin].
const (
	StarterRule = "starter" // Every book begins with these rules.
	OldRule     = "old"     // The rule is from a release that ignored words with digits.
	// Releases up to 0.9.0 learned these from the rows of plans. They only suggest until they are saved.
	PlanRule   = "plan"
	ScriptRule = "script"
)

// The fields of a line that a rule can test.
const (
	fieldName     = "name"
	fieldText     = "text"
	fieldNote     = "note"
	fieldType     = "type"
	fieldFund     = "fund"
	fieldCategory = "category"

	// FieldWording is the text without its numbers and months.
	FieldWording = "wording"
)

// RuleFields lists the values of [Rule.Field].
var RuleFields = []string{fieldName, fieldText, fieldNote, fieldType, fieldFund, fieldCategory, FieldWording}

const (
	anyText = "*"

	// AlternativeSeparator separates the alternatives in [Rule.Says].
	AlternativeSeparator = " | "
)

// suitedKinds lists the kinds, besides payments, to which a rule without a Kind applies. A rule for a
// donor must not turn their refund or fee into a gift.
var suitedKinds = map[string][]string{
	model.AsTransfer: {bank.KindTransfer},
	model.AsFee:      {bank.KindFee},
	model.AsIncome:   {bank.KindInterest},
	model.AsSkipped:  bank.Kinds,
	"":               bank.Kinds,
}

// Check validates a rule. It returns the problem, or "" if there is none.
func (r *Rule) Check() string {
	switch {
	case r.Name != "" && r.Field != FieldWording:
		return "only a rule with the field " + FieldWording + " can have a name"
	case vault.Fold(r.Says+r.Name) == "" && r.Says != anyText:
		return "a rule needs words from the bank's description, or * for every line"
	case r.Way != CameIn && r.Way != Left && r.Way != BothWays:
		return "the direction of a rule is in, out or both"
	case r.What != "" && !slices.Contains(model.LineKinds, r.What):
		return "a rule says one of " + strings.Join(model.LineKinds, ", ")
	case r.Field != "" && !slices.Contains(RuleFields, r.Field):
		return "the field of a rule is one of " + strings.Join(RuleFields, ", ")
	case r.Kind != "" && !slices.Contains(bank.Kinds, r.Kind):
		return "the kind of a rule is one of " + strings.Join(bank.Kinds, ", ")
	case !slices.Contains([]string{"", StarterRule, OldRule, PlanRule, ScriptRule}, r.Origin):
		return "the origin of a rule is starter, old, plan, script or empty"
	}
	return ""
}

// HasWildcard reports whether a rule looks for words within a text, instead of a whole text.
func (r *Rule) HasWildcard() bool { return strings.Contains(r.Says, anyText) }

func (r *Rule) catchesAll() bool { return r.Says == anyText && r.Kind == "" }

// Conditions returns a value that is equal for rules that match the same lines.
func (r *Rule) Conditions() Rule {
	c := Rule{Says: vault.Fold(r.Says), Way: r.Way, Field: r.Field, Name: vault.Fold(r.Name), Statement: r.Statement, Kind: r.Kind}
	if r.HasWildcard() {
		c.Says += anyText
	}
	return c
}

// numberedRule is a rule that is prepared for matching.
type numberedRule struct {
	*Rule
	number   int // its position in the list, from 1
	patterns []banktext.Phrase
	// isOrphan is set if no account has the label in Statement, as after a renaming. The rule may then be
	// meant for any account.
	isOrphan bool
}

// onlySuggests returns why the rule may not book a line that it matches, or "" if it may.
func (r *numberedRule) onlySuggests(l *model.Line) (why string) {
	switch {
	case r.Origin == StarterRule && r.Kind == "":
		return "a word in its text suggests it"
	case r.Origin == PlanRule, r.Origin == ScriptRule:
		return fmt.Sprintf("rule %d says so, which came from a plan and has not been saved", r.number)
	case r.Origin == OldRule && !r.HasWildcard() && r.Field == "" && !r.matchesSubject(l):
		return fmt.Sprintf("rule %d says so if numbers are ignored", r.number)
	}
	return ""
}

// matchesSubject reports whether the rule has a line's reference, or its whole name or text.
func (r *numberedRule) matchesSubject(l *model.Line) bool {
	return slices.ContainsFunc(subjectsOf(l), func(p banktext.Phrase) bool { return slices.Contains(r.patterns, p) })
}

func subjectsOf(l *model.Line) []banktext.Phrase {
	subjects := []banktext.Phrase{banktext.PhraseOf(l.Ref), banktext.PhraseOf(l.Subject())}
	if l.Name != "" {
		subjects = append(subjects, banktext.PhraseOf(cmp.Or(l.Who, l.Text)))
	}
	return subjects
}

// RuleSet holds the rules for one account. A book can have a rule for each of thousands of donors,
// so the rules for an exact name or text are indexed. The others are scanned.
type RuleSet struct {
	bySubject map[banktext.Phrase][]*numberedRule
	byWording map[nameAndText][]*numberedRule
	scanned   []*numberedRule
}

// nameAndText holds the words of a line or a rule, without numbers and months.
type nameAndText struct{ name, text string }

// NewRuleSet prepares the rules that apply to the one of a book's accounts that has a label.
func NewRuleSet(rules []Rule, account string, all []books.BookAccount) RuleSet {
	set := RuleSet{bySubject: map[banktext.Phrase][]*numberedRule{}, byWording: map[nameAndText][]*numberedRule{}}
	for i := range rules {
		r := &numberedRule{Rule: &rules[i], number: i + 1}
		if r.Statement != "" && !strings.EqualFold(r.Statement, account) {
			isNamed := func(a books.BookAccount) bool { return strings.EqualFold(r.Statement, a.Label) }
			if slices.ContainsFunc(all, isNamed) {
				continue
			}
			r.isOrphan = true
		}
		if r.Field == FieldWording {
			key := nameAndText{stableText(r.Name), stableText(r.Says)}
			set.byWording[key] = append(set.byWording[key], r)
			continue
		}
		r.patterns = []banktext.Phrase{banktext.PhraseOf(r.Says)}
		if r.Origin != OldRule && strings.Contains(r.Says, AlternativeSeparator) {
			r.patterns = nil
			for text := range strings.SplitSeq(r.Says, AlternativeSeparator) {
				r.patterns = append(r.patterns, banktext.PhraseOf(text))
			}
		}
		if r.Rule.HasWildcard() || r.Field != "" {
			set.scanned = append(set.scanned, r)
			continue
		}
		for _, p := range r.patterns {
			set.bySubject[p] = append(set.bySubject[p], r)
		}
	}
	return set
}

// Matching returns the rules that match a line, in order.
func (set RuleSet) Matching(l *model.Line) (found []*numberedRule) {
	if len(set.bySubject) > 0 {
		for _, subject := range subjectsOf(l) {
			found = append(found, set.bySubject[subject]...)
		}
		found = append(found, set.withoutDigits(l)...)
	}
	if len(set.byWording) > 0 {
		name, text := stableText(l.Party()), stableText(l.Text)
		found = slices.Concat(found, set.byWording[nameAndText{name, text}], set.byWording[nameAndText{"", text}])
	}
	found = slices.DeleteFunc(found, func(r *numberedRule) bool { return !r.suits(l) })

	for _, r := range set.scanned {
		if r.suits(l) && r.matchesText(l) {
			found = append(found, r)
		}
	}
	slices.SortFunc(found, func(a, b *numberedRule) int { return a.number - b.number })
	return slices.Compact(found)
}

// withoutDigits returns the old rules that match a line if words with digits are ignored.
func (set RuleSet) withoutDigits(l *model.Line) []*numberedRule {
	if l.Who != "" {
		return nil
	}
	words := slices.DeleteFunc(strings.Fields(l.Text), func(w string) bool { return strings.ContainsFunc(w, unicode.IsDigit) })
	found := slices.Clone(set.bySubject[banktext.PhraseOf(words...)])
	return slices.DeleteFunc(found, func(r *numberedRule) bool { return r.Origin != OldRule })
}

func (r *Rule) suits(l *model.Line) bool {
	switch {
	case r.Way != BothWays && r.Way != WayOf(l):
		return false
	case r.Kind != "":
		return r.Kind == l.Kind
	}
	return l.Kind == bank.KindPayment || slices.Contains(suitedKinds[r.What], l.Kind)
}

func (r *numberedRule) matchesText(l *model.Line) bool {
	switch {
	case r.Says == anyText:
		return true
	// Only the user's own rules search the note, because a starter rule's words are too common
	// there.
	case r.Field == "":
		return slices.ContainsFunc(r.patterns, l.Said.Has) || (r.Origin == "" && slices.ContainsFunc(r.patterns, l.Noted.Has))
	case r.Rule.HasWildcard():
		return slices.ContainsFunc(r.patterns, banktext.PhraseOf(fieldOf(l, r.Field)).Has)
	}
	text := fieldOf(l, r.Field)
	for cell := range strings.SplitSeq(text, "; ") { // a text can join several columns
		if cell != text && slices.Contains(r.patterns, banktext.PhraseOf(cell)) {
			return true
		}
	}
	return text != "" && slices.Contains(r.patterns, banktext.PhraseOf(text))
}

// LiteralText removes the characters that have a meaning in [Rule.Says]. Card statements are full of stars.
var LiteralText = strings.NewReplacer(anyText, " ", "|", " ")

// RuleFrom returns the rule that gives an answer to the lines with the same counterparty or text.
func RuleFrom(l *model.Line, a model.Answer) Rule {
	r := Rule{Says: vault.Clean(LiteralText.Replace(l.Subject())), Way: WayOf(l), Answer: a.Generalise()}
	if a.Who != l.Party() {
		r.Who = a.Who
	}
	if !r.suits(l) {
		r.Kind = l.Kind
	}
	return r
}

// WayOf returns the direction of a line's money: [CameIn] or [Left].
func WayOf(l *model.Line) string {
	if l.Units < 0 {
		return Left
	}
	return CameIn
}

func fieldOf(l *model.Line, name string) string {
	switch name {
	case fieldName:
		return l.Party()
	case fieldNote:
		return l.Note
	case fieldType:
		return l.Type
	case fieldFund:
		return l.Fund
	case fieldCategory:
		return l.Category
	}
	return l.Text
}

// AppliedRules returns the numbers of the rule that decides a line, and of those that add details.
func (c *Classifier) AppliedRules(l *model.Line) (numbers []int) {
	decided := false
	for _, r := range c.rules.Matching(l) {
		if r.What == "" || !decided {
			numbers = append(numbers, r.number)
		}
		decided = decided || r.What != ""
	}
	return numbers
}
