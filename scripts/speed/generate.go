//go:build linux

package main

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// generator extends the ledger of the stopped node 0 with the keys of all parties, and counts it as the
// node would. That is many times faster than a network that writes two witness entries for each record.
type generator struct {
	ctx     context.Context
	dir     *store.Dir
	live    *livecount.Ledger
	signers []*signer
}

type signer struct {
	key   ed25519.PrivateKey
	log   *ledger.Log
	cited map[*signer]uint64
}

func withGenerator(use func(*generator) error) (err error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	dir, _, err := store.OpenDir(ctx, nameOf(0), store.DirOptions{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()

	g := &generator{ctx: ctx, dir: dir, live: livecount.New(dir.Store, ledger.Origin{})}
	counted := make(chan error)
	go func() { counted <- g.live.Run(ctx, livecount.Options{Logger: slog.Default()}) }()

	err = use(g)
	stop()
	return errors.Join(err, <-counted)
}

func readKey(node int) (ed25519.PrivateKey, error) {
	file := nameOf(node) + "/identity.pem"
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	if block, _ := pem.Decode(text); block != nil {
		parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
		if key, ok := parsed.(ed25519.PrivateKey); ok {
			return key, nil
		}
	}
	return nil, fmt.Errorf("%s has no Ed25519 key", file)
}

// newSigner returns a party's signer, positioned a number of entries before the end of its log.
func (g *generator) newSigner(node int, back uint64) (*signer, error) {
	key, err := readKey(node)
	if err != nil {
		return nil, err
	}

	o := ledger.OriginOf(key)
	s := &signer{key, &ledger.Log{Origin: o}, map[*signer]uint64{}}
	for e, err := range g.dir.Log(g.ctx, o, 0, g.dir.Held().Undisputed(o)-back) {
		if err != nil {
			return nil, err
		}
		s.log.Advance(e)
	}
	return s, nil
}

// sign returns a party's next entry, which cites all that the others have written since its last one.
func (g *generator) sign(s *signer, kind string) (*ledger.Entry, error) {
	payload := new(record.Dict)
	if kind != ledger.KindWitness {
		payload.Set(record.Text("v"), record.Text(newValue()))
	}
	draft, err := livecount.Draft(g.ctx, g.dir.Genesis(), kind, payload, nil)
	if err != nil {
		return nil, err
	}

	var seen []ledger.Citation
	for _, other := range g.signers {
		if log := other.log; other != s && log.Size() > s.cited[other] {
			seen = append(seen, ledger.Citation{Origin: log.Origin, Seq: log.Size() - 1, Hash: log.Head, Height: log.Height})
			s.cited[other] = log.Size()
		}
	}

	e, err := s.log.Sign(g.dir.Genesis(), s.key, draft, seen, time.Now().UnixMilli(), nil)
	if err == nil {
		s.log.Advance(e)
	}
	return e, err
}

// grow extends the ledger to a number of entries, and returns the live heap once they are counted. The
// last party stays offline, so that [forkOfflineParty] makes a fork at the beginning of the ledger.
func (g *generator) grow(entries uint64) (heap float64, err error) {
	online := g.signers[:len(g.signers)-1]
	for g.dir.Held().Entries < entries {
		batch := make([]*ledger.Entry, 999)
		for i := range batch {
			kind := ledger.KindWitness
			if i%3 == 0 {
				kind = "order"
			}
			if batch[i], err = g.sign(online[i%len(online)], kind); err != nil {
				return 0, err
			}
		}
		if _, err := g.dir.Ingest(g.ctx, batch...); err != nil {
			return 0, err
		}
	}
	if _, err := g.live.Update(g.ctx, time.Now()); err != nil {
		return 0, err
	}
	return liveHeap(), nil
}

// growLedger extends the ledger of node 0. It returns the number of confirmed records, and the growth of
// the live heap for each entry after the first quarter.
func growLedger(entries uint64) (records int, heapPerEntry float64, err error) {
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
	runtime.MemProfileRate = 16 << 10

	err = withGenerator(func(g *generator) error {
		for node := range *parties {
			s, err := g.newSigner(node, 0)
			if err != nil {
				return err
			}
			g.signers = append(g.signers, s)
		}

		before, err := g.grow(entries / 4)
		if err != nil {
			return err
		}
		after, err := g.grow(entries)

		heapPerEntry = (after - before) / float64(entries-entries/4)
		// Report one record fewer than are confirmed. forkOfflineParty later forks the last party's
		// log at its newest entry. That entry may be a record (the party's view of the ballot),
		// which then becomes disputed.
		records = int(g.live.Events().Confirmed) - 1
		return err
	})
	return records, heapPerEntry, err
}

// forkOfflineParty adds evidence that the last party has signed a rival of its newest entry.
func forkOfflineParty() error {
	return withGenerator(func(g *generator) error {
		s, err := g.newSigner(*parties-1, 1)
		if err != nil {
			return err
		}
		rival, err := g.sign(s, "order")
		if err != nil {
			return err
		}
		held, err := g.dir.Get(g.ctx, store.Ref{Origin: rival.Header.Origin, Seq: rival.Header.Seq})
		if err != nil {
			return err
		}

		evidence, err := proof.Fork(g.dir.Genesis(), held.Entry, rival)
		if err != nil {
			return err
		}
		_, err = g.dir.AddEvidence(g.ctx, evidence)
		return err
	})
}
