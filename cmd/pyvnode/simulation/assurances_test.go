//go:build unix

package simulation

import (
	"fmt"
	"slices"
	"strings"
)

// answer is a node's reply to a question, or the model's.
type answer int

const (
	notKnown answer = iota // from the model, this allows any reply
	yes
	no
)

func (a answer) String() string { return [...]string{"not known", "yes", "no"}[a] }

func yesIf(condition bool) answer {
	if condition {
		return yes
	}
	return no
}

// assurance is a statement on which users rely.
type assurance struct {
	statement string
	askedOf   func(*world) []*machine
	// says asks a machine as a user would. It also returns the words of the reply.
	says func(*machine) (answer, string)
	// truth returns the model's answer. It is called after says.
	truth func(*machine) answer
}

// assurances are asked in this order. Doctor precedes the audit, whose findings it would repeat.
var assurances = []assurance{
	{"the newest confirmed note is confirmed", (*world).noteReaders, (*machine).saysNoteConfirmed, (*machine).noteIsConfirmed},
	{"a note that no other party has is confirmed", (*world).loneWriter, (*machine).saysLoneNoteConfirmed, never},
	{"doctor finds no damage and no fork", (*world).ownNodes, (*machine).saysHealthy, (*machine).isHealthy},
	{"the backup would restore the node", (*world).officeAtRest, (*machine).saysBackupHolds, (*machine).backupHolds},
	{"the rebuild has recovered everything", (*world).rebuiltNodes, (*machine).saysRebuildComplete, (*machine).rebuildIsComplete},
	{"the audit finds nothing", (*world).theOffice, (*machine).saysAuditPassed, (*machine).ledgerIsSound},
	{"the recount matches", (*world).intactOffice, (*machine).saysRecountMatches, (*machine).recountMatches},

	{"the member's vote is safe or counted", (*world).officeWithVote, (*machine).saysVoteSafe, (*machine).voteIsSafe},
	{"the newest result is final", (*world).ballotReaders, (*machine).saysResultFinal, (*machine).resultIsFinal},
	{"the newest ballot has lost no votes", (*world).ballotReaders, (*machine).saysNoVotesLost, (*machine).noVotesLost},

	{"the book check finds nothing", (*world).intactOffice, (*machine).saysBookClean, (*machine).bookIsClean},
	{"the annual report agrees with the bank", (*world).officeWithSavings, (*machine).saysBankAgrees, (*machine).bankAgrees},
}

// outsidersAssurances lists the statements relied on by people who should not have to trust the
// parties, such as voters and auditors. They are checked after those in the table assurances.
var outsidersAssurances = []assurance{
	{"the ledger has the vote that a phone can prove", (*world).officeWithProofs, (*machine).saysVoteKept, (*machine).voteIsKept},
	{"the ledger has the result that a phone showed", (*world).officeWithProofs, (*machine).saysResultKept, (*machine).resultIsKept},
	{"a restore explains the phone's lost proof", (*world).officeWithLostProof, (*machine).saysRestored, always},

	{"sync has found the node up to date", (*world).syncingNodes, (*machine).saysSynced, (*machine).partiesAnswer},
	{"the auditor's check finds no fault", (*world).theAuditor, (*machine).saysCheckClean, (*machine).historyIsHonest},
	{"the auditor's copy is up to date", (*world).theAuditor, (*machine).saysCheckCurrent, (*machine).copyIsCurrent},
}

func always(*machine) answer { return yes }

func never(*machine) answer { return no }

// contradiction is the failure of a node that has said something untrue. No retry can undo it.
type contradiction struct{ error }

// question is an assurance, put to one machine.
type question struct {
	assurance
	m *machine
}

// ask fails if the reply contradicts the model. It returns an error if only the model knows the answer.
func (q question) ask() error {
	said, words := q.says(q.m)
	truth := q.truth(q.m)
	q.m.w.logf("%s, on whether %s: %v; the model: %v", q.m.party, q.statement, said, truth)

	switch {
	case truth == notKnown, said == truth:
		return nil
	case said == notKnown:
		return fmt.Errorf("it does not know: %s", words)
	}
	panic(failure{contradiction{fmt.Errorf("asked whether %s, %s says %v, but the truth is %v: %s",
		q.statement, q.m.party, said, truth, words)}})
}

// questions returns the questions that apply now, and forgets earlier replies.
func (w *world) questions(tables ...[]assurance) (all []question) {
	if w.onRelease { // it has known defects
		return nil
	}

	clear(w.replies)
	for _, a := range slices.Concat(tables...) {
		for _, m := range a.askedOf(w) {
			all = append(all, question{a, m})
		}
	}
	return all
}

// askAtOnce asks every question once, without waiting for anything. It returns those that a node
// could not answer yet.
func (w *world) askAtOnce() []question {
	return slices.DeleteFunc(w.questions(assurances, outsidersAssurances), func(q question) bool { return q.ask() == nil })
}

// askAndSettle checks every assurance, including the slow ones, and then waits until the nodes
// agree. If all parties are running, it also repeats each question that a node answered with "not
// known" until the answer is definite. Call it only when the model has recorded everything that the
// nodes have done.
func (w *world) askAndSettle() {
	defer w.rest()()

	open := w.askAtOnce()
	w.settle()
	if w.allRun() {
		w.awaitAnswers(open)
	}
}

// rest marks the model as complete until resume is called. Within an event, it may lag behind the nodes.
func (w *world) rest() (resume func()) {
	w.atRest = true
	return func() { w.atRest = false }
}

// awaitAnswers repeats questions until they are answered.
func (w *world) awaitAnswers(open []question) {
	for _, q := range open {
		w.eventually(fmt.Sprintf("%s knows whether %s", q.m.party, q.statement), func() {
			clear(w.replies)
			check(q.ask())
		})
	}
}

// reply returns the output of a command. Questions of one round share it, which saves processes.
func (m *machine) reply(args ...string) output {
	key := m.data + " " + strings.Join(args, " ")
	if _, ok := m.w.replies[key]; !ok {
		m.w.replies[key] = m.exec(args...)
	}
	return m.w.replies[key]
}

// inDoubt reports whether the model cannot tell how much of its past a machine has at the moment.
func (m *machine) inDoubt() bool { return (m.rolledBack && !m.w.atRest) || m.isDamaged() }

func (m *machine) isDamaged() bool { return m.rot != nil || (m == m.w.office && !m.w.officeIntact()) }

func only(m *machine, condition bool) []*machine {
	if condition {
		return []*machine{m}
	}
	return nil
}

func (w *world) theOffice() []*machine { return []*machine{w.office} }

func (w *world) intactOffice() []*machine { return only(w.office, !w.office.isDamaged()) }

func (w *world) officeAtRest() []*machine { return only(w.office, w.atRest && !w.office.isDamaged()) }

// ownNodes returns the office and its running partners. In an upgrade test it returns only the
// office, because the partners may still be running the earlier release.
func (w *world) ownNodes() []*machine {
	nodes := w.theOffice()
	for _, m := range w.partners {
		if m.process != nil && !w.upgrades {
			nodes = append(nodes, m)
		}
	}
	return nodes
}
