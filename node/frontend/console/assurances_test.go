package console

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// wantPart renders a part of a page, and checks that it contains the text want. It also checks that
// the text assurance is absent, unless the two texts are the same.
func (s *listening) wantPart(t *testing.T, page, part string, data any, assurance, want string) {
	t.Helper()
	var out strings.Builder
	must(t, s.RenderPart(&out, "en", page, part, data))
	if text := out.String(); !strings.Contains(text, want) || strings.Contains(text, assurance) != (want == assurance) {
		t.Errorf("want %q, got:\n%s", want, text)
	}
}

func TestStatusLineSaysOnlyWhatIsKnownOfPartners(t *testing.T) {
	t.Parallel()
	type partners struct{ All, Offline, Connected, Declining, Behind, Confirmed int }
	const confirmed = "partners have confirmed everything"

	s := listen(t, Options{Node: &auditedNode{}})
	for want, p := range map[string]partners{
		confirmed:                    {All: 3, Connected: 3, Confirmed: 3},
		"Your 3 partners are online": {All: 3, Connected: 3, Confirmed: 2},
		"Partners connected":         {All: 3, Connected: 2, Confirmed: 2},
		"Waiting for 1 partner":      {All: 3, Connected: 3, Confirmed: 2, Behind: 1},
		"1 partner is offline":       {All: 3, Connected: 2, Confirmed: 3, Offline: 1},
		"does not share":             {All: 3, Connected: 2, Confirmed: 3, Declining: 1},
		"No other organisation":      {},
	} {
		data := map[string]any{"Partners": p, "Status": new(health.Status)}
		s.wantPart(t, "overview", "status-line", data, confirmed, want)
	}
}

func TestAddressWorksOnlyAfterARecentTestFromOutside(t *testing.T) {
	t.Parallel()
	const works, stale = "It works", "Not checked from outside lately"
	now := time.Now()
	old := now.Add(-time.Hour)

	s := listen(t, Options{Node: &auditedNode{}})
	for _, c := range []struct {
		address health.Address
		want    string
	}{
		{health.Address{Kind: health.AddressOwn, Tested: now, TestedBy: "North"}, works},
		{health.Address{Kind: health.AddressOwn, Tested: old, TestedBy: "North"}, stale},
		{health.Address{Kind: health.AddressOwn, Tested: now}, "Checked only from this computer"},
		{health.Address{Kind: health.AddressVia, Tested: now}, works},
		{health.Address{Kind: health.AddressVia, Tested: old}, stale},
		{health.Address{Kind: health.AddressProxy, Tested: now, Arrived: now}, works},
		{health.Address{Kind: health.AddressProxy, Tested: now, Arrived: old}, stale},
	} {
		data := struct {
			*health.Address
			WorksFromOutside, PassedFromOutside bool
		}{&c.address, reach.WorksFromOutside(&c.address), reach.PassedFromOutside(&c.address)}
		s.wantPart(t, "address", "state", data, works, c.want)
	}
}

func TestChairSeesAFinalResultOnlyWithoutDoubt(t *testing.T) {
	t.Parallel()
	const final = "This result is final."
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	elections := ballottest.Elections(nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")}))
	q := ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballottest.Outcomes()[0].Hold(t, elections)}}
	counted, err := elections.Tally(t.Context(), q, nil)
	must(t, err)

	s := listen(t, Options{Node: &auditedNode{}})
	for want, change := range map[string]func(*ballots.Tally){
		final:                  func(*ballots.Tally) {},
		"will be final":        func(t *ballots.Tally) { t.Final = "" },
		"has since signed":     func(t *ballots.Tally) { t.Final = livetally.FinalLapsed },
		"Nobody else confirms": func(t *ballots.Tally) { t.Final = livetally.OnePartysWord },
		"cannot be trusted": func(t *ballots.Tally) {
			t.Document.Alarms = []election.Alarm{{Origin: ledgertest.Origin("alice")}}
			t.Caveats = ballots.DocumentCaveats(t.Document, nil)
		},
	} {
		tally := *counted
		tally.Document = new(*counted.Document)
		tally.Final = ballots.Final
		change(&tally)

		item := &ballots.AgendaItem{Draft: tally.Definition, Result: &tally}
		s.wantPart(t, "chair", "done", map[string]any{"Done": item, "Ties": nil}, final, want)
	}
}
