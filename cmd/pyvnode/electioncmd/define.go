package electioncmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/records"
)

// draftFlags describes a ballot, given either as a file or by flags.
type draftFlags struct {
	cli.ActionFlags
	draft      ballots.BallotDraft
	question   ballots.DraftQuestion // the single question that flags define
	options    []string
	statements []string
	links      []string
	threshold  string
	turnout    string
	sealed     bool
	recorded   bool
	autoclose  bool
	late       bool
	trustees   ballots.DraftSealed
	overwrite  int
	example    bool
	print      bool
	pick       string   // selects one of several ballots in the file
	says       []string // names of the flags that define the ballot
}

func newElectionDefineCmd(a *cli.App) *cobra.Command {
	var d draftFlags
	cmd := &cobra.Command{
		Use:   "define FILE | define --title TITLE --option LABEL --option LABEL …",
		Short: "Define a ballot in this node's log",
		Long: `Defines a ballot's questions, voters and rules. This node becomes its registrar: only it can register
voters, and open and close the ballot. Until it opens, "pyvnode election amend" can replace the definition.

FILE is a JSON draft, in which omitted fields get defaults; --example prints a sample. For a single question, flags
are enough. Use --dry-run first to preview the ballot.

A motion (--motion, or "motion": true) is carried if it has more votes for than against, or meets --threshold. Its
answers are Yes, No and Abstain in the ballot's language; relabel them with --for, --against and --abstain, or the draft
fields of the same names. Options given for a motion must be in that order, and are rejected if they appear not to be.

Any other question is an election among its options, so even "No" could be elected. --rule lets voters rank the options.
A candidate needs at least one vote, unless you give --unopposed.

Votes are secret unless you give --recorded, which rankings and desks need. In a one-party network this node is the sole
trustee of a secret ballot: it generates the key now, decrypts only the totals, and destroys the key. Until then, anyone
who controls this computer could copy the key and read every vote unnoticed.

Voting ends at --closes, and a running node does not open a ballot after that time. To enter a past paper vote, or to
end voting yourself, give --autoclose=false.

FILE can also be a PyvServer ballot: ballots.pydb, or a ballot as shown by "pyvnode list" or "pyvnode export". It keeps
its uuid, so PyvServer clients can vote in it with this node as the desk. It needs --recorded. --draft prints it for editing.`,
		Example: `  pyvnode election define --example > board.json
  pyvnode election define board.json --dry-run
  pyvnode election define --title "New roof" --motion
  pyvnode election define --title "Fee" --motion --for "Yes, raise it" --against "No, keep it"
  pyvnode election define --title "New statutes" --motion --threshold at-least-2/3:valid --turnout at-least-1/5
  pyvnode election define --title "Chair" --option "Ana Núñez" --option "Ben Okoro"`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if d.example {
				return printDraft(a, ballots.ExampleDraft(time.Now()))
			}
			draft, err := d.read(a, cmd, args)
			if err != nil {
				return err
			}
			if d.print {
				return printDraft(a, draft)
			}
			return runAction(a, cmd, &d.ActionFlags, ballots.Act{Action: election.ActionDefine, Draft: draft})
		},
	}
	d.addFlags(cmd.Flags())
	return cmd
}

// printDraft prints a draft as editable JSON.
func printDraft(a *cli.App, d *ballots.BallotDraft) error {
	raw, err := json.MarshalIndent(d, "", "  ")
	if err != nil {
		return err
	}
	_, err = a.RawOut().Write(append(raw, '\n'))
	return err
}

