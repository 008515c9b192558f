package public

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/visible"
	"pyvnode/node/core/records"
)

// resultProofs are the signed entries that fix the results on a page. They are part of the page, so
// that a browser cannot show a result without having them; see assets/resultproof.js.
type resultProofs struct {
	Subject record.ContentID `json:"subject"` // the ballot, or the meeting of the items
	Genesis string           `json:"genesis"`
	Entries []resultEntry    `json:"entries"`
}

// resultEntry is a ballot's close, or a decision on a tie.
type resultEntry struct {
	Kind   string           `json:"kind"` // "close" or "decision"
	Ballot record.ContentID `json:"ballot"`
	Title  string           `json:"title"`
	Leaf   []byte           `json:"leaf"`
}

// proofsOf returns the [resultProofs] of one ballot, or of items of one meeting, as JSON. It skips
// tallies that are nil or show no result, and returns "" if none is left.
func (s *server) proofsOf(ctx context.Context, tallies ...*ballots.Tally) (string, error) {
	var proofs resultProofs
	for _, t := range tallies {
		if t == nil || t.Document.Close == nil || t.IsMeeting || t.Item.Void() || t.Sealed.Hides() {
			continue
		}
		if err := s.addProofs(ctx, &proofs, t); err != nil {
			return "", fmt.Errorf("prove the result of %v: %w", t.ID, err)
		}
	}
	if len(proofs.Entries) == 0 {
		return "", nil
	}

	raw, err := json.Marshal(proofs)
	return string(raw), err
}

func (s *server) addProofs(ctx context.Context, proofs *resultProofs, t *ballots.Tally) error {
	add := func(kind string, at records.Place) error {
		leaf, g, err := s.node.Tiles().Leaf(ctx, t.Document.Network, at)
		if err != nil {
			return err
		}
		proofs.Subject = *cmp.Or(t.ItemOf, &t.ID)
		proofs.Genesis = string(g.Bytes())
		proofs.Entries = append(proofs.Entries, resultEntry{kind, t.ID, visible.Text(t.Title), leaf})
		return nil
	}

	closed, err := s.closes.placeOf(ctx, s.node.Elections(), t)
	if err != nil || closed == nil {
		return err
	}
	if err := add("close", *closed); err != nil {
		return err
	}
	for _, d := range t.Decisions {
		if err := add("decision", d.At); err != nil {
			return err
		}
	}
	return nil
}

// closeCache holds the places of closes, because all phones of a meeting ask for a result at once.
// The zero value is ready for use.
type closeCache struct {
	mu     sync.Mutex
	places map[ledger.Hash]records.Place
}

// placeOf returns the place of a tally's close, or nil if that is no longer the ballot's close.
func (c *closeCache) placeOf(ctx context.Context, e ballots.Reader, t *ballots.Tally) (*records.Place, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	hash := *t.Document.Close
	if at, ok := c.places[hash]; ok {
		return &at, nil
	}

	status, err := e.Status(ctx, ballots.BallotQuestion{Ballot: t.ID.String()}, nil)
	if err != nil || status.Close == nil || status.Close.Hash != hash {
		return nil, err
	}
	if c.places == nil || len(c.places) >= maxCloses {
		c.places = map[ledger.Hash]records.Place{}
	}
	c.places[hash] = status.Close.Place
	return &status.Close.Place, nil
}
