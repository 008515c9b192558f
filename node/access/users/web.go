package users

import (
	"context"
	"net/netip"
	"unicode/utf8"
)

// byWeb asks more of a user than the original protocol does.
var byWeb = way{
	knows: func(*account) bool { return true },
	may:   func(u *account) error { return u.user().MayEnter() },
}

// MayEnter says why a user is not let in by the web, whatever password he gives; nil if he is. The
// errors are [ErrDisabled], [ErrNoSecondFactor] of a replicator, [ErrImportedPassword] and
// [ErrNotEnrolled].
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

// CheckWebPassword refuses a password that is too short for the web, with [ErrShortPassword].
func CheckWebPassword(password string) error {
	if utf8.RuneCountInString(password) < MinWebPassword {
		return ErrShortPassword
	}
	return nil
}

// Enter checks the password and the code of a user who comes by the web. The errors that are the
// caller's to handle are those of [Accounts.Authenticate] and, once the password is right, those of
// [User.MayEnter], [ErrShortPassword] and [ErrBadCode]. A stranger should not learn which it was.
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
