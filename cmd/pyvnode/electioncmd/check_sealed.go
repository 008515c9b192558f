package electioncmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
)

// checkedVote is the output of a successful cast-or-audit (Benaloh) challenge.
type checkedVote struct {
	Ballot  record.ContentID `json:"ballot"`
	Title   string           `json:"title"`
	Tracker string           `json:"tracker"`
	Choices []checkedChoice  `json:"choices"`
}

type checkedChoice struct {
	Question string   `json:"question"`
	Chosen   []string `json:"chosen"` // option labels; empty for a blank vote
}

func newElectionCheckSealedCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	cmd := &cobra.Command{
		Use:   "check-sealed FILE [TRACKER]",
		Short: "Check that a device encrypts votes honestly",
		Long: `Audits a voting device in a secret ballot (a cast-or-audit, or Benaloh, challenge). After the device
shows a tracker, the voter audits the vote instead of casting it, and gets a file from the voting page or "pyvnode
vote". That vote is never sent or counted.

This command shows the choices in the file, and checks that they are encrypted with the ballot's key and match TRACKER.
Give the full tracker or the 20-character tracking code. Without TRACKER, compare the printed one yourself.

Run it at a party other than the one that supplied the page or program. A cheating device cannot know which votes will
be audited, so each check has an even chance of catching it.`,
		Example: `  pyvnode election check-sealed opened-vote.json
  pyvnode election check-sealed opened-vote.json WRTQ-95YK-D85K-SN21-QMED`,
		Args: terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			vote, e, err := readOpened(a, args[0])
			if err != nil {
				return err
			}
			return a.WithElections(cmd.Context(), s, func(elections ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				status, err := elections.Status(cmd.Context(), ballots.BallotQuestion{Ballot: e.Ballot.String()}, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				if status.Sealed != nil && status.Sealed.Election.IsZero() {
					return errNoKeyYet
				}
				if status.Sealed == nil || status.Sealed.Election != e.Hash() {
					return badDevice("it was not encrypted to the key of the ballot's trustees, or has different questions: somebody else could read such votes")
				}
				tracker, err := vote.Check(e)
				switch {
				case err != nil:
					return badDevice(err.Error())
				case len(args) > 1 && !sealed.MatchesTracker(args[1], tracker):
					return badDevice("its tracker is " + tracker + " (tracking code " + sealed.TrackingCode(tracker) + "), and the device had shown another one")
				}
				if err := printChecked(a, vote, e, tracker); err != nil || a.JSON() {
					return err
				}
				compare := "Compare them with what you chose"
				if len(args) == 1 {
					compare += ", and the tracker with the one that the device showed first"
				}
				a.Talk("The device encrypted just these choices, to the key of the ballot's trustees. %s.", compare)
				return nil
			})
		},
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

var errNoKeyYet = &terminal.Failure{
	Code:    terminal.ExitFailure,
	Reason:  "too-early",
	Message: "the device was not checked, because this copy of the ledger does not have the ballot's key",
	Hint:    "try again once this node has caught up, or at another party",
}

func badDevice(why string) error {
	return &terminal.Failure{Code: terminal.ExitBad, Reason: "bad-device", Message: "the device did not encrypt what it shows: " + why,
		Hint: "do not vote with it or with that page, and tell the election office"}
}

// readOpened reads a vote that was opened for audit instead of being cast.
func readOpened(a *cli.App, name string) (vote *casting.OpenedVote, e *sealed.Election, err error) {
	read := func(in io.Reader) error {
		raw, err := io.ReadAll(io.LimitReader(in, casting.MaxOpened+1))
		if err == nil && len(raw) > casting.MaxOpened {
			err = fmt.Errorf("it has more than %d bytes", casting.MaxOpened)
		}
		if err == nil {
			vote, e, err = casting.ReadOpened(raw)
		}
		return err
	}
	err = a.WithInput(name, read)
	if err == nil || errors.As(err, new(*terminal.Failure)) {
		return vote, e, err
	}
	return nil, nil, &terminal.Failure{Code: terminal.ExitBad, Reason: "malformed", Message: fmt.Sprintf("%s is not an opened vote: %v", name, err),
		Hint: "it is the file that the casting page saves when you check the device, or that pyvnode vote writes"}
}

func printChecked(a *cli.App, vote *casting.OpenedVote, e *sealed.Election, tracker string) error {
	out := checkedVote{Ballot: e.Ballot, Title: e.Title, Tracker: tracker}
	rows := [][2]string{{"ballot", e.Title}, {"ballot ID", e.Ballot.String()}, {"tracker", tracker}, {"tracking code", sealed.TrackingCode(tracker)}}
	for i, chosen := range vote.Chosen(e) {
		out.Choices = append(out.Choices, checkedChoice{e.Questions[i].Text, append([]string{}, chosen...)})
		rows = append(rows, [2]string{"question", e.Questions[i].Text}, [2]string{"  chosen", cmp.Or(strings.Join(chosen, ", "), "blank")})
	}
	return a.Show(out, rows...)
}
