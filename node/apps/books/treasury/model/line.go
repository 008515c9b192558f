package model

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/vault"
)

// Line is a statement line on its way into the book. The vault stores its JSON form, so a field
// that belongs only to one run needs the tag `json:"-"`.
type Line struct {
	*bank.Line `json:"-"`
	Source     *bankfeed.Source `json:"source"`
	LineState
	Aligned bool `json:"aligned"` // false if a release without a feed stored it

	Ref   string          `json:"-"` // its reference in the account's feed
	Said  banktext.Phrase `json:"-"` // its name and text
	Noted banktext.Phrase `json:"-"` // its other cells
	Notes []uuid.UUID     `json:"-"` // its vault entries, oldest first
	At    int             `json:"-"` // the index of its [ImportedLine] in the run's report
	waits bool            // it has been classified, and cannot be booked yet

	// waitsToMove is the other account, if the line is a transfer that waits.
	waitsToMove *Account

	// HasTransferRow is set if an answer of the current call says that the line is a transfer.
	HasTransferRow bool `json:"-"`
	// OverrulesShown is set if an answer of the current call differs from what facts and rules say.
	OverrulesShown bool `json:"-"`
	// Merges is set once a person has said that the line is the feed line in Repeats.
	Merges bool `json:"-"`

	Earlier    *Line `json:"-"` // its stored form, if it is a row of the file that is being imported
	IsReworded bool  `json:"-"` // the feed has it in other words
}

// LineState holds the decision about an unbooked line, or the open question about a booked line.
type LineState struct {
	Matched  []string `json:"matched,omitempty"`  // the keys of the entries that it is
	LeftOut  string   `json:"left_out,omitempty"` // LeftOutForGood or LeftOutOfPlan
	Distinct bool     `json:"distinct,omitempty"` // release 0.9.0 or older recorded that a match was rejected
	Question string   `json:"question,omitempty"` // why only a person may book it

	// RuledOut lists the candidates that a person has answered with [None].
	RuledOut SeenList `json:"ruled_out,omitempty"`
	// Raised has the references of debts that became candidates through the name in an answer.
	Raised []string `json:"raised,omitempty"`

	// IsRefund is set once a person has called the line a refund, so that its row offers the originals.
	IsRefund bool `json:"is_refund,omitempty"`

	// TransferWith and TransferFund keep a person's answer to a transfer that then had to wait.
	TransferWith string `json:"transfer_with,omitempty"`
	TransferFund string `json:"transfer_fund,omitempty"`

	// Repeats is the reference of a feed line that may be the same payment.
	Repeats string         `json:"repeats,omitempty"`
	Doubt   bankfeed.Doubt `json:"doubt,omitempty"`
	// Batch has the references of the lines that may be the same money: a batch's total if this line is
	// a part, or the parts if this line is the total.
	Batch []string `json:"batch,omitempty"`
	// Guess is set if release 0.9.0 or older booked or matched the line on a guess that nobody has confirmed.
	Guess *StoredGuess `json:"guess,omitempty"`
	// ClearedBefore has the clearing dates that matching the line replaced, by key, for an undo.
	ClearedBefore map[string]book.Date `json:"cleared_before,omitempty"`
}

// StoredGuess is the open question about one line.
type StoredGuess struct {
	Why string `json:"why"`
	Ref string `json:"ref"` // the entry's reference at the time
}

// BatchOf returns the entries that book a line's batch in its other form, as a total or as parts, and
// reports whether a line of that form still waits. Both results are zero if the other lines no longer
// exist.
func (a *Account) BatchOf(l *Line) (entries []*Entry, waits bool) {
	for _, ref := range l.Batch {
		switch other := a.Stored[ref]; {
		case a.ByKey[ref] != nil:
			entries = append(entries, a.ByKey[ref])
		case other == nil, other.LeftOut != "":
		case other.Matched == nil:
			waits = true
		default:
			for _, key := range other.Matched {
				entries = append(entries, a.ByKey[key])
			}
		}
	}
	return entries, waits
}

// InBatch reports whether the account already has a line's money in another form.
func (a *Account) InBatch(l *Line) bool {
	entries, waits := a.BatchOf(l)
	return waits || entries != nil
}

