package audit_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// judged is an entry file with what an audit finds. That a log cites two branches of another is nothing
// to the verifier in Python, unless there is evidence.
func judged(t *testing.T, name string, file []byte) ledgertest.Case {
	t.Helper()
	c := ledgertest.Case{Name: name, Export: file}
	report, err := audit.EntryFile(t.Context(), bytes.NewReader(file), audit.Options{})
	if err != nil {
		c.Reason = err.Error()
		return c
	}
	for _, f := range report.Findings {
		if f.Reason != audit.ReasonDoubleCitation {
			c.Reason = fmt.Sprint(f)
		}
	}
	return c
}

// TestVerifier checks that the Python verifier accepts and rejects the same entry files as an
// audit. The files hold ledgers with forks, either intact or altered by somebody who has all keys.
func TestVerifier(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	var g *ledger.Genesis
	var cases []ledgertest.Case
	evidence := 0
	for seed := range uint64(ledgertest.Number(t, "PYVNODE_STORIES", 3)) {
		r := rand.New(rand.NewPCG(seed, 4))
		g = []func(testing.TB) *story{newStory, newOpenStory, newCosignedStory}[seed%3](t).genesis
		s := openStore(t, storetest.NewMemory(), g)
		for _, e := range ledgertest.Forks(t, g, r, 24) {
			_, err := s.IngestDisputed(t.Context(), e)
			if ev := storetest.Evidence(t, s, err); ev != nil {
				_, err = s.AddEvidence(t.Context(), ev)
				must(t, err)
				_, err = s.IngestDisputed(t.Context(), e)
			}
			must(t, err)
		}
		whole := judged(t, fmt.Sprintf("story %d", seed), fileOf(t, s))
		if whole.Reason != "" {
			t.Fatalf("%s: %s", whole.Name, whole.Reason)
		}
		evidence += len(s.Evidence())
		cases = append(append(cases, whole), flipped(t, whole, r)...)
		cases = append(cases, rewritten(t, whole.Name, s)...)
		must(t, s.Close())
	}
	if evidence < 2 {
		t.Errorf("only %d pieces of evidence", evidence)
	}
	ledgertest.Verifier(t, g, append(cases, firstOf(t), oddlySigned(t)))
}

// oddlySigned is a file with a signature that most libraries refuse and ledgers take, as ZIP 215 says. Key and
// R are one point of order 8, and s is 0.
func oddlySigned(t *testing.T) ledgertest.Case {
	t.Helper()
	m := newOpenStory(t)
	point, err := hex.DecodeString("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")
	must(t, err)
	e := m.put("alice", emptyLog("alice"))
	h := e.Header
	h.Origin = ledger.Origin(point)
	signature := append(point, make([]byte, 32)...)
	for ed25519.Verify(point, append([]byte("pyvnode/entry/1\n"), h.Append(nil)...), signature) {
		h.Time++
	}
	odd, err := ledger.DecodeEntry((&ledger.Entry{RawHeader: h.Append(nil), Signature: [64]byte(signature), Record: e.Record}).Append(nil))
	must(t, err)
	c := judged(t, "an odd signature", fileWith(t, m.genesis, nil, []*ledger.Entry{odd}))
	if c.Reason != "" {
		t.Errorf("%s: %s", c.Name, c.Reason)
	}
	return c
}

// firstOf is a file with a disputed first entry that names a predecessor. It has none, so that counts for
// nothing: it is what the evidence is about.
func firstOf(t *testing.T) ledgertest.Case {
	t.Helper()
	m := newStory(t)
	bob := m.put("bob", emptyLog("bob"))
	h := m.put("mallory", emptyLog("mallory")).Header
	h.Prev = bob.Hash
	first := ledger.Sign(ledgertest.Key("mallory"), h, ledgertest.Record(t, m.records))
	ev, err := proof.BadRoot(m.genesis, nil, first, nil)
	must(t, err)
	entries := []*ledger.Entry{bob, first, m.put("alice", emptyLog("alice"), first)}
	slices.SortFunc(entries, ledger.CompareCanonical)
	c := judged(t, "a first entry that names a predecessor", fileWith(t, m.genesis, [][]byte{ev.Bytes()}, entries))
	if c.Reason != "" {
		t.Errorf("%s: %s", c.Name, c.Reason)
	}
	return c
}

// flipped changes bits of a file, and its last hash so that it is right again.
func flipped(t *testing.T, whole ledgertest.Case, r *rand.Rand) (cases []ledgertest.Case) {
	end := len(whole.Export) - sha256.Size
	for at := r.IntN(1200); at < end; at += 1 + r.IntN(1200) {
		file := bytes.Clone(whole.Export)
		file[at] ^= 1 << (at % 8)
		sum := sha256.Sum256(file[:end])
		copy(file[end:], sum[:])
		cases = append(cases, judged(t, fmt.Sprintf("%s with another byte %d", whole.Name, at), file))
	}
	return cases
}

// rewritten leaves out evidence and entries, and signs entries anew with something else in their headers.
func rewritten(t *testing.T, name string, s *store.Store) (cases []ledgertest.Case) {
	var entries []*ledger.Entry
	for e, err := range s.Chain(t.Context()) {
		must(t, err)
		entries = append(entries, e)
	}
	var evidence [][]byte
	for _, ev := range s.Evidence() {
		evidence = append(evidence, ev.Bytes())
	}
	add := func(what string, evidence [][]byte, entries []*ledger.Entry) {
		slices.SortFunc(entries, ledger.CompareCanonical)
		cases = append(cases, judged(t, name+" "+what, fileWith(t, s.Genesis(), evidence, entries)))
	}
	for i := range evidence {
		add(fmt.Sprintf("without evidence %d", i), slices.Delete(slices.Clone(evidence), i, i+1), slices.Clone(entries))
	}
	changes := []struct {
		field  string
		change func(h *ledger.Header)
	}{
		{"prev", func(h *ledger.Header) { h.Prev[0] ^= 1 }},
		{"root", func(h *ledger.Header) { h.Root[0] ^= 1 }},
		{"height", func(h *ledger.Header) { h.Height++ }},
		{"time", func(h *ledger.Header) { h.Time++ }},
		{"seq", func(h *ledger.Header) { h.Seq++ }},
		{"seen", func(h *ledger.Header) { h.Seen = nil }},
	}
	for i, e := range entries {
		others := slices.Delete(slices.Clone(entries), i, i+1)
		add(fmt.Sprintf("without entry %d", i), evidence, slices.Clone(others))
		c := changes[i%len(changes)]
		h := e.Header
		c.change(&h)
		anew := ledger.Sign(keyOf(t, h.Origin), h, e.Record)
		add(fmt.Sprintf("with another %s in entry %d", c.field, i), evidence, append(others, anew))
		add(fmt.Sprintf("with entry %d and one with another %s", i, c.field), evidence, append(slices.Clone(entries), anew))
	}
	return cases
}

// keyOf returns the key of a party of the story.
func keyOf(t *testing.T, o ledger.Origin) ed25519.PrivateKey {
	t.Helper()
	for _, party := range []string{"alice", "bob", "mallory", "trudy"} {
		if ledgertest.Origin(party) == o {
			return ledgertest.Key(party)
		}
	}
	t.Fatalf("%v is nobody's", o)
	return nil
}
