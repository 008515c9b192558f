package nodecmd

import (
	"bytes"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/cmd/pyvnode/terminal/terminaltest"
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestHostileValuesFitScreenAndAreEscaped(t *testing.T) {
	t.Parallel()
	const evil = "Wahl\n2026 \x1b[2J\u202e選挙選挙選挙選挙 \u2028 e\u0301e\u0301 \xff a name of many words that goes on and on until it is longer than a line"
	now := time.Date(2026, 11, 28, 0, 0, 0, 0, time.UTC)
	id, err := peer.Decode("12D3KooWApzkKwnNMN7XnLzwjzJW252bAmV5EyPmt7N1CzjZQLwF")
	if err != nil {
		t.Fatal(err)
	}
	addr := "/dns4/" + strings.Repeat("a", 60) + "/tcp/65535/p2p/" + id.String()
	var b bytes.Buffer
	peers := []health.Peer{
		{Silent: &livecount.Since{At: now.Add(-100000 * time.Hour), AtStart: true}, PeerInfo: netstatus.PeerInfo{ID: id, Addr: addr, Direction: "outbound", Since: now.Add(-100000 * time.Hour), Protected: true, Agent: evil, Latency: time.Hour,
			Digest: new(ledger.Hash), Entries: math.MaxUint64, LastError: evil}},
		{Cosigner: true, PeerInfo: netstatus.PeerInfo{ID: id, Protected: true, LastError: evil}},
	}
	links := []netstatus.LinkInfo{{ID: id, Sent: math.MaxUint64, Pending: math.MaxUint64, NextTry: now, LastError: evil}}
	status := &health.Status{
		Overview: netstatus.Overview{
			ID: id, Listen: []string{addr, addr}, Peers: math.MaxInt, Agreeing: math.MaxInt - 1, Entries: math.MaxUint64, Logs: math.MaxInt,
			Frozen: math.MaxInt, Parked: math.MaxInt, ParkedBytes: math.MaxInt, Syncing: &netstatus.SyncProgress{Peer: id, Done: math.MaxUint64, Total: math.MaxUint64},
			Unverified: math.MaxUint64, Signing: netstatus.SigningWaiting, SigningWhy: "waiting for " + evil,
		},
		Name: evil, Version: evil, Data: "/" + strings.Repeat("d", 100), API: "/" + strings.Repeat("d", 100) + "/api.sock", Legacy: "127.0.0.1:6666",
		Vouched:  &health.Vouched{Cosigners: math.MaxInt, Quorum: math.MaxInt, Events: count.Reach{Entries: math.MaxUint64, Backed: math.MaxUint64}},
		Warnings: []health.Warning{{Message: evil, Hint: evil}},
		Awaited: []livetally.Awaited{{Title: evil, Since: now.Add(-100000 * time.Hour), Shuts: make([]ledger.Origin, 9), Views: make([]ledger.Origin, 9),
			Viewed: 1, Quorum: math.MaxInt}},
		Metrics: "http://127.0.0.1:9471/metrics", Space: &store.Space{Free: math.MaxUint64}, Process: math.MaxInt32, Recovery: &store.Recovery{Unclean: true, Checked: math.MaxInt},
	}
	if err := peerTable(now).WriteText(&b, peers); err != nil {
		t.Fatal(err)
	}
	if err := linkTable(nil).WriteText(&b, links); err != nil {
		t.Fatal(err)
	}
	if err := terminal.Pairs(&b, statusRows(status, now)...); err != nil {
		t.Fatal(err)
	}
	if err := printFrontier(&b, nil, ledger.Frontier{{Citation: ledger.Citation{Seq: math.MaxUint64, Height: math.MaxUint64}}}); err != nil {
		t.Fatal(err)
	}
	if err := terminaltest.CheckScreen(b.String()); err != nil {
		t.Errorf("%v; in\n%s", err, b.String())
	}
	if !strings.Contains(b.String(), " waiting for Wahl") || strings.Contains(b.String(), "waiting: waiting") {
		t.Errorf("want the signing state to say \"waiting\" exactly once:\n%s", b.String())
	}

	b.Reset()
	a := new(cli.App)
	a.Stdout, a.Stderr = &b, &b
	a.Talk("There is %s.", evil)
	a.Fail(cli.FailureOf(fmt.Errorf("peer says: %s", evil)), false)
	slog.New(slog.NewTextHandler(terminal.PrintableWriter(&b), nil)).Warn(evil, "name", "\u3164"+evil, evil, "a\u0301")
	if n := strings.Count(b.String(), "\n"); n != 3 {
		t.Errorf("three messages take %d lines, want 3:\n%s", n, b.String())
	}
	if got := b.String(); terminal.PrintableLines(got) != got {
		t.Errorf("output has unescaped characters: %q", got)
	}
}
