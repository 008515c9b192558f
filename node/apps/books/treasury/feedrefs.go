package treasury

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
)

// A new feed line's reference is a keyed hash of its account's stable ID and its contents, so that a
// saved plan and a repeated import find the line. The reference never changes: rows of later files
// get it by alignment with the feed.

// derivedRef matches a line's reference at the start of a transaction's; see postingRef.
var derivedRef = regexp.MustCompile(`^b-[0-9a-f]{20}`)

const lineRefLength = len("b-") + 20

func isLineRef(ref string) bool {
	return len(ref) == lineRefLength && strings.HasPrefix(ref, "b-") && strings.Trim(ref[2:], "0123456789abcdef") == ""
}

// withoutSuffix returns a line's reference, given that of a version or a part of its transaction.
func withoutSuffix(ref string) string { return ref[:min(len(ref), lineRefLength)] }

// fields returns the texts from which a line's reference is derived.
func (c *classifier) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), c.account.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
}

// deriveReferences derives each line's reference from its contents. It prefers a reference that is
// already in use under any of the account's IDs.
func (c *classifier) deriveReferences(feed map[string]*bankfeed.Line) error {
	skipped, err := c.skippedLines()
	if err != nil {
		return err
	}
	ruled := map[string]string{}
	for _, r := range c.rules.Rules {
		ruled[r.Says] = cmp.Or(ruled[r.Says], r.What)
	}

	for _, l := range c.lines {
		var candidates []string
		for _, account := range c.account.aliases {
			candidates = append(candidates, c.deriver.Ref(c.fields(account, l.Line)...))
		}
		var skippedAs string
		if len(skipped) > 0 {
			skippedAs = skipped[shortHash(fmt.Sprintf("%q", c.fields(c.account.id.String(), l.Line)))]
		}

		var listed, named string
		for _, ref := range append(candidates, skippedAs) {
			if _, answered := c.in.Answers[ref]; feed[ref] != nil || c.known[c.postingRef(ref)] {
				listed = cmp.Or(listed, ref)
			} else if answered || ruled[ref] != "" {
				named = cmp.Or(ref, named)
			}
		}
		l.ref = cmp.Or(listed, named, candidates[0])
		if ruled[l.ref] == AsSkipped && listed == "" { // it may have been skipped as the copy of a line that is gone
			l.Question = leftOutBefore
		}
	}
	return nil
}

// describeFile builds the [bankfeed.Import] that records the file being imported, with one row for each
// line. The rows have the references that were derived from the lines' contents, which may still
// change when the lines are matched with earlier imports. If the same file was imported before,
// describeFile also sets c.file.Import to the ID of that import.
func (c *classifier) describeFile(read *bank.Statement) *bankfeed.Import {
	file := &bankfeed.Import{
		Source:  c.file.WithoutDefaults(),
		Rows:    make([]bankfeed.Row, 0, len(c.lines)),
		Changed: true,
	}
	file.NotesOpening = true
	for _, i := range c.account.imports {
		if c.sameFile(&i.Source) {
			file.NotesOpening = i.NotesOpening
			file.Source = i.Source // it may have been imported under another of the account's IDs
			c.file.Import = i.Source.Import
		}
	}

	var total int64
	for _, l := range c.lines {
		total += l.Units
		row := l.row()
		if read.Held != nil {
			_, row.Pending = slices.BinarySearch(read.Held.Pending, l.Line.Line)
		}
		file.Add(row)
		if file.Export == "" && l.ID != "" {
			file.Export = shortHash(read.Profile + " " + l.ID[:max(0, strings.IndexFunc(l.ID, isIDSeparator))])
		}
	}
	if held := read.Held; held != nil {
		file.Closing = &bankfeed.ClosingBalance{Date: held.Date, Units: held.Units, Later: held.Later, AsOf: held.AsOf}
		file.Opening = new(held.Units - total)
		file.Cover(held.Date)
	}
	for _, closing := range read.PossiblyHeld {
		file.PossibleOpenings = append(file.PossibleOpenings, closing-total)
	}
	return file
}

// isIDSeparator finds the end of the prefix by which providers tell their kinds of ID apart, as in
// "ch_1".
func isIDSeparator(r rune) bool { return r == '_' || unicode.IsSpace(r) }

