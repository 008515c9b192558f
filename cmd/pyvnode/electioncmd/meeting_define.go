package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
)

func newMeetingDefineCmd(a *cli.App) *cobra.Command {
	var names *namesFlags
	var w cli.ActionFlags
	var m ballots.DraftMeeting
	d := ballots.BallotDraft{Meeting: &m}
	cmd := &cobra.Command{
		Use:   "define --title TITLE",
		Short: "Define a meeting in this node's log",
		Long: `Defines a meeting, with this node as its office. Register the members with "pyvnode election roll": each gets one card for the whole
meeting. Then prepare the agenda with "pyvnode meeting add".

Secret items are decrypted automatically once three votes count. Their trustees are all cosigners, unless you name others; the officer of
each runs "pyvnode meeting consent" once. In a one-party network this node holds the only key of each item, and until it is destroyed
after the count, anyone who controls this computer could copy it and read every vote unnoticed.`,
		Example: `  pyvnode meeting define --title "Annual general meeting 2027" --quorum 40 --proxies 2`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if d.Title == "" {
				return terminal.UsageError("--title is required", terminal.HelpHint(cmd))
			}
			act := ballots.Act{Action: election.ActionDefine, Draft: &d}
			if names.given() && !w.DryRun {
				return names.define(cmd.Context(), a, &w, act)
			}
			return runAction(a, cmd, &w, act)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&d.Title, "title", "", "title of the meeting")
	flags.Int64Var(&m.Quorum, "quorum", 0, "number of members who must be present in person or by proxy; with --weights, their weight")
	flags.IntVar(&d.Proxies, "proxies", 0, "how many votes a member may hold for others (default: none)")
	flags.BoolVar(&d.Weights, "weights", false, "count votes by the weight of their members")
	flags.BoolVar(&m.Secret, "all-secret", false, "every item must be secret, which members' phones check")
	flags.BoolVar(&m.Recorded, "none-secret", false, "no item can be secret, so no trustees are needed")
	flags.StringArrayVar(&m.Trustees, "trustee", nil, "party that holds a share of each item's key; repeat for each (default: all cosigners, or the only party)")
	flags.IntVar(&m.Threshold, "trustees-needed", 0, "number of trustees needed to decrypt an item (default: the quorum of cosigners)")
	flags.StringVar(&d.Opens, "opens", "", "announced start: 2026-12-01T18:00:00+01:00, or 2026-12-01 18:00 with --zone")
	flags.StringVar(&d.Zone, "zone", "", "name of the time zone, such as Europe/Madrid")
	flags.StringVar(&d.Contact, "contact", "", "contact for members with questions")
	flags.StringVar(&d.Language, "language", "", "default language of letters, documents and pages: "+locale.Names())
	flags.BoolVar(&d.Test, "test", false, "mark the meeting as a rehearsal")
	flags.BoolVar(&m.Tellers, "allow-tellers", false, "allow votes by hands and on paper, as every new meeting does")
	names = addNamesFlags(cmd, meetingNameFlags...)
	w.AddFlags(flags)
	return cmd
}
