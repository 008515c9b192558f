package health_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
	"pyvnode/p2p/netstatus"
)

// audited is the digest of the copy that is checked.
var audited = ledger.Hash{1}

func TestCheckNeedsEnoughRecentAnswers(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("a", "b", "c", "d")))
	clean := health.Judge(health.Checks{
		Report:  &audit.Report{Network: g.Network(), Entries: 1, Signatures: 1},
		Recount: new(health.RecountSummary),
	})

	began := time.Now().Add(-time.Minute)
	var none health.Comparison
	fresh := none.With(health.ResultSame, began)
	old := none.WithMatch(audited, began.Add(-time.Hour))
	outgrown := none.WithMatch(ledger.Hash{2}, began.Add(-time.Hour))
	future := none.WithMatch(audited, began.Add(24*time.Hour))

	for name, c := range map[string]struct {
		second health.Comparison // the first party's answer is fresh
		maxAge time.Duration
		asOf   time.Time // zero unless the check passes
	}{
		"one answer":           {second: none},
		"two answers":          {second: fresh, asOf: began},
		"old answer":           {second: old},
		"old answer allowed":   {second: old, maxAge: 2 * time.Hour, asOf: old.Matched},
		"copy has grown since": {second: outgrown, maxAge: 2 * time.Hour},
		"behind since":         {second: outgrown.With(health.ResultBehind, began), maxAge: 2 * time.Hour},
		"ahead since":          {second: old.With(health.ResultDiffers, began), maxAge: 2 * time.Hour},
		"refuses since":        {second: old.With(health.ResultRefused, began), maxAge: 2 * time.Hour},
		"writes on":            {second: fresh.With(health.ResultDiffers, began.Add(time.Second)), asOf: began},
		"clock was wrong":      {second: future, maxAge: 2 * time.Hour},
		"clock has been fixed": {second: future.With(health.ResultSame, began), asOf: began},
	} {
		last := health.Comparisons{g.Cosigners[0]: fresh, g.Cosigners[1]: c.second}
		got := health.Conclude(clean, health.Answers{
			Parties: health.PartySyncs(&g.Rules, "", last, began),
			Needed:  health.AnswersNeeded(&g.Rules, len(g.Cosigners)),
			Digest:  audited,
			Oldest:  began.Add(-c.maxAge),
		}, time.Now())

		if !got.AsOf.Equal(c.asOf) || (got.Err("copy") != nil) != c.asOf.IsZero() {
			t.Errorf("%s: %s", name, got.Summary)
		}
	}
}

func TestCheckCountsOnlyAnswersSinceItsDate(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("a", "b", "c", "d")))
	clean := health.Judge(health.Checks{
		Report:  &audit.Report{Network: g.Network(), Entries: 1, Signatures: 1},
		Recount: new(health.RecountSummary),
	})
	began := time.Now().Add(-time.Minute)

	for name, c := range map[string]struct {
		answers  [4]time.Duration // after the check began, newest first
		matching int
	}{
		"all fresh":   {[4]time.Duration{3, 2, 1, 0}, 4},
		"three fresh": {[4]time.Duration{2, 1, 0, -time.Hour}, 3},
		"one fresh":   {[4]time.Duration{0, -time.Hour, -2 * time.Hour, -3 * time.Hour}, 2},
	} {
		last := health.Comparisons{}
		for i, after := range c.answers {
			last[g.Cosigners[i]] = health.Comparison{}.WithMatch(audited, began.Add(after))
		}
		got := health.Conclude(clean, health.Answers{
			Parties: health.PartySyncs(&g.Rules, "", last, began),
			Digest:  audited,
			Needed:  2,
			Oldest:  began.Add(-24 * time.Hour),
		}, time.Now())

		if asOf := began.Add(c.answers[c.matching-1]); got.Matching != c.matching || !got.AsOf.Equal(asOf) {
			t.Errorf("%s: got %d parties as of %v, want %d as of %v", name, got.Matching, got.AsOf, c.matching, asOf)
		}
	}
}

func TestCheckSuggestsMaxAgeOnlyIfItWouldPass(t *testing.T) {
	t.Parallel()
	clean := health.Judge(health.Checks{
		Report:  &audit.Report{Entries: 1, Signatures: 1},
		Recount: new(health.RecountSummary),
	})
	now := time.Now()

	var none health.Comparison
	for last, want := range map[health.Comparison]bool{
		none: false,
		none.WithMatch(audited, now.Add(-time.Hour)):        true,
		none.WithMatch(audited, now.AddDate(0, 0, -8)):      false,
		none.WithMatch(ledger.Hash{2}, now.Add(-time.Hour)): false,
	} {
		answers := health.Answers{Parties: []health.PartySync{{Comparison: last}}, Digest: audited, Needed: 1, Oldest: now}
		p, ok := errors.AsType[*problem.Problem](health.Conclude(clean, answers, now).Err("copy"))
		if !ok || (p.ToDo != nil) != want {
			t.Fatalf("after %+v: got %+v, want a hint with --max-age: %v", last, p, want)
		}
		if !strings.Contains(p.Hint, "replaced their key") {
			t.Errorf("after %+v: the hint omits that the party may have a new key: %s", last, p.Hint)
		}
	}
}

