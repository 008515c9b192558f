package users

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"time"
)

// Options configure [Open].
type Options struct {
	// Issuer is the name that authenticator apps show next to the user's name, truncated to 32
	// characters. The default is "pyvnode".
	Issuer string
	// Now is the clock for TOTP codes and rate limits; nil means [time.Now].
	Now func() time.Time
	// Logger receives errors that are not returned to the caller; nil discards them.
	Logger *slog.Logger
}

// Accounts is the user database of a data directory. It is safe for concurrent use, including by
// other processes. A change that returns no error is durable.
//
// Besides the errors that it lists, a method may return an I/O error, a [*FileError], a
// [*durable.PermissionError], the context's error, or [durable.ErrLocked] if another process holds
// the lock too long.
type Accounts struct {
	opts      Options
	file      *file
	hashSlots *hashSlots
	attempts  *attempts
}

// Open opens the user database in a data directory. A missing file means no users.
func Open(dir string, o Options) (*Accounts, error) {
	o.Issuer = cmp.Or(o.Issuer, "pyvnode")
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	f, err := newFile(dir)
	if err != nil {
		return nil, err
	}
	if _, err := f.current(); err != nil {
		return nil, err
	}
	return &Accounts{opts: o, file: f, hashSlots: newHashSlots(), attempts: newAttempts()}, nil
}

// Close releases the file.
func (a *Accounts) Close() error { return a.file.close() }

// Format implements [fmt.Formatter], so that secrets are never printed.
func (a *Accounts) Format(f fmt.State, _ rune) { _, _ = fmt.Fprintf(f, "accounts in %s", a.file.dir) }

// LogValue implements [slog.LogValuer].
func (a *Accounts) LogValue() slog.Value { return slog.StringValue(fmt.Sprint(a)) }

// User returns a user, or [ErrNoUser].
func (a *Accounts) User(_ context.Context, name string) (User, error) {
	u, err := a.find(name)
	if err != nil {
		return User{}, err
	}
	return u.user(), nil
}

// Users returns all users, sorted by name.
func (a *Accounts) Users(context.Context) ([]User, error) {
	t, err := a.file.current()
	if err != nil {
		return nil, err
	}
	users := make([]User, len(t.names))
	for i, name := range t.names {
		users[i] = t.users[name].user()
	}
	return users, nil
}

// ReplicatorRoles returns the combined roles of the enabled replicator accounts that may log in
// from an address. They apply to that server's records, whether it pushes them or this node fetches
// them.
func (a *Accounts) ReplicatorRoles(_ context.Context, at netip.Addr) (Roles, error) {
	t, err := a.file.current()
	if err != nil {
		return 0, err
	}
	var roles Roles
	for _, name := range t.names {
		if u := t.users[name]; u.Flags.Has(Replicator) && !u.Flags.Has(Disabled) && u.allows(at) {
			roles |= u.user().Roles()
		}
	}
	return roles, nil
}

// find returns the stored account for name.
func (a *Accounts) find(name string) (*account, error) {
	t, err := a.file.current()
	if err != nil {
		return nil, err
	}
	if name, err = NormalName(name); err != nil {
		return nil, ErrNoUser
	}
	u, ok := t.users[name]
	if !ok {
		return nil, ErrNoUser
	}
	return u, nil
}

// change calls do with a copy of the account, and stores the result.
func (a *Accounts) change(ctx context.Context, name string, do func(u *account) error) error {
	return a.changeAmong(ctx, name, func(_ map[string]*account, u *account) error { return do(u) })
}

// changeAmong is like change, but also passes all accounts to do.
func (a *Accounts) changeAmong(ctx context.Context, name string, do func(users map[string]*account, u *account) error) error {
	name, err := NormalName(name)
	if err != nil {
		return ErrNoUser
	}
	return a.file.change(ctx, func(users map[string]*account) error {
		old, ok := users[name]
		if !ok {
			return ErrNoUser
		}
		u := *old
		if err := do(users, &u); err != nil {
			return err
		}
		users[name] = &u
		return nil
	})
}

