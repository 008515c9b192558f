package treasury

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// importNote is the Name of a vault entry that records which lines were booked from a file. Its
// Number is the import's ID, and its Notes hold an importRecord as JSON. A large import takes
// several entries.
const importNote = "import of a bank statement"

// These keep an importRecord below [vault.MaxNotes].
const (
	refsPerRecord = 100
	idsPerRecord  = 18
)

type importRecord struct {
	Account string       `json:"account"`          // one of its aliases
	Number  string       `json:"number,omitempty"` // the account at the bank, if the user selected one
	Refs    []string     `json:"refs"`
	IDs     []providerID `json:"ids,omitempty"`    // one for each of Refs, or none
	Shared  []string     `json:"shared,omitempty"` // in place of Refs: lines that another file has too

	Closing *closingBalance `json:"closing,omitempty"` // in place of Refs
}

// closingBalance is the last balance of a statement.
type closingBalance struct {
	Date  book.Date `json:"date"`
	Units int64     `json:"units"` // with the bank's sign
}

// SayReverse is the option to reverse an import.
const SayReverse problem.Option = "reverse"

// reversalSuffix marks the correction that reverses an imported line. Unlike a correction made by
// hand, it allows the line to be imported again.
const reversalSuffix = "/reversed"

// importIDs returns the IDs that the import of a file, given by its SHA-256 digest, has under each of
// an account's aliases. A new import gets the first.
func importIDs(d *vault.Deriver, account books.StableID, digest []byte) (ids []string) {
	for _, alias := range account.Keys() {
		ids = append(ids, d.Ref("file", alias, string(digest)))
	}
	return ids
}

// postingRef returns the reference under which a line is or will be in the book. References cannot
// be reused, so a line gets a numbered one after each reversal.
func (ix *bookIndex) postingRef(ref string) string {
	current := ref
	for n, version := 2, ref; ix.known[version]; n++ { // an amendment also takes a number
		reversed := ix.known[version+reversalSuffix]
		version = ref + "/" + strconv.Itoa(n)
		if reversed {
			current = version
		}
	}
	return current
}

// bookedLine holds a booked line's import and provider ID.
type bookedLine struct {
	source *lineSource // nil if release 0.1.0 booked it
	id     providerID
}

// bookedLines calls each with the records of a book's lines, and returns their imports, oldest first.
func (t *Treasury) bookedLines(b *books.BookBalance, each func(key string, _ bookedLine)) (imports []*lineSource, err error) {
	entries, err := t.notes(b, importNote)
	for _, e := range entries {
		var r importRecord
		if json.Unmarshal([]byte(e.Person.Notes), &r) != nil || len(r.Refs) == 0 {
			continue
		}
		source := &lineSource{Import: e.Person.Number, Account: r.Account, Number: r.Number}
		imports = append(imports, source)
		for i, ref := range r.Refs { // if an import was interrupted or reversed, a later one booked the line
			booked := bookedLine{source: source}
			if i < len(r.IDs) {
				booked.id = r.IDs[i]
			}
			each(ref[:min(len(ref), lineRefLength)], booked)
		}
	}
	return imports, err
}

// recordedImports returns the imports that have booked lines, oldest first.
func (t *Treasury) recordedImports(b *books.BookBalance) ([]*lineSource, error) {
	return t.bookedLines(b, func(string, bookedLine) {})
}

// sameFile reports whether a line came from the file that is being imported.
func (s *statement) sameFile(source *lineSource) bool {
	return s.file != nil && source != nil && slices.Contains(s.file.ids, source.Import) &&
		(source.Number == "" || s.file.Number == "" || source.Number == s.file.Number)
}

// checkReading refuses to take more lines from a file while the book has lines from it that the
// current reading does not yield: the same money would be booked twice.
func (s *statement) checkReading() error {
	stale := 0
	for _, e := range s.account.entries {
		if !e.taken && s.sameFile(e.record.source) {
			stale++
		}
	}
	if stale == 0 || len(s.acts) == 0 && !slices.ContainsFunc(s.lines, func(l *line) bool { return s.out.Lines[l.at].State == LineWrong }) {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "read-differently", "reverse the earlier import with "+s.out.options.Say(SayReverse)+", and then import the file again",
		"this file was imported before and read differently (%s), so nothing was written", problem.Plural(stale, "line differs", "lines differ"))
}

