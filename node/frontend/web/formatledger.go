package web

import (
	"fmt"
	"html"
	"html/template"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/node/base/text/qr"
)

// partyText renders a party's name or, without one, the distinctive end of its peer ID.
func partyText(parties ledger.Parties, id string) template.HTML {
	if o, err := ledger.ParseOrigin(id); err == nil && parties[o] != "" {
		return template.HTML(`<span title="` + html.EscapeString(id) + `">` + string(shortText(parties[o])) + `</span>`)
	}
	const end = 8
	if len(id) <= 2*end {
		return idText(id)
	}
	return template.HTML(`<code class="id" title="` + html.EscapeString(id) + `">…` + html.EscapeString(id[len(id)-end:]) + `</code>`)
}

// StateText renders a state's symbol with text from another package.
func StateText(mood, words any) (template.HTML, error) {
	how := fmt.Sprint(mood)
	sign, ok := signs[how]
	if !ok {
		return "", fmt.Errorf("no such state: %q", how)
	}
	return template.HTML(`<span class="state `+how+`"><span aria-hidden="true">`+sign+`</span> `) + longText(fmt.Sprint(words), "…") + `</span>`, nil
}

// Sentence turns an error message, which has no capital letter and no full stop, into a sentence.
func Sentence(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return text
	}
	text = string(unicode.ToUpper(first)) + text[size:]
	if strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?") {
		return text
	}
	return text + "."
}

// digestText shows a digest in groups that are easy to read aloud. Copied, it has no spaces.
func digestText(value any) template.HTML { return groupedText(value, "") }

// paperDigest is like digestText with real spaces, which word processors need to group and wrap it.
func paperDigest(value any) template.HTML { return groupedText(value, " ") }

func groupedText(value any, between string) template.HTML {
	const group = 8
	var groups []string
	for some := range slices.Chunk([]byte(fmt.Sprint(value)), group) {
		groups = append(groups, `<span>`+html.EscapeString(string(some))+`</span>`)
	}
	return template.HTML(`<code class="digest">` + strings.Join(groups, between) + `</code>`)
}

// agoText says how long ago something was.
func agoText(at, now time.Time) template.HTML {
	d := max(0, now.Sub(at))
	text := strconv.Itoa(int(d.Seconds())) + " s ago"
	switch {
	case d < 5*time.Second:
		text = "just now" // no need to count the seconds
	case d >= 48*time.Hour:
		text = strconv.Itoa(int(d.Hours()/24)) + " days ago"
	case d >= 2*time.Hour:
		text = strconv.Itoa(int(d.Hours())) + " h ago"
	case d >= 2*time.Minute:
		text = strconv.Itoa(int(d.Minutes())) + " min ago"
	}
	return template.HTML(`<time datetime="` + at.UTC().Format(time.RFC3339) + `">` + text + `</time>`)
}

// qrImage draws a QR code.
func qrImage(text string) (template.HTML, error) {
	svg, err := qr.SVG(text)
	return template.HTML(svg), err
}
