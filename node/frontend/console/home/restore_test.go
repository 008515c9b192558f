package home

import (
	"os"
	"path/filepath"
	"testing"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

func TestRestoreHasOneNextStep(t *testing.T) {
	t.Parallel()
	restored := health.Warning{Reason: health.Restored, ToDo: problem.Do(problem.DismissRestore), FromRollback: true}
	paused := health.Warning{Reason: "not-writing", ToDo: problem.Do(problem.ShowPeers), FromRollback: true}
	lostKey := health.Warning{Reason: "key-share-lost", ToDo: problem.Do(problem.RestoreTrustee, "roof")}
	offline := health.Warning{Reason: "cosigner-away"}
	report := pendingTask{Path: reportPath, FromRollback: true}
	vote := pendingTask{Of: "Roof", Path: "/elections/roof", FromRollback: true}

	for name, test := range map[string]struct {
		warnings []health.Warning
		step     string
		needed   int
	}{
		"the partners come first":              {[]health.Warning{paused, lostKey, offline, restored}, "partners", 1},
		"then the key":                         {[]health.Warning{lostKey, restored}, lostKey.Reason, 1},
		"then the report":                      {[]health.Warning{restored}, reportPath, 1},
		"a later outage is an event by itself": {[]health.Warning{offline, restored}, reportPath, 2},
	} {
		data := overviewData{Admin: true, Warnings: test.warnings, Waiting: []pendingTask{vote, report}}
		data.gatherRestore(new(health.RestoreReport))

		var steps []string
		if data.Restore.AwaitsPartners {
			steps = append(steps, "partners")
		}
		if w := data.Restore.FirstWarning; w != nil {
			steps = append(steps, w.Reason)
		}
		if task := data.Restore.FirstTask; task != nil {
			steps = append(steps, task.Path)
		}
		if len(steps) != 1 || steps[0] != test.step || data.Needed() != test.needed {
			t.Errorf("%s: the steps are %q among %d notices, want %q among %d", name, steps, data.Needed(), test.step, test.needed)
		}
	}
}

func TestRestoreWithoutTasksAsksForTheAdministrator(t *testing.T) {
	t.Parallel()
	restored := health.Warning{Reason: health.Restored, ToDo: problem.Do(problem.DismissRestore), FromRollback: true}
	data := overviewData{Warnings: []health.Warning{restored}}
	data.gatherRestore(new(health.RestoreReport))

	if !data.Restore.AsksAdmin {
		t.Errorf("an officer gets no next step: %+v", data.Restore)
	}
}

func TestUnreadableReportPromisesNothing(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	if err := os.WriteFile(filepath.Join(data, health.RestoreFile), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}

	notice := restoreNotice{Report: health.ReadRestoreState(data).RestoreReport}
	if !notice.MayLackRecords() {
		t.Error("the home page would say that the records are as they were")
	}
}

func TestRestoreListsEachVoteOnce(t *testing.T) {
	t.Parallel()
	var notice restoreNotice
	notice.addTasks([]pendingTask{
		{Of: "Chair", Path: "/elections/first"},
		{Of: "Chair", Path: "/elections/first#notice"},
		{Of: "Chair", Path: "/elections/second"},
	})
	if len(notice.Votes) != 2 {
		t.Errorf("the votes are %+v, want both that have this title", notice.Votes)
	}
}
