package service

import (
	"context"
	"log/slog"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"pyvnode/node/base/chores"
)

// Ready notifies the service manager that the node is serving. If the manager has a watchdog, Ready
// pings it whenever the health check answers succeeds, so that a hung node or store is restarted.
// The caller must call stopping when shutdown begins; answers is not called after that. Without a
// service manager, Ready does nothing.
func Ready(log *slog.Logger, answers func(context.Context) error) (stopping func()) {
	tell := teller(log)
	tell(daemon.SdNotifyReady)
	stopFeeding := feedWatchdog(log, answers)

	return func() {
		tell(daemon.SdNotifyStopping)
		stopFeeding()
	}
}

// Waiting tells the service manager that the node has started, but waits for something that may take
// days. Otherwise "systemctl start", a package upgrade and the machine's boot would all wait with it.
// "systemctl status" shows the text status until done is called.
func Waiting(log *slog.Logger, status string) (done func()) {
	tell := teller(log)
	tell(daemon.SdNotifyReady + "\nSTATUS=" + status)
	stopFeeding := feedWatchdog(log, func(context.Context) error { return nil })

	return func() {
		stopFeeding()
		tell("STATUS=")
	}
}

// feedWatchdog pings the service manager's watchdog, if it has one, whenever answers succeeds.
func feedWatchdog(log *slog.Logger, answers func(context.Context) error) (stop func()) {
	patience, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("no watchdog", "error", err)
	}
	if patience <= 0 {
		return func() {}
	}

	tell := teller(log)
	tasks := chores.New(context.Background())
	tasks.Go(func(ctx context.Context) {
		for tick := time.Tick(patience / 4); ctx.Err() == nil; {
			if err := answers(ctx); err == nil {
				tell(daemon.SdNotifyWatchdog)
			} else if ctx.Err() == nil {
				log.Error("the store does not respond; not pinging the watchdog", "error", err)
			}

			select {
			case <-tick:
			case <-ctx.Done():
			}
		}
	})
	return tasks.Stop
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
