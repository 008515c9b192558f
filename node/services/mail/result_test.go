package mail

import (
	"fmt"
	"regexp"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func TestResultHasWordingAndDecidingRound(t *testing.T) {
	t.Parallel()
	c := newLetter(language.English, "result.subject", "Title", "AGM")
	motion := &ballots.DraftQuestion{Text: "Roof", Motion: true, Details: "Patch it.\nSpending limit: 40.00 GBP"}
	addQuestion(c, motion, &election.QuestionResult{Outcome: election.Outcome{Motion: election.Carried}}, ballots.Figures{})

	chair := &ballots.DraftQuestion{Options: []ballots.DraftOption{{ID: "r", Label: "Rosa"}, {ID: "s", Label: "Sam"}}}
	rounds := &election.RankedResult{Rounds: []election.RankedRound{{Votes: []string{"4", "3"}}, {Votes: []string{"4", "5"}}}}
	addQuestion(c, chair, &election.QuestionResult{Outcome: election.Outcome{Elected: []string{"s"}}, Ranked: rounds},
		ballots.Figures{Options: []ballots.OptionFigures{{ID: "r", Votes: 4}, {ID: "s", Votes: 3}}})

	want := regexp.MustCompile(`Roof Patch it.*40.00 GBP.*was carried.*deciding round.*\[Sam 5\] \[Rosa 4\]`)
	if got := fmt.Sprint(c.Blocks); !want.MatchString(got) {
		t.Errorf("the letter is %s", got)
	}
}
