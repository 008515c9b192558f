package treasury

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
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

// line is a statement line on its way into the book. Its exported fields are stored.
type line struct {
	*bank.Line `json:"-"`
	Source     *bankfeed.Source `json:"source"`
	lineState
	Aligned bool `json:"aligned"` // false if a release without a feed stored it

	ref   string
	said  banktext.Phrase // its name and text
	noted banktext.Phrase // its other cells
	notes []uuid.UUID     // its vault entries, oldest first
	at    int             // its index in ImportedStatement.Lines
	twin  match[*entry]
	score int  // its resemblance to its closest inexact candidate
	waits bool // it has been classified, and cannot be booked yet

	earlier    *line  // its stored form, if it is a row of the file that is being imported
	rewordedAs string // its derived reference, if the feed words the line differently
}

// lineState holds the decision about an unbooked line, or the open question about a booked line.
type lineState struct {
	Matched  []string `json:"matched,omitempty"`  // the keys of the entries that it is
	LeftOut  string   `json:"left_out,omitempty"` // leftOutForGood or leftOutOfPlan
	Distinct bool     `json:"distinct,omitempty"` // a person rejected the suggested match
	Question string   `json:"question,omitempty"` // why only a person may book it
	// PaysNoDebt is set with Distinct if the rejected match was with debts. The line may still be an
	// approved payment or settle a promise.
	PaysNoDebt bool `json:"pays_no_debt,omitempty"`
	// TransferWith is the other account that a person named for a payout that then had to wait.
	TransferWith string `json:"transfer_with,omitempty"`
	// Repeats is the reference of a feed line that may be the same payment.
	Repeats string         `json:"repeats,omitempty"`
	Doubt   bankfeed.Doubt `json:"doubt,omitempty"`
	// Batch has the references of the lines that may be the same money: a batch's total if this line is
	// a part, or the parts if this line is the total.
	Batch []string `json:"batch,omitempty"`
	// Guess is set if the line was booked or matched on a guess that nobody has confirmed.
	Guess *storedGuess `json:"guess,omitempty"`
	// ClearedBefore has the clearing dates that matching the line replaced, by key, for an undo.
	ClearedBefore map[string]book.Date `json:"cleared_before,omitempty"`
}

// Values of [lineState.LeftOut].
const (
	leftOutForGood = "answer"
	leftOutOfPlan  = "plan" // the next import of the line offers it again
)

// storedLine is the JSON form of a line.
type storedLine struct {
	storedCells
	State *line `json:"state"`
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

func (l *line) prepare() {
	l.Kind = cmp.Or(l.Kind, bank.KindPayment)
	l.said = banktext.PhraseOf(l.Name, l.Who, l.Text)
	l.noted = banktext.PhraseOf(l.Note, l.Fund, l.Category)
}

func compareLines(a, b *line) int {
	return cmp.Or(cmp.Compare(a.Date, b.Date), strings.Compare(a.ref, b.ref))
}

func (l *line) size() int64     { return max(l.Units, -l.Units) }
func (l *line) subject() string { return cmp.Or(l.Party(), l.Text) }

func (l *line) row() bankfeed.Row {
	return bankfeed.Row{Ref: l.ref, Date: l.Date, Units: l.Units, ID: l.providerID()}
}

func (l *line) way() string {
	if l.Units < 0 {
		return Left
	}
	return CameIn
}

func (l *line) field(name string) string {
	switch name {
	case fieldName:
		return l.Party()
	case fieldNote:
		return l.Note
	case fieldType:
		return l.Type
	case fieldFund:
		return l.Fund
	case fieldCategory:
		return l.Category
	}
	return l.Text
}

func (l *line) providerID() bankfeed.ProviderID {
	if l.ID == "" && l.Related == "" {
		return bankfeed.ProviderID{}
	}
	const maxIDs = 4
	related := strings.Fields(l.Related)
	related = related[:min(len(related), maxIDs)]
	if l.Related == l.ID {
		related = []string{l.ID}
	}
	for i := range related {
		related[i] = shortHash(related[i])
	}
	return bankfeed.ProviderID{Kind: l.Kind, ID: shortHash(l.ID), Related: strings.Join(related, " ")}
}

func shortHash(text string) string {
	if text == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// note returns the line's vault entry. A line that does not fit is shortened, and left to a person.
func (l *line) note(b *books.BookBalance) (vault.Entry, error) {
	l.Aligned = true
	e, err := bookvault.NewNote(b, lineNote, l.ref, storedLine{cellsOf(l.Line), l})
	if err == nil {
		return e, nil
	}
	short := *l
	short.Line = &bank.Line{Line: l.Line.Line, Date: l.Date, Units: l.Units, Alike: l.Alike, Kind: l.Kind,
		Who: excerpt(l.Party()), Text: excerpt(l.Text), Note: excerpt(l.Note)}
	short.Matched = l.Matched[:min(len(l.Matched), 10)]
	short.ClearedBefore = nil
	short.Question = "it is too long to keep in full, so look it up in the statement"
	return bookvault.NewNote(b, lineNote, l.ref, storedLine{cellsOf(short.Line), &short})
}

// excerpt returns the printable beginning of a text.
func excerpt(text string) string {
	const maxBytes = 300
	text = strings.ToValidUTF8(text[:min(len(text), maxBytes)], "")
	return vault.Clean(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }), " "))
}

