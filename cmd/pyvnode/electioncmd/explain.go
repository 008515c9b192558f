package electioncmd

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
)

func newElectionExplainCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	var q ballots.ExplainQuestion
	cmd := &cobra.Command{
		Use:   "explain BALLOT {VOTER | REGISTRATION | EVENT}",
		Short: "Show the votes of one voter, and whether they count",
		Long: `Shows every record about one voter, whether it counts and why, and the final outcome. After the close,
or with --at, it also proves that these verdicts are part of the result document. VOTER is a voter ID, a prefix of a
registration ID, event ID or ledger entry's hash, or a ledger entry's place.

In a secret ballot it shows the tracker, never the choices. If the tracker matches the one that the voter's device
showed, the vote arrived unchanged. VOTER can also be a tracker or the 20-character tracking code.`,
		Example: `  pyvnode election explain 4f1d22 10231
  pyvnode election explain 4f1d22 9b3f0c77a1 --format json`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot, q.What = args[0], args[1]
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				story, err := e.Explain(cmd.Context(), q, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error { return printStory(a, w, story) })
			})
		},
	}
	cmd.Flags().StringVar(&q.At, "at", "", "count as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	s.AddFlags(cmd.Flags())
	return cmd
}

func printStory(a *cli.App, w io.Writer, s *ballots.Story) error {
	if a.JSON() {
		return terminal.PrintJSON(w, s)
	}
	rows := [][2]string{cli.BallotRow(s.BallotName)}
	if s.Voter != "" {
		rows = append(rows, [2]string{"voter", s.Voter}, [2]string{"outcome", s.Outcome})
	}
	count := string(s.Final)
	if s.Phase != election.PhaseClosed {
		count += "; the ballot is " + string(s.Phase)
	}
	rows = append(rows, [2]string{"count", count})
	for _, r := range s.Registrations {
		rows = append(rows, [2]string{"registration", registrationText(&r, s.Parties)})
	}
	if !s.Root.IsZero() {
		rows = append(rows, [2]string{"root", s.Root.String() + " of the verdicts, to which the proofs of --format json lead"})
	}
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	for i := range s.Events {
		if err := errors.Join(terminal.PrintLine(w, ""), printEventReport(w, &s.Events[i])); err != nil {
			return err
		}
	}
	return nil
}

func registrationText(r *ballots.ToldRegistration, parties ledger.Parties) string {
	text := r.ID.String() + ", " + string(r.Class)
	if r.Desk != nil {
		text += ", votes at desk " + parties.Of(*r.Desk)
	} else {
		text += ", votes by card"
	}
	if r.Weight != 1 {
		text += fmt.Sprintf(", weight %d", r.Weight)
	}
	if r.Contested {
		text += ", contested by the registrar"
	}
	if r.Replaced != nil {
		text += ", replaced by " + r.Replaced.String()
	}
	if r.Decides {
		text += ", decides"
	}
	return text
}

// printEventReport prints an event's content and its verdict.
func printEventReport(w io.Writer, e *ballots.ToldEvent) error {
	what := string(e.Action)
	switch {
	case e.Reason == election.ReasonCarrier:
		what = "carrier of a statement"
	case e.N > 0:
		what += fmt.Sprintf(" by card, number %d", e.N)
	case what == "":
		what = "record"
	}
	if e.Chosen != "" {
		what += ": " + e.Chosen
	}
	if e.Text != "" {
		what += ": " + e.Text
	}
	rows := [][2]string{{string(e.Class), what}}
	if e.Tracker != "" {
		rows = append(rows, [2]string{"  tracker", e.Tracker}, [2]string{"  tracking code", sealed.TrackingCode(e.Tracker)})
	}
	rows = append(rows, [2]string{"  because", string(e.Reason) + ": " + e.Words})
	if e.Bad != "" {
		rows = append(rows, [2]string{"  wrong", e.Bad})
	}
	for _, name := range slices.Sorted(maps.Keys(e.Facts)) {
		rows = append(rows, [2]string{"  " + name, fmt.Sprint(e.Facts[name])})
	}
	if e.At != nil {
		rows = append(rows, [2]string{"  stands at", cli.PlaceText(e.At.Origin, e.At.Seq) + ", " + terminal.UTC(e.Time.Time)})
	}
	return terminal.Pairs(w, append(rows, [2]string{"  event", e.Event.String()})...)
}