// Initialise creates the initial user, an administrator who cannot be deleted. If any user exists,
// it returns [ErrHasInitial] regardless of the arguments. It may also return [ErrUserName] or
// [ErrPassword].
func (a *Accounts) Initialise(ctx context.Context, name, password string) error {
	vacant := func(users map[string]*account) error {
		if len(users) > 0 {
			return ErrHasInitial
		}
		return nil
	}
	t, err := a.file.current()
	if err != nil {
		return err
	}
	if err := vacant(t.users); err != nil {
		return err
	}
	return a.add(ctx, &account{Name: name, Flags: Initial | Administrator}, password, vacant)
}

// Add creates a user. It may return [ErrUserExists], [ErrUserName], [ErrPassword], [ErrFlags] or
// [ErrTooMany].
func (a *Accounts) Add(ctx context.Context, name, password string, flags Flags) error {
	if flags.Has(Initial) {
		return fmt.Errorf("%w: the initial user is the first", ErrFlags)
	}
	return a.add(ctx, &account{Name: name, Flags: flags}, password, nil)
}

// AddOriginal is like [Accounts.Add] for a user whom an original client adds. They get the role
// [Records], because every user of an original server can read.
func (a *Accounts) AddOriginal(ctx context.Context, name, password string, administrator bool) error {
	u := &account{Name: name, Granted: Records}
	if administrator {
		u.Flags = Administrator
	}
	return a.add(ctx, u, password, nil)
}

// AddReplicator creates a restricted account for a server that pushes records here. It may log in
// only from the given prefixes. The errors are those of [Accounts.Add].
func (a *Accounts) AddReplicator(ctx context.Context, name, password string, from []netip.Prefix) error {
	return a.add(ctx, &account{Name: name, Flags: Replicator, From: slices.Clone(from)}, password, nil)
}

func (a *Accounts) add(ctx context.Context, u *account, password string, allowed func(map[string]*account) error) (err error) {
	if u.Name, err = NormalName(u.Name); err != nil {
		return err
	}
	if err := cmp.Or(u.Flags.check(u.From), checkPassword(password)); err != nil {
		return err
	}
	free := func(users map[string]*account) error {
		if allowed != nil {
			if err := allowed(users); err != nil {
				return err
			}
		}
		if users[u.Name] != nil {
			return ErrUserExists
		}
		return nil
	}
	t, err := a.file.current()
	if err != nil {
		return err
	}
	if err := free(t.users); err != nil { // check before the expensive hash
		return err
	}
	if u.Password, err = a.hash(ctx, password); err != nil {
		return err
	}
	return a.file.change(ctx, func(users map[string]*account) error {
		if err := free(users); err != nil {
			return err
		}
		u.renew()
		users[u.Name] = u
		return nil
	})
}

// hash hashes a password, waiting for a free hashing slot.
func (a *Accounts) hash(ctx context.Context, password string) (hash, error) {
	if err := a.hashSlots.take(ctx); err != nil {
		return "", err
	}
	defer a.hashSlots.giveBack()
	return newHash(password), nil
}

// Imported is a user from the original server's passwd.secret (docs/design/original-protocol.md §9).
type Imported struct {
	Name  string // unescaped
	Flags Flags  // Initial, Administrator and Disabled
	Hash  LegacyHash
}

// LegacyHash is the original server's password hash: sha256hex(password + salt) + salt, 72
// characters. It is redacted when printed.
type LegacyHash string

// Format implements [fmt.Formatter].
func (LegacyHash) Format(f fmt.State, _ rune) { redact(f) }

// LogValue implements [slog.LogValuer].
func (LegacyHash) LogValue() slog.Value { return slog.StringValue("[redacted]") }

// MarshalText implements [encoding.TextMarshaler], for JSON.
func (LegacyHash) MarshalText() ([]byte, error) { return []byte("[redacted]"), nil }

// Import atomically adds users of the original server. Their passwords are rehashed at their next
// login. It may return [ErrImported], [ErrUserExists], [ErrHasInitial], [ErrUserName], [ErrFlags]
// or [ErrTooMany], each wrapped with the user's name.
func (a *Accounts) Import(ctx context.Context, imported []Imported) error {
	return a.file.change(ctx, func(users map[string]*account) error {
		return errors.Join(importInto(users, imported)...)
	})
}

