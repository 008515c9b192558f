package casting

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
)

// opened returns a vote that was opened, as its device writes it, and its tracker.
func opened(tb testing.TB) (raw []byte, tracker string) {
	tb.Helper()
	w := newWorld(tb, worldOptions{secret: true})
	card := w.card(0)
	h, err := w.counts.Held(tb.Context(), w.ballot.ID, &card)
	if err != nil {
		tb.Fatal(err)
	}
	p, err := new(paperCache).read(w.server.ballotAnswer(&Request{Rules: election.SealedRulesVersion}, h), w.g.Network(), w.ballot.ID, &card)
	if err != nil {
		tb.Fatal(err)
	}
	s, opening, err := p.Next(w.key(0), election.ActionCast, fees, "", now)
	if err == nil {
		raw, err = json.Marshal(&OpenedVote{Election: string(p.Key.Election.Document()), Card: card, Sealed: s.Sealed, Opening: opening})
	}
	if err != nil {
		tb.Fatal(err)
	}
	return raw, p.Tracker(s, card)
}

// TestOpenedVote: an opened vote says what is in it, and nothing else can be made of it.
func TestOpenedVote(t *testing.T) {
	t.Parallel()
	raw, tracker := opened(t)
	check := func(raw []byte) (string, [][]string, error) {
		o, e, err := ReadOpened(raw)
		if err != nil {
			return "", nil, err
		}
		tracker, err := o.Check(e)
		if err != nil {
			return "", nil, err
		}
		return tracker, o.Chosen(e), nil
	}
	if got, chosen, err := check(raw); err != nil || got != tracker || !reflect.DeepEqual(chosen, [][]string{{"Ana Núñez"}, {"one", "three"}}) {
		t.Errorf("it has the tracker %q, not %q, and %q: %v", got, tracker, chosen, err)
	}
	for name, change := range map[string]func(*OpenedVote){
		"another choice":   func(o *OpenedVote) { o.Opening.Plain[0][1], o.Opening.Plain[0][2] = 0, 1 },
		"two":              func(o *OpenedVote) { o.Opening.Plain[0][1] = 2 },
		"another number":   func(o *OpenedVote) { o.Opening.Random[1][0][0] ^= 1 },
		"fewer questions":  func(o *OpenedVote) { o.Opening.Plain = o.Opening.Plain[:1] },
		"fewer options":    func(o *OpenedVote) { o.Opening.Plain[0] = o.Opening.Plain[0][:1] },
		"no numbers":       func(o *OpenedVote) { o.Opening.Random = nil },
		"no opening":       func(o *OpenedVote) { o.Opening = nil },
		"an empty opening": func(o *OpenedVote) { o.Opening = new(sealed.Opening) },
		"a changed vote":   func(o *OpenedVote) { o.Sealed[7] ^= 1 },
		"no vote":          func(o *OpenedVote) { o.Sealed = nil },
		"another's card":   func(o *OpenedVote) { o.Card = election.CardKeyOf(election.NewCode().CardKey([32]byte{}, [32]byte{})) },
		"another document": func(o *OpenedVote) {
			o.Election = string(bytes.Replace([]byte(o.Election), []byte("Bo\""), []byte("Ba\""), 1))
		},
		"no document":          func(o *OpenedVote) { o.Election = "" },
		"a document with more": func(o *OpenedVote) { o.Election += "\n" },
	} {
		o, _, err := ReadOpened(raw)
		if err != nil {
			t.Fatal(err)
		}
		change(o)
		changed, err := json.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		if _, chosen, err := check(changed); err == nil {
			t.Errorf("%s: %q", name, chosen)
		}
	}
}

// FuzzOpened: no file makes the check panic, or believe another choice.
func FuzzOpened(f *testing.F) {
	raw, _ := opened(f)
	f.Add(raw)
	f.Add([]byte(`{"opening":{"plain":[[]],"random":[[]]}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		o, e, err := ReadOpened(raw)
		if err != nil {
			return
		}
		if _, err := o.Check(e); err == nil && o.Chosen(e)[0][0] != "Ana Núñez" {
			t.Fatalf("believed: %s", raw)
		}
	})
}
