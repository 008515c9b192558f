package users

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Token is an API token, with which a program acts as a user. It has the user's roles at the time
// of each request.
type Token struct {
	ID       string    `json:"id"`   // public identifier
	User     string    `json:"user"` // the owner
	Made     time.Time `json:"made"`
	Ends     time.Time `json:"ends"`
	ReadOnly bool      `json:"read_only,omitempty"`
}

// token is a stored API token. Its secret has 130 random bits, so a plain SHA-256 protects it.
type token struct {
	ID       string    `json:"id"`
	Hash     tokenHash `json:"hash"`
	Made     time.Time `json:"made"`
	Ends     time.Time `json:"ends"`
	ReadOnly bool      `json:"read_only,omitempty"`
}

// tokenHash is the SHA-256 of a token's text, in hex.
type tokenHash string

func (tokenHash) Format(f fmt.State, _ rune) { redact(f) }

func hashToken(text string) tokenHash {
	sum := sha256.Sum256([]byte(text))
	return tokenHash(hex.EncodeToString(sum[:]))
}

const (
	// tokenPrefix starts every token, so that secret scanners can recognise it.
	tokenPrefix = "pyvnode_"
	tokenID     = 10 // characters of 5 bits
)

func (t *token) of(u *account) Token {
	return Token{ID: t.ID, User: u.Name, Made: t.Made, Ends: t.Ends, ReadOnly: t.ReadOnly}
}

func (t *token) check() error {
	if len(t.ID) != tokenID || len(t.Hash) != 2*sha256.Size || t.Ends.Before(t.Made) {
		return errors.New("one of its tokens is damaged")
	}
	return nil
}

func newToken(now time.Time, life time.Duration, readOnly bool) (t token, text string) {
	id := rand.Text()[:tokenID]
	text = tokenPrefix + id + "_" + rand.Text()
	now = now.UTC().Truncate(time.Second)
	return token{ID: id, Hash: hashToken(text), Made: now, Ends: now.Add(life), ReadOnly: readOnly}, text
}

// AddToken creates a token that is valid for life, and returns its text, which is not stored. The
// token of a read-only account is always read-only. AddToken also deletes the user's expired tokens.
// It may return [ErrNoUser], [ErrTooManyTokens] or an error from [User.MayEnter].
func (a *Accounts) AddToken(ctx context.Context, name string, life time.Duration, readOnly bool) (t Token, text string, err error) {
	made, text := newToken(a.opts.Now(), life, readOnly)
	err = a.change(ctx, name, func(u *account) error {
		if err := u.user().mayUseTokens(); err != nil {
			return err
		}
		tokens := slices.DeleteFunc(slices.Clone(u.Tokens), func(t token) bool { return !made.Made.Before(t.Ends) })
		if len(tokens) >= MaxTokens {
			return ErrTooManyTokens
		}
		if u.ReadOnly != nil && *u.ReadOnly {
			made.ReadOnly = true
		}
		u.Tokens = append(tokens, made)
		t = made.of(u)
		return nil
	})
	if err != nil {
		return Token{}, "", err
	}
	return t, text, nil
}

// Tokens returns all tokens, sorted by user name.
func (a *Accounts) Tokens(context.Context) ([]Token, error) {
	t, err := a.file.current()
	if err != nil {
		return nil, err
	}
	all := []Token{}
	for _, name := range t.names {
		for _, one := range t.users[name].Tokens {
			all = append(all, one.of(t.users[name]))
		}
	}
	return all, nil
}

// RevokeToken deletes a token and returns it. It may return [ErrNoToken].
func (a *Accounts) RevokeToken(ctx context.Context, id string) (revoked Token, err error) {
	err = a.file.change(ctx, func(users map[string]*account) error {
		for name, old := range users {
			i := slices.IndexFunc(old.Tokens, func(t token) bool { return t.ID == id })
			if i < 0 {
				continue
			}
			revoked = old.Tokens[i].of(old)
			u := *old
			u.Tokens = slices.Delete(slices.Clone(u.Tokens), i, i+1)
			users[name] = &u
			return nil
		}
		return ErrNoToken
	})
	return revoked, err
}

// ByToken authenticates a token's text, and returns its user and the token. It may return
// [ErrNoToken] (also for an expired token) or an error from [User.MayEnter].
func (a *Accounts) ByToken(_ context.Context, text string) (User, Token, error) {
	t, err := a.file.current()
	if err != nil {
		return User{}, Token{}, err
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(text, tokenPrefix), "_")
	u := t.tokens[id]
	if u == nil {
		return User{}, Token{}, ErrNoToken
	}
	for i := range u.Tokens {
		one := &u.Tokens[i]
		if one.ID == id && subtle.ConstantTimeCompare([]byte(one.Hash), []byte(hashToken(text))) == 1 && a.opts.Now().Before(one.Ends) {
			return u.user(), one.of(u), u.user().mayUseTokens()
		}
	}
	return User{}, Token{}, ErrNoToken
}
