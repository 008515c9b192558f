//go:build unix

package simulation

import (
	"encoding/json"
	"os"
	"slices"
	"time"

	"pyvnode/node/frontend/reach"
)

// outage switches the office off for an hour during a vote. The node must record that once, and still
// know it after a crash. A child's clock cannot be moved, so it backdates the node's last sign of life.
func (w *world) outage([]string) {
	w.vote(nil)
	w.office.stop()

	file := w.office.path(reach.StateFile)
	since := time.Now().Add(-time.Hour)
	state := decode[map[string]any](must(os.ReadFile(file)))
	state["uptime"] = map[string]any{"seen": since}
	check(os.WriteFile(file, must(json.Marshal(state)), 0o600))

	type uptime struct {
		Seen    time.Time
		Outages []reach.Outage
	}
	startAndCheck := func() {
		started := time.Now()
		w.start(w.office)
		w.eventually("the outage is recorded", func() {
			got := decode[struct{ Uptime uptime }](must(os.ReadFile(file))).Uptime
			require(got.Seen.After(started), "the node has not checked yet")

			asleep := slices.DeleteFunc(got.Outages, func(o reach.Outage) bool { return !o.Asleep })
			require(len(asleep) == 1 && asleep[0].From.Equal(since), "outages: %+v", asleep)
		})
	}
	startAndCheck()
	w.office.kill()
	startAndCheck()
}
