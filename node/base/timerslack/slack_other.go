//go:build !linux

package timerslack

import "os/exec"

// Relax does nothing, because only Linux has a setting for the precision of timers.
func Relax() {}

// Start calls cmd.Start.
func Start(cmd *exec.Cmd) error { return cmd.Start() }
