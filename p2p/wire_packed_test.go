package p2p

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/packed"
)

func testCodec(tb testing.TB) *codec {
	c, err := newCodec()
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

func TestEntryFramers(t *testing.T) {
	t.Parallel()
	history := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice", "bob")))
	history.Random(1, 300, "alice", "bob") // several frames
	n := &Network{genesis: history.Genesis, codec: testCodec(t)}

	for _, name := range syncProtocols {
		encoder := n.newEntryFramer(name)
		var frames []byte
		var wantHops []uint8
		plain := 0
		for i, e := range history.Entries {
			frames = encoder.add(frames, e, uint8(i))
			wantHops = append(wantHops, uint8(i))
			plain += e.Len()
		}
		frames = encoder.flush(frames)
		if name == SyncProtocolID {
			clear(wantHops)
		} else if len(frames) > plain/2 {
			t.Errorf("%s: %d bytes were packed into %d", name, plain, len(frames))
		}

		var got []*ledger.Entry
		var gotHops []uint8
		for in := newFramer(bytes.NewBuffer(frames)); ; {
			kind, body, err := in.read()
			if err == io.EOF {
				break
			}
			entries, hops, parseErr := n.codec.parseEntries(n.genesis, kind, body)
			if err := errors.Join(err, parseErr); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			got = append(got, entries...)
			gotHops = append(gotHops, hops...)
		}
		isSame := func(a, b *ledger.Entry) bool { return bytes.Equal(a.Append(nil), b.Append(nil)) }
		if !slices.EqualFunc(got, history.Entries, isSame) || !slices.Equal(gotHops, wantHops) {
			t.Errorf("%s: the entries or their hop counts differ", name)
		}
	}
}

func TestRunFrameNeedsAHopCountForEachEntry(t *testing.T) {
	t.Parallel()
	history := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	encoder := packed.NewEncoder(history.Genesis)
	encoder.Add(history.Put("alice"))
	run := encoder.Finish(nil)

	for _, body := range [][]byte{nil, {5, 1}, append([]byte{0}, run...), append([]byte{2, 1, 1}, run...)} {
		if _, _, err := parseRunFrame(history.Genesis, body); !errors.Is(err, errFrame) {
			t.Errorf("a frame of %d bytes gives %v", len(body), err)
		}
	}
}

func TestBadPackedFrames(t *testing.T) {
	t.Parallel()
	c := testCodec(t)

	var unsized bytes.Buffer // a stream does not declare its size
	w, err := zstd.NewWriter(&unsized, zstd.WithWindowSize(packedBytes))
	if err != nil {
		t.Fatal(err)
	}
	_, err = w.Write(make([]byte, 8<<20))
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}

	for name, body := range map[string][]byte{
		"empty":           nil,
		"not compressed":  []byte("plain text"),
		"too large":       c.encoder.EncodeAll(make([]byte, 8<<20), nil),
		"undeclared size": unsized.Bytes(),
		"many parts":      bytes.Repeat(c.encoder.EncodeAll(make([]byte, packedBytes/2), nil), 1000),
		"cut short":       c.encoder.EncodeAll([]byte{1, 100, 1, 2}, nil),
	} {
		if _, _, err := c.parsePacked(body); !errors.Is(err, errFrame) {
			t.Errorf("%s: %v", name, err)
		}
		if plain, _ := c.decoder.DecodeAll(body, nil); cap(plain) > 4*packedBytes {
			t.Errorf("%s takes a buffer of %d bytes", name, cap(plain))
		}
	}
}

func FuzzPacked(f *testing.F) {
	c := testCodec(f)
	history := ledgertest.NewNetwork(f, ledgertest.Genesis(f, ledgertest.Doc("alice")))
	f.Add(appendRun([]byte{1}, history.Put("alice")))
	f.Fuzz(func(t *testing.T, content []byte) {
		entries, _, _ := c.parsePacked(c.encoder.EncodeAll(content, nil))
		left := len(content)
		for _, e := range entries {
			if left -= 2 + e.Len(); left < 0 {
				t.Fatal("the entries are longer than their frame")
			}
		}
	})
}
