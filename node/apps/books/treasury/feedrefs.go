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
func (w *writer) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), w.account.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
}

// deriveReferences derives each line's reference from its contents. It prefers a reference that is
// already in use under any of the account's IDs.
func (w *writer) deriveReferences(feed map[string]*bankfeed.Line) error {
	skipped, err := w.ix.skippedLines()
	if err != nil {
		return err
	}
	ruled := map[string]string{}
	for _, r := range w.ix.rules.Rules {
		ruled[r.Says] = cmp.Or(ruled[r.Says], r.What)
	}

	for _, l := range w.lines {
		var candidates []string
		for _, account := range w.account.aliases {
			candidates = append(candidates, w.deriver.Ref(w.fields(account, l.Line)...))
		}
		var skippedAs string
		if len(skipped) > 0 {
			skippedAs = skipped[shortHash(fmt.Sprintf("%q", w.fields(w.account.id.String(), l.Line)))]
		}

		var listed, named string
		for _, ref := range append(candidates, skippedAs) {
			if _, answered := w.options.Answers[ref]; feed[ref] != nil || w.known[w.postingRef(ref)] {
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
// describeFile also sets w.file.Import to the ID of that import.
func (w *writer) describeFile(read *bank.Statement) *bankfeed.Import {
	file := &bankfeed.Import{
		Source:  w.file.WithoutDefaults(),
		Rows:    make([]bankfeed.Row, 0, len(w.lines)),
		Changed: true,
	}
	file.NotesOpening = true
	for _, i := range w.account.imports {
		if w.sameFile(&i.Source) {
			file.NotesOpening = i.NotesOpening
			file.Source = i.Source // it may have been imported under another of the account's IDs
			w.file.Import = i.Source.Import
		}
	}

	var total int64
	for _, l := range w.lines {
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
func (a Answer) insistsOnBooking(l *line, repeated string) bool {
	if a.seenOf() != "" {
		return a.books() && a.seenOf().has(seenEntry, repeated)
	}
	return a.books() && a.mayHaveShownMatch(l.Party())
}

// join gives a line the reference of the feed line that it repeats, or else an unused reference.
func (w *writer) join(l *line, p bankfeed.Pairing, feed map[string]*bankfeed.Line) {
	answer, answered := w.options.Answers[l.ref]
	reworded := p.IsReworded()
	if p.Line != nil && p.Doubt == bankfeed.NoDoubt {
		insists := w.options.Alike || (answered && answer.insistsOnBooking(l, p.Line.Ref))
		booked := w.known[w.postingRef(p.Line.Ref)]
		if !insists || !booked || !reworded || w.sameFile(&p.Line.Listings[0].File.Source) {
			cancelled := booked && w.account.byKey[p.Line.Ref] == nil // the index has no text for a cancelled entry
			w.repeat(l, p.Line.Ref, reworded && !cancelled)
			return
		}
	}

	// Another payment may have had the same contents.
	for n := 1; feed[l.ref] != nil; n++ {
		l.ref = w.deriver.Ref(append(w.fields(w.account.aliases[0], l.Line), strconv.Itoa(n))...)
		l.Question = ""
	}
	if p.Doubt != bankfeed.NoDoubt && !w.options.Alike {
		l.Repeats = p.Line.Ref
		l.Doubt = p.Doubt
	}
	if l.Doubt == bankfeed.Redated && w.account.stored[l.Repeats] != nil && w.classifier.mayBeTyped(l) { // booking it would double a manual entry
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
func (w *writer) repeat(l *line, ref string, reworded bool) {
	// Release 0.4.0 proposed to skip a reworded row as a copy. Such an answer must not skip the feed
	// line.
	if answer, ok := w.options.Answers[l.ref]; ok && l.ref != ref && answer.What != AsSkipped {
		w.options.Answers[ref] = cmp.Or(w.options.Answers[ref], answer)
	}
	if reworded {
		l.rewordedAs = l.ref
	}
	l.ref = ref
	l.Question = ""

	stored := w.account.stored[ref]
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
	if reworded && !w.sameFile(stored.Source) && banktext.NamingWords(stored.Party()+" "+stored.Text) != nil {
		kept := *stored.Line // the row may have been paired only by count
		kept.Line = l.Line.Line
		l.Line = &kept
		l.prepare()
	}
}

// replaceImport adds the file to the feed, in place of an earlier reading of it.
func (w *writer) replaceImport(file *bankfeed.Import, feed map[string]*bankfeed.Line) {
	w.file.listed = file
	at := slices.IndexFunc(w.account.imports, file.Is)
	if at < 0 {
		w.account.imports = append(w.account.imports, file)
		return
	}

	earlier, listed := w.account.imports[at], file.Refs()
	for _, row := range earlier.Rows {
		if listed[row.Ref] || len(feed[row.Ref].Listings) > 1 {
			continue
		}
		if l := w.account.stored[row.Ref]; l != nil {
			w.stale = append(w.stale, l)
			delete(w.account.stored, row.Ref)
		} else if w.account.byKey[row.Ref] != nil {
			w.file.misread++
			file.Add(row) // so that an undo still finds it
		}
	}
	file.Revision = earlier.Revision
	file.Notes = earlier.Notes
	file.Changed = !slices.Equal(file.Rows, earlier.Rows) || !reflect.DeepEqual(file.Header, earlier.Header)
	w.account.imports[at] = file
}
