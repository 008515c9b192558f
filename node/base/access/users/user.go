package users

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Flags describe an account's type and state. The first three bits are the original server's
// (docs/design/original-protocol.md §5).
type Flags uint8

// The flags of a user.
const (
	Initial       Flags = 1 // the first user, made over the network; cannot be deleted
	Administrator Flags = 2
	Disabled      Flags = 4 // may not log in
	// Replicator is a restricted account for servers that push records here: it logs in from listed
	// addresses only, and has no second factor.
	Replicator Flags = 8
	// WebOnly hides the user from the original protocol, whose logins can be eavesdropped on.
	WebOnly Flags = 16
	// Program is an account that has only API tokens. It is always [WebOnly] too.
	Program Flags = 32

	allFlags = Initial | Administrator | Disabled | Replicator | WebOnly | Program
)

// Has reports whether all of flags are set.
func (f Flags) Has(flags Flags) bool { return f&flags == flags }

// String returns the comma-separated flag names, or "user" if none is set.
func (f Flags) String() string {
	var names []string
	for i, name := range []string{"initial", "administrator", "disabled", "replicator", "web-only", "program"} {
		if f.Has(1 << i) {
			names = append(names, name)
		}
	}
	if f&^allFlags != 0 {
		names = append(names, fmt.Sprintf("%#x", uint8(f&^allFlags)))
	}
	if len(names) == 0 {
		return "user"
	}
	return strings.Join(names, ",")
}

// check rejects invalid combinations of flags and address prefixes.
func (f Flags) check(from []netip.Prefix) error {
	switch {
	case f&^allFlags != 0:
		return fmt.Errorf("%w: flags %d", ErrFlags, f)
	case f.Has(Replicator) && f&(Initial|Administrator) != 0:
		return fmt.Errorf("%w: a replicator is neither the initial user nor an administrator", ErrFlags)
	case f.Has(Program) && !f.Has(WebOnly):
		return ErrProgram
	case f.Has(Replicator | WebOnly):
		return fmt.Errorf("%w: a replicator uses the original protocol, not the web", ErrFlags)
	case f.Has(Replicator) && len(from) == 0:
		return fmt.Errorf("%w: a replicator needs the addresses from which it may log in", ErrFlags)
	case !f.Has(Replicator) && len(from) > 0:
		return fmt.Errorf("%w: only replicators are bound to addresses", ErrFlags)
	case len(from) > MaxPrefixes:
		return fmt.Errorf("%w: more than %d address prefixes", ErrFlags, MaxPrefixes)
	}
	for _, p := range from {
		if !p.IsValid() || p != p.Masked() || p.Addr().Is4In6() {
			return fmt.Errorf("%w: %v is not an address prefix such as 192.0.2.0/24 or 2001:db8::/32", ErrFlags, p)
		}
	}
	return nil
}

// User is the public view of an account, without secrets.
type User struct {
	Name     string
	Flags    Flags
	Enrolled bool           // has a second factor
	Proven   bool           // has used a TOTP code
	Imported bool           // still has the password hash from an original server
	From     []netip.Prefix // the addresses a replicator may log in from
	Granted  Roles          // [Officer], [Desk], [Treasurer] and [Records]; see [User.Roles] for all
	// Generation changes when the password, second factor or flags change, a role is revoked, or
	// the user is deleted and recreated. Servers compare it on every request to invalidate old
	// sessions.
	Generation uint64
}

