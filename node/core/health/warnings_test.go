package health_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
	"pyvnode/p2p/netstatus"
)

// TestWarnings: each thing that can be wrong is told, with what to do, and the grave first.
func TestWarnings(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice", "bob")
	doc.Parties = ledger.Parties{ledgertest.Origin("bob"): "Oak Party"}
	n := nodetest.Opened(t, ledgertest.Genesis(t, doc), store.Options{Key: ledgertest.Key("alice")})
	now, bob := time.Now(), ledgertest.Origin("bob")
	well := func() *health.Status {
		return &health.Status{Overview: netstatus.Overview{ID: n.Own.PeerID(), Peers: 1, Agreeing: 1, Signing: netstatus.SigningReady}, Vouched: &health.Vouched{Cosigners: 4, Quorum: 3}}
	}
	cutOff := func(s *health.Status, ip string) {
		s.Peers = 0
		s.Named = make([]health.Party, 2)
		s.Signing = netstatus.SigningWaiting
		s.Listen = []string{"/ip4/" + ip + "/tcp/4711"}
	}
	silent := livecount.Silent{Origin: bob, Since: livecount.Since{At: now}}
	for _, c := range []struct {
		wrong func(*health.Status)
		want  string // reasons
		says  string
	}{
		{func(*health.Status) {}, "", ""},
		{func(s *health.Status) { s.Stopped, s.Space = "no space", &store.Space{Least: 1} }, "disk", "no space"},
		{func(s *health.Status) {
			s.Signing, s.Space = netstatus.SigningWaiting, &store.Space{Free: 9 << 20, Least: 10 << 20}
		}, "disk-full", "9 MiB are free"},
		{func(s *health.Status) { s.Space = &store.Space{Free: 19 << 20, Least: 10 << 20} }, "disk-low", "below 10 MiB nothing"},
		{func(s *health.Status) { s.Space = &store.Space{Free: 20 << 20, Least: 10 << 20} }, "", ""},
		{func(s *health.Status) { s.Signing = netstatus.SigningStopped }, "own-log-forked", "does not write any more"},
		{func(s *health.Status) { s.Signing = netstatus.SigningWaiting }, "not-writing", "does not write yet"},
		{func(s *health.Status) { s.Signing = netstatus.SigningNever }, "", ""},
		{func(s *health.Status) { s.Twin = bob.PeerID() }, "same-key", "Oak Party says"},
		{func(s *health.Status) { s.TooOld = []peer.ID{bob.PeerID()} }, "old-release", "nothing is exchanged with Oak Party"},
		{func(s *health.Status) { s.TooNew = []peer.ID{bob.PeerID()} }, "upgrade", "is too old for Oak Party"},
		{func(s *health.Status) { s.Vouched.CutOff = &silent.Since }, "cut-off", "possibly cut off"},
		{func(s *health.Status) { s.Vouched.Silent = []livecount.Silent{silent} }, "cosigner-away", "Oak Party is offline: one more and nothing is confirmed"},
		{func(s *health.Status) { s.Peers = 0 }, "alone", "no other node"},
		{func(s *health.Status) { s.Peers, s.Full = 0, []peer.ID{bob.PeerID()} }, "", ""},
		{func(s *health.Status) { s.Waiting = 8 }, "full", "8 observers have no place"},
		{func(s *health.Status) { s.Waiting, s.Servers = 8, 1 }, "", ""},
		{func(s *health.Status) { s.Peers, s.NoPeers, s.Named = 0, true, make([]health.Party, 2) }, "alone", "no peers are configured"},
		{func(s *health.Status) { cutOff(s, "127.0.0.1") }, "alone not-writing", "listens only on loopback"},
		{func(s *health.Status) { cutOff(s, "192.0.2.1") }, "not-writing alone", "does not write yet"},
		{func(s *health.Status) { s.OtherNetwork = []peer.ID{bob.PeerID()} }, "other-network", "Oak Party belongs to another network"},
		{func(s *health.Status) { s.Missing, s.MissingFrom = 2, bob.PeerID() }, "", ""},
		{func(s *health.Status) { s.Missing, s.MissingFrom, s.Stalled = 2, bob.PeerID(), true }, "behind", "2 entries that Oak Party reported before disconnecting"},
		{func(s *health.Status) { s.Syncing = &netstatus.SyncProgress{Peer: bob.PeerID(), Done: 1, Total: 1001} }, "behind", "1000 entries still to be fetched, from Oak Party"},
		{func(s *health.Status) { s.Backups = &health.Backups{Every: time.Hour} }, "", ""},
		{func(s *health.Status) { s.DiskStalled = "waiting for 40s" }, "disk-stalled", "waiting for 40s"},
		{func(s *health.Status) { s.Backups = &health.Backups{Every: time.Hour, Error: "no disk"} }, "backup-failed", "no disk"},
		{func(s *health.Status) {
			s.Backups = &health.Backups{Every: time.Hour, Last: &health.BackedUp{Time: now.Add(-3 * time.Hour)}}
		}, "old-backup", "the last good backup is old"},
		{func(s *health.Status) {
			s.Backups = &health.Backups{Last: &health.BackedUp{Time: now.Add(-3 * time.Hour)}}
		}, "", ""},
		{func(s *health.Status) {
			s.Backups = &health.Backups{Last: &health.BackedUp{Time: now.Add(-31 * 24 * time.Hour)}}
		}, "old-backup", ""},
		{func(s *health.Status) {
			s.Backups = &health.Backups{Last: &health.BackedUp{Time: now, Secrets: now.Add(-31 * 24 * time.Hour)}}
		}, "old-backup", "the secrets in the last backup"},
		{func(s *health.Status) { s.Peers, s.Stopped = 0, "no space" }, "disk alone", ""},
	} {
		s := well()
		c.wrong(s)
		all := n.Warnings(t.Context(), s, health.NewAudits(n.Dir), now)
		var reasons []string
		for _, w := range all {
			reasons = append(reasons, w.Reason)
			if w.Hint == "" || w.Message == "" {
				t.Errorf("%+v", w)
			}
		}
		if strings.Join(reasons, " ") != c.want || (c.says != "" && !strings.Contains(all[0].Message, c.says)) {
			t.Errorf("%+v, want %q that says %q", all, c.want, c.says)
		}
		if (health.WarningsError(all) == nil) != (c.want == "") {
			t.Errorf("%q ends with %v", c.want, health.WarningsError(all))
		}
	}
}

