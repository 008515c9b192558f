//go:build unix

package e2e

import (
	"slices"
	"strings"
	"testing"
)

const (
	backupManual  = "docs/guides/make-backups.md"
	restoreManual = "docs/operating/restore-and-repair.md"
)

// TestManualRestore runs the manual's commands for a backup and a restore, and checks that the restored
// ledger equals the original.
func TestManualRestore(t *testing.T) {
	t.Parallel()
	texts := slices.Concat(
		shells(t, backupManual, "Make a backup"),
		shells(t, backupManual, "Test a backup"),
		shells(t, restoreManual, "Restore"),
		shells(t, restoreManual, "After a restore"),
	)

	script := `export PYVNODE_DATA=$PWD/node
pyvnode init --public --strength 1
pyvnode put --kind ballot choice=yes
pyvnode frontier > before
` + strings.Join(texts, "") + `pyvnode frontier > after
cmp before after
! pyvnode put --kind ballot choice=no
pyvnode put --alone --kind ballot choice=no
pyvnode log
`
	out, err := bash(t, t.TempDir(), []string{"PATH=" + binary(t) + ":/usr/bin:/bin"}, script)
	if err != nil || len(texts) != 4 || strings.Count(out, "as it must be") != 1 {
		t.Errorf("%v\n%s", err, out)
	}
}
