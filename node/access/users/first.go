package users

import (
	"context"
	"errors"
)

// ErrAdministered says that somebody administers the node already, so that nobody becomes its first
// administrator.
var ErrAdministered = errors.New("this node has an administrator already")

// First is the first administrator of a node while he is made. Nothing of him is in the file until he has shown
// with a code that he has the second factor.
type First struct {
	of *Accounts
	u  *account
}

// Administered reports whether there is a user who administers.
func (a *Accounts) Administered() (bool, error) {
	t, err := a.file.current()
	if err != nil {
		return false, err
	}
	return unadministered(t.users) != nil, nil
}

// unadministered returns [ErrAdministered] if there is a user who administers.
func unadministered(users map[string]*account) error {
	for _, u := range users {
		if u.administers() {
			return ErrAdministered
		}
	}
	return nil
}

// PrepareFirst makes a password's hash and a second factor for a first administrator, who uses the web only. The errors
// that are the caller's to handle are [ErrAdministered], [ErrUserExists], [ErrUserName], [ErrShortPassword],
// [ErrPassword] and [ErrBusy].
func (a *Accounts) PrepareFirst(ctx context.Context, name, password string) (*First, error) {
	t, err := a.file.current()
	if err == nil {
		err = unadministered(t.users)
	}
	if err == nil {
		name, err = NormalName(name)
	}
	if err == nil && t.users[name] != nil {
		err = ErrUserExists
	}
	if err == nil {
		err = CheckWebPassword(password)
	}
	if err == nil {
		err = checkPassword(password)
	}
	if err != nil {
		return nil, err
	}
	u := &account{Name: name, Flags: Administrator | WebOnly, Second: &secondFactor{Secret: newSecret()}}
	if u.Password, err = a.hash(ctx, password); err != nil {
		return nil, err
	}
	return &First{a, u}, nil
}

// Name returns the user's name.
func (f *First) Name() string { return f.u.Name }

// Enrolment returns the second factor, to be shown to the user.
func (f *First) Enrolment() (*Enrolment, error) {
	return newEnrolment(f.of.opts.Issuer, f.u.Name, f.u.Second)
}

// Add makes the user, once a code of the second factor is right. The errors that are the caller's to handle are
// [ErrBadCode], [ErrAdministered] and [ErrUserExists].
func (f *First) Add(ctx context.Context, code string) (User, error) {
	step, err := f.u.Second.match(code, f.of.opts.Now())
	if err != nil {
		return User{}, err
	}
	u := *f.u
	u.Second = &secondFactor{Secret: f.u.Second.Secret, Shown: true, LastStep: step}
	err = f.of.file.change(ctx, func(users map[string]*account) error {
		if err := unadministered(users); err != nil {
			return err
		}
		if users[u.Name] != nil {
			return ErrUserExists
		}
		u.renew()
		users[u.Name] = &u
		return nil
	})
	if err != nil {
		return User{}, err
	}
	return u.user(), nil
}
