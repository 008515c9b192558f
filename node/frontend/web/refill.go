package web

import (
	"bytes"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/web/formfill"
)

// If a form's handler returns an error, the user gets the form back, with the error in it and with
// their input. So no handler has to show its page again itself. Those that want to put a message
// beside a field use [Form].

// formPageField names the page on which the user began to fill in a form. A page that answers a
// form passes it on, because such a page has no address from which it could be loaded again.
const formPageField = "form-page"

// findFormPage returns the path and query of the page that a form comes from, or "" if that is unknown.
func findFormPage(given url.Values, referer string) string {
	if page := given.Get(formPageField); page != "" {
		return page
	}
	u, err := url.Parse(referer)
	if err != nil || referer == "" {
		return ""
	}
	return u.RequestURI()
}

// showInForm responds with the page of the form that was sent. It reports false, and sends nothing,
// if that page no longer has the form.
func (x *Exchange) showInForm(status int, p *problem.Problem) bool {
	from, values := x.formPage, x.PostForm
	if x.Method == http.MethodGet && x.LoggedIn() && x.URL.RawQuery != "" { // such as a search, or a report's dates
		values = x.URL.Query()
		from = findFormPage(values, x.Referer())
	}
	if from == "" {
		return false
	}

	page, err := x.loadPage(from)
	if err != nil {
		x.server.o.Log.Debug("a refused form's page cannot be loaded", x.LogAttr(), "error", err)
		return false
	}
	var message strings.Builder
	if err := x.server.RenderPart(&message, x.Language, "error", "problem", p); err != nil {
		return false
	}

	filled, err := formfill.Fill(page, formfill.Submission{
		Method:  x.Method,
		Action:  x.server.Href(x.URL.Path),
		Values:  values,
		Secret:  x.route.Secret,
		Renewed: HeaderField,
		Message: message.String(),
	})
	if err != nil {
		x.server.o.Log.Debug("a refused form cannot be shown again", x.LogAttr(), "error", err)
		return false
	}
	x.sendPage(status, filled)
	return true
}

// HeaderField is the hidden field with the header of the record that a form will write. It is new each
// time that a page is shown.
const HeaderField = "header"

var errNotAPage = errors.New("it is not a page")

// loadPage returns a page as the user would get it now, after the checks of any other request.
func (x *Exchange) loadPage(address string) ([]byte, error) {
	u, err := url.ParseRequestURI(address)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(strings.TrimPrefix(u.Path, x.server.o.Base), apiBase) { // an event stream would never end
		return nil, errNotAPage
	}

	r := x.Clone(x.Context()) // Everything else stays, because it decides whether the user's session is valid.
	r.Method = http.MethodGet
	r.URL = u
	r.Body = http.NoBody
	r.ContentLength = 0
	r.Form, r.PostForm, r.MultipartForm = nil, nil, nil
	r.Header.Del("Accept-Encoding")

	w := &pageRecorder{header: http.Header{}}
	other := &Exchange{Request: r, Answer: w, From: x.From, Language: x.Language, server: x.server, tls: x.tls}
	other.formPage = address

	if x.received != nil {
		x.received.EndTurn() // The page may need a turn of its own.
	}
	defer func() { other.received.Release() }()
	if err := x.server.serveSafely(other); err != nil {
		return nil, err
	}
	if w.status != http.StatusOK {
		return nil, errNotAPage
	}
	return w.body.Bytes(), nil
}

// pageRecorder stores a page instead of sending it. It rejects downloads, which can have any size.
type pageRecorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *pageRecorder) Header() http.Header    { return r.header }
func (r *pageRecorder) WriteHeader(status int) { r.status = status }

func (r *pageRecorder) Write(p []byte) (int, error) {
	if r.header.Get("Content-Type") != pageType || r.header.Get("Content-Disposition") != "" {
		return 0, errNotAPage
	}
	return r.body.Write(p)
}
