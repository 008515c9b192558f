package electioncmd

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

func newElectionStatusCmd(a *cli.App) *cobra.Command {
	return newBallotQuestion(a, "status", "Show the state of a ballot, and who has to act next",
		`Shows a ballot's questions, rules, desks, roll, turnout and progress. It also lists pending steps, with
the party responsible and how long each has waited.`,
		`  pyvnode election status 4f1d22
  pyvnode election status "New roof" --in all.entries`,
		func(cmd *cobra.Command, e ballots.Elections, q ballots.BallotQuestion, p problem.Progress) (func(io.Writer) error, error) {
			s, err := e.Status(cmd.Context(), q, p)
			return func(w io.Writer) error {
				if a.JSON() {
					return terminal.PrintJSON(w, s)
				}
				return terminal.Pairs(w, ballotRows(s, time.Now())...)
			}, err
		})
}

// ballotRows describes a ballot's definition and progress.
func ballotRows(s *ballots.BallotStatus, now time.Time) [][2]string {
	rows := fullBallotRows(s.BallotName)
	if s.Test {
		rows = append(rows, [2]string{"test", "this is a rehearsal"})
	}
	rows = append(rows, definitionRows(s.Definition, s.ClosingHeld)...)
	rows = append(rows, [2]string{"status", statusText(s)})
	for _, m := range s.Moved {
		from := problem.TimeInZone(m.From, s.Definition.Zone)
		if from == "" {
			from = "no time"
		}
		rows = append(rows, [2]string{"end moved", fmt.Sprintf("from %s to %s, on %s", from, problem.TimeInZone(m.To, s.Definition.Zone), terminal.UTC(m.Time.Time))})
	}
	for _, one := range s.Amended {
		rows = append(rows, [2]string{"amended", fmt.Sprintf("on %s; before, it was ballot %s", terminal.UTC(one.Time.Time), one.Ballot)})
		for _, c := range one.Changes {
			rows = append(rows, [2]string{"", c.String()})
		}
	}
	rows = append(rows, [2]string{"registrar", cli.Party(s.Parties, s.Registrar)})
	if len(s.Roles) > 0 {
		rows = append(rows, [2]string{"this node", strings.Join(s.Roles, ", ")})
	}
	rows = append(rows, [2]string{"roll", rollText(s)}, [2]string{"voted", turnoutText(s)})
	if why := s.Secrecy(); why != "" {
		rows = append(rows, [2]string{"count", why})
	}
	rows = append(rows, decryptionRows(s.Decryption)...)
	for _, step := range []struct {
		name string
		at   *ballots.Step
	}{{"defined", &s.Defined}, {"opened", s.Opened}, {"closing", s.Closing}, {"close", s.Close}} {
		if step.at != nil {
			rows = append(rows, [2]string{step.name, stepText(step.at)})
		}
	}
	for _, d := range s.Desks {
		rows = append(rows, [2]string{"desk", deskText(&d, s.Parties)})
	}
	rows = append(rows, trusteeRows(s)...)
	for _, r := range s.Results {
		rows = append(rows, [2]string{"result", resultText(&r, s.Parties, s.Close)})
	}
	for _, w := range s.Awaited {
		text := w.What
		if !w.Since.IsZero() {
			text += ", for " + now.Sub(w.Since.Time).Round(time.Second).String()
		}
		rows = append(rows, [2]string{"awaited", text})
	}
	for _, w := range s.Warnings {
		rows = append(rows, [2]string{"warning", w})
	}
	return rows
}

func statusText(s *ballots.BallotStatus) string {
	text := string(s.Phase)
	if s.Phase == election.PhaseClosed && (s.Final != ballots.Final || !s.Sealed.Hides()) {
		text += ", " + string(s.Final)
	}
	return text
}

func rollText(s *ballots.BallotStatus) string {
	text := amountText(s.Roll.Registered, s.Definition.Weights)
	for _, part := range []struct {
		a    election.Amount
		what string
	}{{s.Roll.Late, "late"}, {s.Roll.Replaced, "replaced"}, {s.Roll.Contested, "contested"}, {s.Roll.Withdrawn, "withdrawn"}, {s.Roll.Proxies, "held by proxy"}} {
		if part.a.Number > 0 {
			text += ", " + amountText(part.a, s.Definition.Weights) + " " + part.what
		}
	}
	if more := s.Held.Registered.Number - s.Roll.Registered.Number; more > 0 {
		text += fmt.Sprintf("; %d more not vouched for yet", more)
	}
	return text
}

func turnoutText(s *ballots.BallotStatus) string {
	text := amountText(s.Roll.Voted, s.Definition.Weights)
	if percent := s.Roll.Turnout(s.Definition.Weights).Percent(); percent != "" {
		text += ", " + percent
	}
	if more := s.Held.Voted.Number - s.Roll.Voted.Number; more > 0 {
		text += fmt.Sprintf("; %d more not vouched for yet", more)
	}
	return text
}

func stepText(s *ballots.Step) string {
	text := cli.PlaceText(s.Origin, s.Seq)
	if !s.Time.IsZero() {
		text += ", " + terminal.UTC(s.Time.Time)
	}
	if s.Standing != nil {
		text += ", " + s.Standing.String()
	}
	return text
}

func deskText(d *ballots.DeskStatus, parties ledger.Parties) string {
	text := parties.Of(d.Origin)
	if d.Own {
		text += " (this node)"
	}
	switch {
	case d.Frozen:
		return text + ": its log is frozen, because there is evidence against it"
	case d.Shut:
		return text + ": shut"
	case d.Serves:
		return text + ": serves"
	}
	return text + ": does not serve yet"
}

// resultText describes a result that an officer signed. closed is nil until the ballot is closed.
func resultText(r *ballots.StatedResult, parties ledger.Parties, closed *ballots.Step) string {
	who := parties.Of(r.Origin)
	switch {
	case r.Counts && r.Agrees:
		return "the same, by " + who
	case r.Counts && closed != nil:
		return "ANOTHER one, by " + who + ", of digest " + r.Digest.String()
	case r.Counts:
		return fmt.Sprintf("by %s, of the past of entry %s, with digest %s", who, r.Of.Short(), r.Digest)
	case closed != nil && r.Of != closed.Hash:
		return fmt.Sprintf("does not count, because it covers the past of entry %s and not that of the close: %s", r.Of.Short(), who)
	}
	return "does not count, because it is not a cosigner's first statement: " + who
}