func TestCheckNamesItsOwnDisk(t *testing.T) {
	t.Parallel()
	clean := health.Judge(health.Checks{
		Report:  &audit.Report{Entries: 1, Signatures: 1},
		Recount: new(health.RecountSummary),
	})
	now := time.Now()
	check := func(s *health.Status, result string) *health.Check {
		party := health.PartySync{Name: "Office", Same: result == health.ResultSame}
		party.Comparison = party.With(result, now)
		answers := health.Answers{Parties: []health.PartySync{party}, Oldest: now, Disk: s.DiskWarning()}
		return health.Conclude(clean, answers, now)
	}

	for want, s := range map[string]*health.Status{
		"nearly full":        {Space: &store.Space{Free: 1, Least: 2}},
		"input/output error": {Stopped: "input/output error"},
	} {
		behind := check(s, health.ResultDiffers)
		p, ok := errors.AsType[*problem.Problem](behind.Err("copy"))
		if !ok || !strings.Contains(p.Message, want) || strings.Contains(p.Message, "Office") || !strings.Contains(p.Hint, "disk") {
			t.Errorf("%s, and the party is ahead: got %+v", want, p)
		}
		if warnings := behind.Warnings(); len(warnings) > 0 {
			t.Errorf("%s: the error is repeated as %v", want, warnings)
		}

		current := check(s, health.ResultSame)
		if warnings := current.Warnings(); current.Result != health.CheckPassed || len(warnings) != 1 {
			t.Errorf("%s, and nothing is new: got %q with warnings %v", want, current.Summary, warnings)
		}
	}

	filling := &health.Status{Space: &store.Space{Free: 3, Least: 2}}
	if got := check(filling, health.ResultDiffers).Summary; !strings.Contains(got, "Office had a different ledger") {
		t.Errorf("with room left: %s", got)
	}
}

