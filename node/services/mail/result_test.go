package mail

import (
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// resultText holds a vote, and returns its result as the email has it in each language.
func resultText(t *testing.T, e ballots.Elections, o ballottest.Outcome) map[language.Tag]string {
	t.Helper()
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: o.Hold(t, e)}}, nil)
	nodetest.Must(t, err)

	texts := map[language.Tag]string{}
	for _, tag := range locale.Languages() {
		c := newLetter(tag, "result.subject", "Title", o.Name)
		addResult(c, tally, "")
		texts[tag] = c.Letter.Text()
	}
	return texts
}

func TestResultHasEveryOutcome(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	for _, o := range ballottest.Outcomes() {
		texts := resultText(t, e, o)
		if want := strings.Join(o.Says, " "); strings.Count(texts[english], want) != 1 {
			t.Errorf("%s: the email does not say %q once:\n%s", o.Name, want, texts[english])
		}
		for tag, text := range texts {
			if strings.Contains(text, "announce.") || strings.Contains(text, "<no value>") {
				t.Errorf("%s: a text is missing in %s:\n%s", o.Name, tag, text)
			}
		}
	}
}

func TestResultHasWordingAndDecidingRound(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	motion := ballottest.Outcome{
		Name:     "Roof",
		Question: ballots.DraftQuestion{Text: "Roof", Motion: true, Details: "Patch it.", Amount: "£4,000"},
		Votes:    []string{"yes"},
	}
	chair := ballottest.Outcome{
		Name:     "Chair",
		Question: ballots.DraftQuestion{Rule: ranked.InstantRunoff, Options: []ballots.DraftOption{{Label: "Rosa"}, {Label: "Sam"}, {Label: "Tom"}}},
		Votes:    []string{"rosa", "sam", "tom,sam"},
		Decide:   &ballots.TieBreak{Question: "q1", By: election.ByLot, Exclude: "tom"},
	}

	want := regexp.MustCompile(`(?s)Roof.*Patch it.*4000.00 GBP.*is carried.*Sam is elected.*deciding round.*Sam: 2.*Rosa: 1`)
	if got := resultText(t, e, motion)[english] + resultText(t, e, chair)[english]; !want.MatchString(got) {
		t.Errorf("the letters are %s", got)
	}
}

func TestTieWarningAgreesWithTheEmailOfAMotion(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	motion := ballottest.Outcome{Name: "Roof", Question: ballots.DraftQuestion{Motion: true}, Votes: []string{"yes", "no"}}
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: motion.Hold(t, e)}}, nil)
	nodetest.Must(t, err)

	c := newLetter(english, "result.subject", "Title", motion.Name)
	addResult(c, tally, "")
	warnings := strings.Join(tieWarnings(&results{tally: tally}, Summary{}), " ")
	for _, text := range []string{c.Letter.Text(), warnings} {
		if !strings.Contains(text, "motion is not carried") {
			t.Errorf("the outcome is missing from %q", text)
		}
	}
}

func TestResultSaysWhyACaveatMatters(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	motion := ballottest.Outcome{Name: "Roof", Question: ballots.DraftQuestion{Motion: true}, Votes: []string{"yes"}}
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: motion.Hold(t, e)}}, nil)
	nodetest.Must(t, err)
	tally.Caveats = []ballots.Caveat{{Kind: ballots.CaveatDepends}}

	c := newLetter(english, "result.subject", "Title", motion.Name)
	addResult(c, tally, "")
	if text := c.Letter.Text(); !strings.Contains(text, "after voting opened. That could have changed this result.") {
		t.Errorf("the email does not say why the caveat matters:\n%s", text)
	}
}

func TestMeetingResultsSayThatVotesWereWeighted(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	motion := ballottest.Outcome{Name: "Roof", Question: ballots.DraftQuestion{Motion: true}, Votes: []string{"yes"}}
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: motion.Hold(t, e)}}, nil)
	nodetest.Must(t, err)

	for _, weighted := range []bool{false, true} {
		tally.Definition.Weights = weighted
		c := newLetter(english, "result.subject", "Title", "Meeting")
		addItems(c, &results{tally: tally, items: []ballots.AgendaItem{{Result: tally}}})

		if text := c.Letter.Text(); strings.Contains(text, "Votes were weighted.") != weighted {
			t.Errorf("with weights %t, the email says:\n%s", weighted, text)
		}
	}
}

func TestRankedResultKeepsItsFractions(t *testing.T) {
	t.Parallel()
	committee := ballottest.Outcome{
		Name:     "Committee",
		Question: ballots.DraftQuestion{Rule: ranked.ScottishSTV, Seats: 2, Options: []ballots.DraftOption{{Label: "Ola"}, {Label: "Pat"}, {Label: "Quin"}}},
		Votes:    []string{"ola,quin", "ola,quin", "ola,quin", "ola,pat", "pat", "pat", "quin", "quin"},
	}
	texts := resultText(t, ballottest.Elections(nodetest.NewNode(t)), committee)

	for tag, want := range map[language.Tag]string{
		english:         `Ola: 3\S*\n- Quin: 2\.750*\n- Pat: 2\.25`,
		language.German: `Quin: 2,750*\n- Pat: 2,25`,
	} {
		if !regexp.MustCompile(want).MatchString(texts[tag]) {
			t.Errorf("the email does not match %q:\n%s", want, texts[tag])
		}
	}
}

func TestWinnerOfALotComesFirst(t *testing.T) {
	t.Parallel()
	chair := ballottest.Outcome{
		Name:     "Chair",
		Question: ballots.DraftQuestion{Rule: ranked.InstantRunoff, Options: []ballots.DraftOption{{Label: "Rosa"}, {Label: "Sam"}}},
		Votes:    []string{"rosa", "sam"},
		Decide:   &ballots.TieBreak{Question: "q1", By: election.ByLot, Exclude: "rosa"},
	}
	if text := resultText(t, ballottest.Elections(nodetest.NewNode(t)), chair)[english]; !strings.Contains(text, "- Sam: 1\n- Rosa: 1") {
		t.Errorf("the winner is not first:\n%s", text)
	}
}
