//go:build unix

package e2e

import (
	"strings"
	"testing"
)

const backupManual = "docs/operating/backup.md"

// TestManualRestore runs the commands of docs/operating/backup.md, and checks that the restored ledger equals
// the original.
func TestManualRestore(t *testing.T) {
	t.Parallel()
	var texts []string
	for _, section := range []string{"Make a backup", "Is the backup good enough?", "Restore"} {
		texts = append(texts, shells(t, backupManual, section)...)
	}

	script := `export PYVNODE_DATA=$PWD/node
pyvnode init --strength 1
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
