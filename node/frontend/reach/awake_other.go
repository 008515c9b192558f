//go:build !windows

package reach

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/timerslack"
)

const sleepReason = "Voting is open"

// StayAwake prevents idle sleep until ctx is done, and returns early with an error if it cannot. On a
// server, which does not sleep, it returns nil at once. Closing a laptop's lid still sends it to sleep.
func StayAwake(ctx context.Context) error {
	switch {
	case runtime.GOOS == "darwin":
		return holdLock(ctx, "caffeinate", "-i")
	case os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != "":
		return holdDesktopLocks(ctx, os.Getenv("XDG_CURRENT_DESKTOP"))
	case hasBattery():
		return errors.New("the node runs on a laptop, but outside its desktop session")
	}
	return nil
}

// holdDesktopLocks holds the locks of both GNOME and systemd. Before systemd 257, systemd's lock does
// not stop the user's own session from suspending, so on GNOME only GNOME's lock counts. Elsewhere,
// either will do.
func holdDesktopLocks(ctx context.Context, desktop string) error {
	systemd := make(chan error, 1)
	go func() {
		systemd <- holdLock(ctx, "systemd-inhibit", "--what=idle:sleep", "--who=pyvnode", "--why="+sleepReason)
	}()

	// Unlike systemd-inhibit, gnome-session-inhibit does not understand --option=value.
	err := holdLock(ctx, "gnome-session-inhibit", "--app-id", "pyvnode", "--reason", sleepReason, "--inhibit", "suspend")
	if err != nil && strings.Contains(desktop, "GNOME") {
		return err // systemd's lock stays until ctx is done
	}
	if other := <-systemd; err != nil && other != nil {
		return errors.Join(err, other)
	}
	return nil
}

// holdLock runs a program that holds a lock for as long as its child runs, until ctx is done.
func holdLock(ctx context.Context, program string, options ...string) error {
	// cat ends when its input closes, so even a crash of the node releases the lock.
	cmd := exec.CommandContext(ctx, program, append(options, "cat")...)
	_, err := cmd.StdinPipe()
	if err == nil {
		err = timerslack.Run(cmd)
	}

	switch {
	case ctx.Err() != nil:
		return nil
	case err != nil:
		return fmt.Errorf("run %s: %w", program, err)
	}
	return fmt.Errorf("%s ended early", program)
}

func hasBattery() bool {
	batteries, _ := durable.Glob("/sys/class/power_supply", "BAT*") // a machine that lacks the directory has none
	return len(batteries) > 0
}
