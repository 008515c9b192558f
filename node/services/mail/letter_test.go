package mail

import (
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/base/text/locale/localetest"
	"pyvnode/node/services/mail/mailtest"
)

func TestLanguages(t *testing.T) {
	t.Parallel()
	localetest.Complete(t, localetest.Messages(t, files, "texts/mail.en.json"), files)
}

func TestParseAddress(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		" Ada+vote@Example.ORG ": "Ada+vote@example.org", "o'neil@bücher.example": "o'neil@xn--bcher-kva.example",
		"": "", "ada": "", "ada@": "", "@example.org": "", "ada@localhost": "", "ada@example..org": "", "ada@example.org.": "", "a da@example.org": "",
		"ada@example.org, ben@example.org": "", "ada@example.org;ben@example.org": "", "Ada <ada@example.org>": "", `"a>b"@example.org`: "",
		"ada@example.org\r\nBcc: x@example.org": "", "ada@[127.0.0.1]": "", "jürgen@example.org": "", strings.Repeat("a", 250) + "@example.org": "",
	} {
		if got, err := parseAddress(text); got != want || (err == nil) != (want != "") {
			t.Errorf("parseAddress(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
}

// FuzzRender checks that no text adds a header, a recipient, markup or a remote resource.
func FuzzRender(f *testing.F) {
	for _, text := range []string{
		"Eve\r\nBcc: eve@example.org\r\n\r\nbody", `Eve" <eve@example.org>, "x`, "=?utf-8?q?a=0D=0ABcc:_eve@example.org?=", "Eve\u2028\u0085\x00\xff",
		`<img src="https://eve.example/pixel">`, "أميرة, حداد", strings.Repeat("long", 400), strings.Repeat("عربي", 200),
	} {
		f.Add(text)
	}
	source := regexp.MustCompile(`<[^>]* src="([^"]*)"`)
	f.Fuzz(func(t *testing.T, text string) {
		l := newLetter(english, "card.subject", "Title", text)
		l.add(Block{Heading: text, Text: text, Rows: [][]string{{text, text}}})
		raw, err := (&email{ID: "id", Name: text, Letter: l.Letter}).render(&Mailbox{From: "office@example.org"}, "ada@example.org", Branding{Name: text, Logo: []byte("png")})
		if err != nil {
			t.Fatal(err)
		}
		m, err := mailtest.Parse(raw)
		if err != nil {
			t.Fatal(err)
		}
		to, err := m.Header.AddressList("To")
		if err != nil || len(to) != 1 || to[0].Address != "ada@example.org" || len(m.Header) != 9 || strings.ContainsAny(m.Subject, "\r\n") {
			t.Errorf("the header is %q: %v", m.Header, err)
		}
		if sources := source.FindAllStringSubmatch(m.HTML, -1); len(sources) != 1 || sources[0][1] != "cid:"+logoID || m.Images != 1 {
			t.Errorf("the message loads %q and has %d images", sources, m.Images)
		}
		for line := range strings.Lines(string(raw)) {
			if len(line) > 1000 { // RFC 5322, section 2.1.1
				t.Errorf("a line has %d bytes", len(line))
			}
		}
	})
}