// storedLines returns the lines of a book that the vault holds, by date.
func (t *Treasury) storedLines(b *books.BookBalance) (all []*line, err error) {
	if t.Vault == nil {
		return nil, nil
	}
	byRef := map[string]int{}
	sources := map[bankfeed.Source]*bankfeed.Source{}
	for e, err := range t.Vault.Named(lineNote, books.VaultKeys(b)...) {
		if err != nil {
			return nil, err
		}
		l := &line{ref: e.Person.Number, notes: []uuid.UUID{e.ID}}
		stored := storedLine{State: l}
		if json.Unmarshal([]byte(e.Person.Notes), &stored) != nil || stored.Units == 0 || l.Source == nil {
			continue
		}
		l.Line = stored.line()
		l.Source = cmp.Or(sources[*l.Source], l.Source)
		sources[*l.Source] = l.Source
		l.prepare()

		if at, ok := byRef[l.ref]; ok {
			l.notes = append(all[at].notes, e.ID)
			all[at] = l
		} else {
			byRef[l.ref] = len(all)
			all = append(all, l)
		}
	}
	slices.SortStableFunc(all, func(a, b *line) int { return cmp.Compare(a.Date, b.Date) })
	return all, nil
}

// storeLines writes lines to the vault, and returns the entries that they supersede.
func (t *Treasury) storeLines(ctx context.Context, b *books.BookBalance, lines []*line) (old []uuid.UUID, err error) {
	for some := range slices.Chunk(lines, linesPerWrite) {
		var entries []vault.Entry
		for _, l := range some {
			e, err := l.note(b)
			if err != nil {
				return nil, err
			}
			if n := len(l.notes); n > 0 {
				if was, err := t.Vault.Get(l.notes[n-1]); err == nil && was.Person == e.Person {
					continue
				}
			}
			entries = append(entries, e)
			old = append(old, l.notes...)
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

const detailsErased = "its details were erased, so look it up in the statement"

// WithoutDetails strips a stored statement line down to its date, amount and decision, for an
// erasure. It reports false for any other vault entry.
func WithoutDetails(e vault.Entry) (vault.Entry, bool) {
	stored := storedLine{State: new(line)}
	if e.Person.Name != lineNote || json.Unmarshal([]byte(e.Person.Notes), &stored) != nil || stored.State == nil {
		return vault.Entry{}, false
	}
	stored.Texts = nil
	stored.Parts = nil
	stored.State.Question = detailsErased

	text, err := json.Marshal(stored)
	e.Person.Notes = string(text)
	return vault.NewEntry(e.Ballot, e.Person), err == nil && e.Person.Check() == nil
}

// BookingNoteNames reports whether such an entry names a person. It does not if its own counterparty has a
// longer name: Mary Ann Lee need not be Ann Lee.
func BookingNoteNames(p *vault.Person, name string) bool {
	var note struct {
		Says, Who, Origin string
		Texts             struct{ Who, Name, Text, Note string }
	}
	if json.Unmarshal([]byte(p.Notes), &note) != nil || note.Origin == StarterRule {
		return false
	}
	wanted, longer := banktext.NameWords(name), false
	parties := append(strings.Split(note.Says, alternative), note.Who, note.Texts.Who, note.Texts.Name)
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
