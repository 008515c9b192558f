package treasury

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// Releases up to 0.4.0 had no feed. They stored each file's lines apart, and paired the copies at every
// listing. The first use of such data converts it, in one atomic write to the vault for each account.

const (
	// skippedNote is the Name of a vault entry for a line that release 0.4.0 or older skipped. Its
	// Number is the line's reference, and its Notes hold a hash of the line's contents.
	skippedNote = "skipped line of a bank statement"
	// copyQuestion begins the question with which releases up to 0.4.0 marked a copy of a waiting line.
	copyQuestion = "another file had a waiting line"
)

// oldRecord is an import record of release 0.4.0 or older.
type oldRecord struct {
	importRecord
	source bankfeed.Source
	note   uuid.UUID
}

// skippedLines returns the references of the lines in [skippedNote] entries, by hash.
func (ix *bookIndex) skippedLines() (map[string]string, error) {
	notes, err := ix.reader().Notes(ix.Balance, skippedNote)
	refs := map[string]string{}
	for _, e := range notes {
		refs[e.Person.Notes] = e.Person.Number
	}
	return refs, err
}

func oldLines(a *model.Account) []*model.Line {
	lines := slices.DeleteFunc(slices.Collect(maps.Values(a.Stored)), func(l *model.Line) bool { return l.Aligned })
	slices.SortFunc(lines, model.CompareLines)
	return lines
}

func (ix *bookIndex) needsConversion(a *model.Account) bool {
	return len(ix.oldRecords[a])+len(oldLines(a)) > 0
}

// convert converts the accounts that need it. The index is out of date afterwards.
func (ix *bookIndex) convert(ctx context.Context) error {
	rules, err := ix.rulesOf(ix.Balance)
	if err != nil {
		return err
	}
	skipping := map[string]bool{}
	for r, source := range rules.sources {
		skipping[source] = skipping[source] || (r.What == model.AsSkipped && isLineRef(r.Says))
	}

	for _, a := range ix.OwnAccounts { // first for all accounts, since they share their transfers
		for _, r := range slices.Backward(ix.oldRecords[a]) { // after an undo, a later import booked the line again
			for _, ref := range r.Refs {
				ix.attribute(bankfeed.Row{Ref: withoutSuffix(ref)}, &r.source)
			}
		}
	}
	for _, a := range ix.OwnAccounts {
		if !ix.needsConversion(a) {
			continue
		}
		c := &conversion{bookIndex: ix, account: a, skipping: skipping, into: redirects{}, store: map[string]*model.Line{}}
		// An entry is missing if another process has just converted the account.
		if err := c.run(ctx); err != nil && !errors.Is(err, vault.ErrNoEntry) {
			return fmt.Errorf("converting the statements of %s: %w", a.Label, err)
		}
	}
	return nil
}

// conversion builds one account's feed.
type conversion struct {
	*bookIndex
	account  *model.Account
	skipping map[string]bool // the imports whose skipped lines are unknown

	files []*bankfeed.Import
	into  redirects
	store map[string]*model.Line // the lines to write
	erase []uuid.UUID
}

func (c *conversion) run(ctx context.Context) error {
	a := c.account
	postings, err := c.Books.Statement(ctx, books.StatementQuestion{BookQuestion: c.question, Of: a.ID.String()}, nil)
	if err != nil {
		return err
	}
	c.listBooked(postings)
	c.listStored()

	// One file may already be in the feed, if a vault with the old records was adopted again.
	c.files = slices.DeleteFunc(c.files, func(file *bankfeed.Import) bool { return slices.ContainsFunc(a.Imports, file.Is) })
	c.listUnrecorded(a, postings)
	a.Imports = append(a.Imports, c.files...)
	all := a.Imports
	earlier := len(all) - len(c.files)

	for n, file := range c.files {
		c.into.apply(all)
		_, everyLine := bankfeed.LinesOf(all)
		feed, _ := bankfeed.LinesOf(all[:earlier+n])
		refs := make([]string, len(file.Rows))
		for i, row := range file.Rows {
			refs[i] = row.Ref
		}
		pairs, _ := c.alignWith(a, feed, file, c.wordings(a, refs))
		for i, p := range pairs {
			if ref := file.Rows[i].Ref; p.Line != nil && !listedTogether(everyLine[ref], everyLine[p.Line.Ref]) {
				c.settle(file, file.Rows[i], p)
			}
		}
	}
	c.into.apply(all)
	if c.Err != nil {
		return c.Err
	}

	var lines []*model.Line
	_, feed := bankfeed.LinesOf(a.Imports)
	for _, ref := range slices.Sorted(maps.Keys(c.store)) {
		l := c.store[ref]
		if feed[ref] == nil && l.Source.Import != "" {
			c.erase = append(c.erase, l.Notes...)
			continue
		}
		if strings.HasPrefix(l.Question, copyQuestion) {
			l.Question = ""
		}
		l.Repeats = c.into.resolve(l.Repeats)
		lines = append(lines, l)
	}
	return c.saveFeed(ctx, a, lines, c.erase)
}

