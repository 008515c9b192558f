package cards

import (
	"embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/text/locale"
)

//go:embed sheets.html slip.html texts/*.json
var files embed.FS

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").ParseFS(files, "*.html"))
})

var texts = sync.OnceValue(func() *locale.Catalogue {
	all, err := locale.Read(files)
	if err != nil {
		panic(err) // they are part of the program
	}
	return all
})

// spoken are the texts of a sheet or slip, as its template calls them.
type spoken struct {
	*locale.Texts
	Lang, Direction string
}

func speak(tag language.Tag) spoken {
	if tag == language.Und {
		tag = language.English
	}
	return spoken{texts().In(tag), tag.String(), locale.Direction(tag)}
}

// T returns a text with values in it.
func (s spoken) T(key string, pairs ...any) (template.HTML, error) {
	return s.HTML(func(value any) template.HTML {
		switch value := value.(type) {
		case template.HTML:
			return value
		case int, int64:
			return template.HTML(s.Number(value))
		}
		return template.HTML("<bdi>" + template.HTMLEscapeString(fmt.Sprint(value)) + "</bdi>")
	}, key, pairs...)
}

// mostParties is how many parties a sheet has room for.
const mostParties = 10

// printed is what a template gets.
type printed struct {
	spoken
	*About
	*Voter
	QR     template.URL // empty if there is nothing to scan
	OwnKey string
	Listed []Party
	More   int // parties that are not listed
}

// Sheets writes a page of A4 for each voter.
func Sheets(to io.Writer, about *About, voters []Voter) error {
	if err := templates().ExecuteTemplate(to, "head", about); err != nil {
		return err
	}
	languages := speakers{}
	for i := range voters {
		s := &printed{spoken: languages.of(about.spokenBy(&voters[i])), About: about, Voter: &voters[i], Listed: about.Parties[:min(mostParties, len(about.Parties))]}
		s.More = len(about.Parties) - len(s.Listed)
		if s.Key != (election.CardKey{}) {
			s.OwnKey = s.Key.String()
		}
		if text := s.scanned(); text != "" {
			var err error
			if s.QR, err = qrImage(text); err != nil {
				return err
			}
		}
		if err := templates().ExecuteTemplate(to, "sheet", s); err != nil {
			return err
		}
	}
	return templates().ExecuteTemplate(to, "foot", nil)
}

// scanned is what the QR code says: the card, or for a desk's scanner the voter ID.
func (s *printed) scanned() string {
	switch {
	case s.Desk != "":
		return s.VoterID
	case s.Code.IsZero():
		return ""
	}
	return s.Text(s.Voter)
}

// mostRepresented is how many names of represented voters fit on a sheet.
const mostRepresented = 12

// Represented names those for whom the voter votes too, as far as there is room for them.
func (s *printed) Represented() string {
	if len(s.Holds) > mostRepresented {
		return strings.Join(s.Holds[:mostRepresented], ", ") + ", …"
	}
	return strings.Join(s.Holds, ", ")
}

// VotingPage returns the address that is printed.
func (s *printed) VotingPage() string { return s.pageFor(s.Voter) }

// Print returns the code as it is written for people.
func (s *printed) Print() string { return s.Code.Print() }

// End returns the last characters of a peer ID, by which people compare it.
func (p Party) End() string {
	const shown = 8
	text := p.Origin.String()
	return "…" + text[max(0, len(text)-shown):]
}
