package audit_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

var baseline = audit.Baseline{Time: ledgertest.Start, Auditor: "test"}

// conclusions returns everything in a report that must not depend on how much the audit has read.
func conclusions(t *testing.T, r audit.Report) string {
	r.Incremental, r.Signatures, r.IndexRows, r.Millis = nil, 0, 0, 0
	text, err := json.Marshal([]any{r, r.Forks})
	must(t, err)
	return string(text)
}

// TestIncrementalAgreesWithFull audits histories with forks as they arrive.
func TestIncrementalAgreesWithFull(t *testing.T) {
	t.Parallel()
	for seed := uint64(0); seed < 36; seed += ledgertest.Stride {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := []func(testing.TB) *story{newCosignedStory, newStory, newOpenStory}[seed%3](t).genesis
			d, data := storetest.NewMemory(), t.TempDir()
			s := openStore(t, d, g)
			defer func() { must(t, s.Close()) }()

			var evidence []audit.Evidence
			resumedWithFork := false
			for i, e := range ledgertest.Forks(t, g, rand.New(rand.NewPCG(seed, 5)), 60) {
				_, err := s.IngestDisputed(t.Context(), e)
				if ev := storetest.Evidence(t, s, err); ev != nil {
					_, err = s.AddEvidence(t.Context(), ev)
					must(t, err)
					_, err = s.IngestDisputed(t.Context(), e)
				}
				must(t, err)
				if i%4 != 0 {
					continue
				}

				full, err := audit.Datastore(t.Context(), d, g, audit.Options{Data: data})
				must(t, err)
				next, err := audit.Datastore(t.Context(), d, g, audit.Options{Data: data, Since: &baseline})
				if i == 0 || !slices.Equal(evidence, full.Evidence) {
					if !errors.Is(err, audit.ErrFullAuditNeeded) {
						t.Fatalf("entry %d: got %v without a baseline for this evidence", i, err)
					}
					evidence = full.Evidence
					full.SaveBaseline(baseline, nil)
					continue
				}

				must(t, err)
				if got, want := conclusions(t, *next), conclusions(t, *full); got != want || !next.Clean() {
					t.Fatalf("entry %d: the incremental audit concludes\n%s\nand the full one\n%s", i, got, want)
				}
				if next.Signatures > 4 {
					t.Fatalf("entry %d: %d signatures were checked for 4 new entries", i, next.Signatures)
				}
				resumedWithFork = resumedWithFork || len(evidence) > 0
				next.SaveBaseline(baseline, nil)
			}
			if !resumedWithFork {
				t.Error("no audit continued after a fork")
			}
		})
	}
}

func TestIncrementalFindsDamage(t *testing.T) {
	t.Parallel()
	n := network(t, 40)
	const audited = 20
	ingest := func(t *testing.T, d store.Datastore, entries []*ledger.Entry) store.Datastore {
		s := openStore(t, d, n.Genesis)
		_, err := s.Ingest(t.Context(), entries...)
		must(t, errors.Join(err, s.Close()))
		return d
	}

	data := t.TempDir()
	first, err := audit.Datastore(t.Context(), ingest(t, storetest.NewMemory(), n.Entries[:audited]), nil, audit.Options{Data: data})
	must(t, err)
	first.SaveBaseline(baseline, nil)
	grown := func(t *testing.T) store.Datastore {
		return ingest(t, ingest(t, storetest.NewMemory(), n.Entries[:audited]), n.Entries[audited:])
	}
	passes := func(t *testing.T, d store.Datastore, since audit.Baseline) bool {
		r, err := audit.Datastore(t.Context(), d, nil, audit.Options{Data: data, Since: &since})
		if errors.Is(err, audit.ErrFullAuditNeeded) {
			return false
		}
		must(t, err)
		return r.Clean()
	}

	d := grown(t)
	if !passes(t, d, baseline) {
		t.Fatal("the intact ledger does not pass")
	}
	if passes(t, d, audit.Baseline{Time: baseline.Time, Auditor: "another release"}) {
		t.Error("another auditor's baseline is used")
	}
	if passes(t, ingest(t, storetest.NewMemory(), n.Entries[:audited-1]), baseline) {
		t.Error("a ledger that was rolled back passes")
	}
	rewritten := ledgertest.NewNetwork(t, n.Genesis)
	rewritten.Random(12, 60, "bob", "carol")
	if passes(t, ingest(t, storetest.NewMemory(), rewritten.Entries), baseline) {
		t.Error("another history passes")
	}

	// Every row that the new entries have brought is needed, and so is every bit of an entry.
	old := ingest(t, storetest.NewMemory(), n.Entries[:audited])
	for _, prefix := range []string{raw.PrefixEntry, raw.PrefixContent, raw.PrefixHeader, raw.PrefixPosition} {
		for _, key := range keysUnder(t, d, prefix) {
			if _, err := old.Get(t.Context(), raw.Key(key)); !errors.Is(err, ds.ErrNotFound) {
				continue
			}

			value := get(t, d, key)
			must(t, d.Delete(t.Context(), raw.Key(key)))
			if passes(t, d, baseline) {
				t.Errorf("the ledger passes without %s", key)
			}
			if prefix == raw.PrefixEntry {
				flipped := slices.Clone(value)
				flipped[len(flipped)-1] ^= 1
				if put(t, d, key, flipped); passes(t, d, baseline) {
					t.Errorf("the ledger passes with a flipped bit in %s", key)
				}
			}
			put(t, d, key, value)
		}
	}

	// The content index shows that a new entry repeats a record of the skipped prefix.
	for _, key := range keysUnder(t, d, raw.PrefixContent) {
		if _, err := old.Get(t.Context(), raw.Key(key)); errors.Is(err, ds.ErrNotFound) {
			put(t, d, key[:len(key)-12]+"000000000000", nil)
			break
		}
	}
	if passes(t, d, baseline) {
		t.Error("a repeated record passes")
	}
}
