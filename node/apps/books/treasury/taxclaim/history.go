package taxclaim

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// A recorded claim is one vault entry for each gift. These name no person, so they outlive an erased donor.
const (
	claimedNote   = donors.ClaimNotePrefix + "claimed"   // Number is the gift's reference, and Notes a claimedGift
	writtenNote   = donors.ClaimNotePrefix + "written"   // like claimedNote, for a claim whose file was written
	withdrawnNote = donors.ClaimNotePrefix + "withdrawn" // Number is the claim's
)

// claimedGift is one gift's part of a recorded claim. A negative amount was paid back.
type claimedGift struct {
	Claim int       `json:"claim"`
	Date  book.Date `json:"date"`
	book.Amount
}

// RecordedClaim is a claim that was sent to the tax office.
type RecordedClaim struct {
	Number int                `json:"number"`
	Date   book.Date          `json:"date"`
	Total  books.AssetBalance `json:"total"` // of its gifts
	// Overclaimed is the total of earlier claims' gifts that it took back. It is not the tax on them.
	Overclaimed books.AssetBalance `json:"overclaimed_gifts,omitzero"`
}

// giftKey identifies the amount of one asset in a gift.
type giftKey struct {
	ref   string
	asset book.Asset
}

// claimHistory holds the recorded claims of a book.
type claimHistory struct {
	claims   []RecordedClaim // oldest first
	last     int             // the highest number, including those of withdrawn claims
	adjusted map[int]int     // by claim, a later one that pays back part of it
	// gifts has each gift's claimed total and its newest claim, under its current reference.
	gifts map[giftKey]claimedGift
	// unmarked is the claim whose file was written, and which is neither recorded nor withdrawn, or nil.
	unmarked *writtenClaim
}

func readHistory(v bookvault.Reader, all *donors.Register) (*claimHistory, error) {
	withdrawals, err := v.Notes(all.Book, withdrawnNote)
	if err != nil {
		return nil, err
	}
	withdrawn := map[string]bool{}
	for _, e := range withdrawals {
		withdrawn[e.Person.Number] = true
	}

	claimed, err := readGifts(v, all, claimedNote)
	if err != nil {
		return nil, err
	}

	h, claims := &claimHistory{claims: []RecordedClaim{}, adjusted: map[int]int{}, gifts: map[giftKey]claimedGift{}}, map[int]RecordedClaim{}
	for _, gift := range claimed {
		c := gift.claimedGift
		if h.last = max(h.last, c.Claim); withdrawn[strconv.Itoa(c.Claim)] {
			continue
		}
		claims[c.Claim] = claims[c.Claim].with(c)

		key := gift.key
		if c.Units < 0 {
			h.adjusted[h.gifts[key].Claim] = c.Claim
		}
		c.Units += h.gifts[key].Units
		h.gifts[key] = c
	}
	for _, number := range slices.Sorted(maps.Keys(claims)) {
		h.claims = append(h.claims, claims[number])
	}

	written, err := readGifts(v, all, writtenNote)
	for _, gift := range written {
		h.last = max(h.last, gift.Claim)
		if _, recorded := claims[gift.Claim]; !recorded && !withdrawn[strconv.Itoa(gift.Claim)] {
			h.unmarked = h.unmarked.with(gift)
		}
	}
	return h, err
}

// with returns the claim with one more gift.
func (r RecordedClaim) with(c claimedGift) RecordedClaim {
	r.Number = c.Claim
	r.Date = c.Date
	r.Total = books.BalanceOf(c.Asset, r.Total.Units+max(0, c.Units))
	if c.Units < 0 {
		r.Overclaimed = books.BalanceOf(c.Asset, r.Overclaimed.Units-c.Units)
	}
	return r
}

// storedGift is a note about a gift, under the gift's current reference.
type storedGift struct {
	key giftKey
	claimedGift
}

