package health

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Outcome is the result of checking a copy of the ledger, in one word.
type Outcome string

// The outcomes. If several apply, the first counts.
const (
	OutcomeDamaged       Outcome = "damaged"        // the copy is at fault
	OutcomeForked        Outcome = "forked"         // the copy is intact, and proves a signer's fault
	OutcomeRecountFailed Outcome = "recount-failed" // a signed result differs from the recount
	OutcomeUncounted     Outcome = "uncounted"      // a ballot or book has rules that this release does not know
	OutcomeIncomplete    Outcome = "incomplete"     // the node has yet to get an earlier ledger
	OutcomeEmpty         Outcome = "empty"          // there was nothing to check
	OutcomePassed        Outcome = "passed"
)

// Checks describes everything that was done to check a copy of the ledger.
type Checks struct {
	Report *audit.Report
	// Acknowledged must be the auditor's own, never those that came with the copy.
	Acknowledged Acknowledgements
	// KnownNetwork means that the network's ID was compared with one from another source.
	KnownNetwork bool
	// Compared means that the caller also reports a comparison with another copy.
	Compared bool
	// Unanimous means that the copy was compared with several parties, and that there is no other party.
	Unanimous bool
	// Grew means that the copy got new entries after it was last compared with the parties'
	// ledgers.
	Grew    bool
	Recount *RecountSummary // nil if nothing was recounted
}

// RecountSummary is the part of a recount that bears on the verdict.
type RecountSummary struct {
	Failures   int
	Warnings   []string // each names its ballot or book
	NotChecked []string
	Uncounted  []Uncounted
}

// Uncounted is a ballot or book whose rules this release does not know.
type Uncounted struct {
	ID      ledger.Hash // of the entry that defines it
	Message string
}

// Verdict is the conclusion from [Checks]. Commands and pages present it, and add no rules to it.
type Verdict struct {
	Outcome    Outcome      `json:"outcome"`
	Summary    string       `json:"summary"` // one line
	Forks      []JudgedFork `json:"forks"`
	NotChecked []string     `json:"not_checked"`

	checks Checks
}

// Judge returns the verdict on a copy of the ledger.
func Judge(c Checks) *Verdict {
	v := &Verdict{
		Forks:      JudgeForks(c.Report.Forks, c.Acknowledged),
		NotChecked: notChecked(c),
		checks:     c,
	}

	faults := v.signersFaults()
	switch {
	case !c.Report.Clean():
		v.Outcome = OutcomeDamaged
		v.Summary = "this copy is damaged: " + problem.Plural(c.Report.FindingsAll, "finding", "findings")
		if faults != "" {
			v.Summary += "; apart from that, " + faults
		}
	case faults != "":
		v.Outcome = OutcomeRecountFailed
		if len(v.forks(SeverityFailure)) > 0 {
			v.Outcome = OutcomeForked
		}
		v.Summary = "no damage was found in this copy, but " + faults
	case c.Recount != nil && len(c.Recount.Uncounted) > 0:
		v.Outcome = OutcomeUncounted
		v.Summary = "not everything could be counted: " + c.Recount.Uncounted[0].Message
		if more := len(c.Recount.Uncounted) - 1; more > 0 {
			v.Summary += fmt.Sprintf(" (and %d more)", more)
		}
	case Incomplete(c.Report) != "":
		v.Outcome = OutcomeIncomplete
		v.Summary = "this copy is incomplete: " + Incomplete(c.Report)
	case CheckedNothing(c.Report):
		v.Outcome = OutcomeEmpty
		v.Summary = "nothing checked: there are no entries"
	default:
		v.Outcome = OutcomePassed
		v.Summary = v.passedSummary()
	}
	return v
}

// CheckedNothing reports whether an audit was clean only because the ledger was empty.
func CheckedNothing(r *audit.Report) bool { return r.Clean() && r.Entries == 0 && len(r.Evidence) == 0 }

func skippedSignatures(r *audit.Report) bool {
	return r.Signatures == 0 && r.Entries > 0 && r.Incremental == nil
}

func (v *Verdict) forks(s Severity) []JudgedFork {
	return slices.DeleteFunc(slices.Clone(v.Forks), func(f JudgedFork) bool { return f.Severity != s })
}

// signersFaults lists the failures that are not the copy's fault. It is empty if there are none.
func (v *Verdict) signersFaults() string {
	var faults []string
	for _, f := range v.forks(SeverityFailure) {
		text := accusation(f.Fork)
		if slices.Contains(f.Alarms, quorumForked) {
			text += ", and " + quorumForked
		} else if len(f.Alarms) > 0 && f.Kind != KindTwoSuccessors {
			text += ", and cosigners backed both"
		}
		faults = append(faults, text)
	}

	if r := v.checks.Recount; r != nil && r.Failures > 0 {
		faults = append(faults, "the recount has "+problem.Plural(r.Failures, "failure", "failures"))
	}
	return strings.Join(faults, "; ")
}

// warnRecount is the reason of a warning about a ballot or a book.
const warnRecount = "recount"

// auditHints holds the advice for an audit's warnings, by reason.
var auditHints = map[string]string{
	RecordsDropped:     "ask its founder why; the node's status says how to end this warning",
	audit.WarnSetAside: "check the disk, which may be failing",
}

