package ceremony

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// Ballot is what the making of a key depends on, from the ballot's definition.
type Ballot struct {
	sealed.Ceremony
	Title     string
	Questions []sealed.Question
}

// Stage is how far a key is.
type Stage string

// Stages of a key.
const (
	AwaitsOffers Stage = "offers"
	AwaitsDeals  Stage = "deals"
	AwaitsReady  Stage = "ready"
	Made         Stage = "made"
	Failed       Stage = "failed" // there will be none: the ballot has to be defined anew
)

// KeyState is how far the key of a ballot is.
type KeyState struct {
	Stage    Stage
	Waits    []int     // for these trustees to speak
	Guilty   []int     // of the failure
	Problems []Problem // what does not count

	// What counts, in the order of trustees: as far as it is complete.
	OfferIDs, DealIDs, ReadyIDs []record.ContentID
	Offers                      []sealed.Offer
	Deals                       []sealed.Deal
	Key                         *sealed.Key      // once all have dealt
	Election                    *sealed.Election // likewise; confirmed once it is made
}

// Names reports whether a record is part of the key.
func (s *KeyState) Names(id record.ContentID) bool {
	return slices.Contains(s.OfferIDs, id) || slices.Contains(s.DealIDs, id) || slices.Contains(s.ReadyIDs, id)
}

// Held is what a node holds of a ballot.
type Held struct {
	Records []Record
	Frozen  []int              // trustees whose logs are, and who can say nothing more
	Opened  []record.ContentID // the last records of the key, as the ballot's opening names them; nil before
}

// Same reports whether a node held the same at another time.
func (h *Held) Same(o *Held) bool {
	return slices.Equal(h.Frozen, o.Frozen) && slices.Equal(h.Opened, o.Opened) && slices.EqualFunc(h.Records, o.Records, func(x, y Record) bool {
		return x.ID == y.ID && x.Trustee == y.Trustee && x.Seq == y.Seq && x.Disputed == y.Disputed
	})
}

// KeyState returns how far the key of the ballot is.
func (b *Ballot) KeyState(held *Held) (*KeyState, error) {
	if err := b.Validate(); err != nil {
		return nil, err
	}
	r := &rounds{Ballot: b, KeyState: new(KeyState), frozen: held.Frozen, records: inOrder(held.Records)}
	r.pin(held.Opened)
	err := r.run()
	return r.KeyState, err
}

// inOrder returns records in an order that does not depend on how they came.
func inOrder(records []Record) []Record {
	return slices.SortedFunc(slices.Values(records), func(x, y Record) int {
		return cmp.Or(cmp.Compare(x.Trustee, y.Trustee), cmp.Compare(x.Seq, y.Seq), slices.Compare(x.ID[:], y.ID[:]))
	})
}

// rounds goes through the rounds of a ceremony.
type rounds struct {
	*Ballot
	*KeyState
	records []Record
	frozen  []int
	pinned  map[record.ContentID]bool // nil before the opening: then nothing that is disputed counts
}

// pin fixes which records count: those that the opening names, those that they name, and so on.
func (r *rounds) pin(opened []record.ContentID) {
	if opened == nil {
		return
	}
	r.pinned = make(map[record.ContentID]bool)
	for len(opened) > 0 {
		var named []record.ContentID
		for i := range r.records {
			if at := &r.records[i]; slices.Contains(opened, at.ID) && !r.pinned[at.ID] {
				r.pinned[at.ID] = true
				switch says := at.Says.(type) {
				case Ready:
					named = append(named, says.Deals...)
				case Deal:
					named = append(named, says.Offers...)
				}
			}
		}
		opened = named
	}
}

// counts reports whether a record can count at all.
func (r *rounds) counts(at *Record) bool {
	if r.pinned != nil {
		return r.pinned[at.ID]
	}
	return !at.Disputed
}

