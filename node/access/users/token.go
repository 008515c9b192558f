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

// Token is what a program logs in with as a user, by the API of the pages. It has the user's roles as
// they are at each request.
type Token struct {
	ID       string    `json:"id"`   // names it; it is no secret
	User     string    `json:"user"` // whose it is
	Made     time.Time `json:"made"`
	Ends     time.Time `json:"ends"`
	ReadOnly bool      `json:"read_only,omitempty"`
}

// token is what the file has of a token. Its secret has 130 random bits, so one round of SHA-256
// keeps it.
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
	// tokenPrefix begins the text of tokens, so that those who search for lost secrets know it.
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

// AddToken makes a token for a user, good for some time, and returns its text, which is kept nowhere.
// Tokens that have ended are forgotten. The errors that are the caller's to handle are [ErrNoUser],
// those of [User.MayEnter], and [ErrTooManyTokens].
func (a *Accounts) AddToken(ctx context.Context, name string, life time.Duration, readOnly bool) (t Token, text string, err error) {
	id := rand.Text()[:tokenID]
	text = tokenPrefix + id + "_" + rand.Text()
	now := a.opts.Now().UTC().Truncate(time.Second)
	err = a.change(ctx, name, func(u *account) error {
		if err := u.user().MayEnter(); err != nil {
			return err
		}
		tokens := slices.DeleteFunc(slices.Clone(u.Tokens), func(t token) bool { return !now.Before(t.Ends) })
		if len(tokens) >= MaxTokens {
			return ErrTooManyTokens
		}
		made := token{ID: id, Hash: hashToken(text), Made: now, Ends: now.Add(life), ReadOnly: readOnly}
		u.Tokens = append(tokens, made)
		t = made.of(u)
		return nil
	})
	if err != nil {
		return Token{}, "", err
	}
	return t, text, nil
}

// Tokens returns the tokens of all users, in the order of their names.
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

// RevokeToken makes a token worth nothing, and returns what it was. The error that is the caller's to
// handle is [ErrNoToken].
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

// ByToken returns the user who has a token, and the token. The errors that are the caller's to handle
// are [ErrNoToken], also of one that has ended, and those of [User.MayEnter].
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
			return u.user(), one.of(u), u.user().MayEnter()
		}
	}
	return User{}, Token{}, ErrNoToken
}
