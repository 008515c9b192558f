package mail

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	netmail "net/mail"
	"strings"
	"sync"

	gomail "github.com/wneessen/go-mail"
	"golang.org/x/text/language"

	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/locale"
)

//go:embed letter.html texts/*.json
var files embed.FS

var letterTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.ParseFS(files, "letter.html"))
})

// translations has the texts of each supported language.
var translations = sync.OnceValue(func() map[language.Tag]*locale.Texts {
	catalogue, err := locale.Read(files, sentence.Files)
	if err != nil {
		panic(err) // the texts are embedded
	}
	all := map[language.Tag]*locale.Texts{}
	for _, tag := range locale.Languages() {
		all[tag] = catalogue.In(tag)
	}
	return all
})

var english = language.English

// Letter is the content of a message, which is rendered both as text and as HTML.
type Letter struct {
	Language string  `json:"language"`
	Subject  string  `json:"subject"`
	Blocks   []Block `json:"blocks"`
	Footer   string  `json:"footer,omitempty"`

	// Organisation is the sender's legal name. If it is empty, the message carries the party's name.
	Organisation string `json:"organisation,omitempty"`
}

// Block is a part of a letter: a heading, a paragraph, a link with Text as its label, a code, or
// a table.
type Block struct {
	Heading string     `json:"heading,omitempty"`
	Text    string     `json:"text,omitempty"`
	URL     string     `json:"url,omitempty"`
	Code    string     `json:"code,omitempty"`
	Rows    [][]string `json:"rows,omitempty"`
}

// Direction returns the writing direction of the letter's language.
func (l *Letter) Direction() string { return locale.Direction(locale.Spoken(l.Language)) }

// composer builds a letter in one language.
type composer struct {
	*Letter
	*locale.Texts
	prefix string // of its texts' keys
}

// newLetter starts a letter whose subject is the text for a key. The language defaults to English.
func newLetter(tag language.Tag, subject string, pairs ...any) composer {
	if translations()[tag] == nil {
		tag = english
	}
	c := composer{&Letter{Language: tag.String()}, translations()[tag], "mail."}
	c.Subject = c.text(subject, pairs...)
	if tag != english {
		c.Footer = c.text("translated")
	}
	return c
}

// newOfficeLetter starts a letter to an officer. Like the console, those are in English.
func newOfficeLetter(subject string, pairs ...any) composer {
	c := composer{&Letter{Language: english.String()}, translations()[english], "office."}
	c.Subject = c.text(subject, pairs...)
	return c
}

func (c composer) text(key string, pairs ...any) string { return c.Plain(c.prefix+key, pairs...) }

func (c composer) add(b Block) { c.Blocks = append(c.Blocks, b) }

// say adds the text for a key as a paragraph.
func (c composer) say(key string, pairs ...any) { c.add(Block{Text: c.text(key, pairs...)}) }

// sayIf is say under a condition.
func (c composer) sayIf(condition bool, key string, pairs ...any) {
	if condition {
		c.say(key, pairs...)
	}
}

// announce adds sentences as a paragraph, if there are any.
func (c composer) announce(sentences []sentence.Sentence) {
	if len(sentences) > 0 {
		c.add(Block{Text: sentence.Plain(c.Texts, sentences)})
	}
}

// Text returns the letter as plain text. A link stands on a line of its own, so that mail programs
// recognise all of it.
func (l *Letter) Text() string {
	var parts []string
	for _, b := range l.Blocks {
		var lines []string
		for _, line := range []string{b.Heading, b.Text, b.URL, b.Code} {
			if line != "" {
				lines = append(lines, oneLine(line))
			}
		}
		for _, row := range b.Rows {
			lines = append(lines, oneLine("- "+row[0]+": "+strings.Join(row[1:], ", ")))
		}
		parts = append(parts, strings.Join(lines, "\n"))
	}
	if l.Footer != "" {
		parts = append(parts, l.Footer)
	}
	return strings.Join(parts, "\n\n") + "\n"
}

// logoID is the content ID of the logo. It is attached, because a remote image would reveal who
// opened the message.
const logoID = "logo@pyvnode"

// email is a composed message.
type email struct {
	ID, Name    string
	Letter      *Letter
	Attachments []attachment
}

// render returns the message in MIME format.
func (m *email) render(from *Mailbox, to string, brand Branding) ([]byte, error) {
	brand.Name = cmp.Or(m.Letter.Organisation, brand.Name)

	var html, out bytes.Buffer
	data := struct {
		*Letter
		Organisation string
		Logo         template.URL
	}{Letter: m.Letter, Organisation: brand.Name}
	if len(brand.Logo) > 0 {
		data.Logo = "cid:" + logoID
	}
	if err := letterTemplate().Execute(&html, data); err != nil {
		return nil, err
	}
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	msg.SetAddrHeaderFromMailAddress(gomail.HeaderFrom, &netmail.Address{Name: displayName(cmp.Or(from.Name, brand.Name)), Address: from.From})
	msg.SetAddrHeaderFromMailAddress(gomail.HeaderTo, &netmail.Address{Name: displayName(m.Name), Address: to})
	msg.Subject(subjectLine(m.Letter.Subject))
	_, domain, _ := strings.Cut(from.From, "@")
	msg.SetMessageIDWithValue(m.ID + "@" + domain)
	msg.SetGenHeader("Content-Language", m.Letter.Language)
	msg.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: an automatic reply could quote the link
	msg.SetBodyString(gomail.TypeTextPlain, m.Letter.Text())
	msg.AddAlternativeString(gomail.TypeTextHTML, html.String())
	if len(brand.Logo) > 0 {
		err := msg.EmbedReader("logo.png", bytes.NewReader(brand.Logo), gomail.WithFileContentID("<"+logoID+">"), gomail.WithFileContentType("image/png"))
		if err != nil {
			return nil, err
		}
	}
	for _, a := range m.Attachments {
		// Mail programs may change the line ends of a text attachment, which would break its signatures.
		err := msg.AttachReader(a.name, bytes.NewReader(a.content), gomail.WithFileContentType(gomail.TypeAppOctetStream))
		if err != nil {
			return nil, fmt.Errorf("attach %s: %w", a.name, err)
		}
	}
	if _, err := msg.WriteTo(&out); err != nil {
		return nil, fmt.Errorf("render the message: %w", err)
	}
	return out.Bytes(), nil
}

// displayName makes a name safe for an address header. It drops the characters that could pass for
// a second address with a careless parser, such as that of "sendmail -t".
func displayName(name string) string {
	const maxName = 64
	return truncate(oneLine(strings.Map(func(r rune) rune {
		if strings.ContainsRune(`<>@,;:"\()=`, r) {
			return ' '
		}
		return r
	}, name)), maxName)
}

// subjectLine makes text safe for the subject header. It breaks up anything that a mail program
// would decode as an encoded word (RFC 2047).
func subjectLine(text string) string {
	const maxSubject = 200
	return truncate(strings.ReplaceAll(oneLine(text), "=?", "= ?"), maxSubject)
}

// truncate shortens text to at most limit characters and an ellipsis.
func truncate(text string, limit int) string {
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "…"
	}
	return text
}
