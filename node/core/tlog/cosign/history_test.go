package cosign

import (
	"encoding/base64"
	"fmt"
	"os"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

func TestHistoryHasTheLastCheckpointOfEachPeriod(t *testing.T) {
	t.Parallel()
	h, origin := history{t.TempDir()}, ledgertest.Origin("alice")
	at := func(second int) *proof.Signed {
		return &proof.Signed{
			Checkpoint: proof.Checkpoint{Origin: origin, Size: uint64(10*second + 10)},
			Cosigned:   map[ledger.Origin]time.Time{origin: time.Unix(int64(second), 0)},
			Note:       fmt.Append(nil, second),
		}
	}
	grow := func(from, to int) {
		for second := from; second < to; second++ {
			if err := h.noteReplaced(at(second), at(second+1)); err != nil {
				t.Fatal(err)
			}
		}
	}
	grow(0, 500)
	f, err := os.OpenFile(h.path(origin), os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString("\n50"); err != nil { // as a crash leaves it
		t.Fatal(err)
	}
	grow(400, 1000) // as after a restore

	for seq := uint64(0); seq <= 10_000; seq += 25 {
		got, want := "", ""
		for note := range linesCovering(f, seq) {
			got = note
			break
		}
		if seq < 10_000 {
			want = base64.StdEncoding.EncodeToString(at(int(seq/50*5 + 4)).Note)
		}
		if got != want {
			t.Fatalf("entry %d has the checkpoint %q, want %q", seq, got, want)
		}
	}
}
