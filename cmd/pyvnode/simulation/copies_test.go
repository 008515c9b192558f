//go:build unix

package simulation

import (
	"os"
	"syscall"
)

// snapshotOf copies the data directory of a party, which is stopped for that time.
func (w *world) snapshotOf(m *machine) string {
	if w.upgrades { // the release neither notices copies, nor reports twins promptly
		for _, party := range w.parties() {
			party.stop()
		}
		w.start(w.parties()...)
	}
	m.stop()
	snapshot := w.copyOf(m.data)
	w.start(m)
	return snapshot
}

// rollBack puts a party's folder back from a snapshot, after a third party has missed its last record.
func (w *world) rollBack(args []string) {
	w.growTo(3)
	m := pick(w.parties(), args[0])
	snapshot := w.snapshotOf(m)
	w.othersThan(m)[1].stop()
	w.note(m)

	m.stop()
	check(os.RemoveAll(m.data))
	copyTree(snapshot, m.data)
	w.startRestored(m)
	require(!m.status().warns("foreign-entries"), "%s takes its own entries for a thief's", m.party)
}

// clone tries a copy of a partner's folder beside the live node, and uses both if they let it.
func (w *world) clone(args []string) {
	w.growTo(2)
	original := pick(w.partners, args[0])
	twin := w.newMachine("Clone")
	twin.data = w.snapshotOf(original)
	twin.startNode()

	var s status
	w.eventually("the clone has an answer", func() {
		s = twin.status()
		require(s.Signing == "ready" || s.Paused != "" && s.Confirmable && s.warns("same-key"), "it is %s", s.Signing)
	})
	if s.Signing == "ready" {
		w.writeUnheard(original, twin)
	}
	w.office.run("put", "--kind", "note", "text=vouch for this")
	w.eventually("the original warns too", func() {
		require(w.office.status().Frozen == w.frozen, "the clone has forked the log of %s", original.party)
		require(original.status().warns("same-key"), "it has no warning")
	})
	require(twin.status().Paused == "copied", "the clone is not paused")

	twin.stop()
	original.stop() // the parties forget the twin once both have disconnected
	w.start(original)
}

// writeUnheard has a party and its twin store a record each, while the other parties' machines hang.
func (w *world) writeUnheard(original, twin *machine) {
	for _, other := range w.othersThan(original) {
		check(other.process.Process.Signal(syscall.SIGSTOP))
		defer func() { check(other.process.Process.Signal(syscall.SIGCONT)) }()
	}
	for _, m := range []*machine{original, twin} {
		m.run("put", "--kind", "note", "by="+m.party)
	}
}
