package mailcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// mailingFlags holds the flags that the commands about one mailing share.
type mailingFlags struct {
	mail.Mailing
	key   cli.KeySource
	cards string
}

// mailer sends a request to the running node.
type mailer func(mail.Mailing) (*mail.Report, error)

// newMailingCmd completes a command whose arguments are a kind of message and a ballot or book.
func newMailingCmd(a *cli.App, f *mailingFlags, cmd *cobra.Command, run func(context.Context, mailer) error) *cobra.Command {
	cmd.Args = terminal.Arguments(cobra.ExactArgs(2))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ctx := cmd.Context()
		f.Kind, f.Of = mail.Kind(args[0]), args[1]
		// Reject an empty value for these flags, because it would send the email to everybody.
		for _, name := range []string{"only", "sample-to"} {
			if flag := cmd.Flags().Lookup(name); flag != nil && flag.Changed && flag.Value.String() == "" {
				return terminal.UsageError("--"+name+" is empty, so nobody was emailed", "give it a value, or leave it out to email everybody")
			}
		}
		if f.cards != "" {
			raw, err := durable.ReadFile(f.cards, mail.MaxCards)
			if err != nil {
				return err
			}
			text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // a spreadsheet may have saved it as UTF-16
			if err != nil {
				return err
			}
			f.Cards = string(text)
		}
		return a.WithClient(ctx, func(c *localapi.Client) error {
			key, err := f.key.Read(ctx, a)
			if err != nil {
				return err
			}
			return run(ctx, func(m mail.Mailing) (*mail.Report, error) {
				return localapi.Call(ctx, c, serviceops.SendKeyedMail, serviceops.KeyedMailing{Mailing: m}.Keyed(key), nil)
			})
		})
	}
	f.key.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&f.cards, "cards", "", "file with the voters' codes, if they were not registered in the console")
	cli.AddPeriodFlags(cmd, &f.Period)
	return cmd
}

func newMailSendCmd(a *cli.App) *cobra.Command {
	var f mailingFlags
	var yes bool
	cmd := newMailingCmd(a, &f, &cobra.Command{
		Use:   "send KIND BALLOT|BOOK",
		Short: "Email voting cards, reminders, a result, or letters to donors",
		Long: `Queues a message for everybody who has an email address and has not had this message yet. The running node sends
them. KIND is one of:

  card             each voter's link and code
  reminder         to those who have not voted; it has the link if the card was emailed
  result           the outcome of each question, once it is final
  acknowledgement  one for each gift of a book, optionally in a period
  statement        a donor statement for each donor; needs --since and --until

Missing, malformed and shared addresses are shown first, and need confirmation or --yes. Cards and donors' letters go
to shared addresses only with --shared. Whoever reads a member's mail can vote for them.

Sending a card again sends the same code. Its address can be corrected until a mail server may have accepted it.
After that, --replace cancels the card on the ledger, emails a new one, and tells the old address.

In a private network, members cannot recount without the member link. --member-link adds it to a result. It opens
every book and recorded vote to anyone who has the email. Previews and samples hide it.`,
		Example: `  pyvnode mail send card 4f1d22 --cards cards/cards.csv --dry-run
  pyvnode mail send card 4f1d22 --only VOTER --address new@example.org
  pyvnode mail send statement "Relief fund" --since 2026-01-01 --until 2026-12-31`,
	}, func(ctx context.Context, send mailer) error {
		if !f.DryRun && !yes && f.Only == "" && f.SampleTo == "" {
			if sure, err := confirmMailing(ctx, a, send, f.Mailing); err != nil || !sure {
				return err
			}
		}
		sendsLink := f.MemberLink && !f.DryRun && f.SampleTo == ""
		if sendsLink {
			if sure, err := confirmMemberLink(ctx, a, send, f.Mailing, yes); err != nil || !sure {
				return err
			}
		}
		report, err := send(f.Mailing)
		if err != nil {
			return err
		}
		if a.JSON() {
			return terminal.PrintJSON(a.Stdout, report)
		}
		if sendsLink { // confirmMemberLink has printed this warning
			report.Warnings = slices.DeleteFunc(report.Warnings, func(w string) bool { return w == mail.ResultLinksWarning })
		}
		return a.Buffered(func(w io.Writer) error { return printMailing(w, report, &f.Mailing) })
	})
	flags := cmd.Flags()
	flags.BoolVar(&f.DryRun, "dry-run", false, "send nothing; show who would be left out, and a preview")
	flags.StringVar(&f.SampleTo, "sample-to", "", "send only the preview, to this address")
	flags.BoolVar(&f.Again, "again", false, "include those who were emailed before")
	flags.BoolVar(&f.Shared, "shared", false, "include those who share an address")
	flags.StringVar(&f.Only, "only", "", "send to the recipient with this ID only, even if they were emailed before")
	flags.StringVar(&f.Address, "address", "", "with --only: send the card to this address")
	flags.BoolVar(&f.Replace, "replace", false, "with --only: cancel the card, and send a new one")
	flags.BoolVar(&f.MemberLink, "member-link", false, "with result: add the member link, so that members can recount")
	flags.BoolVar(&yes, "yes", false, "do not ask about missing, malformed or shared addresses, or before ending result links")
	cli.AddLanguageFlag(flags, &f.Language, "those whose language is not in the vault", " (default: that of the ballot, or English)")
	return cmd
}

