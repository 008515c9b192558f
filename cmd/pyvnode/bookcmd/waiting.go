package bookcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
)

// waitingFlags holds the flags of "book inbox" that concern statement lines.
type waitingFlags struct {
	treasury.Decisions
	key       cli.KeySource
	list      bool
	noGuesses bool
	always    string
	plan      string          // plan file to read
	encoding  string          // of the plan to read
	to        cli.ReportFlags // plan file to write
}

func (f *waitingFlags) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.list, "lines", false, "list the waiting lines of bank statements; the flags below imply it")
	flags.StringSliceVar(&f.Accept, "accept", nil, "book these groups as suggested")
	flags.StringSliceVar(&f.Reject, "reject", nil, "reject the match that these groups suggest")
	flags.StringVar(&f.Change.What, "what", "", "with --accept: book them as "+strings.Join(model.LineKinds, ", "))
	flags.StringVar(&f.Change.Account, "account", "", "with --accept: the other account")
	flags.StringVar(&f.Change.Fund, "fund", "", "with --accept: the fund")
	flags.StringVar(&f.Change.Category, "category", "", "with --accept: the category")
	flags.StringVar(&f.Change.Settles, "settles", "", "with --accept: the reference of the debt that they settle, or none for a deposit")
	flags.StringVar(&f.always, "always", "", "with --accept: also save a rule for lines with this name, these *words*, or * for all others")
	flags.StringVarP(&f.to.Output, "output", "o", "", "write the lines to this file as a plan, with all of the bank's details")
	flags.BoolVar(&f.noGuesses, "no-guesses", false, aboutNoGuesses)
	flags.BoolVar(&f.to.Force, "force", false, "replace an existing plan")
	flags.StringVar(&f.plan, "plan", "", "book the lines in this plan")
	cli.AddEncodingFlag(flags, &f.encoding, "the plan")
	f.key.AddFlags(flags)
}

func (f *waitingFlags) answers() bool { return len(f.Accept)+len(f.Reject) > 0 || f.plan != "" }

func (f *waitingFlags) given() bool {
	return f.list || f.noGuesses || f.answers() || f.Change != (model.Answer{}) || f.always+f.to.Output+f.key.File+f.key.Passphrase.File != ""
}

func (f *waitingFlags) check() error {
	switch {
	case f.Change != (model.Answer{}) && len(f.Accept) == 0:
		return terminal.UsageError("--what, --account, --fund, --category and --settles require --accept", "name a group")
	case f.noGuesses && f.to.Output == "":
		return errNoGuessesAlone()
	case f.always != "" && len(f.Accept) != 1:
		return terminal.UsageError("--always requires --accept with one group", "name a group")
	case f.to.Output != "" && f.answers(), f.plan != "" && len(f.Accept) > 0:
		return terminal.UsageError("--output, --plan and --accept cannot be combined", "give one of them")
	}
	return cli.CheckOneStdin(f.plan, f.key.Passphrase.File)
}

func (f *waitingFlags) run(ctx context.Context, a *cli.App) (err error) {
	if err := f.check(); err != nil {
		return err
	}
	if !vault.Exists(a.Config.Data()) { // check before prompting for a passphrase
		return vault.ErrNoVault
	}
	a.LimitBulkMemory()
	if f.Plan, err = readPlan(a, f.plan, f.encoding, "encoding"); err != nil {
		return err
	}
	return a.WithVault(ctx, &f.key, func(v *vault.Vault) error {
		return writingBooks(ctx, a, &cli.ActionFlags{DryRun: !f.answers()}, func(b books.Books) error {
			t := &treasury.Treasury{Books: b, Vault: v}
			if f.answers() {
				return f.answer(ctx, a, t)
			}
			inbox, err := bookops.ListInbox.Run(ctx, a.Caller(), t, f.BookQuestion)
			switch {
			case err != nil:
				return err
			case f.to.Output != "":
				var groups [][]model.ImportedLine
				for _, g := range inbox.Groups {
					groups = append(groups, g.Lines)
				}
				handleGuesses(a, f.noGuesses, groups...)
				f.to.Private = true
				return a.WriteFile(&f.to, inbox.Plan)
			}
			fillGuesses(inbox)
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, inbox)
			}
			return printInbox(a.Stdout, inbox)
		})
	})
}

const aboutNoGuesses = "with --output: write the rows of the console's register, which are booked exactly as written"

func errNoGuessesAlone() error {
	return terminal.UsageError("--no-guesses requires --output", "it applies when the plan is written")
}

// fillGuesses makes the groups show what --accept would book.
func fillGuesses(inbox *treasury.Inbox) {
	for i := range inbox.Groups {
		inbox.Groups[i].FillGuess()
	}
}

// handleGuesses removes the guesses from the lines of a plan, or else fills them in and warns of them.
// It also warns of the lines that the plan skips.
func handleGuesses(a *cli.App, drop bool, groups ...[]model.ImportedLine) {
	var guesses, repeats int
	for _, lines := range groups {
		if drop {
			treasury.DropGuesses(lines)
		} else {
			treasury.FillGuesses(lines)
		}
		guesses += treasury.CountGuesses(lines)
		repeats += treasury.CountPossibleRepeats(lines)
	}

	if guesses > 0 {
		a.WarnBesideFile([]string{"the plan guesses the category or fund of " + problem.Plural(guesses, "line", "lines") +
			"; check the rows that say so, or give --no-guesses for the console's suggestions"})
	}
	if repeats > 0 {
		a.WarnBesideFile([]string{"the plan skips " + problem.Plural(repeats, "line", "lines") +
			` that may be in the book already; check the rows that say "skip"`})
	}
}

