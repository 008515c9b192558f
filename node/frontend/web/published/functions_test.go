package published

import (
	"testing"

	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
)

func TestUnknownFinalityIsProvisional(t *testing.T) {
	t.Parallel()
	for finality, want := range map[ballots.Finality]string{
		livetally.Final:         "final",
		livetally.FinalLapsed:   "lapsed",
		livetally.OnePartysWord: "single",
		livetally.Provisional:   "provisional",
		"":                      "provisional",
		"from a newer release":  "provisional",
	} {
		if got := finalityName(finality); got != want {
			t.Errorf("%q is shown as %q, want %q", finality, got, want)
		}
		if got := ballots.Settled(finality); got != (want != "provisional") {
			t.Errorf("Settled(%q) = %v", finality, got)
		}
	}
}
