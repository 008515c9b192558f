//go:build unix

package simulation

import (
	"bytes"
	"fmt"
)

// restoreTwice restores a partner from the older of two backups, and then from the newer one. The newer
// one ends with a record that no other party has, and that the partner has replaced in between.
func (w *world) restoreTwice(args []string) {
	w.growTo(2)
	w.upgradeAll()
	m := pick(w.partners, args[0])
	check(m.backUpTo(m.ownBackup()))

	for _, other := range w.othersThan(m) {
		other.stop()
	}
	replaced := fmt.Sprint("replaced-", w.next(), "-note")
	m.run("put", "--kind", "note", "text="+replaced)
	newer := w.path(fmt.Sprint("newer", w.next()))
	check(m.backUpTo(newer))

	w.restorePartner(args)
	w.note(m)
	w.settle()

	m.stop()
	m.data = w.freshDisk().data
	m.run("restore", newer, "--identity", "backup.key")
	w.start(w.parties()...)
	w.note(m)

	require(!bytes.Contains(m.run("export"), []byte(replaced)), "%s still has the replaced record", m.party)
	require(bytes.Contains(m.run("export", "--include-dropped"), []byte(replaced)), "%s has lost the replaced record", m.party)
}
