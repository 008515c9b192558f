package inspect

import (
	"cmp"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

// Outcome is the conclusion of a recount, in one word.
type Outcome string

// The outcomes.
const (
	Damaged      Outcome = "damaged"       // the audit has findings, so nothing was counted
	Rewritten    Outcome = "rewritten"     // the ledger contradicts a receipt
	CopiesDiffer Outcome = "copies-differ" // the ledger contradicts another copy
	Differs      Outcome = "differs"       // the recount contradicts something that a party signed
	Forked       Outcome = "forked"        // see [audit.Fork.Grave] and [Equivocated]
	NotAsShown   Outcome = "not-as-shown"  // the visitor was shown another result
	LacksReceipt Outcome = "lacks-receipt" // the ledger ends before a receipt's entry
	CopyHasMore  Outcome = "copy-has-more" // the ledger ends before another copy does
	UnusableFile Outcome = "unusable-file" // a file that the visitor chose proves nothing here
	NoResult     Outcome = "no-result"     // there was nothing to count
	Counted      Outcome = "counted"       // no fault, but some result had nothing to be compared with
	Same         Outcome = "same"
)

// precedence lists the outcomes. If several apply, the first counts.
var precedence = []Outcome{
	Damaged, Rewritten, CopiesDiffer, Differs, Forked, NotAsShown,
	LacksReceipt, CopyHasMore, UnusableFile, NoResult, Counted, Same,
}

// Report is the result of [Run]. Its sentences are those of the audit command, in English.
type Report struct {
	Outcome  Outcome      `json:"outcome"`
	Network  ledger.Hash  `json:"network,omitzero"`
	Name     string       `json:"name"`
	Digest   *ledger.Hash `json:"digest,omitempty"` // of the newest network's ledger
	Entries  uint64       `json:"entries"`
	Failures []string     `json:"failures,omitempty"`
	Warnings []string     `json:"warnings,omitempty"`

	Ballots  []Ballot  `json:"ballots,omitempty"`
	Books    []Book    `json:"books,omitempty"`
	Receipts []Receipt `json:"receipts,omitempty"`
	Others   []Receipt `json:"others,omitempty"` // receipts that do not concern the subject
	Copies   []Receipt `json:"copies,omitempty"`

	Unreadable int  `json:"unreadable"` // see [recount.Ledger.Unreadable]
	Partial    bool `json:"partial"`    // the ledger may have other ballots and books
	// Noted means that a receipt does not match the ledger, but that this mismatch does not affect
	// Outcome.
	Noted bool `json:"noted"`
}

// Book is a recounted book.
type Book struct {
	Title        string   `json:"title"`
	Transactions int      `json:"transactions"`
	Held         []Amount `json:"held,omitempty"`
	Shown        bool     `json:"shown"`       // Held matches the totals on the visitor's page
	Openings     int      `json:"openings"`    // opening balances that match the book of an earlier network
	HasReceipt   bool     `json:"has_receipt"` // the visitor has a receipt for an entry of this book

	ids []record.ContentID // in all networks
}

// Amount is a decimal amount of an asset.
type Amount struct {
	Amount string `json:"amount"`
	Asset  string `json:"asset"`
}

// maxFindings is the number of an audit's findings that a report lists.
const maxFindings = 10

func newReport(a *audit.Report) *Report {
	r := &Report{
		Outcome: Same,
		Network: a.Network,
		Name:    a.Name,
		Digest:  a.Digest,
		Entries: a.Entries,
	}
	for _, f := range a.Findings[:min(len(a.Findings), maxFindings)] {
		r.fail(Damaged, f.String())
	}
	for _, w := range a.Warnings {
		r.Warnings = append(r.Warnings, w.Message)
	}

	for _, f := range a.Forks {
		text := cmp.Or(f.Name, f.Origin.String()) + " " + f.What
		if f.Grave() {
			r.fail(Forked, text)
			r.Failures = append(r.Failures, f.Alarms...)
		} else {
			r.Warnings = append(r.Warnings, text)
		}
	}
	return r
}

// conclude sets the outcome, unless one that takes precedence is set.
func (r *Report) conclude(o Outcome) {
	if slices.Index(precedence, o) < slices.Index(precedence, r.Outcome) {
		r.Outcome = o
	}
}

func (r *Report) fail(o Outcome, why string) {
	r.conclude(o)
	r.Failures = append(r.Failures, why)
}

func (r *Report) addBooks(books []recount.Book, q *Request) {
	for _, b := range books {
		one := Book{Title: b.Title, Transactions: b.Transactions, Openings: b.Agreeing}
		one.ids = append(b.Earlier, b.ID)
		var held []string
		for _, asset := range slices.Sorted(maps.Keys(b.Held)) {
			amount := asset.Text(b.Held[asset].Units)
			one.Held = append(one.Held, Amount{amount, asset.Name()})
			held = append(held, string(asset)+" "+amount)
		}

		switch {
		case b.Newest != q.UpTo: // nothing was shown, or the book has changed since
			r.conclude(Counted)
		case slices.Equal(held, q.Held):
			one.Shown = true
		default:
			r.conclude(NotAsShown)
		}

		for _, why := range b.Failures {
			r.fail(Differs, b.Title+": "+why)
		}
		if b.Skipped != "" {
			r.Warnings = append(r.Warnings, b.Title+": its opening balances were not compared, because this copy lacks the earlier network")
		}
		r.Books = append(r.Books, one)
	}
}
