package bank

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestProfiles reads the sample of every built-in profile.
func TestProfiles(t *testing.T) {
	t.Parallel()
	profiles, err := loadProfiles("")
	if err != nil || len(profiles) == 0 {
		t.Fatalf("%d profiles, %v", len(profiles), err)
	}
	for _, p := range profiles {
		s, err := Read(strings.NewReader(strings.Join(p.Sample.File, "\n")), p.Sample.Asset, Mapping{})
		if err != nil {
			t.Errorf("%s: %v", p.Name, err)
			continue
		}
		if checkTotals(t, s, p.Sample.Asset); len(s.Warnings) > 0 {
			t.Errorf("%s: %q", p.Name, s.Warnings)
		}
		var got []string
		for _, l := range s.Lines {
			got = append(got, fmt.Sprintf("%s %s %s|%s", l.Date, p.Sample.Asset.Text(l.Units), l.Who, l.Text))
		}
		if s.Profile != p.Name || len(s.Findings) > 0 || len(got) == 0 || !slices.Equal(got, p.Sample.Lines) {
			t.Errorf("%s: read as %q: %q, %v, want %q", p.Name, s.Profile, got, s.Findings, p.Sample.Lines)
		}
	}
}

func TestOwnProfile(t *testing.T) {
	t.Parallel()
	const file = "Day,Paid,Costs,Giver\n3/4/2026,20.00,0.30,Ann\n"
	for text, want := range map[string]string{
		`{"name": "Tin", "match": ["Paid", "Costs"], "dates": "day-first", "out": "-",
		  "columns": {"date": ["Day"], "amount": ["Paid"], "fee": ["Costs"], "who": ["Giver"]}}`: "2 2026-04-03 2000 Ann| 0\n2 2026-04-03 -30 |fee 0\n",
		`{"name": "Tin", "match": ["Paid"], "columns": {"sum": ["Paid"]}}`: `tin.json is invalid: unknown column "sum"`,
		`{"name": "Tin", "matches": ["Paid"]}`:                             `unknown field "matches"`,
		`{"name": "Tin"}`:                                                  "are required",
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "tin.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Read(strings.NewReader(file), "EUR/2", Mapping{Profiles: dir})
		got := fmt.Sprint(err)
		if err == nil {
			got = said(s)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