func TestCheckWarnsOfAHaltedNetwork(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		doc    ledger.GenesisDoc
		frozen []string
		want   string // empty if there must be no warning
	}{
		"sole party":         {ledgertest.Doc("a"), []string{"a"}, "no party can write"},
		"one of two writers": {ledgertest.Doc("a", "b"), []string{"a"}, ""},
		"both writers":       {ledgertest.Doc("a", "b"), []string{"a", "b"}, "no party can write"},
		"a quorum is left":   {ledgertest.Cosigned(ledgertest.Doc("a", "b", "c", "d")), []string{"a"}, ""},
		"no quorum is left":  {ledgertest.Cosigned(ledgertest.Doc("a", "b", "c", "d")), []string{"a", "b"}, "confirm no more"},
	} {
		report := new(audit.Report)
		for _, party := range c.frozen {
			row := ledger.Row{Citation: ledger.Citation{Origin: ledgertest.Origin(party)}, Frozen: new(ledger.Freeze)}
			report.Frontier = append(report.Frontier, row)
		}
		report.Frontier.Sort()

		answers := health.Answers{Rules: &ledgertest.Genesis(t, c.doc).Rules}
		var got string
		for _, w := range health.Conclude(health.Judge(health.Checks{Report: report}), answers, time.Now()).Warnings() {
			got += w.Message
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckReturnsEveryWarningThatItCounts(t *testing.T) {
	t.Parallel()
	verdict := health.Judge(health.Checks{
		Report: &audit.Report{
			Network:    ledger.Hash{1},
			Entries:    1,
			Signatures: 1,
			Warnings:   []audit.Warning{{Reason: audit.WarnUncertified}, {Reason: audit.WarnSetAside}},
		},
		Recount: &health.RecountSummary{Warnings: []string{"overdrawn"}},
	})

	c := health.Conclude(verdict, health.Answers{}, time.Now())
	if !strings.Contains(verdict.Summary, "3 warnings") || len(c.Warnings()) != 3 {
		t.Errorf("got %q with warnings %v", verdict.Summary, c.Warnings())
	}
}

func TestAlertsOmitWarningsThatTheUserHasActedOn(t *testing.T) {
	t.Parallel()
	permanent := []audit.Warning{{Reason: audit.WarnUncertified}, {Reason: audit.WarnAlarm}}
	verdict := health.Judge(health.Checks{
		Report:       &audit.Report{Entries: 1, Signatures: 1, Warnings: permanent},
		Recount:      &health.RecountSummary{Warnings: []string{"known", "new"}},
		Acknowledged: health.Acknowledgements{health.RecountWarningID("known"): {}},
	})

	alerts := health.Conclude(verdict, health.Answers{}, time.Now()).Alerts()
	if len(alerts) != 1 || !slices.Contains(alerts[0].ToDo.On, health.RecountWarningID("new").Short()) {
		t.Errorf("got alerts %v", alerts)
	}
}

func TestCheckNamesTheTunnelThatHidesAParty(t *testing.T) {
	t.Parallel()
	clean := health.Judge(health.Checks{
		Report:  &audit.Report{Entries: 1, Signatures: 1},
		Recount: new(health.RecountSummary),
	})
	office, partner := ledgertest.Origin("office"), ledgertest.Origin("partner")
	state := health.SyncState{Parties: []health.PartySync{{Origin: office, Name: "Office"}, {Origin: partner, Name: "Partner"}}}
	behind := map[peer.ID]peer.ID{partner.PeerID(): office.PeerID()}
	state.NoteTunnels(func(party peer.ID) peer.ID { return behind[party] })

	answers := health.Answers{Parties: state.Parties, Self: ledgertest.Origin("auditor").PeerID(), Needed: 2}
	p, ok := errors.AsType[*problem.Problem](health.Conclude(clean, answers, time.Now()).Err("copy"))
	if !ok || !strings.Contains(p.Message, "Partner is connected to Office") {
		t.Fatalf("got %+v", p)
	}
	if want := "ask Office to add /p2p/" + answers.Self.String(); !strings.Contains(p.Hint, want) {
		t.Errorf("got the hint %q, want %q in it", p.Hint, want)
	}
}

func TestCheckWarnsOfAReplacedEarlierLedger(t *testing.T) {
	t.Parallel()
	report := &audit.Report{Entries: 1, Signatures: 1, Warnings: []audit.Warning{{Reason: audit.WarnSetAside}}}
	verdict := health.Judge(health.Checks{Report: report, Recount: new(health.RecountSummary)})

	warnings := health.Conclude(verdict, health.Answers{}, time.Now()).Warnings()
	if len(warnings) != 1 || warnings[0].Reason != audit.WarnSetAside {
		t.Errorf("got warnings %v", warnings)
	}
}

func TestCheckSaysIfTheCopyGrewAfterTheAnswers(t *testing.T) {
	t.Parallel()
	for digest, want := range map[ledger.Hash]bool{audited: false, {2}: true} {
		party := health.PartySync{Same: true, Comparison: health.Comparison{}.WithMatch(digest, time.Now())}
		answers := health.Answers{Parties: []health.PartySync{party}, Digest: audited, Needed: 1}

		v := health.Judge(health.Checks{Report: new(audit.Report), Grew: answers.CopyGrew()})
		if got := strings.Contains(strings.Join(v.NotChecked, "; "), "arrived during this check"); got != want {
			t.Errorf("after a match with %s, not checked: %q", digest.Short(), v.NotChecked)
		}
	}
}

// A cut link leaves a connection open for a while, with the last digest that came through it.
func TestSyncIgnoresAnswersFromBeforeItBegan(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("a"))
	party := g.Members[0]
	began := time.Now().Add(-time.Minute)

	for heard, want := range map[time.Time]bool{began.Add(-time.Millisecond): false, began: true} {
		peers := []netstatus.PeerInfo{
			{ID: party.PeerID(), Digest: new(ledger.Hash), Agrees: true, LastHeard: heard},
			{ID: "observer", Digest: new(ledger.Hash), Agrees: true, LastHeard: heard},
		}
		last := health.Comparisons{party: health.Comparison{}.With(health.ResultSame, heard)}

		s := health.SyncStateOf(netstatus.Overview{Agreeing: 2}, peers, &g.Rules).Since(began, peers, last)
		if (s.Obstacle == "") != want || s.Parties[0].Reached != want {
			t.Errorf("answers %v after the start: %+v", heard.Sub(began), s)
		}
	}
}

func TestDamagedEvidenceIsReported(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("a", "b", "c"))
	first := handover.NewChain(ledgertest.Genesis(t, doc))
	split := handover.FindSplit(
		handovertest.Extend(t, first, doc, ledger.Hash{1}, "a", "b"),
		handovertest.Extend(t, first, doc, ledger.Hash{2}, "b", "c"))

	data := t.TempDir()
	_, err := health.SaveSplit(data, split)
	nodetest.Must(t, err)
	saved, err := health.ReadContradictions(data, first.First)
	if err != nil || len(saved) != 1 || saved[0].Origin != ledger.OriginOf(ledgertest.Key("b")) {
		t.Fatalf("got %v and error %v, want evidence against b", saved, err)
	}

	files, err := filepath.Glob(filepath.Join(data, health.EvidenceDir, "*"))
	nodetest.Must(t, err)
	for _, link := range split.Successors {
		for signer, signature := range link.Signatures {
			forged := bytes.Replace(split.Bytes(), []byte(signature.String()), []byte(handover.Signature{1}.String()), 1)
			nodetest.Must(t, os.WriteFile(files[0], forged, 0o600))
			if saved, err := health.ReadContradictions(data, first.First); err == nil || len(saved) > 0 {
				t.Errorf("the evidence holds without the signature of %v", signer)
			}
		}
	}
}
