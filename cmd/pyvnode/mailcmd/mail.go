package mailcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

func newMailCmd(a *cli.App) *cobra.Command {
	return cli.Group("mail", "Email voters, donors and officers",
		newMailSetupCmd(a), newMailTestCmd(a), newMailStatusCmd(a), newMailSendCmd(a), newMailListCmd(a),
		newMailCancelCmd(a), newMailResumeCmd(a), newMailNotifyCmd(a),
	)
}

// changeMail performs an action in the running node, records it in the journal and prints the status.
func changeMail(ctx context.Context, a *cli.App, act func(*localapi.Client) (mail.Status, error)) error {
	return a.WithClient(ctx, func(c *localapi.Client) error {
		status, err := act(c)
		if err != nil {
			return err
		}
		return printMailStatus(a, status)
	})
}

func newMailSetupCmd(a *cli.App) *cobra.Command {
	var setup mail.Setup
	var password terminal.PasswordSource
	var provider string
	var remove bool
	var providers []string
	for _, p := range mail.Providers() {
		providers = append(providers, p.ID)
	}
	cmd := &cobra.Command{
		Use:   "setup --from ADDRESS",
		Short: "Set the mailbox that email is sent from",
		Long: `Sets the mailbox of the running node, replacing the previous settings. Name a provider, or give the SMTP server.
The connection always uses TLS. If the node was started with the setting mail_sendmail, only --from, --name and
--per-minute apply.

Most providers need an app password instead of the usual one. It is stored encrypted with the node's key.`,
		Example: `  pyvnode mail setup --from office@example.org --provider gmail
  pyvnode mail setup --from office@example.org --host smtp.example.org --user office --password-file password.txt`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			switch {
			case remove:
				return changeMail(ctx, a, func(c *localapi.Client) (mail.Status, error) {
					return localapi.Call(ctx, c, serviceops.RemoveMailbox, operations.None{}, nil)
				})
			case provider != "" && (setup.Host != "" || !setup.UseProvider(provider)):
				return terminal.UsageError("--provider: want one of "+strings.Join(providers, ", ")+", and no --host", terminal.HelpHint(cmd))
			case provider == "microsoft":
				a.Talk("%s.", mail.MicrosoftAdvice)
			}
			return changeMail(ctx, a, func(c *localapi.Client) (status mail.Status, err error) {
				if setup.User != "" || password.File != "" {
					if setup.Password, err = password.ReadOnce(ctx, &a.Terminal); err != nil {
						return status, err
					}
				}
				return localapi.Call(ctx, c, serviceops.ConfigureMail, setup, nil)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&setup.From, "from", "", "the mailbox's address")
	flags.StringVar(&setup.Name, "name", "", "the sender's name (default: the party's)")
	flags.StringVar(&provider, "provider", "", "use the server of a provider: "+strings.Join(providers, ", "))
	flags.StringVar(&setup.Host, "host", "", "the SMTP server")
	flags.IntVar(&setup.Port, "port", 0, "its port (default 587, or 465 with --security tls)")
	flags.StringVar(&setup.Security, "security", "", "starttls or tls (default: tls on port 465, otherwise starttls)")
	flags.StringVar(&setup.User, "user", "", "the user name, if the server needs a login (with --provider, default: --from)")
	flags.IntVar(&setup.PerMinute, "per-minute", mail.DefaultPerMinute, "the most messages to send in a minute")
	flags.BoolVar(&remove, "remove", false, "delete the settings and the password")
	password.AddFlag(flags)
	return cmd
}

func newMailTestCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "test ADDRESS",
		Short:   "Send a test message",
		Long:    "Sends a test message at once, and explains any failure. If it succeeds, a paused queue continues.",
		Example: "  pyvnode mail test me@example.org",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeMail(cmd.Context(), a, func(c *localapi.Client) (mail.Status, error) {
				status, err := localapi.Call(cmd.Context(), c, serviceops.TestMail, args[0], nil)
				if err == nil {
					a.Talk("The mail server accepted the test message.")
				}
				return status, err
			})
		},
	}
}

func newMailStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "status",
		Short:   "Show the mailbox and the queue",
		Long:    "Shows the mailbox, how many messages are queued, and why sending is paused if it is. It needs no passphrase.",
		Example: "  pyvnode mail status",
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				status, err := localapi.Call(cmd.Context(), c, serviceops.MailStatus, operations.None{}, nil)
				if err != nil {
					return err
				}
				return printMailStatus(a, status)
			})
		},
	}
}

