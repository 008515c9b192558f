package health

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/node/base/problem"
)

// RefusedFile is an empty file that exists from the parties' refusal of this node until one of them
// serves it again. Meanwhile the node's access records may be outdated.
const RefusedFile = "not-admitted"

// AdmissionHint is the hint for a node that the parties refuse.
const AdmissionHint = "ask a party to admit this node as an observer; if it is admitted, ask whether they have yet to finish a restore"

// HasMarker reports whether a marker file exists in a data directory. It returns true if it cannot tell.
func HasMarker(data, name string) bool {
	_, err := os.Lstat(filepath.Join(data, name))
	return !errors.Is(err, fs.ErrNotExist)
}

// SuspendedWarnings explains why the node in a data directory refuses readers that its records admit.
func SuspendedWarnings(data string) []Warning {
	w := Warning{Reason: "readers-suspended"}
	switch s := ReadRestoreState(data); {
	case HasMarker(data, RefusedFile):
		w.Message = "this node's pages show no votes or books, because the parties refuse it"
		w.Hint = "they open again once a party serves this node"
	case s.Unreviewed && s.RestoreReport == nil:
		w.Message = "member links, observers and pages for everyone are suspended, because an older copy of this node would lack removals"
		w.Hint = "let the node catch up with another party"
		if !s.Doubt.IsZero() {
			w.Hint += "; or, if you are sure that nothing was lost, say so"
			w.ToDo = problem.Do(problem.ConfirmNothingLost)
		}
	case s.Unreviewed:
		w.Message = "member links, observers and pages for everyone are suspended, because the restore may have undone removals"
		w.Hint = "let the node catch up with another party; or replace the member link, check the observers and audiences, " +
			"and dismiss the restore report"
		w.ToDo = problem.Do(problem.DismissRestore)
	default:
		return nil
	}
	return []Warning{w}
}
