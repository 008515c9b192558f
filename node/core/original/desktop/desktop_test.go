package desktop

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"pyvnode/node/base/vault"
)

// TestRoundTrip: what is written is read again. A voter without a person is a number, whose name and
// birth date nobody can read.
func TestRoundTrip(t *testing.T) {
	t.Parallel()
	w := &Writer{Dir: filepath.Join(t.TempDir(), "site"), Site: uuid.New(), Now: time.Unix(1797600000, 0), Strength: 1}
	ana := vault.Person{Name: "Ana Núñez", Born: "1980-02-29", City: "Sampletown"}
	voters := []Voter{{ID: "0a34816c-eab2-11f1-a24b-d33f128b2f33"}, {ID: "1b34816c-eab2-11f1-a24b-d33f128b2f33", Person: &ana}}
	if err := w.Ballots(t.Context(), NewBallot{Title: "Roof", UUID: "u", Opens: "2026-12-18T08:00:00Z", Labels: []string{"Yes", "No"}}); err != nil {
		t.Fatal(err)
	}
	if err := w.Voters(t.Context(), voters, func(int) {}); err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(filepath.Join(w.Dir, BallotsFile))
	if err != nil {
		t.Fatal(err)
	}
	if ballots, err := Ballots(raw); err != nil || len(ballots) != 1 || ballots[0].Name != "Roof" || ballots[0].Date != "2026/12/18" {
		t.Fatalf("%v, %+v", err, ballots)
	}
	if _, err := Voters(raw); err == nil || !strings.Contains(err.Error(), "pyvpeople") {
		t.Errorf("ballots are read as voters: %v", err)
	}
	if raw, err = os.ReadFile(filepath.Join(w.Dir, VotersFile)); err != nil {
		t.Fatal(err)
	}
	people, err := Voters(raw)
	if err != nil || len(people) != 2 || people[0].Name != "#0a34816c-eab2" || people[0].Born != "" || people[0].Voter != voters[0].ID {
		t.Fatalf("%v, %d people, the first called %q", err, len(people), people[0].Name)
	}
	if ana.Voter = voters[1].ID; people[1] != ana {
		t.Errorf("the second is %q, born %q", people[1].Name, people[1].Born)
	}
	if info, err := os.Stat(filepath.Join(w.Dir, VotersFile)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, others can read who the voters are: %v", err, info.Mode())
	}
	_, err = read(raw, "lob", "pyvpeople", 1, func(r row) row { return r })
	if err == nil || !strings.Contains(err.Error(), "more than 1 records") {
		t.Errorf("reading two records with a limit of one: got %v, want an error that names the limit", err)
	}
	for cut := range len(raw) / 97 {
		if _, err := Voters(raw[:cut*97]); err == nil && cut > 0 && !bytes.HasSuffix(raw[:cut*97], []byte("' ")) {
			t.Fatalf("a file that is cut after %d bytes is taken for whole", cut*97)
		}
	}
	if err := w.Ballots(t.Context()); err == nil {
		t.Error("a file that was there is replaced")
	}
}
