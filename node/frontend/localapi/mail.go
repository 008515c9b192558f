package localapi

import (
	"context"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/operations"
)

// asRefusal lets an error of the mail service keep its reason and hint across the socket.
func asRefusal(err error) error {
	p := explain.Error(err)
	refused := problem.Refuse(p.Class, p.Reason, p.Hint, "%s", p.Message)
	refused.ToDo = p.ToDo
	return refused
}

func withKey(key vault.Key, in operations.KeyedMailing) operations.KeyedMailing {
	in.Passphrase, in.KeyFile = key.Export()
	return in
}

// Mail is a client of the running node's [mail.Service].
type Mail struct{ c *Client }

// Mail returns the running node's email service.
func (c *Client) Mail() Mail { return Mail{c} }

// Status calls [mail.Service.Status].
func (m Mail) Status(ctx context.Context) (mail.Status, error) {
	return call(ctx, m.c, operations.MailStatus, struct{}{}, nil)
}

// EndsResultLinks calls [mail.Service.EndsResultLinks].
func (m Mail) EndsResultLinks(ctx context.Context, replace bool) (bool, error) {
	return call(ctx, m.c, operations.EndsResultLinks, replace, nil)
}

// Configure calls [mail.Service.Configure].
func (m Mail) Configure(ctx context.Context, setup mail.Setup) (mail.Status, error) {
	return call(ctx, m.c, operations.ConfigureMail, setup, nil)
}

// RemoveMailbox calls [mail.Service.RemoveMailbox].
func (m Mail) RemoveMailbox(ctx context.Context) (mail.Status, error) {
	return call(ctx, m.c, operations.RemoveMailbox, struct{}{}, nil)
}

// Test calls [mail.Service.Test].
func (m Mail) Test(ctx context.Context, address string) (mail.Status, error) {
	return call(ctx, m.c, operations.TestMail, address, nil)
}

// Subscribe calls [mail.Service.Subscribe].
func (m Mail) Subscribe(ctx context.Context, sub mail.Subscription) (mail.Status, error) {
	return call(ctx, m.c, operations.Subscribe, sub, nil)
}

// Resume calls [mail.Service.Resume].
func (m Mail) Resume(ctx context.Context, key vault.Key) (mail.Status, error) {
	return call(ctx, m.c, operations.ResumeMail, withKey(key, operations.KeyedMailing{}), nil)
}

// Tend is like Resume, but is routine work that is left out of the journal.
func (m Mail) Tend(ctx context.Context, key vault.Key) (mail.Status, error) {
	return call(ctx, m.c, operations.ResumeMail, withKey(key, operations.KeyedMailing{Routine: true}), nil)
}

// Send calls [mail.Sender.Send].
func (m Mail) Send(ctx context.Context, key vault.Key, mailing mail.Mailing) (*mail.Report, error) {
	return call(ctx, m.c, operations.SendKeyedMail, withKey(key, operations.KeyedMailing{Mailing: mailing}), nil)
}

// Codes calls [mail.Service.Codes].
func (m Mail) Codes(ctx context.Context, key vault.Key, ballot record.ContentID) (all []cards.Held, err error) {
	emailed, err := call(ctx, m.c, operations.EmailedCards, withKey(key, operations.KeyedMailing{Ballot: ballot}), nil)
	for _, e := range emailed {
		code, err := election.ParseCode(e.Code)
		if err != nil {
			return nil, errNotUnderstood
		}
		all = append(all, cards.Held{Ballot: e.Ballot, VoterID: e.VoterID, Code: code, Language: e.Language})
	}
	return all, err
}
