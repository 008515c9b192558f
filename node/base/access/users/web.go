package users

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"unicode/utf8"
)

// byWeb is the policy for web logins, which is stricter than the original protocol's.
var byWeb = loginPolicy{
	knows: func(*account) bool { return true },
	may:   func(u *account) error { return u.user().MayEnter() },
}

// byLocalWeb is the policy for a console that only this machine can reach.
var byLocalWeb = loginPolicy{
	knows: byWeb.knows,
	may:   func(u *account) error { return u.user().MayEnterLocally() },
}

// MayEnter returns an error if the user cannot log in on the web with any password: [ErrDisabled],
// [ErrNoSecondFactor] for a replicator, [ErrProgram], [ErrImportedPassword] or [ErrNotEnrolled].
func (u User) MayEnter() error {
	switch {
	case u.Flags.Has(Disabled):
		return ErrDisabled
	case u.Flags.Has(Replicator):
		return ErrNoSecondFactor
	case u.Flags.Has(Program):
		return ErrProgram
	case u.Imported:
		return ErrImportedPassword
	case !u.Enrolled:
		return ErrNotEnrolled
	}
	return nil
}

// MayEnterLocally is like [User.MayEnter] for a console that only this machine can reach. There a
// [WebOnly] user needs no second factor. Other users do, because the original protocol exposes
// their passwords to eavesdroppers.
func (u User) MayEnterLocally() error {
	err := u.MayEnter()
	if errors.Is(err, ErrNotEnrolled) && u.Flags.Has(WebOnly) {
		return nil
	}
	return err
}

// CheckWebPassword returns [ErrShortPassword] if password is too short for web logins.
func CheckWebPassword(password string) error {
	if utf8.RuneCountInString(password) < MinWebPassword {
		return ErrShortPassword
	}
	return nil
}

// Enter checks the password and TOTP code of a web login. It returns the errors of
// [Accounts.Authenticate] and, if the password is right, those of [User.MayEnter],
// [ErrShortPassword] or [ErrBadCode]. Callers should not reveal which one occurred.
func (a *Accounts) Enter(ctx context.Context, name, password, code string, from netip.Addr) (User, error) {
	return a.enter(ctx, name, password, code, from, byWeb)
}

// EnterLocally is like [Accounts.Enter] under the rule of [User.MayEnterLocally]. A user who has a
// second factor must still use it.
func (a *Accounts) EnterLocally(ctx context.Context, name, password, code string, from netip.Addr) (User, error) {
	return a.enter(ctx, name, password, code, from, byLocalWeb)
}

func (a *Accounts) enter(ctx context.Context, name, password, code string, from netip.Addr, by loginPolicy) (User, error) {
	u, err := a.authenticate(ctx, name, password, from, by)
	if err != nil {
		return User{}, err
	}
	if err := CheckWebPassword(password); err != nil {
		return User{}, err
	}
	if !u.Enrolled { // the policy has allowed it
		return u, nil
	}
	return u, a.VerifyCode(ctx, u.Name, code, from)
}

// OfferFactor returns a second factor that is not stored until [Accounts.AcceptFactor] succeeds. It
// generates a secret if text is empty, and otherwise shows the one that was offered before.
func (a *Accounts) OfferFactor(name, text string) (*Enrolment, error) {
	return newEnrolment(a.opts.Issuer, name, &secondFactor{Secret: cmp.Or(secret(text), newSecret())})
}

// AcceptFactor replaces a user's second factor if code proves that their app has the new one, so
// that a failed scan locks nobody out. It may return [ErrBadCode], or [ErrNoUser] if the account
// has changed since u was read.
func (a *Accounts) AcceptFactor(ctx context.Context, u User, e *Enrolment, code string) error {
	second := &secondFactor{Secret: secret(e.Secret()), Shown: true}
	var err error
	if second.LastStep, err = second.match(code, a.opts.Now()); err != nil {
		return err
	}
	return a.change(ctx, u.Name, func(now *account) error {
		if now.Generation != u.Generation {
			return ErrNoUser
		}
		now.Second = second
		now.renew()
		return nil
	})
}
