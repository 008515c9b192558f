package electioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/text/language"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
)

func newElectionCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("election", "Run ballots: define, open, vote at a desk, close, count")
	cmd.AddCommand(
		newElectionDefineCmd(a), newElectionAmendCmd(a), newElectionTrusteeCmd(a), newElectionServeCmd(a), newElectionRollCmd(a), newElectionRegisterCmd(a), newElectionCardsCmd(a), newElectionReissueCmd(a), newElectionMoveCmd(a), newElectionProxyCmd(a), newElectionVotersCmd(a), newElectionOpenCmd(a), newElectionRemindCmd(a),
		newElectionCastCmd(a), newElectionUncastCmd(a), newElectionWithdrawCmd(a), newElectionChallengeCmd(a),
		newElectionRescheduleCmd(a), newElectionClosingCmd(a), newElectionCloseCmd(a),
		newElectionListCmd(a), newElectionStatusCmd(a), newElectionTallyCmd(a), newElectionDecideCmd(a), newElectionExplainCmd(a),
		newElectionEventsCmd(a), newElectionResultCmd(a), newElectionSummaryCmd(a), newElectionCertifyCmd(a),
		newElectionCertificateCmd(a), newElectionMinutesCmd(a),
		newElectionCheckCmd(a), newElectionCheckSealedCmd(a), newElectionExportCmd(a),
	)
	terminal.GroupCommands(cmd, electionGroups)
	return cmd
}

// runAction performs an action on a ballot and prints the result.
func runAction(a *cli.App, cmd *cobra.Command, w *cli.ActionFlags, act ballots.Act) error {
	ctx := cmd.Context()
	act.DryRun = w.DryRun
	if w.DryRun {
		return a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error { return actIn(ctx, a, e, w, act) })
	}
	return a.PutAndWait(ctx, &w.Waiting, func() error {
		return writingElections(ctx, a, func(e ballots.Elections) error { return actIn(ctx, a, e, w, act) })
	})
}

func actIn(ctx context.Context, a *cli.App, e ballots.Elections, w *cli.ActionFlags, act ballots.Act) error {
	p := a.ShowProgress()
	defer p.Stop()
	done, err := ballotops.ActInBallot.Run(ctx, a.Caller().Showing(p.Show), e, act)
	p.Stop()
	if err != nil {
		return err
	}
	w.Waiting.Others = done.Safe
	if w.Then != nil && !w.DryRun {
		err = w.Then(done)
	}
	return errors.Join(printActed(a, done), err)
}

// writingElections calls do with write access to the ballots, through the running node if there is
// one.
func writingElections(ctx context.Context, a *cli.App, do func(ballots.Elections) error) error {
	return a.WithClientOrWriter(ctx, func(c *localapi.Client) error { return do(remote.Elections(c)) },
		func(n *node.Node, w *intake.Writer) error { return do(n.Elections(w)) })
}

// newBallotAct builds a command whose only argument is a ballot.
func newBallotAct(a *cli.App, act *ballots.Act, short, long string) *cobra.Command {
	var w cli.ActionFlags
	action := act.Action
	cmd := &cobra.Command{
		Use:     string(action) + " BALLOT",
		Short:   short,
		Long:    long,
		Example: "  pyvnode election " + string(action) + " 4f1d22\n  pyvnode election " + string(action) + " \"New roof\" --dry-run",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			act.Ballot = args[0]
			return runAction(a, cmd, &w, *act)
		},
	}
	w.AddFlags(cmd.Flags())
	return cmd
}

func newElectionServeCmd(a *cli.App) *cobra.Command {
	return newBallotAct(a, &ballots.Act{Action: election.ActionServe}, "Make this node a voting desk for a ballot",
		`Announces that this node accepts votes as one of a ballot's desks. Only votes that it writes afterwards
count, and only users with the desk role can cast them.

BALLOT is the ballot's title or a prefix of its ID.`)
}

func newElectionOpenCmd(a *cli.App) *cobra.Command {
	act := &ballots.Act{Action: election.ActionOpen}
	cmd := newBallotAct(a, act, "Open a ballot, and fix its roll",
		`Opens a ballot. This node must be its registrar. The number and total weight of voters are published,
and the registrar can no longer remove anyone. Voters registered later are marked as late, and count only if the ballot
allows that.`)
	cmd.Flags().BoolVar(&act.WithoutVoters, "without-voters", false, "open it although nobody is registered yet")
	cmd.Flags().BoolVar(&act.AcceptRisk, "accept-risk", false, "open it despite rare weights, a restored roll or reversed answers")
	cmd.PostRun = func(cmd *cobra.Command, _ []string) { askForBackup(cmd.Context(), a) }
	return cmd
}

