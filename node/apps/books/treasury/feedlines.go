package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// lineNote is the Name of a vault entry for a line that has no transaction of its own, because it
// waits, is matched or is left out. A booked line keeps it while it may be a repeat.
// Its Number is the line's reference, and its Notes hold a line as JSON. The newest
// entry for a reference counts.
//
// The ledger decides whether such a line waits, so a restored vault cannot revive a booked line, and a
// matched line returns to the inbox when its transaction is reversed.
const lineNote = "line of a bank statement"

// storedLine is the JSON form of a line.
type storedLine struct {
	storedCells
	State *model.Line `json:"state"`
}

// storedCells fixes the stored form of a [bank.Line].
type storedCells struct {
	Line  int               `json:"line,omitempty"`
	Dates []int             `json:"dates,omitempty"` // its own first
	Units int64             `json:"units"`
	Alike int               `json:"alike,omitempty"`
	Texts map[string]string `json:"texts,omitempty"`
	Parts []storedCells     `json:"parts,omitempty"`
}

func textsOf(l *bank.Line) map[string]*string {
	return map[string]*string{"who": &l.Who, "text": &l.Text, "kind": &l.Kind, "type": &l.Type, "why": &l.Why, "id": &l.ID,
		"related": &l.Related, "name": &l.Name, "account": &l.Account, "fund": &l.Fund, "category": &l.Category, "note": &l.Note}
}

func cellsOf(l *bank.Line) storedCells {
	c := storedCells{Line: l.Line, Dates: []int{int(l.Date)}, Units: l.Units, Alike: l.Alike, Texts: map[string]string{}}
	for _, date := range l.Dates {
		if date != 0 {
			c.Dates = append(c.Dates, int(date))
		}
	}
	for name, text := range textsOf(l) {
		if *text != "" {
			c.Texts[name] = *text
		}
	}
	if l.Parts != nil {
		for i := range *l.Parts {
			c.Parts = append(c.Parts, cellsOf(&(*l.Parts)[i]))
		}
	}
	return c
}

func (c *storedCells) line() *bank.Line {
	l := &bank.Line{Line: c.Line, Units: c.Units, Alike: c.Alike}
	for i, date := range c.Dates {
		if i == 0 {
			l.Date = book.Date(date)
		} else if i <= len(l.Dates) {
			l.Dates[i-1] = book.Date(date)
		}
	}
	for name, text := range textsOf(l) {
		*text = c.Texts[name]
	}
	if c.Parts != nil {
		l.Parts = new([]bank.Line)
		for i := range c.Parts {
			*l.Parts = append(*l.Parts, *c.Parts[i].line())
		}
	}
	return l
}

func feedRow(l *model.Line) bankfeed.Row {
	return bankfeed.Row{Ref: l.Ref, Date: l.Date, Units: l.Units, ID: l.ProviderID()}
}

// lineNoteEntry returns the line's vault entry. A line that does not fit is shortened, and left to a person.
func lineNoteEntry(l *model.Line, b *books.BookBalance) (vault.Entry, error) {
	l.Aligned = true
	e, err := bookvault.NewNote(b, lineNote, l.Ref, storedLine{cellsOf(l.Line), l})
	if err == nil {
		return e, nil
	}
	short := *l
	short.Line = &bank.Line{Line: l.Line.Line, Date: l.Date, Units: l.Units, Alike: l.Alike, Kind: l.Kind,
		Who: model.Excerpt(l.Party()), Text: model.Excerpt(l.Text), Note: model.Excerpt(l.Note)}
	short.Matched = l.Matched[:min(len(l.Matched), 10)]
	short.ClearedBefore = nil
	short.Raised = nil
	short.Question = "it is too long to keep in full, so look it up in the statement"
	return bookvault.NewNote(b, lineNote, l.Ref, storedLine{cellsOf(short.Line), &short})
}

