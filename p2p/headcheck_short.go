package p2p

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// OwnMissing returns the number of entries that a node's log lacks, if it once had the size former. A
// frozen log lacks none, because it is never continued.
func OwnMissing(s *store.Store, own ledger.Origin, former uint64) uint64 {
	if former == 0 || s.EvidenceOf(own) != nil {
		return 0
	}
	row, _ := s.Row(own)
	return former - min(former, row.Size())
}

// ShortLogError returns the refusal of a paused node whose log lacks entries that it once had.
func ShortLogError(missing uint64, pause string) *NotReadyError {
	return &NotReadyError{
		State:      SigningWaiting,
		Why:        fmt.Sprintf("%s, and its log lacks %d of the entries that it once had", DescribePause(pause), missing),
		Paused:     pause,
		OwnMissing: missing,
	}
}

// ownMissing returns the number of entries by which the node's log falls short of [Options.FormerSize].
func (s *headCheck) ownMissing() uint64 { return OwnMissing(s.n.store, s.n.own, s.n.o.FormerSize) }
