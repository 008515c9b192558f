package webtest

import (
	"bytes"
	"cmp"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"pyvnode/node/nodetest"
)

// Form is a form of a page, as a browser would send it with its first button.
type Form struct {
	Method, Action string
	Values         url.Values
	// Typed names the fields into which a user types, without Secrets.
	Typed   []string
	Secrets []string
	Files   []string

	page      string // the address of its page
	multipart bool
	hasButton bool
}

// Forms returns all forms of a page.
func (a Answer) Forms(t testing.TB) (all []*Form) {
	t.Helper()
	doc, err := html.Parse(strings.NewReader(a.Text))
	nodetest.Must(t, err)
	for n := range doc.Descendants() {
		if n.Type != html.ElementNode || n.Data != "form" {
			continue
		}
		attributes := attributesOf(n)
		f := &Form{
			Method:    strings.ToUpper(cmp.Or(attributes["method"], "get")),
			Action:    cmp.Or(attributes["action"], a.Request.URL.RequestURI()),
			Values:    url.Values{},
			page:      a.Request.URL.String(),
			multipart: attributes["enctype"] == "multipart/form-data",
		}
		f.Action, _, _ = strings.Cut(f.Action, "#")
		for control := range n.Descendants() {
			if control.Type == html.ElementNode {
				f.add(control)
			}
		}
		all = append(all, f)
	}
	return all
}

func attributesOf(n *html.Node) map[string]string {
	all := map[string]string{}
	for _, a := range n.Attr {
		all[a.Key] = a.Val
	}
	return all
}

// add notes what a browser sends for an element of the form.
func (f *Form) add(n *html.Node) {
	attributes := attributesOf(n)
	has := func(key string) bool {
		_, ok := attributes[key]
		return ok
	}
	name, kind, value := attributes["name"], attributes["type"], attributes["value"]
	if n.Data == "button" {
		if f.hasButton || kind == "button" || has("form") {
			return
		}
		f.hasButton = true
	}

	switch {
	case name == "", has("disabled"):
		return
	case kind == "file":
		f.Files = append(f.Files, name)
		return
	case kind == "checkbox", kind == "radio":
		if !has("checked") {
			return
		}
		value = cmp.Or(value, "on")
	case n.Data == "select":
		value = selectedValue(n)
	case n.Data == "button", kind == "hidden", has("readonly"):
	case kind == "password", name == "code", attributes["autocomplete"] == "one-time-code":
		f.Secrets = append(f.Secrets, name)
	default:
		f.Typed = append(f.Typed, name)
	}
	if n.Data == "textarea" && n.FirstChild != nil {
		value = n.FirstChild.Data
	}
	f.Values.Add(name, value)
}

// selectedValue returns the value of a list's selected option, or else of its first.
func selectedValue(list *html.Node) (value string) {
	isFirst := true
	for option := range list.Descendants() {
		if option.Data != "option" {
			continue
		}
		attributes := attributesOf(option)
		if _, selected := attributes["selected"]; selected || isFirst {
			own, hasValue := attributes["value"]
			if !hasValue && option.FirstChild != nil {
				own = option.FirstChild.Data
			}
			value = own
		}
		isFirst = false
	}
	return value
}

// TakesInput reports whether the user can type into the form, or choose a file.
func (f *Form) TakesInput() bool { return len(f.Typed)+len(f.Secrets)+len(f.Files) > 0 }

// Type replaces the text of every field with a name.
func (f *Form) Type(name, text string) {
	f.Values[name] = slices.Repeat([]string{text}, max(1, len(f.Values[name])))
}

// Submit sends a form from its page. Each of its file fields gets the given content, unless that is empty.
func (s *Site) Submit(c *http.Client, f *Form, file string) Answer {
	s.T.Helper()
	address, contentType := f.Action, "application/x-www-form-urlencoded"
	var body io.Reader
	switch {
	case f.Method == http.MethodGet:
		path, _, _ := strings.Cut(f.Action, "?")
		address = path + "?" + f.Values.Encode()
	case f.multipart:
		body, contentType = f.multipartBody(s.T, file)
	default:
		body = strings.NewReader(f.Values.Encode())
	}

	r, err := http.NewRequestWithContext(s.T.Context(), f.Method, s.URL+address, body)
	nodetest.Must(s.T, err)
	r.Header.Set("Content-Type", contentType)
	r.Header.Set("Referer", f.page)
	return s.Do(c, r)
}

func (f *Form) multipartBody(t testing.TB, file string) (_ io.Reader, contentType string) {
	t.Helper()
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for name, values := range f.Values {
		for _, value := range values {
			nodetest.Must(t, w.WriteField(name, value))
		}
	}
	for _, name := range f.Files {
		if file == "" {
			break
		}
		part, err := w.CreateFormFile(name, "chosen.csv")
		nodetest.Must(t, err)
		_, err = io.WriteString(part, file)
		nodetest.Must(t, err)
	}
	nodetest.Must(t, w.Close())
	return &body, w.FormDataContentType()
}
