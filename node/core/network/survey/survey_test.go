package survey_test

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/earlier"
	"pyvnode/node/core/network/survey"
	"pyvnode/p2p/netstatus"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// node is a host that exchanges evidence, and does not sync.
type node struct {
	host    host.Host
	earlier *earlier.Service
	reports map[peer.ID]netstatus.NetworkReport
}

func (n node) OtherNetworks() map[peer.ID]netstatus.NetworkReport { return n.reports }

func (n node) Host() host.Host              { return n.host }
func (node) Peers() []netstatus.PeerInfo    { return nil }
func (node) DeliverableLedger() *store.Held { return new(store.Held) }
func (node) DialReached(_, _ peer.ID) bool  { return false }

func startNode(t *testing.T, evidence func(context.Context) [][]byte) node {
	t.Helper()
	h, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	must(t, err)

	service := earlier.Start(earlier.Options{
		Host:     h,
		MayFetch: func(peer.ID, ledger.Hash) bool { return true },
		Evidence: evidence,
		Log:      slog.New(slog.DiscardHandler),
	})
	t.Cleanup(func() {
		service.Close()
		must(t, h.Close())
	})
	return node{host: h, earlier: service}
}

// startSurvey runs the survey of a node that has dialled another, until the test ends.
func startSurvey(t *testing.T, data string, chain *handover.Chain, other node) *survey.Survey {
	t.Helper()
	own := startNode(t, nil)
	must(t, own.host.Connect(t.Context(), *host.InfoFromHost(other.host)))

	current, _, err := store.Open(t.Context(), storetest.NewMemory(), chain.Last(), store.Options{})
	must(t, err)

	s := survey.New(survey.Options{
		Data:     data,
		Store:    current,
		Chain:    chain,
		Network:  own,
		Earlier:  own.earlier,
		AskChain: func(context.Context, peer.AddrInfo) (*handover.Chain, error) { return chain, nil },
		Log:      slog.New(slog.DiscardHandler),
	})

	var running sync.WaitGroup
	running.Go(func() { s.Run(t.Context()) })
	t.Cleanup(func() {
		running.Wait()
		must(t, current.Close())
	})
	return s
}

// A party that went back to an old copy finds its fork only once it has the final ledger, which it may
// fetch from the very node that is asking it for evidence.
func TestSyncGetsEvidenceThatAPeerFindsLater(t *testing.T) {
	doc := ledgertest.Doc("a")
	first := handover.NewChain(ledgertest.Genesis(t, doc))
	chain := handovertest.Extend(t, first, doc, ledger.Hash{1}, "a")
	split := handover.FindSplit(chain, handovertest.Extend(t, first, doc, ledger.Hash{2}, "a"))

	var requests atomic.Int32
	found := make(chan struct{})
	other := startNode(t, func(ctx context.Context) [][]byte {
		if requests.Add(1) == 1 {
			return nil
		}

		select {
		case <-found:
		case <-ctx.Done():
		}
		return [][]byte{split.Bytes()}
	})

	data := t.TempDir()
	s := startSurvey(t, data, chain, other)
	began := time.Now()
	syncUntil := func(what string, met func() bool) {
		t.Helper()
		for !met() {
			if time.Since(began) > time.Minute {
				t.Fatalf("the sync never %s", what)
			}
			s.Refresh(health.SyncState{}, began)
			time.Sleep(10 * time.Millisecond)
		}
	}

	syncUntil("asked again", func() bool { return requests.Load() > 1 })
	if s.Refresh(health.SyncState{}, began).Comparing {
		t.Error("the sync waits for a repeated request, so a slow peer could delay it for ever")
	}

	close(found)
	syncUntil("got the evidence", func() bool {
		saved, _ := health.ReadContradictions(data, first.Last()) // it may be in the middle of being saved
		return len(saved) == 1
	})
}

// Nodes of unrelated networks disconnect at once, so no probe may ever see the party.
func TestPartyOfAnUnrelatedNetworkIsNotJustOffline(t *testing.T) {
	chain := handover.NewChain(ledgertest.Genesis(t, ledgertest.Doc("a")))
	party := chain.Last().Named()[0]
	current, _, err := store.Open(t.Context(), storetest.NewMemory(), chain.Last(), store.Options{})
	must(t, err)
	defer func() { must(t, current.Close()) }()

	data := t.TempDir()
	matched := health.Comparison{}.With(health.ResultSame, time.Now().Add(-time.Hour))
	must(t, health.Comparisons{party: matched}.Write(data))

	own := startNode(t, nil)
	own.reports = map[peer.ID]netstatus.NetworkReport{party.PeerID(): {Network: ledger.Hash{1}, At: time.Now()}}
	s := survey.New(survey.Options{
		Data:    data,
		Store:   current,
		Chain:   chain,
		Network: own,
		Log:     slog.New(slog.DiscardHandler),
	})

	if got := s.Comparisons(nil)[party]; got.Result != health.ResultOtherNetwork {
		t.Errorf("the party %s", got.Describe())
	}
}
