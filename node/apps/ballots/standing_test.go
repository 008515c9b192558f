package ballots

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/election"
)

// chairTally returns a closed count in which Ana beats Ben by three votes to one.
func chairTally() *Tally {
	votes := func(n int64) election.Amount { return election.Amount{Number: n, Weight: n} }
	result := election.QuestionResult{ID: "q1", Seats: 1}
	result.Elected = []string{"ana"}
	result.All.Registered = votes(4)
	result.All.Valid = votes(4)
	result.All.Options = []election.OptionTotals{{ID: "ana", Amount: votes(3)}, {ID: "ben", Amount: votes(1)}}
	options := []DraftOption{{ID: "ana", Label: "Ana"}, {ID: "ben", Label: "Ben"}}

	return &Tally{
		BallotName: BallotName{Title: "Chair"},
		Phase:      election.PhaseClosed,
		Final:      Final,
		Definition: &BallotDraft{Questions: []DraftQuestion{{ID: "q1", Text: "Who?", Options: options}}},
		Document:   &election.Document{Questions: []election.QuestionResult{result}},
	}
}

func resultsCSV(t *testing.T, tally *Tally, totals bool) string {
	t.Helper()
	var out strings.Builder
	if err := writeResults(&out, tally, totals); err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(out.String(), "\r\n", "\n")
}

func TestNobodyIsElectedWhileTheCountIsInDoubt(t *testing.T) {
	t.Parallel()
	ranked := &election.RankedResult{Rounds: []election.RankedRound{{Votes: []string{"3", "1"}, Elected: []string{"ana"}}}}
	for _, c := range []struct {
		name       string
		alarms     int
		decryption election.Decryption
		want       string
	}{
		{name: "a count without an alarm elects", want: "elected"},
		{name: "unproved totals elect", decryption: election.DecryptionUnproved, want: "elected"},
		{name: "a forked log elects nobody", alarms: 1, want: "in doubt"},
		{name: "contradicted totals elect nobody", decryption: election.DecryptionContradicted, want: "in doubt"},
	} {
		tally := chairTally()
		tally.Decryption = c.decryption
		tally.Document.Alarms = make([]election.Alarm, c.alarms)
		tally.Document.Questions[0].Ranked = ranked
		tally.Document.Close = new(tally.Digest)

		certificate := &CheckedCertificate{Document: tally.Document, Decryption: c.decryption}
		summary := &election.Summary{Items: []election.ItemSummary{{
			Document:  tally.Document,
			Questions: []election.SummaryQuestion{{Labels: []string{"Ana", "Ben"}}},
			Outcome:   []election.SummaryOutcome{{Elected: []string{"ana"}}},
		}}}
		for place, text := range map[string]string{
			"results.csv":     resultsCSV(t, tally, true),
			"the recount":     fmt.Sprint(totalsOf(tally)),
			"the certificate": fmt.Sprint(certificate.Results()),
			"the summary":     fmt.Sprint(DescribeSummary(summary, nil, SummaryItem{Tally: tally})),
		} {
			if !strings.Contains(text, c.want) || strings.Contains(text, "elected") != (c.want == "elected") {
				t.Errorf("%s: want %q in %s:\n%s", c.name, c.want, place, text)
			}
		}
	}
}

func TestCertificatesLabelFirstChoices(t *testing.T) {
	t.Parallel()
	for _, ranked := range []*election.RankedResult{nil, {}} {
		document := chairTally().Document
		document.Questions[0].Ranked = ranked
		certificate := &CheckedCertificate{Document: document}
		summary := &election.Summary{Items: []election.ItemSummary{{
			Document:  document,
			Questions: []election.SummaryQuestion{{Labels: []string{"Ana", "Ben"}}},
			Outcome:   []election.SummaryOutcome{{Elected: []string{"ana"}}},
		}}}

		want := ranked != nil
		for _, rows := range [][][2]string{certificate.Results(), DescribeSummary(summary, nil)} {
			if got := strings.Contains(fmt.Sprint(rows), "first choices"); got != want {
				t.Errorf("mentions first choices: %v, want %v: %v", got, want, rows)
			}
		}
	}
}

func TestNoMotionIsCarriedWhileTheCountIsInDoubt(t *testing.T) {
	t.Parallel()
	for alarms, want := range []string{"motion carried", "motion in doubt"} {
		tally := chairTally()
		tally.Document.Alarms = make([]election.Alarm, alarms)
		tally.Document.Questions[0].Outcome = election.Outcome{Motion: election.Carried}
		if got := tally.Outcome(tally.ResultOf(0), "ana"); got != want {
			t.Errorf("with %d alarms: %q, want %q", alarms, got, want)
		}
	}
}

func TestStandingOf(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name          string
		phase         election.Phase
		elected, tied []string
		want          CandidateStanding
	}{
		{"a winner is elected at the close", election.PhaseClosed, []string{"ana"}, nil, Elected},
		{"a winner is only ahead until then", election.PhaseOpen, []string{"ana"}, nil, Ahead},
		{"a tie for the last seat elects nobody", election.PhaseClosed, nil, []string{"ana", "ben"}, Tied},
		{"a tie between surpluses costs no seat", election.PhaseClosed, []string{"ana", "ben"}, []string{"ana", "ben"}, Elected},
		{"a loser has no standing", election.PhaseClosed, []string{"ben"}, nil, NoStanding},
	} {
		tally := chairTally()
		tally.Phase = c.phase
		result := &tally.Document.Questions[0]
		result.Elected = c.elected
		result.Tied = c.tied

		if got := tally.StandingOf(result, "ana"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
