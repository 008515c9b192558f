package bookcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/node"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/services/motions"
)

// transactionCmd describes a command that books or proposes a transaction. Its first argument is
// the book. The other arguments and the flags fill in transaction fields by name.
type transactionCmd struct {
	use, short, long, example string
	preset                    books.NewTransaction
	flags                     string // flag names, separated by spaces
	proposes                  bool
}

// transactionField is a transaction field that an argument or a flag sets.
type transactionField struct {
	text  *string
	usage string // the flag's help text
}

func transactionFields(t *books.NewTransaction) map[string]transactionField {
	return map[string]transactionField{
		"AMOUNT":    {&t.Amount, ""},
		"GIVEN":     {&t.Amount, ""},
		"RECEIVED":  {&t.Gets, ""},
		"REFERENCE": {&t.Target, ""},
		"PLACE":     {&t.Source, ""},
		"PROMISE":   {&t.Promise, ""},

		"ref":      {&t.Ref, "your own reference, unique in the book (default: the next number)"},
		"date":     {&t.Date, "day of the book entry, YYYY-MM-DD (default: today, except for a correction)"},
		"type":     {&t.Type, "type of book entry, such as payment or transfer; see above"},
		"from":     {&t.From, "account that the amount comes from (default: the only one that fits)"},
		"to":       {&t.To, "account that the amount goes to (default: the only one that fits)"},
		"fund":     {&t.Fund, "fund that it belongs to (default: the only one)"},
		"to-fund":  {&t.ToFund, "fund that it moves to (default: the only other one)"},
		"category": {&t.Category, "category of spending, such as one that the fund allows"},
		"purpose":  {&t.Purpose, "purpose, which stays public permanently"},
		"promise":  {&t.Promise, "ID prefix of the pledge or commitment to settle"},
		"pays":     {&t.Pays, "another party's book that receives the payment"},
		"template": {&t.Template, "template of the book, such as Wages"},
		"settles":  {&t.Settles, "reference of the entry that recorded the debt"},
		"of":       {&t.Target, "reference of the book entry that is refunded or corrected"},
		"gets":     {&t.Gets, "amount received in an exchange"},
		"motion":   {&t.Motion, aboutMotion},
		"proposal": {&t.Proposal, "ID prefix of the approved proposal"},
	}
}

const aboutSameAs = "reference of the imported entry that this repeats or of the debt that it pays, or none"

func newTransactionCmd(a *cli.App, c *transactionCmd) *cobra.Command {
	var w bookFlags
	var bookedAs string
	t := c.preset
	fields := transactionFields(&t)
	cmd := &cobra.Command{Use: c.use, Short: c.short, Long: c.long, Example: c.example}
	for name := range strings.FieldsSeq(c.flags) {
		if name == "part" {
			addParts(cmd, &t.Parts)
		} else if name == "as" {
			cmd.Flags().StringVar(&bookedAs, name, "", "reference of the entry that already books the gift")
		} else if f, ok := fields[name]; ok {
			cmd.Flags().StringVar(f.text, name, *f.text, f.usage)
		} else {
			w.addPerson(cmd, name)
		}
	}
	if !c.proposes && c.preset.Type != string(book.Correction) {
		cmd.Flags().StringVar(&t.SameAs, "same-as", "", aboutSameAs)
	}
	names, _ := argumentsOf(c.use)
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		for i, arg := range args[1:] {
			*fields[names[i+1]].text = arg
		}
		if bookedAs != "" {
			return books.BookAct{Book: args[0], Adopted: &books.NewAdoption{Source: t.Source, Ref: bookedAs}}
		}
		if c.proposes {
			if t.Settles != "" && t.Type == string(book.Payment) { // the debt supplies the account, fund and amount
				t.Type = ""
				t.Debt = books.DebtRepay
			}
			return books.BookAct{Book: args[0], Propose: &t}
		}
		return books.BookAct{Book: args[0], Post: &t}
	})
}

// bookFlags holds the flags of commands that write to a book.
type bookFlags struct {
	cli.ActionFlags
	privateData
}

// newBookWriting builds a command that writes one record from its arguments and flags.
func newBookWriting(a *cli.App, cmd *cobra.Command, w *bookFlags, act func(args []string) books.BookAct) *cobra.Command {
	names, least := argumentsOf(cmd.Use)
	cmd.Args = terminal.Arguments(cobra.RangeArgs(least, len(names)))
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return actInBook(a, cmd, w, act(args)) }
	w.ActionFlags.AddFlags(cmd.Flags())
	return cmd
}

