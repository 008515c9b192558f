package electioncmd

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
)

// namesFlags holds the flags for the place and the names in the minutes, which go into the vault.
type namesFlags struct {
	rollRegistry
	flags *pflag.FlagSet
	own   []string // the names of those flags
}

var (
	meetingNameFlags = []string{"place", "chair", "secretary"}
	heldMeetingFlags = []string{"start", "apologies"}
	itemNameFlags    = []string{"mover", "seconder", "tellers", "notes"}
)

func addNamesFlags(cmd *cobra.Command, names ...string) *namesFlags {
	n := &namesFlags{flags: cmd.Flags(), own: names}
	for _, name := range names {
		n.flags.String(name, "", "the "+name+", for the minutes; kept in the vault")
	}
	n.key.AddFlags(n.flags)
	return n
}

// given reports whether any of the flags was given.
func (n *namesFlags) given() bool { return slices.ContainsFunc(n.own, n.flags.Changed) }

// save stores the flags that were given. item is the ID of an agenda item, or empty.
func (n *namesFlags) save(ctx context.Context, a *cli.App, r *registry.Registry, meeting, item string) error {
	edit := func(p *ballots.Particulars) {
		of := p.Items[item]
		for name, text := range map[string]*string{
			"place": &p.Place, "chair": &p.Chair, "secretary": &p.Secretary,
			"start": &p.Started, "apologies": &p.Apologies,
			"mover": &of.Mover, "seconder": &of.Seconder, "tellers": &of.Tellers, "notes": (*string)(&of.Notes),
		} {
			if n.flags.Changed(name) {
				*text = strings.TrimSpace(n.flags.Lookup(name).Value.String())
			}
		}
		p.Items[item] = of
	}
	return ballotops.EditParticulars.Do(ctx, a.Caller(), r, ballotops.ParticularsEdit{Meeting: meeting, Edit: edit})
}

// withMeeting calls do with the unlocked registry and the status of a meeting.
func (n *namesFlags) withMeeting(ctx context.Context, a *cli.App, meeting string, do func(*registry.Registry, *ballots.MeetingStatus) error) error {
	return n.open(ctx, a, true, writeOpener(ctx, a), func(r *registry.Registry) error {
		s, err := ballots.MeetingsOf(r.Elections).Meeting(ctx, ballots.MeetingQuestion{Meeting: meeting}, nil)
		if err != nil {
			return err
		}
		return do(r, s)
	})
}

// addItems performs an action that adds items to the agenda, and stores the names for each.
func (n *namesFlags) addItems(ctx context.Context, a *cli.App, c ballots.Chairing) error {
	if !n.given() {
		return chair(ctx, a, c)
	}
	return n.withMeeting(ctx, a, c.Meeting, func(r *registry.Registry, before *ballots.MeetingStatus) error {
		s, err := ballotops.Chair.Run(ctx, a.Caller(), ballots.MeetingsOf(r.Elections), c)
		if err != nil {
			return err
		}
		for _, item := range s.Agenda {
			if !slices.ContainsFunc(before.Agenda, func(old ballots.AgendaItem) bool { return old.ID == item.ID }) {
				err = errors.Join(err, n.save(ctx, a, r, c.Meeting, item.ID))
			}
		}
		if len(s.Agenda) == len(before.Agenda) {
			s.Warnings = append(s.Warnings, `no item was added, so no names were stored: use "pyvnode meeting names"`)
		}
		return errors.Join(showMeeting(a, printMeeting, s), err)
	})
}

// define defines a meeting, and stores its place and officers.
func (n *namesFlags) define(ctx context.Context, a *cli.App, w *cli.ActionFlags, act ballots.Act) error {
	return a.PutAndWait(ctx, &w.Waiting, func() error {
		return n.open(ctx, a, true, writeOpener(ctx, a), func(r *registry.Registry) error {
			w.Then = func(done *ballots.Acted) error { return n.save(ctx, a, r, done.Ballot.ID.String(), "") }
			return actIn(ctx, a, r.Elections, w, act)
		})
	})
}

func newMeetingNamesCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "names MEETING [ITEM]",
		Short: "Enter or correct the names and notes in the minutes",
		Long: `Stores the place, start, chair, secretary and apologies of a meeting, or an item's mover, seconder, tellers and notes.
They stay in the vault, and appear only in "pyvnode election minutes --names". An empty value removes a name.`,
		Example: `  pyvnode meeting names 4f1d22 --place "Village hall" --chair "Ana Núñez"
  pyvnode meeting names 4f1d22 2a --mover "Ben Okoro" --notes "Members asked about the cost."
  pyvnode meeting names 4f1d22 --start 2027-03-13T14:00 --apologies "Chloe Tan"`,
		Args: terminal.Arguments(cobra.RangeArgs(1, 2)),
	}
	n := addNamesFlags(cmd, slices.Concat(meetingNameFlags, heldMeetingFlags, itemNameFlags)...)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !n.given() || slices.ContainsFunc(itemNameFlags, n.flags.Changed) != (len(args) == 2) {
			return terminal.UsageError("give --place, --start, --chair, --secretary or --apologies, or an item with --mover, --seconder, --tellers or --notes", terminal.HelpHint(cmd))
		}
		return n.withMeeting(cmd.Context(), a, args[0], func(r *registry.Registry, s *ballots.MeetingStatus) error {
			item := ""
			if len(args) == 2 {
				i := slices.IndexFunc(s.Agenda, func(i ballots.AgendaItem) bool { return strings.EqualFold(i.Number, args[1]) })
				if i < 0 {
					return problem.Refuse(problem.ClassNotFound, "no-such-item", "see the agenda", "there is no item %q", args[1]).
						Try(problem.ShowMeeting, s.Short())
				}
				item = s.Agenda[i].ID
			}
			if err := n.save(cmd.Context(), a, r, args[0], item); err != nil {
				return err
			}
			return showMeeting(a, printMeeting, s)
		})
	}
	return cmd
}

// meetingNames reads a meeting's particulars and attendance list from the vault.
func (r *rollRegistry) meetingNames(ctx context.Context, a *cli.App, meeting string) (names *ballots.MeetingNames, err error) {
	// Unlike readOpener, this reads the agendas of a stopped node.
	withAgendas := func(do func(ballots.Elections) error) error {
		online := func(c *localapi.Client) error { return do(remote.Elections(c)) }
		offline := func(reader *records.Reader) error {
			return do(ballots.NewElections(reader, ballots.ElectionOptions{Venue: ballots.NewVenue(a.Config.Data())}))
		}
		return a.WithSource(ctx, cli.Source{}, online, offline)
	}

	err = r.open(ctx, a, true, withAgendas, func(office *registry.Registry) error {
		names, err = ballotops.ExportMeetingNames.Run(ctx, a.Caller(), office, meeting)
		return err
	})
	return names, err
}

// resolveMembers replaces the names or numbers of members by their voter IDs.
func (r *rollRegistry) resolveMembers(ctx context.Context, a *cli.App, meeting string, members []string) error {
	return r.open(ctx, a, true, readOpener(ctx, a), func(office *registry.Registry) error {
		for i, name := range members {
			found, err := office.FindVoter(ctx, meeting, name, nil)
			if err != nil {
				return err
			}
			members[i] = found.VoterID
		}
		return nil
	})
}