// round returns the first valid statement of each trustee. If one is missing, it notes whom the ceremony
// waits for, or that it failed.
func round[S Statement](r *rounds, stage Stage, check func(trustee int, says S) error) (said []S, ids []record.ContentID) {
	r.Stage = stage
	for trustee := 1; trustee <= r.Trustees; trustee++ {
		at := slices.IndexFunc(r.records, func(at Record) bool {
			says, ok := at.Says.(S)
			if !ok || at.Trustee != trustee || !r.counts(&at) {
				return false
			}
			if err := check(trustee, says); err != nil {
				r.Problems = append(r.Problems, Problem{trustee, at.ID, err})
				return false
			}
			said, ids = append(said, says), append(ids, at.ID)
			return true
		})
		switch {
		case at >= 0:
		case r.pinned == nil && slices.Contains(r.frozen, trustee): // after the opening a record is only on its way
			r.Guilty = append(r.Guilty, trustee)
		default:
			r.Waits = append(r.Waits, trustee)
		}
	}
	if len(r.Guilty) > 0 {
		r.Stage, r.Waits = Failed, nil
	}
	if len(ids) < r.Trustees {
		return nil, nil
	}
	return said, ids
}

func (r *rounds) run() error {
	offers, ids := round(r, AwaitsOffers, func(trustee int, o Offer) error { return r.CheckOffer(trustee, &o.Offer) })
	if offers == nil {
		return nil
	}
	r.OfferIDs = ids
	for _, o := range offers {
		r.Offers = append(r.Offers, o.Offer)
	}

	deals, ids := round(r, AwaitsDeals, func(trustee int, d Deal) error {
		if err := r.names(d.Offers, r.OfferIDs); err != nil {
			return err
		}
		return r.CheckDeal(trustee, r.Offers, &d.Deal)
	})
	if deals == nil {
		return nil
	}
	r.DealIDs = ids
	for _, d := range deals {
		r.Deals = append(r.Deals, d.Deal)
	}
	var err error
	if r.Key, err = r.NewKey(r.Offers, r.Deals); err != nil {
		return err
	}
	if r.Election, err = sealed.NewElection(r.Network, r.Ceremony.Ballot, r.Title, r.Questions, r.Key.Public()); err != nil {
		return err
	}

	if r.complaints() {
		return nil
	}
	readys, ids := round(r, AwaitsReady, r.ready)
	if readys == nil {
		return nil
	}
	r.ReadyIDs = ids
	keys := make([]sealed.VerificationKey, len(readys))
	for i := range readys {
		keys[i] = readys[i].Key
	}
	r.Stage = Made
	return r.Key.Complete(keys)
}

func (r *rounds) ready(trustee int, says Ready) error {
	if err := r.names(says.Deals, r.DealIDs); err != nil {
		return err
	}
	if says.Election != r.Election.Hash() {
		return fmt.Errorf("it confirms the election %s, and not %s", says.Election.Beside(r.Election.Hash()), r.Election.Hash().Beside(says.Election))
	}
	return r.Key.CheckPart(trustee, &says.Key)
}

// complaints looks for trustees that complained instead of being ready, and says who is to blame.
func (r *rounds) complaints() bool {
	spoke := make(map[int]bool)
	for i := range r.records {
		at := &r.records[i]
		if at.Trustee < 1 || at.Trustee > r.Trustees || spoke[at.Trustee] || !r.counts(at) {
			continue
		}
		switch says := at.Says.(type) {
		case Ready:
			spoke[at.Trustee] = r.ready(at.Trustee, says) == nil
		case Complaint:
			if r.names(says.Deals, r.DealIDs) != nil {
				continue
			}
			spoke[at.Trustee] = true
			guilty, err := r.Judge(at.Trustee, says.Complaint, r.Offers, r.Deals)
			if err == nil && !slices.Contains(r.Guilty, guilty) {
				r.Guilty = append(r.Guilty, guilty)
			}
			r.Stage, r.Waits = Failed, nil
		}
	}
	slices.Sort(r.Guilty)
	return r.Stage == Failed
}

var (
	errOthers  = errors.New("it names other records than those that count")
	errUnknown = errors.New("it names a record that is not here: perhaps a log forked")
)

// names says what is wrong if a record names others than those of the round before.
func (r *rounds) names(named, counted []record.ContentID) error {
	if slices.Equal(named, counted) {
		return nil
	}
	for _, id := range named {
		if !slices.ContainsFunc(r.records, func(at Record) bool { return at.ID == id }) {
			return errUnknown
		}
	}
	return errOthers
}
