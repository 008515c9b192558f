package ballots

import (
	"cmp"
	"context"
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

// OfficeReader is the read-only part of an [Office], and the in-process implementation of [Reader].
// It answers queries and validates actions. It has no writer, does not share the lock of actions, and
// saves no local state. A field that allows any of that belongs in Office.
type OfficeReader struct {
	reader  *records.Reader
	tallies *livetally.Elections
	// live is set if a running node keeps tallies up to date, so that new entries can arrive.
	live     bool
	meetings *meetingCache
	outages  Outages // may be nil

	// readSecret is [trustee.Secrets.Of], or nil if no secrets are available.
	readSecret func(ballot record.ContentID) (*trustee.Secret, error)

	// These fields are described in [ElectionOptions].
	viewAfter     time.Duration
	gap           func() health.Gap
	reachable     func(ledger.Origin) bool
	changePending func(context.Context) bool
}

// Callers find these interfaces by type assertion, so the compiler would not notice a missing method.
var (
	_ Archiver     = (*OfficeReader)(nil)
	_ SafetyReader = (*OfficeReader)(nil)
	_ Summariser   = (*OfficeReader)(nil)
)

// NewOfficeReader returns the [Reader] of an open ledger, without the node's agendas and other local
// state. If follows is nil, the ledger is counted on demand.
func NewOfficeReader(r *records.Reader, follows *livetally.Elections) *OfficeReader {
	return newOfficeReader(r, ElectionOptions{Follows: follows})
}

// newOfficeReader keeps only those parts of the options that cannot write.
func newOfficeReader(r *records.Reader, opts ElectionOptions) *OfficeReader {
	if opts.Venue == nil {
		opts.Venue = NewVenue("")
	}

	o := &OfficeReader{
		reader:        r,
		tallies:       opts.Follows,
		live:          opts.Follows != nil,
		meetings:      &opts.Venue.meetingCache,
		outages:       opts.Outages,
		viewAfter:     cmp.Or(opts.ViewAfter, livetally.DefaultViewAfter),
		gap:           opts.Gap,
		reachable:     opts.Reachable,
		changePending: opts.ChangePending,
	}
	if !o.live {
		own, _ := r.Own()
		o.tallies = livetally.New(r.Store(), livecount.New(r.Store(), own), own)
	}
	if opts.Secrets != nil {
		o.readSecret = opts.Secrets.Of
	}
	return o
}

// countHeld brings the tally up to date with the stored entries. The first call can be slow.
func (o *OfficeReader) countHeld(ctx context.Context, p problem.Progress) error {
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
