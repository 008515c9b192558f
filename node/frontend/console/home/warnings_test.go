package home

import (
	"slices"
	"testing"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

func TestOfficersGetOneNoticeForTechnicalWarnings(t *testing.T) {
	t.Parallel()
	warnings := []health.Warning{
		{Reason: "a-future-reason", Grave: true},
		{Reason: "cosigner-away"},
		{Reason: "alone"},
		{Reason: "relay-down"},
		{Reason: health.BackupSameDisk, ToDo: problem.Do(problem.BackUp)},
	}

	officer := overviewData{Warnings: slices.Clone(warnings)}
	officer.gatherTechnical()
	want := []string{"overview.trouble.grave", "overview.trouble.partners", "overview.trouble.backups"}
	if n := officer.ForAdmin; !slices.Equal(n.Texts, want) || !n.Grave || officer.Needed() != 2 {
		t.Errorf("an officer gets %+v and %+v", n, officer.Warnings)
	}

	admin := overviewData{Admin: true, Warnings: slices.Clone(warnings)}
	admin.gatherTechnical()
	if admin.ForAdmin != nil || len(admin.Warnings) != len(warnings) {
		t.Errorf("an administrator gets %+v and %+v", admin.ForAdmin, admin.Warnings)
	}
}
