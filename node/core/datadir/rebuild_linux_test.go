package datadir

import (
	"errors"
	"os"
	"slices"
	"testing"

	"pyvnode/ledger/oserror"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// makeUnreadable makes reads of a file fail with EIO, because a process has no memory at address 0.
func makeUnreadable(path string) error {
	return errors.Join(os.Remove(path), os.Symlink("/proc/self/mem", path))
}

func TestUnreadableWriteLogIsExplained(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.harm("ledger/*.log", makeUnreadable)

	_, err := OpenForReading(t.Context(), r.Options)
	if !oserror.IsDeviceFault(err) {
		t.Fatalf("got %v, want a read error", err)
	}
	if p := explain.Error(err); p.ToDo == nil || p.ToDo.Task != problem.RebuildLedger {
		t.Errorf("the hint is %q, want a rebuild", p.Hint)
	}
	if got := r.rebuild().Warnings; !slices.Contains(got, errUncountedLoss.Error()) {
		t.Errorf("the warnings are %q, want one of lost data", got)
	}
}
