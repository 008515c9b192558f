//go:build unix

package simulation

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// rot is damage to the entries of a ledger, which an audit must find.
type rot struct {
	seen bool // the node has tried to read the damaged data, so it must know of the damage
}

// finishedRebuild is a rebuild whose report has yet to be checked.
type finishedRebuild struct {
	report        rebuildReport
	formerEntries int // before the damage
}

// writeMany has the office store a number of records at once.
func (w *world) writeMany(args []string) {
	var batch strings.Builder
	for range must(strconv.Atoi(args[0])) {
		fmt.Fprintf(&batch, `{"kind":"order","json":%d}`+"\n", w.next())
	}
	w.office.run("put", "--batch", "--quiet", "--file", w.write("orders.ndjson", batch.String()))
}

// rotLedger damages the office's current or earlier ledger, of which a backup has the older entries. The
// operator only follows hints, and must lose nothing.
func (w *world) rotLedger(args []string) {
	m := w.office
	w.upgradeAll()
	w.writeMany([]string{"600"})
	if args[0] == "earlier" {
		w.rotateKey(nil)
	}
	w.backUp(nil)
	w.gift(nil)
	m.stop()
	w.start(m) // this moves the entries into tables
	m.stop()

	before := m.entryCount()
	m.rot = &rot{}
	var hint string
	if args[0] == "earlier" {
		check(os.Remove(largestFile(m.path("earlier/*/ledger/*.sst"))))
		w.askAtOnce()
		hint = m.exec("audit").hint()
	} else {
		flipBit(largestFile(m.path("ledger/*.sst")))
		m.startNode()
		_, err := m.try("list", "--kind", "order")
		require(err != nil, "the flipped bit is in no entry")
		m.rot.seen = true
		w.askAtOnce()
		hint = m.status().hint("damaged-ledger")
	}

	m.followToRebuild(hint, before)
	m.startNode()
	w.askAtOnce()
	if len(w.partners) == 0 {
		m.endWait()
		require(m.entryCount() >= before, "after following the hints, %s has %d of its %d entries", m.party, m.entryCount(), before)
		m.answerDoubt(false)
	}
}

// followToRebuild follows a hint that leads to a rebuild, and checks its report.
func (m *machine) followToRebuild(hint string, formerEntries int, flags ...string) {
	require(slices.Equal(commandIn(hint), []string{"rebuild"}), "the hint does not name the rebuild: %s", hint)
	out := m.follow(hint, flags...)
	m.rolledBack = true
	m.rot = nil

	m.rebuilt = &finishedRebuild{decodeLines[rebuildReport](out)[0], formerEntries}
	m.w.askAtOnce()
	m.rebuilt = nil
}

func largestFile(pattern string) string {
	files := must(filepath.Glob(pattern))
	require(len(files) > 0, "no file matches %s", pattern)
	return slices.MaxFunc(files, func(a, b string) int {
		return cmp.Compare(must(os.Stat(a)).Size(), must(os.Stat(b)).Size())
	})
}

// flipBit changes a table of the database in the part that holds entries.
func flipBit(file string) {
	raw := must(os.ReadFile(file))
	raw[len(raw)*3/10] ^= 1
	check(os.WriteFile(file, raw, 0o600))
}
