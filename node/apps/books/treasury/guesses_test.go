package treasury_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// storeLineAs090 changes the stored state of the book's only stored line, as release 0.9.0 could leave it.
func (y *importer) storeLineAs090(change func(state object)) {
	y.t.Helper()
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	var erase []uuid.UUID
	var notes []vault.Entry
	for e, err := range y.Vault.Named(lineNote, b.VaultKeys()...) {
		nodetest.Must(y.t, err)
		var l object
		nodetest.Must(y.t, json.Unmarshal([]byte(e.Person.Notes), &l))
		change(l["state"].(object))
		text, err := json.Marshal(l)
		nodetest.Must(y.t, err)

		e.Person.Notes = string(text)
		erase = append(erase, e.ID)
		notes = append(notes, vault.NewEntry(b.ID.String(), e.Person))
	}
	_, err = y.Vault.Replace(y.t.Context(), erase, notes)
	nodetest.Must(y.t, err)
}

func TestStoredGuessCanBeAnswered(t *testing.T) {
	t.Parallel()
	for _, rejected := range []bool{false, true} {
		y := newDebtor(t)
		y.enter("P", "2025-04-01", "-45", "General")
		y.importAnswered("Bank", statementHeadings+"2025-04-02,Stone Quarry,gravel,-45.00\n")
		y.storeLineAs090(func(state object) { state["guess"] = object{"why": "its name differs", "ref": "P"} })

		guess := []string{y.inbox().Guesses[0].ID}
		if !strings.Contains(y.lockedWarnings(), "guess") {
			t.Errorf("with a locked vault, the warnings are %q", y.lockedWarnings())
		}
		if rejected {
			y.decide(treasury.Decisions{Reject: guess})
			y.answerLine("Quarry", model.AsPayment)
			y.expectTotals(map[string]int64{"Bank": 4910})
		} else {
			y.decide(treasury.Decisions{Accept: guess})
			y.expectTotals(map[string]int64{"Bank": 4955})
		}
		if left := y.inbox(); len(left.Guesses)+left.Waiting > 0 {
			t.Errorf("still open: %+v", left)
		}
	}
}

func TestLineThatAnOldPlanLeftOutCanBeAnswered(t *testing.T) {
	t.Parallel()
	const file = statementHeadings + "2025-04-02,Ann Lee,thanks,45.00\n"
	y := newDebtor(t)
	y.importOnly("Bank", file)
	y.storeLineAs090(func(state object) { state["left_out"] = model.LeftOutOfPlan })
	y.expectInbox("")

	y.importOnly("Bank", file)
	y.bookAsGift("Ann")
	y.expectTotals(map[string]int64{"Bank": 5045})
}

func TestRuleFromAnOldPlanOnlySuggests(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	rule := classify.Rule{Says: "Ann Lee", Way: classify.CameIn, Origin: classify.PlanRule, Answer: model.Answer{What: model.AsGift}}
	y.decide(treasury.Decisions{Rule: &rule})
	y.importOnly("Bank", statementHeadings+"2025-04-02,Ann Lee,thanks,45.00\n")
	y.expectInbox("1 gift")

	rule.Origin = ""
	y.decide(treasury.Decisions{Rule: &rule})
	y.expectTotals(map[string]int64{"Bank": 5045})
}