// TestAway: who has gone is told at once, and plainly when nothing can be confirmed any more.
func TestAway(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave"))
	doc.Members = append(doc.Members, ledgertest.Origin("erin"))
	doc.Parties = ledger.Parties{}
	for _, name := range []string{"bob", "carol", "dave", "erin"} {
		doc.Parties[ledgertest.Origin(name)] = name
	}
	n := nodetest.Opened(t, ledgertest.Genesis(t, doc), store.Options{Key: ledgertest.Key("alice")})
	silent := []livecount.Silent{{Origin: ledgertest.Origin("bob"), Since: livecount.Since{At: time.Now()}}}
	for _, c := range []struct {
		away   []string
		silent []livecount.Silent
		says   string
		grave  bool
	}{
		{[]string{"bob"}, nil, "bob is offline: one more and nothing is confirmed", false},
		{[]string{"bob"}, silent, "bob is offline: one more and nothing is confirmed", false},
		{[]string{"carol"}, silent, "carol, bob are offline: nothing more is confirmed until 1 of them vouches again", true},
		{[]string{"bob", "carol", "dave"}, nil, "bob, carol, dave are offline: nothing more is confirmed until 2 of them vouch again", true},
		{[]string{"erin"}, nil, "erin is offline", false},
	} {
		s := &health.Status{Overview: netstatus.Overview{ID: n.Own.PeerID(), Peers: 1, Signing: netstatus.SigningReady}, Vouched: &health.Vouched{Cosigners: 4, Quorum: 3, Silent: c.silent}}
		for _, name := range c.away {
			s.Away = append(s.Away, netstatus.OfflineParty{ID: ledgertest.Origin(name).PeerID(), Since: time.Now()})
		}
		if all := n.Warnings(t.Context(), s, health.NewAudits(n.Dir), time.Now()); len(all) != 1 || all[0].Message != c.says || all[0].Grave != c.grave {
			t.Errorf("%v away: %+v", c.away, all)
		}
	}
}

