package home

import (
	"slices"
	"strings"

	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/site"
)

const reportPath = "/backup/report"

// restoreNotice is all that the home page says about a restore, or another rollback: what happened, what
// may be lost, and what to do first. Any warning or task that is marked FromRollback joins it.
type restoreNotice struct {
	Report *health.RestoreReport // nil if it is not known yet whether anything was lost
	// Facts holds the messages of the warnings, apart from the one that sets the next step.
	Facts  []string
	Votes  []pendingTask // one task for each vote that may have lost something
	Losses []health.Loss // the report's lines, for a user who cannot open it

	// At most one of these is set. Once it is done, the next takes its place.
	AwaitsPartners bool // the node writes nothing until its partners have answered
	FirstWarning   *health.Warning
	FirstTask      *pendingTask
	AsksAdmin      bool // the next step needs an administrator, and the user is none
}

// MayLackRecords reports whether the ledger may have gone back too, and not only a store such as the vault.
func (n *restoreNotice) MayLackRecords() bool {
	if n.Report.Backup.IsZero() { // the report may be unreadable, and then it lists no losses
		return true
	}
	return slices.ContainsFunc(n.Report.Losses, func(l health.Loss) bool { return l.Store == store.LedgerDir })
}

// gatherRestore moves the warnings and tasks that follow from a rollback into one notice. report may be nil.
func (d *overviewData) gatherRestore(report *health.RestoreReport) {
	followsRollback := func(w health.Warning) bool {
		lostKey := report != nil && hasTask(w, problem.RestoreTrustee) // backups contain no key shares
		return w.FromRollback || lostKey
	}
	warnings := extract(&d.Warnings, followsRollback)
	if len(warnings) == 0 {
		return
	}
	tasks := extract(&d.Waiting, func(t pendingTask) bool { return t.FromRollback })

	n := &restoreNotice{Report: report}
	if report != nil && !d.Admin {
		n.Losses = report.Losses
	}
	n.addWarnings(warnings)
	n.addTasks(tasks)
	if w := n.FirstWarning; w != nil && !d.Admin && site.IsTechnical(*w) {
		n.Facts = append(n.Facts, w.Message)
		n.FirstWarning = nil
		n.AsksAdmin = true
	}
	if !n.hasStep() && n.FirstTask == nil && !d.Admin { // only an administrator can dismiss the report
		n.AsksAdmin = true
	}
	d.Restore = n

	// Warnings about offline partners have the same next step, and the Network page has their
	// details.
	if n.AwaitsPartners {
		d.Warnings = slices.DeleteFunc(d.Warnings, func(w health.Warning) bool { return slices.Contains(offlineReasons, w.Reason) })
	}
}

// offlineReasons are the reasons of the warnings about partners that do not answer.
var offlineReasons = []string{"alone", "party-away", "cosigner-away", "cut-off"}

// hasStep reports whether a warning has set the next step.
func (n *restoreNotice) hasStep() bool { return n.AwaitsPartners || n.FirstWarning != nil }

// addWarnings adds warnings to the notice. They must be sorted by urgency.
func (n *restoreNotice) addWarnings(all []health.Warning) {
	for _, w := range all {
		switch {
		case w.Reason == health.Restored: // its message is the whole report
		case !n.hasStep() && hasTask(w, problem.ShowPeers):
			n.AwaitsPartners = true
		case !n.hasStep() && !hasTask(w, problem.DismissRestore):
			n.FirstWarning = &w
		default:
			n.Facts = append(n.Facts, w.Message)
		}
	}
}

// addTasks lists the votes among the tasks. Unless a warning comes first, it chooses a task: a vote that
// is on hold, then the report, then any vote.
func (n *restoreNotice) addTasks(all []pendingTask) {
	for _, t := range all {
		t.Path, _, _ = strings.Cut(t.Path, "#")
		isListed := slices.ContainsFunc(n.Votes, func(other pendingTask) bool { return other.Path == t.Path })
		if t.Of != "" && !isListed {
			n.Votes = append(n.Votes, t)
		}
	}
	if n.hasStep() || len(all) == 0 {
		return
	}

	first := slices.IndexFunc(all, func(t pendingTask) bool { return t.Bad || t.Path == reportPath })
	n.FirstTask = &all[max(first, 0)]
}

func hasTask(w health.Warning, task problem.Task) bool { return w.ToDo != nil && w.ToDo.Task == task }

// extract removes the matching elements from a list, and returns them.
func extract[T any](list *[]T, matches func(T) bool) (found []T) {
	for _, element := range *list {
		if matches(element) {
			found = append(found, element)
		}
	}
	*list = slices.DeleteFunc(*list, matches)
	return found
}
