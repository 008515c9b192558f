package api_test

import (
	"fmt"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/api"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/p2p/netstatus"
)

func TestHealthOfAPartyWhosePartnerIsSilent(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := newParty(t, "alice", "bob")
	place := api.PlaceOf(p.note(t, "first"))
	counted := livecount.New(p.store, p.own)
	stopped := make(chan error)
	go func() { stopped <- counted.Run(ctx, livecount.Options{}) }()
	t.Cleanup(func() { nodetest.Must(t, <-stopped) })

	later := time.Now().Add(time.Hour)
	for len(counted.Silent(later, 0)) == 0 {
		time.Sleep(time.Millisecond)
	}

	equal(t, api.ResilienceOf(&p.genesis.Rules).MayBeAway, 0)
	equal(t, api.ResilienceOf(&p.genesis.Rules).Withstands, 1)
	equal(t, fmt.Sprint(must(api.Counting(counted).Standings(ctx, []api.Place{place}))[0].State), "recorded")

	silent := api.Silent(counted, later, time.Second)
	equal(t, silent[0].Origin, ledgertest.Origin("bob"))
	vouched := api.VouchedIn(counted, later, time.Second)
	equal(t, vouched.Silent, silent)

	parties := api.PartiesOf(p.store, counted, p.own, new(netstatus.Overview), vouched, nil)
	equal(t, parties[0].Entries, 1)
	equal(t, parties[1].Silent, &silent[0].Since)

	warnings := api.WarningsOf(ctx, p.store, &p.own, &api.Status{Vouched: vouched}, api.NewAudits(p.dir), later)
	contains(t, api.WarningsError(warnings).Error(), "cut-off")
}

func TestBackupLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	equal(t, must(api.LastBackup(dir)), nil)

	nodetest.Must(t, api.KeepBackup(dir, &api.BackedUp{Time: ledgertest.Start, Dir: "elsewhere"}))
	equal(t, must(api.LastBackup(dir)).Dir, "elsewhere")
}

func TestFetchGenesis(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	g, _, err := api.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "village"})
	nodetest.Must(t, err)
	site := webtest.RunSite(t, dir, web.Options{}, webtest.Alone)
	peer := api.PeerOf(site.Node.Status().Listen[0])

	equal(t, must(api.FetchGenesis(t.Context(), *peer, new(g.Network()))).Name, "village")
	_, err = api.FetchGenesis(t.Context(), *peer, new(ledger.Hash))
	failsWith(t, err, "wrong-network")
}