func (d *draftFlags) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&d.example, "example", false, "print a sample draft, as a start")
	d.addQuestionFlags(flags)
	flags.StringVar(&d.draft.Voters, "voters", "", "how voters vote: card, desk or both (default: both if there are desks, else card)")
	flags.StringArrayVar(&d.draft.Desks, "desk", nil, "desk: its party, its peer ID, or this for this node; repeat for more")
	flags.StringVar(&d.draft.Opens, "opens", "", "announced start of voting: 2026-12-01T08:00:00+01:00, or 2026-12-01 08:00 with --zone")
	flags.StringVar(&d.draft.Closes, "closes", "", "announced end of voting, in the same format as --opens")
	flags.BoolVar(&d.autoclose, "autoclose", true, "close the ballot automatically at the announced end")
	flags.StringVar(&d.draft.Zone, "zone", "", "name of the time zone, such as Europe/Madrid")
	flags.StringVar(&d.draft.Contact, "contact", "", "contact for voters with questions")
	flags.StringVar(&d.draft.Language, "language", "", "default language of letters, documents and pages: "+locale.Names())
	flags.IntVar(&d.overwrite, "overwrite", -1, "how often a vote may be replaced; -1 means no limit")
	flags.BoolVar(&d.draft.Weights, "weights", false, "count votes by the weight of their voters")
	flags.IntVar(&d.draft.Proxies, "proxies", 0, "how many votes a voter may hold for others (default: none)")
	flags.BoolVar(&d.late, "late", true, "voters may be registered after the opening; the result names them")
	flags.BoolVar(&d.draft.Original, "original", false, "the original server's programs may vote at the desks")
	flags.BoolVar(&d.draft.Personal, "personal", false, "with --original: let those programs permanently publish birth dates and parts of names")
	flags.BoolVar(&d.draft.Test, "test", false, "mark the ballot as a rehearsal")
	flags.BoolVar(&d.sealed, "sealed", false, "encrypt votes, which is the default: only the totals are decrypted, by the trustees")
	flags.StringArrayVar(&d.trustees.Trustees, "trustee", nil, "party that holds a key share; repeat for each (default: all cosigners, or the only party)")
	flags.IntVar(&d.trustees.Threshold, "trustees-needed", 0, "number of trustees needed to decrypt the totals (default: the quorum)")
	flags.VisitAll(func(f *pflag.Flag) { d.says = append(d.says, f.Name) })
	d.addRecordedFlag(flags)
	flags.BoolVar(&d.print, "draft", false, "define nothing; print the ballot as a draft, to be edited")
	flags.StringVar(&d.pick, "pick", "", "name or uuid of the ballot, if FILE is the original server's ballots.pydb and has several")
	d.ActionFlags.AddFlags(flags)
}

// addRecordedFlag adds --recorded, which also applies to a file.
func (d *draftFlags) addRecordedFlag(flags *pflag.FlagSet) {
	flags.BoolVar(&d.recorded, "recorded", false, "publish each voter's choice beside their voter ID, for good")
}

// addQuestionFlags adds the flags for a title and a single question.
func (d *draftFlags) addQuestionFlags(flags *pflag.FlagSet) {
	flags.StringVar(&d.draft.Title, "title", "", "title of the ballot")
	flags.StringVar(&d.question.Text, "question", "", "the question (default: the title)")
	flags.StringArrayVar(&d.options, "option", nil, "an option, as LABEL or ID=LABEL; repeat for each")
	flags.StringVar(&d.question.Details, "details", "", "full text of the motion, or a note on the election")
	flags.StringVar(&d.question.Amount, "amount", "", `total that the motion allows to be spent, such as "4000 GBP"`)
	flags.StringArrayVar(&d.statements, "statement", nil, "a candidate's statement, as OPTION=TEXT with the option's ID or label; repeat for more")
	flags.StringArrayVar(&d.links, "link", nil, "a candidate's http or https link, as OPTION=URL; repeat for more")
	flags.BoolVar(&d.question.Shuffle, "shuffle", false, "show the candidates in a random order to each voter")
	flags.IntVar(&d.question.Min, "min", 0, "minimum number of options to choose; a blank vote is always allowed")
	flags.IntVar(&d.question.Max, "max", 1, "maximum number of options to choose")
	flags.IntVar(&d.question.Seats, "seats", 1, "how many options are elected")
	flags.BoolVar(&d.question.Motion, "motion", false, "make the question a motion, which is carried or rejected")
	flags.StringVar(&d.question.For, "for", "", "label of the answer in favour of the motion (default: Yes, in the ballot's language)")
	flags.StringVar(&d.question.Against, "against", "", "label of the answer against the motion (default: No, in the ballot's language)")
	flags.StringVar(&d.question.Abstain, "abstain", "", "label of the abstention (default: Abstain, in the ballot's language)")
	flags.BoolVar(&d.question.NoAbstain, "no-abstain", false, "offer no abstention in the motion")
	flags.StringVar((*string)(&d.question.Rule), "rule", "", "let people rank the options, and count them by this rule: instant-runoff for one seat, or scottish-stv")
	flags.StringVar(&d.threshold, "threshold", "", "required share of votes, such as 1/2:valid (more than) or at-least-2/3:valid; the base is valid, cast, registered or, in a motion, for-and-against")
	flags.StringVar(&d.turnout, "turnout", "", "share of the registered voters who have to vote, as at-least-1/5 or more-than-1/2")
	flags.BoolVar(&d.draft.Unopposed, "unopposed", false, "elect a candidate without a single vote if there are enough seats")
}

