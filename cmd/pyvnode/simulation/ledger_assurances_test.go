//go:build unix

package simulation

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/core/health"
)

func (w *world) noteReaders() []*machine {
	if len(w.confirmed) == 0 {
		return nil
	}
	return w.ownNodes()
}

func (w *world) newestConfirmed() uuid.UUID { return w.confirmed[len(w.confirmed)-1] }

func (m *machine) saysNoteConfirmed() (answer, string) {
	return m.saysConfirmed(m.w.newestConfirmed())
}

// saysConfirmed reads a record. With a warning, a missing or unconfirmed record means "not known".
func (m *machine) saysConfirmed(id uuid.UUID) (answer, string) {
	out := m.reply("get", id.String())
	if out.err != nil {
		return deniedUnless(out.warns() || !hasReason(out.err, "not-found")), out.String()
	}

	found := decodeLines[struct {
		Final    bool
		Standing struct {
			State    string
			Counting bool
		}
	}](out.stdout)[0]
	if found.Final || found.Standing.State == "confirmed" {
		return yes, out.String()
	}
	return deniedUnless(out.warns() || found.Standing.Counting), fmt.Sprintf("%+v", found)
}

func deniedUnless(doubtful bool) answer {
	if doubtful {
		return notKnown
	}
	return no
}

// noteIsConfirmed returns the reply that a node must give about the newest note that the model
// knows to be confirmed.
//
// Any reply is accepted from a node that may not have received the confirmation yet, such as one
// that is catching up after a rollback. A rolled-back node that is still paused may reply "not
// confirmed" only together with a warning.
func (m *machine) noteIsConfirmed() answer {
	catchingUp := m.rolledBack && m.process != nil && m.status().Paused == ""
	if m.knownNotes < len(m.w.confirmed) || catchingUp {
		return notKnown
	}
	return yes
}

func (w *world) loneWriter() []*machine { return only(w.office, w.loneNote != uuid.Nil) }

func (m *machine) saysLoneNoteConfirmed() (answer, string) { return m.saysConfirmed(m.w.loneNote) }

// alarms are the reasons of the warnings that report damage, or accuse somebody.
var alarms = []string{
	"audit-findings", "damaged-ledger", "damaged-store", "foreign-entries", "frozen-log", "own-log-forked",
	"records-dropped", "unchecked",
}

// doctor returns a node's warnings. ok is false if the command could not get them.
func (m *machine) doctor() (warnings []health.Warning, ok bool) {
	out := m.reply("doctor")
	ok = out.err == nil || hasReason(out.err, "warnings") || (m.process == nil && hasReason(out.err, "not-running"))
	return decodeLines[health.Warning](out.stdout), ok
}

func (m *machine) saysHealthy() (answer, string) {
	warnings, ok := m.doctor()
	if i := slices.IndexFunc(warnings, func(w health.Warning) bool { return slices.Contains(alarms, w.Reason) }); i >= 0 {
		return no, warnings[i].Message
	}
	if !ok {
		return notKnown, m.reply("doctor").String()
	}
	return yes, fmt.Sprint("it ends with ", m.reply("doctor").err)
}

// isHealthy allows for damage that the node has not met yet, because doctor does not audit.
func (m *machine) isHealthy() answer {
	switch {
	case m.rot != nil && m.rot.seen:
		return no
	case m.isDamaged(), m.rebuilt != nil: // a warning of damage stays until the next audit
		return notKnown
	}
	return m.historyIsHonest()
}

// historyIsHonest is "no" while everybody has the evidence of a fork. It allows any reply once the fork
// has been dealt with, because the operators of some nodes never acknowledge it.
func (m *machine) historyIsHonest() answer {
	switch w := m.w; {
	case w.forkExposed, w.rewritten && m == w.auditor:
		return no
	case len(w.cheats) > 0, w.rewritten:
		return notKnown
	}
	return yes
}

func (m *machine) saysBackupHolds() (answer, string) {
	warnings, ok := m.doctor()
	if !ok {
		return notKnown, m.reply("doctor").String()
	}
	if warning := health.BackupWarning(warnings); warning != nil {
		return no, warning.Message
	}
	return yes, "doctor has no warning about it"
}

