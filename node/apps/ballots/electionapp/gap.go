package electionapp

import (
	"context"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/health"
)

// UnsignedGap returns the value of [ballots.ElectionOptions.Gap] for a node with the given safeguards.
func UnsignedGap(safeguards func() health.RestoreState) func() health.Gap {
	return func() health.Gap {
		s := safeguards()
		return s.Gap.Union(s.Doubt)
	}
}

// AnnounceGap writes the notices that are due after a rollback. If it is still in doubt whether
// anything was lost, a ballot's notice is due only once its voting has ended. An announced gap
// moves to the history of restores.
func AnnounceGap(ctx context.Context, data string, own ledger.Origin, e *ballots.Office) error {
	state := health.ReadRestoreState(data)
	if err := e.AnnounceGapIfClosing(ctx, state.Doubt); err != nil || state.Gap.IsZero() {
		return err
	}

	if err := e.AnnounceGap(ctx, state.Gap); err != nil {
		return err
	}
	if err := health.RecordRestore(data, health.PastRestore{Origin: own, Gap: state.Gap}); err != nil {
		return err
	}
	return health.UpdateRestoreState(data, func(s *health.RestoreState) {
		if s.Gap.Until.Equal(state.Gap.Until) { // otherwise the operator has just reported another loss
			s.Gap = health.Gap{}
		}
	})
}

// announceGaps calls AnnounceGap whenever the node may write and a notice may have become due.
func (a *App) announceGaps(ctx context.Context) {
	var (
		checked uint64 // the number of ballot records at the last success
		retry   time.Time
	)
	a.host.WatchSafeguards(ctx, func(s health.RestoreState) {
		events := a.host.Reader.Store().Count(election.KindBallot)
		due := !s.Gap.IsZero() || (!s.Doubt.IsZero() && events != checked)
		if !due || s.Waiting || time.Now().Before(retry) || a.host.MayWrite() != nil {
			return
		}

		a.acting.Lock() // no ballot closes meanwhile
		defer a.acting.Unlock()
		if err := AnnounceGap(ctx, a.host.Data, a.host.Own, a.Office(nil)); err != nil && ctx.Err() == nil {
			a.host.Log.Error("voters have not been told that votes may be lost", "error", err)
			retry = time.Now().Add(time.Minute)
			return
		}
		checked = events
	})
}

// noticeCounts wraps [casting.Counts], so that voters also see a notice of lost votes that is not in
// the ledger yet.
type noticeCounts struct {
	casting.Counts
	office *ballots.OfficeReader
}

// Held implements [casting.Counts].
func (c noticeCounts) Held(ctx context.Context, ballot record.ContentID, card *election.CardKey) (*casting.Held, error) {
	h, err := c.Counts.Held(ctx, ballot, card)
	if h != nil && !h.Restored {
		h.Restored = len(c.office.Gaps(ballot)) > 0
	}
	return h, err
}
