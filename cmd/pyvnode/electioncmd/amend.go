package electioncmd

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
)

// amendFlags describes an amendment: either a whole ballot in a file, or individual changes.
type amendFlags struct {
	cli.ActionFlags
	title, contact      string
	opens, closes, zone string
	questions, options  []string
	autoclose, print    bool
	pick                string
	cards               string
	answers             ballots.MotionAnswers
}

func newElectionAmendCmd(a *cli.App) *cobra.Command {
	var f amendFlags
	cmd := &cobra.Command{
		Use:   "amend BALLOT [FILE | --title TITLE | --option ID=LABEL | --closes TIME …]",
		Short: "Change a ballot that is not open yet",
		Long: `Corrects a ballot that is not open yet. This node must be its registrar. Use flags for small changes.
For others, print the ballot with --draft, edit it, and give the file.

Ballot records are immutable, so this defines a replacement and copies the roll to it. Voter IDs and printed cards stay
valid. Lists and pages show one ballot with its change history. A running node resumes an interrupted amendment; so does
rerunning the command without changes.

--cards updates the wording of the letters in a directory, keeping their codes. It also works on its own, for example
after "pyvnode election reschedule". The console updates its own letters when they are opened.

A secret ballot needs a new key. If the trustees are unchanged and had accepted, their nodes generate it automatically.
Once a card is registered, a secret ballot must stay secret, with no new trustee and no lower threshold. For such a
change, define a new ballot.`,
		Example: `  pyvnode election amend 4f1d22 --option "ana=Ana Núñez"
  pyvnode election amend 4f1d22 --closes "2026-12-02 20:00"
  pyvnode election amend 4f1d22 --draft > board.json
  pyvnode election amend 4f1d22 board.json --dry-run`,
		Args: terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(a, cmd, args) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.print, "draft", false, "change nothing; print the ballot as a draft, to be edited")
	flags.StringVar(&f.title, "title", "", "new title; a single question that repeats the title changes with it")
	flags.StringArrayVar(&f.questions, "question", nil, "new text of a question, as ID=TEXT; repeat for more")
	flags.StringArrayVar(&f.options, "option", nil, "new label of an option, as ID=LABEL, or QUESTION.ID=LABEL if several questions have the ID; repeat for more")
	flags.StringVar(&f.answers.For, "for", "", "new label of the answer in favour, if the ballot has one motion")
	flags.StringVar(&f.answers.Against, "against", "", "new label of the answer against, if the ballot has one motion")
	flags.StringVar(&f.answers.Abstain, "abstain", "", "new label of the abstention, if the ballot has one motion")
	flags.StringVar(&f.opens, "opens", "", "announced start of voting: 2026-12-01T08:00:00+01:00, or 2026-12-01 08:00 in the ballot's time zone")
	flags.StringVar(&f.closes, "closes", "", "announced end of voting, in the same format as --opens")
	flags.StringVar(&f.zone, "zone", "", "name of the time zone, such as Europe/Madrid")
	flags.BoolVar(&f.autoclose, "autoclose", false, "close the ballot automatically at the planned end")
	flags.StringVar(&f.contact, "contact", "", "contact for voters with questions")
	flags.StringVar(&f.cards, "cards", "", "directory with cards and letters to update")
	flags.StringVar(&f.pick, "pick", "", "name or uuid of the ballot, if FILE is the original server's ballots.pydb and has several")
	f.AddFlags(flags)
	return cmd
}

func (f *amendFlags) run(a *cli.App, cmd *cobra.Command, args []string) error {
	var changed []string
	for _, name := range []string{"title", "question", "option", "for", "against", "abstain", "opens", "closes", "zone", "autoclose", "contact"} {
		if cmd.Flags().Changed(name) {
			changed = append(changed, name)
		}
	}
	act := ballots.Act{Action: ballots.ActionAmend, Ballot: args[0]}
	files := registry.CardFiles{Dir: f.cards}
	if f.cards != "" {
		if names, err := files.List(); err != nil || len(names) == 0 {
			return cmp.Or[error](err, terminal.UsageError(fmt.Sprintf("--cards: %s has no cards or letters", f.cards), ""))
		}
	}
	switch {
	case len(changed) > 0 && (len(args) > 1 || f.print):
		return terminal.UsageError("--"+changed[0]+" cannot be used with a file or with --draft: make the change in the file", terminal.HelpHint(cmd))
	case len(args) > 1 && f.print:
		return terminal.UsageError("--draft prints the ballot as it is, and takes no file", terminal.HelpHint(cmd))
	case len(args) > 1:
		var err error
		if act.Draft, err = readDraft(a, args[1], f.pick); err != nil {
			return err
		}
	case len(changed) > 0 || f.print:
		err := a.WithElections(cmd.Context(), cli.Source{}, func(e ballots.Elections) error {
			s, err := e.Status(cmd.Context(), ballots.BallotQuestion{Ballot: args[0]}, nil)
			if err == nil {
				act.Draft = s.Definition
			}
			return err
		})
		if err != nil {
			return err
		}
		if f.print {
			return printDraft(a, act.Draft)
		}
		if err := f.apply(cmd, act.Draft); err != nil {
			return err
		}
	}
	if act.Draft != nil || f.cards == "" {
		if err := runAction(a, cmd, &f.ActionFlags, act); err != nil {
			return err
		}
	}
	if f.cards == "" || f.DryRun {
		return nil
	}
	return refreshCards(cmd.Context(), a, args[0], files)
}

