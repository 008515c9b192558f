package node

import (
	"cmp"
	"context"
	"crypto/ed25519"

	"pyvnode/node/access/users"
	"pyvnode/node/books"
	"pyvnode/node/logo"
	"pyvnode/node/mail"
	"pyvnode/node/settings"
)

// newMail returns the email service. It is not started yet.
func (r *Running) newMail(key ed25519.PrivateKey) (*mail.Service, error) {
	g := r.node.Genesis()
	return mail.New(mail.Options{
		Data: r.o.Data, Secret: key.Seed(), Sendmail: r.o.Sendmail, CAFile: r.o.MailCA, Log: settings.PartLogger(r.o.Logger, settings.PartNode),
		Genesis: g, Elections: r.office(nil), Books: books.NewBooks(r.node.Reader, nil, r.books, nil), Status: r.Status,
		VerifyAddress: func(ctx context.Context) error { return r.address.Verify(ctx) },
		Links:         func() (voting, pages string) { return r.address.Links() },
		Entries:       func() uint64 { return r.node.store.Frontier().Entries() },
		HidesBook:     r.visitors.HidesBook,
		IsOfficer:     r.isOfficer,
		Branding: func() mail.Branding {
			image, _ := logo.Read(r.o.Data) // a message is better sent without it than not at all
			return mail.Branding{Name: cmp.Or(g.Parties[*r.node.own], g.Name), Logo: image}
		},
	})
}

// Mail returns the node's email service.
func (r *Running) Mail() *mail.Service { return r.mail }

// startMail sends email until the node is closed.
func (r *Running) startMail() {
	r.chores.running.Go(func() { r.mail.Run(r.chores.ctx) })
}

// isOfficer reports whether a user is an enabled administrator, officer or treasurer.
func (r *Running) isOfficer(ctx context.Context, name string) bool {
	accounts := r.users
	if accounts == nil { // the node has neither a console nor original clients
		var err error
		if accounts, err = OpenAccounts(Options{Data: r.o.Data, Logger: r.log}); err != nil {
			return false
		}
		defer func() { _ = accounts.Close() }() // nothing was written
	}
	u, err := accounts.User(ctx, name)
	return err == nil && !u.Flags.Has(users.Disabled) && u.Roles()&(users.Admin|users.Officer|users.Treasurer) != 0
}
