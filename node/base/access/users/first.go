package users

import (
	"context"
	"errors"
)

// ErrAdministered means that the node already has an administrator.
var ErrAdministered = errors.New("this node has an administrator already")

// First is a pending first administrator, who will have every role.
type First struct {
	of *Accounts
	u  *account
}

// Administered reports whether an enabled administrator exists.
func (a *Accounts) Administered() (bool, error) {
	t, err := a.file.current()
	if err != nil {
		return false, err
	}
	return unadministered(t.users) != nil, nil
}

// unadministered returns [ErrAdministered] if an enabled administrator exists.
func unadministered(users map[string]*account) error {
	for _, u := range users {
		if u.administers() {
			return ErrAdministered
		}
	}
	return nil
}

// InitialUser returns the name of the user whom an original client created with uini, or "".
func (a *Accounts) InitialUser() (string, error) {
	t, err := a.file.current()
	if err != nil {
		return "", err
	}
	return initialUser(t.users), nil
}

// DisableInitial disables the user whom an original client created with uini, and every other account
// of the original protocol, because that user may have added it. It does nothing if there is no such
// user, or if the operator imported them from an original server.
func (a *Accounts) DisableInitial(ctx context.Context) error {
	t, err := a.file.current()
	if err != nil {
		return err
	}
	initial := t.users[initialUser(t.users)]
	if initial == nil || initial.user().Imported {
		return nil
	}
	return a.file.change(ctx, func(users map[string]*account) error {
		for name, u := range users {
			isOriginal := u.Flags.Has(Initial) || !u.Flags.Has(WebOnly)
			if isOriginal && !u.Flags.Has(Disabled) {
				disabled := *u
				disabled.Flags |= Disabled
				disabled.renew()
				users[name] = &disabled
			}
		}
		return nil
	})
}

func initialUser(users map[string]*account) string {
	for name, u := range users {
		if u.Flags.Has(Initial) {
			return name
		}
	}
	return ""
}

// mayAddFirst is like unadministered, but ignores administrators once uini was used. Any program on
// this machine can send that, so it must not shut out the owner, who has the set-up code.
func mayAddFirst(users map[string]*account) error {
	if initialUser(users) != "" {
		return nil
	}
	return unadministered(users)
}

// PrepareFirst hashes the password and creates a TOTP secret for a web-only first administrator. It
// may return [ErrAdministered], [ErrUserExists], [ErrUserName], [ErrShortPassword], [ErrPassword]
// or [ErrBusy].
func (a *Accounts) PrepareFirst(ctx context.Context, name, password string) (*First, error) {
	t, err := a.file.current()
	if err == nil {
		err = mayAddFirst(t.users)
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
	u := &account{
		Name:    name,
		Flags:   Administrator | WebOnly,
		Granted: Officer | Desk | Treasurer,
		Second:  &secondFactor{Secret: newSecret()},
	}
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

// Add stores the user if code is valid. It may return [ErrBadCode], [ErrAdministered] or
// [ErrUserExists].
func (f *First) Add(ctx context.Context, code string) (User, error) {
	step, err := f.u.Second.match(code, f.of.opts.Now())
	if err != nil {
		return User{}, err
	}
	return f.add(ctx, &secondFactor{Secret: f.u.Second.Secret, Shown: true, LastStep: step})
}

// AddWithoutFactor is like [First.Add], but stores no second factor. See [User.MayEnterLocally].
func (f *First) AddWithoutFactor(ctx context.Context) (User, error) { return f.add(ctx, nil) }

func (f *First) add(ctx context.Context, second *secondFactor) (User, error) {
	u := *f.u
	u.Second = second
	err := f.of.file.change(ctx, func(users map[string]*account) error {
		if err := mayAddFirst(users); err != nil {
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