// NormalName returns the canonical form of a user name, or a descriptive error that wraps
// [ErrUserName].
func NormalName(name string) (string, error) {
	refuse := func(format string, args ...any) (string, error) {
		return "", fmt.Errorf("%w: %s", ErrUserName, fmt.Sprintf(format, args...))
	}
	if len(name) > 4*utf8.UTFMax*MaxName { // too long even after normalising, so skip that cost
		return refuse("longer than %d characters", MaxName)
	}
	if !utf8.ValidString(name) || strings.ContainsRune(name, utf8.RuneError) {
		return refuse("it is not UTF-8")
	}
	name = norm.NFC.String(name)
	switch {
	case name == "":
		return refuse("it is empty")
	case name == "." || name == "..":
		return refuse("%q", name)
	case utf8.RuneCountInString(name) > MaxName:
		return refuse("longer than %d characters", MaxName)
	case strings.TrimSpace(name) != name:
		return refuse("%q begins or ends with a space", name)
	}
	for _, r := range name {
		separatesPaths := r == '/' || r == '\\'
		isWritable := unicode.IsPrint(r) || r == zwnj || r == zwj
		if separatesPaths || !isWritable {
			return refuse("it may not contain %q", r)
		}
	}
	return name, nil
}

// Joiners are invisible, but Persian and Indic words are written with them.
const (
	zwnj = '\u200c'
	zwj  = '\u200d'
)

// account is a stored user. It is immutable once it is in a table.
type account struct {
	Name     string         `json:"name"`
	Flags    Flags          `json:"flags"`
	Password hash           `json:"password"`
	From     []netip.Prefix `json:"from,omitempty"`
	Second   *secondFactor  `json:"second_factor,omitempty"`
	Granted  Roles          `json:"roles,omitempty"` // roles not implied by Flags
	Tokens   []token        `json:"tokens,omitempty"`
	// ReadOnly makes every token of a program read-only. It is nil for people. See also [account.migrate].
	ReadOnly *bool `json:"read_only,omitempty"`
	// Generation is as in [User]. It is 0 for users created by an earlier version.
	Generation uint64 `json:"generation,omitempty"`
}

func (u *account) user() User {
	return User{Name: u.Name, Flags: u.Flags, Enrolled: u.Second != nil, Proven: u.Second != nil && u.Second.LastStep > 0, Imported: strings.HasPrefix(string(u.Password), importedHash), From: slices.Clone(u.From), Granted: u.Granted, Generation: u.Generation}
}

// renew invalidates the user's sessions by changing Generation. The value is random, so that it
// also differs after the user is recreated or the file is restored from a backup. It stays below
// 2^53, so that any JSON tool preserves it.
func (u *account) renew() {
	before := u.Generation
	for u.Generation == before {
		var raw [8]byte
		_, _ = rand.Read(raw[:]) // never fails
		u.Generation = 1 + binary.BigEndian.Uint64(raw[:])>>11
	}
}

// administers reports whether the user is an administrator who can log in.
func (u *account) administers() bool {
	return u.Flags.Has(Administrator) && u.Flags&(Disabled|Program) == 0
}

// check validates a stored account.
func (u *account) check() error {
	if name, err := NormalName(u.Name); err != nil || name != u.Name {
		return fmt.Errorf("%q is not a user name in its normal form", u.Name)
	}
	if err := u.Flags.check(u.From); err != nil {
		return fmt.Errorf("user %q: %w", u.Name, err)
	}
	if err := u.checkRoles(); err != nil {
		return fmt.Errorf("user %q: %w", u.Name, err)
	}
	if _, err := parseHash(u.Password); err != nil {
		return fmt.Errorf("user %q: %w", u.Name, err)
	}
	if len(u.Tokens) > MaxTokens {
		return fmt.Errorf("user %q: %w", u.Name, ErrTooManyTokens)
	}
	for i := range u.Tokens {
		if err := u.Tokens[i].check(); err != nil {
			return fmt.Errorf("user %q: %w", u.Name, err)
		}
	}
	if u.Second == nil {
		return nil
	}
	if u.Flags.Has(Replicator) {
		return fmt.Errorf("user %q: %w", u.Name, ErrNoSecondFactor)
	}
	if _, err := u.Second.bytes(); err != nil {
		return fmt.Errorf("user %q: %w", u.Name, err)
	}
	return nil
}
