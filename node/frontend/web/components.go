package web

import (
	"fmt"
	"html"
	"html/template"
	"slices"
	"strings"
)

// icons are SVG paths on a grid of 20 by 20.
var icons = map[string]string{
	"back":    "m12 5-5 5 5 5",
	"book":    "M4 15V5q0-2 2-2h10v10H6a2 2 0 0 0 0 4h10M8 7h4",
	"check":   "m4 11 4 4 8-10",
	"clip":    "M14 6v7a4 4 0 0 1-8 0V5a2.5 2.5 0 0 1 5 0v8",
	"clock":   "M10 2a8 8 0 1 0 .1 0M10 6v4l3 2",
	"eye":     "M2 10q8-11 16 0-8 11-16 0m8-2a2 2 0 1 0 .1 0",
	"file":    "M5 2h10v16H5zm3 5h4m-4 3h4m-4 3h2",
	"globe":   "M10 2a8 8 0 1 0 .1 0M2 10h16m-8-8q-7 8 0 16 7-8 0-16",
	"help":    "M10 2a8 8 0 1 0 .1 0M7.8 8a2.2 2.2 0 1 1 3.3 1.9q-1.1.6-1.1 1.6m0 2.6v.1",
	"home":    "M3 9.5 10 3l7 6.5V17h-4.5v-5h-5v5H3z",
	"info":    "M10 2a8 8 0 1 0 .1 0M10 9v5m0-8v.1",
	"lock":    "M4 9h12v8H4zm3 0V6a3 3 0 0 1 6 0v3",
	"mail":    "M3 5h14v10H3zm0 1 7 5 7-5",
	"minus":   "M5 10h10",
	"node":    "M3 3h14v6H3zm0 8h14v6H3zm3-5h1m-1 8h1",
	"people":  "M8 9a3 3 0 1 0-.1 0M2 17c0-6 12-6 12 0m0-13q3 2 0 5m2 4q2 1 2 4",
	"plus":    "M10 4v12m-6-6h12",
	"screen":  "M2 4h16v10H2zm5 13h6",
	"search":  "M9 3a6 6 0 1 0 .1 0m4.4 10.5L17 17",
	"vote":    "M3 11h14v6H3zm3 0V3h8v8M8 7l1.5 1.5L12 6",
	"warning": "M10 3 2 17h16zm0 5v4m0 2.5v.1",
}

// icon draws a decorative icon.
func icon(name string) (template.HTML, error) {
	path, ok := icons[name]
	if !ok {
		return "", fmt.Errorf("no such icon: %q", name)
	}
	class := "i"
	if name == "back" {
		class += " flip" // in right-to-left languages
	}
	return template.HTML(`<svg class="` + class + `" viewBox="0 0 20 20" aria-hidden="true"><path d="` + path + `"/></svg>`), nil
}

// markup returns HTML unchanged, and escapes anything else.
func markup(value any) string {
	if safe, ok := value.(template.HTML); ok {
		return string(safe)
	}
	return escapeVisibly(fmt.Sprint(value))
}

// bold emphasises a value that goes into a text.
func bold(text any) template.HTML { return template.HTML("<b>" + markup(text) + "</b>") }

// tag renders a state in a word or two. The kind is good, warn, bad or now; any other is neutral.
func tag(kind, text any) template.HTML {
	class := strings.TrimSpace("tag " + html.EscapeString(fmt.Sprint(kind)))
	return template.HTML(`<span class="` + class + `">` + markup(text) + `</span>`)
}

// noteIcons maps the kinds of notes to their icons.
var noteIcons = map[string]string{"": "info", "none": "info", "good": "check", "warn": "warning", "bad": "warning"}

// note renders a message with one paragraph for each text that is not empty. The first of several
// texts is bold.
func note(kind any, texts ...any) (template.HTML, error) {
	class := fmt.Sprint(kind)
	sign, err := icon(noteIcons[class])
	if err != nil {
		return "", fmt.Errorf("no such kind of note: %q", class)
	}
	var paragraphs []string
	for _, text := range texts {
		paragraphs = append(paragraphs, markup(text))
	}
	if len(paragraphs) > 1 {
		paragraphs[0] = "<b>" + paragraphs[0] + "</b>"
	}
	paragraphs = slices.DeleteFunc(paragraphs, func(p string) bool { return p == "" })
	role := ""
	if class == "bad" {
		role = ` role="alert"`
	}
	return template.HTML(`<div class="` + strings.TrimSpace("note "+class) + `"` + role + `>` + string(sign) +
		`<div><p>` + strings.Join(paragraphs, "</p> <p>") + `</p></div></div>`), nil
}

// backLink renders the link to the parent page.
func (s *Server) backLink(path string, text any) (template.HTML, error) {
	arrow, err := icon("back")
	return template.HTML(`<a class="back" href="` + html.EscapeString(s.Href(path)) + `">` + string(arrow) + " " + markup(text) + `</a>`), err
}
