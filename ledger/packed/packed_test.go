package packed_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/packed"
	"pyvnode/ledger/record"
)

var parties = []string{"alice", "bob", "carol"}

// note returns the draft of a record without a proof of work.
func note(tb testing.TB, g *ledger.Genesis, n int, text string) *ledger.Draft {
	tb.Helper()
	header, err := record.NewHeader(ledgertest.Start.Add(time.Duration(n)*time.Millisecond), ledgertest.NewRand(uint64(n)))
	if err != nil {
		tb.Fatal(err)
	}
	checker := ledger.Checker{Genesis: g}
	d, err := checker.DraftWithoutWork("note", ledgertest.Texts("v", text), header)
	if err != nil {
		tb.Fatal(err)
	}
	return d
}

func randomText(seed, bytes int) string {
	random := make([]byte, bytes)
	_, _ = ledgertest.NewRand(uint64(seed)).Read(random) // never fails
	return base64.RawURLEncoding.EncodeToString(random)
}

func newNetwork(tb testing.TB, open bool) *ledgertest.Network {
	doc := ledgertest.Doc(parties...)
	if open {
		doc = ledgertest.Doc()
		doc.Open = true
	}
	doc.KindStrength = map[string]int{"note": 0}
	return ledgertest.NewNetwork(tb, ledgertest.Genesis(tb, doc))
}

// mixedHistory has several logs, kinds and scripts, and records with and without a proof of work.
func mixedHistory(tb testing.TB, open bool, count int) *ledgertest.Network {
	n := newNetwork(tb, open)
	random := rand.New(rand.NewPCG(164, 0))
	texts := []string{"", "x", "Zoë", "زكاة", "' ' t33 'pg s2 'si' s10 'Replicated' i4 0 ' ", randomText(1, 187), randomText(2, 30_000)}
	for i := range count {
		order := random.Perm(len(parties))
		writer, cited := parties[order[0]], []string{parties[order[1]], parties[order[2]]}[:random.IntN(3)]
		if random.IntN(5) == 0 {
			n.Put(writer, cited...)
		} else {
			n.PutDraft(writer, note(tb, n.Genesis, i, texts[random.IntN(len(texts))]), cited...)
		}
	}
	return n
}

func pack(g *ledger.Genesis, entries []*ledger.Entry) (runs [][]byte) {
	encoder := packed.NewEncoder(g)
	for _, e := range entries {
		if !encoder.Fits(e) {
			runs = append(runs, encoder.Finish(nil))
		}
		encoder.Add(e)
	}
	return append(runs, encoder.Finish(nil))
}

func expectRoundTrip(t *testing.T, g *ledger.Genesis, entries []*ledger.Entry) {
	t.Helper()
	var got []*ledger.Entry
	for _, run := range pack(g, entries) {
		part, err := packed.Decode(g, run)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, part...)
	}
	if !slices.EqualFunc(got, entries, func(a, b *ledger.Entry) bool { return a.Hash == b.Hash && bytes.Equal(a.Append(nil), b.Append(nil)) }) {
		t.Error("the decoded entries differ")
	}
}

func TestRoundTrip(t *testing.T) {
	t.Parallel()
	for _, open := range []bool{false, true} {
		n := mixedHistory(t, open, 400)
		expectRoundTrip(t, n.Genesis, n.Entries)

		shuffled := slices.Clone(n.Entries)
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		expectRoundTrip(t, n.Genesis, shuffled)
	}
}

// A peer must get a wrong header as it was signed, because it is evidence against its origin.
func TestWrongHeadersSurvive(t *testing.T) {
	t.Parallel()
	n := mixedHistory(t, true, 0)
	first := n.Put("alice")
	second := n.Put("alice")
	for _, change := range []func(*ledger.Header){
		func(h *ledger.Header) { h.Height += 5 },
		func(h *ledger.Header) { h.Prev[0]++ },
		func(h *ledger.Header) { h.Root[0]++ },
		func(h *ledger.Header) { h.Time = 1<<64 - 1 },
		func(h *ledger.Header) { h.OriginProof = &ledger.OriginProof{1} },
	} {
		h := second.Header
		change(&h)
		expectRoundTrip(t, n.Genesis, []*ledger.Entry{first, ledger.Sign(ledgertest.Key("alice"), h, second.Record)})
	}
}

func notes(tb testing.TB, count, randomBytes int) *ledgertest.Network {
	n := newNetwork(tb, false)
	for i := range count {
		n.PutDraft("alice", note(tb, n.Genesis, i, randomText(i, randomBytes)))
	}
	return n
}

func TestSize(t *testing.T) {
	t.Parallel()
	n := notes(t, packed.MaxEntries, 187)
	runs := pack(n.Genesis, n.Entries)
	if each := len(runs[0]) / len(n.Entries); len(runs) != 1 || each > 340 {
		t.Errorf("%d runs, with %d bytes for each entry", len(runs), each)
	}
}

// Nodes of other releases must rebuild the same entries, or every signature would fail.
func TestFormatIsFrozen(t *testing.T) {
	t.Parallel()
	n := mixedHistory(t, false, 30)
	sum := sha256.New()
	for _, e := range n.Entries {
		sum.Write(e.Append(nil))
	}
	for _, run := range pack(n.Genesis, n.Entries) {
		sum.Write(uncompressed(t, run))
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)[:8]); got != "5cf7f7a73b3dd9f9" {
		t.Errorf("the entries and their runs have the hash %s", got)
	}
}

