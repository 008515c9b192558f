package ballots

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Outline says roughly how far an official ballot or a meeting has got. It takes the registrar's and
// the trustees' records at their word, so it is good for advice, but not for decisions.
type Outline struct {
	Title  string
	Opened bool

	definition *election.Definition
	closed     bool
	decrypters map[ledger.Origin]bool // the trustees that have published a partial decryption
}

// Finished reports whether the ballot is closed and, if it is secret, enough trustees have decrypted it.
func (o *Outline) Finished() bool {
	sealed := o.definition.Sealed
	return o.closed && (sealed == nil || len(o.decrypters) >= sealed.Threshold)
}

// Outlines returns the official ballots and meetings of a ledger, without the items of meetings and
// without ballots that an amendment has replaced.
//
// [OfficeReader.List] is exact, but needs memory for every entry of the ledger. Outlines reads only the
// records of kind ballot, and keeps only the definitions.
func Outlines(ctx context.Context, s *store.Store) ([]*Outline, error) {
	const atOnce = 1024
	o := outliner{store: s, byID: map[record.ContentID]*Outline{}}

	// Entries arrive after their dependencies, so a definition precedes the records that refer to it.
	for from := uint64(0); from < s.Count(election.KindBallot); from += atOnce {
		refs, err := s.Arrivals(ctx, election.KindBallot, from, from+atOnce)
		if err != nil {
			return nil, fmt.Errorf("list the records of ballots: %w", err)
		}
		for _, ref := range refs {
			if err := o.read(ctx, ref); err != nil {
				return nil, fmt.Errorf("read entry %v: %w", ref, err)
			}
		}
	}
	return o.all, nil
}

// outliner holds the state of [Outlines].
type outliner struct {
	store   *store.Store
	decoder election.Decoder
	all     []*Outline
	byID    map[record.ContentID]*Outline
}

// read applies one record of kind ballot.
func (o *outliner) read(ctx context.Context, ref store.Ref) error {
	if !o.store.Genesis().Names(ref.Origin) {
		return nil
	}
	stored, err := o.store.Get(ctx, ref)
	if err != nil {
		return err
	}

	event := ballotindex.EventOf(&o.decoder, stored.Entry, false)
	switch {
	case event == nil, event.Malformed != "":
	case event.Definition != nil:
		o.define(event.Definition, ref.Origin)
	case o.byID[event.Ballot] != nil:
		o.byID[event.Ballot].advance(event.Action, ref.Origin, o.store.Disputed(ref))
	}
	return nil
}

// define adds a ballot that is defined in the log of author, and removes those that it replaces.
func (o *outliner) define(d *election.Definition, author ledger.Origin) {
	if d.Registrar != author || d.Item != nil || o.byID[d.ID] != nil {
		return
	}

	o.all = slices.DeleteFunc(o.all, func(old *Outline) bool {
		amended := old.definition.Registrar == author && slices.Contains(d.Amends, old.definition.ID)
		return amended && !old.Opened
	})

	outline := &Outline{Title: d.Title, definition: d, decrypters: map[ledger.Origin]bool{}}
	o.byID[d.ID] = outline
	o.all = append(o.all, outline)
}

// advance applies a step that author has recorded. A disputed entry may not count, so it never finishes
// a ballot.
func (o *Outline) advance(action election.Action, author ledger.Origin, disputed bool) {
	byRegistrar := author == o.definition.Registrar
	byTrustee := o.definition.Sealed != nil && slices.Contains(o.definition.Sealed.Trustees, author)

	switch {
	case action == election.ActionOpen && byRegistrar:
		o.Opened = true
	case disputed:
	case action == election.ActionClose && byRegistrar:
		o.closed = o.Opened
	case action == election.ActionCountShare && byTrustee:
		o.decrypters[author] = true
	}
}