// backupHolds returns the model's answer to whether the backup could restore the office after the
// loss of its disk. It finds out by restoring the backup as a test.
//
// The answer is "yes" only right after a backup was made. For an older backup that works, any reply
// is accepted, because "doctor" may have other reasons to warn, such as a failed attempt since.
func (m *machine) backupHolds() answer {
	w := m.w
	relied, _ := health.LastBackup(m.data) // doctor warns if there is none
	w.eventually("the backup restores all that it was given", w.checkBackup)
	current := w.saved.signer == m.identify() && relied != nil && !w.saved.time.Before(relied.Time)
	log, _ := health.ReadBackupLog(m.data) // doctor warns if it is damaged

	switch {
	case !current:
		return no
	case log.NodeFailure != nil: // doctor warns until the node has made a backup itself
		return notKnown
	case w.justBackedUp && otherFileSystem() != "":
		return yes
	}
	return notKnown
}

// auditReport is the output of "audit --recount" and of "check".
type auditReport struct {
	Verdict struct{ Outcome, Summary string }
	Check   struct{ Result, Summary string }
	Recount struct {
		Failures int
		Skipped  string
		Ballots  []struct {
			Title, Status, Digest string
			Warnings              []string
			Totals                []struct {
				Options []struct {
					ID    string
					Votes struct{ Number int }
				}
			}
		}
		Books []struct{ Held []struct{ Balance string } }
	}
}

// report returns the report of a command, which is zero if the command ended before it had one.
func (m *machine) report(args ...string) (auditReport, string) {
	out := m.reply(args...)
	if len(out.stdout) == 0 {
		return auditReport{}, out.String()
	}
	r := decode[auditReport](out.stdout)
	return r, cmp.Or(r.Check.Summary, r.Verdict.Summary)
}

func (m *machine) saysAuditPassed() (answer, string) {
	r, words := m.report("audit", "--recount")
	switch r.Verdict.Outcome {
	case "passed":
		return yes, words
	case "damaged", "forked", "recount-failed":
		return no, words
	}
	return notKnown, words
}

func (m *machine) ledgerIsSound() answer {
	switch {
	case m.rot != nil:
		return no
	case m.isDamaged(): // the damage may be in another store
		return notKnown
	}
	return m.historyIsHonest()
}

func (m *machine) saysRecountMatches() (answer, string) {
	r, words := m.report("audit", "--recount")
	if r.Recount.Skipped != "" || len(r.Recount.Books) == 0 {
		return notKnown, words
	}
	return yesIf(r.Recount.Failures == 0), fmt.Sprintf("%+v", r.Recount)
}

// recountMatches is "no" if the recount has other figures than the model.
func (m *machine) recountMatches() answer {
	r, _ := m.report("audit", "--recount")
	switch {
	case m.inDoubt() || !m.w.atRest:
		return notKnown
	case len(r.Recount.Books) == 0:
		return yes
	}
	return yesIf(m.w.hasFigures(r))
}

// rebuildReport is the output of "rebuild".
type rebuildReport struct {
	Rebuilt           bool
	Missing, Stranded int
	Earlier           []struct{ Complete bool }
}

func (w *world) rebuiltNodes() []*machine {
	return slices.DeleteFunc(w.parties(), func(m *machine) bool { return m.rebuilt == nil })
}

func (m *machine) saysRebuildComplete() (answer, string) {
	r := m.rebuilt.report
	complete := r.Missing+r.Stranded == 0
	for _, earlier := range r.Earlier {
		complete = complete && earlier.Complete
	}
	return yesIf(complete), fmt.Sprintf("%+v", r)
}

func (m *machine) rebuildIsComplete() answer {
	_, err := m.try("audit")
	return yesIf((err == nil || hasReason(err, "fork")) && m.entryCount() >= m.rebuilt.formerEntries)
}

// entryCount returns the number of entries in the ledger of the current network.
func (m *machine) entryCount() int { return decode[struct{ Entries int }](m.run("frontier")).Entries }
