package web

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/alexedwards/scs/v2"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
)

// sessions holds the users who are logged in. It is in memory, so a restart logs everybody out. The cookie has a token
// of 32 random bytes, and only its hash is stored here.
type sessions struct {
	users *users.Accounts
	store *sessionStore
	// Cookies over TLS have another name and are marked as secure.
	plain, tls *scs.SessionManager
	entering   sync.Mutex    // held while a session starts, so that the limit holds
	carrying   chan struct{} // limits the large forms that are read without a login
}

// The keys of a session's values.
const (
	keyUser       = "user"
	keyGeneration = "generation" // the account's generation at login
	keyBegun      = "begun"      // Unix time
	keyFrom       = "from"       // address
	keyReauth     = "reauth"     // Unix time of the last reauthentication
)

// cookieName returns the name of the session cookie. Browsers send cookies to all ports of a machine, so each node needs
// its own name.
func cookieName(own ledger.Origin) string {
	text := own.String()
	return "pyvnode-" + text[max(0, len(text)-16):]
}

func newSessions(accounts *users.Accounts, cookie string) *sessions {
	s := &sessions{users: accounts, store: &sessionStore{items: map[string]storedSession{}}}
	s.carrying = make(chan struct{}, maxCarrying)
	manager := func(tls bool) *scs.SessionManager {
		m := &scs.SessionManager{ // scs.New would leave a goroutine behind
			Store: s.store, Codec: scs.GobCodec{}, IdleTimeout: sessionIdle, Lifetime: sessionLife,
			Cookie: scs.SessionCookie{Name: cookie, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode},
		}
		if tls {
			m.Cookie.Name, m.Cookie.Secure = "__Host-"+cookie, true
		}
		return m
	}
	s.plain, s.tls = manager(false), manager(true)
	return s
}

func (s *sessions) manager(x *Exchange) *scs.SessionManager {
	if x.tls {
		return s.tls
	}
	return s.plain
}

// load returns the session of a request. It is empty if there is none.
func (s *sessions) load(x *Exchange) (*scs.SessionManager, context.Context, error) {
	m := s.manager(x)
	token := ""
	if c, err := x.Cookie(m.Cookie.Name); err == nil {
		token = c.Value
	}
	ctx, err := m.Load(x.Context(), token)
	return m, ctx, err
}

// user returns the user of a request and the ID of the session. If the account has changed since the login, the session
// ends.
func (s *sessions) user(x *Exchange) (u users.User, id string, err error) {
	m, ctx, err := s.load(x)
	if err != nil || m.GetString(ctx, keyUser) == "" {
		return u, "", err
	}
	u, err = s.users.User(ctx, m.GetString(ctx, keyUser))
	switch {
	case errors.Is(err, users.ErrNoUser), err == nil && (u.Generation != m.Get(ctx, keyGeneration) || mayEnter(u, x.Local()) != nil):
		return users.User{}, "", m.Destroy(ctx)
	case err != nil:
		return users.User{}, "", err
	}
	id = sessionIDOf(m.Token(ctx))
	if !x.route.Quiet {
		s.store.extend(id, m.Deadline(ctx))
	}
	return u, id, nil
}

// start logs a user in with a new token. If they have too many sessions, the oldest ends.
func (s *sessions) start(x *Exchange, u users.User) error {
	s.entering.Lock()
	defer s.entering.Unlock()
	m, ctx, err := s.load(x)
	if err == nil {
		err = m.RenewToken(ctx) // against session fixation
	}
	if err != nil {
		return err
	}
	if err := s.endOldest(u.Name); err != nil {
		return err
	}
	m.Put(ctx, keyUser, u.Name)
	m.Put(ctx, keyGeneration, u.Generation)
	m.Put(ctx, keyBegun, time.Now().UnixNano())
	m.Put(ctx, keyFrom, x.From.String())
	token, expiry, err := m.Commit(ctx)
	if err != nil {
		return err
	}
	x.setCookie(ctx, m, token, expiry)
	http.SetCookie(x.Answer, &http.Cookie{
		Name:     m.Cookie.Name + lastUserSuffix,
		Value:    url.QueryEscape(u.Name),
		Path:     m.Cookie.Path,
		HttpOnly: true,
		Secure:   m.Cookie.Secure,
		SameSite: m.Cookie.SameSite,
	})
	x.Header.Set("Cookie", m.Cookie.Name+"="+token) // the request may go on as this user
	return nil
}

// lastUserSuffix ends the name of the cookie that says who last logged in with a browser. It outlives the
// session, and proves nothing: it only says who sent a request that does not name its author.
const lastUserSuffix = "-user"

// lastUser returns the name of the user who last logged in with this browser, or "". See
// [lastUserSuffix].
func (x *Exchange) lastUser() string {
	cookie, err := x.Cookie(x.server.sessions.manager(x).Cookie.Name + lastUserSuffix)
	if err != nil {
		return ""
	}
	name, _ := url.QueryUnescape(cookie.Value) // a damaged cookie gives ""
	return name
}

