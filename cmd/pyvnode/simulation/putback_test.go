//go:build unix

package simulation

import (
	"maps"
	"os"
	"strconv"
)

// putBack puts the folders of the first n parties back from last night's copy, during a vote. The vote of
// the day is lost unless another party or the auditor has it.
func (w *world) putBack(args []string) {
	n := must(strconv.Atoi(args[0]))
	w.growTo(n)
	w.upgradeAll()
	w.deliverCards(nil)
	w.openBallot(nil)
	w.vote(nil)
	nodes := w.parties()[:n]
	everybody := n == len(w.parties())

	// watched says whether the auditor gets to see the vote that is about to be rolled back. If
	// there are several parties and all roll back, they confirm each other's logs and resume
	// writing without waiting for the auditor. Their new entries would conflict with the auditor's
	// copy, so in that case the auditor must not see the vote.
	watched := w.auditorReads() && (n == 1 || !everybody)
	if w.auditor != nil && !watched {
		w.auditor.stop()
	}

	night := maps.Clone(w.facts)
	copies := w.snapshotsOf(nodes)
	w.vote(nil)
	if watched {
		w.askAndSettle()
	}

	for _, m := range nodes {
		m.stop()
	}
	for i, m := range nodes {
		check(os.RemoveAll(m.data))
		copyTree(copies[i], m.data)
		m.rolledBack = true
	}
	lost := everybody && !watched
	if lost {
		w.noteLosses(night)
		w.adoptFacts(night)
		w.replicated = nil
	}

	for _, m := range nodes {
		m.startNode()
	}
	w.askAtOnce()
	if len(w.partners) == 0 {
		w.office.endWait()
	}
	w.settle()
	w.askAtOnce() // the pauses have ended, but the operator has not answered yet

	w.reportLosses(nodes, lost)

	// A scheduled backup may have run since the copy was made. It then has journal lines, and perhaps
	// entries, that the rollback has discarded. The operator gives them up, as the hint says.
	acceptLoss := []string{"--accept-loss", "journal.jsonl"}
	if lost {
		acceptLoss = append(acceptLoss, "--accept-loss", "ledger")
	}
	w.backUp(acceptLoss)
}

// snapshotsOf copies the data directories of parties, which are all stopped for that time.
func (w *world) snapshotsOf(nodes []*machine) (copies []string) {
	for _, m := range nodes {
		m.stop()
	}
	for _, m := range nodes {
		copies = append(copies, w.copyOf(m.data))
	}
	w.start(nodes...)
	return copies
}

// reportLosses has the operators of nodes that were put back say whether records were lost.
func (w *world) reportLosses(nodes []*machine, lost bool) {
	for _, m := range nodes {
		m.answerDoubt(lost)
		if lost && len(w.partners) == 0 { // that answer pauses a copy which knows of no other node
			m.endWait()
		}
		if m.dismissReport() {
			w.set(fact{kindGap, w.currentBallot()}, "yes")
		}
	}
}

// rewrite has a sole party reopen a ballot whose result a member and the auditor have seen, and close it with
// another result. Both must notice. The argument names a change of parties that the rewrite also undoes.
//
// The party and the auditor use copies of their folders for this, so that the sequence can go on afterwards.
func (w *world) rewrite(args []string) {
	for len(w.partners) > 0 {
		w.removeParty(nil)
	}
	w.appointAuditor(nil)
	w.admitAuditor()
	w.openBallot(nil)
	w.vote(nil)
	title := w.currentBallot()
	old := w.snapshotOf(w.office)
	oldFacts := maps.Clone(w.facts)
	oldNetwork := w.network

	w.closeBallot(nil)
	switch args[0] {
	case "rotate-key":
		w.rotateKey(nil)
	case "go-private":
		w.goPrivate(nil)
	}
	w.admitAuditor()
	w.askAndSettle()

	defer w.useCopies(old)()
	w.facts = oldFacts
	w.network = oldNetwork
	w.office.startNode()
	w.office.run("restore", "--nothing-lost")
	w.office.run("confirm-only-copy", "--observers-asked")
	w.cast(w.cards[title][1], options[1:2])
	w.office.run("election", "closing", title)
	w.office.run("election", "close", title)

	if p := w.phone.resultProof; p != nil && p.vote.title == title {
		w.phone.resultProof = &savedProof{entry: p.entry, vote: p.vote, lost: true}
	}
	if args[0] == "rotate-key" { // the relay gives the former key no public address
		w.phone = phone{}
	}
	defer w.rest()()
	w.awaitAnswers(w.questions(outsidersAssurances))
}

// useCopies lets a test run on throwaway data. It stops the office and switches it to the data
// directory officeData. It also switches the auditor to a copy of the auditor's own directory.
// Calling undo brings back both real directories, and the model as it was.
func (w *world) useCopies(officeData string) (undo func()) {
	w.office.stop()
	before := *w.model
	network := w.network
	unscheduled := w.unscheduled
	realOffice := w.office.data
	realAuditor := w.auditor.data

	w.office.data = officeData
	w.auditor.data = w.copyOf(realAuditor)
	w.unscheduled = true // the backup must not get the other history
	w.rewritten = true

	return func() {
		w.office.kill()
		*w.model = before
		w.network = network
		w.unscheduled = unscheduled
		w.office.data = realOffice
		w.auditor.data = realAuditor
		w.rewritten = false
	}
}