// record returns the vault entries that list the lines about to be booked.
func (s *statement) record(acts []bankAct) (entries []privateEntry, err error) {
	var sources []*lineSource
	bySource := map[*lineSource][]bankAct{}
	size := refsPerRecord
	for _, a := range acts {
		if bySource[a.line.Source] == nil {
			sources = append(sources, a.line.Source)
		}
		bySource[a.line.Source] = append(bySource[a.line.Source], a)
		if a.line.ID != "" || a.line.Related != "" {
			size = idsPerRecord
		}
	}

	for _, source := range sources {
		for some := range slices.Chunk(bySource[source], size) {
			r := importRecord{Account: source.Account, Number: source.Number}
			for _, a := range some {
				r.Refs = append(r.Refs, a.ref)
				if size == idsPerRecord {
					r.IDs = append(r.IDs, a.line.providerID())
				}
			}
			e, err := newNote(s.balance, importNote, source.Import, r)
			if err != nil {
				return nil, err
			}
			entries = append(entries, privateEntry{Entry: s.deriver.Entry(s.bookID, source.Import, e.Person.Notes, e.Person)})
		}
	}
	return entries, nil
}

// recordClosing stores the file's closing balance, if it has one, for reconciliation.
func (s *statement) recordClosing(ctx context.Context, held *bank.Held) error {
	if held == nil || len(s.lines) == 0 {
		return nil
	}
	r := importRecord{Account: s.file.Account, Closing: &closingBalance{held.Date, held.Units}}
	e, err := newNote(s.balance, importNote, s.file.Import, r)
	if err != nil {
		return err
	}
	_, err = s.put(ctx, []privateEntry{{Entry: s.deriver.Entry(s.bookID, s.file.Import, e.Person.Notes, e.Person)}})
	return err
}

// hasClosings reports whether any import has a closing balance, without parsing the records.
func (t *Treasury) hasClosings(b *books.BookBalance) (bool, error) {
	notes, err := t.notes(b, importNote)
	return slices.ContainsFunc(notes, func(e vault.Entry) bool { return strings.Contains(e.Person.Notes, `"closing":`) }), err
}

// eachClosing calls do for the closing balance of each import, oldest first.
func (t *Treasury) eachClosing(b *books.BookBalance, do func(*vault.Entry, *importRecord)) error {
	entries, err := t.notes(b, importNote)
	for i := range entries {
		var r importRecord
		if json.Unmarshal([]byte(entries[i].Person.Notes), &r) == nil && r.Closing != nil {
			do(&entries[i], &r)
		}
	}
	return err
}

// PastImport summarises what remains of the import of one file.
type PastImport struct {
	ID      string     `json:"import"`
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Lines   int        `json:"lines"` // booked, and not reversed
	Since   book.Date  `json:"since"`
	Until   book.Date  `json:"until"`
	Net     string     `json:"net"` // the change in the account's balance
	Waiting int        `json:"waiting,omitempty"`
	Matched int        `json:"matched,omitempty"`
	Rules   int        `json:"rules,omitempty"` // those that it created
	// Shared counts the lines that another imported statement has too. They stay until that is reversed too,
	// and the other figures of a reversal exclude them.
	Shared int `json:"shared,omitempty"`
	// Unrecorded is set if its lines were found by reading the file again; see [ReverseFile].
	Unrecorded bool `json:"unrecorded,omitempty"`

	units int64
	keys  map[string]bool // of its entries
	notes []uuid.UUID     // its stored lines and rules
}

func (i *PastImport) cover(a *ownAccount, date book.Date) {
	i.Account = a.Label
	i.Asset = a.Asset
	i.Since = min(cmp.Or(i.Since, date), date)
	i.Until = max(i.Until, date)
}

// Imports lists the imports into a book that are not reversed, newest first.
func (t *Treasury) Imports(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	all, err := t.pastImports(ctx, q, b, new(undo), p)
	return slices.DeleteFunc(all, func(i PastImport) bool { return i.Account == "" }), err
}

