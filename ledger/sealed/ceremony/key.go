package ceremony

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// Ballot holds the parts of a ballot's definition that key generation depends on.
type Ballot struct {
	sealed.Ceremony
	Title     string
	Questions []sealed.Question
}

// Stage is a stage of key generation.
type Stage string

// The stages of key generation.
const (
	AwaitsOffers Stage = "offers"
	AwaitsDeals  Stage = "deals"
	AwaitsReady  Stage = "ready"
	Made         Stage = "made"
	Failed       Stage = "failed" // permanently; the ballot must be defined again
)

// KeyState is the state of a ballot's key generation.
type KeyState struct {
	Stage    Stage
	Waits    []int     // trustees that have yet to respond
	Guilty   []int     // trustees at fault for the failure
	Problems []Problem // invalid records

	// The accepted records of each completed round, in trustee order.
	OfferIDs, DealIDs, ReadyIDs []record.ContentID
	Offers                      []sealed.Offer
	Deals                       []sealed.Deal
	Key                         *sealed.Key      // set once all trustees have dealt
	Election                    *sealed.Election // set with Key; confirmed once Stage is Made
}

// Names reports whether a record is one of the accepted key generation records.
func (s *KeyState) Names(id record.ContentID) bool {
	return slices.Contains(s.OfferIDs, id) || slices.Contains(s.DealIDs, id) || slices.Contains(s.ReadyIDs, id)
}

// Held is a node's current set of trustee records for a ballot.
type Held struct {
	Records []Record
	Frozen  []int              // trustees whose logs are frozen, and so cannot respond
	Opened  []record.ContentID // the last round's records as listed by the ballot's opening; nil before it
}

// Same reports whether h and o are equivalent.
func (h *Held) Same(o *Held) bool {
	return slices.Equal(h.Frozen, o.Frozen) && slices.Equal(h.Opened, o.Opened) && slices.EqualFunc(h.Records, o.Records, func(x, y Record) bool {
		return x.ID == y.ID && x.Trustee == y.Trustee && x.Seq == y.Seq && x.Disputed == y.Disputed
	})
}

// KeyState computes the state of the ballot's key generation.
func (b *Ballot) KeyState(held *Held) (*KeyState, error) {
	if err := b.Validate(); err != nil {
		return nil, err
	}
	r := &rounds{Ballot: b, KeyState: new(KeyState), frozen: held.Frozen, records: inOrder(held.Records)}
	r.pin(held.Opened)
	err := r.run()
	return r.KeyState, err
}

// inOrder sorts records deterministically, independent of arrival order.
func inOrder(records []Record) []Record {
	return slices.SortedFunc(slices.Values(records), func(x, y Record) int {
		return cmp.Or(cmp.Compare(x.Trustee, y.Trustee), cmp.Compare(x.Seq, y.Seq), slices.Compare(x.ID[:], y.ID[:]))
	})
}

// rounds evaluates a ceremony round by round.
type rounds struct {
	*Ballot
	*KeyState
	records []Record
	frozen  []int
	pinned  map[record.ContentID]bool // nil before the opening, when all undisputed records count
}

// pin restricts the ceremony to the records that the opening refers to, directly or indirectly.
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

// counts reports whether a record is eligible to count.
func (r *rounds) counts(at *Record) bool {
	if r.pinned != nil {
		return r.pinned[at.ID]
	}
	return !at.Disputed
}

// round returns each trustee's first valid statement in a round. If any is missing, it returns nil
// and records whom the ceremony is waiting for, or that it failed.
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
		case r.pinned == nil && slices.Contains(r.frozen, trustee): // after the opening, a missing record is merely delayed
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
	if err := r.combine(); err != nil {
		// Each deal is valid and was committed to beforehand, so only collusion can spoil their sum.
		r.Stage = Failed
		for i, id := range ids {
			r.Guilty = append(r.Guilty, i+1)
			r.Problems = append(r.Problems, Problem{i + 1, id, err})
		}
		return nil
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

// combine derives the key and the election from the deals.
func (r *rounds) combine() (err error) {
	if r.Key, err = r.NewKey(r.Offers, r.Deals); err != nil {
		return err
	}
	r.Election, err = sealed.NewElection(r.Network, r.Ceremony.Ballot, r.Title, r.Questions, r.Key.Public())
	return err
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

// complaints judges any complaints made instead of a ready record, and reports whether the ceremony
// failed.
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
	errOthers  = errors.New("it refers to other records than those that count")
	errUnknown = errors.New("it refers to a record that is not here; perhaps a log forked")
)

// names returns an error unless a record lists exactly the previous round's accepted records.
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
