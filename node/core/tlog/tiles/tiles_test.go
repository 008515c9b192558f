package tiles_test

import (
	"context"
	"errors"
	"iter"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/tessera/api"
	"github.com/transparency-dev/tessera/api/layout"
	"github.com/transparency-dev/tessera/client"
	"github.com/transparency-dev/tessera/fsck"
	"golang.org/x/mod/sumdb/note"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/core/tlog/tiles"
)

var alice = ledgertest.Origin("alice")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newLogs returns the logs of a network in which only alice writes, and nobody cosigns.
func newLogs(t testing.TB, entries int) (*tiles.Logs, *store.Store) {
	t.Helper()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n := ledgertest.NewNetwork(t, g)
	for range entries {
		n.Put("alice")
	}
	d, err := pebbledb.Open(t.TempDir(), pebbledb.Options{})
	must(t, err)
	s, _, err := store.Open(t.Context(), d, g, store.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, errors.Join(s.Close(), d.Close())) })
	for some := range slices.Chunk(n.Entries, 256) {
		p, err := s.Prepare(some, store.LastSignature)
		must(t, err)
		pending, err := s.SubmitPrepared(t.Context(), p)
		must(t, err)
		_, err = pending.Wait(t.Context())
		must(t, err)
	}
	covered := func(o ledger.Origin) uint64 {
		info, _ := s.LogInfo(o)
		return info.Undisputed
	}
	signed := func(ctx context.Context, o ledger.Origin, _ uint64) (*proof.Signed, error) {
		root, err := s.Root(ctx, o, covered(o))
		if err != nil {
			return nil, err
		}
		return proof.SignCheckpoint(g, ledgertest.Key("alice"), proof.Checkpoint{Origin: o, Size: covered(o), Root: root})
	}
	return tiles.New(s, signed, covered), s
}

// fetcher has a tool of others read a log.
type fetcher struct{ logs *tiles.Logs }

func (f fetcher) ReadCheckpoint(ctx context.Context) ([]byte, error) {
	return f.logs.Checkpoint(ctx, alice)
}

func (f fetcher) read(ctx context.Context, path string) ([]byte, error) {
	raw, err := f.logs.Tile(ctx, alice, strings.TrimPrefix(path, "tile/"))
	if errors.Is(err, store.ErrNotFound) {
		err = os.ErrNotExist
	}
	return raw, err
}

func (f fetcher) ReadTile(ctx context.Context, level, number uint64, part uint8) ([]byte, error) {
	return f.read(ctx, layout.TilePath(level, number, part))
}

func (f fetcher) ReadEntryBundle(ctx context.Context, number uint64, part uint8) ([]byte, error) {
	return f.read(ctx, layout.EntriesPath(number, part))
}

// leafHashes is how tools hash the entries of a bundle, if nobody tells them otherwise.
func leafHashes(bundle []byte) (hashes [][]byte, err error) {
	var b api.EntryBundle
	if err := b.UnmarshalText(bundle); err != nil {
		return nil, err
	}
	for _, e := range b.Entries {
		hashes = append(hashes, rfc6962.DefaultHasher.HashLeaf(e))
	}
	return hashes, nil
}

// TestTessera has third-party tools verify a whole log with three levels of tiles, and derive
// the same proofs from the tiles as this program.
func TestTessera(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const entries = 70_000 / ledgertest.Stride
	logs, s := newLogs(t, entries)
	g := s.Genesis()
	var policy strings.Builder
	must(t, proof.WritePolicy(&policy, g, []ledger.Origin{alice}))
	_, key, _ := strings.Cut(policy.String(), "\nlog ")
	key, _, _ = strings.Cut(key, "\n")
	v, err := note.NewVerifier(key)
	must(t, err)
	f := fetcher{logs}
	must(t, fsck.New(proof.PartyName(g.Network(), alice), v, f, leafHashes, fsck.Opts{N: 2}).Check(t.Context()))

	raw, err := logs.Checkpoint(t.Context(), alice)
	must(t, err)
	c, err := proof.OpenCheckpoint(g, raw)
	must(t, err)
	theirs, err := client.NewProofBuilder(t.Context(), c.Size, f.ReadTile)
	must(t, err)
	for _, index := range []uint64{0, 255, 256, entries - 4465, entries - 4464, entries - 1} {
		text, err := logs.Receipt(t.Context(), store.Ref{Origin: alice, Seq: index})
		must(t, err)
		r, err := proof.ParseReceipt(text)
		must(t, err)
		if _, err := r.Verify(g); err != nil {
			t.Errorf("entry %d: %v", index, err)
		}
		path, err := theirs.InclusionProof(t.Context(), index)
		must(t, err)
		if !slices.EqualFunc(path, r.Path, func(a []byte, b ledger.Hash) bool { return ledger.Hash(a) == b }) {
			t.Errorf("entry %d: tessera has another path to the root", index)
		}
	}
}

