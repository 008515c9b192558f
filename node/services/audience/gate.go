package audience

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
)

// Network holds the subjects of the current network or of an earlier one.
type Network struct {
	ID      ledger.Hash
	Store   *store.Store
	Ballots *livetally.Elections
	Books   books.Reader
}

// Gate checks visitors' credentials. A public network has none.
type Gate struct {
	Access    *readers.Cache
	Ledger    *records.Reader
	Networks  []Network // the current one first
	Node      ledger.Origin
	Secret    []byte // authenticates challenges and passes; it must survive a restart
	Suspended func() readers.Suspension
}

// ErrSuspended refuses a visitor whom another node may admit.
var ErrSuspended error = refusal(casting.RefusedCannot, "this node cannot tell at present who may read")

// addAudience completes a subject whose Owner is a key of the given network. It sets the owner's current
// key, and whether that key has opened the subject to everyone. The choice of an earlier key has lapsed,
// because that key may have been stolen. Unreadable records open nothing.
func (g *Gate) addAudience(ctx context.Context, network ledger.Hash, s *Subject) *Subject {
	s.Owner = g.Ledger.CurrentKey(ctx, network, s.Owner)

	current := g.Suspended() == readers.SuspendNone
	state, err := g.Access.State(ctx)
	s.published = err == nil && state.IsParty(s.Owner) && state.Audience(s.Owner, s.ID) == readers.Everyone
	s.lapsed = err == nil && state.Lapsed(s.Owner, s.ID)
	s.Everyone = s.published && current
	return s
}

// checkLink returns an error unless a member link's key opens the pages.
func (g *Gate) checkLink(ctx context.Context, key election.CardKey) error {
	switch {
	case g.Suspended() != readers.SuspendNone:
		return ErrSuspended
	case !g.hasLink(ctx, key):
		return problem.Refuse(problem.ClassDenied, "unknown-link", "ask your organisation for the current one",
			"the member link was replaced, or belongs to another network")
	}
	return nil
}

// hasLink reports whether a key is that of some party's current member link.
func (g *Gate) hasLink(ctx context.Context, key election.CardKey) bool {
	state, err := g.Access.State(ctx)
	if err != nil {
		return false
	}
	for _, link := range state.Links {
		if election.CardKey(link) == key {
			return true
		}
	}
	return false
}

// HidesBook reports whether strangers cannot read a book. A nil gate hides nothing.
func (g *Gate) HidesBook(ctx context.Context, id record.ContentID) bool {
	if g == nil {
		return false
	}
	s, err := g.Book(ctx, id)
	return err != nil || s == nil || !s.Everyone
}

// Subject is a book, or a vote or meeting with all its versions and items.
type Subject struct {
	// ID is the ID of the subject's first version.
	ID record.ContentID
	// Owner is the current key of the party that chooses the audience.
	Owner    ledger.Origin
	Everyone bool
	// A card's key derives from the network and one of the versions. Books have neither.
	Network  ledger.Hash
	Versions []record.ContentID // oldest first

	// published is like Everyone, but stays set while access is suspended.
	published bool
	lapsed    bool // see [readers.State.Lapsed]
	in        Network
}

// Ballot returns the subject that a ballot belongs to, or nil if the ballot is unknown.
func (g *Gate) Ballot(ctx context.Context, id record.ContentID) (*Subject, error) {
	for _, n := range g.Networks {
		d, err := rollOf(ctx, n.Ballots, id)
		if errors.As(err, new(*election.UnknownBallotError)) {
			continue
		}
		if err != nil {
			return nil, err
		}
		s := &Subject{Owner: d.Registrar, Network: n.ID, in: n}
		for _, old := range d.Amends { // a definition can claim to amend any ballot
			newest, err := n.Ballots.Newest(ctx, old)
			if err != nil {
				return nil, err
			}
			if newest == d.ID {
				s.Versions = append(s.Versions, old)
			}
		}
		s.Versions = append(s.Versions, d.ID)
		s.ID = s.Versions[0]
		return g.addAudience(ctx, n.ID, s), nil
	}
	return nil, nil
}

