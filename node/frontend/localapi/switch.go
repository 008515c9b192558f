package localapi

import (
	"context"
	"errors"
	"sync"
	"time"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/p2p/netstatus"
)

// switchPoll is how often a client asks whether a change of parties is complete.
const switchPoll = 100 * time.Millisecond

// commandLock is a command's hold on the node's restarts.
type commandLock struct {
	mu      sync.Mutex
	release func()
}

type commandKey struct{}

// WithCommand is like [BeginCommand]. A call that waits for a change of parties with the returned
// context lets the node restart meanwhile.
func WithCommand(ctx context.Context, dir string) (_ context.Context, end func()) {
	l := &commandLock{release: BeginCommand(ctx, dir)}
	return context.WithValue(ctx, commandKey{}, l), func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.release()
	}
}

// AcrossSwitch calls write. If the node on dir refuses it because the parties are changing, it waits
// for the next network and calls write again. A refused record was not stored, so that is safe for
// one record, and for several with fixed headers.
func AcrossSwitch(ctx context.Context, dir string, write func() error) error {
	err := write()
	if refusal, ok := errors.AsType[*netstatus.NotReadyError](err); ok && refusal.State == netstatus.SigningSealed && AwaitSwitch(ctx, dir) {
		return write()
	}
	return err
}

// AwaitSwitch waits while the parties of the node on dir are changing. It reports false if no node
// runs there, or if the change takes too long.
func AwaitSwitch(ctx context.Context, dir string) bool {
	l, ok := ctx.Value(commandKey{}).(*commandLock)
	if !ok {
		l = &commandLock{release: BeginCommand(ctx, dir)}
		defer func() { l.release() }()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for deadline := time.Now().Add(restartWait); time.Now().Before(deadline); {
		c, err := Dial(ctx, dir)
		if err != nil {
			return false
		}
		status, err := c.Status(ctx)
		if c.Close(); err != nil || status.Signing != netstatus.SigningSealed {
			return err == nil
		}
		l.release()
		time.Sleep(switchPoll)
		l.release = BeginCommand(ctx, dir)
	}
	return false
}

// CallAcrossSwitch is like [Call], for a write that [AcrossSwitch] can repeat.
func CallAcrossSwitch[T, In, Out any](
	ctx context.Context, c *Client, op operations.Operation[T, In, Out], in In, p problem.Progress,
) (out Out, err error) {
	err = AcrossSwitch(ctx, c.data, func() (err error) {
		out, err = Call(ctx, c, op, in, p)
		return err
	})
	return out, err
}