// storedLines returns the lines of a book that the vault holds, by date.
func (t *Treasury) storedLines(b *books.BookBalance) (all []*model.Line, err error) {
	if t.Vault == nil {
		return nil, nil
	}
	byRef := map[string]int{}
	sources := map[bankfeed.Source]*bankfeed.Source{}
	for e, err := range t.Vault.Named(lineNote, b.VaultKeys()...) {
		if err != nil {
			return nil, err
		}
		l := &model.Line{Ref: e.Person.Number, Notes: []uuid.UUID{e.ID}}
		stored := storedLine{State: l}
		if json.Unmarshal([]byte(e.Person.Notes), &stored) != nil || stored.Units == 0 || l.Source == nil {
			continue
		}
		l.Line = stored.line()
		l.Source = cmp.Or(sources[*l.Source], l.Source)
		sources[*l.Source] = l.Source
		l.Prepare()

		if at, ok := byRef[l.Ref]; ok {
			l.Notes = append(all[at].Notes, e.ID)
			all[at] = l
		} else {
			byRef[l.Ref] = len(all)
			all = append(all, l)
		}
	}
	slices.SortStableFunc(all, func(a, b *model.Line) int { return cmp.Compare(a.Date, b.Date) })
	return all, nil
}

// storeLines writes lines to the vault, and returns the entries that they supersede.
func (t *Treasury) storeLines(ctx context.Context, b *books.BookBalance, lines []*model.Line) (old []uuid.UUID, err error) {
	for some := range slices.Chunk(lines, linesPerWrite) {
		var entries []vault.Entry
		for _, l := range some {
			e, err := lineNoteEntry(l, b)
			if err != nil {
				return nil, err
			}
			if n := len(l.Notes); n > 0 {
				if was, err := t.Vault.Get(l.Notes[n-1]); err == nil && was.Person == e.Person {
					continue
				}
			}
			entries = append(entries, e)
			old = append(old, l.Notes...)
		}
		if _, err := t.Vault.Put(ctx, entries...); err != nil {
			return nil, err
		}
	}
	return old, nil
}

// IsBookingNote reports whether a vault entry holds a rule, or a line that is not booked. No
// transaction commits to these, so they are erased with the person whom they name.
func IsBookingNote(p *vault.Person) bool {
	return p.Name == lineNote || p.Name == ruleNote || p.Name == oldRuleNote
}

// WithoutDetails strips a stored statement line down to its date, amount and decision, for an
// erasure. It reports false for any other vault entry.
func WithoutDetails(e vault.Entry) (vault.Entry, bool) {
	stored := storedLine{State: new(model.Line)}
	if e.Person.Name != lineNote || json.Unmarshal([]byte(e.Person.Notes), &stored) != nil || stored.State == nil {
		return vault.Entry{}, false
	}
	stored.Texts = nil
	stored.Parts = nil
	stored.State.Question = model.DetailsErased

	text, err := json.Marshal(stored)
	e.Person.Notes = string(text)
	return vault.NewEntry(e.Ballot, e.Person), err == nil && e.Person.Check() == nil
}

// BookingNoteNames reports whether such an entry names a person. It does not if its own counterparty has a
// longer name: Mary Ann Lee need not be Ann Lee.
func BookingNoteNames(p *vault.Person, name string) bool {
	var note struct {
		Says, Who, Name, Field, Origin string
		Texts                          struct{ Who, Name, Text, Note string }
	}
	if json.Unmarshal([]byte(p.Notes), &note) != nil || note.Origin == classify.StarterRule {
		return false
	}
	wanted, longer := banktext.NameWords(name), false
	parties := []string{note.Who, note.Name, note.Texts.Who, note.Texts.Name}
	if note.Field == classify.FieldWording { // Such a rule has a line's whole text.
		note.Texts.Text = note.Says
	} else {
		parties = append(parties, strings.Split(note.Says, classify.AlternativeSeparator)...)
	}
	for _, party := range parties {
		if words := banktext.NameWords(party); words.HasWords(wanted) {
			if !slices.ContainsFunc(words.Words(), func(w string) bool { return banktext.IsNameWord(w) && !wanted.Has(banktext.PhraseOf(w)) }) {
				return true
			}
			longer = true
		}
	}
	return !longer && banktext.PhraseOf(note.Texts.Text, note.Texts.Note).HasWords(wanted)
}
