package readers

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/records"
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
	s.latest[h.Origin] = h.Seq

	switch state := records.TextField(r, fieldState); {
	case state == stateRemoved:
		delete(s.observers, key)
	case state == stateAdmitted && (mayGrant || !s.IsObserver(key)):
		since := time.UnixMilli(int64(h.Time)).UTC()
		s.observers[key] = Observer{Peer: key, Name: records.TextField(r, fieldName), By: h.Origin, Since: since, Lapsed: !mayGrant}
	}
}