// ImportEach is like Import, but skips users who cannot be imported. each[i] is the error for
// imported[i]. The file is written once.
func (a *Accounts) ImportEach(ctx context.Context, imported []Imported) (each []error, err error) {
	err = a.file.change(ctx, func(users map[string]*account) error {
		before := len(users)
		if each = importInto(users, imported); len(users) == before {
			return errNothingNew
		}
		return nil
	})
	if errors.Is(err, errNothingNew) {
		err = nil
	}
	return each, err
}

var errNothingNew = errors.New("nothing to write")

// importInto adds the valid users to users, and returns an error or nil for each input.
func importInto(users map[string]*account, imported []Imported) []error {
	initial := false
	for _, u := range users {
		initial = initial || u.Flags.Has(Initial)
	}
	each := make([]error, len(imported))
	for n, i := range imported {
		u, err := i.account()
		if err == nil {
			switch old := users[u.Name]; {
			case old != nil && old.Password == u.Password:
				err = ErrImported
			case old != nil:
				err = ErrUserExists
			case u.Flags.Has(Initial) && initial:
				err = ErrHasInitial
			case len(users) >= MaxUsers:
				err = ErrTooMany
			}
			if err != nil {
				err = fmt.Errorf("user %q: %w", u.Name, err)
			}
		}
		if err != nil {
			each[n] = err
			continue
		}
		initial = initial || u.Flags.Has(Initial)
		users[u.Name] = u
	}
	return each
}

// account converts i to a stored account, which can read records as it could on the original server.
func (i Imported) account() (*account, error) {
	name, err := NormalName(i.Name)
	if err != nil {
		return nil, err
	}
	p, err := parseLegacy(string(i.Hash))
	if err == nil && i.Flags.Has(Replicator) {
		err = fmt.Errorf("%w: the original server has no replicators", ErrFlags)
	}
	if err := cmp.Or(err, i.Flags.check(nil)); err != nil {
		return nil, fmt.Errorf("user %q: %w", name, err)
	}
	u := &account{Name: name, Flags: i.Flags, Granted: Records, Password: p.text()}
	u.renew()
	return u, nil
}

// Export returns the users whose password hashes the original server can verify, which are those
// imported and not logged in since. It also returns the names of all other users.
func (a *Accounts) Export(context.Context) (users []Imported, others []string, err error) {
	t, err := a.file.current()
	if err != nil {
		return nil, nil, err
	}
	for _, name := range t.names {
		u := t.users[name]
		p, err := parseHash(u.Password)
		if err != nil {
			return nil, nil, fmt.Errorf("user %q: %w", name, err)
		}
		if !p.legacy {
			others = append(others, name)
			continue
		}
		users = append(users, Imported{Name: name, Flags: u.Flags, Hash: LegacyHash(fmt.Sprintf("%x%s", p.key, p.salt))})
	}
	return users, others, nil
}

// Rule is a precondition for removing a user's rights. It returns an error to forbid the change.
type Rule func(users map[string]*account, u *account) error

// KeepAdministrator is a [Rule] that protects the last enabled administrator. It is for changes
// made over the network; the operator can always create another administrator.
func KeepAdministrator(users map[string]*account, u *account) error {
	if !u.administers() {
		return nil
	}
	for _, other := range users {
		if other.Name != u.Name && other.administers() {
			return nil
		}
	}
	return ErrLastAdministrator
}

// Delete removes a user, unless a rule forbids it. It may return [ErrNoUser], [ErrInitialUser] or a
// rule's error.
func (a *Accounts) Delete(ctx context.Context, name string, rules ...Rule) error {
	name, err := NormalName(name)
	if err != nil {
		return ErrNoUser
	}
	err = a.file.change(ctx, func(users map[string]*account) error {
		u, ok := users[name]
		switch {
		case !ok:
			return ErrNoUser
		case u.Flags.Has(Initial):
			return ErrInitialUser
		}
		for _, rule := range rules {
			if err := rule(users, u); err != nil {
				return err
			}
		}
		delete(users, name)
		return nil
	})
	if err == nil {
		a.attempts.forget(name)
	}
	return err
}

