package published

import (
	"testing"
	"time"

	"pyvnode/ledger/election"
)

// TestTurnout counts each voter once, when he came first, in parts as long as the voting needs.
func TestTurnout(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 12, 1, 8, 5, 0, 0, time.UTC)
	voter := func(events ...publishedEvent) publishedVoter { return publishedVoter{events: events} }
	at := func(after time.Duration, class string) publishedEvent {
		words := map[string]*election.Words{"counts": election.WordsOf(election.Counted, "counted"), "old": election.WordsOf(election.Superseded, "superseded"),
			"refused": election.WordsOf(election.Refused, "before-open")}
		return publishedEvent{time: start.Add(after).UnixNano(), action: election.ActionCast, verdict: words[class]}
	}
	p := &Published{voters: []publishedVoter{
		voter(at(0, "counts")),
		voter(at(-time.Hour, "refused"), at(20*time.Minute, "old"), at(9*time.Hour, "counts")),
		voter(at(21*time.Minute, "counts")),
		voter(at(time.Minute, "old")), // taken back
		voter(),
	}}
	parts := p.Turnout()
	if len(parts) != 3 || !parts[0].From.Equal(start.Add(-5*time.Minute)) || parts[0].Voters != 1 || parts[1].Voters != 0 || parts[2].Voters != 2 {
		t.Errorf("%+v", parts)
	}
	p.voters = append(p.voters, voter(at(30*time.Hour, "counts")))
	if parts = p.Turnout(); len(parts) != 31 || parts[0].Voters != 3 || parts[30].Voters != 1 {
		t.Errorf("over more than a day %+v", parts)
	}
	p.voters = append(p.voters, voter(at(20*365*24*time.Hour, "counts")))
	if parts = p.Turnout(); len(parts) > 1100 || parts[len(parts)-1].Voters != 1 {
		t.Errorf("over 20 years %d parts", len(parts))
	}
	if parts = new(Published).Turnout(); parts != nil {
		t.Errorf("of nobody %+v", parts)
	}
}
