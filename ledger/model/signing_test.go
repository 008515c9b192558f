package model

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// signingCase is a configuration of the model, with the claims that it breaks.
type signingCase struct {
	name   string
	model  Signing
	broken []Claim
	large  bool
}

// waits are the waits that every network of several parties has.
var waits = []Claim{NoWaitShort, NoWaitShown}

var signingCases = []signingCase{
	{
		name:   "2 parties, two rollbacks",
		model:  Signing{Parties: 1, Writes: 2, Images: 2, Accidents: 2, Citations: true},
		broken: waits,
	},
	{
		name:   "3 parties, two rollbacks",
		model:  Signing{Parties: 2, Writes: 2, Images: 1, Accidents: 2, LateAnswers: true},
		broken: waits,
	},
	{
		name:   "2 parties and an observer, one rollback of any kind",
		model:  Signing{Parties: 1, Observer: true, Listed: true, Writes: 2, Images: 1, Accidents: 1, Careless: true},
		broken: append([]Claim{NoForkUnnoticed, NoForkObserver}, waits...),
	},
	{
		name:   "1 party and an observer",
		model:  Signing{Observer: true, Writes: 3, Images: 2, Accidents: 2, Careless: true},
		broken: []Claim{NoForkUnnoticed, NoForkSoleParty},
		large:  true,
	},
	{
		name:   "2 parties, three rollbacks",
		model:  Signing{Parties: 1, Writes: 2, Images: 2, Accidents: 3, Citations: true},
		broken: append([]Claim{NoForkRevived, NoForkCited}, waits...),
		large:  true,
	},
	{
		name:   "2 parties, twins and late answers",
		model:  Signing{Parties: 1, Writes: 3, Images: 2, Accidents: 2, Twins: true, LateAnswers: true},
		broken: waits,
		large:  true,
	},
	{
		name:   "2 parties and an observer, two rollbacks",
		model:  Signing{Parties: 1, Observer: true, Listed: true, Writes: 3, Images: 1, Accidents: 2},
		broken: append([]Claim{NoForkObserver}, waits...),
		large:  true,
	},
	{
		name:   "3 parties, twins and late answers",
		model:  Signing{Parties: 2, Writes: 3, Images: 1, Accidents: 2, Twins: true, LateAnswers: true},
		broken: waits,
		large:  true,
	},
	{
		name:   "3 parties, two backups",
		model:  Signing{Parties: 2, Writes: 3, Images: 2, Accidents: 2},
		broken: waits,
		large:  true,
	},
	{
		name:   "3 parties, three rollbacks",
		model:  Signing{Parties: 2, Writes: 2, Images: 1, Accidents: 3},
		broken: append([]Claim{NoForkRevived}, waits...),
		large:  true,
	},
	{
		name:   "3 parties, one rollback of any kind",
		model:  Signing{Parties: 2, Writes: 4, Images: 1, Accidents: 1, Careless: true},
		broken: []Claim{NoForkUnnoticed, NoWaitShort},
		large:  true,
	},
	{
		name:   "4 parties and an unlisted observer",
		model:  Signing{Parties: 3, Observer: true, Writes: 3, Images: 1, Accidents: 1},
		broken: append([]Claim{NoForkObserver}, waits...),
		large:  true,
	},
}

func TestSigning(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for _, c := range signingCases {
		if c.large && !thorough() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			r := Explore(&c.model)
			t.Logf("%d states", r.States())
			for _, claim := range r.Broken() {
				t.Logf("not true: %s\n%q", claim, r.Counterexamples[claim])
			}
			if !slices.Equal(r.Broken(), slices.Sorted(slices.Values(c.broken))) {
				t.Errorf("broken are %q, expected %q", r.Broken(), c.broken)
			}
		})
	}
}

func TestSigningFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for _, c := range PlantedSigningBugs {
		t.Run(c.Name, func(t *testing.T) {
			r := Explore(&c.Model)
			if !slices.Contains(r.Broken(), c.Breaks) {
				t.Fatalf("broken are only %q", r.Broken())
			}
			t.Logf("%d states; not true: %s\n%q", r.States(), c.Breaks, r.Counterexamples[c.Breaks])
		})
	}
}

func TestManualListsWhatSigningFinds(t *testing.T) {
	var found []Claim
	for _, c := range signingCases {
		found = append(found, c.broken...)
	}
	slices.Sort(found)
	found = slices.Compact(found)

	text, err := os.ReadFile("../../docs/reference/recovery.md")
	must(t, err)

	var listed []Claim
	for line := range strings.Lines(string(text)) {
		cell, _, _ := strings.Cut(strings.TrimPrefix(line, "| A "), " |")
		if strings.HasPrefix(cell, "fork ") || strings.HasPrefix(cell, "wait ") {
			listed = append(listed, Claim("no "+cell))
		}
	}
	if slices.Sort(listed); !slices.Equal(listed, found) {
		t.Errorf("the manual lists %q, but the model finds %q", listed, found)
	}
}
