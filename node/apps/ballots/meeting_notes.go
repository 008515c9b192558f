package ballots

import (
	"context"
	"fmt"
	"regexp"
	"strings"
)

// A note names its item in its text, as in "[3] The treasurer reported." The number is therefore
// signed with the note, and every party places it alike.
var itemNote = regexp.MustCompile(`(?s)^\[([0-9]+[a-z]*)\] (.+)$`)

// addNote publishes a note of the chair.
func (o *Office) addNote(ctx context.Context, m *sitting, c *Chairing) error {
	text := strings.TrimSpace(c.Text)
	if c.About != "" && text != "" {
		item, err := m.named(c.About)
		if err != nil {
			return err
		}
		text = fmt.Sprintf("[%s] %s", item.Number, text)
	}
	return o.writeNote(ctx, m, text, "")
}

// ParseNote splits a note into the number of its item, which may be empty, and the text to show.
// lang is the meeting's language.
func ParseNote(note, lang string) (number, text string) {
	if found := itemNote.FindStringSubmatch(note); found != nil {
		return found[1], found[2]
	}
	if number, ok := withdrawnNumber(note, wordsOf(lang).withdrawn); ok {
		return number, note
	}
	return "", note
}

// withdrawnNumber returns the item number in a note that [sitting.withdrawalNote] wrote. word is the
// first word of such notes.
func withdrawnNumber(note, word string) (number string, ok bool) {
	rest, isWithdrawal := strings.CutPrefix(note, word+": ")
	number, _, hasNumber := strings.Cut(rest+" ", ". ")
	return number, isWithdrawal && hasNumber
}
