package mail

import (
	"context"
	"log/slog"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/core/records"
)

func TestReceiptsRevealNothingOfAMembersBook(t *testing.T) {
	t.Parallel()
	s := &Service{o: Options{Genesis: new(ledger.Genesis)}}
	gifts := []*letters.Acknowledgement{
		{Number: 1, Gift: books.BookTransaction{Moves: []books.BookMove{{To: "Bank"}}}},
		{Number: 2, Gift: books.BookTransaction{Moves: []books.BookMove{{To: "Bank"}, {To: "Fees"}}}},
		{Number: 3, Gift: books.BookTransaction{Category: "major donors"}},
	}
	if entries, withheld := s.giftEntries(gifts, true); len(entries) != 1 || entries[0].Number != 1 || !withheld {
		t.Errorf("a book for members gives %v, withheld: %v", entries, withheld)
	}
	if entries, withheld := s.giftEntries(gifts, false); len(entries) != 3 || withheld {
		t.Errorf("a book for everyone gives %v, withheld: %v", entries, withheld)
	}
}

func TestLetterWithoutAReceiptMentionsNone(t *testing.T) {
	t.Parallel()
	unconfirmed := func(context.Context, ledger.Hash, records.Place) ([]byte, error) {
		return nil, new(records.UnconfirmedError)
	}
	proofs := attacher{o: &Options{Receipt: unconfirmed, Log: slog.New(slog.DiscardHandler)}}
	a := &attempt{
		delivery: &delivery{Message: &message{Entries: []giftEntry{{Number: 1}}}},
		email:    email{Letter: &Letter{Language: "en"}},
	}

	proofs.attach(t.Context(), a)
	if len(a.email.Attachments)+len(a.email.Letter.Blocks) > 0 {
		t.Errorf("the letter says %q, and has %d files", a.email.Letter.Text(), len(a.email.Attachments))
	}
}
