package treasury

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"io"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// SayReverse is the option to reverse an import.
const SayReverse problem.Option = "reverse"

// importIDs returns the IDs that the import of a file, given by its SHA-256 digest, has under each of
// an account's aliases. A new import gets the first.
func importIDs(d *vault.Deriver, account books.StableID, digest []byte) (ids []string) {
	for _, alias := range account.Keys() {
		ids = append(ids, d.Ref("file", alias, string(digest)))
	}
	return ids
}

// sameFile reports whether a line came from the file that is being imported.
func (w *writer) sameFile(source *bankfeed.Source) bool {
	if w.file == nil || source == nil {
		return false
	}
	return slices.Contains(w.file.ids, source.Import) && source.FitsNumber(w.file.Number)
}

// checkReading refuses a file that was imported before and is now parsed differently, if it would
// add any lines. The same money could otherwise be booked twice.
func (w *writer) checkReading() error {
	stale := w.file.misread
	if stale == 0 || (len(w.booker.Acts) == 0 && !slices.ContainsFunc(w.Lines, func(l *model.Line) bool { return w.out.Lines[l.At].State == model.LineWrong })) {
		return nil
	}
	return problem.Refuse(problem.ClassUnread, "read-differently", "reverse the earlier import with "+w.out.options.Say(SayReverse)+", and then import the file again",
		"this file was imported before and read differently (%s), so nothing was written", problem.Plural(stale, "line differs", "lines differ"))
}

// PastImport summarises the import of one file, with the current state of its lines.
type PastImport struct {
	ID      string     `json:"import"`
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Listed  int        `json:"listed"` // the number of lines in the file
	Lines   int        `json:"lines"`  // the number that are booked, and not reversed
	Since   book.Date  `json:"since"`
	Until   book.Date  `json:"until"`
	Net     string     `json:"net"` // the change in the account's balance
	Waiting int        `json:"waiting,omitempty"`
	Matched int        `json:"matched,omitempty"`
	Rules   int        `json:"rules,omitempty"` // the number of rules that the import created
	// Shared counts the lines that another imported statement has too. They stay until that is
	// reversed too, and the other figures of a reversal exclude them.
	Shared int `json:"shared,omitempty"`

	// Unrecorded is set if its lines were found by reading the file again; see [Treasury.ReverseFile].
	Unrecorded bool `json:"unrecorded,omitempty"`

	position int
	notes    []uuid.UUID // the vault entries of the import's rules
}

// Imports lists the imports into a book that are not reversed, newest first.
func (t *Treasury) Imports(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	if notes, err := t.reader().Notes(b, importNote, lineNote); err != nil || len(notes) == 0 {
		return nil, err
	}
	ix, err := t.indexAll(ctx, q, b, p)
	if err != nil {
		return nil, err
	}
	rules, err := t.reader().Notes(b, ruleNote)

	var all []PastImport
	for _, a := range ix.OwnAccounts {
		_, feed := bankfeed.LinesOf(a.Imports)
		for _, file := range a.Imports {
			if file.Source.Import != model.UnrecordedImport {
				isFirst := func(f *bankfeed.Line) bool { return f.Listings[0].File == file }
				all = append(all, ix.summarise(a, file, feed, rules, isFirst))
			}
		}
	}
	slices.SortFunc(all, func(a, b PastImport) int { return b.position - a.position })
	return all, err
}

// summarise describes an import. Its totals include only the lines for which counts returns true.
func (ix *bookIndex) summarise(a *model.Account, file *bankfeed.Import, feed map[string]*bankfeed.Line, rules []vault.Entry, counts func(*bankfeed.Line) bool) PastImport {
	i := PastImport{
		ID:       file.Source.Import,
		Account:  a.Label,
		Asset:    a.Asset,
		Listed:   len(file.Rows),
		Since:    file.First,
		Until:    file.Last,
		position: file.Position,
	}
	var units int64
	for _, row := range file.Rows {
		f, l := feed[row.Ref], a.Stored[row.Ref]
		if slices.ContainsFunc(f.Listings, func(in bankfeed.Listing) bool { return in.File != file }) {
			i.Shared++
		}
		// An amendment may have moved the entry to another account.
		isBooked := func(in *model.Account) bool { return in.ByKey[row.Ref] != nil }
		switch {
		case !counts(f):
		case l == nil && slices.ContainsFunc(ix.OwnAccounts, isBooked):
			i.Lines++
			if e := a.ByKey[row.Ref]; e != nil {
				units += e.Units * books.SignOf(a.Class)
			}
		case l == nil, l.LeftOut != "":
		case l.Matched == nil:
			i.Waiting++
		default:
			i.Matched++
		}
	}
	i.Net = a.Asset.Text(units)

	for _, note := range rules {
		var r struct{ Says string }
		if note.Person.Number != i.ID || json.Unmarshal([]byte(note.Person.Notes), &r) != nil {
			continue
		}
		// A rule that skips a single line belongs to the import for which that line counts.
		if f := feed[r.Says]; f == nil || counts(f) {
			i.Rules++
			i.notes = append(i.notes, note.ID)
		}
	}
	return i
}

// ImportOf returns the ID under which a file is imported into an account.
func (t *Treasury) ImportOf(ctx context.Context, in Importing, file io.Reader, d *vault.Deriver, p problem.Progress) (string, error) {
	b, of, err := t.findAccount(ctx, &in, p)
	if err != nil {
		return "", err
	}
	digest := sha256.New()
	if _, err := io.Copy(digest, io.LimitReader(file, bank.MaxBytes)); err != nil {
		return "", err
	}
	ids := importIDs(d, b.StableIDOf(of.OfID), digest.Sum(nil))
	if len(ids) == 1 || t.Vault == nil {
		return ids[0], nil
	}
	past, err := t.Imports(ctx, in.BookQuestion, p)
	if at := slices.IndexFunc(past, func(i PastImport) bool { return slices.Contains(ids, i.ID) }); at >= 0 {
		return past[at].ID, nil
	}
	return ids[0], err
}
