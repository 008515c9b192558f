// Package formfill puts the values of a refused form back into its page, together with a message.
//
// This package is internal to pyvnode, and can change with every release.
package formfill

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Submission is a form that was sent and refused.
type Submission struct {
	Method string     // GET or POST
	Action string     // the path to which it was sent
	Values url.Values // nil if its body could not be read
	// Secret names a field that is never sent back. Passwords and one-time codes never are either.
	Secret string
	// Renewed names a hidden field that differs each time that the page is shown. The other hidden
	// fields tell forms with the same action apart.
	Renewed string
	Message string // HTML for the top of the form
}

// ErrNoForm says that a page does not have exactly one form that fits a submission.
var ErrNoForm = errors.New("the page does not have the form")

// Fill returns a page in which the submitted form is visible, and has the user's input and the message.
func Fill(page []byte, s Submission) ([]byte, error) {
	doc, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return nil, fmt.Errorf("parsing the page: %w", err)
	}
	f, err := findSender(doc, &s)
	if err != nil {
		return nil, err
	}

	if s.Values != nil {
		f.fill(&s)
	}
	for n := range doc.Descendants() {
		setFlag(n, "autofocus", false)
	}
	f.show(s.Message)

	var out bytes.Buffer
	if err := html.Render(&out, doc); err != nil {
		return nil, fmt.Errorf("writing the page: %w", err)
	}
	return out.Bytes(), nil
}

// form is a form element with its inputs, lists, text areas and buttons.
type form struct {
	element  *html.Node
	controls []*html.Node
}

// findSender returns the form that has made a submission. Of several that can have, it is the one with the
// most fields in it.
func findSender(doc *html.Node, s *Submission) (*form, error) {
	forms := slices.DeleteFunc(findForms(doc), func(f *form) bool { return !f.canSend(s) })
	slices.SortFunc(forms, func(a, b *form) int { return b.countSent(s) - a.countSent(s) })
	if len(forms) == 0 || (len(forms) > 1 && forms[0].countSent(s) == forms[1].countSent(s)) {
		return nil, ErrNoForm
	}
	return forms[0], nil
}

func findForms(doc *html.Node) (all []*form) {
	for n := range doc.Descendants() {
		if isElement(n, "form") {
			all = append(all, &form{element: n})
		}
	}
	for n := range doc.Descendants() {
		if !isElement(n, "input", "select", "textarea", "button") {
			continue
		}
		if at := slices.IndexFunc(all, func(f *form) bool { return f.owns(n) }); at >= 0 {
			all[at].controls = append(all[at].controls, n)
		}
	}
	return all
}

// owns reports whether a control is sent with the form.
func (f *form) owns(control *html.Node) bool {
	if id := attribute(control, "form"); id != "" {
		return id == attribute(f.element, "id")
	}
	for parent := range control.Ancestors() {
		if parent == f.element {
			return true
		}
	}
	return false
}

// countSent returns how many of the form's controls are in a submission.
func (f *form) countSent(s *Submission) (n int) {
	for _, c := range f.controls {
		values := s.Values[attribute(c, "name")]
		if len(values) > 0 && (c.Data != "button" || slices.Contains(values, attribute(c, "value"))) {
			n++
		}
	}
	return n
}

// canSend reports whether the form can have made a submission.
func (f *form) canSend(s *Submission) bool {
	if !strings.EqualFold(cmp.Or(attribute(f.element, "method"), "get"), s.Method) {
		return false
	}
	leadsThere := pathOf(attribute(f.element, "action")) == s.Action
	for _, c := range f.controls {
		leadsThere = leadsThere || pathOf(attribute(c, "formaction")) == s.Action

		name := attribute(c, "name")
		identifies := attribute(c, "type") == "hidden" && name != s.Renewed
		if identifies && s.Values.Has(name) && !slices.Contains(s.Values[name], attribute(c, "value")) {
			return false
		}
	}
	return leadsThere
}

// pathOf returns the unescaped path of an address, or "" if it is invalid.
func pathOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Path
}

// fill sets the form's controls to the submitted values.
func (f *form) fill(s *Submission) {
	used := map[string]int{} // Controls with the same name take its values in order.
	for _, c := range f.controls {
		name, kind := attribute(c, "name"), attribute(c, "type")
		values := s.Values[name]
		isSecret := kind == "password" || name == s.Secret || attribute(c, "autocomplete") == "one-time-code"
		switch {
		case isSecret, c.Data == "button", kind == "file", hasAttribute(c, "disabled"):
		case kind == "checkbox", kind == "radio":
			setFlag(c, "checked", slices.Contains(values, checkedValue(c)))
		case used[name] < len(values):
			setValue(c, values[used[name]])
			used[name]++
		}
	}
}

// checkedValue returns what a browser sends for a ticked box.
func checkedValue(box *html.Node) string {
	if !hasAttribute(box, "value") {
		return "on"
	}
	return attribute(box, "value")
}

// setValue sets the value of an input, a text area or a list.
func setValue(control *html.Node, value string) {
	switch control.Data {
	case "input":
		setAttribute(control, "value", value)
	case "textarea":
		for control.FirstChild != nil {
			control.RemoveChild(control.FirstChild)
		}
		control.AppendChild(&html.Node{Type: html.TextNode, Data: value})
	case "select":
		for n := range control.Descendants() {
			if isElement(n, "option") {
				setFlag(n, "selected", optionValue(n) == value)
			}
		}
	}
}

func optionValue(option *html.Node) string {
	if !hasAttribute(option, "value") && option.FirstChild != nil {
		return option.FirstChild.Data
	}
	return attribute(option, "value")
}

// show puts a message at the top of the form, and unfolds the form. The message gets the focus, so
// that the browser scrolls to it.
func (f *form) show(message string) {
	box := &html.Node{Type: html.ElementNode, Data: "div"}
	setAttribute(box, "class", "refused")
	setAttribute(box, "tabindex", "-1")
	setFlag(box, "autofocus", true)
	box.AppendChild(&html.Node{Type: html.RawNode, Data: message})
	f.element.InsertBefore(box, f.element.FirstChild)

	setFlag(f.element, "data-filled", true) // so that live updates keep it
	for parent := range f.element.Ancestors() {
		if isElement(parent, "details") {
			setFlag(parent, "open", true)
		}
	}
}
