package health

import (
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// maxLogColumns is the number of logs that have a column of their own in [Holdings].
const maxLogColumns = 32

// Holdings is a node's view of its network: the "I have / you have" table, and the other computers that
// are connected. It is made from the entries and messages that nodes exchange anyway.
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
	// Held has a cell for each column. It is omitted if neither a report nor the party's entries tell.
	Held []Held `json:"held,omitempty"`
}

// Held is how much of a log a party has reported, written or cited.
type Held struct {
	// Entries counts the undisputed entries, including witness entries.
	Entries uint64 `json:"entries"`
	// Behind is the number of entries that this node has, and the party is not known to have.
	Behind uint64 `json:"behind,omitempty"`
	// RecordsBehind is the number of records among those entries.
	RecordsBehind uint64 `json:"records_behind,omitempty"`
	// Overdue means that this node has had one of those records for ten seconds or more.
	Overdue bool `json:"overdue,omitempty"`
	// Ahead is the number of entries that the party had, and this node lacks.
	Ahead uint64 `json:"ahead,omitempty"`
}

// add sums up the cells of several logs.
func (h *Held) add(other Held) {
	h.Entries += other.Entries
	h.Behind += other.Behind
	h.RecordsBehind += other.RecordsBehind
	h.Overdue = h.Overdue || other.Overdue
	h.Ahead += other.Ahead
}

// NewestRecord says who wrote a node's newest record, and how far it has travelled.
type NewestRecord struct {
	Origin    ledger.Origin `json:"origin"`
	Hops      uint32        `json:"hops"` // 0 unless HopsKnown
	HopsKnown bool          `json:"hops_known"`
}

// OwnHoldings describes this node's ledger, for [HoldingsOf].
type OwnHoldings struct {
	Sizes   LogSizes
	Settled LogSizes // see [SettledFrontier]
	// Records returns the number of records among a log's first entries.
	Records func(log ledger.Origin, entries uint64) uint64
}

// PartyHoldings describes another party's ledger, for [HoldingsOf].
type PartyHoldings struct {
	Reported time.Time // zero if the party has not reported
	Sizes    LogSizes  // see [KnownSizes]
}

// HoldingsOf compares the known ledgers of the parties with that of the node whose status is s.
// The caller adds the newest record and the original clients.
func HoldingsOf(s *Status, own OwnHoldings, parties map[ledger.Origin]PartyHoldings) *Holdings {
	logs := allLogs(own, parties)
	h := &Holdings{Logs: logColumns(s, logs), Observers: s.Peers, ObserversAgreeing: s.Agreeing}
	h.ObserversWithSameRecords = s.PeersWithSameRecords()

	for _, p := range s.Named {
		holder := Holder{Party: p, Summary: p.summary(&s.Overview)}
		if p.Own {
			holder.Held = h.cells(logs, own, own.Sizes)
		} else if theirs, ok := parties[p.Origin]; ok {
			holder.Reported = theirs.Reported.UTC()
			holder.Held = h.cells(logs, own, theirs.Sizes)
			holder.describeLag(s.Entries)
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

// allLogs returns the logs of which this node or any party has entries.
func allLogs(own OwnHoldings, parties map[ledger.Origin]PartyHoldings) []ledger.Origin {
	all := LogSizes{}
	maps.Copy(all, own.Sizes)
	for _, theirs := range parties {
		for log, size := range theirs.Sizes {
			if size > 0 {
				all[log] = size
			}
		}
	}
	return slices.Collect(maps.Keys(all))
}

// logColumns returns a column for each party, and one for the remaining logs if there are any.
func logColumns(s *Status, logs []ledger.Origin) []LogColumn {
	columns := []LogColumn{}
	hasColumn := map[ledger.Origin]bool{}
	for _, p := range s.Named {
		isObserver := p.Own && s.Signing == netstatus.SigningNever && p.Entries == 0
		if !isObserver && len(columns) < maxLogColumns {
			columns = append(columns, LogColumn{Origin: p.Origin, Name: p.Name})
			hasColumn[p.Origin] = true
		}
	}

	if slices.ContainsFunc(logs, func(log ledger.Origin) bool { return !hasColumn[log] }) {
		columns = append(columns, LogColumn{})
	}
	return columns
}

// cells returns the row of a party that has the given sizes.
func (h *Holdings) cells(logs []ledger.Origin, own OwnHoldings, theirs LogSizes) []Held {
	cells := make([]Held, len(h.Logs))
	for _, log := range logs {
		column := slices.IndexFunc(h.Logs, func(c LogColumn) bool { return c.Origin == log || c.Others() })
		cells[column].add(own.compare(log, theirs[log]))
	}
	return cells
}

// compare returns the cell of a party that has the given number of a log's entries.
func (own OwnHoldings) compare(log ledger.Origin, theirs uint64) Held {
	ours := own.Sizes[log]
	if theirs >= ours {
		return Held{Entries: theirs, Ahead: theirs - ours}
	}

	theirRecords := own.Records(log, theirs)
	ourRecords := max(own.Records(log, ours), theirRecords) // a fork can shorten the log between the calls
	settledRecords := own.Records(log, min(own.Settled[log], ours))
	return Held{
		Entries:       theirs,
		Behind:        ours - theirs,
		RecordsBehind: ourRecords - theirRecords,
		Overdue:       settledRecords > theirRecords,
	}
}

// describeLag makes the state of a connected party agree with its row. [Party.describe] compares only
// digests, which differ whenever a record is on its way. ownEntries is the size of this node's ledger.
func (h *Holder) describeLag(ownEntries uint64) {
	digestDiffers := h.Peer != nil && h.Mood == Warn && h.Doubt == ""
	if !digestDiffers {
		return
	}

	var sum Held
	for _, cell := range h.Held {
		sum.add(cell)
	}
	sameSizes := h.Peer.Entries == ownEntries && sum.Behind == 0 && sum.Ahead == 0

	switch {
	case sameSizes: // the difference is real
		return
	case sum.RecordsBehind > 0:
		h.Summary = problem.Plural(sum.RecordsBehind, "record", "records") + " behind"
	default:
		h.Summary = "has all records that are here"
	}

	h.State = h.Summary
	if !sum.Overdue {
		h.Mood = None
	}
}

// summary returns the party's state without the dates that [Status.AddComparisons] has added.
func (p Party) summary(s *netstatus.Overview) string {
	if p.Declines() && p.Disputed == nil {
		return resultTexts[p.Result]
	}
	_, state := p.describe(s)
	return state
}