// textsAt returns the offset of the byte that precedes a run's texts.
func textsAt(run []byte) int {
	_, first := binary.Uvarint(run)
	fields, second := binary.Uvarint(run[first:])
	return first + second + int(fields)
}

// uncompressed returns a run with plain texts, which do not depend on the compressor's version.
func uncompressed(tb testing.TB, run []byte) []byte {
	at := textsAt(run)
	if run[at] == 0 {
		return run
	}
	plain, err := zstd.DecodeTo(append(slices.Clone(run[:at]), 0), run[at+1:])
	if err != nil {
		tb.Fatal(err)
	}
	return plain
}

func TestBadRuns(t *testing.T) {
	t.Parallel()
	n := notes(t, 3, 187)
	good := pack(n.Genesis, n.Entries)[0]
	size, sizeBytes := binary.Uvarint(good)
	claiming := func(size uint64) []byte { return append(binary.AppendUvarint(nil, size), good[sizeBytes:]...) }

	for want, run := range map[string][]byte{
		"expand to 1 to":       claiming(packed.MaxExpanded + 1),
		"more than it claims":  claiming(size - 1),
		"end too early":        claiming(size + 1),
		"must have up to":      append(slices.Clone(good), make([]byte, packed.MaxBytes)...),
		"decompress its texts": zstd.EncodeTo(append(slices.Clone(good[:textsAt(good)]), 1), make([]byte, 64<<20)),
		"unknown form":         append(slices.Clone(good[:textsAt(good)]), 2),
		"rebuild a record":     bytes.Replace(uncompressed(t, good), []byte("'Default'"), []byte("'Default "), 1),
	} {
		if _, err := packed.Decode(n.Genesis, run); !errors.Is(err, packed.ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for end := range good {
		if _, err := packed.Decode(n.Genesis, good[:end]); err == nil {
			t.Errorf("the first %d of %d bytes were accepted", end, len(good))
		}
	}
}

// Decoding validates a record as it rebuilds it, which must not let a changed record or a weak proof pass.
func TestDecodedEntriesAreStillChecked(t *testing.T) {
	t.Parallel()
	n := notes(t, 1, 10)
	decoded, err := packed.Decode(n.Genesis, pack(n.Genesis, n.Entries)[0])
	if err != nil {
		t.Fatal(err)
	}
	checker := ledger.Checker{Genesis: n.Genesis}

	changed := *decoded[0]
	changed.Record = bytes.Replace(changed.Record, []byte("None"), []byte("Nine"), 1)
	changed.Header.RecordHash = ledger.RecordHash(changed.Record)
	if _, err := checker.Check(&changed); err == nil {
		t.Error("a changed record is valid")
	}

	doc := n.Genesis.GenesisDoc
	doc.KindStrength = map[string]int{"note": 8}
	checker.Genesis = ledgertest.Genesis(t, doc)
	if decoded, err = packed.Decode(checker.Genesis, pack(n.Genesis, n.Entries)[0]); err != nil {
		t.Fatal(err)
	}
	if _, err := checker.Check(decoded[0]); err == nil || !strings.Contains(err.Error(), string(record.WeakProof)) {
		t.Errorf("a record without its proof of work gives %v", err)
	}
}

// FuzzDecode compares what a run decodes to with the same entries read from their canonical encoding.
func FuzzDecode(f *testing.F) {
	n := mixedHistory(f, false, 0)
	for i, text := range []string{"plain", "Zoë"} {
		n.PutDraft(parties[i], note(f, n.Genesis, i, text), parties[1-i])
	}
	n.Put("carol", "alice", "bob")
	run := pack(n.Genesis, n.Entries)[0]
	f.Add(run)
	f.Add(uncompressed(f, run))

	f.Fuzz(func(t *testing.T, run []byte) {
		entries, err := packed.Decode(n.Genesis, run)
		if err != nil {
			return
		}
		checker := ledger.Checker{Genesis: n.Genesis}
		left, _ := packed.ExpandedSize(run)
		var valid []*ledger.Entry
		for _, e := range entries {
			left -= e.Len()
			plain, err := ledger.DecodeEntry(e.Append(nil))
			if err != nil || plain.Hash != e.Hash {
				t.Fatalf("an entry's encoding gives another entry: %v", err)
			}
			facts, err := checker.Check(e)
			plainFacts, plainErr := checker.Check(plain)
			if facts != plainFacts || (err == nil) != (plainErr == nil) {
				t.Fatalf("checking gives %v, %v, but %v, %v for the plain entry", facts, err, plainFacts, plainErr)
			}
			if err == nil {
				valid = append(valid, e)
			}
		}
		if left != 0 {
			t.Fatalf("the claimed size is off by %d", left)
		}
		if valid != nil {
			expectRoundTrip(t, n.Genesis, valid)
		}
	})
}

// BenchmarkRead compares decoding a run with decoding the same entries from the rows that the store has.
func BenchmarkRead(b *testing.B) {
	for _, count := range []int{1, 8, 32, packed.MaxEntries} {
		n := notes(b, count, 187)
		run := pack(n.Genesis, n.Entries)[0]
		b.Run(fmt.Sprint("packed/", count), func(b *testing.B) {
			for b.Loop() {
				if _, err := packed.Decode(n.Genesis, run); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(len(run))/float64(count), "B/entry")
		})
	}

	row := notes(b, 1, 187).Entries[0].Append(nil)
	b.Run("plain/1", func(b *testing.B) {
		for b.Loop() {
			if _, err := ledger.DecodeEntry(slices.Clone(row)); err != nil {
				b.Fatal(err)
			}
		}
	})
}
