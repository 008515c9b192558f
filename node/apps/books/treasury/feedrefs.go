package treasury

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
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
func (s *statement) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), s.out.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
}

// joinFeed aligns the file with the account's feed, and gives each of its lines a reference. It rejects
// answers that match none of the lines, since they belong to another statement.
func (s *statement) joinFeed(read *bank.Statement, postings *books.BookStatement) error {
	if len(s.lines) == 0 {
		return nil
	}
	unrecorded := s.listUnrecorded(s.account, postings)
	feed, byRef := feedOf(s.account.imports)
	if err := s.deriveReferences(byRef); err != nil {
		return err
	}
	file := s.describeFile(read)

	pairs := make([]pairing, len(s.lines))
	var missing []*feedLine
	if len(feed) > 0 {
		words := make([]wording, len(s.lines))
		for i, l := range s.lines {
			words[i] = wordingOf(l.Line)
		}
		pairs, missing = s.alignWith(s.account, feed, file, words)
	}

	answered := false
	s.in.Answers = maps.Clone(s.in.Answers)
	for i, l := range s.lines {
		s.join(l, pairs[i], byRef)
		if e := s.account.byKey[l.ref]; e != nil && e.source == nil && byRef[l.ref] == nil { // a transfer
			unrecorded.add(importRow{Ref: l.ref, Date: l.Date, Units: l.Units})
			unrecorded.changed = true
		}
		_, before := s.in.Answers[file.rows[i].Ref]
		_, after := s.in.Answers[l.ref]
		answered = answered || before || after
		file.rows[i].Ref = l.ref
	}
	if len(s.in.Answers) > 0 && !answered {
		return problem.Refuse(problem.ClassBad, "bad-table", "create a plan for this statement",
			"the plan is of another statement or account: it has none of these lines").Try(problem.GiveOption, "dry-run")
	}

	s.out.unrecorded = &feedImport{source: file.source}
	isUnrecorded := unrecorded.refs()
	for _, row := range file.rows {
		if isUnrecorded[row.Ref] {
			s.out.unrecorded.add(row)
		}
	}
	s.findBatches(file, feed, pairs)
	s.warnOfMissing(file, missing)
	s.replaceImport(file, byRef)
	s.dropSettledQuestions(s.account, s.lines)
	return nil
}