func (c *conversion) fileOf(source bankfeed.Source) *bankfeed.Import {
	file := &bankfeed.Import{Source: source.WithoutDefaults(), Changed: true, Converted: true}
	if at := slices.IndexFunc(c.files, file.Is); at >= 0 {
		return c.files[at]
	}
	c.files = append(c.files, file)
	return file
}

// listBooked adds the lines and the closing balances that the old records name.
func (c *conversion) listBooked(postings *books.BookStatement) {
	rows := map[string]bankfeed.Row{}
	for _, row := range c.bookedRows(c.account, postings) {
		rows[row.Ref] = row
	}
	for ref, l := range c.account.Stored {
		rows[ref] = feedRow(l)
	}

	owners := map[string]*bankfeed.Import{} // an undo left its records behind, so the last one counts
	for _, r := range c.oldRecords[c.account] {
		for _, ref := range r.Refs {
			owners[withoutSuffix(ref)] = c.fileOf(r.source)
		}
	}
	for _, r := range c.oldRecords[c.account] {
		file := c.fileOf(r.source)
		c.erase = append(c.erase, r.note)
		if r.Closing != nil {
			file.Closing = r.Closing
			file.Cover(r.Closing.Date)
		}
		for n, ref := range slices.Concat(r.Refs, r.Shared) {
			row, exists := rows[withoutSuffix(ref)]
			if n < len(r.IDs) {
				row.ID = r.IDs[n]
			}
			isShared := n >= len(r.Refs)
			bookedByFile := owners[row.Ref] == file && c.account.Stored[row.Ref] == nil
			if exists && (isShared || bookedByFile) {
				file.Add(row)
			}
		}
	}
}

// listStored adds the waiting and matched lines. A line that was matched with another file's line is
// merged with it.
func (c *conversion) listStored() {
	matchedWith := map[string]*model.Line{}
	for _, l := range oldLines(c.account) {
		c.store[l.Ref] = l
		if l.Source.Import != "" {
			c.fileOf(*l.Source).Add(feedRow(l))
		}
		if len(l.Matched) == 0 {
			continue
		}

		key := l.Matched[0]
		if first := matchedWith[key]; c.account.Imported(c.account.ByKey[key]) {
			c.into[l.Ref] = key
		} else if first != nil {
			c.into[l.Ref] = first.Ref
		} else {
			matchedWith[key] = l
		}
	}

	// An interrupted import, or another reading of a file, named some lines twice.
	c.into.apply(c.files)
	for _, file := range c.files {
		seen := map[string]bool{}
		file.Rows = slices.DeleteFunc(file.Rows, func(row bankfeed.Row) bool {
			again := seen[row.Ref]
			seen[row.Ref] = true
			return again
		})
	}
}

// settle merges a waiting copy into the line that it repeats. It never cancels an entry.
func (c *conversion) settle(file *bankfeed.Import, row bankfeed.Row, p bankfeed.Pairing) {
	later, earlier := c.store[row.Ref], c.store[p.Line.Ref]
	waits := func(l *model.Line) bool { return l != nil && l.Matched == nil && c.account.ByKey[l.Ref] == nil }
	matchRejected := func(l *model.Line) bool { return l != nil && l.Distinct }
	if matchRejected(later) || matchRejected(earlier) {
		return
	}

	// A saved plan skips the line that was marked as the copy, so the original must stay.
	repeat, original := later, p.Line.Ref
	if waits(earlier) && (!waits(later) || strings.HasPrefix(earlier.Question, copyQuestion)) {
		repeat, original = earlier, row.Ref
	}
	bothBooked := c.account.ByKey[row.Ref] != nil && c.account.ByKey[p.Line.Ref] != nil
	certain := p.Doubt == bankfeed.NoDoubt && !c.skipping[file.Source.Import] // its skipped line may have been the copy

	// A skipped copy leaves a hole in its file, so the donor's next gift can look like the missing line.
	skipped := func(in bankfeed.Listing) bool { return c.skipping[in.File.Source.Import] }
	hasHole := c.skipping[file.Source.Import] || (p.Nearby && slices.ContainsFunc(p.Line.Listings, skipped))
	looksRepeated := p.Doubt != bankfeed.Unclear && (certain || !p.NamesConflict())

	switch {
	case waits(repeat) && certain:
		c.into[repeat.Ref] = original
	case waits(repeat):
		repeat.Repeats = original
		repeat.Doubt = max(p.Doubt, bankfeed.Unclear)
	case hasHole && !p.SameID:
	case bothBooked && looksRepeated:
		doubled := &model.Line{Line: &bank.Line{Date: row.Date, Units: row.Units}, Source: &file.Source, Ref: row.Ref}
		doubled.Repeats = original
		doubled.Doubt = bankfeed.Redated
		c.store[row.Ref] = doubled
	}
}
