package web

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"golang.org/x/text/language"

	"pyvnode/node/access/users"
	"pyvnode/node/problem"
)

// Route is a page, a file or a request of the API that a site answers.
type Route struct {
	// Pattern is a method and a path, as [http.ServeMux] takes them: "GET /records/{place}". The path
	// below a proxy is not in it.
	Pattern string
	// Needs are roles of which a user must have one; 0 lets in everybody who is logged in.
	Needs users.Roles
	// Open lets in everybody.
	Open bool
	// Quiet requests are made by pages themselves: they do not keep a session alive.
	Quiet bool
	// Localized pages are in all languages of the site: the path begins with the language, and a browser that
	// asks without one is sent there.
	Localized bool
	// Spoken returns the language of what a localized page is about, for browsers that want none of the site's;
	// nil if it has none.
	Spoken func(*Exchange) language.Tag
	// Shared answers are the same for everybody, and made once in two seconds.
	Shared bool
	// Query are the names of the parameters that a request of the API may have, with spaces between.
	Query string
	// MaxBody is how many bytes a request's body may have; 0 means 64 KiB.
	MaxBody int64
	// Streamed routes take a file too large for memory. Their handler calls [Exchange.ReceiveFile].
	Streamed bool
	// Reauth forms need a recent code besides the session.
	Reauth bool
	// Camera lets the page scan.
	Camera bool
	Handle func(*Exchange) error
}

// Exchange is a request and its answer. A handler answers with one of the methods Show…, Send… and Redirect, or
// returns an error, which becomes a page or JSON that says what went wrong.
type Exchange struct {
	*http.Request
	Answer   http.ResponseWriter
	From     netip.Addr // the client's address, also behind a trusted proxy
	Language string
	User     users.User // zero if nobody is logged in
	// SessionID names the session, or the token, that the user came with. It is no secret.
	SessionID string

	server *Server
	route  *Route
	tls    bool // the browser came by TLS, to here or to a trusted proxy
}

// LoggedIn reports whether somebody is logged in.
func (x *Exchange) LoggedIn() bool { return x.User.Name != "" }

// HasRole reports whether the user has one of some roles.
func (x *Exchange) HasRole(roles users.Roles) bool { return x.User.Roles()&roles != 0 }

// ShowPage answers with a page: templates/NAME.html, for some data.
func (x *Exchange) ShowPage(name string, data any) error {
	return x.ShowPageAs(http.StatusOK, name, data)
}

// ShowPageAs answers with a page and another status than 200.
func (x *Exchange) ShowPageAs(status int, name string, data any) error {
	var out bytes.Buffer
	if err := x.server.templates[x.Language].render(&out, name, layoutName, x.layout(name, data)); err != nil {
		return err
	}
	h := x.Answer.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Language", x.Language)
	x.Answer.WriteHeader(status)
	_, _ = x.Answer.Write(out.Bytes()) // the client may be gone
	return nil
}

// SendJSON answers with a value.
func (x *Exchange) SendJSON(value any) error { return x.SendJSONAs(http.StatusOK, value) }

// SendJSONAs answers with a value and another status than 200.
func (x *Exchange) SendJSONAs(status int, value any) error {
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	x.Answer.Header().Set("Content-Type", "application/json")
	x.Answer.WriteHeader(status)
	_, _ = x.Answer.Write(append(raw, '\n'))
	return nil
}

// Redirect sends the browser to another page: after a form was handled, so that reloading does not send it
// again.
func (x *Exchange) Redirect(path string) error {
	x.Answer.Header().Set("Location", x.server.Href(path))
	x.Answer.WriteHeader(http.StatusSeeOther)
	return nil
}

// SendFile answers with a file to be saved. What others wrote is sent in no other way, so that no browser
// shows it.
func (x *Exchange) SendFile(name, mediaType string, content []byte) error {
	x.SetFileHeaders(name, mediaType)
	_, _ = x.Answer.Write(content) // the client may be gone
	return nil
}

// SetFileHeaders makes the answer a file to be saved.
func (x *Exchange) SetFileHeaders(name, mediaType string) {
	h := x.Answer.Header()
	h.Set("Content-Type", mediaType)
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
}

// LongAnswer returns the answer for a file of any size: its time is up only when the client stops reading.
func (x *Exchange) LongAnswer() http.ResponseWriter {
	return longAnswer{x.Answer, http.NewResponseController(x.Answer)}
}

type longAnswer struct {
	http.ResponseWriter
	rc *http.ResponseController
}

func (a longAnswer) Write(part []byte) (int, error) {
	if err := a.rc.SetWriteDeadline(time.Now().Add(readerTimeout)); err != nil {
		return 0, err
	}
	return a.ResponseWriter.Write(part)
}

// AllowMoreTime gives a request more time for its answer: the first count of a large ledger takes some.
func (x *Exchange) AllowMoreTime() {
	_ = http.NewResponseController(x.Answer).SetWriteDeadline(time.Now().Add(countTimeout)) // it stays as it was
}

// BadRequest says what is wrong with a request, and what to do about it.
func BadRequest(hint, format string, args ...any) error {
	return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: fmt.Sprintf(format, args...), Hint: hint}
}

// ReadJSON reads the JSON object that a request brings.
func (x *Exchange) ReadJSON(into any) error {
	dec := json.NewDecoder(x.Body)
	dec.DisallowUnknownFields()
	err := dec.Decode(into)
	if err == nil && dec.More() {
		err = BadRequest("", "there is more than one JSON object")
	}
	if err != nil && !errors.As(err, new(*http.MaxBytesError)) {
		return BadRequest("see /api/v1/openapi.json", "the body is not what is wanted here: %v", err)
	}
	return err
}

// Paging is which rows of a list are asked for: those after a row with which the page before ended
// (?after=…), and how many (&rows=…).
type Paging struct {
	After string
	Rows  int
}

// ReadPaging reads which rows are asked for. After is whatever the list before gave as next: check it.
func (x *Exchange) ReadPaging() (Paging, error) {
	q := x.URL.Query()
	p := Paging{After: q.Get("after"), Rows: DefaultRows}
	if text := q.Get("rows"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > MaxRows {
			return p, BadRequest("", "rows is not a number from 1 to %d", MaxRows)
		}
		p.Rows = n
	}
	return p, nil
}

// Rows are some rows of a list. Next is what to ask for to get those after them, empty at the end.
type Rows[T any] struct {
	Rows []T    `json:"rows"`
	Next string `json:"next,omitempty"`
}

// SendRows answers with a whole list that is short.
func (x *Exchange) SendRows(all any) error { return x.SendJSON(map[string]any{"rows": all}) }

// untilStop returns a context that also ends when the node stops, for answers that go on.
func (x *Exchange) untilStop() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(x.Context())
	unlink := context.AfterFunc(x.server.stopping, cancel)
	return ctx, func() {
		unlink()
		cancel()
	}
}