// argumentsOf returns the argument names in a usage line and the number that are required. Names in
// brackets are optional.
func argumentsOf(use string) (names []string, least int) {
	for _, word := range strings.Fields(use)[1:] {
		if strings.HasPrefix(word, "-") {
			break
		}
		name := strings.Trim(word, "[]")
		if names = append(names, name); name == word {
			least++
		}
	}
	return names, least
}

// actInBook writes one record to a book, stores its private data in the vault, and prints the
// result.
func actInBook(a *cli.App, cmd *cobra.Command, w *bookFlags, act books.BookAct) error {
	ctx := cmd.Context()
	act.DryRun = w.DryRun
	private, err := w.privateData.read(ctx, a, &act)
	if err != nil {
		return err
	}
	if private == nil {
		var done *books.BookActed
		err := actInBooks(ctx, a, w, func(b books.Books, p problem.Progress) (_ *books.BookActed, err error) {
			done, err = bookops.ActInBook.Run(ctx, a.Caller().Showing(p), checkerFor(a, cmd, b), act)
			return done, err
		})
		if done != nil && done.Put != nil && act.Propose != nil && act.Propose.Settles != "" {
			discloseDebt(ctx, a, &w.key, done)
		}
		return err
	}
	if err := a.Config.DataError(); err != nil {
		return err
	}
	if !vault.Exists(a.Config.Data()) { // check before prompting for a passphrase
		return vault.ErrNoVault
	}
	return a.WithVault(ctx, &w.key, func(v *vault.Vault) error {
		return actInBooks(ctx, a, w, func(b books.Books, p problem.Progress) (*books.BookActed, error) {
			return bookops.ActPrivately.Run(ctx, a.Caller().Showing(p), &treasury.Treasury{Books: b, Vault: v}, bookops.PrivateAct{Act: act, Private: *private})
		})
	})
}

func actInBooks(ctx context.Context, a *cli.App, w *bookFlags, act func(books.Books, problem.Progress) (*books.BookActed, error)) error {
	return writingBooks(ctx, a, &w.ActionFlags, func(b books.Books) error {
		p := a.ShowProgress()
		defer p.Stop()
		done, err := act(b, p.Show)
		p.Stop()
		if err != nil {
			return err
		}
		if done.Put != nil {
			w.Waiting.Others = []records.Place{{Origin: *done.Put.Origin, Seq: *done.Put.Seq, Hash: *done.Put.Hash}}
		}
		return printBookAct(a, done)
	})
}

// writingBooks calls do with write access to the books, through the running node if there is one. A
// dry run gets read access only.
func writingBooks(ctx context.Context, a *cli.App, w *cli.ActionFlags, do func(books.Books) error) error {
	if w.DryRun {
		return a.WithBooks(ctx, cli.Source{}, do)
	}
	return a.PutAndWait(ctx, &w.Waiting, func() error {
		return a.WithClientOrWriter(ctx, func(c *localapi.Client) error { return do(remote.Books(c)) },
			func(n *node.Node, w *intake.Writer) error { return do(motions.Books(n.Reader, w)) })
	})
}

func printBookAct(a *cli.App, done *books.BookActed) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, done)
	}
	return a.Buffered(func(w io.Writer) error {
		rows := [][2]string{{"book", done.Book.Title}}
		if done.DryRun {
			rows = append([][2]string{{"dry run", "nothing was written"}}, rows...)
		} else if done.Put != nil {
			rows = append(rows, [2]string{"id", done.ID.String()}, [2]string{"written", string(done.Action) + ", " + cli.PlaceText(*done.Put.Origin, *done.Put.Seq)})
		}
		if done.What != "" {
			rows = append(rows, [2]string{"what", done.What})
		}
		if done.Ref != "" {
			rows = append(rows, [2]string{"reference", done.Ref})
		}
		for _, b := range done.Balances {
			rows = append(rows, [2]string{b.Account + ", " + b.Fund, fmt.Sprintf("%s → %s %s", b.Before, b.After, b.Asset.Name())})
		}
		rows = append(rows, reconciliationRows(done.Reconciliations)...)
		for _, warning := range done.Warnings {
			rows = append(rows, [2]string{"warning", withCommand(warning, done.ToDo)})
		}
		hasRecord := done.Payload != nil && string(done.Payload) != "null" // a running node sends nil as null
		if err := terminal.Pairs(w, rows...); err != nil || !done.DryRun || !hasRecord {
			return err
		}
		text, err := cli.PrettyRecord(done.Payload)
		if err != nil {
			return err
		}
		_, err = io.WriteString(w, text+"\n")
		return err
	})
}

// withCommand returns a warning with the command or flag that deals with it, if there is one.
func withCommand(warning string, tasks map[string]*problem.ToDo) string {
	return problem.Commands(cli.CommandOf).Hint(warning, tasks[warning])
}
