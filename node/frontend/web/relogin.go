package web

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"html"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// A form that is submitted after its session has ended is not refused. The page "relogin" asks for
// the password, and sends the form again together with the password. The node stores nothing
// meanwhile: the text stays in the browser that sent it, and so survives a restart too.

// The fields that a form gets in addition to its own. They come first, so that they can be checked
// before the node reads a large body.
const (
	authorField   = "login-author" // the user to whom the form was shown
	nameField     = "login-name"
	passwordField = "login-password"
	codeField     = "login-code"
)

var loginFields = [...]string{authorField, nameField, passwordField, codeField, formPageField}

// secretLabels maps each secret field to the label under which the page "relogin" asks for it again.
// The page never sends a secret back to the browser.
var secretLabels = map[string]string{
	"password":   "relogin.form-password",
	"passphrase": "relogin.passphrase",
	"new":        "relogin.new",
	"again":      "relogin.again",
	"secret":     "relogin.secret",
	"code":       "relogin.form-code",
	"daily-code": "relogin.form-code",
}

// reloginForm is the data of the page "relogin".
type reloginForm struct {
	loginForm
	Path      string
	Author    string
	Problem   *problem.Problem
	Multipart bool
	Fields    url.Values
	Secrets   []secretField
	Files     []chosenFile // a page cannot send them again by itself
}

type secretField struct{ Name, Label string }

type chosenFile struct{ Field, Name string }

// errOtherUser is returned if the login was good, but not that of the form's author.
var errOtherUser = errors.New("another user has logged in")

// formTag matches the start tag of a form. Users' text cannot match, because templates escape its angle
// brackets.
var formTag = regexp.MustCompile(`<form\s[^>]*>`)

// addFormFields adds the current user's name and [formPageField] to each form of a page. Doing it here
// covers every template, and needs neither scripts nor a cookie, which a later login would replace.
func (x *Exchange) addFormFields(page []byte) []byte {
	author, from := hiddenField(authorField, x.User.Name), hiddenField(formPageField, x.formPage)
	if author == "" && from == "" {
		return page
	}
	return formTag.ReplaceAllFunc(page, func(tag []byte) []byte {
		if bytes.Contains(tag, []byte(` method="post"`)) {
			return []byte(string(tag) + author + from)
		}
		return []byte(string(tag) + from)
	})
}

// hiddenField returns the HTML of a hidden field, or "" if it has no value.
func hiddenField(name, value string) string {
	if value == "" {
		return ""
	}
	return `<input type="hidden" name="` + name + `" value="` + html.EscapeString(value) + `">`
}

// isForm reports whether the request submits a page's form that needs a login.
func (x *Exchange) isForm() bool {
	return x.Method == http.MethodPost && x.server.sessions != nil && !x.route.Open && !x.isAPI()
}

// ensureAuthor reports whether a form's author is logged in, or logs in with this request. If not,
// ensureAuthor has answered with a page, or returns an error. A form whose author is unknown is never
// carried over a login, because anybody could then claim it.
func (x *Exchange) ensureAuthor() (ok bool, err error) {
	loggedIn, err := x.authenticate()
	if err != nil {
		return false, err
	}
	if x.URL.Path == "/logout" { // there is nothing to keep
		if loggedIn {
			return true, nil
		}
		return false, x.showLoginForm(http.StatusUnauthorized, loginForm{})
	}

	given := x.peekFields()
	x.formPage = findFormPage(given, x.Referer())
	author := given.Get(authorField)
	if loggedIn && (author == "" || author == x.User.Name) {
		return true, nil
	}

	form := reloginForm{Path: x.URL.RequestURI(), Author: cmp.Or(author, x.lastUser())}
	if form.Author == "" {
		return false, errLoginNeeded
	}
	form.Name = cmp.Or(given.Get(nameField), form.Author)
	if !given.Has(passwordField) {
		return false, x.showRelogin(form)
	}
	switch err := x.logInAgain(form.Author, given); {
	case err == nil:
		return true, nil
	case errors.Is(err, errOtherUser):
		return false, x.Redirect("/")
	case isLoginRefusal(err):
		form.Refused = true
	default: // such as too many attempts; the form's text must survive these errors too
		form.Problem = explain.Error(err)
	}
	return false, x.showRelogin(form)
}

// logInAgain starts a session, by the same checks as the login page.
func (x *Exchange) logInAgain(author string, given url.Values) error {
	u, err := x.checkLogin(given.Get(nameField), given.Get(passwordField), given.Get(codeField))
	if err == nil {
		err = x.startSession(u)
	}
	if err == nil && u.Name != author {
		return errOtherUser
	}
	return err
}

