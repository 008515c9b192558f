package readers

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Observer is a node that a party has admitted to copy the ledger.
type Observer struct {
	Peer  ledger.Origin `json:"peer"`
	Name  string        `json:"name"`
	By    ledger.Origin `json:"admitted_by"`
	Since time.Time     `json:"since"`
	// Lapsed means that the observer is refused, because By is frozen or no longer a party's key.
	Lapsed bool `json:"lapsed"`
}

// IsObserver reports whether a key is admitted as an observer.
func (s *State) IsObserver(key ledger.Origin) bool {
	o, ok := s.observers[key]
	return ok && !o.Lapsed
}

// Observers returns the observers that have not been removed, sorted by name.
func (s *State) Observers() []Observer {
	all := slices.AppendSeq([]Observer{}, maps.Values(s.observers))
	slices.SortFunc(all, func(a, b Observer) int { return cmp.Or(cmp.Compare(a.Name, b.Name), a.Peer.Compare(b.Peer)) })
	return all
}

func (s *State) applyObserver(h *ledger.Header, r *record.Record, mayGrant bool) {
	key, err := ledger.ParseOrigin(records.TextField(r, fieldPeer))
	if err != nil {
		return
	}
	s.latest[key] = store.Ref{Origin: h.Origin, Seq: h.Seq}

	switch state := records.TextField(r, fieldState); {
	case state == stateRemoved:
		delete(s.observers, key)
		delete(s.disputed, key)
	case state == stateAdmitted && (mayGrant || !s.IsObserver(key)):
		since := time.UnixMilli(int64(h.Time)).UTC()
		s.observers[key] = Observer{Peer: key, Name: records.TextField(r, fieldName), By: h.Origin, Since: since, Lapsed: !mayGrant}
	}
}

// noteDisputed records for [State.AdmittedBy] whom a disputed entry admits or removes. The entry has
// no effect on access, because nodes hold different branches of a frozen log.
func (s *State) noteDisputed(h *ledger.Header, r *record.Record) {
	key, err := ledger.ParseOrigin(records.TextField(r, fieldPeer))
	if err != nil || authority.ReadClaims(h.Kind, r.Payload(), nil).Action != actionObserver {
		return
	}

	switch records.TextField(r, fieldState) {
	case stateAdmitted:
		s.disputed[key] = h.Origin
	case stateRemoved:
		delete(s.disputed, key)
	}
}

// AdmittedBy returns the keys that have admitted an observer, even if the admission has lapsed or is
// in a disputed entry. It returns none for a stranger or a removed observer. It grants no access.
func (s *State) AdmittedBy(observer ledger.Origin) (keys []ledger.Origin) {
	if o, ok := s.observers[observer]; ok {
		keys = append(keys, o.By)
	}
	if by, ok := s.disputed[observer]; ok {
		keys = append(keys, by)
	}
	return keys
}

// ParsePeer parses the peer ID of an observer, as a person enters it.
func ParsePeer(text string) (ledger.Origin, error) {
	key, err := ledger.ParseOrigin(strings.TrimSpace(text))
	if err != nil || !key.IsKey() {
		return key, problem.Refuse(problem.ClassUsage, "usage", "give its peer ID, which begins with 12D3KooW: ask the observer, or list the admitted ones",
			"%q is not the key of a node", record.Shorten(text)).Try(problem.ListObservers)
	}
	return key, nil
}

// FindPeer is like [ParsePeer], but also accepts a name that exactly one observer has.
func (s *State) FindPeer(text string) (ledger.Origin, error) {
	key, err := ParsePeer(text)
	if named := slices.DeleteFunc(s.Observers(), func(o Observer) bool { return o.Name != text }); err != nil && len(named) == 1 {
		return named[0].Peer, nil
	}
	return key, err
}

// Admit lets a node copy the ledger from every party.
func (s *State) Admit(ctx context.Context, w records.Writer, key ledger.Origin, name string) error {
	if err := ledger.CheckParty(name); err != nil {
		return usage("use a name of up to 128 letters", "the name of an observer %v", err)
	}
	if s.genesis.Names(key) {
		return usage("give the key of the observer's own node", "this key belongs to the party %s", s.genesis.Parties.Of(key))
	}
	if slices.Contains(s.accused, key) {
		return problem.Refuse(problem.ClassFailure, "frozen-key", "ask the observer to start a node in a new data directory, and admit that node's key",
			"this key was revoked or frozen in an earlier network, so a thief may have it")
	}
	return write(ctx, w, s.cite(key), fieldAction, actionObserver, fieldPeer, key.String(), fieldState, stateAdmitted, fieldName, name)
}

// Remove makes every party refuse an observer, whichever of them admitted it.
func (s *State) Remove(ctx context.Context, w records.Writer, key ledger.Origin) error {
	if _, ok := s.observers[key]; !ok {
		return problem.Refuse(problem.ClassNotFound, "not-found", "list the observers", "%v is not an observer", key).Try(problem.ListObservers)
	}
	return write(ctx, w, s.cite(key), fieldAction, actionObserver, fieldPeer, key.String(), fieldState, stateRemoved)
}

// cite returns the citation with which a new record overrides the latest one about an observer.
func (s *State) cite(key ledger.Origin) map[ledger.Origin]uint64 {
	at, ok := s.latest[key]
	if !ok || at.Origin == s.own {
		return nil
	}
	return map[ledger.Origin]uint64{at.Origin: at.Seq}
}

// findPeers fills in s.Peers. Only parties serve observers, because a removed observer never learns
// of later removals.
func (s *State) findPeers() {
	s.Peers = map[peer.ID]bool{s.own.PeerID(): !s.frozen[s.own]}
	for _, key := range s.genesis.Named() {
		s.Peers[key.PeerID()] = s.IsParty(key)
	}
	for key := range s.observers {
		if s.IsObserver(key) && s.IsParty(s.own) {
			s.Peers[key.PeerID()] = true
		}
	}
}

func usage(hint, format string, args ...any) error {
	return problem.Refuse(problem.ClassUsage, "usage", hint, format, args...)
}
