package ballots

import (
	"context"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Office is the in-process implementation of [Elections].
type Office struct {
	reader  *records.Reader
	writer  records.Writer // nil if read-only
	tallies *livetally.Elections
	opts    ElectionOptions
	acting  *sync.Mutex // held from validation until the write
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
	// Rules is nil if this node knows nothing of the other parties' releases.
	Rules RuleSupport
	// Venue holds the local state of meetings. If it is nil, there are no agendas.
	Venue *Venue
	// Holds is nil if this node records no outages.
	Holds *Holds
	// Gap returns the gap of a rollback that this node has yet to announce. It may be nil.
	Gap func() health.Gap
	// Reachable reports whether this node is connected to a party. If it is nil, it is to none.
	Reachable func(ledger.Origin) bool
	// NodeWrite writes a record on the node's own behalf. If it is nil, the node cannot be a sole
	// trustee.
	NodeWrite func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
}

// NewElections returns the [Elections] of an open ledger.
func NewElections(r *records.Reader, o ElectionOptions) *Office {
	if o.ViewAfter == 0 {
		o.ViewAfter = livetally.DefaultViewAfter
	}
	b := o.Follows
	if b == nil {
		own, _ := r.Own()
		b = livetally.New(r.Store(), livecount.New(r.Store(), own), own)
	}
	if o.Acting == nil {
		o.Acting = new(sync.Mutex)
	}
	if o.Venue == nil {
		o.Venue = NewVenue("")
	}
	return &Office{reader: r, writer: o.Writer, tallies: b, opts: o, acting: o.Acting}
}

// countHeld brings the tally up to date with the stored entries. The first call can be slow.
func (o *Office) countHeld(ctx context.Context, p problem.Progress) error {
	counted := make(chan error, 1)
	go func() { counted <- o.tallies.Update(ctx) }()
	tick := time.NewTicker(problem.ReportEvery)
	defer tick.Stop()
	for {
		select {
		case err := <-counted:
			return err
		case <-tick.C:
			done, total := o.tallies.Progress()
			p.Tell(problem.Work{What: "reading ballots", Unit: "entries", Done: done, Total: total})
		}
	}
}
