package treasury_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestRulesStayUnlessAnEditIsValidAndFinal(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-03-01,Kim King,,20\n")
	rule := classify.Rule{Says: "Kim King", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift}}

	for want, change := range map[string]func(*classify.Rule){
		"needs words":  func(r *classify.Rule) { r.Says = "" },
		"direction":    func(r *classify.Rule) { r.Way = "up" },
		"says one of":  func(r *classify.Rule) { r.What = "loan" },
		"the field of": func(r *classify.Rule) { r.Field = "colour" },
		"the kind of":  func(r *classify.Rule) { r.Kind = "barter" },
		"the origin":   func(r *classify.Rule) { r.Origin = "guess" },
		"too long":     func(r *classify.Rule) { r.Who = strings.Repeat("a", vault.MaxNotes) },
	} {
		bad := rule
		change(&bad)
		edit := treasury.RuleEdit{BookQuestion: relief, Rules: []classify.Rule{rule, bad}}
		_, err := y.Treasury.EditRules(t.Context(), edit, nil)
		treasurytest.ExpectRefusal(t, err, want)
	}

	trial := treasury.RuleEdit{BookQuestion: relief, Rules: []classify.Rule{rule}, DryRun: true}
	tried, err := y.Treasury.EditRules(t.Context(), trial, nil)
	nodetest.Must(t, err)
	if tried.Matches[0] != 1 {
		t.Errorf("the rule matches %d waiting lines, want 1", tried.Matches[0])
	}
	if stored := y.rules().Rules; len(stored) > 0 {
		t.Errorf("these rules were stored: %+v", stored)
	}
}

func TestRenamedDonorKeepsTheirRule(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	rule := classify.Rule{Says: "K KING", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift, Fund: "General"}}
	_, err := y.Treasury.EditRules(t.Context(), treasury.RuleEdit{BookQuestion: relief, Rules: []classify.Rule{rule}}, nil)
	nodetest.Must(t, err)
	lines := y.importAnswered("Cash", statementHeadings+"2025-03-01,K KING,,20\n2025-03-02,L LANE,,7\n2025-03-03,L LANE,,8\n").Lines

	// The bank's "L LANE" is two people, so no rule can name the next one.
	table := fmt.Sprintf("reference,name\n%s,Kim King\n%s,Leo Lane\n%s,Liv Lane\n", lines[0].Ref, lines[1].Ref, lines[2].Ref)
	_, err = y.NameDonors(t.Context(), relief, sheet.File{Reader: strings.NewReader(table)}, nil)
	nodetest.Must(t, err)

	rule.Who = "Kim King"
	if got := y.rules().Rules; !slices.Equal(got, []classify.Rule{rule}) {
		t.Errorf("got the rules %+v, want only %+v", got, rule)
	}
}

func TestEachCorrectionOfANameAppliesToLaterGifts(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	first := y.importOnly("Bank", statementHeadings+"2025-03-19,MRS A LEE,standing order,30.00\n").Lines[0]
	nodetest.Must(t, y.bookPlan(y.plan().edit("LEE", "what=gift")))

	for i, name := range []string{"Ann Lee", "Anne Leigh", "Ann Lee"} {
		_, err := y.NameDonors(t.Context(), relief, sheet.File{Reader: strings.NewReader("reference,name\n" + first.Ref + "," + name + "\n")}, nil)
		nodetest.Must(t, err)

		statement := fmt.Sprintf("%s2025-%02d-19,MRS A LEE,standing order,30.00\n", statementHeadings, 4+i)
		next := y.file(treasury.Importing{Account: "Bank", DryRun: true}, bank.Mapping{}, statement).Lines[0]
		if next.Answer.Who != name {
			t.Errorf("the next gift has the name %q, want %q", next.Answer.Who, name)
		}
	}
}

func TestRuleOfARenamedAccountStopsItsLines(t *testing.T) {
	t.Parallel()
	for name, answer := range map[string]model.Answer{
		"it decides":       {What: model.AsTransfer, Account: "PayPal", Fund: "General"},
		"it adds a detail": {Category: "savings"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.addCatchAlls()
			rule := classify.Rule{Says: "Monthly", Way: classify.Left, Statement: "Bank", Answer: answer}
			y.decide(treasury.Decisions{Rule: &rule})
			y.act(books.BookAct{Rename: &books.NewLabel{Of: "Bank", Label: "Current"}})

			out := y.importOnly("Current", textHeadings+"2025-03-01,Ann,50\n2025-03-02,Monthly,-20\n")
			if states(out) != "booked wrong" || !strings.Contains(out.Lines[1].Why, `"Bank"`) {
				t.Fatalf("the lines are %+v", out.Lines)
			}

			rules := y.rules().Rules
			rules[0].Statement = "Current"
			_, err := y.EditRules(t.Context(), treasury.RuleEdit{BookQuestion: relief, Rules: rules, Deriver: &y.deriver}, nil)
			nodetest.Must(t, err)
			y.expectInbox("")
		})
	}
}