// confirmMailing shows the addresses that need attention, if there are any, and asks whether to go on.
func confirmMailing(ctx context.Context, a *cli.App, send mailer, m mail.Mailing) (bool, error) {
	m.DryRun = true
	plan, err := send(m)
	if err != nil {
		return false, err
	}
	if plan.Blocked != nil || plan.Selected == 0 || len(doubtfulRecipients(plan)) == 0 {
		// The real request will report why the mailing is blocked.
		return true, nil
	}
	if !terminal.IsTerminal(a.Stdin) {
		return false, terminal.UsageError(problem.Plural(len(doubtfulRecipients(plan)), "recipient needs", "recipients need")+" attention",
			"see who with --dry-run, then send to the others with --yes")
	}
	if err := recipientTable.WriteText(a.Stderr, doubtfulRecipients(plan)); err != nil {
		return false, err
	}
	sure, err := a.Confirm(ctx, "Send "+problem.Plural(plan.Selected, "message", "messages")+"?")
	if err == nil && !sure {
		a.Talk("Nothing was sent.")
	}
	return sure, err
}

// confirmMemberLink warns if the mailing would make a member link that ends the emailed result links, and
// reports whether to send it.
func confirmMemberLink(ctx context.Context, a *cli.App, send mailer, m mail.Mailing, yes bool) (bool, error) {
	m.DryRun = true
	plan, err := send(m)
	if err != nil {
		return false, err
	}
	if !plan.EndsResultLinks() {
		return true, nil
	}
	return a.ConfirmNewMemberLink(ctx, yes)
}

func doubtfulRecipients(r *mail.Report) []mail.Recipient {
	return slices.DeleteFunc(slices.Clone(r.Recipients), func(one mail.Recipient) bool { return !one.NeedsAttention() })
}

func printMailing(w io.Writer, r *mail.Report, m *mail.Mailing) error {
	rows := [][2]string{{"mailing", fmt.Sprintf("%s, %s", r.Kind, r.Title)}}
	switch count := problem.Plural(r.Selected, "message", "messages"); {
	case m.DryRun:
		rows = append(rows, [2]string{"to send", count})
	case m.SampleTo != "":
		return terminal.Pairs(w, append(rows, [2]string{"sample", "accepted by the mail server"})...)
	default:
		rows = append(rows, [2]string{"queued", count})
	}
	if r.Blocked != nil {
		rows = append(rows, [2]string{"not now", r.Blocked.Message})
	}
	if r.Unrecorded > 0 && !m.Again {
		rows = append(rows, [2]string{"restored", problem.Plural(r.Unrecorded, "message was", "messages were") + " sent or queued before the node was restored; --again sends to everybody"})
	}
	for _, change := range r.Changes {
		rows = append(rows, [2]string{"change", change})
	}
	for _, warning := range r.Warnings {
		rows = append(rows, [2]string{"warning", warning})
	}
	err := terminal.Pairs(w, rows...)
	if doubtful := doubtfulRecipients(r); err == nil && len(doubtful) > 0 && m.Only == "" {
		err = errors.Join(terminal.PrintLine(w, ""), recipientTable.WriteText(w, doubtful))
	}
	if err == nil && m.DryRun && r.Preview != nil {
		_, err = io.WriteString(w, terminal.PrintableLines("\nSubject: "+r.Preview.Subject+"\n\n"+r.Preview.Text()))
	}
	return err
}

var recipientTable = cli.Table[mail.Recipient]{
	Heads:  []string{"ID", "STATE", "RECIPIENT"},
	Widths: []int{36, 9, 0},
	Row: func(r mail.Recipient) (cells, details []string) {
		facts := []string{r.Name, r.Address, r.Reply}
		if r.State != mail.Accepted {
			facts = append(facts, r.Obstacle.Describe())
		}
		if r.NewAddress != "" {
			facts = append(facts, "needs a new card for "+r.NewAddress)
		}
		if r.Shared {
			facts = append(facts, "shared address")
		}
		facts = slices.DeleteFunc(facts, func(text string) bool { return text == "" })
		return []string{r.ID, string(r.State), strings.Join(facts, "; ")}, nil
	},
}

func printStates(a *cli.App, r *mail.Report) error {
	return recipientTable.Print(a, r.Recipients)
}
