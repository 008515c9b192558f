package cli

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
)

const (
	// turnPatience limits the wait for that lock, so that a check that hangs cannot silence all later ones.
	turnPatience = 10 * time.Minute
	turnPoll     = 100 * time.Millisecond
)

// AwaitSyncTurn waits until no other check or sync runs on the data directory, and delays new ones until
// end is called. The lock protects no data, so the command goes on without it if it cannot be created.
func (a *App) AwaitSyncTurn(ctx context.Context) (end func(), err error) {
	data := a.Config.Data()
	if list, err := a.Config.PeerList(); err == nil && len(list.Addrs) > 0 {
		_ = durable.MkdirAll(data) // for a first sync, which reports any failure
	}

	lock := flock.New(filepath.Join(data, datadir.SyncLockFile))
	end = func() { _ = lock.Close() }
	locked, err := lock.TryLock()
	_ = durable.Give(lock.Path(), data)
	if locked || err != nil {
		return end, nil
	}

	a.Talk("Another check or sync is running on %s. Waiting for it to end.", data)
	waiting, cancel := context.WithTimeout(ctx, turnPatience)
	defer cancel()
	_, err = lock.TryLockContext(waiting, turnPoll)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, problem.Refuse(problem.ClassUnreachable, "not-synced", "let it finish, or stop it if it hangs",
			"another check or sync has been running on %s for more than %.0f minutes", data, turnPatience.Minutes())
	}
	return end, err
}