// deriveReferences derives each line's reference from its contents. It prefers a reference that is
// already in use under any of the account's IDs.
func (s *statement) deriveReferences(feed map[string]*feedLine) error {
	skipped, err := s.skippedLines()
	if err != nil {
		return err
	}
	ruled := map[string]string{}
	for _, r := range s.rules.Rules {
		ruled[r.Says] = cmp.Or(ruled[r.Says], r.What)
	}

	for _, l := range s.lines {
		var candidates []string
		for _, account := range s.account.aliases {
			candidates = append(candidates, s.deriver.Ref(s.fields(account, l.Line)...))
		}
		var skippedAs string
		if len(skipped) > 0 {
			skippedAs = skipped[shortHash(fmt.Sprintf("%q", s.fields(s.account.id.String(), l.Line)))]
		}

		var listed, named string
		for _, ref := range append(candidates, skippedAs) {
			if _, answered := s.in.Answers[ref]; feed[ref] != nil || s.known[s.postingRef(ref)] {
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

// describeFile returns the import of the file, with the references that its lines have so far.
func (s *statement) describeFile(read *bank.Statement) *feedImport {
	file := &feedImport{
		source:  s.file.withoutDefaults(),
		rows:    make([]importRow, 0, len(s.lines)),
		changed: true,
	}
	file.NotesOpening = true
	for _, i := range s.account.imports {
		if s.sameFile(&i.source) {
			file.NotesOpening = i.NotesOpening
			file.source = i.source // it may have been imported under another of the account's IDs
			s.file.Import = i.source.Import
			s.out.importID = i.source.Import
		}
	}

	var total int64
	for _, l := range s.lines {
		total += l.Units
		row := l.row()
		if read.Held != nil {
			_, row.Pending = slices.BinarySearch(read.Held.Pending, l.Line.Line)
		}
		file.add(row)
		if file.Export == "" && l.ID != "" {
			file.Export = shortHash(read.Profile + " " + l.ID[:max(0, strings.IndexFunc(l.ID, isIDSeparator))])
		}
	}
	if held := read.Held; held != nil {
		file.Closing = &closingBalance{Date: held.Date, Units: held.Units, Later: held.Later, AsOf: held.AsOf}
		file.Opening = new(held.Units - total)
		file.cover(held.Date)
	}
	for _, closing := range read.PossiblyHeld {
		file.PossibleOpenings = append(file.PossibleOpenings, closing-total)
	}
	return file
}

// isIDSeparator finds the end of the prefix by which providers tell their kinds of ID apart, as in "ch_1".
func isIDSeparator(r rune) bool { return r == '_' || unicode.IsSpace(r) }

// join gives a line the reference of the feed line that it repeats, or else an unused reference.
func (s *statement) join(l *line, p pairing, feed map[string]*feedLine) {
	answer, answered := s.in.Answers[l.ref]
	reworded := p.likeness != identical
	if p.line != nil && p.doubt == noDoubt {
		insists := s.in.Alike || answered && answer.What != AsSkipped && answer.What != AsLater && !answer.isUnchanged()
		booked := s.known[s.postingRef(p.line.ref)]
		if !insists || !booked || !reworded || s.sameFile(&p.line.listings[0].file.source) {
			cancelled := booked && s.account.byKey[p.line.ref] == nil // the index has no text for a cancelled entry
			s.repeat(l, p.line.ref, reworded && !cancelled)
			return
		}
	}

	// Another payment may have had the same contents.
	for n := 1; feed[l.ref] != nil; n++ {
		l.ref = s.deriver.Ref(append(s.fields(s.account.aliases[0], l.Line), strconv.Itoa(n))...)
		l.Question = ""
	}
	if p.doubt != noDoubt && !s.in.Alike {
		l.Repeats = p.line.ref
		l.Doubt = p.doubt
	}
	if l.Doubt == redated && s.account.stored[l.Repeats] != nil && s.mayBeTyped(l) { // booking it would double a manual entry
		l.Doubt = unclear
	}
}

// mayBeTyped reports whether a line resembles an entry that was not booked from a statement of the account.
func (s *statement) mayBeTyped(l *line) bool {
	near := within(s.account.byAmount[l.Units], l.Date.AddDays(-daysToClear), l.Date.AddDays(daysToClear))
	return s.matchEntry(l, slices.DeleteFunc(slices.Clone(near), s.account.imported)).grade != unrelated
}

// repeat gives a line the reference and the decision of a feed line.
func (s *statement) repeat(l *line, ref string, reworded bool) {
	// Release 0.4.0 proposed to skip a reworded row as a copy. Such an answer must not skip the feed
	// line.
	if answer, ok := s.in.Answers[l.ref]; ok && l.ref != ref && answer.What != AsSkipped {
		s.in.Answers[ref] = cmp.Or(s.in.Answers[ref], answer)
	}
	if reworded {
		l.rewordedAs = l.ref
	}
	l.ref = ref
	l.Question = ""

	stored := s.account.stored[ref]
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
	if reworded && !s.sameFile(stored.Source) && namingWords(stored.Party()+" "+stored.Text) != nil {
		kept := *stored.Line // the row may have been paired only by count
		kept.Line = l.Line.Line
		l.Line = &kept
		l.prepare()
	}
}

// replaceImport adds the file to the feed, in place of an earlier reading of it.
func (s *statement) replaceImport(file *feedImport, feed map[string]*feedLine) {
	s.file.listed = file
	at := slices.IndexFunc(s.account.imports, file.is)
	if at < 0 {
		s.account.imports = append(s.account.imports, file)
		return
	}

	earlier, listed := s.account.imports[at], file.refs()
	for _, row := range earlier.rows {
		if listed[row.Ref] || len(feed[row.Ref].listings) > 1 {
			continue
		}
		if l := s.account.stored[row.Ref]; l != nil {
			s.stale = append(s.stale, l)
			delete(s.account.stored, row.Ref)
		} else if s.account.byKey[row.Ref] != nil {
			s.file.misread++
			file.add(row) // so that an undo still finds it
		}
	}
	file.Revision = earlier.Revision
	file.notes = earlier.notes
	file.changed = !slices.Equal(file.rows, earlier.rows) || !reflect.DeepEqual(file.importHeader, earlier.importHeader)
	s.account.imports[at] = file
}

// warnOfMissing warns of feed lines that a file should list but does not. It omits a line if the
// inbox already asks whether one of the file's rows repeats it.
func (s *statement) warnOfMissing(file *feedImport, lines []*feedLine) {
	if len(lines) == 0 {
		return
	}
	listed, asked := file.refs(), map[string]bool{}
	for _, l := range slices.Concat(s.account.waiting, s.account.doubled) {
		asked[l.ref] = asked[l.ref] || listed[l.Repeats]
		asked[l.Repeats] = asked[l.Repeats] || listed[l.ref]
	}
	for _, l := range slices.AppendSeq(slices.Clone(s.lines), maps.Values(s.account.stored)) {
		for _, ref := range l.Batch {
			asked[l.ref] = asked[l.ref] || listed[ref]
			asked[ref] = asked[ref] || listed[l.ref]
		}
	}

	lines = slices.DeleteFunc(lines, func(f *feedLine) bool {
		return asked[f.ref] || s.account.byKey[f.ref] == nil && s.account.stored[f.ref] == nil
	})
	if len(lines) > 0 {
		first := lines[0]
		s.out.Warnings = append(s.out.Warnings, fmt.Sprintf(
			"this file lacks %s that an earlier statement has for its days, such as %s on %v. Check whether the bank has withdrawn or changed it",
			problem.Plural(len(lines), "line", "lines"), s.out.Asset.Text(first.units), first.listings[0].date))
	}
}
