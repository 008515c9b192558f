package bookcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
)

// waitingFlags holds the flags of "book inbox" that concern statement lines.
type waitingFlags struct {
	treasury.Decisions
	key      cli.KeySource
	list     bool
	always   string
	plan     string          // plan file to read
	encoding string          // of the plan to read
	to       cli.ReportFlags // plan file to write
}

func (f *waitingFlags) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.list, "lines", false, "list the waiting lines of bank statements; the flags below imply it")
	flags.StringSliceVar(&f.Accept, "accept", nil, "book these groups by their suggestions, or as --what says")
	flags.StringSliceVar(&f.Reject, "reject", nil, "keep both of two entries that may be the same payment")
	flags.StringVar(&f.Change.What, "what", "", "with --accept: book them as "+strings.Join(model.LineKinds, ", "))
	flags.StringVar(&f.Change.Account, "account", "", "with --accept: the other account")
	flags.StringVar(&f.Change.Fund, "fund", "", "with --accept: the fund, or all for a transfer")
	flags.StringVar(&f.Change.Category, "category", "", "with --accept: the category")
	flags.StringVar(&f.Change.Settles, "settles", "", "with --accept: the references of the candidates that they are, or none")
	flags.StringVar(&f.Change.Remember, "remember", "", "with --accept: save rules for their names and texts (yes), or for their texts (text)")
	flags.StringVar(&f.always, "always", "", "with --accept: also save a rule for lines with this name, these *words*, or * for all others")
	flags.StringVarP(&f.to.Output, "output", "o", "", "write the lines to this file as a plan, with all of the bank's details")
	flags.Bool("no-guesses", false, "with --output: fill cells only from facts and saved rules, which is the default")
	flags.BoolVar(&f.to.Force, "force", false, "replace an existing plan")
	flags.StringVar(&f.plan, "plan", "", "book the lines in this plan")
	cli.AddEncodingFlag(flags, &f.encoding, "the plan")
	f.key.AddFlags(flags)
}

func (f *waitingFlags) answers() bool { return len(f.Accept)+len(f.Reject) > 0 || f.plan != "" }

func (f *waitingFlags) given() bool {
	return f.list || f.answers() || f.Change != (model.Answer{}) || f.always+f.to.Output+f.key.File+f.key.Passphrase.File != ""
}

func (f *waitingFlags) check() error {
	switch {
	case f.Change != (model.Answer{}) && len(f.Accept) == 0:
		return terminal.UsageError("--what, --account, --fund, --category, --settles and --remember require --accept", "name a group")
	case !slices.Contains([]string{"", model.RememberPayee, model.RememberText}, f.Change.Remember):
		return terminal.UsageError("--remember: want yes or text", "yes is for a name and its text, and text for that text from anybody")
	case strings.EqualFold(filepath.Ext(f.to.Output), ".xlsx"), strings.EqualFold(filepath.Ext(f.to.Output), ".ods"):
		return terminal.UsageError("--output writes a plan as CSV", "name a .csv file, which every spreadsheet opens")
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
	if f.Rows, err = readPlan(a, f.plan, f.encoding); err != nil {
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
				f.to.Private = true
				return a.WriteFile(&f.to, inbox.Plan)
			}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, inbox)
			}
			return printInbox(a.Stdout, inbox)
		})
	})
}

// readPlan returns the answers in a plan, or nil if no file is named.
func readPlan(a *cli.App, file, encoding string) (answers map[string]model.Answer, err error) {
	if file == "" {
		return nil, nil
	}
	err = a.WithInput(file, func(in io.Reader) (err error) {
		answers, err = treasury.ReadPlan(sheet.File{Reader: in, Encoding: encoding})
		return err
	})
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
		f.Rule = new(g.RuleFor(f.always, f.Change))
	}

	p := a.ShowProgress()
	out, err := bookops.AnswerInbox.Run(ctx, a.Caller().Showing(p.Show), t, f.Decisions)
	p.Stop()
	if out == nil {
		return err
	}
	if a.JSON() {
		return errors.Join(terminal.PrintJSON(a.Stdout, out), err)
	}
	a.WarnBesideFile(out.Warnings)
	done := [2]string{"lines", fmt.Sprintf("%d booked, %d matched, %d skipped", out.Booked, out.Matched, out.Skipped)}
	return errors.Join(printInbox(a.Stdout, &out.Inbox, done), err)
}
