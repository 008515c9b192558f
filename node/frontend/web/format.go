package web

import (
	"fmt"
	"html"
	"html/template"
	"strings"
	"time"
	"unicode/utf8"

	"pyvnode/node/base/text/visible"
)

// Lengths in bytes at which untrusted text is truncated.
const (
	MaxText  = 2 << 10 // a click shows the rest
	cutShort = 80      // in a table
)

// functions returns the template functions that depend only on the language.
func (w *texts) functions() template.FuncMap {
	return template.FuncMap{
		"t": w.html,
		"n": w.Number,
		"share": func(part, whole int64) template.HTML { // isolated, or the sign would change sides after Arabic text
			return template.HTML("<bdi>" + w.Percent(part, whole) + "</bdi>")
		},
		"text": func(value any) template.HTML {
			return longText(fmt.Sprint(value), string(w.htmlOrKey("layout.show-all")))
		},
		"whole": func(value any) template.HTML { return wholeText(fmt.Sprint(value)) },
		"short": func(value any) template.HTML { return shortText(fmt.Sprint(value)) },
		"plain": func(value any) string { return visible.Text(fmt.Sprint(value)) },
		"id":    func(value any) template.HTML { return idText(fmt.Sprint(value)) },

		"moment":   w.moment,
		"in":       w.in,
		"when":     func(text, zone string) string { return visible.Text(w.When(text, zone)) }, // the text may not be a valid time
		"day":      func(value any) template.HTML { return w.written(value, time.DateOnly, w.Day) },
		"date":     func(value any) template.HTML { return w.written(value, time.DateOnly, w.Date) },
		"month":    func(value any) template.HTML { return w.written(value, "2006-01", w.Month) },
		"amount":   w.amount,
		"headline": w.headline,
		"state":    w.state,
		"form":     NewForm,
		"icon":     icon,
		"bold":     bold,
		"tag":      tag,
		"note":     note,

		"mood":    StateText,
		"digest":  digestText,
		"printed": paperDigest,
		"clock":   w.clock,
		"ago":     func(at time.Time) template.HTML { return agoText(at, time.Now()) },
		"qr":      func(value any) (template.HTML, error) { return qrImage(fmt.Sprint(value)) },
		"add":     func(a, b int) int { return a + b },
	}
}

func (w *texts) htmlOrKey(key string, pairs ...any) template.HTML {
	text, err := w.html(key, pairs...)
	if err != nil {
		return template.HTML(html.EscapeString(key))
	}
	return text
}

// format renders a value for substitution into a text.
func (w *texts) format(value any) template.HTML {
	switch value := value.(type) {
	case template.HTML:
		return value
	case time.Time:
		return w.moment(value)
	case int, int64, uint64, uint32, uint:
		return template.HTML(w.Number(value))
	}
	return shortText(fmt.Sprint(value))
}

// escapeVisibly converts untrusted text to HTML. Invisible and bidirectional control characters are
// shown as highlighted JSON escapes.
func escapeVisibly(text string) string {
	var b strings.Builder
	for part, odd := range visible.Parts(text) {
		if odd {
			b.WriteString(`<span class="odd">` + html.EscapeString(part) + `</span>`)
		} else {
			b.WriteString(html.EscapeString(part))
		}
	}
	return b.String()
}

// cutText splits a text after at most size bytes.
func cutText(text string, size int) (beginning, rest string) {
	if len(text) <= size {
		return text, ""
	}
	for size > 0 && !utf8.RuneStart(text[size]) {
		size--
	}
	return text[:size], text[size:]
}

// longText renders untrusted text. Anything beyond MaxText is folded behind a click.
func longText(text, showAll string) template.HTML {
	beginning, rest := cutText(text, MaxText)
	if rest == "" {
		return template.HTML("<bdi>" + escapeVisibly(text) + "</bdi>")
	}
	return template.HTML(`<bdi>` + escapeVisibly(beginning) + `…</bdi><details><summary>` + showAll + `</summary><bdi>` + escapeVisibly(text) + `</bdi></details>`)
}

