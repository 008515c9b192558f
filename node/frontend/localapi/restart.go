package localapi

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"pyvnode/ledger/durable"
)

// A command makes many requests, and reads files that a restart may move, so no single request can
// simply be retried. Instead, two locks keep whole commands apart from a node's own restarts.
const (
	commandsLock = "commands.lock" // shared by the running commands
	restartLock  = "restart.lock"  // held by a restarting node, so that new commands cannot starve it

	commandWait = 5 * time.Second // how long a restart waits for commands, which may be waiting for input
	restartWait = time.Minute     // how long a command waits for a restart
	lockRetry   = 10 * time.Millisecond
)

// createLocks creates the lock files. Commands never do, because reading must change nothing.
func createLocks(dir string) (err error) {
	for _, name := range []string{commandsLock, restartLock} {
		file := filepath.Join(dir, name)
		err = errors.Join(err, os.WriteFile(file, nil, 0o600), durable.Give(file, dir))
	}
	return err
}

// BeginCommand waits while the node on a data directory restarts, and delays further restarts until
// end is called.
func BeginCommand(ctx context.Context, dir string) (end func()) {
	ctx, cancel := context.WithTimeout(ctx, restartWait)
	defer cancel()
	release := tryLock(ctx, dir, restartLock, (*flock.Flock).TryRLockContext)
	defer release()
	return tryLock(ctx, dir, commandsLock, (*flock.Flock).TryRLockContext)
}

// BeginRestart waits for the commands that are running, and delays new ones until end is called.
func BeginRestart(ctx context.Context, dir string) (end func()) {
	ctx, cancel := context.WithTimeout(ctx, commandWait)
	defer cancel()
	releaseRestart := tryLock(ctx, dir, restartLock, (*flock.Flock).TryLockContext)
	releaseCommands := tryLock(ctx, dir, commandsLock, (*flock.Flock).TryLockContext)
	return func() {
		releaseCommands()
		releaseRestart()
	}
}

// tryLock takes a lock if it can. These locks protect no data: without one, a command at worst
// reports that it lost its connection.
func tryLock(ctx context.Context, dir, name string, lock func(*flock.Flock, context.Context, time.Duration) (bool, error)) (release func()) {
	f := flock.New(filepath.Join(dir, name), flock.SetFlag(os.O_RDONLY))
	_, _ = lock(f, ctx, lockRetry)
	return func() { _ = f.Close() }
}
