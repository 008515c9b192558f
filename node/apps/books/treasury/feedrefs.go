package treasury

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// A new feed line's reference is a keyed hash of its account's stable ID and its contents, so that a
// repeated import finds the line. The reference never changes: rows of later files
// get it by alignment with the feed.

func isLineRef(ref string) bool {
	return len(ref) == model.LineRefLength && strings.HasPrefix(ref, "b-") && strings.Trim(ref[2:], "0123456789abcdef") == ""
}

// withoutSuffix returns a line's reference, given that of a version or a part of its transaction.
func withoutSuffix(ref string) string { return ref[:min(len(ref), model.LineRefLength)] }

// fields returns the texts from which a line's reference is derived.
func (w *writer) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), w.Account.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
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

	for _, l := range w.Lines {
		var candidates []string
		for _, account := range w.Account.Aliases {
			candidates = append(candidates, w.deriver.Ref(w.fields(account, l.Line)...))
		}
		var skippedAs string
		if len(skipped) > 0 {
			skippedAs = skipped[model.ShortHash(fmt.Sprintf("%q", w.fields(w.Account.StableID.String(), l.Line)))]
		}

		var listed, named string
		for _, ref := range append(candidates, skippedAs) {
			if feed[ref] != nil || w.Known[w.PostingRef(ref)] {
				listed = cmp.Or(listed, ref)
			} else if ruled[ref] != "" {
				named = cmp.Or(ref, named)
			}
		}
		l.Ref = cmp.Or(listed, named, candidates[0])
		if ruled[l.Ref] == model.AsSkipped && listed == "" { // it may have been skipped as the copy of a line that is gone
			l.Question = model.LeftOutBefore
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
		Rows:    make([]bankfeed.Row, 0, len(w.Lines)),
		Changed: true,
	}
	file.NotesOpening = true
	for _, i := range w.Account.Imports {
		if w.sameFile(&i.Source) {
			file.NotesOpening = i.NotesOpening
			file.Source = i.Source // it may have been imported under another of the account's IDs
			w.file.Import = i.Source.Import
		}
	}

	var total int64
	for _, l := range w.Lines {
		total += l.Units
		row := feedRow(l)
		if read.Held != nil {
			_, row.Pending = slices.BinarySearch(read.Held.Pending, l.Line.Line)
		}
		file.Add(row)
		if file.Export == "" && l.ID != "" {
			file.Export = model.ShortHash(read.Profile + " " + l.ID[:max(0, strings.IndexFunc(l.ID, isIDSeparator))])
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
	file.Unread = unreadRows(read)
	return file
}

// isIDSeparator finds the end of the prefix by which providers tell their kinds of ID apart, as in
// "ch_1".
func isIDSeparator(r rune) bool { return r == '_' || unicode.IsSpace(r) }

// join gives a line the reference of the feed line that it repeats, or else an unused reference.
func (w *writer) join(l *model.Line, p bankfeed.Pairing, feed map[string]*bankfeed.Line) {
	reworded := p.IsReworded()
	if p.Line != nil && p.Doubt == bankfeed.NoDoubt {
		booked := w.Known[w.PostingRef(p.Line.Ref)]
		if !w.options.Alike || !booked || !reworded || w.sameFile(&p.Line.Listings[0].File.Source) {
			cancelled := booked && w.Account.ByKey[p.Line.Ref] == nil // the index has no text for a cancelled entry
			w.repeat(l, p.Line.Ref, reworded && !cancelled)
			return
		}
	}

	// Another payment may have had the same contents.
	for n := 1; feed[l.Ref] != nil; n++ {
		l.Ref = w.deriver.Ref(append(w.fields(w.Account.Aliases[0], l.Line), strconv.Itoa(n))...)
		l.Question = ""
	}
	if p.Doubt != bankfeed.NoDoubt && !w.options.Alike {
		l.Repeats = p.Line.Ref
		l.Doubt = p.Doubt
	}
}

// repeat gives a line the reference and the decision of a feed line.
func (w *writer) repeat(l *model.Line, ref string, reworded bool) {
	l.IsReworded = reworded
	l.Ref = ref
	l.Question = ""

	stored := w.Account.Stored[ref]
	if stored == nil {
		return
	}
	l.Earlier = stored
	l.Notes = stored.Notes
	l.LineState = stored.LineState
	if !reworded || l.LeftOut == model.LeftOutOfPlan { // rules and answers decide again
		l.LeftOut = ""
	}
	if l.Question == model.DetailsErased {
		l.Question = ""
	}
	if reworded && !w.sameFile(stored.Source) && banktext.NamingWords(stored.Party()+" "+stored.Text) != nil {
		kept := *stored.Line // the row may have been paired only by count
		kept.Line = l.Line.Line
		l.Line = &kept
		l.Prepare()
	}
}

// replaceImport adds the file to the feed, in place of an earlier reading of it.
func (w *writer) replaceImport(file *bankfeed.Import, feed map[string]*bankfeed.Line) {
	w.file.listed = file
	at := slices.IndexFunc(w.Account.Imports, file.Is)
	if at < 0 {
		w.Account.Imports = append(w.Account.Imports, file)
		return
	}

	earlier, listed := w.Account.Imports[at], file.Refs()
	for _, row := range earlier.Rows {
		if listed[row.Ref] || len(feed[row.Ref].Listings) > 1 {
			continue
		}
		if l := w.Account.Stored[row.Ref]; l != nil {
			w.Stale = append(w.Stale, l)
			delete(w.Account.Stored, row.Ref)
		} else if w.Account.ByKey[row.Ref] != nil {
			w.file.misread++
			file.Add(row) // so that an undo still finds it
		}
	}
	file.Revision = earlier.Revision
	file.Notes = earlier.Notes
	w.file.isReadDifferently = !slices.Equal(file.Rows, earlier.Rows)
	file.Changed = w.file.isReadDifferently || !reflect.DeepEqual(file.Header, earlier.Header)
	w.Account.Imports[at] = file
}
