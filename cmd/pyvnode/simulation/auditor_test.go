//go:build unix

package simulation

import (
	"fmt"
	"syscall"
)

// appointAuditor gives an outsider a copy of the ledger, as docs/operating/verifying-node.md says. From then
// on, the auditor runs "check" after every event. With the argument "node", they also keep a node running.
// A party with a new key may dial that node. An auditor without one always has to find the key themselves.
func (w *world) appointAuditor(args []string) {
	if w.auditor == nil {
		w.auditor = w.outsider()
		w.admitAuditor()
		w.briefAuditor()
	}

	w.auditor.stop()
	if len(args) > 0 && args[0] == "node" {
		w.auditor.startNode()
	}
}

// admitAuditor admits the auditor as an observer, if the network is private and refuses them.
func (w *world) admitAuditor() {
	if !w.auditorReads() {
		w.toggleObserver(nil)
		w.settle()
	}
}

// outsider returns the only machine that is not a party. It is both the auditor and the observer.
func (w *world) outsider() *machine {
	switch {
	case w.auditor != nil:
		return w.auditor
	case w.observer != nil:
		return w.observer
	}
	m := w.newMachine("Auditor")
	m.run("identity", "--create")
	return m
}

// briefAuditor sends the auditor a peer list.
func (w *world) briefAuditor() {
	list := w.write("peers.json", string(w.office.run("peers", "--bootstrap")))
	w.auditor.run("sync", "--peers", list, "--listen", w.auditor.listen)
}

// auditorReads reports whether there is an auditor, and the parties serve them. A rewrite always goes back
// to a time when they did, even if it undoes a later admission.
func (w *world) auditorReads() bool {
	return w.auditor != nil && (w.observer == nil || w.facts[observerFact] == admitted || w.rewritten)
}

// theAuditor returns a list with the auditor's machine, or nil if the auditor should not be asked
// now. The auditor is asked only if they may read the ledger, the model is up to date, and all
// parties are running. Their "check" command would wait 15 seconds for a stopped party.
func (w *world) theAuditor() []*machine {
	return only(w.auditor, w.atRest && w.auditorReads() && w.allRun())
}

// checkReport runs the auditor's routine with the default settings, except for the port: the parties would
// remember the default one, and dial whatever else listens there.
func (m *machine) checkReport() (auditReport, string) { return m.report("check", "--listen", m.listen) }

func (m *machine) saysCheckClean() (answer, string) {
	r, words := m.checkReport()
	switch r.Check.Result {
	case "passed":
		return yes, words
	case "wrong":
		return no, words
	}
	return notKnown, words
}

func (m *machine) saysCheckCurrent() (answer, string) {
	r, words := m.checkReport()
	if r.Check.Result != "passed" {
		return notKnown, words
	}
	return yes, fmt.Sprintf("%s: %+v", words, r.Recount)
}

func (m *machine) copyIsCurrent() answer {
	r, _ := m.checkReport()
	switch {
	case m.historyIsHonest() != yes:
		return notKnown
	case r.Check.Result == "passed" && !m.w.hasFigures(r):
		return no
	}
	return m.partiesAnswer()
}

// syncingNodes returns the auditor's running node, and the office if it has partners to sync with.
func (w *world) syncingNodes() []*machine {
	if !w.atRest || !w.allRun() || w.rewritten {
		return nil
	}
	if w.auditorReads() && w.auditor.process != nil {
		return []*machine{w.auditor}
	}
	return only(w.office, len(w.partners) > 0 && !w.upgrades && w.frozen == 0)
}

func (m *machine) saysSynced() (answer, string) {
	out := m.reply("sync")
	if out.err != nil {
		return notKnown, out.String()
	}

	for _, party := range decode[struct{ Parties []struct{ Same bool } }](out.stdout).Parties {
		if party.Same {
			return yes, out.String()
		}
	}
	return notKnown, out.String()
}

// partiesAnswer returns the model's answer to whether a node has found its ledger up to date. That
// is "no" while the parties' processes are suspended, because a node can only find out by asking a
// party. Otherwise it is "yes".
func (m *machine) partiesAnswer() answer { return yesIf(!m.w.hanging) }

// hang freezes the parties' machines while the auditor's node is connected to them. Each question then
// waits a minute for an answer.
func (w *world) hang([]string) {
	w.appointAuditor([]string{"node"})
	w.auditor.run("sync")

	defer freeze(w.parties())()
	defer w.rest()()
	w.hanging = true
	for _, q := range w.questions(outsidersAssurances) {
		if q.m == w.auditor {
			// While the parties are suspended, "not known" is an acceptable reply, so ignore the
			// error. A wrong reply still fails the test.
			_ = q.ask()
		}
	}
	w.hanging = false
}

// freeze suspends running nodes, whose connections then stay open, until thaw is called.
func freeze(nodes []*machine) (thaw func()) {
	signal := func(s syscall.Signal) {
		for _, m := range nodes {
			check(m.process.Process.Signal(s))
		}
	}
	signal(syscall.SIGSTOP)
	return func() { signal(syscall.SIGCONT) }
}

// importAuditorsCopy gives a node the entries that the auditor has seen.
func (m *machine) importAuditorsCopy() {
	file := fmt.Sprint("copy", m.w.next(), ".entries")
	m.w.auditor.run("export", "--raw", "--output", file)
	m.run("import", file)
}
