package users

import (
	"context"
	"errors"
	"net/netip"
	"slices"
)

// Authenticate checks a password for a login over the original protocol. It may return [ErrNoUser]
// (also for a [WebOnly] user), [ErrBadPassword], [ErrDisabled] (only if the password is right),
// [ErrAddress] (for a replicator, whatever the password), [*LimitedError] or [ErrBusy]. The first
// three take the same time.
func (a *Accounts) Authenticate(ctx context.Context, name, password string, from netip.Addr) (User, error) {
	return a.authenticate(ctx, name, password, from, byOriginal)
}

// loginPolicy holds the rules for logging in through one interface.
type loginPolicy struct {
	knows func(*account) bool  // reports whether the account exists for this interface
	may   func(*account) error // may reject an account whose password is right
}

var byOriginal = loginPolicy{
	knows: func(u *account) bool { return !u.Flags.Has(WebOnly) },
	may: func(u *account) error {
		if u.Flags.Has(Disabled) {
			return ErrDisabled
		}
		return nil
	},
}

func (a *Accounts) authenticate(ctx context.Context, name, password string, from netip.Addr, by loginPolicy) (User, error) {
	for {
		compared, fresh, err := a.compare(ctx, name, password, from, by)
		if err != nil {
			return User{}, err
		}
		now, err := a.find(name)
		switch {
		case err != nil:
			return User{}, err
		case now.Password != compared: // changed concurrently, or rehashed by another login
			continue
		}
		if err := by.may(now); err != nil {
			return User{}, err
		}
		a.attempts.remember(now.Name, addressOf(from))
		if fresh != "" {
			a.rehash(ctx, now, fresh)
		}
		return now.user(), nil
	}
}

// compare waits for a hashing slot and checks a password. On success it returns the stored hash
// and, if that is outdated, a fresh one.
func (a *Accounts) compare(ctx context.Context, name, password string, from netip.Addr, by loginPolicy) (compared, fresh hash, err error) {
	_, counts, err := a.claimed(name, from, by)
	if err != nil {
		return "", "", err
	}
	if wait := a.attempts.wait(counts, addressOf(from), a.opts.Now()); wait > 0 { // reject without queueing for a slot
		return "", "", &LimitedError{wait}
	}
	if err := a.hashSlots.take(ctx); err != nil {
		return "", "", err
	}
	defer a.hashSlots.giveBack()
	u, counts, err := a.claimed(name, from, by)
	if err != nil {
		return "", "", err
	}
	giveBack, wait := a.attempts.password(counts, addressOf(from), a.opts.Now())
	if wait > 0 {
		return "", "", &LimitedError{wait}
	}
	if fresh, err = compare(u, password, from); err != nil {
		return "", "", err
	}
	giveBack()
	return u.Password, fresh, nil
}

// claimed returns the named account, or nil, and the user name to charge a failure to. A replicator
// is not charged for attempts from unlisted addresses.
func (a *Accounts) claimed(name string, from netip.Addr, by loginPolicy) (u *account, counts string, err error) {
	u, err = a.find(name)
	if err != nil && !errors.Is(err, ErrNoUser) {
		return nil, "", err
	}
	if u != nil && !by.knows(u) {
		u = nil
	}
	if u != nil && u.allows(from) {
		counts = u.Name
	}
	return u, counts, nil
}

// allows reports whether a user may log in from an address.
func (u *account) allows(from netip.Addr) bool {
	return !u.Flags.Has(Replicator) || slices.ContainsFunc(u.From, func(p netip.Prefix) bool { return p.Contains(from.Unmap().WithZone("")) })
}

// compare checks a password. It does the same work for an unknown user or a cheap legacy hash, so
// timing reveals neither. If the password is right and its hash is outdated, it returns a fresh
// hash.
func compare(u *account, password string, from netip.Addr) (fresh hash, err error) {
	switch {
	case u == nil && checkPassword(password) != nil:
		return "", ErrNoUser
	case u == nil:
		newHash(password)
		return "", ErrNoUser
	case !u.allows(from):
		return "", ErrAddress
	case checkPassword(password) != nil:
		return "", ErrBadPassword
	}
	p, err := parseHash(u.Password)
	if err != nil {
		return "", err
	}
	ok := p.matches(password)
	if p.legacy || (ok && p.outdated()) {
		fresh = newHash(password)
	}
	if !ok {
		return "", ErrBadPassword
	}
	return fresh, nil
}

var errChanged = errors.New("the password was changed meanwhile")

// rehash replaces an outdated hash. A failure does not affect the login.
func (a *Accounts) rehash(ctx context.Context, u *account, fresh hash) {
	err := a.change(ctx, u.Name, func(now *account) error {
		if now.Password != u.Password {
			return errChanged
		}
		now.Password = fresh
		return nil
	})
	if err != nil && !errors.Is(err, errChanged) {
		a.opts.Logger.Warn("a password could not be rehashed; it will be at the next login", "user", u.Name, "error", err)
	}
}

// VerifyCode checks and consumes a TOTP code. Call it only after checking the password: the code
// limit is its only protection against guessing. It may return [ErrNoUser], [ErrDisabled],
// [ErrNotEnrolled], [ErrBadCode] or [*LimitedError].
func (a *Accounts) VerifyCode(ctx context.Context, name, code string, from netip.Addr) error {
	u, err := a.find(name)
	if err != nil {
		return err
	}
	giveBack, wait := a.attempts.code(u.Name, addressOf(from), a.opts.Now())
	if wait > 0 {
		return &LimitedError{wait}
	}
	use := func(u *account) error {
		switch {
		case u.Flags.Has(Disabled):
			return ErrDisabled
		case u.Second == nil:
			return ErrNotEnrolled
		}
		step, err := u.Second.match(code, a.opts.Now())
		if err != nil {
			return err
		}
		u.Second = &secondFactor{Secret: u.Second.Secret, Shown: true, LastStep: step}
		return nil
	}
	copied := *u
	if err = use(&copied); err == nil { // try a copy first, so that a wrong code takes no lock
		err = a.change(ctx, u.Name, use)
	}
	if !errors.Is(err, ErrBadCode) {
		giveBack()
	}
	return err
}
