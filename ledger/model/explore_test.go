package model

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// cosigners returns honest, interchangeable cosigners.
func cosigners(names string, depth int) (all []Party) {
	for i, name := range strings.Fields(names) {
		all = append(all, Party{Name: name, Cosigner: true, Depth: depth, Twin: i > 0})
	}
	return all
}

// thorough reports whether to search the large networks too, and to replay more traces.
func thorough() bool { return os.Getenv("PYVNODE_MODELS") == "all" }

// explore searches a model, and fails the test unless exactly the expected claims are broken. It
// returns the traces to replay: the counterexamples and a sample of the others.
func explore[S comparable](t *testing.T, system System[S, Write], n *Network, expected []Claim) [][]Write {
	r := Explore(system)
	t.Logf("%d states", r.States())
	if !slices.Equal(r.Broken(), slices.Sorted(slices.Values(expected))) {
		t.Errorf("broken are %q, expected %q", r.Broken(), expected)
	}

	samples := 30
	if thorough() {
		samples = 300
	}
	traces := r.Sample(samples)
	for _, claim := range r.Broken() {
		t.Logf("not true: %s\n%s", claim, n.Describe(r.Counterexamples[claim]))
		traces = append(traces, r.Counterexamples[claim])
	}

	if 2*n.Quorum <= len(n.cosigners) {
		return nil // no genesis document allows such a quorum
	}
	return traces
}

// dial is a number from 0 to 9 to which each step adds 2 or 4.
type dial struct{}

func (dial) Start() int { return 0 }

func (dial) Next(n int, yield func(step, next int)) {
	yield(2, (n+2)%10)
	yield(4, (n+4)%10)
}

func (dial) Broken(n int) []Claim { return failing(check{"even", n%2 == 0}, check{"below 8", n < 8}) }

func TestExploreFindsShortestCounterexample(t *testing.T) {
	r := Explore(dial{})
	if r.States() != 5 || !slices.Equal(r.Broken(), []Claim{"below 8"}) {
		t.Errorf("%d states break %q", r.States(), r.Broken())
	}
	if trace := r.Counterexamples["below 8"]; !slices.Equal(trace, []int{4, 4}) || After(dial{}, trace) != 8 {
		t.Errorf("the counterexample is %v", trace)
	}
}