func newElectionClosingCmd(a *cli.App) *cobra.Command {
	var yes bool
	cmd := newBallotAct(a, &ballots.Act{Action: election.ActionClosing}, "Announce the end of a ballot",
		`Announces that voting ends. Desks stop accepting votes automatically, and each cosigner states which
votes it has seen. This takes a minute or two, and votes that reach the cosigners in time still count. Then close the
ballot with "pyvnode election close".

On a terminal the command asks first before the planned end, if at least half of the voters (or of their weight) have
not voted, if a minimum turnout is not reached, or if the totals of a secret ballot could reveal individual votes.`)
	end := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if dry, _ := cmd.Flags().GetBool("dry-run"); !yes && !dry && a.CanAsk() {
			if sure, err := confirmsEnd(cmd.Context(), a, args[0]); err != nil || !sure {
				return err
			}
		}
		return end(cmd, args)
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}

// confirmsEnd asks for confirmation if ending the vote now would raise warnings.
func confirmsEnd(ctx context.Context, a *cli.App, ballot string) (sure bool, err error) {
	var plan *ballots.Acted
	err = a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) (err error) {
		plan, err = ballotops.ActInBallot.Run(ctx, a.Caller(), e, ballots.Act{Action: election.ActionClosing, Ballot: ballot, DryRun: true})
		return err
	})
	if err != nil || len(plan.Warnings) == 0 {
		return true, err
	}
	for _, what := range plan.Warnings {
		a.Talk("%s", what)
	}
	if sure, err = a.Asker().Yes(ctx, fmt.Sprintf("End the voting in %q now, for good?", plan.Ballot.Title)); err == nil && !sure {
		a.Talk("Nothing was written.")
	}
	return sure, err
}

func newElectionCloseCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var noWait bool
	cmd := &cobra.Command{
		Use:   "close BALLOT",
		Short: "Close a ballot",
		Long: `Closes a ballot after "pyvnode election closing". The node waits for every cosigner to report the votes
it has seen, for at most twice the setting view_after. It shows who is missing, and can be interrupted. The ballot
closes if enough cosigners have reported and the announcement is vouched for. Otherwise nothing is written, and the
command says why. A ballot that closes by itself may be closed already, and the command then succeeds too.`,
		Example: `  pyvnode election close 4f1d22
  pyvnode election close 4f1d22 --no-wait`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionClose, Ballot: args[0], NoWait: noWait})
		},
	}
	cmd.Flags().BoolVar(&noWait, "no-wait", false, "close now if enough cosigners have reported, otherwise fail")
	w.AddFlags(cmd.Flags())
	return cmd
}

// newVoterAct builds a command whose arguments are a ballot and a voter.
func newVoterAct(a *cli.App, action election.Action, short, long string) *cobra.Command {
	var w cli.ActionFlags
	cmd := &cobra.Command{
		Use:     string(action) + " BALLOT VOTER",
		Short:   short,
		Long:    long,
		Example: "  pyvnode election " + string(action) + " 4f1d22 10231",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runAction(a, cmd, &w, ballots.Act{Action: action, Ballot: args[0], Voter: args[1]})
		},
	}
	w.AddFlags(cmd.Flags())
	return cmd
}

func newElectionUncastCmd(a *cli.App) *cobra.Command {
	return newVoterAct(a, election.ActionUncast, "Take back a voter's vote at this desk",
		`Retracts the vote of a voter at this desk, who may then vote again. VOTER is a voter ID or a prefix of a
registration's content ID.`)
}

func newElectionWithdrawCmd(a *cli.App) *cobra.Command {
	return newVoterAct(a, election.ActionWithdraw, "Withdraw a voter's registration",
		`Permanently ends a voter's registration and retracts their vote. The voter's desk does this at the
voter's request. The registrar can do it only before the ballot opens. Afterwards, the registrar's withdrawal only
contests the registration: this is shown beside the result, and does not change the count.`)
}

// printActed prints the result of an action or of its dry run.
func printActed(a *cli.App, done *ballots.Acted) error {
	done = done.With(cli.CommandOf)
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, done)
	}
	return a.Buffered(func(w io.Writer) error {
		if done.DryRun {
			return printPlan(a, w, done)
		}
		rows := [][2]string{cli.BallotRow(done.Ballot)}
		// The ballot's ID is new, so print it in full.
		if done.Action == election.ActionDefine || done.Action == ballots.ActionAmend {
			rows = fullBallotRows(done.Ballot)
		}
		if done.Definition != nil {
			rows = append(rows, definitionRows(done.Definition, false)...)
		}
		rows = append(rows, voterRows(done)...)
		if done.Put != nil {
			rows = append(rows, [2]string{"written", string(done.Action) + ", " + cli.PlaceText(*done.Put.Origin, *done.Put.Seq)})
		}
		if done.TakenOver != nil {
			rows = append(rows, [2]string{"registered", problem.Plural(done.TakenOver.New, "voter", "voters")})
		}
		rows = append(rows, resultRows(done)...)
		rows = append(rows, warningRows(done)...)
		if done.Next != "" {
			rows = append(rows, [2]string{"next", done.Next})
		}
		err := terminal.Pairs(w, rows...)
		return errors.Join(err, printCodes(a, w, done))
	})
}

