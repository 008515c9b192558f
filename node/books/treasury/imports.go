package treasury

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"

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

// refsPerRecord keeps an importRecord below [vault.MaxNotes].
const refsPerRecord = 100

type importRecord struct {
	Account string   `json:"account"`          // one of its aliases
	Number  string   `json:"number,omitempty"` // the account at the bank, if the user selected one
	Refs    []string `json:"refs"`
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
func (s *statement) postingRef(ref string) string {
	next := ref
	for n := 2; s.known[next+reversalSuffix]; n++ {
		next = ref + "/" + strconv.Itoa(n)
	}
	return next
}

// importRecords calls each for the records of all imports into a book, oldest first.
func (t *Treasury) importRecords(b *books.BookBalance, each func(id string, r importRecord)) error {
	for e, err := range t.Vault.Named(importNote, books.VaultKeys(b)...) {
		if err != nil {
			return err
		}
		var r importRecord
		if json.Unmarshal([]byte(e.Person.Notes), &r) == nil {
			each(e.Person.Number, r)
		}
	}
	return nil
}

// loadEarlier finds the lines that were booked from the same file before.
func (s *statement) loadEarlier() error {
	return s.importRecords(s.balance, func(id string, r importRecord) {
		otherAccount := r.Number != "" && s.mapping.Number != "" && r.Number != s.mapping.Number
		if !slices.Contains(s.ids, id) || otherAccount {
			return
		}
		for _, ref := range r.Refs {
			s.earlier[ref] = true
		}
	})
}

// checkReading refuses to book more lines from a file while the book has lines from it that the
// current reading does not yield: the same money would be booked twice.
func (s *statement) checkReading() error {
	stale := 0
	for i := range s.others {
		if s.earlier[s.others[i].Ref] {
			stale++
		}
	}
	if stale == 0 || len(s.acts) == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "read-differently", "reverse the earlier import with "+s.mapping.Say(SayReverse)+", and then import the file again",
		"this file was imported before and read differently (%s), so nothing was written", problem.Plural(stale, "line differs", "lines differ"))
}

// record returns the vault entries that list the lines about to be booked.
func (s *statement) record(lines []bankAct) (entries []privateEntry, err error) {
	for some := range slices.Chunk(lines, refsPerRecord) {
		r := importRecord{Account: s.accountID.String(), Number: s.mapping.Number}
		for i := range some {
			r.Refs = append(r.Refs, some[i].post.Ref)
		}
		notes, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		e := s.deriver.Entry(s.bookID, s.ids[0], string(notes), vault.Person{Name: importNote, Number: s.ids[0], Notes: string(notes)})
		entries = append(entries, privateEntry{Entry: e})
	}
	return entries, nil
}

// PastImport summarises the transactions that were booked from one file and are not reversed.
type PastImport struct {
	ID      string     `json:"import"`
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Lines   int        `json:"lines"`
	Since   book.Date  `json:"since"`
	Until   book.Date  `json:"until"`
	Net     string     `json:"net"` // the change in the account's balance

	accountID string
	units     int64
	dates     map[string]book.Date // by reference
}

func (i *PastImport) add(l *books.BookLine) {
	if i.Lines++; i.Since == 0 {
		i.Since = l.Date // an account's lines are in date order
	}
	i.Until, i.units, i.dates[l.Ref] = l.Date, i.units+l.Units, l.Date
}

// Imports lists the imports into a book that are not reversed, newest first.
func (t *Treasury) Imports(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	var all []PastImport
	position, byRef := map[string]int{}, map[string]int{}
	err = t.importRecords(b, func(id string, r importRecord) {
		if _, ok := position[id]; !ok {
			position[id], all = len(all), append(all, PastImport{ID: id, accountID: r.Account, dates: map[string]book.Date{}})
		}
		for _, ref := range r.Refs { // if an import was interrupted, a later one booked the line
			byRef[ref] = position[id]
		}
	})
	if err != nil || len(all) == 0 {
		return nil, err
	}
	for _, a := range b.Accounts {
		aliases := books.StableIDOf(b, a.ID).Keys()
		if !slices.ContainsFunc(all, func(i PastImport) bool { return slices.Contains(aliases, i.accountID) }) {
			continue
		}
		of, err := t.Books.Statement(ctx, books.StatementQuestion{BookQuestion: q, Of: a.ID.String()}, p)
		if err != nil {
			return nil, err
		}
		for i := range of.Lines {
			l := &of.Lines[i]
			if at, ok := byRef[l.Ref]; ok && !l.Reversed && slices.Contains(aliases, all[at].accountID) {
				all[at].Account, all[at].Asset = a.Label, a.Asset
				all[at].add(l)
			}
		}
	}
	all = slices.DeleteFunc(all, func(i PastImport) bool { return i.Lines == 0 })
	for i := range all {
		all[i].Net = all[i].Asset.Text(all[i].units)
	}
	slices.Reverse(all)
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

// ReverseImport books a correction for every transaction of an import, newest first. If the book
// refuses one, none is written. Each correction has the date of its transaction, or today's date
// if that period is closed. Afterwards the lines can be imported again.
func (t *Treasury) ReverseImport(ctx context.Context, q books.BookQuestion, id string, dryRun bool, p problem.Progress) (*PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	all, err := t.Imports(ctx, q, p)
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
		if date, ok := found.dates[one.Ref]; ok {
			post := &books.NewTransaction{Type: string(book.Correction), Ref: one.Ref + reversalSuffix, Target: one.Ref}
			if date > b.Closed {
				post.Date = date.String()
			}
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: post})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.Reverse(act.Batch)
	tried, err := t.Books.Act(ctx, act, p)
	if err != nil {
		return nil, err
	}
	for i := range tried.Batch {
		if why := tried.Batch[i].Refused; why != nil {
			refused := *why
			refused.Detail = fmt.Sprintf("%s cannot be reversed, so nothing was written: %s", act.Batch[i].Post.Target, why.Detail)
			if why.Reason != "network-ended" {
				refused.Hint = "first reverse the later imports or transactions that depend on it"
			}
			return nil, &refused
		}
	}
	for done := 0; !dryRun && done < len(act.Batch); done += linesPerWrite {
		part := books.BookAct{Book: act.Book, Batch: act.Batch[done:min(done+linesPerWrite, len(act.Batch))]}
		if _, err := t.Books.Act(ctx, part, partProgress(p, done, len(act.Batch))); err != nil {
			return nil, err
		}
	}
	return found, nil
}
