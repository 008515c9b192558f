//go:build !windows

package reach

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

// StayAwake prevents idle sleep until ctx is done. It returns at once outside a desktop session.
// Closing a laptop's lid still sends it to sleep.
func StayAwake(ctx context.Context) error {
	var cmd *exec.Cmd
	switch {
	case runtime.GOOS == "darwin":
		cmd = exec.CommandContext(ctx, "caffeinate", "-i", "cat")
	case os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != "":
		cmd = exec.CommandContext(ctx, "systemd-inhibit", "--what=idle:sleep", "--who=pyvnode", "--why=Voting is open", "cat")
	default:
		return nil
	}

	// cat ends when its input closes, so even a crash of the node releases the lock.
	_, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Run()
	}
	if err != nil {
		return fmt.Errorf("run %s: %w", cmd.Args[0], err)
	}
	return nil
}