// fullBallotRows names a ballot by its title and its full ID.
func fullBallotRows(b ballots.BallotName) [][2]string {
	return [][2]string{{"title", b.Title}, {"ballot", b.ID.String()}}
}

// resultRows lists the effects of an action under a single label.
func resultRows(done *ballots.Acted) (rows [][2]string) {
	label := "result"
	for _, change := range done.Changes {
		rows = append(rows, [2]string{label, change})
		label = ""
	}
	return rows
}

func warningRows(done *ballots.Acted) (rows [][2]string) {
	for _, what := range done.Warnings {
		rows = append(rows, [2]string{"warning", what})
	}
	return rows
}

func voterRows(done *ballots.Acted) (rows [][2]string) {
	if done.Voter != "" {
		rows = append(rows, [2]string{"voter", done.Voter})
	}
	if done.Reg != "" && (done.Voter == "" || done.Action != election.ActionCast) {
		rows = append(rows, [2]string{"registration", done.Reg})
	}
	if done.Proxy != "" {
		rows = append(rows, [2]string{"vote held by", done.Proxy})
	}
	return rows
}

// printPlan prints the result of a dry run, including the full record.
func printPlan(a *cli.App, w io.Writer, plan *ballots.Acted) error {
	rows := [][2]string{{"dry run", "nothing was written"}, {"would write", string(plan.Action) + ", a record of kind " + plan.Kind}}
	if plan.Action != election.ActionDefine && plan.Action != ballots.ActionAmend {
		rows = append(rows, cli.BallotRow(plan.Ballot))
	} else if plan.Definition != nil {
		rows = append(rows, [2]string{"title", plan.Ballot.Title})
		rows = append(rows, definitionRows(plan.Definition, false)...)
	}
	rows = append(rows, voterRows(plan)...)
	for _, at := range plan.MustCite {
		rows = append(rows, [2]string{"must cite", cli.PlaceText(at.Origin, at.Seq)})
	}
	rows = append(rows, resultRows(plan)...)
	rows = append(rows, warningRows(plan)...)
	if len(plan.Drawn) > 0 {
		rows = append(rows, [2]string{"note", strings.Join(plan.Drawn, ", ") + ": random, will differ when written"})
	}
	// The amendment is already written, so the command would only resume copying the roll.
	if plan.Put == nil && plan.Kind == election.KindVote && plan.Action == ballots.ActionAmend {
		return terminal.Pairs(w, rows...)
	}
	text, err := cli.PrettyRecord(plan.Payload)
	if err != nil {
		return err
	}
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	_, err = io.WriteString(w, text+"\n")
	return err
}

// printCodes prints the voter's secret card or slip code.
func printCodes(a *cli.App, w io.Writer, done *ballots.Acted) error {
	var about string
	var rows [][2]string
	switch {
	case done.Code != "":
		about = "The card is for the voter alone: whoever has its code can vote with it."
		rows = [][2]string{{"  code", done.Code}, {"  stored", "nowhere"}, {"  text", done.CardText}, {"  to vote", "put the text into a file, and: pyvnode vote FILE"}}
	case done.Slip != "":
		about = "The slip is for the voter alone: whoever has its code can find the vote."
		rows = [][2]string{{"  code", done.Slip}, {"  ballot", done.Ballot.Title + " (" + done.Ballot.Short() + ")"},
			{"  safe", "once the results page, asked with this code, says that the vote is confirmed"},
			{"  dispute", "with the code: pyvnode election challenge " + done.Ballot.Short()}}
	default:
		return nil
	}
	return errors.Join(terminal.PrintLine(w, ""), terminal.PrintLine(w, "%s", about), terminal.Pairs(w, rows...))
}