// wholeText renders untrusted text of any length.
func wholeText(text string) template.HTML {
	return template.HTML("<bdi>" + escapeVisibly(text) + "</bdi>")
}

// shortText renders the beginning of untrusted text.
func shortText(text string) template.HTML {
	beginning, rest := cutText(text, cutShort)
	if rest != "" {
		beginning += "…"
	}
	return template.HTML("<bdi>" + escapeVisibly(beginning) + "</bdi>")
}

// idText shows an ID, which reads from left to right in every language.
func idText(text string) template.HTML {
	return template.HTML(`<code class="id">` + escapeVisibly(text) + `</code>`)
}

// moment renders a localized time in this machine's time zone, with UTC in the tooltip.
func (w *texts) moment(at time.Time) template.HTML {
	if at.IsZero() {
		return "—"
	}
	utc, local := at.UTC(), at.Local()
	return template.HTML(`<time datetime="` + utc.Format(time.RFC3339) + `" title="` + html.EscapeString(w.Date(utc)+" "+w.Clock(utc)) + ` UTC">` + html.EscapeString(w.Time(local, local.Format("MST"))) + `</time>`)
}

// clock renders a time for a table, to the second and in this machine's time zone. Recent times
// omit the date. The tooltip has the full time in UTC.
func (w *texts) clock(at time.Time) template.HTML {
	if at.IsZero() {
		return "—"
	}
	utc, local := at.UTC(), at.Local()
	text := w.Clock(local)
	if time.Since(at).Abs() > 12*time.Hour {
		text = w.Date(local) + " " + text
	}
	return template.HTML(`<time datetime="` + utc.Format(time.RFC3339) + `" title="` + html.EscapeString(w.Date(utc)+" "+w.Clock(utc)) + ` UTC">` + html.EscapeString(text) + `</time>`)
}

// in renders a localized time in the named zone, or in the organisation's if that is empty or unknown.
func (w *texts) in(zone string, at time.Time) template.HTML {
	if at.IsZero() {
		return "—"
	}
	return template.HTML(`<time datetime="` + at.UTC().Format(time.RFC3339) + `">` + html.EscapeString(w.TimeIn(at, zone)) + `</time>`)
}

// written parses a date in the given layout and localizes it. Other text is shown unchanged.
func (w *texts) written(value any, form string, as func(time.Time) string) template.HTML {
	text := fmt.Sprint(value)
	at, err := time.Parse(form, text)
	if err != nil {
		return shortText(text)
	}
	return template.HTML(`<time datetime="` + text + `">` + html.EscapeString(as(at)) + `</time>`)
}

// amount renders a localized amount with its unit.
func (w *texts) amount(value any, unit ...string) template.HTML {
	text := html.EscapeString(w.Amount(visible.Text(fmt.Sprint(value)))) // localize after escaping, because some languages group digits with special spaces
	for _, of := range unit {
		text += " " + escapeVisibly(of)
	}
	return template.HTML("<bdi>" + text + "</bdi>")
}

// signs are the symbols of the states, so that colour is not the only cue.
var signs = map[string]string{"good": "✓", "warn": "!", "bad": "✗", "none": "·", "todo": "○"}

// state renders a state's symbol and the text for key. how is good, warn, bad, none or todo.
func (w *texts) state(how, key string, pairs ...any) (template.HTML, error) {
	sign, ok := signs[how]
	if !ok {
		return "", fmt.Errorf("no such state: %q", how)
	}
	word, err := w.html(key, pairs...)
	return template.HTML(`<span class="state `+how+`"><span aria-hidden="true">`+sign+`</span> `) + word + `</span>`, err
}

// Shorten cuts a text of any length after [MaxText] bytes.
func Shorten(text string) string {
	beginning, rest := cutText(text, MaxText)
	if rest != "" {
		beginning += "…"
	}
	return strings.ToValidUTF8(beginning, "\ufffd")
}
