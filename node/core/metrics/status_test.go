package metrics

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/node/core/health"
)

func TestRestorableNeedsABackupWithoutAWarning(t *testing.T) {
	t.Parallel()
	made := &health.Backups{Last: new(health.BackedUp)}
	for name, c := range map[string]struct {
		status health.Status
		want   float64
	}{
		"a backup":        {health.Status{Backups: made}, 1},
		"a warning":       {health.Status{Backups: made, Warnings: []health.Warning{{Reason: health.BackupMissing}}}, 0},
		"only a schedule": {health.Status{Backups: new(health.Backups)}, 0},
		"nothing known":   {health.Status{}, 0},
	} {
		registry := prometheus.NewRegistry()
		registry.MustRegister(warningsCollector{func() health.Status { return c.status }})
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}

		got := -1.0
		for _, f := range families {
			if f.GetName() == "pyvnode_backup_restorable" {
				got = f.GetMetric()[0].GetGauge().GetValue()
			}
		}
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
