package casting

import (
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/records"
)

// carry stores a statement in the observer's log, as if another node had accepted it.
func (w *world) carry(p *Paper, s *election.Statement) *ledger.Entry {
	w.tb.Helper()
	payload, err := s.Payload(w.ballot, p.Registration)
	e, _ := w.put("observer", election.KindVote, payload, err)
	return e
}

// witness lets the office and the observer vouch for each other's logs.
func (w *world) witness() {
	w.tb.Helper()
	for range 2 {
		for _, e := range []*ledger.Entry{w.office.Put("office", "observer"), w.office.Put("observer", "office")} {
			if _, err := w.store.Ingest(w.tb.Context(), e); err != nil {
				w.tb.Fatal(err)
			}
		}
	}
}

// cosignedWorld has an open ballot with two cards, and needs the office and the observer to vouch.
func cosignedWorld(t *testing.T, overwrite int) *world {
	t.Helper()
	doc := ledgertest.Doc("office", "observer", "node")
	doc.Cosigners, doc.Quorum = []ledger.Origin{ledgertest.Origin("office"), ledgertest.Origin("observer")}, 2
	w, _ := following(t, worldOptions{doc: &doc, cards: 2, closed: true})
	w.ballot = definition(ledgertest.Origin("office"))
	w.ballot.Title, w.ballot.Overwrite = "Limited", overwrite
	payload, err := w.ballot.Payload()
	_, w.ballot.ID = w.put("office", election.KindBallot, payload, err)
	w.register(w.card(0), nil)
	w.register(w.card(1), nil)
	w.open(2)
	w.witness()
	w.vouched.set(records.Confirmed)
	return w
}

// TestUnbackedVoteUsesLimit checks that a vote uses up the limit before anybody vouches for it.
func TestUnbackedVoteUsesLimit(t *testing.T) {
	t.Parallel()
	w := cosignedWorld(t, 0)
	c := w.dial()
	if r, err := w.send(c, 0, election.ActionCast, now); err != nil || r.Level != Safe {
		t.Fatalf("first vote: %+v, %v", r, err)
	}
	if r, err := w.send(c, 0, election.ActionCast, now.Add(time.Minute)); refusal(err) != RefusedLimit {
		t.Errorf("second vote: %+v, %v", r, err)
	}
}

// TestRefusedVoteIsNotSafe sends confirmed votes that another node's entry has displaced.
func TestRefusedVoteIsNotSafe(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		action election.Action
		at     time.Time
		want   RefusalReason
	}{
		"earlier vote":       {election.ActionCast, now.Add(-time.Minute), RefusedLimit},
		"same number":        {election.ActionCast, now, RefusedNumber},
		"earlier withdrawal": {election.ActionWithdraw, now.Add(-time.Minute), RefusedWithdrawn},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := cosignedWorld(t, 0)
			client := w.dial()
			p := w.paper(client, 0)
			vote := w.next(p, 0, election.ActionCast, fees, now)
			if _, err := client.Send(t.Context(), w.g, vote, w.card(0), Recorded); err != nil {
				t.Fatal(err)
			}
			w.carry(p, w.next(p, 0, c.action, nil, c.at))
			if r, err := client.Send(t.Context(), w.g, vote, w.card(0), Safe); refusal(err) != c.want {
				t.Errorf("got %+v, %v; want %s", r, err, c.want)
			}
		})
	}
}

// TestSafeAfterClosing checks that a vote confirmed after the closing is not called safe.
func TestSafeAfterClosing(t *testing.T) {
	t.Parallel()
	w := cosignedWorld(t, -1)
	c := w.dial()
	var votes []*election.Statement
	vote := func(card int) {
		p := w.paper(c, card)
		votes = append(votes, w.next(p, card, election.ActionCast, fees, now))
		w.carry(p, votes[card])
		w.witness()
	}
	vote(0)
	payload, err := election.OfficerPayload(election.ActionClosing, w.ballot.ID)
	w.put("office", election.KindBallot, payload, err)
	vote(1)
	for card, want := range []Level{Safe, Confirmed} {
		if r, err := c.Send(t.Context(), w.g, votes[card], w.card(card), Recorded); err != nil || r.Level != want {
			t.Errorf("card %d: %+v, %v; want %s", card, r, err, want)
		}
	}
}

// TestNamedSumEndsVoting has the trustees name the sum of one vote after a second was stored.
func TestNamedSumEndsVoting(t *testing.T) {
	t.Parallel()
	w, _ := following(t, worldOptions{secret: true, cards: 3})
	w.vouched.set(records.Confirmed)
	c := w.dial()
	var votes []*election.Statement
	var carriers []*ledger.Entry
	for card := range 2 {
		p := w.paper(c, card)
		votes = append(votes, w.next(p, card, election.ActionCast, fees, now))
		carriers = append(carriers, w.carry(p, votes[card]))
	}
	sum := w.trustees.Election.NewSum()
	if err := sum.Add(votes[0].Sealed, 1); err != nil {
		t.Fatal(err)
	}
	for _, trustee := range parties {
		if ended := w.paper(c, 2).Ended; ended != "" {
			t.Errorf("before %s names the sum, voting has ended: %s", trustee, ended)
		}
		at := election.Place(records.PlaceOf(carriers[0]))
		w.put(trustee, election.KindBallot, livetally.SumPayload(w.ballot.ID, sum.Hash(), &at), nil)
	}
	if r, err := c.Send(t.Context(), w.g, votes[0], w.card(0), Safe); err != nil || r.Level != Safe {
		t.Errorf("the vote in the sum: %+v, %v", r, err)
	}
	if r, err := c.Send(t.Context(), w.g, votes[1], w.card(1), Safe); refusal(err) != RefusedCounting {
		t.Errorf("the vote outside the sum: %+v, %v", r, err)
	}
	if r, err := w.send(c, 2, election.ActionCast, now); refusal(err) != RefusedCounting {
		t.Errorf("a new vote: %+v, %v", r, err)
	}
}
