package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

// partsFlag is a repeatable flag that collects the postings of a transaction.
type partsFlag struct{ parts *[]books.NewPart }

func (f partsFlag) Type() string   { return "part" }
func (f partsFlag) String() string { return "" }

func (f partsFlag) Set(text string) error {
	p, err := books.ParsePart(text)
	if err == nil {
		*f.parts = append(*f.parts, p)
	}
	return err
}

func addParts(cmd *cobra.Command, parts *[]books.NewPart) {
	cmd.Flags().Var(partsFlag{parts}, "part", "one of several amounts, as \"AMOUNT: FROM > TO: FUND\"; repeat for more")
}

func newBookTemplateCmd(a *cli.App) *cobra.Command {
	var n books.NewTemplate
	cmd := &cobra.Command{
		Use:   "template BOOK LABEL",
		Short: "Save a recurring entry, such as wages or rent",
		Long: `Saves a named template, from --part or from an existing entry, replacing any template of that name. No
balance changes. Book it with "pyvnode book post BOOK --template LABEL", optionally with other amounts. Templates are
permanently public, so leave out people's names.`,
		Example: `  pyvnode book template "Relief fund" Wages --part "1,600.00: Bank > Wages" --part "400.00: Tax withheld > Wages"
  pyvnode book template "Relief fund" Rent --entry R11
  pyvnode book post "Relief fund" 820.00 --template Rent`,
	}
	flags := cmd.Flags()
	addParts(cmd, &n.Parts)
	flags.StringVar(&n.Entry, "entry", "", "reference of an entry to copy")
	flags.StringVar(&n.Type, "type", "", "type of the entry: payment, donation, fee or transfer (default: payment)")
	flags.StringVar(&n.Category, "category", "", "category of spending")
	flags.StringVar(&n.Purpose, "purpose", "", "purpose of the entry")
	flags.BoolVar(&n.Drop, "drop", false, "stop using this template")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Label = args[1]
		return books.BookAct{Book: args[0], Template: &n}
	})
}