// insistsOnBooking reports whether an answer books its line, although the line was shown as a repeat of the
// feed line with a reference.
func (a *Answer) insistsOnBooking(l *line, repeated string) bool {
	if a.seen != "" {
		return a.books() && a.seen.has(seenEntry, repeated)
	}
	return a.books() && a.mayHaveShownMatch(l.Party())
}

// join gives a line the reference of the feed line that it repeats, or else an unused reference.
func (c *classifier) join(l *line, p bankfeed.Pairing, feed map[string]*bankfeed.Line) {
	answer, answered := c.in.Answers[l.ref]
	reworded := p.IsReworded()
	if p.Line != nil && p.Doubt == bankfeed.NoDoubt {
		insists := c.in.Alike || (answered && answer.insistsOnBooking(l, p.Line.Ref))
		booked := c.known[c.postingRef(p.Line.Ref)]
		if !insists || !booked || !reworded || c.sameFile(&p.Line.Listings[0].File.Source) {
			cancelled := booked && c.account.byKey[p.Line.Ref] == nil // the index has no text for a cancelled entry
			c.repeat(l, p.Line.Ref, reworded && !cancelled)
			return
		}
	}

	// Another payment may have had the same contents.
	for n := 1; feed[l.ref] != nil; n++ {
		l.ref = c.deriver.Ref(append(c.fields(c.account.aliases[0], l.Line), strconv.Itoa(n))...)
		l.Question = ""
	}
	if p.Doubt != bankfeed.NoDoubt && !c.in.Alike {
		l.Repeats = p.Line.Ref
		l.Doubt = p.Doubt
	}
	if l.Doubt == bankfeed.Redated && c.account.stored[l.Repeats] != nil && c.mayBeTyped(l) { // booking it would double a manual entry
		l.Doubt = bankfeed.Unclear
	}
}

// mayBeTyped reports whether a line resembles an entry that was not booked from a statement of the
// account.
func (c *classifier) mayBeTyped(l *line) bool {
	near := within(c.account.byAmount[l.Units], l.Date.AddDays(-daysToClear), l.Date.AddDays(daysToClear))
	return c.matchEntry(l, slices.DeleteFunc(slices.Clone(near), c.account.imported)).grade != unrelated
}

// repeat gives a line the reference and the decision of a feed line.
func (c *classifier) repeat(l *line, ref string, reworded bool) {
	// Release 0.4.0 proposed to skip a reworded row as a copy. Such an answer must not skip the feed
	// line.
	if answer, ok := c.in.Answers[l.ref]; ok && l.ref != ref && answer.What != AsSkipped {
		c.in.Answers[ref] = cmp.Or(c.in.Answers[ref], answer)
	}
	if reworded {
		l.rewordedAs = l.ref
	}
	l.ref = ref
	l.Question = ""

	stored := c.account.stored[ref]
	if stored == nil {
		return
	}
	l.earlier = stored
	l.notes = stored.notes
	l.lineState = stored.lineState
	if !reworded || l.LeftOut == leftOutOfPlan { // rules and answers decide again
		l.LeftOut = ""
	}
	if l.Question == detailsErased {
		l.Question = ""
	}
	if reworded && !c.sameFile(stored.Source) && banktext.NamingWords(stored.Party()+" "+stored.Text) != nil {
		kept := *stored.Line // the row may have been paired only by count
		kept.Line = l.Line.Line
		l.Line = &kept
		l.prepare()
	}
}

// replaceImport adds the file to the feed, in place of an earlier reading of it.
func (c *classifier) replaceImport(file *bankfeed.Import, feed map[string]*bankfeed.Line) {
	c.file.listed = file
	at := slices.IndexFunc(c.account.imports, file.Is)
	if at < 0 {
		c.account.imports = append(c.account.imports, file)
		return
	}

	earlier, listed := c.account.imports[at], file.Refs()
	for _, row := range earlier.Rows {
		if listed[row.Ref] || len(feed[row.Ref].Listings) > 1 {
			continue
		}
		if l := c.account.stored[row.Ref]; l != nil {
			c.stale = append(c.stale, l)
			delete(c.account.stored, row.Ref)
		} else if c.account.byKey[row.Ref] != nil {
			c.file.misread++
			file.Add(row) // so that an undo still finds it
		}
	}
	file.Revision = earlier.Revision
	file.Notes = earlier.Notes
	file.Changed = !slices.Equal(file.Rows, earlier.Rows) || !reflect.DeepEqual(file.Header, earlier.Header)
	c.account.imports[at] = file
}
