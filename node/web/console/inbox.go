package console

import (
	"slices"

	"pyvnode/node/books"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/web"
)

// inboxData is the data of the page "inbox": the treasurer's pending items and warnings.
type inboxData struct {
	bookData
	Waiting []books.BookIncoming
	Found   *books.BookCheck
	words   printed.Words // formats amounts
}

// Proposals returns the proposals that are not booked yet.
func (d inboxData) Proposals() (all []shownProposal) {
	for _, p := range d.Found.Proposed {
		all = append(all, shownProposal{books.ProposalOf{BookName: d.BookName, BookProposal: p}, d.Own, d.words})
	}
	return all
}

func (c *console) showInbox(x *web.Exchange) error {
	b, err := c.bookOf(x, "inbox")
	if err != nil {
		return err
	}
	data, of := inboxData{bookData: b, words: printed.Words{Format: x.Format()}}, books.BookQuestion{Book: b.ID.String()}
	if data.Waiting, err = c.books(x).Inbox(x.Context(), of, nil); err != nil {
		return err
	}
	if data.Found, err = c.books(x).Check(x.Context(), of, nil); err != nil {
		return err
	}
	return x.ShowPage("inbox", data)
}

// NothingToDo reports whether there is nothing to do.
func (d inboxData) NothingToDo() bool {
	f := d.Found
	off := slices.ContainsFunc(f.Assertions, func(a books.BookAssertion) bool { return a.Off != "" && a.Explained == "" })
	return len(d.Waiting)+len(f.Breaches)+len(f.Doubtful)+len(f.NearLimit)+len(f.Proposals)+len(f.Successors) == 0 && !off
}
