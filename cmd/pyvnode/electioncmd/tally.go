package electioncmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

func newElectionTallyCmd(a *cli.App) *cobra.Command {
	return newBallotQuestion(a, "tally", "Count a ballot",
		`Shows the votes for each option, and the turnout. The count is provisional, and covers only this node's
entries, until the ballot's close is confirmed. --at counts as of one ledger entry, which gives the same result on
every node.

A secret ballot shows only its turnout until it is closed and the trustees have decrypted the totals.

The outcome can differ from the result document: it omits options without a vote if the ballot requires that, skips
ranked ties that cannot change the winners, and applies "pyvnode election decide". "The outcome depends" means that
late, replaced or contested voters could have changed it. Your statutes then decide.`,
		`  pyvnode election tally 4f1d22
  pyvnode election tally 4f1d22 --in all.entries --genesis genesis.json`,
		func(cmd *cobra.Command, e ballots.Elections, q ballots.BallotQuestion, p problem.Progress) (func(io.Writer) error, error) {
			t, err := e.Tally(cmd.Context(), ballots.TallyQuestion{BallotQuestion: q}, p)
			return func(w io.Writer) error {
				if a.JSON() {
					return terminal.PrintJSON(w, t)
				}
				return printTally(w, t)
			}, err
		})
}

// printTally prints a count, question by question.
func printTally(w io.Writer, t *ballots.Tally) error {
	if t.EndedAs == ballots.Cancelled {
		return terminal.Pairs(w, cli.BallotRow(t.BallotName), [2]string{"count", ballots.EndedWarning(t.EndedAs)})
	}

	count := string(t.Final)
	switch {
	case t.Phase == election.PhaseClosed && t.Final == ballots.Provisional:
		count = "provisional: the close is not confirmed yet"
	case t.Phase != election.PhaseClosed && t.Final == ballots.Provisional:
		count = "provisional: the ballot is " + string(t.Phase)
	case t.Phase != election.PhaseClosed:
		count += "; the ballot is " + string(t.Phase)
	}
	secrecy := t.Secrecy()
	rows := [][2]string{cli.BallotRow(t.BallotName), {"count", cmp.Or(ballots.EndedWarning(t.EndedAs), secrecy, count)}}
	rows = append(rows, decryptionRows(t.Decryption)...)
	rows = append(rows, cli.LabelledRows("warning", t.Warnings)...)
	if t.Test {
		rows = append(rows, [2]string{"test", "this is a rehearsal"})
	}
	if secrecy != "" {
		rows = append(rows, [2]string{"voted", votedText(t)})
	}
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	if secrecy == "" {
		for i := range t.Document.Questions {
			if err := printQuestion(w, t, i); err != nil {
				return err
			}
		}
	}
	rows = [][2]string{{"events", eventsText(t.Document.Counts)}}
	if held := t.Document.Proxies; held != nil && held.Number > 0 {
		rows = append(rows, [2]string{"proxies", "of the voters, " + amountText(*held, t.Definition.Weights) + " had their vote held by another one"})
	}
	if secrecy == "" && (t.Phase == election.PhaseClosed || t.At != nil) {
		rows = append(rows, [2]string{"digest", t.Digest.String()})
	}
	return errors.Join(terminal.PrintLine(w, ""), terminal.Pairs(w, rows...))
}

// decryptionRows says whether secret totals are proved, if there are any.
func decryptionRows(state election.Decryption) [][2]string {
	if state == "" {
		return nil
	}
	return [][2]string{{"decryption", string(state)}}
}

// votedText describes the turnout, which is the same for every question.
func votedText(t *ballots.Tally) string {
	all := &t.Document.Questions[0].All
	text := amountText(all.Voted(), t.Definition.Weights) + " of " + amountText(all.Registered, t.Definition.Weights)
	if percent := t.Figures[0].Turnout.Percent(); percent != "" {
		text += ", " + percent
	}
	return text
}

