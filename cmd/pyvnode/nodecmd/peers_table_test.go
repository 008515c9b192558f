package nodecmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/health"
)

// holdingsOf returns a table in which the last party lacks one record of the first log.
func holdingsOf(names []string) *health.Holdings {
	h := &health.Holdings{}
	for i, name := range names {
		h.Logs = append(h.Logs, health.LogColumn{Origin: ledgertest.Origin(name), Name: name})
		holder := health.Holder{Party: health.Party{Name: name, Own: i == 0}, Reported: time.Unix(1e9, 0)}
		for range names {
			holder.Held = append(holder.Held, health.Held{Entries: 120})
		}
		h.Holders = append(h.Holders, holder)
	}
	h.Holders[len(names)-1].Held[0] = health.Held{Entries: 117, Behind: 3, RecordsBehind: 1}
	return h
}

func TestHoldingsKeepEachNumberWithItsLog(t *testing.T) {
	t.Parallel()
	const parties = 14

	for count := 2; count <= parties; count++ {
		for _, prefix := range []string{"P", "Branch ", "The Allotment Society of Upper Sampleton "} {
			var names []string
			for i := range count {
				names = append(names, fmt.Sprint(prefix, i))
			}
			var out strings.Builder
			if err := printHoldings(&out, holdingsOf(names)); err != nil {
				t.Fatal(err)
			}

			text := out.String()
			lines := strings.Split(strings.TrimSpace(text), "\n")
			isTable := strings.HasPrefix(text, "HELD BY") && len(lines) == count+1 && strings.Contains(text, "117 (1 behind)")
			isList := strings.HasSuffix(text, names[0]+": 117 (1 behind)\n") && len(lines) == 3*count-1
			if !isTable && !isList {
				t.Errorf("%d parties like %q:\n%s", count, prefix, text)
			}
			for _, line := range lines {
				if terminal.ColumnsOf(line) > terminal.Screen {
					t.Errorf("too wide: %s", line)
				}
			}
		}
	}
}

func TestMissingWitnessEntriesAreNoLag(t *testing.T) {
	t.Parallel()

	// Short names give a table, and long ones a list.
	for _, name := range []string{"P", strings.Repeat("Long ", 10)} {
		h := holdingsOf([]string{name + "1", name + "2"})
		h.Holders[1].Held[0].RecordsBehind = 0

		var out strings.Builder
		if err := printHoldings(&out, h); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(out.String(), "behind") {
			t.Errorf("a party that lacks only witness entries is behind:\n%s", &out)
		}
	}
}