// read returns the draft from the file argument, or builds it from flags.
func (d *draftFlags) read(a *cli.App, cmd *cobra.Command, args []string) (*ballots.BallotDraft, error) {
	switch {
	case len(args) == 1:
		for _, name := range d.says {
			if cmd.Flags().Changed(name) {
				return nil, terminal.UsageError("--"+name+" cannot be used with a file, which defines the whole ballot", terminal.HelpHint(cmd))
			}
		}
		draft, err := readDraft(a, args[0], d.pick)
		if err == nil && d.recorded {
			draft.Recorded = true
		}
		return draft, err
	case d.draft.Title == "":
		return nil, terminal.UsageError("name the draft's file, or give --title and --option", "a draft to begin with: pyvnode election define --example")
	}
	if cmd.Flags().Changed("autoclose") {
		d.draft.Autoclose = &d.autoclose
	}
	if cmd.Flags().Changed("overwrite") {
		d.draft.Overwrite = &d.overwrite
	}
	if cmd.Flags().Changed("late") {
		d.draft.Late = &d.late
	}
	if d.sealed || len(d.trustees.Trustees) > 0 || d.trustees.Threshold != 0 {
		d.draft.Sealed = &d.trustees
	}
	d.draft.Recorded = d.recorded || (cmd.Flags().Changed("sealed") && !d.sealed)
	if d.question.Rule != "" && !cmd.Flags().Changed("max") {
		d.question.Max = 0 // rank all options
	}
	return &d.draft, d.oneQuestion()
}

// readDraft reads a draft from a file, or from standard input for "-".
func readDraft(a *cli.App, name, which string) (d *ballots.BallotDraft, err error) {
	read := func(in io.Reader) error {
		raw, err := io.ReadAll(io.LimitReader(in, registry.MaxBallotFile+1))
		if err == nil {
			d, err = registry.ReadBallotFile(raw, which)
		}
		return records.OfSource(name, err)
	}
	err = a.WithInput(name, read)
	return d, err
}

// oneQuestion builds the draft's single question from flags.
func (d *draftFlags) oneQuestion() error {
	q := &d.question
	for _, text := range d.options {
		o := ballots.DraftOption{Label: text}
		if id, label, ok := strings.Cut(text, "="); ok && id != "" && !strings.Contains(id, " ") {
			o = ballots.DraftOption{ID: id, Label: label}
		}
		q.Options = append(q.Options, o)
	}
	if q.Text == "" {
		q.Text = d.draft.Title
	}
	if d.threshold != "" {
		share, of, _ := strings.Cut(d.threshold, ":")
		if q.Threshold = readShare(share); q.Threshold == nil || of == "" {
			return terminal.UsageError(fmt.Sprintf("--threshold %q: want a share and its base, such as 1/2:valid or at-least-2/3:valid", d.threshold), "")
		}
		q.Threshold.Of = election.ThresholdOf(of)
	}
	if d.turnout != "" {
		if q.Turnout = readShare(d.turnout); q.Turnout == nil || (d.turnout[0] >= '0' && d.turnout[0] <= '9') {
			return terminal.UsageError(fmt.Sprintf("--turnout %q: want at-least-1/5 or more-than-1/2", d.turnout), "")
		}
	}
	d.draft.Questions = []ballots.DraftQuestion{*q}
	return cmp.Or(
		setOptions(q.Options, "statement", d.statements, func(o *ballots.DraftOption, text string) { o.Statement = text }),
		setOptions(q.Options, "link", d.links, func(o *ballots.DraftOption, text string) { o.Link = text }))
}

// setOptions applies the OPTION=VALUE arguments of a flag, where OPTION is an ID or a label.
func setOptions(options []ballots.DraftOption, flag string, args []string, set func(*ballots.DraftOption, string)) error {
	for _, arg := range args {
		name, value, ok := strings.Cut(arg, "=")
		i := slices.IndexFunc(options, func(o ballots.DraftOption) bool { return name != "" && (o.ID == name || o.Label == name) })
		if !ok || i < 0 {
			return terminal.UsageError(fmt.Sprintf("--%s %q: want OPTION=VALUE, with an ID or label given to --option", flag, arg), "")
		}
		set(&options[i], value)
	}
	return nil
}

// readShare parses a share to exceed (1/2 or more-than-1/2) or to reach (at-least-1/2). It returns
// nil if text is invalid.
func readShare(text string) *ballots.DraftThreshold {
	t := new(ballots.DraftThreshold)
	part, least := strings.CutPrefix(text, "at-least-")
	to := &t.More
	if least {
		to = &t.Least
	}
	part = strings.TrimPrefix(part, "more-than-")
	if n, err := fmt.Sscanf(part+" ", "%d/%d ", &to[0], &to[1]); n != 2 || err != nil || strings.Contains(part, " ") {
		return nil
	}
	return t
}
