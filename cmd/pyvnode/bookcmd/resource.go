package bookcmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

func newResourceCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("resource", "Track who has hours, machines, vouchers and other resources")
	cmd.AddCommand(newResourceDefineCmd(a))
	for i := range resourceCmds {
		cmd.AddCommand(newTransactionCmd(a, &resourceCmds[i]))
	}
	cmd.AddCommand(newResourceStatusCmd(a), newResourceHistoryCmd(a), newResourceBookCmd(a), newResourceCancelCmd(a), newResourceCalendarCmd(a))
	return cmd
}

// resourceCmds are book transactions preset with a resource's accounts.
var resourceCmds = []transactionCmd{
	{use: "issue RESOURCE AMOUNT", short: "Add to the pool of a resource", flags: ofAll + "purpose",
		preset: books.NewTransaction{Type: string(book.Opening), From: books.ResourceIssued, To: books.ResourcePool},
		long:   `Adds an amount to the pool, from which it can be handed out. Nobody can hand out or use more than was issued.`,
		example: `  pyvnode resource issue Lathe 160
  pyvnode resource issue Lathe 8 --purpose "open on a Saturday"`},
	{use: "allocate RESOURCE AMOUNT", short: "Hand out part of a resource", flags: ofAll + "to purpose",
		preset:  books.NewTransaction{Type: string(book.Transfer), From: books.ResourcePool, Holder: books.HolderGets},
		long:    `Allocates an amount from the pool to a holder. It cannot exceed the pool's balance.`,
		example: `  pyvnode resource allocate Lathe 40 --to "Team North"`},
	{use: "use RESOURCE AMOUNT", short: "Record what a holder used up", flags: ofAll + "from purpose",
		preset:  books.NewTransaction{Type: string(book.Payment), To: books.ResourceUsed, Holder: books.HolderGives},
		long:    `Records that a holder used an amount. It cannot exceed the holder's balance.`,
		example: `  pyvnode resource use Lathe 6 --from "Team North" --purpose "table legs"`},
	{use: "return RESOURCE AMOUNT", short: "Return what a holder does not need", flags: ofAll + "from purpose",
		preset:  books.NewTransaction{Type: string(book.Transfer), To: books.ResourcePool, Holder: books.HolderGives},
		long:    `Returns an amount that a holder does not need to the pool.`,
		example: `  pyvnode resource return Lathe 10 --from "Team North"`},
}

func newResourceDefineCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var n books.NewResource
	cmd := &cobra.Command{
		Use:   "define RESOURCE",
		Short: "Define a resource and its holders",
		Long: `Creates a book for a resource, such as machine hours, rooms, vouchers or your own currency. It has a
pool, an account for each holder, and one for usage; none can be overdrawn. All book commands work with it, and "pyvnode
resource book" reserves it for a period.

Rerun the command to add holders, or to resume after an interruption. Holders' names are permanently public.`,
		Example: `  pyvnode resource define Lathe --unit hours --holder "Team North" --holder "Team South"
  pyvnode resource define Lathe --holder "Team West"`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			n.Title, n.DryRun = args[0], w.DryRun
			return writingBooks(cmd.Context(), a, &w, func(b books.Books) error {
				p := a.ShowProgress()
				defer p.Stop()
				done, err := bookops.DefineResource.Run(cmd.Context(), a.Caller().Showing(p.Show), b, n)
				p.Stop()
				if err != nil {
					return err
				}
				if done.Last != nil {
					w.Waiting.Others = []records.Place{*done.Last}
				}
				return printDefined(a, done)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&n.Unit, "unit", "", "for a new resource: its unit, such as hours; hours/1 counts tenths")
	flags.StringArrayVar(&n.Holders, "holder", nil, "name of a holder; repeat for more")
	flags.StringArrayVar(&n.Trustees, "trustee", nil, "book trustee: party or peer ID that may approve a new writer; repeat for more")
	w.AddFlags(flags)
	return cmd
}

func printDefined(a *cli.App, d *books.ResourceDefined) error {
	rows := [][2]string{{"resource", d.Title}}
	if d.DryRun {
		rows = append(rows, [2]string{"dry run", "nothing was written"})
	}
	made := "nothing: all of it is there"
	if len(d.Made) > 0 {
		made = strings.Join(d.Made, ", ")
	}
	return a.Show(d, append(rows, [2]string{"new", made})...)
}

func newResourceBookCmd(a *cli.App) *cobra.Command {
	var n books.NewBooking
	cmd := &cobra.Command{
		Use:   "book RESOURCE SINCE UNTIL",
		Short: "Reserve a resource for some time",
		Long: `Reserves a resource for a holder, in the resource's local time. Overlapping reservations are rejected. A
reservation changes no balance; record usage with "pyvnode resource use".`,
		Example: `  pyvnode resource book Lathe "2027-01-12 10:00" 12:00 --holder "Team North"
  pyvnode resource book Rooms "2027-01-12 09:00" "2027-01-14 17:00" --holder "Team South" --what "Room 2"`,
	}
	cmd.Flags().StringVar(&n.Holder, "holder", "", "holder to reserve it for (default: the only holder)")
	cmd.Flags().StringVar(&n.What, "what", "", "item to reserve, if there are several")
	cmd.Flags().StringVar(&n.Purpose, "purpose", "", "purpose, which stays public permanently")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Since, n.Until = args[1], args[2]
		return books.BookAct{Book: args[0], Booking: &n}
	})
}

func newResourceCancelCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:     "cancel RESOURCE BOOKING",
		Short:   "Cancel a reservation",
		Long:    `Cancels a reservation. BOOKING is a prefix of its ID, as shown in the calendar.`,
		Example: `  pyvnode resource cancel Lathe 4f1d2233`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Cancel: args[1]} })
}

func newResourceCalendarCmd(a *cli.App) *cobra.Command {
	var days books.Period
	cmd := &cobra.Command{
		Use:     "calendar RESOURCE",
		Short:   "Show when a resource is reserved",
		Long:    `Lists who has reserved a resource, and when.`,
		Example: `  pyvnode resource calendar Lathe --since 2027-01-01 --until 2027-01-31`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}
	cli.AddPeriodFlags(cmd, &days)
	return newBookReport(a, cmd, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.Calendar, error) {
		return books.CalendarOf(ctx, b, books.BookQuestion{Book: args[0]}, days, p)
	})
}

func newResourceStatusCmd(a *cli.App) *cobra.Command {
	return newBookReport(a, &cobra.Command{
		Use:     "status RESOURCE",
		Short:   "Show who has how much of a resource",
		Long:    `Shows how much of a resource was issued, is in the pool, is with each holder, and is used up.`,
		Example: `  pyvnode resource status Lathe`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.ResourceStatus, error) {
		return books.StatusOfResource(ctx, b, books.BookQuestion{Book: args[0]}, p)
	})
}

func newResourceHistoryCmd(a *cli.App) *cobra.Command {
	return newBookReport(a, &cobra.Command{
		Use:     "history RESOURCE",
		Short:   "List the history of a resource",
		Long:    `Lists a resource's issues, allocations, uses and returns in the order they were recorded.`,
		Example: `  pyvnode resource history Lathe --as csv --output lathe.csv`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.ResourceHistory, error) {
		return books.HistoryOfResource(ctx, b, books.BookQuestion{Book: args[0]}, p)
	})
}
