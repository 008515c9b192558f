package original

import (
	"context"
	"errors"
	"net/netip"

	"pyvnode/legacy"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
)

// legacyAccounts adapts a node's users to [legacy.Accounts].
type legacyAccounts struct {
	*users.Accounts
	journal *journal.Journal
}

// legacyErrors maps errors of package users to those of package legacy.
var legacyErrors = []struct{ ours, theirs error }{
	{users.ErrNoUser, legacy.ErrNoUser},
	{users.ErrBadPassword, legacy.ErrBadPassword},
	{users.ErrDisabled, legacy.ErrDisabled},
	{users.ErrAddress, legacy.ErrAddress},
	{users.ErrHasInitial, legacy.ErrHasInitial},
	{users.ErrUserExists, legacy.ErrUserExists},
	{users.ErrUserName, legacy.ErrUserName},
	{users.ErrPassword, legacy.ErrPassword},
	{users.ErrInitialUser, legacy.ErrInitialUser},
	{users.ErrLastAdministrator, legacy.ErrLastAdministrator},
	{users.ErrBadCode, legacy.ErrBadCode},
	{users.ErrNotEnrolled, legacy.ErrNotEnrolled},
	{users.ErrAlreadyShown, legacy.ErrAlreadyShown},
}

func errorOf(err error) error {
	if err == nil {
		return nil
	}
	if limited, ok := errors.AsType[*users.LimitedError](err); ok {
		return &legacy.LimitedError{Wait: limited.RetryAfter}
	}
	for _, e := range legacyErrors {
		if errors.Is(err, e.ours) {
			return e.theirs
		}
	}
	return err
}

func userOf(u users.User, err error) (legacy.User, error) {
	return legacy.User{Name: u.Name, Flags: legacy.Flags(u.Flags), Enrolled: u.Enrolled, HasRole: u.Roles() != 0, Generation: u.Generation}, errorOf(err)
}

// Authenticate implements [legacy.Accounts].
func (a legacyAccounts) Authenticate(ctx context.Context, name, password string, from netip.Addr) (legacy.User, error) {
	return userOf(a.Accounts.Authenticate(ctx, name, password, from))
}

// checkVisible returns ErrNoUser for a web-only user. Such users are hidden from original clients,
// whose traffic, including a new password, can be overheard.
func (a legacyAccounts) checkVisible(ctx context.Context, name string) error {
	if u, err := a.Accounts.User(ctx, name); err == nil && u.Flags.Has(users.WebOnly) {
		return legacy.ErrNoUser
	}
	return nil
}

// auditUser is like audit for an action on a user, who must be visible to original clients.
func (a legacyAccounts) auditUser(ctx context.Context, what, name string, do func() error) error {
	if err := a.checkVisible(ctx, name); err != nil {
		return err
	}
	return a.audit(ctx, what, name, do)
}

// audit runs a client's action and records it in the journal.
func (a legacyAccounts) audit(ctx context.Context, what, on string, do func() error) error {
	e := byClient(ctx)
	e.What, e.On = what, on
	return a.journal.Do(ctx, e, do)
}

// byClient returns a journal entry attributed to the requesting client, or to the server being
// fetched from.
func byClient(ctx context.Context) journal.Entry {
	e := journal.Entry{Way: journal.Original, Who: "nobody"}
	if c, ok := legacy.RequesterOf(ctx); ok {
		e.From = c.From.String()
		switch {
		case c.Server:
			e.Who = "original server"
		case c.User.Name != "":
			e.Who = c.User.Name
		}
	}
	return e
}

// Initialise implements [legacy.Accounts].
func (a legacyAccounts) Initialise(ctx context.Context, name, password string) error {
	return errorOf(a.audit(ctx, "user initialised", name, func() error { return a.Accounts.Initialise(ctx, name, password) }))
}

// Add implements [legacy.Accounts].
func (a legacyAccounts) Add(ctx context.Context, name, password string, flags legacy.Flags) error {
	return errorOf(a.audit(ctx, "user added", name, func() error {
		return a.AddOriginal(ctx, name, password, flags&legacy.Administrator != 0)
	}))
}

// Delete implements [legacy.Accounts].
func (a legacyAccounts) Delete(ctx context.Context, name string) error {
	return errorOf(a.auditUser(ctx, "user deleted", name, func() error { return a.Accounts.Delete(ctx, name, users.KeepAdministrator) }))
}

// SetDisabled implements [legacy.Accounts].
func (a legacyAccounts) SetDisabled(ctx context.Context, name string, disabled bool) error {
	what := "user enabled"
	if disabled {
		what = "user disabled"
	}
	return errorOf(a.auditUser(ctx, what, name, func() error { return a.Accounts.SetDisabled(ctx, name, disabled, users.KeepAdministrator) }))
}

// SetPassword implements [legacy.Accounts].
func (a legacyAccounts) SetPassword(ctx context.Context, name, password string) error {
	return errorOf(a.auditUser(ctx, "user password-changed", name, func() error { return a.Accounts.SetPassword(ctx, name, password) }))
}

// ChangePassword implements [legacy.Accounts].
func (a legacyAccounts) ChangePassword(ctx context.Context, u legacy.User, password string) (changed legacy.User, err error) {
	err = a.audit(ctx, "user password-changed", u.Name, func() (err error) {
		changed, err = userOf(a.Accounts.ChangePassword(ctx, users.User{Name: u.Name, Generation: u.Generation}, password))
		return err
	})
	return changed, err
}

// User implements [legacy.Accounts].
func (a legacyAccounts) User(ctx context.Context, name string) (legacy.User, error) {
	if err := a.checkVisible(ctx, name); err != nil {
		return legacy.User{}, err
	}
	return userOf(a.Accounts.User(ctx, name))
}

// Users implements [legacy.Accounts].
func (a legacyAccounts) Users(ctx context.Context) ([]legacy.User, error) {
	all, err := a.Accounts.Users(ctx)
	list := []legacy.User{}
	for _, u := range all {
		if !u.Flags.Has(users.WebOnly) {
			known, _ := userOf(u, nil)
			list = append(list, known)
		}
	}
	return list, errorOf(err)
}

// VerifyCode implements [legacy.Accounts].
func (a legacyAccounts) VerifyCode(ctx context.Context, name, code string, from netip.Addr) error {
	return errorOf(a.Accounts.VerifyCode(ctx, name, code, from))
}

// QRImage implements [legacy.Accounts].
func (a legacyAccounts) QRImage(ctx context.Context, name string, verified bool) ([]byte, error) {
	image, err := a.Accounts.QRImage(ctx, name, verified)
	return image, errorOf(err)
}
