package public

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// awaitsConfirmation reports whether a card's deciding statement is not safe yet.
func awaitsConfirmation(ctx context.Context, e ballots.Reader, p *casting.Paper) (bool, error) {
	decidesHere := p.Vote != nil && p.Vote.Source == livetally.ThisCard
	if p.Genesis.Quorum == 0 || p.Definition.Meeting != nil || !decidesHere || p.Vote.Final {
		return false, nil
	}
	deciding := p.Deciding()
	if deciding == nil || deciding.Place == nil { // there is no entry whose safety could be checked
		return true, nil
	}

	safety, err := ballots.SafetyOf(ctx, e, p.Definition.ID, *deciding.Place)
	return !safety.Safe(), err
}

// cardVerdict says how the count treated a card.
type cardVerdict string

const (
	cardCounting  cardVerdict = "counting" // there is no final count yet
	cardInDoubt   cardVerdict = "in-doubt" // there is no result that can be trusted
	cardCounted   cardVerdict = "counted"
	cardEarlier   cardVerdict = "earlier"   // its last vote was refused, and an earlier one was counted
	cardReplaced  cardVerdict = "replaced"  // the card or desk that replaced it decided
	cardInherited cardVerdict = "inherited" // a vote from before it was issued was counted
	cardUncounted cardVerdict = "uncounted" // its vote was refused or taken back
	cardUnused    cardVerdict = "unused"
)

// outcomeData is the data of the part "card-outcome".
type outcomeData struct {
	*published.Published
	Verdict   cardVerdict
	Event     *published.StoryEvent // the event that explains the verdict; may be nil
	Questions []shownQuestion       // empty without a final count

	ResultProofs string // see [server.proofsOf]
}

// newOutcomeData returns the verdict on a card, with the result.
func newOutcomeData(p *published.Published, card *casting.Paper) outcomeData {
	d := outcomeData{Published: p, Verdict: cardCounting}
	status := p.Status
	if status.Item.Void() || (status.Sealed.Hides() && status.Sealed.Stuck()) {
		d.Verdict = cardInDoubt
		return d
	}
	// The status was read first, so the tally and the verdicts are at least as new.
	if status.Phase != election.PhaseClosed || status.Sealed.Hides() || !ballots.Settled(p.Tally.Final) {
		return d
	}

	d.Questions = questionsShown(p.Tally)
	if p.Tally.InDoubt() {
		d.Verdict = cardInDoubt
		return d
	}
	d.Verdict = verdictOn(card)
	if d.Verdict == cardUncounted || d.Verdict == cardEarlier {
		d.Event = explainingEvent(p.Story(card.Registration.VoterID), card.Registration.ID)
	}
	return d
}

// verdictOn returns the verdict on a card in a ballot that has been counted.
func verdictOn(card *casting.Paper) cardVerdict {
	switch vote := card.Vote; {
	case vote == nil, vote.Action == "" && card.Votes() == 0:
		return cardUnused
	case !vote.Final: // the card was read before the close
		return cardCounting
	case vote.Action != election.ActionCast:
		return cardUncounted
	case vote.Source == livetally.EarlierCard:
		return cardInherited
	case vote.Source == livetally.LaterCard:
		return cardReplaced
	}

	latest := slices.IndexFunc(card.Known, func(k casting.Known) bool { return k.Statement.Action == election.ActionCast })
	if latest >= 0 && &card.Known[latest] != card.Deciding() {
		return cardEarlier
	}
	return cardCounted
}

// explainingEvent returns the event that says why a registration's last vote was not counted, or nil.
func explainingEvent(story published.StoryOf, reg record.ContentID) *published.StoryEvent {
	if deciding := story.Counts(); deciding != nil && deciding.Class != election.Counted {
		return deciding
	}
	for _, e := range slices.Backward(story.Events) {
		if e.Action == election.ActionCast && e.Class == election.Refused && e.Uses(reg) {
			return &e
		}
	}
	return nil
}

// cardOutcome is the answer for a card whose ballot has ended.
type cardOutcome struct {
	Verdict cardVerdict `json:"verdict"`
	HTML    string      `json:"html"`
	Tied    bool        `json:"tied,omitempty"` // a decision on a tie can still change the result
}

// sendOutcome responds with a [cardOutcome]. It never contains running totals.
func (s *castingServer) sendOutcome(x *web.Exchange) error {
	language, err := s.languageInQuery(x)
	if err != nil {
		return err
	}
	card, err := s.cardInPath(x)
	if err != nil {
		return err
	}
	p, err := s.ballots.get(x.Context(), card.Definition.ID.String())
	if err != nil {
		return err
	}

	data := newOutcomeData(p, card)
	if data.ResultProofs, err = s.proofsOf(x.Context(), p.Tally); err != nil {
		return err
	}

	var html strings.Builder
	if err := s.RenderPart(&html, language, "cast", "card-outcome", data); err != nil {
		return err
	}

	hasTie := func(o election.QuestionOutcome) bool { return len(o.Tied) > 0 }
	tied := len(data.Questions) > 0 && slices.ContainsFunc(p.Tally.Outcomes, hasTie)
	return x.SendJSON(cardOutcome{Verdict: data.Verdict, HTML: html.String(), Tied: tied})
}
