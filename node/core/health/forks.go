package health

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Severity says how a fork affects a [Verdict] and a node's warnings.
type Severity string

// The values of Severity.
const (
	SeverityFailure Severity = "failure" // the audit fails, and the warning is grave
	SeverityWarning Severity = "warning"
	SeveritySettled Severity = "settled" // acknowledged, or the revocation of a key in an earlier network
)

// JudgedFork is a fork with its severity, and the words in which every front end reports it.
type JudgedFork struct {
	audit.Fork
	Severity     Severity  `json:"severity"`
	Acknowledged time.Time `json:"acknowledged,omitzero"`
	Message      string    `json:"message"`
	Remedy       string    `json:"remedy"`
}

// JudgeForks decides the severity of each fork. Audits and warnings both rest on it.
func JudgeForks(forks []audit.Fork, acknowledged Acknowledgements) []JudgedFork {
	all := make([]JudgedFork, len(forks))
	for i, f := range forks {
		j := JudgedFork{
			Fork:         f,
			Severity:     SeverityWarning,
			Acknowledged: acknowledged.when(f),
			Message:      forkMessage(f),
			Remedy:       forkRemedy(f),
		}
		switch {
		case !j.Acknowledged.IsZero():
			j.Severity = SeveritySettled
		case f.Grave():
			j.Severity = SeverityFailure
		case f.Revocation && !f.Ended.IsZero():
			j.Severity = SeveritySettled
		}
		all[i] = j
	}
	return all
}

// accusation says in a few words who did what.
func accusation(f audit.Fork) string {
	name := cmp.Or(f.Name, f.Origin.String())

	var text string
	switch {
	case f.Kind == KindTwoSuccessors:
		return name + " signed two successors of the network " + f.Ended.Short()
	case f.Revocation:
		text = "the key of " + name + " was revoked"
	case f.Kind == proof.KindConflict.String() || len(f.Alarms) > 0:
		text = name + " signed two histories"
	case f.Kind == proof.KindDoubleCitation.String():
		text = name + " vouched for two histories"
	default:
		text = name + " signed an invalid history"
	}

	if !f.Ended.IsZero() {
		text += " in the earlier network " + f.Ended.Short()
	}
	return text
}

func forkMessage(f audit.Fork) string {
	if f.Kind == KindTwoSuccessors {
		return accusation(f) + ": " + f.Alarms[0]
	}

	text := fmt.Sprintf("%s: its log is frozen from entry %d on", accusation(f), f.Seq)
	if len(f.Alarms) > 0 {
		text += "; " + strings.Join(f.Alarms, "; ")
	}
	return text
}

func forkRemedy(f audit.Fork) string {
	const (
		ask         = "ask the party what happened: a careless restore or a stolen key can also cause a fork. "
		acknowledge = "Acknowledge the evidence once you have looked into it"
	)
	switch {
	case f.Kind == KindTwoSuccessors:
		return "phone the parties: they went back to old copies, or more keys are misused than the network tolerates. " +
			"This node keeps the successor that it saw first. " + acknowledge
	case f.Revocation:
		return "ask them for a new key, and propose it as the replacement"
	case !f.Ended.IsZero():
		return ask + "That network has ended, so check which of the disputed records still matter. " + acknowledge
	case len(f.Alarms) > 0:
		return ask + "Rely on neither branch. The parties must compare their ledgers, and remove those cosigners " +
			"or found a successor network. " + acknowledge
	case f.SoleWriter:
		return ask + "Keep this copy as proof. To write again, the party must found a successor network. " + acknowledge
	case f.Party:
		return ask + "The other parties must replace its key or remove it, or found a successor network if too few " +
			"remain to approve that. " + acknowledge
	}
	return "this writer is not a party, so the network needs no repair. " + acknowledge
}

// ForksIn classifies the evidence in one network's ledger, given the alarms of its count.
func ForksIn(s *store.Store, counted []livecount.Alarm) (forks []audit.Fork) {
	alarms := auditAlarms(counted)
	for _, ev := range s.Evidence() {
		forks = append(forks, audit.ForkOf(ev, s.Genesis(), s.Held().Frontier, alarms))
	}
	return forks
}

func auditAlarms(counted []livecount.Alarm) (alarms []audit.Alarm) {
	for _, a := range counted {
		alarms = append(alarms, audit.Alarm{Origin: a.Origin, Seqs: [2]uint64{a.A.Seq, a.B.Seq}, Cosigners: a.Both})
	}
	return alarms
}

// ForkWarnings returns a warning for each fork that is not settled in the data directory.
func ForkWarnings(data string, forks []audit.Fork) []Warning {
	if len(forks) == 0 {
		return nil
	}
	// An unreadable file acknowledges nothing. The checks of the stores report the damage.
	acknowledged, _ := ReadAcknowledgements(data)

	var all []Warning
	for _, f := range JudgeForks(forks, acknowledged) {
		if f.Severity == SeveritySettled {
			continue
		}

		w := Warning{Reason: "frozen-log", Message: f.Message, Hint: f.Remedy, Grave: f.Severity == SeverityFailure}
		if f.Kind == KindTwoSuccessors {
			w.Reason = KindTwoSuccessors
		} else if len(f.Alarms) > 0 {
			w.Reason = "alarm"
		}
		if f.Revocation {
			w.try(problem.ShowNetwork)
		} else {
			w.try(problem.AcknowledgeEvidence, f.ID.Short())
		}
		all = append(all, w)
	}
	return all
}
