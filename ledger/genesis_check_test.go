package ledger_test

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

// TestGenesisLimits complements TestGenesisRefuses with the cases on either side of each rule.
func TestGenesisLimits(t *testing.T) {
	t.Parallel()
	type doc = ledger.GenesisDoc
	makeOpen := func(d *doc) { d.Open, d.Members = true, nil }
	outsider := []ledger.Origin{ledgertest.Origin("erin")}

	for _, c := range []struct {
		name   string
		change func(*doc)
		want   string // part of the error, or "" if the document is valid
	}{
		{"the longest name", func(d *doc) { d.Name = strings.Repeat("x", ledger.MaxName) }, ""},
		{"the most hops", func(d *doc) { d.MaxHops = ledger.MaxHops }, ""},
		{"the largest records", func(d *doc) { d.MaxRecord = ledger.MaxRecord }, ""},
		{"records that are too large", func(d *doc) { d.MaxRecord = ledger.MaxRecord + 1 }, "max_record"},
		{"the most work for a kind", func(d *doc) { d.KindStrength = map[string]int{"a": ledger.MaxStrength} }, ""},
		{"too much work for a kind", func(d *doc) {
			d.KindStrength = map[string]int{"a": ledger.MaxStrength + 1}
		}, "kind_strength of"},
		{"a closed network may be private", func(d *doc) { d.Private = true }, ""},
		{"an open network may not", func(d *doc) { makeOpen(d); d.Private = true }, "cannot be private"},
		{"half of the cosigners are no quorum", func(d *doc) { d.Cosigners, d.Quorum = d.Members, 2 }, "quorum is 2"},
		{"a majority is a quorum", func(d *doc) { d.Cosigners, d.Quorum = d.Members, 3 }, ""},
		{"all cosigners are a quorum", func(d *doc) { d.Cosigners, d.Quorum = d.Members, 4 }, ""},
		{"an open network's cosigner needs no membership", func(d *doc) {
			makeOpen(d)
			d.Cosigners, d.Quorum = outsider, 1
		}, ""},
		{"a predecessor needs a digest", func(d *doc) {
			d.Predecessor = &ledger.Predecessor{Network: ledger.Hash{1}}
		}, "predecessor"},
		{"a predecessor needs a network", func(d *doc) {
			d.Predecessor = &ledger.Predecessor{Digest: ledger.Hash{1}}
		}, "predecessor"},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := ledgertest.Doc("alice", "bob", "carol", "dave")
			c.change(&d)

			_, err := ledger.NewGenesis(d)
			if c.want == "" && err != nil {
				t.Errorf("the document is rejected: %v", err)
			}
			if c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("got error %v, want one with %q", err, c.want)
			}
		})
	}
}
