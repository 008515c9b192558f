package books

import (
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Releases up to 0.7.0 dropped a waiting gift from the inbox at a change of parties, so its treasurer may
// have typed it in. Only the treasurer can tell that from another gift of the same amount. The inbox
// therefore names the likely entry, and a note records the answer.

// NewAdoption says that a stored entry books a waiting gift of an earlier network.
type NewAdoption struct {
	Source string `json:"source"` // the gift's place in the inbox
	Ref    string `json:"ref"`    // the entry's reference
}

// adoption builds the note that links a gift to the entry that books it.
func (v *bookView) adoption(plan *BookActed, n *NewAdoption) (*book.Adoption, error) {
	in, err := v.findIncoming(n.Source)
	if err != nil {
		return nil, err
	}
	if in.ended.IsZero() {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "book it from the inbox, and reverse the other entry",
			"only a gift from before a change of parties can be linked to an existing entry")
	}
	t, err := v.findTransaction(n.Ref)
	if err != nil {
		return nil, err
	}
	if t.Reversed {
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonAlreadyReversed),
			"use the entry that replaces it", "entry %s was corrected", t.Ref)
	}
	if t.Type != book.Donation {
		return nil, problem.Refuse(problem.ClassUsage, "usage", v.See("transactions"), "entry %s is not a gift", t.Ref)
	}

	// A wrong link would hide a gift from the inbox, and only reversing the entry undoes it.
	others, hasSource := v.linkedGifts(t)
	left, ok := v.unitsBeyond(t.Transaction, append(others, in.Unbooked)...)
	hasRoom := ok && left >= 0
	if hasSource || (len(others) > 0 && !hasRoom) {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "book this gift from the inbox, or name another entry",
			"entry %s already books another gift, and does not cover this one too", t.Ref)
	}

	plan.What = "the gift is booked already, as entry " + t.Ref
	if !ok || left != 0 {
		plan.Warnings = append(plan.Warnings, "entry "+t.Ref+" does not have the amount that was recorded for the gift")
	}
	return &book.Adoption{Of: t.ID, Gift: in.content}, nil
}

// linkedGifts returns the gifts of earlier networks that a transaction books, in any of its versions.
// hasSource means that the transaction was made from an item of its own network's inbox.
func (v *bookView) linkedGifts(t book.Posted) (gifts []*book.Unbooked, hasSource bool) {
	noted := v.notedGifts()
	linked := map[record.ContentID]bool{}
	for _, version := range slices.AppendSeq([]book.Posted{t}, v.replaced(t.Replaces)) {
		hasSource = hasSource || version.Source != nil
		if version.Adopts != nil {
			linked[*version.Adopts] = true
		}
		for _, gift := range noted[version.ID] {
			linked[gift] = true
		}
	}

	for _, in := range v.earlierGifts() {
		if linked[in.content] {
			gifts = append(gifts, in.Unbooked)
			// Two parties may have stored the same gift, which must count only once.
			delete(linked, in.content)
		}
	}
	return gifts, hasSource
}

// notedGifts maps the ID of a transaction to the gifts that [book.Adoption] notes link to it.
func (v *bookView) notedGifts() map[record.ContentID][]record.ContentID {
	gifts := map[record.ContentID][]record.ContentID{}
	for _, note := range v.Notes() {
		if a, ok := note.(*book.Adoption); ok {
			gifts[a.Of] = append(gifts[a.Of], a.Gift)
		}
	}
	return gifts
}

// guessTypedGifts sets mayBe for each gift of an earlier network that matches an unlinked donation of a
// later one. No donation is suggested for two gifts.
func (v *bookView) guessTypedGifts(gifts []inboxItem) {
	if len(gifts) == 0 {
		return
	}
	age := map[ledger.Hash]int{} // 0 for the book's own network
	for s, n := v.shelf.Before, 1; s != nil; s, n = s.Before, n+1 {
		age[s.Ended] = n
	}

	noted := v.notedGifts()
	isLinked := func(t book.Posted) bool { return t.Source != nil || t.Adopts != nil || noted[t.ID] != nil }
	for i := range v.Transactions() {
		if v.Body(i).Type != book.Donation {
			continue
		}
		t := v.Transaction(i)
		versions := slices.AppendSeq([]book.Posted{t}, v.replaced(t.Replaces))
		if t.Reversed || slices.ContainsFunc(versions, isLinked) {
			continue
		}

		first := versions[len(versions)-1]
		at := slices.IndexFunc(gifts, func(in inboxItem) bool {
			return in.mayBe == "" && age[first.Ended] < age[in.ended] && v.hasAmountOf(t.Transaction, in.Unbooked)
		})
		if at >= 0 {
			gifts[at].mayBe = t.Ref
		}
	}
}

// hasAmountOf reports whether the moves of a transaction add up to a gift's amount, in its currency.
func (v *bookView) hasAmountOf(t *book.Transaction, gift *book.Unbooked) bool {
	left, ok := v.unitsBeyond(t, gift)
	return ok && left == 0
}

// unitsBeyond returns the sum of a transaction's moves less the amounts of some gifts. It reports false
// unless all of those are amounts in one currency.
func (v *bookView) unitsBeyond(t *book.Transaction, gifts ...*book.Unbooked) (left int64, ok bool) {
	asset := v.soleAsset(t)
	if asset == "" {
		return 0, false
	}
	for _, m := range t.Moves {
		left += m.Units
	}

	for _, gift := range gifts {
		units, err := asset.Units(gift.Amount)
		if err != nil || !strings.EqualFold(asset.Name(), gift.Currency) {
			return 0, false
		}
		left -= units
	}
	return left, true
}
