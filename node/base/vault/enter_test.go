package vault

import (
	"strings"
	"testing"
)

// TestEnter: who is entered again keeps the entry, and only who is the same twice has two.
func TestEnter(t *testing.T) {
	t.Parallel()
	v, data, _ := made(t, "Ana")
	ballot := strings.Repeat("ab", 32)
	ana, ben, ben2 := Person{Name: "Ana"}, Person{Name: "Ben"}, Person{Name: "Ben", Number: "2"}
	enter := func(v *Vault, ballot string, wantNew int, people ...Person) []Entered {
		t.Helper()
		entered, err := v.Enter(t.Context(), ballot, people...)
		must(t, err)
		seen := map[string]bool{}
		for i, e := range entered {
			if e.New {
				wantNew--
			}
			if e.Person != people[i] || e.Ballot != ballot || seen[e.ID.String()] {
				t.Errorf("person %d has entry %v", i, e.ID)
			}
			seen[e.ID.String()] = true
			if held, err := v.Get(e.ID); err != nil || held != e.Entry {
				t.Errorf("entry %v is not held as it was returned: %v", e.ID, err)
			}
		}
		if wantNew != 0 {
			t.Errorf("of the new ones %d are missing", wantNew)
		}
		return entered
	}
	enter(v, "", 0, ana)
	before := enter(v, ballot, 4, ana, ben, ben2, ben)
	must(t, v.Close())
	v = opened(t, data, first)
	again := enter(v, ballot, 1, ben, ben, ben, ana)
	if again[0].ID != before[1].ID || again[1].ID != before[3].ID || again[3].ID != before[0].ID {
		t.Error("who was there before got another entry")
	}
	enter(v, ballot, 0)
	if _, err := v.Enter(t.Context(), ballot, ana, Person{Name: "Zoe"}, Person{}); err == nil || !strings.Contains(err.Error(), "entry 3: ") {
		t.Errorf("without a name: %v", err)
	}
	if _, more, err := v.Search("Zoe", "", 1); err != nil || more != 0 {
		t.Fatal(err)
	}
	if n, err := v.Len(); err != nil || n != 6 {
		t.Errorf("%d entries, %v; want 6: one from the beginning, and five for the ballot", n, err)
	}
}
