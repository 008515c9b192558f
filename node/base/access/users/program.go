package users

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"
)

// ErrProgram wraps [ErrFlags] for an attempt to log in as a program, or to give it the means to.
var ErrProgram = fmt.Errorf("%w: a program has only API tokens, and cannot log in", ErrFlags)

// AddProgram creates the account of a program together with its first token, and returns the token as
// [Accounts.AddToken] does. With readOnly, all its later tokens are read-only too. It may return
// [ErrRoles], or an error of [Accounts.Add].
func AddProgram(ctx context.Context, a *Accounts, name string, roles Roles, life time.Duration, readOnly bool) (Token, string, error) {
	if roles.Has(Pusher) {
		return Token{}, "", fmt.Errorf("%w: a program cannot be a replicator", ErrRoles)
	}
	first, text := newToken(a.opts.Now(), life, readOnly)
	u := &account{Name: name, Flags: Program | WebOnly, Granted: roles & grantable, Tokens: []token{first}, ReadOnly: &readOnly}
	if roles.Has(Admin) {
		u.Flags |= Administrator
	}

	// With a password that nobody knows, a login attempt fails like any other, and takes as long.
	if err := a.add(ctx, u, rand.Text(), nil); err != nil {
		return Token{}, "", err
	}
	return first.of(u), text, nil
}

// migrate completes a program's account from release 0.9.0 or earlier, where only tokens were read-only.
func (u *account) migrate() {
	if u.Flags.Has(Program) && u.ReadOnly == nil {
		canWrite := slices.ContainsFunc(u.Tokens, func(t token) bool { return !t.ReadOnly })
		u.ReadOnly = new(len(u.Tokens) > 0 && !canWrite)
	}
}

// mayUseTokens is like [User.MayEnter], but admits programs. People need their second factor.
func (u User) mayUseTokens() error {
	if u.Flags.Has(Program) && !u.Flags.Has(Disabled) {
		return nil
	}
	return u.MayEnter()
}
