package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// InboxGroup holds the waiting lines of an account that one answer can cover. They have the same reason,
// cells and suggestion, and the same candidates, campaign or text.
type InboxGroup struct {
	// ID changes whenever the group's lines, candidates or suggestions do, so an outdated group cannot be accepted.
	ID string `json:"group"`

	Account    string               `json:"account"`
	Asset      book.Asset           `json:"asset"`
	Total      string               `json:"total"`
	Why        string               `json:"why"`
	Doubt      string               `json:"doubt,omitempty"`
	Suggestion model.Answer         `json:"suggestion"`
	Acceptable bool                 `json:"acceptable"` // every line has a suggestion
	Lines      []model.ImportedLine `json:"lines"`

	// Shared is the campaign or the text that the lines have in common, and Names says who is among them.
	// Both are private.
	Shared string   `json:"shared,omitempty"`
	Names  []string `json:"names,omitempty"`

	lines   []*model.Line
	passive bool
}

// groupKey is equal for the lines of one group.
type groupKey struct {
	why, way          string
	cells, suggestion model.Answer
	suggests, passive bool
	// shared is the first of these that a line has: candidates, a campaign, or its words.
	shared string
}

func groupKeyOf(l *model.Line, told *model.ImportedLine) groupKey {
	k := groupKey{why: cmp.Or(told.Why, classify.RuleDecides), way: classify.WayOf(l)}
	if told.Doubt == model.DoubtFollows && l.FollowsPayment() {
		k.passive = true
		return k
	}
	k.cells = told.Answer.Generalise()
	if s := told.Suggestion; s != nil {
		k.suggests = true
		k.suggestion = s.Generalise()
	}

	words := strings.Join(banktext.StableWords(l.Text), " ")
	switch {
	case k.suggests && told.Suggestion.Settles != "": // Each line is accepted as its own candidate.
	case told.Doubt == model.DoubtCandidates:
		refs := make([]string, len(told.Candidates))
		for i := range refs {
			refs[i] = told.Candidates[i].Ref
		}
		slices.Sort(refs)
		k.shared = strings.Join(refs, " ")
	case l.Fund != "":
		k.shared = l.Fund
	case !l.IsRecognisable() && l.Kind == bank.KindPayment:
		k.shared = l.Ref
	case l.Units < 0 && banktext.NamingWords(l.Text) == nil: // "Direct debit" does not make two payees alike.
		k.shared = words + string(banktext.PhraseOf(l.Party()))
	default:
		k.shared = words
	}
	return k
}

func (w *writer) groups() (groups []InboxGroup) {
	position := map[groupKey]int{}
	for _, l := range w.Lines {
		told := &w.out.Lines[l.At]
		told.Answer = told.Shown // A line that a rule now decides must not show the details of its dry run.
		told.Parts = nil
		k := groupKeyOf(l, told)
		if _, ok := position[k]; !ok {
			position[k] = len(groups)
			groups = append(groups, InboxGroup{
				Account:    w.Account.Label,
				Asset:      w.Account.Asset,
				Why:        k.why,
				Doubt:      told.Doubt,
				Suggestion: k.suggestion,
				Acceptable: k.suggests,
				passive:    k.passive,
			})
		}
		g := &groups[position[k]]
		g.Lines = append(g.Lines, *told)
		g.lines = append(g.lines, l)
	}
	for i := range groups {
		groups[i].summarise()
	}
	return groups
}

// summarise fills in the fields that follow from the group's lines.
func (g *InboxGroup) summarise() {
	var units int64
	var shown strings.Builder
	names := map[string]bool{}
	for i, l := range g.lines {
		units += l.Units
		shown.WriteString(l.Ref + string(g.Lines[i].Seen()) + g.Lines[i].Answer.Mark())
		if name := l.Subject(); name != "" && !names[name] {
			names[name] = true
			g.Names = append(g.Names, name)
		}
	}
	g.ID = model.ShortHash(shown.String())[:8]
	g.Total = g.Asset.Text(units)

	first := g.lines[0]
	hasOtherText := func(l *model.Line) bool {
		return l.Text != first.Text && !slices.Equal(banktext.StableWords(l.Text), banktext.StableWords(first.Text))
	}
	switch {
	case g.passive:
		g.Names = nil
	case !slices.ContainsFunc(g.lines, func(l *model.Line) bool { return l.Fund == "" || l.Fund != first.Fund }):
		g.Shared = first.Fund
	case !slices.ContainsFunc(g.lines, hasOtherText):
		g.Shared = first.Text
	}
}

func (g *InboxGroup) rank() int {
	in, transfer := g.Lines[0].Units > 0, g.Lines[0].Answer.What == model.AsTransfer
	switch {
	case g.Doubt == model.DoubtCandidates:
		return -1
	case g.Doubt == model.DoubtFollows:
		return 3
	case transfer:
		return 1
	case in:
		return 0
	}
	return 2
}

// RuleFor returns a rule for the lines that match says. Its answer is that of [Decisions.Change] for the
// group. See [classify.Rule.Says].
func (g *InboxGroup) RuleFor(says string, change model.Answer) classify.Rule {
	first := g.lines[0]
	a := change.Filled(g.Lines[0].Answer)
	if change.What == "" {
		a = a.Filled(g.Suggestion)
	}
	a.Who = first.Party()
	r := classify.RuleFrom(first, a)
	r.Says = says
	r.Statement = g.Account

	// If the lines have no name or text in common, the rule must match their kind.
	differs := func(l *model.Line) bool { return l.Subject() == "" || l.Subject() != first.Subject() }
	if first.Kind != bank.KindPayment && slices.ContainsFunc(g.lines, differs) {
		r.Kind = first.Kind
	}
	return r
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