// warnings returns the warnings about forks, and those of the audit and the recount.
func (v *Verdict) warnings() (all []Warning) {
	for _, f := range v.forks(SeverityWarning) {
		all = append(all, Warning{Reason: "frozen-log", Message: f.Message, Hint: f.Remedy})
	}
	for _, w := range v.checks.Report.Warnings {
		all = append(all, Warning{Reason: w.Reason, Message: w.Message, Hint: auditHints[w.Reason]})
	}
	if v.checks.Recount != nil {
		for _, text := range v.checks.Recount.Warnings {
			all = append(all, Warning{Reason: warnRecount, Message: text})
		}
	}
	return all
}

func (v *Verdict) passedSummary() string {
	r := v.checks.Report
	if r.Network.IsZero() {
		return "nothing found: every record is sound, but a readable export does not prove who published it"
	}

	var remarks []string
	warnings := len(v.warnings())
	if warnings > 0 {
		remarks = append(remarks, "the "+problem.Plural(warnings, "warning", "warnings"))
	}
	if slices.ContainsFunc(v.Forks, func(f JudgedFork) bool { return !f.Acknowledged.IsZero() }) {
		remarks = append(remarks, "the acknowledged evidence")
	}
	see := ", but see " + strings.Join(remarks, " and ") + " above"

	caveat := ""
	if r.Signatures == 0 && r.Incremental == nil {
		caveat = "; signatures were not checked"
	}

	switch {
	case warnings > 0:
		return "nothing found in this copy" + see + caveat
	case len(remarks) > 0:
		return "nothing new found" + see + caveat
	case caveat != "":
		return "nothing found" + caveat
	}
	return "nothing found: everything that was checked is as it must be"
}

// notChecked lists the kinds of cheating that the checks could not have detected.
func notChecked(c Checks) []string {
	all := []string{}
	switch r := c.Report; {
	case r.Network.IsZero():
		all = append(all, "who published the records, and whether any are missing")
	case skippedSignatures(r):
		all = append(all, "signatures")
	}

	if !c.KnownNetwork {
		all = append(all, "whether this is the network that you expect")
	}
	if c.Report.Incremental != nil {
		all = append(all, "whether the older entries, their indexes and the saved count of confirmations are still intact on disk")
	}
	switch {
	case c.Unanimous:
	case c.Compared:
		all = append(all, "whether a copy that was not compared has newer or different entries")
	default:
		all = append(all, "whether other copies have newer or different entries")
	}
	if c.Grew {
		all = append(all, "whether enough parties have the entries that arrived during this check; the digest and the recount include them")
	}

	if c.Recount == nil {
		return append(all, "vote totals, signed results and balances")
	}
	return append(all, c.Recount.NotChecked...)
}

// Err returns an error if the copy with the given name failed. An empty copy has not failed.
func (v *Verdict) Err(name string) error {
	p := &problem.Problem{Class: problem.ClassBad, Message: name + ": " + v.signersFaults()}
	switch v.Outcome {
	case OutcomePassed, OutcomeEmpty:
		return nil
	case OutcomeDamaged:
		p.Reason = "audit-findings"
		p.Message = fmt.Sprintf("%s: %s of damaged or invalid data", name, problem.Plural(v.checks.Report.FindingsAll, "finding", "findings"))
		p.Hint, p.ToDo = repairHint(v.checks.Report.Findings)
	case OutcomeForked:
		first := v.forks(SeverityFailure)[0]
		p.Reason = string(audit.ReasonFork)
		p.Hint = first.Remedy
		p.ToDo = problem.Do(problem.AcknowledgeEvidence, first.ID.Short())
	case OutcomeRecountFailed:
		p.Reason = "recount-failed"
		p.Hint = "keep this copy, and do not rely on the results that failed"
	case OutcomeUncounted:
		p.Reason = "uncounted"
		p.Message = name + ": " + v.Summary
		p.Hint = "upgrade pyvnode; if no release knows these rules, ask the party"
	case OutcomeIncomplete:
		p.Class = problem.ClassUnreachable
		p.Reason = warnIncomplete
		p.Message = name + ": " + v.Summary
		p.Hint = "sync while a party is online, and then audit again"
		if isRefused(v.checks.Report) {
			p.Hint = AdmissionHint
		}
	default:
		return problem.Refuse(problem.ClassUnreachable, CheckUnchecked, "run an audit", "%s has not been checked", name)
	}
	return p
}

// repairHint suggests a rebuild only if a finding needs one.
func repairHint(findings []audit.Finding) (string, *problem.ToDo) {
	for _, f := range findings {
		if f.Where == handover.ChainFile && f.Reason == audit.ReasonFile { // a rebuild needs this file
			return "copy " + handover.ChainFile + " from another node, or restore it from a backup; then audit again",
				problem.Do(problem.RestoreStore, "", handover.ChainFile)
		}
	}
	for _, f := range findings {
		lostHandovers := f.Where == handover.ChainFile && f.Reason == audit.ReasonMissing
		if f.Where != store.OwnLedgerDir && f.Where != EvidenceDir && !lostHandovers {
			hint := "keep an unmodified copy, and audit again after the repair. Replace a damaged export; for a data directory, "
			return hint + problem.HintRebuild, problem.Do(problem.RebuildLedger)
		}
	}
	return "an audit prints each finding, and how to repair it; then audit again", nil
}