// newBallotQuestion builds a command that runs a query on one ballot.
func newBallotQuestion(
	a *cli.App, name, short, long, example string, ask func(*cobra.Command, ballots.Elections, ballots.BallotQuestion, problem.Progress) (func(io.Writer) error, error),
) *cobra.Command {
	var s cli.Source
	var q ballots.BallotQuestion
	cmd := &cobra.Command{
		Use: name + " BALLOT", Short: short, Long: long, Example: example,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot = args[0]
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				print, err := ask(cmd, e, q, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				return a.Buffered(print)
			})
		},
	}
	if name != "status" {
		cmd.Flags().StringVar(&q.At, "at", "", "count as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

// definitionRows describes a ballot's questions and rules. held is [ballots.BallotStatus.ClosingHeld].
func definitionRows(d *ballots.BallotDraft, held bool) (rows [][2]string) {
	who := map[string]string{"card": "by card", "desk": "at desks", "both": "by card and at desks"}[d.Voters]
	if d.Weights {
		who += "; votes count by weight"
	}
	if d.AllowsLate() {
		who += "; late registrations are allowed"
	}
	if d.Original {
		who += "; the original server's programs may vote"
	}
	if d.Personal {
		who += ", and publish birth dates and parts of names"
	}
	if d.Overwrite != nil && *d.Overwrite >= 0 {
		who += "; " + ballots.Replaceable(*d.Overwrite)
	}
	if d.Unopposed && slices.ContainsFunc(d.Questions, func(q ballots.DraftQuestion) bool { return !q.Motion }) {
		who += "; a candidate can be elected without a vote"
	}
	if d.Proxies > 0 {
		who += "; a voter can hold " + problem.Plural(d.Proxies, "vote", "votes") + " for others"
	}
	rows = append(rows, [2]string{"votes", who})
	if d.Opens != "" || d.Closes != "" {
		text := strings.TrimSpace(d.Opens + " to " + d.Closes + " " + d.Zone)
		if d.ClosesItself() && !held {
			text += "; it closes by itself"
		}
		rows = append(rows, [2]string{"planned", text})
	}
	if d.Contact != "" {
		rows = append(rows, [2]string{"contact", d.Contact})
	}
	if spoken := locale.Spoken(d.Language); spoken != language.Und {
		rows = append(rows, [2]string{"language", locale.Name(spoken)})
	}
	for _, q := range d.Questions {
		rows = append(rows, [2]string{"question", q.ID + ": " + q.Text + " (" + choiceText(&q) + ")"})
		for i, o := range q.Options {
			rows = append(rows, [2]string{"  " + o.ID, optionText(&q, i)})
		}
	}
	return rows
}

// optionText returns the label of an option, with its role if the question is a motion.
func optionText(q *ballots.DraftQuestion, i int) string {
	if role := q.Role(i); role != "" {
		return q.Options[i].Label + "  (counts as " + role + ")"
	}
	return q.Options[i].Label
}

func choiceText(q *ballots.DraftQuestion) string {
	text := fmt.Sprintf("choose %d to %d", q.Min, q.Max)
	switch {
	case q.Motion:
		text = "motion"
	case q.Rule != "":
		text = fmt.Sprintf("rank up to %d; %s", q.Max, q.Rule)
	case q.Min == q.Max:
		text = fmt.Sprintf("choose %d", q.Max)
	case q.Min == 0:
		text = fmt.Sprintf("choose up to %d", q.Max)
	}
	if !q.Motion {
		text += "; " + problem.Plural(q.Seats, "seat", "seats")
	}
	if q.Threshold != nil {
		text += "; " + thresholdText(q.Threshold)
	}
	if q.Turnout != nil {
		text += "; " + thresholdText(q.Turnout) + " have to vote"
	}
	return text
}

// thresholdText describes a threshold as a share and its base.
func thresholdText(t *ballots.DraftThreshold) string {
	of := map[election.ThresholdOf]string{
		election.OfRegistered: "all who are registered", election.OfCast: "all votes, blank ones too", election.OfForAndAgainst: "the votes for and against",
	}[t.Of]
	if of == "" {
		of = "the valid votes"
	}
	if t.Least != [2]int64{} {
		return fmt.Sprintf("at least %d/%d of %s", t.Least[0], t.Least[1], of)
	}
	return fmt.Sprintf("more than %d/%d of %s", t.More[0], t.More[1], of)
}

func amountText(a election.Amount, weights bool) string {
	if weights {
		return fmt.Sprintf("%d (weight %d)", a.Number, a.Weight)
	}
	return fmt.Sprint(a.Number)
}

var electionGroups = []terminal.CommandGroup{
	{Title: "Prepare a ballot", Commands: "define amend serve trustee"},
	{Title: "Manage voters", Commands: "roll register voters cards reissue move proxy withdraw remind"},
	{Title: "Run the vote", Commands: "open cast uncast challenge reschedule closing close"},
	{Title: "Count and publish the result", Commands: "tally decide result summary certify certificate minutes export"},
	{Title: "Inspect and check", Commands: "list status events explain check check-sealed"},
}
