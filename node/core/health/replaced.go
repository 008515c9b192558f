package health

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// maxReplacedNames is the number of replaced records that a report names. The others are only counted.
const maxReplacedNames = 10

// Rival is the first entry of a node's log that peers have in place of those from its backup.
type Rival struct {
	Network ledger.Hash   `json:"network"`
	Origin  ledger.Origin `json:"origin"`
	Seq     uint64        `json:"seq"`
	Hash    ledger.Hash   `json:"hash"`
	Prev    ledger.Hash   `json:"prev"` // the last entry that both histories share
}

// RivalOf describes an entry as a [Rival].
func RivalOf(e *ledger.Entry) Rival {
	return Rival{Network: e.Header.Network, Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash, Prev: e.Header.Prev}
}

// ReplacedEntries describes the entries at the end of a node's log that a [Rival] has replaced.
type ReplacedEntries struct {
	First, Last uint64   // sequence numbers
	Records     int      // the entries that are no witness entries
	Names       []string // the kinds and UUIDs of the first few records
}

// Add adds the next entry.
func (r *ReplacedEntries) Add(h *ledger.Header) {
	r.Last = h.Seq
	if h.Kind == ledger.KindWitness {
		return
	}

	r.Records++
	if len(r.Names) < maxReplacedNames {
		r.Names = append(r.Names, fmt.Sprintf("%s %v", h.Kind, h.RecordUUID))
	}
}

// String names the entries, and says what became of them.
func (r *ReplacedEntries) String() string {
	entries := fmt.Sprintf("entries %d to %d", r.First, r.Last)
	if r.First == r.Last {
		entries = fmt.Sprintf("entry %d", r.First)
	}
	text := "the node set aside " + entries + " of its log, because another node has a different history there. "
	if r.Records == 0 {
		return text + "No record was among them"
	}

	names := strings.Join(r.Names, ", ")
	if unnamed := r.Records - len(r.Names); unnamed > 0 {
		names += fmt.Sprintf(" and %d more", unnamed)
	}
	return text + fmt.Sprintf(`That drops %s (%s). Read dropped records with "pyvnode list --include-dropped", `+
		"and enter those that you need again", problem.Plural(r.Records, "record", "records"), names)
}

// StolenKeyCaveat goes with every report of [ReplacedEntries].
const StolenKeyCaveat = "a different history is expected if this node ran from an older backup or copy in between, " +
	"but a stolen key looks the same. If it did not, revoke the key"

// ReportReplaced adds entries that the node has set aside to its report, unless they are in it already.
func (s *RestoreState) ReportReplaced(r *ReplacedEntries) {
	s.openReport()
	if !slices.Contains(s.Losses, Loss{Store: store.LedgerDir, Message: r.String()}) {
		s.Add(store.LedgerDir, "%v", r)
		s.Add(store.LedgerDir, StolenKeyCaveat)
	}
}
