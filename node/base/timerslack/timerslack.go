// Package timerslack lets Linux wake a node's threads up to a millisecond late, which saves processor
// time. Child processes inherit that setting, so a node starts them with [Start] or [Run]. On other
// systems, the package changes nothing.
//
// This package is internal to pyvnode, and can change with every release.
package timerslack

import "os/exec"

// Run is like cmd.Run, but starts the program with [Start].
func Run(cmd *exec.Cmd) error {
	if err := Start(cmd); err != nil {
		return err
	}
	return cmd.Wait()
}
