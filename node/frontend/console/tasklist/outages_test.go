package tasklist

import (
	"testing"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/reach"
)

func TestRestoreIsNoOutage(t *testing.T) {
	t.Parallel()
	at := func(hour int) time.Time { return time.Date(2026, 5, 1, hour, 0, 0, 0, time.UTC) }
	restore := &ballots.Caveat{From: at(10), Until: at(14)}

	for _, test := range []struct {
		name        string
		from, until int
		restore     *ballots.Caveat
		isOutage    bool
	}{
		{"before the backup", 7, 9, restore, true},
		{"from the backup's last sign of life", 9, 15, restore, false},
		{"cut short by the deadline", 10, 12, restore, false},
		{"after the restore", 15, 17, restore, true},
		{"without a restore", 9, 15, nil, true},
	} {
		left := withoutRestore([]reach.Outage{{From: at(test.from), Until: at(test.until)}}, test.restore)
		if isOutage := len(left) == 1; isOutage != test.isOutage {
			t.Errorf("%s: it counts as an outage: %v", test.name, isOutage)
		}
	}
}
