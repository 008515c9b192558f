package model

// These restrictions keep the search of a ballot small:
//
//   - An honest cosigner writes its view in the first entry that can hold it.
//   - Only valid closes are written, because others have no effect.
//   - Once there is a close, the only further entries are a rival close and citations of a close.
//     Nothing follows the entry that officers choose. Any other entry could have been written before.
//   - If there is a vote, rival closes differ in the votes that they count.

// Start implements [System].
func (m *Ballot) Start() BallotState { return BallotState{} }

// Next implements [System].
func (m *Ballot) Next(s BallotState, yield func(Write, BallotState)) {
	h := &s.History
	if h.Of(Chosen) != 0 {
		return
	}

	closes := h.Of(Close)
	var cited Set
	for _, b := range m.branches {
		if m.Parties[b.party].Byzantine && (h.Written()&m.logs[b.party]).Len() == m.Budget {
			continue
		}
		for _, w := range least(m.Network, m.options(h, b)) {
			// To keep the search small, cosigners cite each close in the order of their names. The
			// search still reaches every way in which they can divide between rival closes.
			newlyCited := w.Vouches &^ h.before(w.Entry).Vouches & closes
			if closes != 0 && w.Kind != Close && cited.Contains(newlyCited) {
				continue
			}
			cited |= newlyCited

			next := h.with(w)
			yield(w, BallotState{History: next, Told: s.Told | m.Safe(&next)})
		}
	}
}

// ballotEffect has the properties of an entry that matter in a ballot.
type ballotEffect struct {
	attestation
	views   Set
	counted Set // the votes in its tally, if it ends the ballot
}

// options returns the entries that may be written next on a branch.
func (m *Ballot) options(h *History, b branch) []option[ballotEffect] {
	a := ballotAuthor{
		Ballot:   m,
		party:    b.party,
		history:  *h,
		votes:    h.Votes(),
		closings: h.Of(Closing),
		closes:   h.Of(Close),
	}
	for _, w := range m.drafts(h, b) {
		a.consider(w)
	}
	return a.offered
}

// ballotAuthor decides which kinds a party can give to its next entry.
type ballotAuthor struct {
	*Ballot
	party                   int
	history                 History // includes the draft
	votes, closings, closes Set

	draft   Write
	before  Entry // the draft's predecessor
	says    attestation
	offered []option[ballotEffect]
}

// consider offers a draft with each kind that the party's roles allow.
func (a *ballotAuthor) consider(w Write) {
	a.history[w.Slot] = w.Entry
	a.draft = w
	a.before = a.history.before(w.Entry)
	a.says = a.attests(&a.history, w.Slot, a.votes|a.closings|a.closes)

	if a.party == registrar {
		a.asRegistrar()
	}
	if a.closes != 0 {
		if w.Vouches&^a.before.Vouches&a.closes != 0 {
			a.offer(Witness, ballotEffect{})
		}
		return
	}

	if a.party == carrier {
		a.asCarrier()
	}
	if a.Parties[a.party].Cosigner {
		a.asCosigner()
	}
	if a.RegistrarLost && a.party == len(a.Parties)-1 {
		a.asOfficers()
	}
}

func (a *ballotAuthor) offer(kind Kind, effect ballotEffect) {
	w := a.draft
	w.Kind = kind
	w.Views |= effect.views
	effect.vouches = a.says.vouches
	effect.seesBacked = a.says.seesBacked & a.votes
	a.offered = append(a.offered, option[ballotEffect]{w, effect})
}

// tallyAs returns the tally at the draft if it had the given kind.
func (a *ballotAuthor) tallyAs(kind Kind) Tally {
	w := a.draft
	w.Kind = kind
	h := a.history.with(w)
	return a.TallyAt(&h, int(w.Slot))
}

// asRegistrar offers the closing of the draft's branch, and then its close.
func (a *ballotAuthor) asRegistrar() {
	announced := a.before.Vouches&a.closings != 0
	if !announced && a.closes == 0 {
		a.offer(Closing, ballotEffect{})
	}
	if !announced || a.before.Vouches&a.closes != 0 || a.RegistrarLost {
		return
	}

	tally := a.tallyAs(Close)
	repeats := a.votes != 0 && a.closes != 0 && tally.Votes == a.TallyAt(&a.history, a.closes.first()).Votes
	if tally.Valid && !repeats {
		a.offer(Close, ballotEffect{counted: tally.Votes})
	}
}

// asCarrier offers each vote that is not stored yet, in an entry that cites nothing new.
func (a *ballotAuthor) asCarrier() {
	if a.draft.Past != a.before.Past|one(int(a.draft.Slot)) {
		return
	}
	if a.history.Of(Record) == 0 {
		a.offer(Record, ballotEffect{})
	}
	if a.TwoVotes && a.history.Of(SecondVote) == 0 {
		a.offer(SecondVote, ballotEffect{})
	}
}

// asCosigner offers the entries that a cosigner could write as its next step. There are two. A view
// responds to each closing (the announced end of the ballot) to which the cosigner has not
// responded yet. A witness entry says that the cosigner has newly seen a vote, or seen it backed.
func (a *ballotAuthor) asCosigner() {
	honest := !a.Parties[a.party].Byzantine
	unviewed := a.draft.Past & a.closings &^ a.draft.Views
	if honest {
		// An honest cosigner writes a view of a disputed closing only if that closing is backed, as
		// in livetally/duty.go.
		unviewed &= a.draft.Vouches | a.says.seesBacked
	}
	if unviewed != 0 {
		a.offer(View, ballotEffect{views: unviewed})
		if honest {
			return
		}
	}

	aboutVotes := attestation{a.says.vouches & a.votes, a.says.seesBacked & a.votes}
	if aboutVotes != a.attests(&a.history, a.draft.Prev, a.votes) {
		a.offer(Witness, ballotEffect{})
	}
}

// asOfficers offers the draft as the entry at which officers sign the result, if their nodes allow that.
func (a *ballotAuthor) asOfficers() {
	tally := a.tallyAs(Chosen)
	unchecked := !a.announced(&a.history) || (a.SkipsViews && tally.Closing == 0)
	if tally.Viewed || unchecked {
		a.offer(Chosen, ballotEffect{counted: tally.Votes})
	}
}
