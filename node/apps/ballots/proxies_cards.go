package ballots

import (
	"context"

	"pyvnode/ledger/election"
)

// RelatedCard is a card that the same person votes with as another card, because they hold a proxy.
type RelatedCard struct {
	Card election.CardKey `json:"card"`
	// Proxy is set for a card that is held as a proxy, and not for the holder's own card.
	Proxy bool `json:"proxy,omitempty"`
	Voted bool `json:"voted,omitempty"` // a vote counts for the card's voter
}

// relatedCardsReader is a [Reader] that has the live count.
type relatedCardsReader interface {
	relatedCards(ctx context.Context, d *election.Definition, card election.CardKey) ([]RelatedCard, error)
}

// RelatedCards returns the other cards that a card's user has to vote with. It returns none if e
// reaches the ledger only through another process.
func RelatedCards(ctx context.Context, e Reader, d *election.Definition, card election.CardKey) ([]RelatedCard, error) {
	reader, ok := e.(relatedCardsReader)
	if !ok || d.Proxies == 0 {
		return nil, nil
	}
	return reader.relatedCards(ctx, d, card)
}

func (o *OfficeReader) relatedCards(ctx context.Context, d *election.Definition, card election.CardKey) (related []RelatedCard, err error) {
	others, err := o.tallies.CastTogether(ctx, d.ID, card)
	if err != nil {
		return nil, err
	}
	for _, voter := range others {
		current := voter[len(voter)-1]
		if current.Card == (election.CardKey{}) || current.Stands == election.ActionWithdraw {
			continue
		}
		related = append(related, RelatedCard{
			Card:  current.Card,
			Proxy: d.Holder(current.Registration) != "",
			Voted: d.Meeting == nil && voter.Deciding().Stands == election.ActionCast,
		})
	}
	return related, nil
}
