package model

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store/storetest"
)

func TestConfirmation(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	writer := Party{Name: "w", Byzantine: true, Depth: 1}
	traitor := Party{Name: "d", Cosigner: true, Byzantine: true, Depth: 2}
	network := func(quorum int, honest []Party, byzantine ...Party) *Network {
		return NewNetwork(Network{Parties: slices.Concat(byzantine, honest), Quorum: quorum, Revocations: true})
	}
	everyPast := func(n *Network) *Network {
		n.Full = true
		return n
	}

	for _, c := range []struct {
		name   string
		model  Confirmation
		broken []Claim
		large  bool
	}{
		{
			name:  "3 of 4, the writer forks",
			model: Confirmation{Network: network(3, cosigners("a b c d", 2), writer)},
		},
		{
			name:   "3 of 4, a cosigner forks its own records",
			model:  Confirmation{Network: network(3, cosigners("a b c", 2), traitor)},
			broken: []Claim{StaysConfirmed},
		},
		{
			name:   "3 of 4, the writer and a cosigner collude",
			model:  Confirmation{Network: network(3, cosigners("a b c", 2), writer, traitor)},
			broken: []Claim{StaysConfirmed, BackedStays},
			large:  true,
		},
		{
			name:  "2 of 3, the writer forks",
			model: Confirmation{Network: everyPast(network(2, cosigners("a b c", 3), writer))},
		},
		{
			name:   "2 of 3, beyond the fault model",
			model:  Confirmation{Network: everyPast(network(2, cosigners("a b", 3), traitor))},
			broken: []Claim{OneBranchBacked, StaysConfirmed},
		},
		{
			name:   "planted: 2 of 4",
			model:  Confirmation{Network: network(2, cosigners("a b c d", 1), writer)},
			broken: []Claim{OneBranchBacked},
		},
		{
			name:   "planted: backed taken for confirmed",
			model:  Confirmation{Network: network(3, cosigners("a b c", 1), writer, traitor), BackedIsEnough: true},
			broken: []Claim{StaysConfirmed, BackedStays, StaysBacked},
		},
	} {
		if c.large && !thorough() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			m := &c.model
			for seed, trace := range explore(t, m, m.Network, c.broken) {
				replayConfirmation(t, m, After(m, trace), uint64(seed))
			}
		})
	}
}

// replayConfirmation gives each honest cosigner the history and the revocations of all Byzantine
// parties, in its own random order. Then the cosigners run: they must confirm every record that is
// still backed.
func replayConfirmation(t *testing.T, m *Confirmation, h History, seed uint64) {
	synctest.Test(t, func(t *testing.T) {
		s := newSigned(t, m.Network)
		random := rand.New(rand.NewPCG(seed, 0))
		s.sign(m.Network, &h, func(Entry) *ledger.Draft { return s.draft("note")(ledgertest.Texts("n", time.Now().String()), nil) })
		domain := m.AfterEvidence(&h)
		backed, confirmed := m.Backed(&h, domain), m.Confirmed(&h, domain)

		var nodes []*node
		for _, p := range m.Parties {
			if p.Byzantine || !p.Cosigner {
				continue
			}
			n := s.newNode(p.Name)
			defer func() { must(t, n.Close()) }()
			n.receiveInAnyOrder(m.Network, s.entries(&h, h.Written()), random)
			for slot := range h.Written().All() {
				e := s.bySlot[slot]
				got := n.standing(e)
				if n.shows(e) != domain.Has(slot) || got.Backed != backed.Has(slot) || got.Confirmed != confirmed.Has(slot) {
					t.Fatalf("%s is shown: %t, as %+v; the model disagrees: %v", m.Name(&h, slot), n.shows(e), got, h)
				}
			}
			nodes = append(nodes, n)
		}

		witnessUntilQuiet(t, nodes)
		for slot := range (backed & h.Of(Record)).All() {
			for _, n := range nodes {
				if !n.standing(s.bySlot[slot]).Confirmed {
					t.Fatalf("%s stays unconfirmed: %v", m.Name(&h, slot), h)
				}
			}
		}
	})
}

func (n *node) receiveInAnyOrder(network *Network, entries []*ledger.Entry, random *rand.Rand) {
	var revocations []*proof.Evidence
	for _, p := range network.Parties {
		if p.Byzantine {
			ev, err := proof.Revoke(n.Genesis(), ledgertest.Key(p.Name), 0)
			must(n.t, err)
			revocations = append(revocations, ev)
		}
	}
	arrival := storetest.NewArrival(n.Store, random, entries)
	for more := true; more || len(revocations) > 0; {
		if more = arrival.Step(n.t); len(revocations) > 0 && random.IntN(8) == 0 {
			i := random.IntN(len(revocations))
			_, err := n.AddEvidence(n.t.Context(), revocations[i])
			must(n.t, err)
			revocations = slices.Delete(revocations, i, i+1)
		}
		_, err := n.live.Update(n.t.Context(), time.Now())
		must(n.t, err)
	}
	must(n.t, n.VerifySignatures(n.t.Context(), nil))
}

// witnessUntilQuiet runs the nodes' real witnessing for a minute of simulated time.
func witnessUntilQuiet(t *testing.T, nodes []*node) {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var network sync.Mutex // each entry reaches all nodes before the next is written
	for _, n := range nodes {
		vouch := func(ctx context.Context, cite map[ledger.Origin]uint64) error {
			network.Lock()
			defer network.Unlock()
			d, err := livecount.Draft(ctx, n.Genesis(), ledger.KindWitness, new(record.Dict), cite)
			must(t, err)
			ack, err := n.Append(ctx, d)
			must(t, err)
			written, err := n.Get(ctx, ack.Ref)
			must(t, err)
			for _, other := range nodes {
				other.receive(written.Entry)
			}
			return nil
		}
		running.Go(func() {
			must(t, n.live.Run(ctx, livecount.Options{Vouch: vouch, Logger: slog.New(slog.DiscardHandler)}))
		})
	}
	<-ctx.Done()
}