// printQuestion prints the count of one question, with options sorted by votes.
func printQuestion(w io.Writer, t *ballots.Tally, question int) error {
	q, r, f := &t.Definition.Questions[question], t.ResultOf(question), t.Figures[question]
	weights, alone := t.Definition.Weights, r.All.WeightsAlone()
	err := errors.Join(terminal.PrintLine(w, ""), terminal.Pairs(w, [2]string{q.ID + ":", q.Text + " (" + choiceText(q) + ")"}))
	if q.Motion {
		err = errors.Join(err, printWording(w, q.Details, t.Definition.Rewords))
	}
	if t.Definition.By != "" {
		return errors.Join(err, printAttested(w, t, question))
	}
	heads, widths := []string{"  VOTES", "  SHARE", "OPTION"}, []int{7, 7, 0}
	switch {
	case alone:
		heads, widths = []string{"    WEIGHT", "  SHARE", "OPTION"}, []int{10, 7, 0}
	case weights:
		heads, widths = []string{"  VOTES", "    WEIGHT", "  SHARE", "OPTION"}, []int{7, 10, 7, 0}
	}
	err = errors.Join(err, terminal.Columns(w, widths, heads...))
	order := make([]int, len(q.Options))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(f.Options[b].Votes, f.Options[a].Votes) })
	for _, i := range order {
		got := r.All.Options[i].Amount
		var cells []string
		if !alone {
			cells = append(cells, fmt.Sprintf("%7d", got.Number))
		}
		if weights {
			cells = append(cells, fmt.Sprintf("%10d", got.Weight))
		}
		cells = append(cells, fmt.Sprintf("%7s", cmp.Or(f.Options[i].Share(), "-")), optionText(q, i)+markText(t, question, q.Options[i].ID))
		err = errors.Join(err, terminal.Columns(w, widths, cells...))
	}
	err = errors.Join(err, printRounds(w, t, q, r))
	all := &r.All
	voted := fmt.Sprintf("valid %s, blank %s", amountText(all.Valid, weights), amountText(all.Blank, weights))
	if alone {
		voted = fmt.Sprintf("voted %s, of which a weight of %d is blank", amountText(all.Voted(), weights), all.Blank.Weight)
	}
	for _, line := range slices.Concat([]string{
		fmt.Sprintf("%s, not voted %s, withdrawn %s: together the %s registered", voted,
			amountText(all.NotVoted, weights), amountText(all.Withdrawn, weights), amountText(all.Registered, weights)),
		thresholdLine(t, q, r, &f),
	}, outcomeLines(t, question), []string{turnoutLine(q, r, &f), dependsText(r, weights), doubtfulLine(q, &f)}) {
		if line != "" {
			err = errors.Join(err, terminal.Indented(w, line))
		}
	}
	return err
}

// markText returns the note after an option's label, such as "(elected)".
func markText(t *ballots.Tally, question int, id string) string {
	standing := t.StandingOf(t.ResultOf(question), id)
	if standing == ballots.NoStanding {
		return ""
	}
	return "  (" + string(standing) + ")"
}

// printRounds prints the rounds of a ranked count. The table above them shows first preferences.
func printRounds(w io.Writer, t *ballots.Tally, q *ballots.DraftQuestion, r *election.QuestionResult) (err error) {
	if r.Ranked == nil {
		return nil
	}
	labels := map[string]string{}
	for _, o := range q.Options {
		labels[o.ID] = o.Label
	}
	for i, round := range r.Ranked.Rounds {
		text := fmt.Sprintf("Round %d: ", i+1)
		switch round.Action {
		case ranked.First:
			text += "first preferences"
		case ranked.Surplus:
			text += "the surplus of " + labels[round.From] + " goes on"
		case ranked.Exclusion:
			text += labels[round.From] + " is excluded"
		}
		var votes []string
		for n, has := range round.Votes {
			votes = append(votes, q.Options[n].Label+" "+has)
		}
		text += ". " + strings.Join(votes, ", ") + "; without a further preference " + round.Exhausted + "; needed " + round.Needed + "."
		for _, id := range round.Elected {
			if !t.InDoubt() {
				text += " " + labels[id] + " is elected."
			}
		}
		err = errors.Join(err, terminal.Indented(w, text))
	}
	return err
}

// thresholdLine gives the figures that the threshold is applied to, and the decision on a motion.
func thresholdLine(t *ballots.Tally, q *ballots.DraftQuestion, r *election.QuestionResult, f *ballots.Figures) string {
	switch {
	case q.Threshold == nil:
		return ""
	case r.Motion == "":
		return fmt.Sprintf("Shares are of %d. An option needs %s, which is %d.", f.Base, thresholdText(q.Threshold), f.Needed)
	}
	return fmt.Sprintf("The %s is %s: %d of %d are for it, and it takes %s, which is %d.",
		motionKind(t), t.MotionOutcome(r), f.Options[0].Votes, f.Base, thresholdText(q.Threshold), f.Needed)
}

// turnoutLine describes the turnout if it has a minimum or is weighted.
func turnoutLine(q *ballots.DraftQuestion, r *election.QuestionResult, f *ballots.Figures) string {
	switch {
	case r.TurnoutMissed == 1:
		return fmt.Sprintf("Too few voted: %s have to. The turnout is %v, and it takes %d.", thresholdText(q.Turnout), f.Turnout, f.TurnoutNeeded)
	case q.Turnout != nil:
		return fmt.Sprintf("The turnout is %v, and it takes %d.", f.Turnout, f.TurnoutNeeded)
	case f.Turnout.ByWeight:
		return fmt.Sprintf("The turnout is %v.", f.Turnout)
	}
	return ""
}

// doubtfulLine names the candidates whose outcome doubtful voters could have changed.
func doubtfulLine(q *ballots.DraftQuestion, f *ballots.Figures) string {
	var labels []string
	for i, o := range f.Options {
		if o.Doubtful {
			labels = append(labels, q.Options[i].Label)
		}
	}
	if q.Motion || len(labels) == 0 {
		return ""
	}
	return "They could have changed the outcome for: " + strings.Join(labels, "; ") + "."
}