// SetDisabled enables a user, or disables one unless a rule forbids it. It may return [ErrNoUser]
// or a rule's error. It does not end sessions: servers must recheck the user with [Accounts.User].
func (a *Accounts) SetDisabled(ctx context.Context, name string, disabled bool, rules ...Rule) error {
	return a.changeAmong(ctx, name, func(users map[string]*account, u *account) error {
		flags := u.Flags &^ Disabled
		if disabled {
			flags |= Disabled
			for _, rule := range rules {
				if err := rule(users, u); err != nil {
					return err
				}
			}
		}
		if flags != u.Flags {
			u.Flags = flags
			u.renew()
		}
		return nil
	})
}

// SetWebOnly sets whether a user is barred from the original protocol. It may return [ErrNoUser],
// or [ErrFlags] for a replicator.
func (a *Accounts) SetWebOnly(ctx context.Context, name string, only bool) error {
	return a.change(ctx, name, func(u *account) error {
		flags := u.Flags &^ WebOnly
		if only {
			flags |= WebOnly
		}
		if err := flags.check(u.From); err != nil || flags == u.Flags {
			return err
		}
		u.Flags = flags
		u.renew()
		return nil
	})
}

// SetPassword changes a user's password. It may return [ErrNoUser] or [ErrPassword].
func (a *Accounts) SetPassword(ctx context.Context, name, password string) error {
	_, err := a.setPassword(ctx, name, password, func(*account) bool { return true })
	return err
}

// ChangePassword changes a logged-in user's own password. It returns the updated user, so that the
// session can continue. If the account has changed since the login, it returns [ErrNoUser].
func (a *Accounts) ChangePassword(ctx context.Context, u User, password string) (User, error) {
	return a.setPassword(ctx, u.Name, password, func(now *account) bool { return now.Generation == u.Generation })
}

func (a *Accounts) setPassword(ctx context.Context, name, password string, same func(*account) bool) (changed User, err error) {
	if err := checkPassword(password); err != nil {
		return User{}, err
	}
	if _, err := a.find(name); err != nil { // check before the expensive hash
		return User{}, err
	}
	fresh, err := a.hash(ctx, password)
	if err != nil {
		return User{}, err
	}
	err = a.change(ctx, name, func(u *account) error {
		if !same(u) {
			return ErrNoUser
		}
		if u.Flags.Has(Program) {
			return ErrProgram
		}
		u.Password = fresh
		u.renew()
		changed = u.user()
		return nil
	})
	return changed, err
}

// Enrol creates a TOTP secret for a user, invalidating any previous one. It may return [ErrNoUser]
// or [ErrNoSecondFactor].
func (a *Accounts) Enrol(ctx context.Context, name string) (*Enrolment, error) {
	var e *Enrolment
	err := a.change(ctx, name, func(u *account) (err error) {
		if u.Flags.Has(Replicator) {
			return ErrNoSecondFactor
		}
		if u.Flags.Has(Program) {
			return ErrProgram
		}
		u.Second = &secondFactor{Secret: newSecret()}
		u.renew()
		e, err = newEnrolment(a.opts.Issuer, u.Name, u.Second)
		return err
	})
	if err != nil {
		return nil, err
	}
	return e, nil
}

// QRImage returns the QR code of a user's TOTP secret as a PNG image. A user who has given only a
// password gets it once, and only before using a code; after that, verified must be true. It may
// return [ErrNoUser], [ErrNotEnrolled] or [ErrAlreadyShown].
func (a *Accounts) QRImage(ctx context.Context, name string, verified bool) ([]byte, error) {
	image := func(u *account) ([]byte, error) {
		if u.Second == nil {
			return nil, ErrNotEnrolled
		}
		if u.Second.Shown && !verified {
			return nil, ErrAlreadyShown
		}
		e, err := newEnrolment(a.opts.Issuer, u.Name, u.Second)
		if err != nil {
			return nil, err
		}
		return e.PNG()
	}
	u, err := a.find(name)
	if err != nil {
		return nil, err
	}
	out, err := image(u)
	if err != nil || verified {
		return out, err
	}
	err = a.change(ctx, name, func(u *account) (err error) { // only one of several concurrent callers gets it
		if out, err = image(u); err != nil {
			return err
		}
		second := *u.Second
		second.Shown = true
		u.Second = &second
		return nil
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}
