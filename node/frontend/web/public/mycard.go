package public

import (
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// awaitsConfirmation reports whether a card's latest vote in an open ballot is not safe yet.
func (s *castingServer) awaitsConfirmation(x *web.Exchange, p *casting.Paper) (bool, error) {
	if p.Genesis.Quorum == 0 || p.Ended != "" || p.Definition.InMeeting() {
		return false, nil
	}
	latest := slices.IndexFunc(p.Known, func(k casting.Known) bool {
		return k.Place != nil && k.Statement.Action == election.ActionCast
	})
	if latest < 0 {
		return false, nil
	}

	place := *p.Known[latest].Place
	standings, err := s.node.Standings(x.Context(), []records.Place{place})
	if err != nil {
		return false, err
	}
	reader, ok := s.node.Elections().(ballots.OutlookReader)
	if !ok || standings[0].State != records.Confirmed {
		return true, nil
	}
	outlook, err := reader.Outlook(x.Context(), p.Definition.ID, place)
	return !outlook.Accepted(), err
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
}

// newOutcomeData returns the verdict on a card, with the result.
func newOutcomeData(p *published.Published, card *casting.Paper) outcomeData {
	d := outcomeData{Published: p, Verdict: cardCounting}
	status := p.Status
	if status.Item.Void() || status.Sealed.Hides() && status.Sealed.Stuck() {
		d.Verdict = cardInDoubt
		return d
	}
	// The status was read first, so the tally and the verdicts are at least as new.
	if status.Phase != election.PhaseClosed || status.Sealed.Hides() || p.Tally.Final == ballots.Provisional {
		return d
	}

	d.Questions = questionsShown(p.Tally)
	if len(p.Tally.Document.Alarms) > 0 || p.Tally.Decryption == election.DecryptionContradicted {
		d.Verdict = cardInDoubt
		return d
	}
	story := p.Story(card.Registration.VoterID)
	d.Verdict, d.Event = verdictOn(story, card.Registration.ID)
	if d.Verdict == cardCounted && missedClose(card, story) {
		d.Verdict, d.Event = cardEarlier, nil
	}
	return d
}

// verdictOn finds the verdict on a registration in its voter's history.
func verdictOn(story published.StoryOf, reg record.ContentID) (cardVerdict, *published.StoryEvent) {
	var last *published.StoryEvent
	for i := range story.Events {
		if e := &story.Events[i]; e.Action == election.ActionCast && e.Uses(reg) {
			last = e
		}
	}

	switch deciding := story.Counts(); {
	case deciding == nil && last == nil:
		return cardUnused, nil
	case deciding == nil:
		return cardUncounted, last
	case deciding.Class != election.Counted:
		return cardUncounted, deciding
	case !deciding.Uses(reg) && issuedAfter(story, reg, deciding):
		return cardInherited, nil
	case !deciding.Uses(reg):
		return cardReplaced, nil
	case last != nil && last.Class == election.Refused:
		return cardEarlier, last
	default:
		return cardCounted, deciding
	}
}

// issuedAfter reports whether a registration is newer than a vote.
func issuedAfter(story published.StoryOf, reg record.ContentID, vote *published.StoryEvent) bool {
	return slices.ContainsFunc(story.Events, func(e published.StoryEvent) bool {
		return e.Action == election.ActionRegister && e.Uses(reg) && e.Time.After(vote.Time.Time)
	})
}

// missedClose reports whether the card's latest vote is newer than all that the count has seen. The
// node may have stored it while it was cut off from the registrar.
func missedClose(card *casting.Paper, story published.StoryOf) bool {
	for _, k := range card.Known {
		if k.Statement.Action == election.ActionCast {
			return !slices.ContainsFunc(story.Events, func(e published.StoryEvent) bool {
				return e.Uses(card.Registration.ID) && e.N == k.Statement.N
			})
		}
	}
	return false
}

// cardOutcome is the answer for a card whose ballot has ended.
type cardOutcome struct {
	Verdict cardVerdict `json:"verdict"`
	HTML    string      `json:"html"`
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
	var html strings.Builder
	if err := s.RenderPart(&html, language, "cast", "card-outcome", data); err != nil {
		return err
	}
	return x.SendJSON(cardOutcome{data.Verdict, html.String()})
}