// Values of [LineState.LeftOut].
const (
	LeftOutForGood = "answer"
	LeftOutOfPlan  = "plan" // from a plan of release 0.9.0 or older; the next import offers the line again
)

// Prepare fills in the fields that are derived from the bank's cells. It must be called after they change.
func (l *Line) Prepare() {
	l.Kind = cmp.Or(l.Kind, bank.KindPayment)
	l.Said = banktext.PhraseOf(l.Name, l.Who, l.Text)
	l.Noted = banktext.PhraseOf(l.Note, l.Fund, l.Category)
}

// CompareLines orders lines by date, and then by reference.
func CompareLines(a, b *Line) int {
	return cmp.Or(cmp.Compare(a.Date, b.Date), strings.Compare(a.Ref, b.Ref))
}

// Size returns the line's amount without a sign.
func (l *Line) Size() int64 { return max(l.Units, -l.Units) }

// Subject returns the line's counterparty, or its text if it names none.
func (l *Line) Subject() string { return cmp.Or(l.Party(), l.Text) }

// ProviderID returns the hashes of the IDs that a payment provider has given the line and its original.
func (l *Line) ProviderID() bankfeed.ProviderID {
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
		related[i] = ShortHash(related[i])
	}
	return bankfeed.ProviderID{Kind: l.Kind, ID: ShortHash(l.ID), Related: strings.Join(related, " ")}
}

// ShortHash returns the first 16 hexadecimal digits of a text's SHA-256 hash, or "" for an empty text.
func ShortHash(text string) string {
	if text == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// Excerpt returns the printable beginning of a text.
func Excerpt(text string) string {
	const maxBytes = 300
	text = strings.ToValidUTF8(text[:min(len(text), maxBytes)], "")
	return vault.Clean(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }), " "))
}

// DetailsErased is the [LineState.Question] of a line whose personal data was erased.
const DetailsErased = "its details were erased, so look it up in the statement"

// LeftOutBefore is the [LineState.Question] of a line that may have been skipped as the copy of a line that is gone.
const LeftOutBefore = "you left it out before, but no other statement has it"

// WasCancelled is the [LineState.Question] of a line whose entry was cancelled.
const WasCancelled = "its entry was cancelled, so say what it is"

// DerivedRef matches a line's reference at the start of a transaction's; see PostingRef.
var DerivedRef = regexp.MustCompile(`^b-[0-9a-f]{20}`)

// LineRefLength is the length of a line's reference, without the suffix of a version or a part.
const LineRefLength = len("b-") + 20

// isAbout reports whether a guess is about an entry that nobody has changed since. Both may be nil.
func (g *StoredGuess) isAbout(e *Entry) bool {
	return g != nil && e != nil && e.Ref == g.Ref && !e.allocated
}

// PostingRef returns the reference under which a line is or will be in the book. References cannot
// be reused, so a line gets a numbered one after each reversal.
func (ix *Index) PostingRef(ref string) string {
	current := ref
	for n, version := 2, ref; ix.Known[version]; n++ { // an amendment also takes a number
		reversed := ix.Known[version+books.ReturnsLine]
		version = ref + "/" + strconv.Itoa(n)
		if reversed {
			current = version
		}
	}
	return current
}

// PartRef reserves a reference for a further entry of the line that has an entry with the given one.
func (ix *Index) PartRef(ref string) string {
	for n := 2; ; n++ {
		if part := ref + PartSeparator + strconv.Itoa(n); !ix.Known[part] {
			ix.Known[part] = true
			return part
		}
	}
}

// Reversal returns the correction after which a line can be imported again.
func Reversal(ref string, date book.Date) *books.NewTransaction {
	return &books.NewTransaction{Type: string(book.Correction), Ref: ref + books.ReturnsLine, Target: ref, Date: date.String()}
}

// IsPayout reports whether a provider's statement marks the line as a payout. A file that names the other
// account lists an ordinary transfer.
func (l *Line) IsPayout() bool { return l.Kind == bank.KindTransfer && l.Units < 0 && l.Account == "" }
