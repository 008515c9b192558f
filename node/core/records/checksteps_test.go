package records

import (
	"bytes"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

func TestWellFormedRecordFailsTheStepThatIsWrong(t *testing.T) {
	t.Parallel()
	intact := ledgertest.Minted(t, 1, 1)
	linked, err := record.Parse(intact)
	if err != nil {
		t.Fatal(err)
	}
	linked.Set(record.KeyLink, record.Text(strings.Repeat("0", 64)))
	wrongLink, err := linked.Normal()
	if err != nil {
		t.Fatal(err)
	}

	for failing, c := range map[string]struct {
		packed   []byte
		strength int
	}{
		"":                                   {intact, 1},
		"Its hash is that of its content":    {bytes.Replace(intact, []byte("Voter"), []byte("Other"), 1), 1},
		"Its proof of work is strong enough": {intact, 10},
		"Its link is right":                  {wrongLink, 1},
	} {
		first := ""
		for _, step := range recordSteps(c.packed, c.strength) {
			if !step.OK {
				first = step.What
				break
			}
		}
		if first != failing {
			t.Errorf("the first step to fail is %q, want %q", first, failing)
		}
	}
}
