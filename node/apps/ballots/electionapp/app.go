// Package electionapp runs elections on a ledger node. It keeps the live tally, and does the node's
// automatic work as a registrar, desk, cosigner and trustee. Package ballots has the actions themselves.
//
// This package is internal to pyvnode, and can change with every release.
package electionapp

import (
	"context"
	"io"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/chores"
	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// CheckedFile is the file in which a node caches verified card signatures.
const CheckedFile = "checked-cards"

// ProofsFile is the file in which a node caches which secret votes it has verified.
const ProofsFile = "checked-proofs"

// App implements [core.App] for elections.
type App struct {
	host      *core.Host
	viewAfter time.Duration
	tally     *livetally.Elections
	proofs    io.Closer // the cache in [ProofsFile]
	secrets   *trustee.Secrets
	venue     *ballots.Venue
	outages   ballots.Outages

	acting sync.Mutex // serialises election actions
	// lostShares holds the lost key shares that the scheduler's last check found.
	lostShares atomic.Pointer[[]ballots.ShareLoss]
	// keptShares holds the key shares of earlier networks that were kept when the node started.
	keptShares atomic.Pointer[[]keptShare]
}

// New returns the application, which the caller must attach to the node. viewAfter is how long the node
// waits for desks to shut before it publishes its view of a ballot; 0 means the default.
func New(h *core.Host, viewAfter time.Duration) *App {
	tally := livetally.New(h.Reader.Store(), h.Live, h.Own)
	tally.Remember(livetally.OpenChecked(filepath.Join(h.Data, CheckedFile), h.Log))
	proofs := livetally.CacheProofs(tally, filepath.Join(h.Data, ProofsFile), h.Log)
	admission.ShareTallies(h.Writer, tally)

	return &App{
		host:      h,
		viewAfter: viewAfter,
		tally:     tally,
		proofs:    proofs,
		secrets:   trustee.In(h.Data),
		venue:     ballots.NewVenue(h.Data),
	}
}

// SetOutages sets the source from which the application learns how much voting time was lost. Call it
// before attaching the application, whose first act may be to close a ballot.
func (a *App) SetOutages(outages ballots.Outages) {
	a.outages = outages
}

// Reader returns the running node's ballots for queries.
func (a *App) Reader() *ballots.OfficeReader { return a.Office(nil).OfficeReader }

// Office returns a [ballots.Office] for the ballots of the running node. The Office writes a user's
// actions through w. If w is nil, it can write only the records that the node creates on its own
// behalf.
func (a *App) Office(w records.Writer) *ballots.Office {
	return ballots.NewElections(a.host.Reader, ballots.ElectionOptions{
		Writer:        w,
		NodeWrite:     a.host.Write,
		Follows:       a.tally,
		ViewAfter:     a.viewAfter,
		Acting:        &a.acting,
		Secrets:       a.secrets,
		Venue:         a.venue,
		Outages:       a.outages,
		Gap:           UnsignedGap(a.host.Safeguards),
		Reachable:     a.host.Reachable,
		ChangePending: a.host.ChangePending,
	})
}

// Tally returns the live count of all ballots.
func (a *App) Tally() *livetally.Elections { return a.tally }

// Run implements [core.App].
func (a *App) Run(ctx context.Context) {
	tasks := chores.New(ctx)
	tasks.Go(a.count)
	tasks.Go(a.announceGaps)
	tasks.Go(a.beTrustee)
	tasks.Go(a.runScheduler)
	tasks.Go(a.runMeetings)
	tasks.Go(a.destroySpentShares)
	tasks.Repeat(time.Minute, time.Minute, a.deleteSpentCodes)
	tasks.Wait()
}

// Warnings implements [core.App].
func (a *App) Warnings() (all []health.Warning) {
	if losses := a.lostShares.Load(); losses != nil {
		all = shareWarnings(*losses, a.host.Genesis().Parties)
	}
	return append(all, a.keptShareWarnings()...)
}

// count keeps the tally up to date, and writes the entries that ballots require of this node, until
// ctx is done.
func (a *App) count(ctx context.Context) {
	defer func() { _ = a.proofs.Close() }() // losing the cache only costs time
	err := a.tally.Run(ctx, livetally.Options{
		ViewAfter:    a.viewAfter,
		WitnessAfter: a.host.WitnessAfter,
		Haste:        a.host.Haste,
		Write:        a.host.Write,
		MaySign:      a.host.MayWrite,
		Logger:       a.host.Log,
	})
	if err != nil {
		a.host.Log.Error("election tracking has stopped", "error", err)
	}
}

// runScheduler runs the actions that officers scheduled, such as closing a ballot at its planned end,
// until ctx is done.
func (a *App) runScheduler(ctx context.Context) {
	writer := a.host.AutomaticWriter()
	ballots.RunScheduler(ctx, ballots.SchedulerOptions{
		Elections:  a.Office(writer),
		MaySign:    a.host.MayWrite,
		Write:      a.host.Write,
		Logger:     a.host.Log,
		LostShares: func(losses []ballots.ShareLoss) { a.lostShares.Store(&losses) },
	})
}

// runMeetings does the node's automatic work in meetings until ctx is done.
func (a *App) runMeetings(ctx context.Context) {
	writer := a.host.AutomaticWriter()
	ballots.RunMeetings(ctx, ballots.SchedulerOptions{
		Elections: a.Office(writer),
		MaySign:   a.host.MayWrite,
		Logger:    a.host.Log,
	})
}
