package web

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// reauthField is the form field with the code that reauthenticates a user.
const reauthField = "reauth"

// repeatField is the form field in which the page "reauth" asks for a new password a second time.
// The page cannot send back the password that was typed first, so it asks for it twice.
const repeatField = "reauth-repeat"

// reauthForm is the data of the page "reauth", which sends a form again together with a code.
type reauthForm struct {
	Path     string
	Fields   url.Values
	Problem  *problem.Problem
	Enrolled bool // the user gives a code, and not their password
	Mistyped bool // the two copies of the new password differ
}

// reauthenticate reports whether the user of a session has given a code within reauthLife, or gives
// one with this request. If not, it answers with a page that asks for one.
//
// The login does not count, so a session that was left open or stolen is never enough by itself.
func (x *Exchange) reauthenticate() (ok bool, err error) {
	code := x.PostFormValue(reauthField)
	mistyped := x.PostForm.Has(repeatField) && x.PostForm.Get(repeatField) != x.PostForm.Get("password")
	x.PostForm.Del(reauthField)
	x.PostForm.Del(repeatField)

	form := reauthForm{Path: x.URL.Path, Fields: x.PostForm, Enrolled: x.User.Enrolled, Mistyped: mistyped}
	if mistyped { // checked first, so that the code is not used up
		return false, x.ShowPageAs(http.StatusUnprocessableEntity, "reauth", form)
	}

	if ok, err := x.server.sessions.reauthenticated(x); ok || err != nil {
		return ok, err
	}
	if code != "" {
		switch err := x.VerifyUser(code); {
		case err == nil:
			x.server.o.Log.Info("reauthenticated", "user", x.User.Name, "from", x.From)
			return true, x.server.sessions.markReauthenticated(x)
		case errors.Is(err, users.ErrBadCode), errors.Is(err, users.ErrBadPassword), errors.As(err, new(*users.LimitedError)):
			x.server.o.Log.Warn("reauthentication refused", "user", x.User.Name, "from", x.From, "reason", err)
			form.Problem = explain.Error(err)
		default:
			return false, err
		}
	}
	return false, x.ShowPageAs(http.StatusForbidden, "reauth", form)
}

// VerifyUser checks that the session's user is present. It uses up a TOTP code or, from a user
// without a second factor, checks the password. A one-time login code that was made for the user
// works too, so that somebody who has lost their phone can enrol a new one.
func (x *Exchange) VerifyUser(code string) error {
	if u, ok := x.server.loginCodes.redeem(code); ok && u.Name == x.User.Name && u.Generation == x.User.Generation {
		return nil
	}
	if !x.User.Enrolled && x.Local() {
		_, err := x.server.o.Users.EnterLocally(x.Context(), x.User.Name, code, "", x.From)
		return err
	}
	return x.server.o.Users.VerifyCode(x.Context(), x.User.Name, strings.TrimSpace(code), x.From)
}
