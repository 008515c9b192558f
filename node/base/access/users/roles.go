package users

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
)

// Roles is a set of permissions to act in the name of the node's party. No role implies another: an
// admin, for example, cannot run elections. A user without roles can still write records that carry
// no authority.
type Roles uint8

// The roles. [Admin] and [Pusher] are stored as the original protocol's flags [Administrator] and
// [Replicator]; the others are stored separately.
const (
	Admin     Roles = 1 << iota // manages users and the server
	Officer                     // runs elections: ballots, the roll, opening and closing
	Desk                        // casts votes for voters at a desk
	Treasurer                   // keeps books
	Pusher                      // "replicator": a server that pushes records here
	Records                     // reads a private network, and stores records that carry no authority at any rate
	Files                       // adds, downloads and erases files, and reads a private network

	noRoles     Roles = 0
	allRoles          = Admin | Officer | Desk | Treasurer | Pusher | Records | Files
	grantable         = Officer | Desk | Treasurer | Records | Files // the roles that [User.Granted] may contain
	flaggedRole       = Admin | Pusher
)

var roleNames = []string{"admin", "officer", "desk", "treasurer", "replicator", "records", "files"}

// RoleNames returns the names of all roles.
func RoleNames() []string { return append([]string(nil), roleNames...) }

// ParseRole returns the named role, or an error that wraps [ErrRoles].
func ParseRole(name string) (Roles, error) {
	for i, known := range roleNames {
		if name == known {
			return 1 << i, nil
		}
	}
	return noRoles, fmt.Errorf("%w: there is no role %q", ErrRoles, clipName(name))
}

// clipName truncates a name for use in an error.
func clipName(name string) string {
	if r := []rune(name); len(r) > MaxName {
		return string(r[:MaxName]) + "…"
	}
	return name
}

// Has reports whether r contains all of roles.
func (r Roles) Has(roles Roles) bool { return r&roles == roles }

// Any reports whether r contains any of roles.
func (r Roles) Any(roles Roles) bool { return r&roles != 0 }

// Names returns the role names in a fixed order. The result is never nil.
func (r Roles) Names() []string {
	names := []string{}
	for i, name := range roleNames {
		if r.Has(1 << i) {
			names = append(names, name)
		}
	}
	return names
}

// String returns the comma-separated role names, or "none".
func (r Roles) String() string {
	if r&allRoles == 0 {
		return "none"
	}
	return strings.Join(r.Names(), ",")
}

// MarshalJSON implements [json.Marshaler]: a list of names.
func (r Roles) MarshalJSON() ([]byte, error) { return json.Marshal(r.Names()) }

// UnmarshalJSON implements [json.Unmarshaler]: a list of names, each once.
func (r *Roles) UnmarshalJSON(raw []byte) error {
	var names []string
	if err := json.Unmarshal(raw, &names); err != nil {
		return err
	}
	var roles Roles
	for _, name := range names {
		role, err := ParseRole(name)
		if err != nil {
			return err
		}
		if roles.Has(role) {
			return fmt.Errorf("%w: %q twice", ErrRoles, name)
		}
		roles |= role
	}
	*r = roles
	return nil
}

// Roles returns the user's granted roles, plus those implied by their flags.
func (u User) Roles() Roles {
	roles := u.Granted
	if u.Flags.Has(Administrator) {
		roles |= Admin
	}
	if u.Flags.Has(Replicator) {
		roles |= Pusher
	}
	return roles
}

// ChangeRoles grants and revokes roles, and returns the updated user. Losing a role ends the user's
// sessions. Gaining one needs no new login, because servers check roles on every request. The
// replicator role is fixed when the account is created. ChangeRoles may return [ErrNoUser] or
// [ErrRoles].
func (a *Accounts) ChangeRoles(ctx context.Context, name string, give, take Roles) (changed User, err error) {
	switch {
	case give&take != 0:
		return User{}, fmt.Errorf("%w: %v is both added and removed", ErrRoles, give&take)
	case (give|take)&^allRoles != 0:
		return User{}, fmt.Errorf("%w: roles %#x", ErrRoles, uint8(give|take))
	}
	err = a.change(ctx, name, func(u *account) error {
		before := u.user().Roles()
		after := before&^take | give
		if (before^after)&Pusher != 0 {
			return fmt.Errorf("%w: a replicator is bound to addresses from the start, and stays one", ErrRoles)
		}
		if after == before {
			changed = u.user()
			return nil
		}
		u.Granted = after & grantable
		u.Flags &^= Administrator
		if after.Has(Admin) {
			u.Flags |= Administrator
		}
		if err := u.checkRoles(); err != nil {
			return err
		}
		if before&^after != 0 {
			u.renew()
		}
		changed = u.user()
		return nil
	})
	return changed, err
}

// checkRoles rejects invalid combinations of roles.
func (u *account) checkRoles() error {
	if u.Flags.Has(Replicator) && u.Flags.Has(Administrator) {
		return fmt.Errorf("%w: a replicator cannot be an administrator", ErrRoles)
	}
	if u.Granted&^grantable != 0 {
		return fmt.Errorf("%w: %v is a flag", ErrRoles, u.Granted&flaggedRole)
	}
	return nil
}