// refreshCards updates the letters in a directory and reports the changed files.
func refreshCards(ctx context.Context, a *cli.App, ballot string, files registry.CardFiles) error {
	return a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error {
		s, err := e.Status(ctx, ballots.BallotQuestion{Ballot: ballot}, nil)
		if err != nil {
			return err
		}
		done, err := ballotops.RefreshCardFiles.Run(ctx, a.Caller(), files, s)
		for _, name := range done.Updated {
			a.Talk("Updated %s.", filepath.Join(files.Dir, name))
		}
		for _, name := range done.Outdated {
			a.Talk("%s cannot be updated, because release 0.1.0 or another program wrote it. Its codes are valid. "+
				"\"pyvnode election roll\" with the same list and directory makes its letters again.", filepath.Join(files.Dir, name))
		}
		if err == nil && len(done.Updated)+len(done.Outdated) == 0 {
			a.Talk("No file in %s needed an update.", files.Dir)
		}
		return err
	})
}

// apply applies the flags to a draft.
func (f *amendFlags) apply(cmd *cobra.Command, d *ballots.BallotDraft) error {
	if cmd.Flags().Changed("title") && len(d.Questions) == 1 && d.Questions[0].Text == d.Title {
		d.Questions[0].Text = f.title
	}
	for _, text := range []struct {
		flag     string
		to, from *string
	}{{"title", &d.Title, &f.title}, {"opens", &d.Opens, &f.opens}, {"closes", &d.Closes, &f.closes}, {"zone", &d.Zone, &f.zone}, {"contact", &d.Contact, &f.contact}} {
		if cmd.Flags().Changed(text.flag) {
			*text.to = *text.from
		}
	}
	if cmd.Flags().Changed("autoclose") {
		d.Autoclose = &f.autoclose
	}
	for _, text := range f.questions {
		id, words, ok := strings.Cut(text, "=")
		at := slices.IndexFunc(d.Questions, func(q ballots.DraftQuestion) bool { return q.ID == id })
		if !ok || at < 0 {
			return terminal.UsageError(fmt.Sprintf("--question %q: want ID=TEXT, with the ID of a question", text), "see the IDs: pyvnode election status "+cli.ShellQuote(cmd.Flags().Arg(0)))
		}
		d.Questions[at].Text = words
	}
	for _, text := range f.options {
		if !relabel(d, text) {
			return terminal.UsageError(fmt.Sprintf("--option %q: want ID=LABEL, with the ID of one option", text), "see the IDs: pyvnode election status "+cli.ShellQuote(cmd.Flags().Arg(0)))
		}
	}
	return f.applyAnswers(cmd, d)
}

// applyAnswers relabels the answers of the ballot's only motion.
func (f *amendFlags) applyAnswers(cmd *cobra.Command, d *ballots.BallotDraft) error {
	if f.answers == (ballots.MotionAnswers{}) {
		return nil
	}
	isMotion := func(q ballots.DraftQuestion) bool { return q.Motion }
	at := slices.IndexFunc(d.Questions, isMotion)
	if at < 0 || slices.ContainsFunc(d.Questions[at+1:], isMotion) {
		return terminal.UsageError("--for, --against and --abstain need a ballot with exactly one motion: use --option or a file", terminal.HelpHint(cmd))
	}
	q := &d.Questions[at]
	q.NameAnswers()
	q.For, q.Against, q.Abstain = cmp.Or(f.answers.For, q.For), cmp.Or(f.answers.Against, q.Against), cmp.Or(f.answers.Abstain, q.Abstain)
	q.NoAbstain = q.Abstain == ""
	return nil
}

// relabel applies an ID=LABEL argument, and reports whether it matched exactly one option.
func relabel(d *ballots.BallotDraft, text string) bool {
	id, label, _ := strings.Cut(text, "=")
	var found []*ballots.DraftOption
	for i := range d.Questions {
		q := &d.Questions[i]
		for n := range q.Options {
			if o := &q.Options[n]; o.ID == id || q.ID+"."+o.ID == id {
				found = append(found, o)
			}
		}
	}
	if len(found) != 1 || label == "" {
		return false
	}
	found[0].Label = label
	return true
}