// peekFields returns the fields at the start of the body, and leaves the body unread. The last field
// may be cut off.
func (x *Exchange) peekFields() url.Values {
	body := bufio.NewReaderSize(x.Body, maxLoginFields)
	head, _ := body.Peek(maxLoginFields) // a shorter body is fine, and a broken one fails later
	x.Body = struct {
		io.Reader
		io.Closer
	}{body, x.Body}

	var start reloginForm
	_ = start.read(x.Header.Get("Content-Type"), bytes.NewReader(head), maxLoginFields) // it ends in mid-field
	return start.Fields
}

// dropLoginFields removes the login from a parsed form, so that no handler can store or show it.
func (x *Exchange) dropLoginFields() {
	for _, name := range loginFields {
		x.Form.Del(name)
		x.PostForm.Del(name)
		if x.MultipartForm != nil {
			delete(x.MultipartForm.Value, name)
		}
	}
}

// showRelogin reads the request's form, and answers with the page that carries it.
func (x *Exchange) showRelogin(form reloginForm) error {
	limit := cmp.Or(x.route.MaxBody, maxBody)

	// Anybody can send such a form without a login, so only a few large forms are in memory at once.
	// They stay outside the node's budget, or strangers could fill it and have every user's large
	// requests refused.
	if limit > maxBody {
		select {
		case x.server.sessions.carrying <- struct{}{}:
			defer func() { <-x.server.sessions.carrying }()
		case <-x.Context().Done():
			return errMalformed
		}
	}

	body := http.MaxBytesReader(x.Answer, x.Body, limit)
	if err := form.read(x.Header.Get("Content-Type"), body, min(limit, maxCarried)); err != nil {
		return errLoginNeeded
	}
	form.withholdSecrets(x.route.Secret)
	if err := x.describeLogin(&form.loginForm); err != nil {
		return err
	}

	x.User = users.User{} // the page has no menu, even if somebody else is logged in
	x.Answer.Header().Set("WWW-Authenticate", "Bearer")
	return x.ShowPageAs(http.StatusUnauthorized, "relogin", form)
}

// read adds the fields of a body, which may have up to limit bytes in all. Of files it keeps only the names.
func (f *reloginForm) read(contentType string, body io.Reader, limit int64) error {
	f.Fields = url.Values{}
	tooLarge := &http.MaxBytesError{Limit: limit}
	mediaType, parameters, _ := mime.ParseMediaType(contentType) // an invalid type is not multipart
	if f.Multipart = mediaType == "multipart/form-data"; !f.Multipart {
		raw, err := io.ReadAll(io.LimitReader(body, limit+1))
		if int64(len(raw)) > limit {
			return tooLarge
		}
		var malformed error
		f.Fields, malformed = url.ParseQuery(string(raw))
		return errors.Join(err, malformed)
	}

	parts := multipart.NewReader(body, parameters["boundary"])
	for range maxCarriedParts {
		part, err := parts.NextPart()
		if err == io.EOF { // a wrapped one means that the body was cut off
			return nil
		}
		if err != nil {
			return err
		}

		var value []byte
		if part.FileName() != "" {
			f.Files = append(f.Files, chosenFile{part.FormName(), part.FileName()})
		} else if value, err = io.ReadAll(io.LimitReader(part, limit+1)); err != nil {
			return err
		} else if !strings.Contains(part.Header.Get("Content-Disposition"), "filename=") { // a file field left empty
			f.Fields.Add(part.FormName(), string(value))
		}
		if limit -= int64(len(part.FormName()) + len(part.FileName()) + len(value)); limit < 0 {
			break
		}
	}
	return tooLarge
}

// withholdSecrets removes passwords from the fields that the page carries, and lists those to ask for.
// more is [Route.Secret].
func (f *reloginForm) withholdSecrets(more string) {
	for _, name := range append(loginFields[:], reauthField, repeatField) { // the page "reauth" asks for its own
		f.Fields.Del(name)
	}

	withhold := func(name string) {
		if f.Fields.Get(name) != "" {
			f.Secrets = append(f.Secrets, secretField{name, secretLabels[name]})
		}
		f.Fields.Del(name)
	}
	for _, name := range []string{more, "password", "passphrase", "new"} {
		withhold(name)
	}
	if len(f.Secrets) > 0 { // otherwise the field "again" does not repeat a secret
		withhold("again")
	}
}