// keep lets a session continue after its own user changed the account. All other sessions of that user end.
func (s *sessions) keep(x *Exchange, u users.User) error {
	m, ctx, err := s.load(x)
	if err != nil {
		return err
	}
	m.Put(ctx, keyGeneration, u.Generation)
	_, _, err = m.Commit(ctx)
	return err
}

// reauthenticated reports whether the user of a session has reauthenticated within reauthLife.
func (s *sessions) reauthenticated(x *Exchange) (bool, error) {
	m, ctx, err := s.load(x)
	if err != nil {
		return false, err
	}
	age := time.Since(time.Unix(m.GetInt64(ctx, keyReauth), 0))
	return 0 <= age && age < reauthLife, nil
}

// markReauthenticated records a reauthentication. The session gets a new token, so that a copy of
// the old cookie gains nothing.
func (s *sessions) markReauthenticated(x *Exchange) error {
	m, ctx, err := s.load(x)
	if err != nil {
		return err
	}
	deadline := m.Deadline(ctx)
	if err := m.RenewToken(ctx); err != nil {
		return err
	}
	m.SetDeadline(ctx, deadline)
	m.Put(ctx, keyReauth, time.Now().Unix())
	token, expiry, err := m.Commit(ctx)
	if err != nil {
		return err
	}
	x.setCookie(ctx, m, token, expiry)
	x.Header.Set("Cookie", m.Cookie.Name+"="+token) // the handler may load the session again
	x.SessionID = sessionIDOf(token)
	return nil
}

// end ends the session of a request.
func (s *sessions) end(x *Exchange) error {
	m, ctx, err := s.load(x)
	if err != nil {
		return err
	}
	x.setCookie(ctx, m, "", time.Time{})
	return m.Destroy(ctx)
}

func (x *Exchange) setCookie(ctx context.Context, m *scs.SessionManager, token string, expiry time.Time) {
	m.WriteSessionCookie(ctx, x.Answer, token, expiry)
	x.Answer.Header().Set("Cache-Control", "no-store")
}

// Session is an active login.
type Session struct {
	ID    string // an identifier, not the secret token
	User  string
	Begun time.Time
	From  string
}

// list returns the active sessions, oldest first.
func (s *sessions) list() ([]Session, error) {
	var all []Session
	err := s.store.each(func(id string, data []byte) error {
		_, values, err := s.plain.Codec.Decode(data)
		if err != nil {
			return err
		}
		user, _ := values[keyUser].(string)
		begun, _ := values[keyBegun].(int64)
		from, _ := values[keyFrom].(string)
		all = append(all, Session{ID: id, User: user, Begun: time.Unix(0, begun), From: from})
		return nil
	})
	slices.SortFunc(all, func(a, b Session) int { return a.Begun.Compare(b.Begun) })
	return all, err
}

// endOldest makes room for a new session of a user.
func (s *sessions) endOldest(name string) error {
	all, err := s.list()
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(one Session) bool { return one.User != name })
	for len(all) >= maxSessions {
		s.store.end(all[0].ID)
		all = all[1:]
	}
	return nil
}

// sessionIDOf returns the ID of a session: the hash of its token, which does not reveal the token.
func sessionIDOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:16])
}

// sessionStore keeps sessions in memory, by their IDs. It implements [scs.Store].
type sessionStore struct {
	mu    sync.Mutex
	items map[string]storedSession
}

type storedSession struct {
	data   []byte
	expiry time.Time
}

// Find implements [scs.Store].
func (s *sessionStore) Find(token string) ([]byte, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	one, ok := s.items[sessionIDOf(token)]
	return one.data, ok && time.Now().Before(one.expiry), nil
}

// Commit implements [scs.Store]. Only logged-in users have sessions, so the map stays small.
func (s *sessionStore) Commit(token string, data []byte, expiry time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.items[sessionIDOf(token)] = storedSession{data, expiry}
	return nil
}

// Delete implements [scs.Store].
func (s *sessionStore) Delete(token string) error {
	s.end(sessionIDOf(token))
	return nil
}

// extend renews the idle time of a session, if it still exists.
func (s *sessionStore) extend(id string, deadline time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if one, ok := s.items[id]; ok {
		one.expiry = time.Now().Add(sessionIdle)
		if deadline.Before(one.expiry) {
			one.expiry = deadline
		}
		s.items[id] = one
	}
}

// end ends the session of an ID.
func (s *sessionStore) end(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.items, id)
}

// each forgets sessions that have expired, and calls do with the others.
func (s *sessionStore) each(do func(id string, data []byte) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, one := range s.items {
		if !time.Now().Before(one.expiry) {
			delete(s.items, id)
		} else if err := do(id, one.data); err != nil {
			return err
		}
	}
	return nil
}

// Sessions returns the active sessions, oldest first.
func (s *Server) Sessions() ([]Session, error) { return s.sessions.list() }

// EndSession ends a session, by its ID.
func (s *Server) EndSession(id string) { s.sessions.store.end(id) }

// KeepSession keeps the user logged in after they change their own account. Their other sessions
// end.
func (x *Exchange) KeepSession(u users.User) error { return x.server.sessions.keep(x, u) }
