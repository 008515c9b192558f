package treasury

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// feedOutline holds the parts of a book's feeds that the balance check needs: references, dates,
// amounts and decisions. It has no names, texts or provider IDs.
type feedOutline struct {
	Imports []outlinedImport `json:"imports"`
	Lines   []outlinedLine   `json:"lines"`
}

type outlinedImport struct {
	Source bankfeed.Source `json:"source"`
	bankfeed.Header
	Rows []bankfeed.Row `json:"rows"`
}

type outlinedLine struct {
	Account string       `json:"account"`
	Row     bankfeed.Row `json:"row"`
	model.LineState
}

func (ix *bookIndex) outline() (o feedOutline) {
	for _, a := range ix.OwnAccounts {
		account := a.StableID.String()
		for n, i := range a.Imports {
			rows := slices.Clone(i.Rows)
			for r := range rows {
				rows[r].ID = bankfeed.ProviderID{}
			}
			// The bank's order within a day could help to identify donors.
			slices.SortFunc(rows, func(x, y bankfeed.Row) int { return cmp.Or(cmp.Compare(x.Date, y.Date), cmp.Compare(x.Ref, y.Ref)) })
			header := bankfeed.Header{Opening: i.Opening, Closing: i.Closing, PossibleOpenings: i.PossibleOpenings, Unread: i.Unread}

			// The position replaces the bank's account number, which distinguishes imports of the same file.
			source := bankfeed.Source{Import: i.Source.Import, Account: account, Number: strconv.Itoa(n)}
			o.Imports = append(o.Imports, outlinedImport{source, header, rows})
		}
		for _, l := range slices.Concat(slices.SortedFunc(maps.Values(a.Stored), model.CompareLines), a.Doubled, bookedGuesses(a)) {
			state := l.LineState
			state.Question = ""
			o.Lines = append(o.Lines, outlinedLine{account, bankfeed.Row{Ref: l.Ref, Date: l.Date, Units: l.Units}, state})
		}
	}
	return o
}

// index indexes a book with the outline in place of the vault.
func (o *feedOutline) index(ctx context.Context, from books.Books, b *books.BookBalance) (*bookIndex, error) {
	stored := make([]*model.Line, len(o.Lines))
	for i, l := range o.Lines {
		stored[i] = &model.Line{
			Line:      &bank.Line{Date: l.Row.Date, Units: l.Row.Units},
			Source:    &bankfeed.Source{Account: l.Account},
			LineState: l.LineState,
			Ref:       l.Row.Ref,
		}
	}
	t := &Treasury{Books: from}
	ix, err := t.indexLedger(ctx, books.BookQuestion{Book: b.ID.String()}, b, stored, nil)
	if err != nil {
		return nil, err
	}

	for _, i := range o.Imports {
		file := &bankfeed.Import{Source: i.Source, Header: i.Header}
		file.Add(i.Rows...)
		if i.Closing != nil {
			file.Cover(i.Closing.Date)
		}
		if a := ix.ByAlias[i.Source.Account]; a != nil {
			a.Imports = append(a.Imports, file)
		}
	}
	ix.linkImports()
	return ix, nil
}