// readGifts returns the notes with the given name, oldest first.
func readGifts(v bookvault.Reader, all *donors.Register, name string) (gifts []storedGift, err error) {
	notes, err := v.Notes(all.Book, name)
	if err != nil {
		return nil, fmt.Errorf("read the recorded tax claims: %w", err)
	}
	seen := map[vault.Person]bool{} // two simultaneous requests store the same notes
	for _, e := range notes {
		var c claimedGift
		err := json.Unmarshal([]byte(e.Person.Notes), &c)
		if err == nil {
			_, err = book.ParseAsset(string(c.Asset))
		}
		if err != nil {
			return nil, fmt.Errorf("read the recorded tax claims: %w", err)
		}
		if !seen[e.Person] {
			seen[e.Person] = true
			gifts = append(gifts, storedGift{giftKey{all.NewestRef(e.Person.Number), c.Asset}, c})
		}
	}
	return gifts, nil
}

// storeGifts stores a note with the given name for each gift of a claim.
func storeGifts(ctx context.Context, v bookvault.Store, of record.ContentID, name string, claim RecordedClaim, amounts map[giftKey]int64) error {
	var notes []vault.Entry
	for key, units := range amounts {
		text, err := json.Marshal(claimedGift{claim.Number, claim.Date, book.Amount{Asset: key.asset, Units: units}})
		if err != nil {
			return err
		}
		notes = append(notes, vault.NewEntry(of.String(), vault.Person{Name: name, Number: key.ref, Notes: string(text)}))
	}
	return v.Put(ctx, notes)
}

// Record records that a claim is sent, so that later ones leave its gifts out. The digest is that of
// the claim that the user saw.
func Record(ctx context.Context, v bookvault.Store, c *ClaimDraft, digest string) (RecordedClaim, error) {
	done := RecordedClaim{Number: c.history.last + 1, Date: book.DateOf(time.Now()), Total: c.Total}
	switch {
	case len(c.amounts) == 0:
		return done, problem.Refuse(problem.ClassFailure, "unchanged", "see which gifts are left out", "the claim has no gifts, so nothing was recorded")
	case digest != c.Digest:
		return done, problem.Refuse(problem.ClassFailure, "changed", "check it again", "the claim has changed since it was shown, so nothing was recorded")
	}
	if err := c.refuseUnmarked(); err != nil {
		return done, err
	}
	if c.Unmarked != nil { // it is the same claim
		done.Number = c.Unmarked.Number
	}
	return done, storeGifts(ctx, v, c.ID, claimedNote, done, c.amounts)
}

// Withdraw undoes [Record] or [NoteWritten], for a claim that was not sent or was rejected.
func Withdraw(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion, number int) (c RecordedClaim, err error) {
	id, h, err := loadHistory(ctx, from, v, q)
	if err != nil {
		return c, err
	}
	claims := h.claims
	if h.unmarked != nil {
		claims = append(claims, h.unmarked.RecordedClaim)
	}
	i := slices.IndexFunc(claims, func(c RecordedClaim) bool { return c.Number == number })
	if i < 0 {
		return c, problem.Refuse(problem.ClassNotFound, "not-found", "a new claim lists the recorded ones", "the book has no recorded claim %d", number)
	}
	if later := h.adjusted[number]; later != 0 {
		return c, problem.Refuse(problem.ClassFailure, "changed", "withdraw that one first", "claim %d pays back part of claim %d", later, number)
	}
	note := vault.NewEntry(id.String(), vault.Person{Name: withdrawnNote, Number: strconv.Itoa(number)})
	return claims[i], v.Put(ctx, []vault.Entry{note})
}

// loadHistory returns a book's ID and its claims.
func loadHistory(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion) (id record.ContentID, h *claimHistory, err error) {
	if !v.IsOpen() {
		return id, nil, vault.ErrNoVault
	}
	all, err := donors.Read(ctx, from, v.Reader, q, books.Period{}, nil)
	if err != nil {
		return id, nil, err
	}
	h, err = readHistory(v.Reader, all)
	return all.Book.ID, h, err
}