// rollOf returns the ballot that has the roll for another one: its newest version, or its meeting.
func rollOf(ctx context.Context, e *livetally.Elections, id record.ContentID) (*election.Definition, error) {
	d, err := e.Definition(ctx, id)
	if err != nil {
		return nil, err
	}
	if d.Item != nil {
		meeting, err := e.Definition(ctx, *d.Item)
		if err != nil {
			return nil, err
		}
		if meeting.Meeting != nil && meeting.Registrar == d.Registrar {
			id = meeting.ID
		}
	}
	if id, err = e.Newest(ctx, id); err != nil {
		return nil, err
	}
	return e.Definition(ctx, id)
}

// Book returns the subject of a book, or nil if the book is unknown. Its newest writer also decides
// for its parts in earlier networks.
func (g *Gate) Book(ctx context.Context, id record.ContentID) (*Subject, error) {
	var all []books.ListedBook
	for _, n := range g.Networks {
		some, err := n.Books.List(ctx, books.ListBooks{}, nil)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
		i := slices.IndexFunc(all, func(b books.ListedBook) bool { return b.ID == id })
		if i < 0 {
			continue
		}
		b := all[slices.IndexFunc(all, func(b books.ListedBook) bool { return b.StableID == all[i].StableID })]
		return g.addAudience(ctx, b.Ended, &Subject{ID: b.StableID, Owner: b.Writer}), nil
	}
	return nil, nil
}

// AdmitCard implements [casting.Gate].
func (g *Gate) AdmitCard(ctx context.Context, ballot record.ContentID, card *election.CardKey) error {
	s, err := g.Ballot(ctx, ballot)
	if err != nil || (s != nil && s.Everyone) {
		return err
	}
	return g.checkCard(ctx, s, card)
}

// checkCard returns a [*casting.RefusedError] unless the card is on the subject's roll.
func (g *Gate) checkCard(ctx context.Context, s *Subject, card *election.CardKey) error {
	if g.Suspended() == readers.SuspendAll {
		return ErrSuspended
	}
	if s == nil {
		return refusal(casting.RefusedNoBallot, "this node knows no such ballot")
	}
	if card == nil {
		return refusal(casting.RefusedPrivate, "the ballot is for members, and the request does not prove that it comes from a card")
	}
	state, err := s.card(ctx, *card)
	switch {
	case err != nil:
		return err
	case state.Registration == nil:
		refused := refusal(casting.RefusedNotRegistered, "no registration of this ballot names the card")
		refused.Refusal.Versions = s.Versions
		return refused
	case state.Replaced:
		return s.allowObjection(ctx, *card, *state.Registration, refusal(casting.RefusedReplaced, "the card was replaced, and no longer opens the ballot"))
	case state.Withdrawn:
		return s.allowObjection(ctx, *card, *state.Registration, refusal(casting.RefusedWithdrawn, "the registration was withdrawn"))
	}
	return nil
}

func (s *Subject) newest() record.ContentID { return s.Versions[len(s.Versions)-1] }

// card returns the state of a card, which may be zero, on the roll of a vote or meeting.
func (s *Subject) card(ctx context.Context, card election.CardKey) (election.CardState, error) {
	state, err := s.in.Ballots.Card(ctx, s.newest(), card)
	if errors.As(err, new(*livetally.BusyError)) {
		err = refusal(casting.RefusedBusy, err.Error())
	}
	return state, err
}

// allowObjection adds the IDs that a refused card needs to object, so that the office cannot silence
// a voter by replacing their card.
func (s *Subject) allowObjection(ctx context.Context, card election.CardKey, registration election.Place, refused *casting.RefusedError) error {
	e, err := s.in.Store.Exact(ctx, store.Ref{Origin: registration.Origin, Seq: registration.Seq}, registration.Hash)
	if err != nil {
		return err
	}
	r, err := record.Parse(e.Record)
	if err != nil {
		return err
	}
	id, err := r.ContentID()
	if err != nil {
		return err
	}
	def, err := s.in.Ballots.Definition(ctx, s.newest())
	if err != nil {
		return err
	}
	vote, err := s.in.Ballots.VoteOf(ctx, def, card)
	if errors.As(err, new(*livetally.BusyError)) {
		return refusal(casting.RefusedBusy, err.Error())
	}
	if err != nil {
		return err
	}

	refused.Refusal.Objection = &casting.Objection{Ballot: s.newest(), Reg: id, OffRoll: vote == nil}
	return refused
}

func refusal(reason casting.RefusalReason, message string) *casting.RefusedError {
	return &casting.RefusedError{Refusal: casting.Refusal{Reason: reason, Message: message}}
}
