package feed

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/legacy/replicate"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestReplicatorLogReportsEachChangeOnce(t *testing.T) {
	t.Parallel()
	then, now := time.Unix(1000, 0), time.Unix(2000, 0)
	north := func(since time.Time, err error) health.Peer {
		p := health.Peer{PeerInfo: netstatus.PeerInfo{ID: "north", Since: since, Addr: "/ip4/192.0.2.1"}}
		if err != nil {
			p.LastError = err.Error()
		}
		return p
	}
	received := func(n uint64) netstatus.ReceivedEntries {
		return netstatus.ReceivedEntries{Gossip: netstatus.EntryCounts{New: n}, Sync: netstatus.EntryCounts{New: 1, Held: 9}}
	}
	host := func(state replicate.HostState, why string, sent uint64, refused int) replicate.HostInfo {
		return replicate.HostInfo{Host: "old:6666", State: state, Why: why, Counts: replicate.Counts{Sent: sent}, Refused: refused}
	}
	start := &Replication{Peers: []health.Peer{north(then, nil)}, Links: []netstatus.LinkInfo{{ID: "link", Sent: 7}}, Received: received(5),
		Hosts: []replicate.HostInfo{host(replicate.HostGood, "", 100, 1)}}
	failing := &Replication{
		Peers: []health.Peer{north(time.Time{}, errors.New("refused"))},
		Links: []netstatus.LinkInfo{{ID: "link", LastError: "reset"}},
		Hosts: []replicate.HostInfo{host(replicate.HostUnreachable, "no route", 0, 0)},
	}
	id := peer.ID("north").String()
	for name, of := range map[string]struct {
		before, after *Replication
		want          string
	}{
		"at first, who is connected": {nil, start, "2000 old:6666 connected 0 / 1000 " + id + " connected 0 /ip4/192.0.2.1"},
		"nothing new":                {start, start, ""},
		"all at once": {start, &Replication{Peers: []health.Peer{north(time.Time{}, errors.New("refused"))}, Links: []netstatus.LinkInfo{{ID: "link", Sent: 9}},
			Received: received(25), Hosts: []replicate.HostInfo{host(replicate.HostUnreachable, "no route", 103, 3)}},
			"2000  received 20 / 2000 " + peer.ID("link").String() + " sent 2 / 2000 " + id + " disconnected 0 / 2000 " + id + " failed 0 refused / " +
				"2000 old:6666 failed 0 no route / 2000 old:6666 sent 3 / 2000 old:6666 refused 2"},
		"a peer that is forgotten": {start, &Replication{Links: start.Links, Received: start.Received, Hosts: start.Hosts}, "2000 " + id + " disconnected 0"},
		"a new connection has the time of the update": {
			&Replication{}, &Replication{Peers: start.Peers}, "2000 " + id + " connected 0 /ip4/192.0.2.1",
		},
		"new errors are reported": {&Replication{}, failing, "2000 " + peer.ID("link").String() + " failed 0 reset / " +
			"2000 " + id + " failed 0 refused / 2000 old:6666 failed 0 no route"},
		"an unchanged error is not repeated":         {failing, failing, ""},
		"a forgotten peer that was offline is quiet": {failing, &Replication{}, ""},
	} {
		var lines []string
		for _, l := range ReplicatorLog(of.before, of.after, now) {
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("%d %s %s %d %s", l.Time.Unix(), l.With, l.What, l.Count, l.Details)))
		}
		if got := strings.Join(lines, " / "); got != of.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, of.want)
		}
	}
}

func TestPaceKeepsNewestMeasurements(t *testing.T) {
	t.Parallel()
	var p pace
	p.measure(1000, time.Time{})
	for i := range paceColumns + 5 {
		p.measure(1000+uint64(i+1)*50, time.Unix(int64(10*i), 0))
	}
	p.measure(0, time.Unix(1000, 0)) // they were disputed
	columns := p.columns()
	if len(columns) != paceColumns || columns[0].Records != 50 || columns[paceColumns-1].Records != 0 {
		t.Errorf("got %d columns %v, want only the newest measurements", len(columns), columns)
	}
	if chart := PaceChart(columns); chart.Most() != "5.0" || !chart.Ends()[1].At.Equal(time.Unix(1000, 0)) {
		t.Errorf("chart has maximum %s and ends at %s, want 5.0 and the last measurement", chart.Most(), chart.Ends()[1].At)
	}
}
