package cards

import (
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/locale"
)

//go:embed sheets.html small.html slip.html texts/*.json
var files embed.FS

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").ParseFS(files, "*.html"))
})

var texts = sync.OnceValue(func() *locale.Catalogue {
	all, err := locale.Read(files, sentence.Files)
	if err != nil {
		panic(err) // the texts are embedded
	}
	return all
})

// localizer gives templates the texts of one language. It is not safe for concurrent use.
type localizer struct {
	*locale.Texts
	Lang, Direction string

	fixed map[string]template.HTML // caches the texts without values, which are the same on every sheet
}

func speak(tag language.Tag) localizer {
	if tag == language.Und {
		tag = language.English
	}
	return localizer{texts().In(tag), tag.String(), locale.Direction(tag), map[string]template.HTML{}}
}

// Translated reports whether the texts are machine translations.
func (s localizer) Translated() bool { return s.Lang != language.English.String() }

// T returns a translated text with the given values substituted.
func (s localizer) T(key string, pairs ...any) (template.HTML, error) {
	if text, ok := s.fixed[key]; ok && len(pairs) == 0 {
		return text, nil
	}
	text, err := s.HTML(func(value any) template.HTML {
		switch value := value.(type) {
		case template.HTML:
			return value
		case int, int64:
			return template.HTML(s.Number(value))
		}
		return template.HTML("<bdi>" + template.HTMLEscapeString(fmt.Sprint(value)) + "</bdi>")
	}, key, pairs...)
	if err == nil && len(pairs) == 0 {
		s.fixed[key] = text
	}
	return text, err
}

// sheetData is the data for the templates that show one voter's details.
type sheetData struct {
	localizer
	*About
	*Voter
	QR     template.HTMLAttr // empty if there is nothing to scan
	OwnKey string
}

// Sheets writes an A4 page for each voter.
func Sheets(to io.Writer, about *About, voters []Voter) error {
	if err := render(to, "head", about); err != nil {
		return err
	}
	languages, forms := localizers{}, map[sheetKind]*form{}
	for i := range voters {
		s, err := newSheet(languages, about, &voters[i])
		if err != nil {
			return err
		}
		kind := sheetKind{spoken: about.spokenBy(s.Voter), Desk: s.Desk, OwnKey: s.OwnKey != "", Held: s.Holder != "", Holds: len(s.Holds) > 0}
		if forms[kind] == nil {
			if forms[kind], err = newForm(about, kind); err != nil {
				return err
			}
		}
		if err := forms[kind].fill(to, s); err != nil {
			return err
		}
	}
	return render(to, "foot", nil)
}

func newSheet(languages localizers, about *About, v *Voter) (s *sheetData, err error) {
	s = &sheetData{localizer: languages.of(about.spokenBy(v)), About: about, Voter: v}
	if s.Key != (election.CardKey{}) {
		s.OwnKey = s.Key.String()
	}
	if text := s.scanned(); text != "" {
		s.QR, err = qrImage(text)
	}
	return s, err
}

// LogoRule returns the style rule with the logo, so that a file holds the image once for all sheets.
// Browsers print it, unlike a background.
func (a *About) LogoRule() template.CSS {
	if len(a.Logo) == 0 {
		return ""
	}
	return template.CSS(".logo { content: url(data:image/png;base64," + base64.StdEncoding.EncodeToString(a.Logo) + ") }")
}

// scanned returns the QR code's content: the card, or the voter ID for a desk's scanner.
func (s *sheetData) scanned() string {
	switch {
	case s.Desk != "":
		return s.VoterID
	case s.Code.IsZero():
		return ""
	}
	return s.Link(s.Voter)
}

// mostRepresented is how many names of represented voters fit on a sheet.
const mostRepresented = 12

// Represented lists the voters whom this voter represents, truncated to fit.
func (s *sheetData) Represented() string {
	if len(s.Holds) > mostRepresented {
		return strings.Join(s.Holds[:mostRepresented], ", ") + ", …"
	}
	return strings.Join(s.Holds, ", ")
}

// VotingPage returns the address that is printed.
func (s *sheetData) VotingPage() string { return s.pageFor(s.Voter) }

// Print returns the code in its human-readable form.
func (s *sheetData) Print() string { return s.Code.Print() }

// End returns the last characters of the peer ID, which people use to compare it.
func (p Party) End() string {
	const shown = 8
	text := p.Origin.String()
	return "…" + text[max(0, len(text)-shown):]
}