// outcomeLines explains ties, decisions, and any other difference between the outcome and the result
// document.
func outcomeLines(t *ballots.Tally, question int) (lines []string) {
	q, o := &t.Definition.Questions[question], t.OutcomeOf(question)
	leftOut, elected := t.Unvoted(question)
	if len(leftOut) > 0 {
		lines = append(lines, "Not elected without a vote, although the result document lists them: "+strings.Join(q.Labels(leftOut), "; ")+".")
	}
	if len(elected) > 0 && t.StandingOf(t.ResultOf(question), elected[0]) == ballots.Elected {
		lines = append(lines, "WARNING: elected without a single vote, which this ballot allows: "+strings.Join(q.Labels(elected), "; ")+".")
	}
	decided := false // but not confirmed yet
	for _, d := range t.DecisionsOn(question) {
		decided = decided || d.State == ballots.DecisionPending
		lines = append(lines, fmt.Sprintf("The registrar states that %s.%s", q.DescribeDecision(&d), map[ballots.DecisionState]string{
			ballots.DecisionPending: " This counts once cosigners have confirmed it.",
			ballots.DecisionUnused:  " This is unused: it settles no open tie.",
		}[d.State]))
	}
	if o.Immaterial {
		lines = append(lines, "A tie in the count needs no lot: every choice elects the same options. The rounds take the first one on the ballot.")
	}
	if len(o.Tied) > 0 {
		lines = append(lines, "Tie: "+q.DescribeTie(&o)+".")
		if t.Phase == election.PhaseClosed && !decided {
			lines = append(lines, "If the statutes settle it, record that with: pyvnode election decide "+t.Short())
		}
	}
	return lines
}

func dependsText(r *election.QuestionResult, weights bool) string {
	text := ""
	for _, part := range []struct {
		t    *election.DocumentTotals
		what string
	}{{&r.Late, "late"}, {&r.Replaced, "replaced"}, {&r.Contested, "contested"}} {
		if part.t.Registered.Number > 0 {
			text += fmt.Sprintf("%s %s, %s of them voted. ", amountText(part.t.Registered, weights), part.what,
				amountText(part.t.Voted(), weights))
		}
	}
	if r.OutcomeDepends == 1 {
		text += "The outcome depends on them: the statutes decide, not this program."
	}
	return strings.TrimSpace(text)
}

// eventsText gives the number of events in each class.
func eventsText(t count.Tally) string {
	parts := []string{}
	for _, class := range []count.Class{
		election.Counted, election.Uncast, election.Withdrawn, election.Superseded, election.Refused, election.Copy, election.Administrative,
	} {
		if n := t.Of(class); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, class))
		}
	}
	return fmt.Sprintf("%d: %s", t.Sum(), strings.Join(parts, ", "))
}

func motionKind(t *ballots.Tally) string {
	if ballots.IsAmendment(t.Definition.Rewords, t.Definition.Number) {
		return "amendment"
	}
	return "motion"
}

// printWording prints the details of a motion and, for an amendment, the wording that it replaces.
func printWording(w io.Writer, details string, rewords *election.Rewording) (err error) {
	if rewords != nil {
		details = "Before: " + rewords.Base + "\nAs amended: " + details
	}
	for line := range strings.Lines(details) {
		err = errors.Join(err, terminal.Indented(w, strings.TrimSpace(line)))
	}
	return err
}

// printAttested prints the result of a question that was voted on by hands or on paper.
func printAttested(w io.Writer, t *ballots.Tally, question int) (err error) {
	c := t.Tellers()
	if c == nil {
		return terminal.Indented(w, "There is no result from the tellers.")
	}
	lines := []string{"Voted on " + ballots.DescribeAttested(t.Definition.By, c) + "."}
	if c.Declared != "" {
		declared := string(c.Declared)
		if t.InDoubt() {
			declared = string(ballots.Undetermined)
		}
		lines = append(lines, fmt.Sprintf("The %s is %s.", motionKind(t), declared))
	} else {
		q, r, f, totals := &t.Definition.Questions[question], t.ResultOf(question), t.Figures[question], c.Totals[question]
		for i, votes := range totals.Options {
			lines = append(lines, fmt.Sprintf("%s: %d%s", optionText(q, i), votes, markText(t, question, q.Options[i].ID)))
		}
		lines = append(lines, fmt.Sprintf("valid %d, blank %d, spoilt %d, of %d present", totals.Valid, totals.Blank, totals.Spoilt, c.Present),
			thresholdLine(t, q, r, &f), turnoutLine(q, r, &f))
	}
	for _, line := range append(lines, outcomeLines(t, question)...) {
		if line != "" {
			err = errors.Join(err, terminal.Indented(w, line))
		}
	}
	return err
}
