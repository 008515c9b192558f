package localapi

import (
	"context"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/mail"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
)

// unlockedMailing is a request that needs the vault. The node opens it for that request only.
type unlockedMailing struct {
	Passphrase string       `json:"passphrase,omitempty"`
	KeyFile    []byte       `json:"key_file,omitempty"`
	Mailing    mail.Mailing `json:"mailing"`
}

func unlocked(key vault.Key, m mail.Mailing) unlockedMailing {
	passphrase, file := key.Export()
	return unlockedMailing{passphrase, file, m}
}

func (u unlockedMailing) withVault(ctx context.Context, s *mail.Service, do func(*vault.Vault) error) error {
	key, err := vault.ImportKey(u.Passphrase, u.KeyFile)
	if err != nil {
		return err
	}
	return s.WithVault(ctx, key, do)
}

// unlockedBallot names a ballot by its ID before any amendment, with the vault's key.
type unlockedBallot struct {
	unlockedMailing
	Ballot record.ContentID `json:"ballot"`
}

// emailedCard is a [cards.Held] with its code as text.
type emailedCard struct {
	Ballot   record.ContentID `json:"ballot"`
	VoterID  string           `json:"voter"`
	Code     string           `json:"code"`
	Language language.Tag     `json:"language"`
}

// mailRPC returns an RPC whose errors keep their reasons and hints.
func mailRPC[In, Out any](route string, answer func(*mail.Service, context.Context, In) (Out, error)) operations.Operation[*mail.Service, In, Out] {
	return operations.Unary(func(s *mail.Service, ctx context.Context, in In, _ problem.Progress) (Out, error) {
		out, err := answer(s, ctx, in)
		if err != nil {
			p := explain.Error(err)
			refused := problem.Refuse(p.Class, p.Reason, p.Hint, "%s", p.Message)
			refused.ToDo, err = p.ToDo, refused
		}
		return out, err
	}, operations.Spec{Socket: route, MaxBody: 2 * mail.MaxCards})
}

// mailAction returns an RPC that answers with the status after an action.
func mailAction[In any](route string, act func(*mail.Service, context.Context, In) error) operations.Operation[*mail.Service, In, mail.Status] {
	return mailRPC(route, func(s *mail.Service, ctx context.Context, in In) (mail.Status, error) {
		err := act(s, ctx, in)
		return s.Status(), err
	})
}

// The RPCs for email.
var (
	mailStatus    = mailAction("/v1/mail/status", func(*mail.Service, context.Context, struct{}) error { return nil })
	configureMail = mailAction("/v1/mail/configure", func(s *mail.Service, _ context.Context, in mail.Setup) error { return s.Configure(in) })
	removeMailbox = mailAction("/v1/mail/remove", func(s *mail.Service, _ context.Context, _ struct{}) error { return s.RemoveMailbox() })
	testMail      = mailAction("/v1/mail/test", (*mail.Service).Test)
	subscribe     = mailAction("/v1/mail/subscribe", (*mail.Service).Subscribe)
	resumeMail    = mailAction("/v1/mail/resume", func(s *mail.Service, ctx context.Context, in unlockedMailing) error {
		return in.withVault(ctx, s, func(v *vault.Vault) error { return s.Resume(ctx, v) })
	})
	sendMail = mailRPC("/v1/mail/send", func(s *mail.Service, ctx context.Context, in unlockedMailing) (report *mail.Report, err error) {
		err = in.withVault(ctx, s, func(v *vault.Vault) (err error) {
			report, err = s.Send(ctx, v, in.Mailing)
			return err
		})
		return report, err
	})
	emailedCards = mailRPC("/v1/mail/cards", func(s *mail.Service, ctx context.Context, in unlockedBallot) (all []emailedCard, err error) {
		err = in.withVault(ctx, s, func(v *vault.Vault) error {
			held, err := s.Codes(ctx, v, in.Ballot)
			for _, h := range held {
				all = append(all, emailedCard{h.Ballot, h.VoterID, h.Code.Print(), h.Language})
			}
			return err
		})
		return all, err
	})

	mailRPCs = operations.Table[*mail.Service]{
		mailStatus.Entry, configureMail.Entry, removeMailbox.Entry, testMail.Entry, subscribe.Entry, resumeMail.Entry,
		sendMail.Entry, emailedCards.Entry,
	}
)

// Mail is a client of the running node's [mail.Service].
type Mail struct{ c *Client }

// Mail returns the running node's email service.
func (c *Client) Mail() Mail { return Mail{c} }

// Status calls [mail.Service.Status].
func (m Mail) Status(ctx context.Context) (mail.Status, error) {
	return call(ctx, m.c, mailStatus, struct{}{}, nil)
}

// Configure calls [mail.Service.Configure].
func (m Mail) Configure(ctx context.Context, setup mail.Setup) (mail.Status, error) {
	return call(ctx, m.c, configureMail, setup, nil)
}

// RemoveMailbox calls [mail.Service.RemoveMailbox].
func (m Mail) RemoveMailbox(ctx context.Context) (mail.Status, error) {
	return call(ctx, m.c, removeMailbox, struct{}{}, nil)
}

// Test calls [mail.Service.Test].
func (m Mail) Test(ctx context.Context, address string) (mail.Status, error) {
	return call(ctx, m.c, testMail, address, nil)
}

// Subscribe calls [mail.Service.Subscribe].
func (m Mail) Subscribe(ctx context.Context, sub mail.Subscription) (mail.Status, error) {
	return call(ctx, m.c, subscribe, sub, nil)
}

// Resume calls [mail.Service.Resume].
func (m Mail) Resume(ctx context.Context, key vault.Key) (mail.Status, error) {
	return call(ctx, m.c, resumeMail, unlocked(key, mail.Mailing{}), nil)
}

// Send calls [mail.Service.Send].
func (m Mail) Send(ctx context.Context, key vault.Key, mailing mail.Mailing) (*mail.Report, error) {
	return call(ctx, m.c, sendMail, unlocked(key, mailing), nil)
}

// Codes calls [mail.Service.Codes].
func (m Mail) Codes(ctx context.Context, key vault.Key, ballot record.ContentID) (all []cards.Held, err error) {
	emailed, err := call(ctx, m.c, emailedCards, unlockedBallot{unlocked(key, mail.Mailing{}), ballot}, nil)
	for _, e := range emailed {
		code, err := election.ParseCode(e.Code)
		if err != nil {
			return nil, errNotUnderstood
		}
		all = append(all, cards.Held{Ballot: e.Ballot, VoterID: e.VoterID, Code: code, Language: e.Language})
	}
	return all, err
}
