package node

import (
	"cmp"
	"context"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/logo"
	"pyvnode/node/services/mail"
)

// openMail creates the email service. It sends nothing until the chores start.
func (r *Running) openMail(context.Context) (err error) {
	g := r.host.Genesis()
	r.mail, err = mail.New(mail.Options{
		Data:           r.o.Data,
		Secret:         r.core.Key().Seed(),
		Sendmail:       r.o.Sendmail,
		CAFile:         r.o.MailCA,
		Log:            r.logger(settings.PartNode),
		Genesis:        g,
		Elections:      r.elections.Office(nil),
		Books:          r.books.Unchecked(),
		Chain:          r.core.Chain(),
		Receipt:        r.core.Tiles().ReceiptOf,
		Status:         r.Status,
		VerifyAddress:  func(ctx context.Context) error { return r.address.Verify(ctx) },
		Links:          func() (voting, pages string) { return r.address.Links() },
		Entries:        func() uint64 { return r.host.Reader.Store().Frontier().Entries() },
		HidesBook:      r.visitors.HidesBook,
		MemberLink:     r.memberLink,
		MakeMemberLink: r.makeMemberLink,
		HasMemberLink:  r.hasMemberLink,
		ResultSecret:   r.visitors.ResultSecret,
		IsOfficer:      r.isOfficer,
		Branding: func() mail.Branding {
			image, _ := logo.Read(r.o.Data) // a message is better sent without it than not at all
			return mail.Branding{Name: cmp.Or(g.Parties[r.host.Own], g.Name), Logo: image}
		},
	})
	return err
}

// Mail returns the node's email service.
func (r *Running) Mail() *mail.Service { return r.mail }

// memberLink implements [mail.Options.MemberLink].
func (r *Running) memberLink(ctx context.Context) (string, error) {
	code, ok, err := r.visitors.CurrentLink(ctx)
	_, pages := r.address.Links()
	if !ok || pages == "" {
		return "", err
	}
	return audience.LinkURL(pages, code), nil
}

// hasMemberLink implements [mail.Options.HasMemberLink].
func (r *Running) hasMemberLink(ctx context.Context) (bool, error) {
	_, ok, err := r.visitors.CurrentLink(ctx)
	return ok, err
}

// makeMemberLink implements [mail.Options.MakeMemberLink]. The mailing has checked its sender's role.
func (r *Running) makeMemberLink(ctx context.Context) error {
	_, err := r.audiences(r.host.Writer).Link(ctx, false)
	return err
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
