package p2p

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger/ledgertest"
)

func testCodec(tb testing.TB) *codec {
	c, err := newCodec()
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

func unpackerOf(c *codec, frames []byte) *unpacker {
	return &unpacker{codec: c, read: newFramer(bytes.NewBuffer(frames)).read}
}

func TestPackedEntries(t *testing.T) {
	t.Parallel()
	history := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	p := packer{codec: testCodec(t)}
	plain := 0
	for i := range 300 { // several frames
		history.Put("alice")
		p.add(history.Entries[i], uint8(i))
		plain += history.Entries[i].Len()
	}
	p.endFrame()
	if len(p.frames) > plain/2 {
		t.Errorf("%d bytes were packed into %d", plain, len(p.frames))
	}

	u := unpackerOf(p.codec, p.frames)
	for i, e := range history.Entries {
		kind, body, err := u.next()
		if err != nil || kind != frameEntry || u.hops != uint8(i) || !bytes.Equal(body, e.Append(nil)) {
			t.Fatalf("entry %d: kind %d, %d hops, %v", i, kind, u.hops, err)
		}
	}
	if _, _, err := u.next(); err != io.EOF {
		t.Errorf("after the last entry: %v", err)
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
		u := unpackerOf(c, appendFrame(nil, framePacked, body))
		if _, _, err := u.next(); !errors.Is(err, errFrame) || cap(u.plain) > 4*packedBytes {
			t.Errorf("%s: %v, with a buffer of %d bytes", name, err, cap(u.plain))
		}
	}
}

func FuzzPacked(f *testing.F) {
	c := testCodec(f)
	f.Add([]byte{1, 2, 3, 4, 0, 1, 5})
	f.Fuzz(func(t *testing.T, content []byte) {
		u := unpackerOf(c, appendFrame(nil, framePacked, c.encoder.EncodeAll(content, nil)))
		for left := len(content); ; {
			_, body, err := u.next()
			if err != nil {
				return
			}
			if left -= 2 + len(body); left < 0 {
				t.Fatal("the entries are longer than their frame")
			}
		}
	})
}