// TestTiles asks for tiles that are there, and for what is none.
func TestTiles(t *testing.T) {
	t.Parallel()
	logs, s := newLogs(t, 300)
	name := tiles.Name(s.Genesis().Network(), alice).String()
	if o, err := logs.Find(name); err != nil || o != alice {
		t.Errorf("the log is %v, %v", o, err)
	}
	for _, other := range []string{"", strings.ToUpper(name), strings.Repeat("0", 64), name + "0"} {
		if _, err := logs.Find(other); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("a log %q is there: %v", other, err)
		}
	}
	for path, size := range map[string]int{
		"0/000": 256 * 32, "0/001.p/44": 44 * 32, "0/001.p/1": 32, "1/000.p/1": 32,
		"0/001": -1, "0/001.p/45": -1, "1/000": -1, "1/000.p/2": -1, "2/000.p/1": -1, "entries/001": -1, "0/002.p/1": -1,
		"": -1, "0": -1, "0/0": -1, "0/000.p/0": -1, "0/000.p/256": -1, "data/000": -1, "-1/000": -1, "0/x000/000": -1,
		"0/-01": -1, "9/000.p/1": -1, "63/000.p/1": -1, "0/x999/x999/x999/x999/999": -1, "../0/000": -1, "0/000/": -1,
	} {
		raw, err := logs.Tile(t.Context(), alice, path)
		if (size < 0 && !errors.Is(err, store.ErrNotFound)) || (size >= 0 && (err != nil || len(raw) != size)) {
			t.Errorf("tile %q: %d bytes, %v", path, len(raw), err)
		}
	}
	e, err := s.Get(t.Context(), store.Ref{Origin: alice, Seq: 299})
	must(t, err)
	if raw, err := logs.Record(t.Context(), alice, "299"); err != nil || !slices.Equal(raw, e.Record) {
		t.Errorf("the last record: %v", err)
	}
	for _, seq := range []string{"300", "0299", "-1", "+1", ""} {
		if _, err := logs.Record(t.Context(), alice, seq); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("a record %q is there: %v", seq, err)
		}
	}
}

// BenchmarkReceipt makes proofs from a large log.
func BenchmarkReceipt(b *testing.B) {
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 100_000)
	logs, _ := newLogs(b, entries)
	at := store.Ref{Origin: alice}
	if _, err := logs.Receipt(b.Context(), at); err != nil { // reads the log
		b.Fatal(err)
	}
	for b.Loop() {
		at.Seq = (at.Seq + 7919) % uint64(entries)
		if _, err := logs.Receipt(b.Context(), at); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkProof makes the path of an entry, without reading the entry or signing a checkpoint.
func BenchmarkProof(b *testing.B) {
	entries := uint64(ledgertest.Number(b, "PYVNODE_ENTRIES", 100_000))
	_, s := newLogs(b, int(entries))
	leaves := func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for e, err := range s.Log(b.Context(), alice, from, to) {
				must(b, err)
				if !yield(e.Hash, nil) {
					return
				}
			}
		}
	}
	var n proof.Nodes
	_, err := n.Inclusion(0, entries, leaves) // reads the log
	must(b, err)
	at := uint64(0)
	for b.Loop() {
		at = (at + 7919) % entries
		_, err := n.Inclusion(at, entries, leaves)
		must(b, err)
	}
}
