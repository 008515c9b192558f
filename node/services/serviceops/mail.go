package serviceops

import (
	"context"
	"fmt"
	"maps"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem/ignored"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/mail"
)

// Inputs and outputs of the operations on email.
type (
	// KeyedMailing is a command's request that needs the vault. The node opens it for that request
	// only.
	KeyedMailing struct {
		Passphrase string           `json:"passphrase,omitempty"`
		KeyFile    []byte           `json:"key_file,omitempty"`
		Ballot     record.ContentID `json:"ballot,omitzero"` // its ID before any amendment
		// Routine marks the clean-up that follows every command that opens the vault.
		Routine      bool `json:"routine,omitempty"`
		mail.Mailing `json:"mailing"`
	}
	// EmailedCard is a card in the outbox, with its code as text.
	EmailedCard struct {
		Ballot   record.ContentID `json:"ballot"`
		VoterID  string           `json:"voter"`
		Code     string           `json:"code"`
		Language language.Tag     `json:"language"`
	}
	// mailAddress is a request that names an email address.
	mailAddress struct {
		Address string `json:"address"`
	}
	// vaultPassphrase is a request to unlock the vault.
	vaultPassphrase struct {
		Passphrase string `json:"passphrase"`
	}
)

// The operations on the mailbox. Each answers with its status.
var (
	MailStatus = onMailbox(operations.Spec{Socket: "/v1/mail/status", Route: "GET /mail", Needs: operations.Staff, Summary: "The mailbox and the queue of emails."},
		func(context.Context, *operations.Call, *mail.Service, operations.None) error { return nil })
	ConfigureMail = onMailbox(operations.Changing("mail setup", users.Admin).OnSocket("/v1/mail/configure").InAPI("PUT /mail", "Set the mailbox."),
		func(_ context.Context, c *operations.Call, s *mail.Service, setup mail.Setup) error {
			c.On = setup.Host
			return s.Configure(setup)
		})
	RemoveMailbox = onMailbox(operations.Changing("mail removed", users.Admin).OnSocket("/v1/mail/remove").
			InAPI("DELETE /mail", "Remove the mailbox and its password."),
		func(_ context.Context, _ *operations.Call, s *mail.Service, _ operations.None) error {
			return s.RemoveMailbox()
		})
	TestMail = onMailbox(operations.Changing("mail test", operations.Staff).OnSocket("/v1/mail/test"),
		func(ctx context.Context, _ *operations.Call, s *mail.Service, address string) error {
			return s.Test(ctx, address)
		})
	SendSample = operations.Action(&Table, operations.Changing("mail sample", users.Officer),
		func(ctx context.Context, _ *operations.Call, s *mail.Service, sample mail.Sample) error {
			return s.SendSample(ctx, sample)
		})
	Subscribe = onMailbox(operations.Changing("mail notify", operations.Staff).OnSocket("/v1/mail/subscribe"), subscribe)

	ResumeMail = onMailbox(operations.Changing("mail resume", operations.VaultUsers).Leniently().OnSocket("/v1/mail/resume"),
		func(ctx context.Context, c *operations.Call, s *mail.Service, in KeyedMailing) error {
			if in.Routine {
				c.What = ""
			}
			err := in.withVault(ctx, s, func(v *vault.Vault) error { return s.Resume(ctx, v) })
			if err == nil && !in.Routine {
				s.RetryNow()
			}
			return err
		})

	_ = onMailbox(operations.Changing("mail test", operations.Staff).InAPI("POST /mail/test", "Send a test message."),
		func(ctx context.Context, _ *operations.Call, s *mail.Service, in mailAddress) error {
			return s.Test(ctx, in.Address)
		})
	_ = onMailbox(operations.Changing("mail notify", operations.Staff).
		InAPI("PUT /mail/notices", "Set the address for your own notices. An empty address stops them."),
		func(ctx context.Context, c *operations.Call, s *mail.Service, in mailAddress) error {
			return subscribe(ctx, c, s, mail.Subscription{User: c.Name, Address: in.Address})
		})
	_ = onMailbox(operations.Changing("vault unlocked", operations.VaultUsers).
		InAPI("POST /mail/unlock", "Unlock the vault, which mailings need, and continue sending after a restart."),
		func(ctx context.Context, c *operations.Call, s *mail.Service, in vaultPassphrase) error {
			if !vault.Exists(c.Data) {
				return vault.ErrNoVault
			}
			return unlockVault(ctx, c, s, in.Passphrase)
		})
)

