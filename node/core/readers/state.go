package readers

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
)

// State is the effect of a ledger's access records. It is shared, and must not be modified.
type State struct {
	// Links has the key of each party's current member link.
	Links map[ledger.Origin]ed25519.PublicKey
	// Peers is true for the peers to which this node serves a private ledger.
	Peers map[peer.ID]bool
	// Salts has the salt of each of those links; see [SetLink].
	Salts map[ledger.Origin]string

	own       ledger.Origin
	genesis   *ledger.Genesis
	frozen    map[ledger.Origin]bool // the current parties that are frozen in this network
	accused   []ledger.Origin        // the keys that are frozen in this network or an earlier one
	observers map[ledger.Origin]Observer
	// disputed maps an observer to the key that admitted it in a disputed entry.
	disputed  map[ledger.Origin]ledger.Origin
	published map[ownedSubject]bool
	// lapsed holds the subjects whose audience has lapsed, under their owners' current keys.
	lapsed map[ownedSubject]bool
	latest map[ledger.Origin]store.Ref // the latest record about each observer, in this network
}

type ownedSubject struct {
	owner   ledger.Origin
	subject record.ContentID
}

// Audience returns the audience that the key owner chose for a subject. The default is [Members].
// In a public network it is always [Everyone].
func (s *State) Audience(owner ledger.Origin, subject record.ContentID) Audience {
	if !s.genesis.Private || s.published[ownedSubject{owner, subject}] {
		return Everyone
	}
	return Members
}

// Lapsed reports whether an earlier key of the party that now has the key owner opened a subject to
// everyone, and the party has made no choice since. The choice lapsed because the key may have been
// stolen.
func (s *State) Lapsed(owner ledger.Origin, subject record.ContentID) bool {
	return s.lapsed[ownedSubject{owner, subject}]
}

// IsParty reports whether a key belongs to a current party and is not frozen. Any evidence counts,
// because a thief could forestall a revocation by forking the log.
func (s *State) IsParty(key ledger.Origin) bool { return s.genesis.Names(key) && !s.frozen[key] }

// Read computes the state of a ledger and its predecessors. Malformed records are ignored.
func Read(ctx context.Context, r *records.Reader) (*State, error) {
	s := &State{
		Links:     map[ledger.Origin]ed25519.PublicKey{},
		Salts:     map[ledger.Origin]string{},
		genesis:   r.Genesis(),
		frozen:    map[ledger.Origin]bool{},
		observers: map[ledger.Origin]Observer{},
		disputed:  map[ledger.Origin]ledger.Origin{},
		published: map[ownedSubject]bool{},
		lapsed:    map[ownedSubject]bool{},
		latest:    map[ledger.Origin]store.Ref{},
	}
	if !s.genesis.Private {
		return s, nil
	}
	for _, party := range s.genesis.Named() {
		s.frozen[party] = r.Store().EvidenceOf(party) != nil
	}
	s.accused = r.FrozenKeys(ctx)

	for _, l := range r.Ledgers(ctx) {
		if !l.Genesis().Private {
			// In that network any user could write access records, so they do not count.
			continue
		}
		currentKey := func(key ledger.Origin) ledger.Origin { return r.CurrentKey(ctx, l.Genesis().Network(), key) }
		if err := s.applyLedger(ctx, l.Store(), currentKey); err != nil {
			return nil, fmt.Errorf("reading the access records: %w", err)
		}
	}
	s.own, _ = r.Own()
	s.findPeers()
	return s, nil
}

// applyLedger applies one network's records in an order that respects causality and is the same on
// every node.
func (s *State) applyLedger(ctx context.Context, held *store.Store, currentKey func(ledger.Origin) ledger.Origin) error {
	refs, err := held.Arrivals(ctx, authority.KindAccess, 0, held.Count(authority.KindAccess))
	if err != nil {
		return err
	}
	entries, err := held.GetAll(ctx, refs)
	if err != nil {
		return err
	}
	slices.SortFunc(entries, func(a, b *store.Stored) int {
		return cmp.Or(cmp.Compare(a.Header.Height, b.Header.Height), a.Header.Origin.Compare(b.Header.Origin))
	})

	clear(s.latest) // entries cannot cite an earlier network
	for _, e := range entries {
		r, err := record.Parse(e.Record)
		switch {
		case err != nil:
		case held.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}):
			s.noteDisputed(&e.Header, r)
		default:
			s.apply(&e.Header, r, currentKey(e.Header.Origin), held.EvidenceOf(e.Header.Origin) != nil || s.frozen[e.Header.Origin])
		}
	}
	for _, party := range held.Genesis().Named() {
		// Otherwise an observer that became a party could still read after its removal as a party.
		delete(s.observers, party)
	}
	return nil
}

// apply applies one record, whose author now has the key current. A frozen key's records can take
// access away, but grant none.
func (s *State) apply(h *ledger.Header, r *record.Record, current ledger.Origin, frozen bool) {
	mayGrant := !frozen && s.genesis.Names(h.Origin)
	switch claims := authority.ReadClaims(h.Kind, r.Payload(), nil); claims.Action {
	case actionObserver:
		s.applyObserver(h, r, mayGrant)
	case actionLink:
		delete(s.Links, h.Origin)
		if key, err := hex.DecodeString(records.TextField(r, fieldKey)); err == nil && len(key) == ed25519.PublicKeySize && mayGrant {
			s.Links[h.Origin], s.Salts[h.Origin] = key, records.TextField(r, fieldSalt)
		}
	case authority.ActionAudience:
		if claims.Subject != nil {
			opens := !frozen && Audience(records.TextField(r, fieldAudience)) == Everyone
			s.published[ownedSubject{h.Origin, *claims.Subject}] = opens
			s.lapsed[ownedSubject{current, *claims.Subject}] = opens && current != h.Origin
		}
	}
}

// Cache keeps the [State] of a growing ledger. It is safe for concurrent use.
type Cache struct {
	reader *records.Reader

	mu       sync.Mutex
	state    *State
	count    uint64
	evidence []*proof.Evidence
}

// NewCache returns a cache for the ledger of r.
func NewCache(r *records.Reader) *Cache { return &Cache{reader: r} }

// State returns the current state. It reads the ledger only after an access record or evidence has
// arrived.
func (c *Cache) State(ctx context.Context) (*State, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	held := c.reader.Store()
	count, evidence := held.Count(authority.KindAccess), held.Evidence()
	if c.state == nil || count != c.count || !slices.Equal(evidence, c.evidence) {
		state, err := Read(ctx, c.reader)
		if err != nil {
			return nil, err
		}
		c.state, c.count, c.evidence = state, count, evidence
	}
	return c.state, nil
}
