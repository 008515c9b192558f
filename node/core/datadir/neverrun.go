package datadir

import (
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// CheckHasRun returns an error if a party's data directory was restored, and its node has not run since.
func CheckHasRun(data string) error {
	if !health.ReadRestoreState(data).NeverRun {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "never-run",
		"if the old node is gone for good, run this one first. To test a backup, audit it, which connects to nobody",
		"this directory was restored and has never run: connecting with its key would stop a node that still uses that key").
		Try(problem.Audit)
}

// NoteRun records that a restored node has been started on purpose.
func NoteRun(data string) error {
	if !health.ReadRestoreState(data).NeverRun {
		return nil
	}
	return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.NeverRun = false })
}
