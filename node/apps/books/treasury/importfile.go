package treasury

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// statementFile identifies the file that is being imported.
type statementFile struct {
	bankfeed.Source

	// ids holds the import's ID under each of the account's aliases.
	ids []string

	// listed is the file as the feed records it. It is nil if the file has no lines.
	listed *bankfeed.Import

	// misread counts the entries that an earlier import of this file booked, but that the file does
	// not yield as it is read now.
	misread int

	// isReadDifferently is set if an earlier import of this file yielded other rows.
	isReadDifferently bool
}

// read parses the file into w.Lines. source has the import's defaults.
func (w *writer) read(file io.Reader, m bank.Mapping, source bankfeed.Source) (*bank.Statement, error) {
	m.Card = w.Account.Class == book.Payable
	digest := sha256.New()
	read, err := bank.Read(io.TeeReader(file, digest), w.Account.Asset, m)
	if bad := new(sheet.FileError); errors.As(err, &bad) {
		return nil, refuseStatement(bad, err)
	}
	if err != nil {
		return nil, err
	}

	ids := importIDs(w.deriver, w.Account.StableID, digest.Sum(nil))
	source.Import = ids[0]
	source.Account = w.Account.StableID.String()
	source.Number = m.Number
	w.file = &statementFile{Source: source, ids: ids}

	w.Lines = make([]*model.Line, len(read.Lines))
	for i := range read.Lines {
		w.Lines[i] = &model.Line{Line: &read.Lines[i], Source: &w.file.Source}
		w.Lines[i].Prepare()
	}

	w.out.options = m.Options
	w.out.importID = ids[0]
	w.out.cardSign = read.CardSign
	w.out.ownAccount = read.OwnAccount
	w.out.Profile = read.Profile
	w.out.Withheld = read.Withheld
	w.out.LeftOut = read.LeftOut
	w.out.Unmoved = read.Unmoved
	w.out.Others = read.Others
	w.out.Told = read.Told
	w.out.Unread = read.Unread
	w.out.Warnings = read.Warnings
	if read.Turned && w.in.signRemembered {
		w.out.Warnings = append(w.out.Warnings, fmt.Sprintf(
			"amounts without a minus sign are read as money out, because of your answer for an earlier file. "+
				"If they came in, this file needs %s; undo any import of it first", m.Say(bank.SayOut, "-")))
	}
	for _, f := range read.Findings {
		w.out.Lines = append(w.out.Lines, model.ImportedLine{Line: f.Line, State: model.LineUnreadable, Why: f.Message})
	}
	return read, nil
}

// joinFeed aligns the file with the account's feed, and gives each of its lines a reference.
func (w *writer) joinFeed(read *bank.Statement, postings *books.BookStatement) error {
	if len(w.Lines) == 0 {
		return nil
	}
	unrecorded := w.ix.listUnrecorded(w.Account, postings)
	feed, byRef := bankfeed.LinesOf(w.Account.Imports)
	if err := w.deriveReferences(byRef); err != nil {
		return err
	}
	file := w.describeFile(read)
	w.out.importID = w.file.Import

	pairs := make([]bankfeed.Pairing, len(w.Lines))
	var missing []*bankfeed.Line
	if len(feed) > 0 {
		words := make([]bankfeed.Wording, len(w.Lines))
		for i, l := range w.Lines {
			words[i] = bankfeed.WordingOf(l.Line)
		}
		pairs, missing = w.ix.alignWith(w.Account, feed, file, words)
	}

	for i, l := range w.Lines {
		w.join(l, pairs[i], byRef)
		// An entry that no import lists is a transfer, so it is added to the unrecorded import here.
		if e := w.Account.ByKey[l.Ref]; e != nil && e.Source == nil && byRef[l.Ref] == nil {
			unrecorded.Add(bankfeed.Row{Ref: l.Ref, Date: l.Date, Units: l.Units})
			unrecorded.Changed = true
		}
		file.Rows[i].Ref = l.Ref
	}

	w.out.unrecorded = &bankfeed.Import{Source: file.Source}
	isUnrecorded := unrecorded.Refs()
	for _, row := range file.Rows {
		if isUnrecorded[row.Ref] {
			w.out.unrecorded.Add(row)
		}
	}
	w.findBatches(file, feed, pairs)
	w.warnOfMissing(file, missing)
	w.replaceImport(file, byRef)
	w.ix.dropSettledQuestions(w.Account, w.Lines)
	return nil
}

// warnOfMissing warns of feed lines that a file should list but does not. It omits a line if the
// inbox already asks whether one of the file's rows repeats it.
func (w *writer) warnOfMissing(file *bankfeed.Import, lines []*bankfeed.Line) {
	if len(lines) == 0 {
		return
	}
	listed, asked := file.Refs(), map[string]bool{}
	for _, l := range slices.Concat(w.Account.Waiting, w.Account.Doubled) {
		asked[l.Ref] = asked[l.Ref] || listed[l.Repeats]
		asked[l.Repeats] = asked[l.Repeats] || listed[l.Ref]
	}
	for _, l := range slices.AppendSeq(slices.Clone(w.Lines), maps.Values(w.Account.Stored)) {
		for _, ref := range l.Batch {
			asked[l.Ref] = asked[l.Ref] || listed[ref]
			asked[ref] = asked[ref] || listed[l.Ref]
		}
	}

	lines = slices.DeleteFunc(lines, func(f *bankfeed.Line) bool {
		return asked[f.Ref] || (w.Account.ByKey[f.Ref] == nil && w.Account.Stored[f.Ref] == nil)
	})
	if len(lines) > 0 {
		first := lines[0]
		w.out.Warnings = append(w.out.Warnings, fmt.Sprintf(
			"this file lacks %s that an earlier statement has for its days, such as %s on %v. Check whether the bank has withdrawn or changed it",
			problem.Plural(len(lines), "line", "lines"), w.out.Asset.Text(first.Units), first.Listings[0].Date))
	}
}
