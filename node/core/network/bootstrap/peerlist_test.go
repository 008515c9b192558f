package bootstrap_test

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// TestFetchChainFromPeers checks that dishonest peers neither prevent a join nor redirect it.
func TestFetchChainFromPeers(t *testing.T) {
	t.Parallel()
	first := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	id := first.Network()
	successor := func(signer, added string) *handover.Chain {
		doc := ledgertest.Doc("alice", added)
		doc.Predecessor = &ledger.Predecessor{Network: id, Digest: ledger.Hash{1}}
		next := ledgertest.Genesis(t, doc)
		signature := handover.Sign(ledgertest.Key(signer), id, handover.ActionSign, next.Network())
		chain, err := handover.NewChain(first).Extend(next, map[ledger.Origin]handover.Signature{ledgertest.Origin(signer): signature})
		if err != nil {
			t.Fatal(err)
		}
		return chain
	}
	serve := func(name string, genesis, chain []byte) peer.AddrInfo {
		n := p2ptest.Start(t, first, name, p2p.Options{})
		for proto, answer := range map[protocol.ID][]byte{p2p.GenesisProtocolID: genesis, p2p.HandoverProtocolID: chain} {
			n.Host().SetStreamHandler(proto, func(s network.Stream) {
				_, _ = s.Write(answer)
				_ = s.Close()
			})
		}
		return n.Info()
	}

	genuine := successor("alice", "bob")
	forged := successor("mallory", "mallory")
	peers := []peer.AddrInfo{
		serve("garbage", []byte("{"), []byte("[")),
		serve("forger", forged.Last().Bytes(), forged.Bytes()),
		serve("mixer", forged.Last().Bytes(), genuine.Bytes()),
		serve("honest", genuine.Last().Bytes(), genuine.Bytes()),
	}
	for _, want := range []ledger.Hash{id, genuine.Last().Network()} {
		chain, skipped, err := bootstrap.FetchChainFromPeers(t.Context(), peers, &want)
		if err != nil || string(chain.Bytes()) != string(genuine.Bytes()) || len(skipped) != 3 {
			t.Errorf("network %v: skipped %v, error %v; want the genuine chain", want, skipped, err)
		}
		if _, _, err := bootstrap.FetchChainFromPeers(t.Context(), peers[:3], &want); err == nil {
			t.Errorf("network %v: joined without an honest peer", want)
		}
	}
}
