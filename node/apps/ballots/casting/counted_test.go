package casting

import (
	"context"
	"errors"
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// following makes a world whose server asks a count of the node's store.
func following(t testing.TB, o worldOptions) (*world, *livetally.Elections) {
	t.Helper()
	if o.doc == nil {
		o.doc = new(ledgertest.Doc("office", "node", "observer")) // nobody cosigns, so nothing waits for others
	}
	w := newWorld(t, o)
	e := livetally.New(w.store, livecount.New(w.store, ledgertest.Origin("node")), ledgertest.Origin("node"))
	w.server.opts.Counts = updating{e, w.counts, Counted(e, w.store)}
	return w, e
}

// updating counts all that is held before each question.
type updating struct {
	elections *livetally.Elections
	cosigners *naiveCounts // says what is confirmed
	Counts
}

func (u updating) Held(ctx context.Context, ballot record.ContentID, card *election.CardKey) (*Held, error) {
	if err := u.elections.Update(ctx); err != nil {
		return nil, err
	}
	return u.Counts.Held(ctx, ballot, card)
}

func (u updating) Safety(ctx context.Context, ballot record.ContentID, at election.Place) (livetally.Safety, error) {
	if err := u.elections.Update(ctx); err != nil {
		return livetally.Safety{}, err
	}
	counted, err := u.Counts.Safety(ctx, ballot, at)
	if err != nil {
		return counted, err
	}
	safety, err := u.cosigners.Safety(ctx, ballot, at)
	safety.Outlook = counted.Outlook
	return safety, err
}

// send votes and returns the error.
func (w *world) send(c *Client, card int, action election.Action, at time.Time) (*Receipt, error) {
	w.tb.Helper()
	return c.Send(w.tb.Context(), w.g, w.next(w.paper(c, card), card, action, nil, at), w.card(card), Recorded)
}

// TestCounted: what the count says of cards is what the registrar's log and the cards said.
func TestCounted(t *testing.T) {
	t.Parallel()
	w, _ := following(t, worldOptions{cards: 4, closed: true})
	c := w.dial()
	// Before the opening: card 1 is registered twice, which changes nothing, card 2 is replaced, and
	// card 3 taken off the roll.
	first := w.paper(c, 1).Registration.ID
	w.register(w.card(1), nil)
	if got := w.paper(c, 1).Registration; got == nil || got.ID != first {
		t.Errorf("a second registration counts: %+v", got)
	}
	reg := w.paper(c, 2).Registration
	payload, err := (&election.Registration{
		Ballot: w.ballot.ID, BUUID: w.ballot.UUID, VoterID: reg.VoterID, ElectronicID: reg.ElectronicID, Weight: 1, Commit: "none",
		Card: election.CardKeyOf(election.NewCode().CardKey(w.g.Network(), w.ballot.ID)), Replaces: &reg.ID,
	}).Payload()
	w.put("office", election.KindVote, payload, err)
	off := w.paper(c, 3).Registration
	payload, err = (&election.Vote{Reg: off.ID, HasReg: true}).Payload(election.ActionWithdraw, w.ballot, off)
	w.put("office", election.KindVote, payload, err)
	if p := w.paper(c, 0); p.Open || p.Ended != "" {
		t.Errorf("before the opening: %+v", p)
	}
	if _, err := w.send(c, 0, election.ActionCast, now); refusal(err) != RefusedBeforeOpen {
		t.Errorf("before the opening: %v", err)
	}
	w.open(3) // cards 0 and 1, and the one in place of card 2
	for card, want := range []RefusalReason{"", "", RefusedReplaced, RefusedWithdrawn} {
		if p := w.paper(c, card); !p.Open || p.Ended != want {
			t.Errorf("card %d: open %v, ended %q, want %q", card, p.Open, p.Ended, want)
		}
		if _, err := w.send(c, card, election.ActionCast, now); refusal(err) != want || (want == "" && err != nil) {
			t.Errorf("card %d votes: %v, want %q", card, err, want)
		}
	}
	for _, card := range []int{0, 1} {
		if p := w.paper(c, card); len(p.Known) != 1 || p.Known[0].Place == nil || p.Known[0].Place.Origin != ledgertest.Origin("node") {
			t.Errorf("known of card %d: %+v", card, p.Known)
		}
	}
	r, err := w.send(c, 0, election.ActionWithdraw, now.Add(time.Minute))
	if err != nil || !r.New {
		t.Errorf("a withdrawal: %v", err)
	}
	if p := w.paper(c, 0); p.Ended != RefusedWithdrawn || len(p.Known) != 2 || p.Known[0].Statement.Action != election.ActionWithdraw {
		t.Errorf("after a withdrawal: %+v", p)
	}
	// After the opening another card takes the place of card 1.
	w.codes = append(w.codes, election.NewCode())
	old := w.paper(c, 1).Registration
	payload, err = (&election.Registration{
		Ballot: w.ballot.ID, BUUID: w.ballot.UUID, VoterID: old.VoterID, ElectronicID: old.ElectronicID, Weight: 1, Commit: "none",
		Card: w.card(4), Replaces: &old.ID,
	}).Payload()
	w.put("office", election.KindVote, payload, err)
	if _, err := w.send(c, 1, election.ActionCast, now.Add(time.Minute)); refusal(err) != RefusedReplaced {
		t.Errorf("a lost card: %v", err)
	}
	if _, err := w.send(c, 1, election.ActionChallenge, now.Add(time.Minute)); err != nil {
		t.Errorf("a challenge of a lost card: %v", err)
	}
	if _, err := w.send(c, 4, election.ActionCast, now.Add(time.Minute)); err != nil {
		t.Errorf("the new card: %v", err)
	}
	// The end.
	for _, action := range []election.Action{election.ActionClosing, election.ActionClose} {
		if _, err := w.send(c, 4, election.ActionCast, now.Add(time.Hour)); action == election.ActionClosing && err != nil {
			t.Errorf("before the end: %v", err)
		}
		payload, err := election.OfficerPayload(action, w.ballot.ID)
		w.put("office", election.KindBallot, payload, err)
	}
	if p := w.paper(c, 4); p.Ended != RefusedClosed {
		t.Errorf("after the close: %+v", p)
	}
	if _, err := w.send(c, 4, election.ActionCast, now.Add(2*time.Hour)); refusal(err) != RefusedClosed {
		t.Errorf("after the close: %v", err)
	}
}

// TestCarriedTooEarly: a cast in an entry that has not seen the opening counts for nothing there, so
// it is stored once more.
func TestCarriedTooEarly(t *testing.T) {
	t.Parallel()
	w, _ := following(t, worldOptions{closed: true})
	c := w.dial()
	p := w.paper(c, 0)
	s := w.next(p, 0, election.ActionCast, fees, now)
	payload, err := s.Payload(w.ballot, p.Registration)
	early, _ := w.put("observer", election.KindVote, payload, err)
	w.open(1)
	if p := w.paper(c, 0); len(p.Known) != 1 || p.Known[0].Place != nil {
		t.Errorf("known: %+v", p.Known)
	}
	r, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded)
	if err != nil || !r.New || r.Entry.Hash == early.Hash {
		t.Fatalf("%+v, %v", r, err)
	}
	if p := w.paper(c, 0); len(p.Known) != 1 || p.Known[0].Place == nil || *p.Known[0].Place != records.PlaceOf(r.Entry) {
		t.Errorf("known: %+v", p.Known)
	}
}

