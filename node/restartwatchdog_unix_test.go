//go:build unix

package node

import (
	"errors"
	"net"
	"path/filepath"
	"testing"
	"time"

	"pyvnode/ledger/store"
	"pyvnode/node/maintenance/service"
)

func TestWatchdogIsPingedThroughALongRestart(t *testing.T) {
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(shortTemp(t), "notify")})
	must(t, err)
	defer func() { must(t, manager.Close()) }()
	t.Setenv("NOTIFY_SOCKET", manager.LocalAddr().String())
	t.Setenv("WATCHDOG_USEC", "4000")

	// The manager must keep reading, because a full socket blocks the sender.
	pings := make(chan struct{})
	go func() {
		for message := make([]byte, 256); ; {
			n, err := manager.Read(message)
			if err != nil {
				return
			}
			if string(message[:n]) == "WATCHDOG=1" {
				select {
				case pings <- struct{}{}:
				default:
				}
			}
		}
	}()

	p := runParty(t, founded(t))
	old := p.Running
	defer service.Ready(quietLog, old.Answers)()

	p.Running, err = old.Again(t.Context(), func() (RunOptions, error) {
		if err := old.host.Reader.Store().Answers(t.Context()); !errors.Is(err, store.ErrClosed) {
			t.Errorf("reading the closed ledger: %v", err)
		}
		for range 50 { // many watchdog periods
			select {
			case <-pings:
			case <-time.After(time.Minute):
				t.Fatal("the pings have stopped")
			}
		}
		return p.options()
	})
	must(t, err)
}