// TestAuditWarnings: a bad audit is told until there is a good one, and a good one until it is old.
func TestAuditWarnings(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	reasons := func(later time.Duration) (all []string) {
		s := &health.Status{Overview: netstatus.Overview{Peers: 1, Signing: netstatus.SigningReady}}
		for _, w := range n.Warnings(t.Context(), s, health.NewAudits(n.Dir), time.Now().Add(later)) {
			all = append(all, w.Reason)
		}
		return all
	}
	want := func(later time.Duration, reason ...string) {
		t.Helper()
		if got := reasons(later); !slices.Equal(got, reason) {
			t.Errorf("%v later: %v, want %v", later, got, reason)
		}
	}
	const month = 31 * 24 * time.Hour
	want(0)
	want(month, "old-audit")
	audits := health.NewAudits(n.Dir)
	nodetest.Must(t, audits.Keep(&audit.Report{FindingsAll: 2, Findings: []audit.Finding{{Where: "here", Reason: "damaged"}, {Origin: &n.Own, Seq: 7}}}))
	want(0, "audit-findings")
	last, err := audits.Last()
	nodetest.Must(t, err)
	if f := last.Report.Findings; len(f) != 2 || f[0].Where != "here" || *f[1].Origin != n.Own || f[1].Seq != 7 {
		t.Errorf("kept %+v", f)
	}
	nodetest.Must(t, audits.Keep(&audit.Report{}))
	want(0)
	want(month, "old-audit")
}

// TestClocks: an entry that cites another one was made after it, whatever it says.
func TestClocks(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "carol"))
	for _, c := range []struct {
		bob, carol time.Duration // by which their clocks are ahead
		want       string
	}{
		{0, 0, ""},
		{time.Hour, 0, "that of BOB is 1h0m0s or more ahead of this machine's"},
		{-time.Hour, 0, "that of BOB is 1h0m0s or more behind this machine's"},
		{time.Hour, 2 * time.Hour, "this machine's clock is wrong: it is 1h0m0s or more behind those of all others"},
		{0, 0, "told: that of BOB is 48h0m0s or more behind this machine's"},
		{-time.Hour, -time.Hour, "this machine's clock is wrong: it is 1h0m0s or more ahead of those of all others"},
	} {
		n := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
		own, err := n.S.Append(t.Context(), ledgertest.Draft(t, g, "note", 1))
		nodetest.Must(t, err)
		first, err := n.S.Get(t.Context(), store.Ref{Origin: n.Own, Seq: own.Seq})
		nodetest.Must(t, err)
		now := ledger.EntryTime(&first.Header)
		for i, party := range []string{"bob", "carol"} {
			log := &ledger.Log{Origin: ledgertest.Origin(party)}
			at := now.Add([]time.Duration{c.bob, c.carol}[i])
			e, err := log.Sign(g, ledgertest.Key(party), ledgertest.Draft(t, g, "note", 2+i), []ledger.Citation{first.Citation()}, at.UnixMilli(), nil)
			nodetest.Must(t, err)
			_, err = n.S.Ingest(t.Context(), e)
			nodetest.Must(t, err)
		}
		var parties []health.Party
		if want, told := strings.CutPrefix(c.want, "told: "); told {
			off := -48 * time.Hour
			parties = []health.Party{{Origin: ledgertest.Origin("bob"), Peer: &health.Peer{PeerInfo: netstatus.PeerInfo{Ahead: &off}}}}
			c.want = want
		}
		all := warningsAbout(t, "clock", n, &health.Status{Named: parties}, now)
		got := ""
		if len(all) == 1 {
			got = strings.ReplaceAll(all[0].Message, ledgertest.Origin("bob").String(), "BOB")
		}
		if len(all) > 1 || !strings.HasSuffix(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("bob %v, carol %v: %+v, want %q", c.bob, c.carol, all, c.want)
		}
	}
}

// warningsAbout returns the warnings whose reason begins with prefix.
func warningsAbout(t *testing.T, prefix string, n *nodetest.Party, s *health.Status, now time.Time) []health.Warning {
	all := health.WarningsOf(t.Context(), n.S, &n.Own, s, health.NewAudits(t.TempDir()), now)
	return slices.DeleteFunc(all, func(w health.Warning) bool { return !strings.HasPrefix(w.Reason, prefix) })
}

func TestObserverIsNotToldToOpenAPort(t *testing.T) {
	t.Parallel()
	n := nodetest.Opened(t, ledgertest.Genesis(t, ledgertest.Doc("bob")), store.Options{}) // the node is alice
	s := &health.Status{Named: make([]health.Party, 2)}
	s.Listen = []string{"/ip4/127.0.0.1/tcp/4711"}

	all := warningsAbout(t, "alone", n, s, time.Now())
	if len(all) != 1 || !strings.Contains(all[0].Hint, "the others may be off") || strings.Contains(all[0].Hint, "4711") {
		t.Errorf("got %+v", all)
	}
}
