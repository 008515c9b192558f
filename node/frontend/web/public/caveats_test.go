package public

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
)

// TestCheckersAgreeOnCaveats checks that the program, verify.html and verify.py find the same caveats
// in a result document.
func TestCheckersAgreeOnCaveats(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	troubled := election.Document{
		Close:      new(ledger.Hash),
		Questions:  []election.QuestionResult{{}, {OutcomeDepends: 1}},
		Alarms:     make([]election.Alarm, 1),
		Missing:    election.Missing{Cosigners: make([]ledger.Origin, 2), Desks: make([]ledger.Origin, 1)},
		Flags:      make([]election.Flag, 2),
		Challenges: make([]election.Challenge, 2),
	}
	unclosed := election.Document{
		Questions:  troubled.Questions[:1],
		Alarms:     []election.Alarm{},
		Missing:    troubled.Missing,
		Flags:      []election.Flag{},
		Challenges: []election.Challenge{},
	}
	cases := []struct {
		Name     string             `json:"name"`
		Document *election.Document `json:"document"`
		Caveats  string             `json:"caveats"`
		Reason   string             `json:"reason"`
	}{
		{Name: "troubled", Document: &troubled, Caveats: "alarm depends no-view no-view no-shut flags challenges"},
		{Name: "unclosed", Document: &unclosed},
	}

	for _, c := range cases {
		var kinds []string
		for _, caveat := range ballots.DocumentCaveats(c.Document, nil) {
			kinds = append(kinds, caveat.Kind)
		}
		if got := strings.Join(kinds, " "); got != c.Caveats {
			t.Errorf("%s: got %q, want %q", c.Name, got, c.Caveats)
		}
	}
	t.Run("verify.html", func(t *testing.T) {
		const kindsWithText = `({ document }) => caveatsOf(document).map(({ kind }) => texts.en[kind] && kind).join(' ')`
		for i, got := range inScript(t, "", kindsWithText, cases) {
			if c := cases[i]; got != c.Caveats {
				t.Errorf("%s: got %q, want %q", c.Name, got, c.Caveats)
			}
		}
	})
	t.Run("verify.py", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "cases.json")
		raw, err := json.Marshal(map[string]any{"cases": cases})
		if err == nil {
			err = os.WriteFile(file, raw, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		ledgertest.VerifierFile(t, file)
	})
}
