// Package sentence holds the sentences of package announce, and renders them in a language. It is separate
// so that cards and templates can use it without depending on the ledger.
//
// This package is internal to pyvnode, and can change with every release.
package sentence

import (
	"embed"
	"slices"
	"strings"
	"time"

	"pyvnode/node/base/text/locale"
)

// Files holds the texts. Every catalogue that renders a [Sentence] must include them.
//
//go:embed texts/*.json
var Files embed.FS

// Tone says how a page marks a sentence.
type Tone string

// The tones. Their values are the kinds of notes and states on pages.
const (
	Neutral Tone = ""
	Good    Tone = "good"
	Warning Tone = "warn"
	Bad     Tone = "bad"
)

// Sentence is the key of a text, with its values.
type Sentence struct {
	Key    string
	Values []any // alternating names and values
	Tone   Tone
}

// Names is a value that is joined as in "Ana, Ben and Cem".
type Names []string

// Instant is a time, and the name of the zone in which to show it.
type Instant struct {
	At   time.Time
	Zone string
}

// Schedule is like [Instant] for a time from a definition, which may be free text.
type Schedule struct{ Text, Zone string }

// leading is a number that may begin the sentence.
type leading int

// Say returns the sentence for a key, with alternating names and values.
func Say(tone Tone, key string, values ...any) Sentence {
	return Sentence{Key: "announce." + key, Values: values, Tone: tone}
}

// Count returns a sentence about a number of things, in the plural form that the number needs.
func Count(key string, n int, values ...any) Sentence {
	return Say(Neutral, key, append(values, "Count", n, "Number", leading(n))...)
}

// List returns a sentence about a list of names.
func List(tone Tone, key string, labels []string) Sentence {
	return Say(tone, key, "Names", Names(labels), "Count", len(labels))
}

// Deadline returns the sentences that say when voting ends, or nil if no end is set. They promise
// that voting closes at that time only if the end is automatic.
func Deadline(end Schedule, automatic bool) []Sentence {
	switch {
	case end.Text == "":
		return nil
	case automatic:
		return []Sentence{Say(Neutral, "closes", "When", end)}
	}
	return []Sentence{Say(Neutral, "vote-by", "When", end), Say(Neutral, "stays-open")}
}

// Localize returns the sentence's values in a language, as alternating names and values. quote
// converts each text value to a T. It must make the text safe for the output, because the text is
// untrusted.
func Localize[T ~string](in *locale.Texts, s Sentence, quote func(string) T) []any {
	values := slices.Clone(s.Values)
	for i := 1; i < len(values); i += 2 {
		switch value := values[i].(type) {
		case Names:
			values[i] = join(in, value, quote)
		case leading:
			values[i] = T(in.LeadingNumber(int(value)))
		case Instant:
			values[i] = quote(in.TimeIn(value.At, value.Zone))
		case Schedule:
			values[i] = quote(in.When(value.Text, value.Zone))
		case string:
			values[i] = quote(value)
		}
	}
	return values
}

func join[T ~string](in *locale.Texts, labels Names, quote func(string) T) T {
	var list strings.Builder
	for i, label := range labels {
		switch i {
		case 0:
		case len(labels) - 1:
			list.WriteString(in.Plain("announce.and"))
		default:
			list.WriteString(in.Plain("announce.comma"))
		}
		list.WriteString(string(quote(label)))
	}
	return T(list.String())
}

// Plain returns sentences as a paragraph of plain text.
func Plain(in *locale.Texts, sentences []Sentence) string {
	texts := make([]string, len(sentences))
	for i, s := range sentences {
		texts[i] = in.Plain(s.Key, Localize(in, s, strings.Clone)...)
	}
	return strings.Join(texts, " ")
}

// ShortID returns the distinctive end of a peer ID, by which sentences refer to a party without a name.
func ShortID(id string) string {
	const shown = 8
	return "…" + id[max(0, len(id)-shown):]
}
