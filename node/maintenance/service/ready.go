package service

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// Ready notifies the service manager that the node is serving. If the manager has a watchdog, Ready
// pings it whenever the health check answers succeeds, so that a hung node or store is restarted.
// The caller must call stopping when shutdown begins; answers is not called after that. Without a
// service manager, Ready does nothing.
func Ready(log *slog.Logger, answers func(context.Context) error) (stopping func()) {
	tell := teller(log)
	tell(daemon.SdNotifyReady)
	ctx, cancel := context.WithCancel(context.Background())
	var feeding sync.WaitGroup
	patience, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("no watchdog", "error", err)
	}
	if patience > 0 {
		feeding.Go(func() {
			for tick := time.NewTicker(patience / 4); ctx.Err() == nil; {
				if err := answers(ctx); err == nil {
					tell(daemon.SdNotifyWatchdog)
				} else if ctx.Err() == nil {
					log.Error("the store does not respond; not pinging the watchdog", "error", err)
				}
				select {
				case <-tick.C:
				case <-ctx.Done():
				}
			}
		})
	}
	return func() {
		tell(daemon.SdNotifyStopping)
		cancel()
		feeding.Wait()
	}
}

// Reloading notifies the service manager that the node is reloading its settings, until done is
// called.
func Reloading(log *slog.Logger) (done func()) {
	tell := teller(log)
	tell(daemon.SdNotifyReloading)
	return func() { tell(daemon.SdNotifyReady) }
}

func teller(log *slog.Logger) func(state string) {
	return func(state string) {
		if _, err := daemon.SdNotify(false, state); err != nil {
			log.Warn("cannot notify the service manager", "state", state, "error", err)
		}
	}
}
