package treasury

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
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
	IDs     []providerID `json:"ids,omitempty"` // one for each of Refs, or none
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

// bookedLines returns the records of a book's lines by reference, and their imports, oldest first.
func (t *Treasury) bookedLines(b *books.BookBalance) (lines map[string]bookedLine, imports []*lineSource, err error) {
	entries, err := t.notes(b, importNote)
	lines = map[string]bookedLine{}
	for _, e := range entries {
		var r importRecord
		if json.Unmarshal([]byte(e.Person.Notes), &r) != nil {
			continue
		}
		source := &lineSource{Import: e.Person.Number, Account: r.Account, Number: r.Number}
		imports = append(imports, source)
		for i, ref := range r.Refs { // if an import was interrupted or reversed, a later one booked the line
			booked := bookedLine{source: source}
			if i < len(r.IDs) {
				booked.id = r.IDs[i]
			}
			lines[ref[:min(len(ref), lineRefLength)]] = booked
		}
	}
	return lines, imports, err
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
	bySource := map[*lineSource][]*line{}
	size := refsPerRecord
	for _, a := range acts {
		if bySource[a.line.Source] == nil {
			sources = append(sources, a.line.Source)
		}
		bySource[a.line.Source] = append(bySource[a.line.Source], a.line)
		if a.line.ID != "" || a.line.Related != "" {
			size = idsPerRecord
		}
	}

	for _, source := range sources {
		for some := range slices.Chunk(bySource[source], size) {
			r := importRecord{Account: source.Account, Number: source.Number}
			for _, l := range some {
				r.Refs = append(r.Refs, s.out.Lines[l.at].Ref)
				if size == idsPerRecord {
					r.IDs = append(r.IDs, l.providerID())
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
	all, err := t.pastImports(ctx, q, b, p)
	return slices.DeleteFunc(all, func(i PastImport) bool { return i.Account == "" }), err
}

// pastImports is like Imports, but includes those that left nothing but rules.
func (t *Treasury) pastImports(ctx context.Context, q books.BookQuestion, b *books.BookBalance, p problem.Progress) ([]PastImport, error) {
	_, sources, err := t.bookedLines(b)
	if err != nil {
		return nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	rules, err := t.notes(b, ruleNote)
	if err != nil || len(sources)+len(stored)+len(rules) == 0 {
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
	for _, a := range ix.own {
		aliases := a.id.Keys()
		for _, e := range a.entries {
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
			i := get(l.Source.Import)
			if len(i.keys) == 0 { // otherwise the dates are those of the booked lines
				i.cover(a, l.Date)
			}
			if l.Matched == nil {
				i.Waiting++
			} else {
				i.Matched++
			}
		}
	}

	var all []PastImport
	for _, i := range slices.Backward(order) {
		i.Lines = len(i.keys)
		if i.Account != "" {
			i.Net = i.Asset.Text(i.units)
		}
		if i.ID != "" && i.Lines+len(i.notes) > 0 {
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

// reversal returns the correction after which a line can be imported again. It has the date of its
// transaction, or today's if that period is closed.
func reversal(b *books.BookBalance, ref string, date book.Date) *books.NewTransaction {
	post := &books.NewTransaction{Type: string(book.Correction), Ref: ref + reversalSuffix, Target: ref}
	if date > b.Closed {
		post.Date = date.String()
	}
	return post
}

// ReverseImport reverses every transaction of an import, as amended, and removes its waiting lines,
// matches and rules. If the book refuses one correction, nothing changes. Afterwards the lines can be
// imported again, and other statements' lines that matched them wait in the inbox.
func (t *Treasury) ReverseImport(ctx context.Context, q books.BookQuestion, id string, dryRun bool, p problem.Progress) (*PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	all, err := t.pastImports(ctx, q, b, p)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(all, func(i PastImport) bool { return i.ID == id })
	if at < 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-import", "give the same file, unchanged, and the same account as for the import",
			"the account has no lines from this file, or they are reversed already")
	}
	found := &all[at]
	act := books.BookAct{Book: b.ID.String(), DryRun: true}
	err = t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		if found.keys[entryKey(one)] && !one.Reversed && one.Type != book.Correction {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: reversal(b, one.Ref, one.Date)})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.Reverse(act.Batch)
	if err := t.reverseAll(ctx, act, dryRun, p); err != nil {
		return nil, err
	}
	if dryRun {
		return found, nil
	}
	if err := t.forgetMapping(ctx, id); err != nil {
		return nil, err
	}
	if err := t.forgetNotes(ctx, found.notes); err != nil {
		return nil, err
	}
	return found, t.updateInbox(ctx, q, false, p)
}

// reverseAll tries a batch of corrections, and then writes it.
func (t *Treasury) reverseAll(ctx context.Context, act books.BookAct, dryRun bool, p problem.Progress) error {
	if len(act.Batch) == 0 {
		return nil
	}
	tried, err := t.Books.Act(ctx, act, p)
	if err != nil {
		return err
	}
	for i := range tried.Batch {
		if why := tried.Batch[i].Refused; why != nil {
			refused := *why
			refused.Detail = fmt.Sprintf("%s cannot be reversed, so nothing was written: %s", act.Batch[i].Post.Target, why.Detail)
			refused.Hint = "first reverse the later imports or transactions that depend on it"
			return &refused
		}
	}
	for done := 0; !dryRun && done < len(act.Batch); done += linesPerWrite {
		part := books.BookAct{Book: act.Book, Batch: act.Batch[done:min(done+linesPerWrite, len(act.Batch))]}
		if _, err := t.Books.Act(ctx, part, partProgress(p, done, len(act.Batch))); err != nil {
			return err
		}
	}
	return nil
}
