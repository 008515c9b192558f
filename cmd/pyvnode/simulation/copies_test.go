//go:build unix

package simulation

import (
	"os"
	"path/filepath"
	"slices"
)

// upgradeAll restarts all parties if any may still run the earlier release, which has fewer
// safeguards.
func (w *world) upgradeAll() {
	if w.upgrades {
		for _, party := range w.parties() {
			party.stop()
		}
		w.start(w.parties()...)
	}
}

// snapshotOf copies the data directory of a party, which is stopped for that time.
func (w *world) snapshotOf(m *machine) string {
	w.upgradeAll()
	return w.snapshotsOf([]*machine{m})[0]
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
	m.rolledBack = true
	w.startRestored(m)
	require(!m.status().warns("foreign-entries"), "%s takes its own entries for a thief's", m.party)
}

// clone starts a copy of a partner's data directory beside the live node. If the copy is ready to
// sign, both nodes write a record.
func (w *world) clone(args []string) {
	w.growTo(2)
	original := pick(w.partners, args[0])
	twin := w.newMachine("Clone")
	twin.data = w.snapshotOf(original)
	twin.startNode()

	var s status
	w.eventually("the clone has an answer", func() {
		s = twin.status()
		require(s.Signing == "ready" || (s.Paused != "" && s.Confirmable && s.warns("same-key")), "it is %s", s.Signing)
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
	defer freeze(w.othersThan(original))()
	for _, m := range []*machine{original, twin} {
		m.run("put", "--kind", "note", "by="+m.party)
	}
}

// rebuild damages a party's ledger after a third party has missed its last record, and follows the hint.
func (w *world) rebuild(args []string) {
	w.growTo(3)
	m := pick(w.parties(), args[0])
	w.upgradeAll()
	m.stop()
	w.start(m) // this moves the older entries into tables
	w.othersThan(m)[1].stop()
	w.note(m)
	w.settle()

	m.stop()
	before := m.entryCount()
	for _, file := range must(filepath.Glob(m.path("ledger/" + args[1]))) {
		harm(file, "remove")
	}
	m.followToRebuild(m.exec("put", "--alone", "--kind", "note", "text=damaged").hint(), before, "--offline")
	w.tempt(m)
	m.stop()
	for _, other := range w.othersThan(m) {
		if other.process == nil {
			other.startNode()
		}
	}

	// The party may have signed a witness entry that nobody received before it stopped.
	m.run("rebuild", "--accept-loss", "--yes")
	w.start(m)
	if title := w.currentBallot(); m.dismissReport() && title != "" {
		w.set(fact{kindGap, title}, "yes")
	}
}

// rebuildFromBackup destroys the office's ledgers, of all networks, right after a backup.
func (w *world) rebuildFromBackup([]string) {
	w.upgradeAll()
	w.office.stop()
	w.backUp(nil)
	before := w.office.entryCount()
	for _, dir := range append(must(filepath.Glob(w.office.path("earlier/*/ledger"))), w.office.path("ledger")) {
		check(os.RemoveAll(dir))
	}

	w.office.followToRebuild(w.office.exec("put", "--alone", "--kind", "note", "text=damaged").hint(), before, "--offline")
	w.office.run("restore", "--nothing-lost")
	w.office.startNode()
	if len(w.partners) == 0 {
		w.office.endWait()
	}
}

// relocate moves the office's folder to another disk. The operator declares that nothing was lost
// only if there is no partner to confirm it.
func (w *world) relocate([]string) {
	w.upgradeAll()
	w.office.stop()
	w.office.data = w.copyOf(w.office.data)
	w.office.rolledBack = true
	w.office.startNode()
	w.askAtOnce()

	if len(w.partners) == 0 {
		w.eventually("a sole party stays in doubt", func() { w.checkSafeguards(w.office) })
		w.office.answerDoubt(false)
		w.office.endWait() // it may remember a peer
	}
}

// checkSafeguards requires that a node which may have lost its past refuses observers, and warns of lost
// votes in its open ballot.
func (w *world) checkSafeguards(m *machine) {
	if w.observer != nil && decode[struct{ Private bool }](m.run("network", "show")).Private {
		address := decode[struct{ Listen []string }](m.run("status")).Listen[0]
		_, err := w.observer.try("diff", m.data, address)
		require(hasReason(err, "not-admitted"), "%s does not suspend the observer: %v", m.party, err)
	}

	for _, b := range decodeLines[struct{ Title, Phase string }](m.run("election", "list")) {
		if b.Title == w.currentBallot() && b.Phase == "open" {
			require(m.showsNotice(b.Title), "%s does not warn of lost votes in %s", m.party, b.Title)
		}
	}
}

// checkNotices checks that no party still suspects that it has lost records, and that none has a
// grave warning unless a party has cheated. It also checks that each party warns of lost votes in
// the current ballot exactly if the model says that a restore was announced in that ballot.
func (w *world) checkNotices() {
	title := w.currentBallot()
	for _, m := range w.parties() {
		s := m.status()
		require(!s.warns("may-have-lost") && !s.warns("readers-suspended"), "%s keeps its safeguards: %v", m.party, s.Warnings)
		require(len(s.Warnings) == 0 || !s.Warnings[0].Grave || len(w.cheats) > 0, "%s raises an alarm: %v", m.party, s.Warnings)
		if title != "" {
			shown := m.showsNotice(title)
			require(shown == (w.facts[fact{kindGap, title}] != ""), "%s warns of lost votes in %s: %v", m.party, title, shown)
		}
	}
}

func (m *machine) showsNotice(title string) bool {
	return slices.Contains(decode[tally](m.run("election", "tally", title)).Caveats, caveat{"restored"})
}
