package health

import (
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p"
)

// maxLogColumns is the number of logs that have a column of their own in [Holdings].
const maxLogColumns = 32

// Holdings is a node's view of its network: the "I have / you have" table, and the other computers that
// are connected. It is made from the messages that nodes exchange anyway.
type Holdings struct {
	Logs    []LogColumn   `json:"logs"`
	Holders []Holder      `json:"holders"`          // this node, and then the other parties
	Newest  *NewestRecord `json:"newest,omitempty"` // omitted if there are no records

	Observers int `json:"observers"` // connected nodes that are not parties
	// ObserversAgreeing counts the observers whose last digest equals this node's.
	ObserversAgreeing int  `json:"observers_agreeing"`
	OriginalClients   *int `json:"original_clients,omitempty"` // open connections; omitted if the adapter is off
	// ObserversWithSameRecords is ObserversAgreeing without those that have a [Doubt].
	ObserversWithSameRecords int `json:"-"`
}

// LogColumn is a column of [Holdings]. A column without an origin sums up all logs that have none of
// their own.
type LogColumn struct {
	Origin ledger.Origin `json:"origin,omitzero"`
	Name   string        `json:"name,omitempty"`
}

// Others reports whether the column sums up several logs.
func (c LogColumn) Others() bool { return c.Origin == ledger.Origin{} }

// Holder is a row of [Holdings].
type Holder struct {
	Party
	Summary string `json:"summary"` // like State, without dates
	// Reported is the time of the party's last report. It is omitted for this node, and for a party that
	// has not reported since this node started.
	Reported time.Time `json:"reported,omitzero"`
	// Held has a cell for each column. It is omitted if the party has not reported.
	Held []Held `json:"held,omitempty"`
}

// Held is how much of a log a party had.
type Held struct {
	// Entries counts the undisputed entries, including witness entries.
	Entries uint64 `json:"entries"`
	// Behind is the number of entries that this node has now, and the party lacked.
	Behind uint64 `json:"behind,omitempty"`
	// Ahead is the number of entries that the party had, and this node lacks.
	Ahead uint64 `json:"ahead,omitempty"`
}

// NewestRecord says who wrote a node's newest record, and how far it has travelled.
type NewestRecord struct {
	Origin    ledger.Origin `json:"origin"`
	Hops      uint32        `json:"hops"` // 0 unless HopsKnown
	HopsKnown bool          `json:"hops_known"`
}

// HoldingsOf compares the parties' reports with own, the frontier of the node whose status is s. The
// caller adds the newest record and the original clients.
func HoldingsOf(s *Status, own ledger.Frontier, reports map[peer.ID]p2p.Report) *Holdings {
	h := &Holdings{Logs: logColumns(s, own, reports), Observers: s.Peers, ObserversAgreeing: s.Agreeing}
	h.ObserversWithSameRecords = s.PeersWithSameRecords()
	ownSizes := h.sizes(own)

	for _, p := range s.Named {
		holder := Holder{Party: p, Summary: p.summary(&s.Overview)}
		if p.Own {
			holder.Held = compareSizes(ownSizes, ownSizes)
		} else if r, ok := reports[p.Origin.PeerID()]; ok {
			holder.Reported = r.At.UTC()
			holder.Held = compareSizes(h.sizes(r.Frontier), ownSizes)
		}
		h.Holders = append(h.Holders, holder)

		if p.Peer != nil {
			h.Observers--
		}
		if p.Peer != nil && p.Peer.Agrees {
			h.ObserversAgreeing--
		}
		if p.Peer != nil && p.Peer.HasSameRecords() {
			h.ObserversWithSameRecords--
		}
	}

	// The status counts its peers and lists its parties at slightly different moments.
	h.Observers = max(h.Observers, 0)
	h.ObserversAgreeing = min(max(h.ObserversAgreeing, 0), h.Observers)
	h.ObserversWithSameRecords = min(max(h.ObserversWithSameRecords, 0), h.ObserversAgreeing)
	return h
}

// logColumns returns a column for each party, and one for the remaining logs if anybody holds any.
func logColumns(s *Status, own ledger.Frontier, reports map[peer.ID]p2p.Report) []LogColumn {
	columns := []LogColumn{}
	hasColumn := map[ledger.Origin]bool{}
	for _, p := range s.Named {
		isObserver := p.Own && s.Signing == p2p.SigningNever && p.Entries == 0
		if !isObserver && len(columns) < maxLogColumns {
			columns = append(columns, LogColumn{Origin: p.Origin, Name: p.Name})
			hasColumn[p.Origin] = true
		}
	}

	frontiers := []ledger.Frontier{own}
	for _, r := range reports {
		frontiers = append(frontiers, r.Frontier)
	}
	for _, f := range frontiers {
		for _, row := range f {
			if !hasColumn[row.Origin] {
				return append(columns, LogColumn{})
			}
		}
	}
	return columns
}

// sizes returns the number of a frontier's entries in each column.
func (h *Holdings) sizes(f ledger.Frontier) []uint64 {
	var remaining uint64
	for _, row := range f {
		remaining += row.Size()
	}

	sizes := make([]uint64, len(h.Logs))
	for i, column := range h.Logs {
		if column.Others() {
			// The column of the other logs is always the last one.
			sizes[i] = remaining
		} else if row, ok := f.Row(column.Origin); ok {
			sizes[i] = row.Size()
			remaining -= row.Size()
		}
	}
	return sizes
}

func compareSizes(theirs, own []uint64) []Held {
	cells := make([]Held, len(theirs))
	for i, size := range theirs {
		shared := min(size, own[i])
		cells[i] = Held{Entries: size, Behind: own[i] - shared, Ahead: size - shared}
	}
	return cells
}

// summary returns the party's state without the dates that [AddComparisons] has added.
func (p Party) summary(s *p2p.Overview) string {
	if p.Declines() && p.Disputed == nil {
		return resultTexts[p.Result]
	}
	_, state := p.describe(s)
	return state
}
