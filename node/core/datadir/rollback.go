package datadir

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// Pause returns the cause of the pause of the node in a data directory, such as
// [netstatus.PauseCopied], or "" if it is not paused.
func Pause(data string) string { return health.ReadRestoreState(data).Pause() }

// Restored reports whether a data directory was restored, copied or rebuilt, and has not yet checked its
// log with peers. It may then lack entries that its node has signed.
func Restored(data string) bool { return netstatus.MayLackOwnEntries(Pause(data)) }

// ExpectsOwnEntries reports whether a node may take unknown signatures of its key for its own, because
// it was restored, copied or rebuilt. A node that paused because it received such entries may not: it
// has raised the alarm, since a thief may have written them.
func ExpectsOwnEntries(data string, own ledger.Origin) bool {
	if Pause(data) != netstatus.PauseCopied {
		return Restored(data)
	}
	return len(health.ForeignWarnings(data, own)) == 0
}

// EndPause ends any pause of the node whose open ledger is s, once peers have reported the head of its
// log or the operator has declared that nobody has more of it. It refuses if the log is short; see
// [CheckNotShort]. The caller must have checked that [Ledger.Rival] is nil.
func EndPause(data string, s *store.Store, own ledger.Origin) error {
	if Pause(data) == "" {
		return nil
	}

	var refusal error
	err := health.UpdateRestoreState(data, func(state *health.RestoreState) {
		if refusal = CheckNotShort(*state, s, own); refusal == nil {
			state.SetPause("")
			state.SetRival(health.Rival{})
		}
	})
	return errors.Join(err, refusal)
}

// newRollback describes a rollback that has left a node with the ledger that reader reads.
func newRollback(ctx context.Context, data string, reader *records.Reader, cause string) *health.Rollback {
	s := reader.Store()
	own, _ := reader.Own()
	return &health.Rollback{
		Cause:  cause,
		Since:  newestOwnTime(ctx, s, own),
		Alone:  !othersMayHoldLog(ctx, data, reader),
		Reader: !s.Genesis().MayWrite(own),
	}
}

// newestOwnTime returns the time of the newest entry of a node's log, or zero. Every vote that a node
// accepts is an entry of its log, so no earlier vote is lost.
func newestOwnTime(ctx context.Context, s *store.Store, own ledger.Origin) time.Time {
	row, _ := s.Row(own)
	newest, err := s.Get(ctx, store.Ref{Origin: own, Seq: row.Seq})
	if err != nil {
		return time.Time{}
	}
	return ledger.EntryTime(&newest.Header)
}

func recordRollback(data string, g *ledger.Genesis, r *health.Rollback) error {
	return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.RollBack(g, *r) })
}

// RestoreStateOf returns the state of the data directory that r reads. It includes a rollback that the
// node will detect at its next start, so it must not be used on the snapshot of a running node.
func RestoreStateOf(ctx context.Context, data string, r *records.Reader) health.RestoreState {
	state := health.ReadRestoreState(data)
	if _, ok := r.Own(); ok {
		if rollback := detectRollback(ctx, data, r); rollback != nil {
			state.RollBack(r.Genesis(), *rollback)
		}
	}
	return state
}

// MarkCopied turns on the safeguards of a stopped node whose files cannot show that they are a copy,
// because the whole disk or machine was cloned or rolled back.
func MarkCopied(ctx context.Context, data string) error {
	g, err := records.OwnGenesis(data)
	if err != nil {
		return err
	}

	rollback := &health.Rollback{Cause: netstatus.PauseCopied}
	if l, err := OpenForReading(ctx, Options{Data: data}); err == nil { // a damaged copy is marked too
		if _, ok := l.Own(); ok {
			rollback = newRollback(ctx, data, l.Reader, netstatus.PauseCopied)
			rollback.Alone = false // the node may not remember its auditors
		}
		if err := l.Close(); err != nil {
			return err
		}
	}

	unlock, err := lockStopped(data)
	if err != nil {
		return err
	}
	return errors.Join(recordRollback(data, g, rollback), unlock())
}

// lockStopped keeps the node in a data directory from starting. It fails if the node is running.
func lockStopped(data string) (unlock func() error, err error) {
	unlock, err = durable.LockDir(databaseOf(data), false)
	if errors.Is(err, durable.ErrLocked) {
		return nil, fmt.Errorf("stop the node first: %s is %w", data, err)
	}
	return unlock, err
}

// DoubtAnswer is the operator's answer to whether a node has lost records.
type DoubtAnswer struct {
	Lost  bool
	Alone bool // no other node has the ledger
}

// AnswerDoubt records the answer for a running or stopped node, and reports whether the question was open.
// A loss begins any [health.RestoreState.SkippedPause], unless the node is alone.
func AnswerDoubt(ctx context.Context, data string, answer DoubtAnswer) (open bool, err error) {
	if err := noticeRollback(ctx, data); err != nil && !errors.Is(err, durable.ErrLocked) {
		return false, err
	}

	var refusal error
	err = health.UpdateRestoreState(data, func(s *health.RestoreState) {
		open = !s.Doubt.IsZero()
		if s.SkippedPause != "" && answer.Lost && !answer.Alone {
			s.SetPause(s.SkippedPause)
		}
		refusal = s.AnswerDoubt(answer.Lost)
	})
	return open, errors.Join(err, refusal)
}

// noticeRollback records any rollback of a stopped node now, so that its next start does not ask again.
func noticeRollback(ctx context.Context, data string) error {
	l, err := openWithOwnKey(ctx, Options{Data: data})
	if err != nil {
		return err
	}
	return l.Close()
}

// openWithOwnKey calls [OpenForSigning] with the network and the key of the data directory.
func openWithOwnKey(ctx context.Context, o Options) (*Ledger, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	key, err := identity.Read(o.Data)
	if err != nil {
		return nil, err
	}
	return OpenForSigning(ctx, o, g, Signer{Key: key})
}
