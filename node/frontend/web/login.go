package web

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
)

// LoginRoutes are the pages on which users log in.
func LoginRoutes() []Route {
	return []Route{
		{Pattern: "GET /login", Open: true, Audience: Anybody, Handle: (*Exchange).showLogin},
		{Pattern: "POST /login", Open: true, Audience: Anybody, Handle: (*Exchange).logIn},
		{Pattern: "GET /login/code", Open: true, Audience: Anybody, Handle: (*Exchange).showCodeLogin},
		{Pattern: "POST /login/code", Open: true, Audience: Anybody, Handle: (*Exchange).logInByCode},
		{Pattern: "POST /logout", Audience: Anybody, Handle: (*Exchange).logOut},
	}
}

// loginForm is what the two login pages show.
type loginForm struct {
	// Name is the user name as it was typed.
	Name    string
	Next    string
	Refused bool
	Local   bool // users without a second factor can log in
	NoCode  bool // nobody needs the field for a code
}

// nextQuery returns the query that leads back to the requested page after the login.
func nextQuery(u *url.URL) string {
	if u.Path == "/" && u.RawQuery == "" {
		return ""
	}
	return "?next=" + url.QueryEscape(u.RequestURI())
}

// PageAfterLogin returns where to go after the login. It is always on this site, whatever the link says.
func (x *Exchange) PageAfterLogin() string {
	u, err := url.Parse(x.FormValue("next"))
	if err != nil || u.Scheme != "" || u.Host != "" || !strings.HasPrefix(u.Path, "/") || path.Clean(u.Path) != u.Path || strings.Contains(u.Path, `\`) {
		return "/"
	}
	return (&url.URL{Path: u.Path, RawQuery: u.RawQuery}).String()
}

func (x *Exchange) showLogin() error {
	if x.LoggedIn() {
		return x.Redirect(x.PageAfterLogin())
	}
	return x.showLoginForm(http.StatusOK, loginForm{})
}

func (x *Exchange) showLoginForm(status int, form loginForm) error {
	form.Next = x.PageAfterLogin()
	if err := x.describeLogin(&form); err != nil {
		return err
	}
	return x.ShowPageAs(status, "login", form)
}

// describeLogin sets whether the form asks for a second factor.
func (x *Exchange) describeLogin(form *loginForm) error {
	if form.Local = x.Local(); !form.Local {
		return nil
	}
	all, err := x.server.o.Users.Users(x.Context())
	form.NoCode = !slices.ContainsFunc(all, func(u users.User) bool { return u.Enrolled })
	return err
}

func (x *Exchange) logIn() error {
	if err := x.ParseForm(); err != nil {
		return err
	}
	name := x.PostFormValue("name")
	u, err := x.checkLogin(name, x.PostFormValue("password"), x.PostFormValue("code"))
	if isLoginRefusal(err) { // do not tell strangers why
		return x.showLoginForm(http.StatusForbidden, loginForm{Name: name, Refused: true})
	}
	if err != nil {
		return err
	}
	return x.enterAs(u)
}

// checkLogin returns the user with a name, password and TOTP code.
func (x *Exchange) checkLogin(name, password, code string) (users.User, error) {
	enter := x.server.o.Users.Enter
	if x.Local() {
		enter = x.server.o.Users.EnterLocally
	}
	u, err := enter(x.Context(), name, password, code, x.From)
	if isLoginRefusal(err) {
		x.server.o.Log.Warn("login refused", "from", x.From, "reason", err)
	}
	return u, err
}

// isLoginRefusal reports whether an error is a rejected login rather than a failure of the node.
func isLoginRefusal(err error) bool {
	for _, why := range []error{
		users.ErrNoUser, users.ErrBadPassword, users.ErrDisabled, users.ErrAddress, users.ErrBadCode, users.ErrNotEnrolled,
		users.ErrNoSecondFactor, users.ErrImportedPassword, users.ErrShortPassword, users.ErrProgram,
	} {
		if errors.Is(err, why) {
			return true
		}
	}
	return false
}

func (x *Exchange) startSession(u users.User) error {
	if err := x.server.sessions.start(x, u); err != nil {
		return err
	}
	x.server.o.Log.Info("login", "user", u.Name, "from", x.From)
	return nil
}

// enterAs starts a session, and goes on to the page that the user wanted. A query can hold text that
// was typed in a form, so a page with a query is opened only if the browser's user has not changed.
func (x *Exchange) enterAs(u users.User) error {
	next := x.PageAfterLogin()
	if last := x.lastUser(); last != "" && last != u.Name && strings.Contains(next, "?") {
		next = "/"
	}
	if err := x.startSession(u); err != nil {
		return err
	}
	return x.Redirect(next)
}

func (x *Exchange) logOut() error {
	if err := x.server.sessions.end(x); err != nil {
		return err
	}
	x.server.o.Log.Info("logout", "user", x.User.Name, "from", x.From)
	return x.Redirect("/login")
}

func (x *Exchange) showCodeLogin() error {
	return x.ShowPage("code", loginForm{Next: x.PageAfterLogin()})
}

func (x *Exchange) logInByCode() error {
	if err := x.ParseForm(); err != nil {
		return err
	}
	u, ok := x.server.loginCodes.redeem(x.PostFormValue("code"))
	if !ok {
		x.server.o.Log.Warn("login refused", "from", x.From, "reason", "no such one-time code")
		return x.ShowPageAs(http.StatusForbidden, "code", loginForm{Next: x.PageAfterLogin(), Refused: true})
	}
	now, err := x.server.o.Users.User(x.Context(), u.Name)
	if err != nil {
		return err
	}
	if now.Generation != u.Generation || mayEnter(now, x.Local()) != nil {
		return x.ShowPageAs(http.StatusForbidden, "code", loginForm{Next: x.PageAfterLogin(), Refused: true})
	}
	return x.enterAs(now)
}

// loginCodes holds the one-time codes that the operator issues to users. Each has 60 random bits
// and expires after a few minutes, so it cannot be guessed.
type loginCodes struct {
	mu   sync.Mutex
	open map[[sha256.Size]byte]loginCode
}

type loginCode struct {
	user users.User
	ends time.Time
}

func newLoginCodes() *loginCodes { return &loginCodes{open: map[[sha256.Size]byte]loginCode{}} }

// codeLength is how many characters a code has, of 5 bits each.
const codeLength = 12

// hashLoginCode returns the form in which a code is stored. Case, spaces and hyphens do not matter.
func hashLoginCode(code string) [sha256.Size]byte {
	return sha256.Sum256([]byte(strings.ToUpper(strings.NewReplacer("-", "", " ", "").Replace(code))))
}

// create returns a new code for a user.
func (c *loginCodes) create(u users.User) (code string, ends time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	for h, one := range c.open {
		if !now.Before(one.ends) || one.user.Name == u.Name { // only the newest is valid
			delete(c.open, h)
		}
	}
	if len(c.open) >= maxCodes {
		return "", ends, users.ErrBusy
	}
	code, ends = rand.Text()[:codeLength], now.Add(codeLife)
	c.open[hashLoginCode(code)] = loginCode{u, ends}
	return groupCode(code), ends, nil
}

// groupCode inserts hyphens for readability.
func groupCode(code string) string { return code[:4] + "-" + code[4:8] + "-" + code[8:] }

// redeem consumes a code and returns its user.
func (c *loginCodes) redeem(code string) (users.User, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := hashLoginCode(code)
	one, ok := c.open[h]
	delete(c.open, h)
	return one.user, ok && time.Now().Before(one.ends)
}

// LoginCode makes a one-time code for a user, and replaces an earlier one. Callers handle the errors
// [users.ErrNoUser], [users.ErrBusy] and those of [users.User.MayEnter].
func (s *Server) LoginCode(ctx context.Context, name string) (*health.WebLogin, error) {
	u, err := s.o.Users.User(ctx, name)
	if err == nil {
		err = mayEnter(u, !s.exposed())
	}
	if err != nil {
		return nil, err
	}
	code, ends, err := s.loginCodes.create(u)
	if err != nil {
		return nil, err
	}
	return &health.WebLogin{User: u.Name, Code: code, Link: s.URL() + "/login/code#" + code, Ends: ends.UTC().Truncate(time.Second)}, nil
}
