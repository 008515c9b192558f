package p2p

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

// noDeadlines is a stream that only accepts deadlines.
type noDeadlines struct{ network.Stream }

func (noDeadlines) SetDeadline(time.Time) error { return nil }

func TestPullResponse(t *testing.T) {
	t.Parallel()
	history := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice", "bob")))
	alice, bob := ledgertest.Origin("alice"), ledgertest.Origin("bob")

	type frame struct {
		kind frameKind
		body []byte
	}
	next := func(party string) frame { return frame{frameEntry, history.Put(party).Append(nil)} }
	a0, a1, a2, b0 := next("alice"), next("alice"), next("alice"), next("bob")
	batch, end := frame{kind: frameBatch}, frame{kind: frameEnd}

	for _, c := range []struct {
		name     string
		response []frame
		refuse   bool  // the handler fails
		batches  []int // the sizes of the batches that reach the handler
		more     int   // how often the peer is asked for the next batch
		other    []ledger.Origin
		err      error
	}{
		{name: "a response may be empty", response: []frame{end}},
		{name: "each batch but the last asks for more", response: []frame{a0, a1, batch, a2, end}, batches: []int{2, 1}, more: 1},
		{name: "the end may follow a batch", response: []frame{a0, batch, end}, batches: []int{1}, more: 1},
		{name: "diverging logs are returned", response: []frame{{frameOther, bob[:]}, end}, other: []ledger.Origin{bob}},
		{name: "a broken stream still delivers its entries", response: []frame{a0, a1}, batches: []int{2}, err: io.EOF},
		{name: "a stream that breaks between batches", response: []frame{a0, batch}, batches: []int{1}, more: 1, err: io.EOF},
		{name: "a failing handler stops the pull", response: []frame{a0, batch, a1, end}, refuse: true,
			batches: []int{1}, err: errStopped},
		{name: "an empty batch is invalid", response: []frame{batch, end}, err: errFrame},
		{name: "a gap discards the batch", response: []frame{a0, a2, end}, err: errFrame},
		{name: "an unrequested log is invalid", response: []frame{b0, end}, err: errFrame},
		{name: "a short origin is invalid", response: []frame{{frameOther, bob[:5]}, end}, err: errFrame},
		{name: "any other frame is invalid", response: []frame{a0, {kind: frameHave}}, err: errFrame},
	} {
		t.Run(c.name, func(t *testing.T) {
			var response, sent bytes.Buffer
			remote := newFramer(&response)
			for _, f := range c.response {
				if err := remote.send(f.kind, f.body); err != nil {
					t.Fatal(err)
				}
			}
			stream := struct {
				io.Reader
				io.Writer
			}{&response, &sent}
			s := &session{framer: newFramer(stream), s: noDeadlines{}, patience: &waitBudget{}}

			b := &neighbour{n: &Network{}}
			request := &pullRequest{named: []logStart{{origin: alice, before: newest}}}
			var batches []int
			var done uint64
			other, err := b.pull(s, request, 3, func(entries []*ledger.Entry, _ []uint8) error {
				batches = append(batches, len(entries))
				done += uint64(len(entries))
				if p := b.n.progress.Load(); c.err == nil && (p.Done != done || p.Total != 3) {
					t.Errorf("the progress is %+v after %d of 3 entries", p, done)
				}
				if c.refuse {
					return errors.New("refused")
				}
				return nil
			})

			more := 0
			requests := newFramer(&sent)
			for kind, _, err := requests.read(); err == nil; kind, _, err = requests.read() {
				if kind == frameMore {
					more++
				}
			}
			if !errors.Is(err, c.err) || !slices.Equal(other, c.other) {
				t.Errorf("got %v, %v; want %v, %v", other, err, c.other, c.err)
			}
			if !slices.Equal(batches, c.batches) || more != c.more {
				t.Errorf("got batches %v and %d requests for more, want %v and %d", batches, more, c.batches, c.more)
			}
		})
	}
}
