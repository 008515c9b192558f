package ballots

import (
	"context"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Office is the in-process implementation of [Elections] and [Meetings]. It adds to [OfficeReader]
// the methods that write records or save local state.
type Office struct {
	*OfficeReader

	// These fields are described in [ElectionOptions]. acting and venue are always set. Any of the
	// others may be nil.
	writer    records.Writer
	nodeWrite func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	acting    *sync.Mutex
	secrets   *trustee.Secrets
	venue     *Venue
}

// ElectionOptions configures [NewElections].
type ElectionOptions struct {
	// Writer appends to the node's own log. It is nil for read-only use.
	Writer records.Writer
	// Follows is the live tally of a running node. If it is nil, the ledger is counted on demand
	// and no new entries arrive.
	Follows *livetally.Elections
	// ViewAfter is how long cosigners wait for desks to shut; 0 means the default.
	ViewAfter time.Duration
	// Acting is held from validation until the write. Instances that act on the same ledger for
	// different users must share it. If nil, a new mutex is used.
	Acting *sync.Mutex
	// Secrets holds this node's trustee secrets; it may be nil.
	Secrets *trustee.Secrets
	// Venue holds the local state of meetings. If it is nil, there are no agendas.
	Venue *Venue
	// Outages says when voters could not reach this node. It is nil unless the node is running.
	Outages Outages
	// Gap returns the gap of a rollback that this node has yet to announce. It may be nil.
	Gap func() health.Gap
	// Reachable reports whether this node is connected to a party. If it is nil, it is to none.
	Reachable func(ledger.Origin) bool
	// ChangePending reports whether a change of parties has been proposed. It may be nil.
	ChangePending func(context.Context) bool
	// NodeWrite writes a record on the node's own behalf. If it is nil, the node cannot be a sole
	// trustee.
	NodeWrite func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
}

// NewElections returns the [Elections] of an open ledger.
func NewElections(r *records.Reader, o ElectionOptions) *Office {
	if o.Acting == nil {
		o.Acting = new(sync.Mutex)
	}
	if o.Venue == nil {
		o.Venue = NewVenue("")
	}

	return &Office{
		OfficeReader: newOfficeReader(r, o),
		writer:       o.Writer,
		nodeWrite:    o.NodeWrite,
		acting:       o.Acting,
		secrets:      o.Secrets,
		venue:        o.Venue,
	}
}
