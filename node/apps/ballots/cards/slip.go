package cards

import (
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/language"

	"pyvnode/node/base/text/qr"
)

// Paper is the output format of a slip.
type Paper string

// The output formats.
const (
	Receipt Paper = "80mm" // HTML for a receipt printer
	A4      Paper = "a4"   // HTML
	Plain   Paper = "text" // lines of at most 42 characters, for a receipt printer
)

// Papers returns all output formats.
func Papers() []Paper { return []Paper{Receipt, A4, Plain} }

// SlipOf is the content of the slip that a voter takes home from a desk.
type SlipOf struct {
	Ballot string // the abbreviated ID
	Title  string
	Test   bool
	Code   string // in human-readable form
	Desk   string // the desk's name; may be empty
	At     string // the time as text, used if Time is zero
	Time   time.Time
	// Language defaults to English.
	Language language.Tag
	// Challenge is the command with which the voter disputes the recorded vote. It may be empty.
	Challenge string
}

// Slip writes a slip.
func Slip(to io.Writer, s *SlipOf, paper Paper) error {
	if !slices.Contains(Papers(), paper) {
		return fmt.Errorf("there is no paper %q", paper)
	}
	if paper == Plain {
		_, err := io.WriteString(to, s.plain())
		return err
	}
	return s.write(to, "slip", paper)
}

// SlipText writes a slip as an unstyled HTML fragment. See the classes "code", "id" and "qr" in
// slip.html.
func SlipText(to io.Writer, s *SlipOf) error { return s.write(to, "slip-text", Receipt) }

func (s *SlipOf) write(to io.Writer, name string, paper Paper) error {
	code, err := qr.SVG(s.Code)
	if err != nil {
		return err
	}
	return render(to, name, printedSlip{speak(s.Language), s, paper, template.HTML(code)})
}

// printedSlip is the data for the slip template.
type printedSlip struct {
	localizer
	*SlipOf
	Paper Paper
	QR    template.HTML
}

// Moment says when the vote was cast.
func (s printedSlip) Moment() string {
	if s.SlipOf.Time.IsZero() {
		return s.At
	}
	return s.localizer.Time(s.SlipOf.Time, "")
}

// plainColumns is the line width of an 80 mm receipt printer.
const plainColumns = 42

func (s *SlipOf) plain() string {
	var out strings.Builder
	say := func(text string) {
		column := 0
		for word := range strings.FieldsSeq(text) {
			switch size := utf8.RuneCountInString(word); {
			case column == 0:
				column = size
			case column+1+size > plainColumns:
				out.WriteByte('\n')
				column = size
			default:
				out.WriteByte(' ')
				column += 1 + size
			}
			out.WriteString(word)
		}
		out.WriteByte('\n')
	}
	in := printedSlip{localizer: speak(s.Language), SlipOf: s}
	if s.Test {
		say(in.Plain("slip.test"))
	}
	say(s.Title)
	say(in.Plain("slip.ballot") + " " + s.Ballot)
	if s.Desk != "" {
		say(in.Plain("slip.desk") + " " + s.Desk)
	}
	say(in.Moment())
	say("")
	say(in.Plain("slip.code"))
	say("")
	say("  " + s.Code)
	say("")
	say(in.Plain("slip.keep"))
	say("")
	say(in.Plain("slip.wrong"))
	if s.Challenge != "" {
		say(in.Plain("slip.command"))
		say(s.Challenge)
	}
	say("")
	say(in.Plain("slip.safe"))
	return out.String()
}
