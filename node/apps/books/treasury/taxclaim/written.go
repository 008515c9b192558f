package taxclaim

import (
	"context"
	"maps"
	"strconv"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
)

// The node cannot know whether a claim's file reached the tax office. So it notes each file, and writes
// no other one until the treasurer has said. Otherwise a gift could be in two claims.

// writtenClaim is a claim whose file was written.
type writtenClaim struct {
	RecordedClaim
	amounts map[giftKey]int64
}

// with returns the claim with one more gift. The receiver may be nil. A gift of a later claim starts
// that claim, so that the newest is answered for first.
func (w *writtenClaim) with(gift storedGift) *writtenClaim {
	if w == nil || w.Number != gift.Claim {
		w = &writtenClaim{amounts: map[giftKey]int64{}}
	}
	w.RecordedClaim = w.RecordedClaim.with(gift.claimedGift)
	w.amounts[gift.key] += gift.Units
	return w
}

// DiffersFromUnmarked reports whether the file of another claim waits to be marked as sent or withdrawn.
func (c *ClaimDraft) DiffersFromUnmarked() bool {
	return c.Unmarked != nil && !maps.Equal(c.history.unmarked.amounts, c.amounts)
}

func (c *ClaimDraft) refuseUnmarked() error {
	if !c.DiffersFromUnmarked() {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "claim-unmarked", "if it was not sent, use the option withdraw; otherwise mark it as sent",
		"the file of claim %d was written on %s, and its gifts could be claimed twice", c.Unmarked.Number, c.Unmarked.Date).
		Try(problem.GiveOption, "sent", strconv.Itoa(c.Unmarked.Number))
}

// NoteWritten notes that a claim's file is about to be written. It refuses while the file of another
// claim is neither marked as sent nor withdrawn.
func NoteWritten(ctx context.Context, v bookvault.Store, c *ClaimDraft) error {
	if len(c.amounts) == 0 {
		return nil
	}
	if c.Unmarked != nil {
		return c.refuseUnmarked()
	}
	claim := RecordedClaim{Number: c.history.last + 1, Date: book.DateOf(time.Now())}
	return storeGifts(ctx, v, c.ID, writtenNote, claim, c.amounts)
}

// MarkSent records a claim as its file had it, whatever has changed in the book since.
func MarkSent(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion, number int) (RecordedClaim, error) {
	id, h, err := loadHistory(ctx, from, v, q)
	if err != nil {
		return RecordedClaim{}, err
	}
	if h.unmarked == nil || h.unmarked.Number != number {
		return RecordedClaim{}, problem.Refuse(problem.ClassNotFound, "not-found", "a new claim names the one that waits",
			"no file of claim %d waits to be marked as sent", number)
	}
	claim := h.unmarked.RecordedClaim
	return claim, storeGifts(ctx, v, id, claimedNote, claim, h.unmarked.amounts)
}