func newMailListCmd(a *cli.App) *cobra.Command {
	var f mailingFlags
	return newMailingCmd(a, &f, &cobra.Command{
		Use:   "list KIND BALLOT|BOOK",
		Short: "Show the state of each recipient",
		Long: `Lists the recipients of a mailing, each as not-sent, queued, accepted, refused or cancelled, with the reason.
Accepted means that the mail server took the message. If it bounces later, the report goes to the mailbox.`,
		Example: "  pyvnode mail list card 4f1d22",
	}, func(_ context.Context, send mailer) error {
		f.DryRun = true
		report, err := send(f.Mailing)
		if err != nil {
			return err
		}
		return printStates(a, report)
	})
}

func newMailCancelCmd(a *cli.App) *cobra.Command {
	var f mailingFlags
	return newMailingCmd(a, &f, &cobra.Command{
		Use:     "cancel KIND BALLOT|BOOK",
		Short:   "Cancel the messages of a mailing that are still queued",
		Long:    `Cancels the queued messages and lists the recipients. A later "pyvnode mail send" includes them again.`,
		Example: "  pyvnode mail cancel reminder 4f1d22",
	}, func(ctx context.Context, send mailer) error {
		f.Cancel = true
		report, err := send(f.Mailing)
		if err != nil {
			return err
		}
		return printStates(a, report)
	})
}

func newMailResumeCmd(a *cli.App) *cobra.Command {
	var source cli.KeySource
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Continue sending after a restart or a pause",
		Long: `Queued messages are encrypted with the vault. Sending continues while the vault is locked, but after a restart the
node needs its key once. Unlocking the vault in the console, or any other command that opens it, has the same effect.

If the mail server has paused the queue, this command also tries again at once.`,
		Example: "  pyvnode mail resume",
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			return changeMail(ctx, a, func(c *localapi.Client) (mail.Status, error) {
				key, err := source.Read(ctx, a)
				if err != nil {
					return mail.Status{}, err
				}
				return localapi.Call(ctx, c, serviceops.ResumeMail, serviceops.KeyedMailing{}.Keyed(key), nil)
			})
		},
	}
	source.AddFlags(cmd.Flags())
	return cmd
}

func newMailNotifyCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "notify USER ADDRESS|off",
		Short: "Email a user their waiting tasks and serious warnings",
		Long: `Emails an administrator, officer or treasurer when a task has been waiting for them for a few minutes, and when
"pyvnode doctor" would report a serious warning. Each is sent once. Tasks are reported only while the console is on.`,
		Example: "  pyvnode mail notify anna anna@example.org",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			sub := mail.Subscription{User: args[0], Address: args[1]}
			if sub.Address == "off" {
				sub.Address = ""
			}
			return changeMail(cmd.Context(), a, func(c *localapi.Client) (mail.Status, error) {
				return localapi.Call(cmd.Context(), c, serviceops.Subscribe, sub, nil)
			})
		},
	}
}

func printMailStatus(a *cli.App, s mail.Status) error {
	rows := [][2]string{{"mailbox", "none; set one with: " + cli.CommandOf(problem.Do(problem.SetUpMail))}}
	if m := s.Mailbox; m != nil {
		through := fmt.Sprintf("%s, port %d, %s", m.Host, m.Port, m.Security)
		if s.Sendmail {
			through = "the sendmail command"
		}
		rows = [][2]string{{"mailbox", m.From}, {"through", through}, {"limit", fmt.Sprint(m.PerMinute, " a minute")}}
	}
	queued := problem.Plural(s.Queued, "message", "messages")
	if s.NeedsUnlock {
		queued = "messages wait for the vault's key; continue with: " + cli.CommandOf(problem.Do(problem.ResumeMail))
	}
	rows = append(rows, [2]string{"queued", queued})
	if p := s.Problem; p != nil {
		rows = append(rows, [2]string{"paused", p.Message}, [2]string{"hint", p.Hint}, [2]string{"next try", terminal.UTCAndLocal(s.NextTry)})
	}
	for _, user := range slices.Sorted(maps.Keys(s.Notices)) {
		rows = append(rows, [2]string{"notices", user + ", at " + s.Notices[user]})
	}
	return a.Show(s, rows...)
}
