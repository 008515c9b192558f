package public

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/web/scripttest"
)

// witnessScript checks each proof twice, the second time with the facts that the first check learned.
const witnessScript = `
import { checkInclusion } from './inclusion.js';
import { checkProofs } from './proofcheck.js';
const said = [];
for (const { Proof: proof, Outline, Block } of input) {
  let blocks = 0;
  const get = async (path) => (path.endsWith('/0') && ++blocks ? { leaves: Block } : Outline);
  Object.assign(proof, (await checkProofs([proof], get))[0].learned);
  const [{ state }] = await checkProofs([proof], get);
  if (proof.later) await checkInclusion(proof, proof.later);
  said.push(state + (proof.later ? ', proved' : '') + ', block'.repeat(blocks));
}
console.log(JSON.stringify(said));
`

// signedLog is a store with one party's log.
type signedLog struct {
	t     *testing.T
	store *store.Store
}

func (l signedLog) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func newSignedLog(t *testing.T, g *ledger.Genesis, entries []*ledger.Entry) signedLog {
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	l := signedLog{t, s}
	l.must(err)
	t.Cleanup(func() { l.must(s.Close()) })
	for some := range slices.Chunk(entries, 256) {
		_, err := s.Ingest(t.Context(), some...)
		l.must(err)
	}
	return l
}

// signedUpTo returns the log as a node would serve it with a checkpoint of the given size.
func (l signedLog) signedUpTo(size uint64) *tiles.Logs {
	sign := func(ctx context.Context, o ledger.Origin, _ uint64) (*proof.Signed, error) {
		root, err := l.store.Root(ctx, o, size)
		l.must(err)
		return proof.SignCheckpoint(l.store.Genesis(), ledgertest.Key("alice"), proof.Checkpoint{Origin: o, Size: size, Root: root})
	}
	return tiles.New(l.store, sign, func(ledger.Origin) uint64 { return size })
}

// proofOf returns the proof that a phone keeps of an entry.
func (l signedLog) proofOf(seq, size uint64) map[string]any {
	raw, err := l.signedUpTo(size).Receipt(l.t.Context(), store.Ref{Origin: ledgertest.Origin("alice"), Seq: seq})
	l.must(err)
	r, err := proof.ParseReceipt(raw)
	l.must(err)
	h := r.Entry.Header
	return map[string]any{"network": h.Network, "origin": h.Origin, "seq": seq, "hash": r.Entry.Hash, "path": r.Path, "checkpoint": string(r.Checkpoint)}
}

func TestBrowserFindsItsEntryInAnOutline(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const block, size = tiles.BlockSize, 2*tiles.BlockSize + 5
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n := ledgertest.NewNetwork(t, g)
	fork := []*ledger.Entry{n.Put("alice"), n.Put("alice")}
	fork = append(fork, ledgertest.Sign(t, g, "alice", n.Log("alice"), 100))
	for len(n.Entries) < size {
		n.Put("alice")
	}
	long, short := newSignedLog(t, g, n.Entries), newSignedLog(t, g, fork)

	outline := func(l signedLog, size uint64, upToDate bool) logOutline {
		o, err := l.signedUpTo(size).Outline(t.Context(), g.Network().String(), ledgertest.Origin("alice"), upToDate)
		l.must(err)
		return logOutline{Outline: o}
	}
	whole := outline(long, size, true)
	garbled := outline(long, 3, true)
	garbled.Leaves[len(garbled.Leaves)-1] ^= 1
	forged := outline(long, 3, true)
	text, _, _ := strings.Cut(forged.Checkpoint, "\n\n")
	_, signature, _ := strings.Cut(whole.Checkpoint, "\n\n")
	forged.Checkpoint = text + "\n\n" + signature
	first, err := long.signedUpTo(size).Block(t.Context(), g.Network().String(), ledgertest.Origin("alice"), 0)
	long.must(err)

	cases := []struct {
		name    string
		Proof   map[string]any
		Outline logOutline
		Block   []byte
		want    string
	}{
		{"the newest entry", long.proofOf(size-1, size), whole, nil, "present"},
		{"the start of the last two blocks", long.proofOf(block, size), whole, nil, "present"},
		{"exactly two blocks", long.proofOf(0, 2), outline(long, 2*block, true), nil, "present"},
		{"an older block is fetched once", long.proofOf(block-1, block), whole, first, "present, block"},
		{"a wrong block", long.proofOf(2, 3), whole, whole.Leaves[:len(first)], "unknown, block, block"},
		{"garbled hashes", long.proofOf(2, 3), garbled, nil, "unknown"},
		{"a wrong signature", long.proofOf(2, 3), forged, nil, "unknown"},
		{"no outline", long.proofOf(2, 3), logOutline{}, nil, "unknown"},
		{"a fork that kept the entry", long.proofOf(1, 9), outline(short, 3, true), nil, "present"},
		{"a replaced entry", long.proofOf(2, 9), outline(short, 3, false), nil, "missing, proved"},
		{"a replaced entry in an older block", short.proofOf(2, 3), whole, first, "missing, proved, block, block"},
		{"a shortened log", long.proofOf(3, 4), outline(short, 3, true), nil, "missing"},
		{"an emptied log", long.proofOf(3, 4), outline(newSignedLog(t, g, nil), 0, true), nil, "missing"},
		{"a lagging node", long.proofOf(3, 4), outline(short, 3, false), nil, "unknown"},
		{"a sole party that waits", long.proofOf(3, 4), logOutline{outline(short, 3, false).Outline, true}, nil, "awaited"},
		{"an old checkpoint", long.proofOf(3, 4), outline(long, 3, true), nil, "unknown"},
	}
	var said []string
	scripttest.Run(t, witnessScript, cases, &said)
	for i, c := range cases {
		if said[i] != c.want {
			t.Errorf("%s: got %q, want %q", c.name, said[i], c.want)
		}
	}
}

func TestVerifierFormatsMoneyExactly(t *testing.T) {
	t.Parallel()
	cases := [][4]string{
		{"50000", "GBP/2", "en", "£500.00"},
		{"-5", "USD/2", "en", "−$0.05"},
		{"123450", "CHF/2", "de", "1.234,50 CHF"},
		{"40", "rice-kg/0", "en", "40 rice-kg"},
		{fmt.Sprint(int64(1<<62 - 1)), "EUR/2", "en", "€46,116,860,184,273,879.03"},
		{"1", "<b>/2", "en", ""},
	}
	said := inScript(t, "", "([units, asset, language]) => formatMoney(BigInt(units), asset, language) ?? ''", cases)
	for i, c := range cases {
		if said[i] != c[3] {
			t.Errorf("%v: got %q", c, said[i])
		}
	}
}
