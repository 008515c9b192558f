package public

import (
	"context"
	"errors"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web/published"
)

// fixedSafety gives the same answer for every vote.
type fixedSafety struct {
	ballots.Reader
	safety livetally.Safety
	err    error
}

func (f fixedSafety) Safety(context.Context, record.ContentID, records.Place) (livetally.Safety, error) {
	return f.safety, f.err
}

// paperWithVote returns a node's answer about a voting card that has cast one vote, which is the
// vote that counts for its voter. The network has cosigners, so the vote needs their confirmation.
func paperWithVote() *casting.Paper {
	vote := election.Statement{Action: election.ActionCast, N: 1}
	p := &casting.Paper{
		Genesis:    new(ledger.Genesis),
		Definition: new(election.Definition),
		Known:      []casting.Known{{Statement: vote, Place: new(records.Place)}},
		Vote:       &livetally.VoteState{Action: election.ActionCast, Source: livetally.ThisCard, Event: vote.ID()},
	}
	p.Genesis.Quorum = 2
	return p
}

func TestVoteIsUnconfirmedWithoutEvidence(t *testing.T) {
	t.Parallel()
	var confirmed livecount.EntryStatus
	confirmed.Confirmed = true

	for name, remove := range map[string]func(*casting.Paper, *fixedSafety){
		"nothing":       func(*casting.Paper, *fixedSafety) {},
		"the statement": func(p *casting.Paper, _ *fixedSafety) { p.Known = nil },
		"its entry":     func(p *casting.Paper, _ *fixedSafety) { p.Known[0].Place = nil },
		"its safety":    func(_ *casting.Paper, f *fixedSafety) { f.safety.Outlook.Pending = true },
		"the count":     func(_ *casting.Paper, f *fixedSafety) { *f = fixedSafety{err: errors.New("unreadable")} },
	} {
		p := paperWithVote()
		counts := fixedSafety{safety: livetally.Safety{Vote: confirmed, Registration: confirmed, Open: confirmed}}
		remove(p, &counts)
		if waits, _ := awaitsConfirmation(t.Context(), counts, p); waits != (name != "nothing") {
			t.Errorf("without %s: unconfirmed is %v", name, waits)
		}
	}
}

func TestCardIsCountedOnlyInASettledResult(t *testing.T) {
	t.Parallel()
	type evidence struct {
		*published.Published
		card *casting.Paper
	}
	for name, c := range map[string]struct {
		change func(evidence)
		want   cardVerdict
	}{
		"all evidence":   {func(evidence) {}, cardCounted},
		"not closed":     {func(e evidence) { e.Status.Phase = election.PhaseClosing }, cardCounting},
		"not confirmed":  {func(e evidence) { e.Tally.Final = ballots.Provisional }, cardCounting},
		"no finality":    {func(e evidence) { e.Tally.Final = "" }, cardCounting},
		"not decrypted":  {func(e evidence) { e.Status.Sealed = new(ballots.SealedStatus) }, cardCounting},
		"read too early": {func(e evidence) { e.card.Vote.Final = false }, cardCounting},
		"stopped":        {func(e evidence) { e.Status.Item = &ballots.ItemFacts{Stopped: true} }, cardInDoubt},
		"contradicted":   {func(e evidence) { e.Tally.Decryption = election.DecryptionContradicted }, cardInDoubt},
		"another card":   {func(e evidence) { e.card.Vote.Source = livetally.LaterCard }, cardReplaced},
		"no answer":      {func(e evidence) { e.card.Vote = nil }, cardUnused},
	} {
		p := &published.Published{
			Status: &ballots.BallotStatus{Phase: election.PhaseClosed},
			Tally:  &ballots.Tally{Final: ballots.Final, Definition: new(ballots.BallotDraft), Document: new(election.Document)},
		}
		card := paperWithVote()
		card.Vote.Final = true
		c.change(evidence{p, card})
		if got := newOutcomeData(p, card).Verdict; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
