package visible

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestText(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":              "",
		"City election": "City election",
		"Núñez 選挙 выборы ไทย 🗳": "Núñez 選挙 выборы ไทย 🗳",
		"a\nb\r\nc\td":             `a\nb\r\nc\td`,
		"\x00\x07\x1b[2J\x7f":      `\u0000\u0007\u001b[2J\u007f`,
		"\u0085\u009b31m":          `\u0085\u009b31m`, // C1: next line, control sequence introducer
		"a\u2028b\u2029c":          `a\u2028b\u2029c`,
		"\u202egnp.\u2066x\u2069":  `\u202egnp.\u2066x\u2069`,
		"\u200e\u200f\u061c":       `\u200e\u200f\u061c`,
		"a\u200bb\u200c\u200dc":    `a\u200bb\u200c\u200dc`,
		"\ufeffa\u00adb\u2060":     `\ufeffa\u00adb\u2060`,
		"a\u00a0b\u3000c\u2003d":   `a\u00a0b\u3000c\u2003d`, // spaces that look like others, or like nothing
		"\u115f\u1160\u3164\uffa0": `\u115f\u1160\u3164\uffa0`,
		"\u2800a\ufe0f\u034f":      `\u2800a\ufe0f\u034f`,
		"\U000e0041\U000e0100":     `\udb40\udc41\udb40\udd00`,
		"\ue000\U000f0000":         `\ue000\udb80\udc00`, // for private use: every terminal shows something else
		"\xff\xc3\xa9\xc3":         `\xffé\xc3`,
		"\xed\xa0\x80":             `\xed\xa0\x80`,
		"\u0301a":                  `\u0301a`, // it would stand on what is not of this text
		" \u0301":                  ` \u0301`,
		"\n\u0301":                 `\n\u0301`,
		"e\u0301":                  "e\u0301",
	} {
		got := Text(text)
		if got != want {
			t.Errorf("%q is printed as %q, want %q", text, got, want)
		}
		if again := Text(got); again != got {
			t.Errorf("%q is printed as %q the second time", got, again)
		}
	}
	pile := Text("a" + strings.Repeat("\u0300", 100))
	if n := strings.Count(pile, "\u0300"); n != maxMarks {
		t.Errorf("%d marks stand on one letter, want %d", n, maxMarks)
	}
}

// FuzzText checks that nothing gets through, and that the parts are the text.
func FuzzText(f *testing.F) {
	f.Add("a\nb\x1b\u202e\xff")
	f.Fuzz(func(t *testing.T, text string) {
		got := Text(text)
		for _, r := range got {
			if !unicode.IsPrint(r) || unicode.Is(unicode.Cf, r) || hidden(r) {
				t.Fatalf("%q is shown as %q, with %U in it", text, got, r)
			}
		}
		if !utf8.ValidString(got) {
			t.Fatalf("%q is shown as %q", text, got)
		}
		rest := text
		for part, escaped := range Parts(text) {
			if part == "" {
				t.Fatalf("%q has an empty part", text)
			}
			if !escaped {
				i := strings.Index(rest, part)
				if i < 0 {
					t.Fatalf("%q has the part %q, which is not in it", text, part)
				}
				rest = rest[i+len(part):]
			}
		}
	})
}