// pastImports is like Imports, but includes those that left nothing but rules. It also fills in the
// lines that u keeps.
func (t *Treasury) pastImports(ctx context.Context, q books.BookQuestion, b *books.BookBalance, u *undo, p problem.Progress) ([]PastImport, error) {
	sources, err := t.recordedImports(b)
	if err != nil {
		return nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	shares, err := t.sharedLines(b)
	if err != nil {
		return nil, err
	}
	rules, err := t.notes(b, ruleNote)
	if err != nil || len(sources)+len(stored)+len(rules)+len(shares.notes)+len(u.unrecorded) == 0 {
		return nil, err
	}
	ix, err := t.indexBook(ctx, q, b, stored, p)
	if err != nil {
		return nil, err
	}

	var order []*PastImport
	byID := map[string]*PastImport{}
	get := func(id string) *PastImport {
		if byID[id] == nil {
			byID[id] = &PastImport{ID: id, keys: map[string]bool{}}
			order = append(order, byID[id])
		}
		return byID[id]
	}
	for _, source := range sources {
		get(source.Import)
	}
	for _, l := range stored {
		i := get(l.Source.Import)
		i.notes = append(i.notes, l.notes...)
	}
	for _, e := range rules {
		i := get(e.Person.Number)
		i.Rules++
		i.notes = append(i.notes, e.ID)
	}
	for _, e := range shares.notes {
		i := get(e.Person.Number)
		i.notes = append(i.notes, e.ID)
	}
	// share counts a line for all imports that have it, and returns the one that takes it over from u, if any.
	share := func(a *ownAccount, ref string, date book.Date, owner *lineSource) *lineSource {
		others := shares.besides(ref, owner)
		if len(others) == 0 {
			return nil
		}
		for _, source := range append(others, owner) {
			if source != nil && slices.Contains(a.id.Keys(), source.Account) {
				i := get(source.Import)
				i.cover(a, date)
				i.Shared++
			}
		}
		if owner == nil || u.id == "" || owner.Import != u.id {
			return nil
		}
		return others[0]
	}
	for _, a := range ix.own {
		aliases := a.id.Keys()
		for _, e := range a.entries {
			e.record.source = cmp.Or(e.record.source, u.unrecorded[e.key])
			if heir := share(a, e.key, e.date, e.record.source); heir != nil {
				u.keepEntry(e, heir)
				continue
			}
			if e.record.source == nil {
				continue
			}
			i := get(e.record.source.Import)
			i.keys[e.key] = true // even if it was amended into another account
			if slices.Contains(aliases, e.record.source.Account) {
				i.cover(a, e.date)
				i.units += e.units * books.SignOf(a.Class)
			}
		}
		for _, l := range a.stored {
			if heir := share(a, l.ref, l.Date, l.Source); heir != nil {
				u.keepLine(l, heir)
				continue
			}
			i := get(l.Source.Import)
			if len(i.keys) == 0 { // otherwise the dates are those of the booked lines
				i.cover(a, l.Date)
			}
			if l.Matched == nil {
				i.Waiting++
			} else {
				i.Matched++
			}
			if i.ID == u.id {
				u.clearings = append(u.clearings, a.restoredClearings(l)...)
			}
		}
	}

	var all []PastImport
	for _, i := range slices.Backward(order) {
		i.Lines = len(i.keys)
		if i.Account != "" {
			i.Net = i.Asset.Text(i.units)
		}
		if i.ID != "" && i.Lines+i.Shared+len(i.notes) > 0 {
			all = append(all, *i)
		}
	}
	return all, nil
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
	ids := importIDs(d, books.StableIDOf(b, of.OfID), digest.Sum(nil))
	if len(ids) == 1 || t.Vault == nil {
		return ids[0], nil
	}
	past, err := t.Imports(ctx, in.BookQuestion, p)
	if at := slices.IndexFunc(past, func(i PastImport) bool { return slices.Contains(ids, i.ID) }); at >= 0 {
		return past[at].ID, nil
	}
	return ids[0], err
}
