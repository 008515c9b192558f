package nodecmd

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
)

func newStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the state of the running node",
		Long: `Shows the running node's identity, addresses, stored entries, peers in sync, confirmed records, ability
to write, and warnings.`,
		Example: `  pyvnode status`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				s, err := c.Status(cmd.Context())
				if err != nil {
					return err
				}
				*s = s.With(cli.CommandOf)
				return a.Show(s, statusRows(s, time.Now())...)
			})
		},
	}
}

func statusRows(s *health.Status, now time.Time) [][2]string {
	rows := [][2]string{
		{"node", cli.Peer(s.Parties, s.ID)},
		{"network", fmt.Sprintf("%s (%s)", s.Name, s.Network)},
	}
	rows = append(rows, statusAddresses(*s)...)
	rows = append(rows,
		[2]string{"version", s.Version},
		[2]string{"running", fmt.Sprintf("%v, since %s, process %d", now.Sub(s.Started).Round(time.Second), terminal.UTC(s.Started), s.Process)},
		[2]string{"entries", fmt.Sprintf("%d in %s", s.Entries, problem.Plural(uint64(s.Logs), "log", "logs"))},
		[2]string{"digest", s.Digest.String()},
	)
	rows = append(rows, vouchedRows(s.Vouched)...)
	for _, k := range s.Kinds {
		rows = append(rows, [2]string{"records", fmt.Sprintf("%d of kind %s", k.Records, terminal.Printable(k.Kind))})
	}
	for i := range s.Awaited {
		a := &s.Awaited[i]
		rows = append(rows, [2]string{"awaited", fmt.Sprintf("%s %s", terminal.Printable(ballotName(a)), health.AwaitedText(a, s.Parties, now))})
	}
	rows = append(rows, [2]string{"peers", peersText(s)})
	for _, p := range s.Named {
		if !p.Own {
			rows = append(rows, [2]string{"party", fmt.Sprintf("%s: %s", s.Parties.Of(p.Origin), p.State)})
		}
	}
	rows = append(rows, routeRows(s)...)
	if s.Syncing != nil {
		rows = append(rows, [2]string{"fetching", fmt.Sprintf("%d of %s, from %s",
			s.Syncing.Done, problem.Plural(s.Syncing.Total, "entry", "entries"), cli.Peer(s.Parties, s.Syncing.Peer))})
	}
	if s.Parked > 0 {
		rows = append(rows, [2]string{"parked", fmt.Sprintf("%s (%d bytes) that wait for others", problem.Plural(uint64(s.Parked), "entry", "entries"), s.ParkedBytes)})
	}
	if s.Unverified > 0 {
		rows = append(rows, [2]string{"unverified", problem.Plural(s.Unverified, "signature", "signatures") + " still to be checked"})
	}
	signing := string(s.Signing)
	switch {
	case strings.HasPrefix(s.SigningWhy, signing+" "): // "waiting for …"
		signing = s.SigningWhy
	case s.SigningWhy != "":
		signing += ": " + s.SigningWhy
	}
	rows = append(rows, [2]string{"writing", signing})
	if s.Space != nil {
		rows = append(rows, [2]string{"disk", fmt.Sprintf("%d MiB are free", s.Space.Free>>20)})
	}
	if b := s.Backups; b != nil && b.Last != nil {
		rows = append(rows, [2]string{"backup", fmt.Sprintf("of %s, in %s", terminal.UTC(b.Last.Time), terminal.Printable(b.Last.Dir))})
	}
	if s.NotTaken != nil {
		for _, line := range s.NotTaken.Lines() {
			rows = append(rows, [2]string{"refused", terminal.Printable(line)})
		}
	}
	if r := s.Recovery; r != nil {
		how := "in order"
		if r.Unclean {
			how = fmt.Sprintf("not in order; %s checked at the start", problem.Plural(uint64(r.Checked), "entry", "entries"))
		}
		rows = append(rows, [2]string{"last stop", how})
	}
	for _, w := range s.Warnings {
		rows = append(rows, [2]string{"warning", terminal.Printable(w.Message)})
	}
	if len(s.Warnings) > 0 {
		rows = append(rows, [2]string{"", "what to do: pyvnode doctor"})
	}
	return rows
}

// routeRows lists how the parties are connected, and the relays.
func routeRows(s *health.Status) (rows [][2]string) {
	for _, p := range s.Named {
		if route := p.Route(); route != "" {
			rows = append(rows, [2]string{"route", fmt.Sprintf("%s is %s", s.Parties.Of(p.Origin), route)})
		}
	}
	for _, r := range s.Relays {
		state := "not ready"
		if r.Ready {
			state = "ready"
		}
		rows = append(rows, [2]string{"relay", r.Addr + ", " + state})
	}
	return rows
}

// ballotName formats a ballot's title and ID prefix.
func ballotName(a *livetally.Awaited) string { return fmt.Sprintf("%q (%.8s)", a.Title, a.Ballot) }

// vouchedRows describes how much of the ledger is confirmed.
func vouchedRows(v *health.Vouched) (rows [][2]string) {
	if v == nil {
		return nil
	}
	if v.Counting {
		return append(rows, [2]string{"confirmed", "not yet known: the node is still counting"})
	}
	return append(rows, [2]string{"confirmed", cli.ConfirmedText(v.Events, v.Quorum, v.Cosigners)})
}

func peersText(s *health.Status) string {
	text := "none"
	if s.Peers > 0 {
		text = fmt.Sprintf("%d connected, %d of them with the same records", s.Peers, s.PeersWithSameRecords())
	}
	if s.Waiting > 0 {
		text += fmt.Sprintf("; %d more without a place", s.Waiting)
	}
	if s.Servers > 0 {
		text += "; " + problem.Plural(s.Servers, "observer serves", "observers serve") + " others"
	}
	if s.Absent > 0 {
		text += fmt.Sprintf("; %d configured, not connected: see pyvnode peers", s.Absent)
	}
	return text
}
