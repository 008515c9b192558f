package health_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

func TestRestoreStateOfRelease030(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	for name, content := range map[string]string{
		"restored":            "Restored from the backup of 2026-05-01T00:00:00Z.\n",
		"readers-unreviewed":  "",
		"restore-gap.json":    `{"from":"2026-05-01T00:00:00Z","until":"2026-05-02T00:00:00Z"}`,
		"restore-report.json": `{"generation":3,"losses":[{"message":"the cards are lost"}]}`,
	} {
		nodetest.Must(t, os.WriteFile(filepath.Join(data, name), []byte(content), 0o600))
	}

	for _, when := range []string{"before", "after"} {
		s := health.ReadRestoreState(data)
		if !s.Waiting || !s.Unreviewed || s.Gap.Until.Sub(s.Gap.From) != 24*time.Hour || s.Generation != 3 {
			t.Errorf("%s the migration, the state is %+v", when, s)
		}
		nodetest.Must(t, health.UpdateRestoreState(data, func(*health.RestoreState) {}))
	}

	// Commands and the node clear their parts independently.
	var writers sync.WaitGroup
	for _, change := range []func(*health.RestoreState){
		func(s *health.RestoreState) { s.Waiting = false },
		func(s *health.RestoreState) { s.Unreviewed = false },
		func(s *health.RestoreState) { s.Gap = health.Gap{} },
		func(s *health.RestoreState) { s.RestoreReport = nil },
	} {
		writers.Go(func() {
			if err := health.UpdateRestoreState(data, change); err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
	if left, _ := fs.Glob(os.DirFS(data), "*"); !slices.Equal(left, []string{"restore.lock"}) {
		t.Errorf("the files %q are left", left)
	}
}

func TestDismissingTheReportDoesNotEndTheWait(t *testing.T) {
	t.Parallel()
	for name, content := range map[string]string{"intact": `{"generation":1,"waiting":true}`, "damaged": `{"gener`} {
		data := t.TempDir()
		nodetest.Must(t, os.WriteFile(filepath.Join(data, health.RestoreFile), []byte(content), 0o600))

		dismissed, err := health.DismissRestoreReport(data)
		nodetest.Must(t, err)
		if s := health.ReadRestoreState(data); !dismissed || s != (health.RestoreState{Waiting: true}) {
			t.Errorf("%s file: dismissed %v, and the state is %+v", name, dismissed, s)
		}
	}
}
