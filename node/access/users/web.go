package users

import (
	"context"
	"net/netip"
	"unicode/utf8"
)

// byWeb is the policy for web logins, which is stricter than the original protocol's.
var byWeb = loginPolicy{
	knows: func(*account) bool { return true },
	may:   func(u *account) error { return u.user().MayEnter() },
}

// MayEnter returns an error if the user cannot log in on the web with any password: [ErrDisabled],
// [ErrNoSecondFactor] for a replicator, [ErrImportedPassword] or [ErrNotEnrolled].
func (u User) MayEnter() error {
	switch {
	case u.Flags.Has(Disabled):
		return ErrDisabled
	case u.Flags.Has(Replicator):
		return ErrNoSecondFactor
	case u.Imported:
		return ErrImportedPassword
	case !u.Enrolled:
		return ErrNotEnrolled
	}
	return nil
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
	u, err := a.authenticate(ctx, name, password, from, byWeb)
	if err != nil {
		return User{}, err
	}
	if err := CheckWebPassword(password); err != nil {
		return User{}, err
	}
	return u, a.VerifyCode(ctx, u.Name, code, from)
}