// TestStrangersMakeFewCounts: whoever asks for many ballots makes the node count few at a time, and
// none that no named registrar defined.
func TestStrangersMakeFewCounts(t *testing.T) {
	t.Parallel()
	w, e := following(t, worldOptions{})
	var busy *livetally.BusyError
	refused := 0
	for range 40 {
		d := w.define("office", ledgertest.Origin("office"))
		if err := e.Update(t.Context()); err != nil {
			t.Fatal(err)
		}
		if _, err := e.Card(t.Context(), d.ID, election.CardKey{}); errors.As(err, &busy) {
			refused++
		} else if err != nil {
			t.Fatal(err)
		}
	}
	if refused < 20 {
		t.Errorf("%d of 40 ballots were counted for strangers", 40-refused)
	}
	var unknown *election.UnknownBallotError
	if _, err := e.Card(t.Context(), record.ContentID{1}, election.CardKey{}); !errors.As(err, &unknown) {
		t.Errorf("a ballot that is none: %v", err)
	}
	copied := w.define("observer", ledgertest.Origin("office"))
	if err := e.Update(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Card(t.Context(), copied.ID, election.CardKey{}); !errors.As(err, &unknown) {
		t.Errorf("a copy: %v", err)
	}
}

// TestReplacedTooOften: what goes beyond the limit of a ballot is refused, as desks refuse it, and not
// stored and called safe. Other things may be said still.
func TestReplacedTooOften(t *testing.T) {
	t.Parallel()
	w, _ := following(t, worldOptions{closed: true})
	w.ballot = definition(ledgertest.Origin("office"))
	w.ballot.Title, w.ballot.Overwrite = "Two votes", 1
	payload, err := w.ballot.Payload()
	_, w.ballot.ID = w.put("office", election.KindBallot, payload, err)
	w.register(w.card(0), nil)
	w.open(1)
	c := w.dial()
	for i, one := range []struct {
		action election.Action
		want   RefusalReason
	}{
		{election.ActionUncast, ""}, {election.ActionCast, ""}, {election.ActionUncast, ""}, // the first takes nothing back
		{election.ActionCast, RefusedLimit}, {election.ActionUncast, RefusedLimit},
		{election.ActionChallenge, ""}, {election.ActionWithdraw, ""},
	} {
		if _, err := w.send(c, 0, one.action, now.Add(time.Duration(i)*time.Minute)); refusal(err) != one.want || (one.want == "" && err != nil) {
			t.Errorf("%d, %s: %v, want %q", i, one.action, err, one.want)
		}
	}
}

func TestHeldCases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name       string
		options    worldOptions
		stranger   bool
		votes      bool
		open       bool
		key        bool
		statements int
	}{
		{name: "a card is known before the opening", options: worldOptions{cards: 1, closed: true}},
		{name: "an unknown card has no registration", options: worldOptions{cards: 1}, stranger: true, open: true},
		{name: "a vote is listed as a statement", options: worldOptions{cards: 1}, votes: true, open: true, statements: 1},
		{name: "a secret ballot has a key", options: worldOptions{cards: 1, secret: true}, open: true, key: true},
	} {
		w, _ := following(t, c.options)
		if c.votes {
			if _, err := w.send(w.dial(), 0, election.ActionCast, now); err != nil {
				t.Fatal(err)
			}
		}
		card := w.card(0)
		if c.stranger {
			card = election.CardKey{1}
		}

		h, err := w.server.opts.Counts.Held(t.Context(), w.ballot.ID, &card)
		if err != nil {
			t.Fatal(err)
		}
		hasKey := h.Key != nil && len(h.Key.Ready) > 0
		if (h.Open != nil) != c.open || hasKey != c.key || (h.Registration == nil) != c.stranger || len(h.Statements) != c.statements {
			t.Errorf("%s: %+v", c.name, h)
		}
	}
}