// readPlan returns the answers in a plan, or nil if no file is named. encodingFlag is the flag that
// gives the plan's encoding.
func readPlan(a *cli.App, file, encoding, encodingFlag string) (answers map[string]model.Answer, err error) {
	if file == "" {
		return nil, nil
	}
	err = a.WithInput(file, func(in io.Reader) (err error) {
		answers, err = treasury.ReadPlan(sheet.File{Reader: in, Encoding: encoding})
		return err
	})
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.ToDo != nil {
		refused.ToDo = problem.Do(problem.GiveOption, encodingFlag, "NAME")
	}
	return answers, err
}

func (f *waitingFlags) answer(ctx context.Context, a *cli.App, t *treasury.Treasury) error {
	d, err := identity.Deriver(a.Config.Data())
	if err != nil {
		return err
	}
	f.Deriver = &d
	if f.always != "" {
		inbox, err := bookops.ListInbox.Run(ctx, a.Caller(), t, f.BookQuestion)
		if err != nil {
			return err
		}
		g, err := inbox.Group(f.Accept[0])
		if err != nil {
			return err
		}
		if f.Change.Settles == "" {
			g.FillGuess()
		}
		f.Rule = new(g.RuleFor(f.always, f.Change))
	}

	p := a.ShowProgress()
	out, err := bookops.AnswerInbox.Run(ctx, a.Caller().Showing(p.Show), t, f.Decisions)
	p.Stop()
	if out == nil {
		return err
	}
	fillGuesses(&out.Inbox)
	if a.JSON() {
		return errors.Join(terminal.PrintJSON(a.Stdout, out), err)
	}
	a.WarnBesideFile(out.Warnings)
	done := [2]string{"lines", fmt.Sprintf("%d booked, %d matched, %d skipped", out.Booked, out.Matched, out.Skipped)}
	return errors.Join(printInbox(a.Stdout, &out.Inbox, done), err)
}

// printInbox prints the groups, without any text from the bank.
func printInbox(w io.Writer, inbox *treasury.Inbox, first ...[2]string) error {
	first = append(first, [2]string{"waiting", problem.Plural(inbox.Waiting, "line", "lines")})
	for _, gap := range inbox.Gaps {
		first = append(first, [2]string{"balance", gap.String()})
	}
	for _, d := range inbox.Dropped {
		first = append(first, [2]string{"dropped", d.String()})
	}
	for _, u := range inbox.Unchecked {
		first = append(first, [2]string{"not checked", u.String()})
	}
	err := terminal.Pairs(w, first...)
	for _, o := range inbox.Openings {
		pairs := [][2]string{{"group", o.ID}, {"opening", o.Describe()}}
		if o.Obstacle == "" {
			pairs = append(pairs, [2]string{"suggestion", "--accept sets this opening balance; money without a stated fund is in " + o.Fund})
		}
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, pairs...))
	}
	for _, c := range inbox.Dates {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w,
			[2]string{"group", c.ID},
			[2]string{"wrong year", c.MisdatedEntry.Describe()},
			[2]string{"suggestion", "--accept amends the date"}))
	}
	for _, e := range inbox.Doubled {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w,
			[2]string{"group", e.ID},
			[2]string{"entry", fmt.Sprintf("%s in %s on %v, %s %s", e.Ref, e.Account, e.Date, e.Amount, e.Asset.Name())},
			[2]string{"why", "it may be the same payment as " + e.Like},
			[2]string{"suggestion", "--accept cancels the entry, and --reject keeps both"}))
	}
	for i := range inbox.Guesses {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, guessRows(&inbox.Guesses[i])...))
	}
	for _, g := range inbox.Groups {
		lines := fmt.Sprintf("%d in %s from %v, %s %s in all", len(g.Lines), g.Account, g.Lines[0].Date, g.Total, g.Asset.Name())
		suggestion := treasury.Summarise(g.Suggestion)
		if !g.Acceptable && suggestion != "" {
			suggestion += " (incomplete)"
		}
		if g.IsGuess() {
			suggestion += " (only a guess)"
		}
		pairs := [][2]string{{"group", g.ID}, {"lines", lines}, {"why", g.Why}, {"suggestion", cmp.Or(suggestion, "none")}}
		if g.Doubt == model.DoubtDuplicate && !g.Acceptable {
			pairs = append(pairs,
				[2]string{"may be", g.Lines[0].Like},
				[2]string{"next", "--output writes a plan with both names. If it is the same money, give --accept with --what skip; " +
					"otherwise give --reject"})
		}
		for i := range g.Lines {
			for _, part := range g.Lines[i].Parts {
				pairs = append(pairs, [2]string{"part", fmt.Sprintf("%v: %s %s", g.Lines[i].Date, part.Amount, treasury.Summarise(part))})
			}
			for _, o := range g.Lines[i].Debts {
				pairs = append(pairs, [2]string{"open debt", fmt.Sprintf("%v: %s of %v, %s in %s", g.Lines[i].Date, o.Ref, o.Date, o.Amount, o.Account)})
			}
		}
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, pairs...))
	}
	return err
}

// guessRows describes a guess, and says how to end it.
func guessRows(g *treasury.Guess) [][2]string {
	rows := [][2]string{{"group", g.ID}, {"guess", "in " + g.Account + ": " + g.Why}}
	for _, e := range g.Entries {
		rows = append(rows, [2]string{"entry", e.Ref + ", " + e.Text})
	}

	next := `correct any wrong entry with "pyvnode book amend", and confirm the rest with --accept`
	if g.Matched {
		next = "--accept confirms that the line is this entry, and --reject returns the line to the inbox"
	}
	return append(rows, [2]string{"next", next})
}