// The operations on mailings. SendMail uses the console's vault.
var (
	SendMail = operations.Define(&Table, operations.Spec{
		Effect: operations.Changes, Journal: "mail send", Needs: operations.VaultUsers, Route: "POST /mail/send", MaxBody: 2 * mail.MaxCards,
		Summary: "Email voters (for officers) or donors (for treasurers). With dry_run, report each recipient's state and a preview.",
	}, func(ctx context.Context, c *operations.Call, s mail.Sender, m mail.Mailing) (*mail.Report, error) {
		return sendMail(ctx, c, s, m, c.Vault.Use)
	})
	SendKeyedMail = operations.Define(&Table, operations.Spec{Effect: operations.Changes, Journal: "mail send", Needs: operations.VaultUsers, Socket: "/v1/mail/send", MaxBody: 2 * mail.MaxCards},
		func(ctx context.Context, c *operations.Call, s mail.Sender, in KeyedMailing) (*mail.Report, error) {
			return sendMail(ctx, c, s, in.Mailing, func(do func(*vault.Vault) error) error { return in.withVault(ctx, s.Service, do) })
		})
	// EmailedCards supplies the codes for PrintCards, which journals them.
	EmailedCards = operations.Define(&Table, operations.Spec{Socket: "/v1/mail/cards", Needs: users.Officer},
		func(ctx context.Context, _ *operations.Call, s *mail.Service, in KeyedMailing) (all []EmailedCard, err error) {
			err = in.withVault(ctx, s, func(v *vault.Vault) error {
				held, err := s.Codes(ctx, v, in.Ballot)
				for _, h := range held {
					all = append(all, EmailedCard{h.Ballot, h.VoterID, h.Code.Print(), h.Language})
				}
				return err
			})
			return all, err
		})
)

// onMailbox adds an action that answers with the status. Only administrators see the addresses of
// other users in it.
func onMailbox[In any](
	spec operations.Spec, do func(context.Context, *operations.Call, *mail.Service, In) error,
) operations.Operation[*mail.Service, In, mail.Status] {
	return operations.Define(&Table, spec,
		func(ctx context.Context, c *operations.Call, s *mail.Service, in In) (mail.Status, error) {
			err := do(ctx, c, s, in)
			status := s.Status()
			if !c.Roles.Has(users.Admin) {
				maps.DeleteFunc(status.Notices, func(user, _ string) bool { return user != c.Name })
			}
			return status, err
		})
}

func subscribe(ctx context.Context, c *operations.Call, s *mail.Service, sub mail.Subscription) error {
	c.On = sub.User
	return s.Subscribe(ctx, sub)
}

func sendMail(
	ctx context.Context, c *operations.Call, s mail.Sender, m mail.Mailing, withVault func(func(*vault.Vault) error) error,
) (report *mail.Report, err error) {
	c.On = m.Of
	c.What, c.Detail = m.Journal()
	role := users.Officer
	if m.Kind.ForDonors() {
		role = users.Treasurer
	}
	if err := c.Require(role); err != nil {
		return nil, err
	}
	if m.MemberLink {
		if err := c.Require(LinkKeepers); err != nil {
			return nil, err
		}
	}

	err = withVault(func(v *vault.Vault) (err error) {
		report, err = s.Send(ctx, v, m)
		return err
	})
	if err == nil {
		report.Warnings = append(report.Warnings, mailingEffects(&m).Warnings(m)...)
	}
	return report, err
}

func (k *KeyedMailing) withVault(ctx context.Context, s *mail.Service, do func(*vault.Vault) error) error {
	key, err := vault.ImportKey(k.Passphrase, k.KeyFile)
	if err != nil {
		return err
	}
	return s.WithVault(ctx, key, do)
}

// EndsResultLinks reports whether asking for the member link would end emailed result links. Its
// request is true if the link is to be replaced.
var EndsResultLinks = operations.Define(&Table, operations.Spec{Socket: "/v1/mail/ends-result-links", Needs: LinkKeepers},
	func(ctx context.Context, _ *operations.Call, s *mail.Service, replace bool) (bool, error) {
		return s.EndsResultLinks(ctx, replace)
	})

func mailingEffects(m *mail.Mailing) ignored.Effects {
	donors := m.Kind.ForDonors()
	return ignored.Effects{
		"since":       donors,
		"until":       donors,
		"cards":       !donors,
		"note":        m.Kind == mail.Card,
		"member_link": m.Kind == mail.Result,
	}
}

// HandOverCard changes the proxy of a voter who has a card.
var HandOverCard = operations.Define(&Table, operations.Changing("card handed over", users.Officer),
	func(ctx context.Context, c *operations.Call, s mail.Sender, in registry.Proxy) (done *mail.Handover, err error) {
		c.On = in.Ballot
		err = c.Vault.Use(func(v *vault.Vault) (err error) {
			done, err = s.HandOver(ctx, v, in)
			return err
		})
		return done, err
	})

// Keyed returns the request with the key that opens the vault.
func (k KeyedMailing) Keyed(key vault.Key) KeyedMailing {
	k.Passphrase, k.KeyFile = key.Export()
	return k
}

// Held parses the card's code.
func (e EmailedCard) Held() (cards.Held, error) {
	code, err := election.ParseCode(e.Code)
	if err != nil {
		return cards.Held{}, fmt.Errorf("the emailed card of voter %s: %w", e.VoterID, err)
	}
	return cards.Held{Ballot: e.Ballot, VoterID: e.VoterID, Code: code, Language: e.Language}, nil
}
