package cards

import (
	"strings"
	"unicode/utf8"
)

// Question is a ballot question and its options.
type Question struct {
	Text    string
	Options []string
}

// sheetQuestion is a question, shortened to fit on a sheet.
type sheetQuestion struct {
	Text    string // empty if it equals the title
	Options string // all or none: listing only some candidates would be unfair
	Count   int
}

const (
	// freeLines is the number of lines available for the ballot on a typical sheet.
	freeLines = 9
	// lineLength is the number of characters that fit on a line, even if they are wide.
	lineLength = 85
	// A title longer than longTitle wraps, and title lines are twice as high.
	longTitle = 50
	usualRows = 2 // rows of parties, in two columns
)

// room returns how many lines a sheet has for the ballot.
func (f *form) room() int {
	lines := freeLines - max(0, (len(f.Listed)+1)/2-usualRows)
	for _, more := range []struct {
		needed bool
		lines  int
	}{{utf8.RuneCountInString(f.Title) > longTitle, 2}, {f.Test, 2}, {f.Page == "", 3}, {f.Overwrite >= 0, 1}, {f.Secret && f.Weights, 2}, {f.More > 0, 1}, {f.Held, 2}, {f.Holds, 3}} {
		if more.needed {
			lines -= more.lines
		}
	}
	return lines
}

// Asked returns the leading questions that fit on the sheet.
func (f *form) Asked() (all []sheetQuestion) {
	const between = " · "
	room := f.room()
	for i := range f.Questions {
		q := &f.Questions[i]
		a := sheetQuestion{Text: q.Text, Options: strings.Join(q.Options, between), Count: len(q.Options)}
		if q.Text == f.Title {
			a.Text = ""
		}
		needs := func(text string) int { return 1 + utf8.RuneCountInString(text)/lineLength }
		left := 0 // reserve a line for the remaining questions
		if i+1 < len(f.Questions) {
			left = 1
		}
		if room-needs(a.Text+" "+a.Options) < left {
			a.Options = ""
		}
		if room -= needs(a.Text + " " + a.Options); room < left {
			return all
		}
		all = append(all, a)
	}
	return all
}

// Unasked returns the number of questions that do not fit.
func (f *form) Unasked() int { return len(f.Questions) - len(f.Asked()) }
