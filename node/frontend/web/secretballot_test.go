package web_test

import (
	"crypto/ed25519"
	"encoding/json"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/frontend/web/scripttest"
)

// saidBallot is what a node says of a secret ballot, as the casting page gets it.
type saidBallot struct {
	Definition []byte   `json:"definition_entry"`
	Election   string   `json:"election"`
	Ready      [][]byte `json:"ready"`
}

// secretWorld is a network in which three parties are the trustees of a ballot.
type secretWorld struct {
	t       *testing.T
	network *ledgertest.Network
	genesis *ledger.Genesis
}

var trustees = []string{"office", "oak", "maple"}

func (w *secretWorld) put(party, kind string, payload *record.Dict) (*ledger.Entry, record.ContentID) {
	w.t.Helper()
	d, err := livecount.Draft(w.t.Context(), w.genesis, kind, payload, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return w.network.PutDraft(party, d), d.Facts.ContentID
}

// define defines a ballot, and has its trustees make the key.
func (w *secretWorld) define(title string) (*election.Definition, *electiontest.Trustees, saidBallot) {
	w.t.Helper()
	option := func(id, label string) election.Option { return election.Option{ID: id, Label: label} }
	d := &election.Definition{
		Registrar: ledgertest.Origin("office"), Title: title, UUID: title, Voters: election.ByCard, Sealed: &election.Sealed{Threshold: 2},
		Questions: []election.Question{
			{ID: "chair", Text: "Who chairs?", Options: []election.Option{option("ana", "Ana Núñez"), option("bo", "Bo")}, Max: 1, Seats: 1},
			{ID: "fees", Text: "Which fees?", Options: []election.Option{option("1", "one"), option("2", "two"), option("3", "three")}, Min: 2, Max: 2, Seats: 1},
		},
	}
	for _, party := range trustees {
		d.Sealed.Trustees = append(d.Sealed.Trustees, ledgertest.Origin(party))
	}
	payload, err := d.Payload()
	if err != nil {
		w.t.Fatal(err)
	}
	defined, id := w.put("office", election.KindBallot, payload)
	d.ID = id
	made := electiontest.NewTrustees(w.t, d, w.genesis.Network())
	said := saidBallot{Definition: defined.Append(nil), Election: string(made.Election.Document())}
	made.MakeKey(func(trustee int, says ceremony.Statement) record.ContentID {
		e, id := w.put(trustees[trustee-1], election.KindBallot, says.Payload(d.ID))
		if _, ok := says.(ceremony.Ready); ok {
			said.Ready = append(said.Ready, e.Append(nil))
		}
		return id
	})
	return d, made, said
}

// TestSecretBallots has the casting page's script encrypt and sign votes, and refuse to do so if
// a node, or the registrar, shows an election other than the one that all trustees confirmed.
func TestSecretBallots(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	genesis := ledgertest.Genesis(t, ledgertest.Doc(trustees...))
	w := &secretWorld{t: t, genesis: genesis, network: ledgertest.NewNetwork(t, genesis)}
	ballot, made, honest := w.define("Board")
	_, _, other := w.define("Other")
	foreign, err := sealed.NewElection(genesis.Network(), ballot.ID, ballot.Title, made.Ballot.Questions, newDevice(5).key())
	if err != nil {
		t.Fatal(err)
	}
	type task struct {
		Network string     `json:"network"`
		Ballot  string     `json:"ballot"`
		Said    saidBallot `json:"said"`
		name    string
		taken   bool
	}
	var tasks []task
	add := func(name string, taken bool, change func(*task)) {
		c := task{genesis.Network().String(), ballot.ID.String(), honest, name, taken}
		c.Said.Definition, c.Said.Ready = slices.Clone(c.Said.Definition), slices.Clone(c.Said.Ready)
		change(&c)
		tasks = append(tasks, c)
	}
	add("an honest node", true, func(*task) {})
	add("another ballot", false, func(c *task) { c.Said = other })
	add("another definition", false, func(c *task) { c.Said.Definition = other.Definition })
	add("another ballot's key", false, func(c *task) { c.Said.Election = other.Election })
	add("another ballot's trustees", false, func(c *task) { c.Said.Ready = other.Ready })
	add("another network", false, func(c *task) { c.Network = ballot.ID.String() })
	add("a key of the node's own", false, func(c *task) { c.Said.Election = string(foreign.Document()) })
	add("a trustee left out", false, func(c *task) { c.Said.Ready = c.Said.Ready[1:] })
	add("no trustee", false, func(c *task) { c.Said.Ready = nil })
	add("one trustee for all", false, func(c *task) { c.Said.Ready[1], c.Said.Ready[2] = c.Said.Ready[0], c.Said.Ready[0] })
	add("something else of a trustee", false, func(c *task) { c.Said.Ready[0] = c.Said.Definition })
	add("a forged entry", false, func(c *task) {
		c.Said.Ready[1] = slices.Clone(c.Said.Ready[1])
		c.Said.Ready[1][80] ^= 1
	})
	add("a shortened entry", false, func(c *task) { c.Said.Ready[1] = c.Said.Ready[1][:200] })
	var got []struct {
		Fault     string              `json:"fault"`
		Statement *election.Statement `json:"statement"`
		Tracker   string              `json:"tracker"`
		Opened    json.RawMessage     `json:"opened"`
		Checked   struct {
			Tracker   string `json:"tracker"`
			Questions []struct {
				Text   string   `json:"text"`
				Chosen []string `json:"chosen"`
			} `json:"questions"`
		} `json:"checked"`
	}
	device := newDevice(6)
	scripttest.Run(t, `
import { signed } from './card.js';
import { answer } from './sealer.js';
const out = [];
for (const { network, ballot, said } of input.tasks) {
  const { fault } = await answer(['ballot', network, ballot, said]);
  if (fault) {
    out.push({ fault });
    continue;
  }
  const seed = new Uint8Array(Buffer.from(input.seed, 'base64'));
  const { result: { sealed, tracker } } = await answer(['encrypt', seed, 7, [[false, true], [true, false, true]]]);
  const statement = signed({ network, ballot, reg: ballot, action: 'cast', n: 7, sealed }, seed);
  const { result: opened } = await answer(['open']);
  const { result: checked } = await answer(['check', opened]);
  out.push({ statement, tracker, opened: JSON.parse(opened), checked });
}
console.log(JSON.stringify(out));
`, map[string]any{"tasks": tasks, "seed": device.card.Seed()}, &got)
	for i, c := range tasks {
		if (got[i].Fault == "") != c.taken {
			t.Errorf("%s: the script says %q", c.name, got[i].Fault)
		}
	}
	vote := got[0]
	if err := vote.Statement.Validate(); err != nil {
		t.Fatal(err)
	}
	card := election.CardKey(device.card.Public().(ed25519.PublicKey))
	if !vote.Statement.Check(card) {
		t.Error("the card's signature does not hold")
	}
	if err := made.Election.CheckVote(device.key(), vote.Statement.Sealed); err != nil {
		t.Error(err)
	}
	if tracker, err := made.Election.Tracker(device.key(), vote.Statement.Sealed); err != nil || tracker != vote.Tracker || tracker != vote.Checked.Tracker {
		t.Errorf("the tracker is %q, %v; the script says %q, and %q when it checks the opened vote", tracker, err, vote.Tracker, vote.Checked.Tracker)
	}
	if q := vote.Checked.Questions; len(q) != 2 || !slices.Equal(q[0].Chosen, []string{"Bo"}) || !slices.Equal(q[1].Chosen, []string{"one", "three"}) {
		t.Errorf("in the opened vote it finds %+v", q)
	}
}

// TestAmendedSecrecy checks that the casting page's script follows only amendments that keep a
// ballot secret, and that it agrees with [election.Definition.Replaces].
func TestAmendedSecrecy(t *testing.T) {
	t.Parallel()
	genesis := ledgertest.Genesis(t, ledgertest.Doc("office", "oak", "maple", "pine"))
	w := &secretWorld{t: t, genesis: genesis, network: ledgertest.NewNetwork(t, genesis)}
	base, _, _ := w.define("Board")
	define := func(amends *election.Definition, threshold int, parties ...string) (*election.Definition, []byte) {
		d := *base
		if d.Sealed = nil; threshold > 0 {
			d.Sealed = &election.Sealed{Threshold: threshold}
		}
		for _, party := range parties {
			d.Sealed.Trustees = append(d.Sealed.Trustees, ledgertest.Origin(party))
		}
		if amends != nil {
			d.Amends = []record.ContentID{amends.ID}
		}
		payload, err := d.Payload()
		if err != nil {
			t.Fatal(err)
		}
		entry, id := w.put("office", election.KindBallot, payload)
		d.ID = id
		return &d, entry.Append(nil)
	}
	type task struct {
		Named      record.ContentID `json:"named"`
		Definition []byte           `json:"definition_entry"`
		Former     []byte           `json:"former,omitempty"`
		name, want string
	}
	var tasks []task
	amend := func(name, want string, before, after int, parties ...string) {
		old, former := define(nil, before, trustees[:min(before, 1)*len(trustees)]...)
		d, entry := define(old, after, parties...)
		if d.Replaces(old) != (want != "secrecy-weakened") {
			t.Errorf("%s: Replaces is %v", name, d.Replaces(old))
		}
		tasks = append(tasks, task{old.ID, entry, former, name, want}, task{old.ID, entry, nil, name + ", amendment hidden", "election"})
	}
	amend("same trustees", "secret", 2, 2, trustees...)
	amend("fewer trustees", "secret", 2, 2, "oak", "maple")
	amend("higher threshold", "secret", 2, 3, trustees...)
	amend("open becomes secret", "secret", 0, 2, trustees...)
	amend("open stays open", "open", 0, 0)
	amend("secret becomes open", "secrecy-weakened", 2, 0)
	amend("new trustee", "secrecy-weakened", 2, 2, "office", "oak", "pine")
	amend("lower threshold", "secrecy-weakened", 3, 2, trustees...)
	var got []string
	scripttest.Run(t, `
import { readBallot } from './definition.js';
const read = (said) => readBallot(said.named, said).then(({ sealed }) => (sealed ? 'secret' : 'open'), ({ fault }) => fault);
console.log(JSON.stringify(await Promise.all(input.map(read))));
`, tasks, &got)
	for i, c := range tasks {
		if got[i] != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got[i], c.want)
		}
	}
}

// TestOwnCard has a browser make cards: Go reads their codes, and finds the same key.
func TestOwnCard(t *testing.T) {
	t.Parallel()
	var made []struct {
		Code string `json:"code"`
		Card string `json:"card"`
	}
	network, ballot := ledger.Hash{7}, record.ContentID{9}
	scripttest.Run(t, `
import { cardKey, newCode } from './card.js';
const cards = Array.from({ length: 40 }, newCode);
console.log(JSON.stringify(cards.map((code) => ({ code, card: cardKey(code, input.network, input.ballot).card }))));
`, map[string]string{"network": network.String(), "ballot": ballot.String()}, &made)
	seen := map[string]bool{}
	for _, one := range made {
		code, err := election.ParseCode(one.Code)
		if err != nil {
			t.Fatalf("%s: %v", one.Code, err)
		}
		if key := election.CardKeyOf(code.CardKey(network, ballot)); key.String() != one.Card || seen[one.Code] {
			t.Errorf("%s has the key %s, or was drawn twice; the browser says %s", one.Code, key, one.Card)
		}
		seen[one.Code] = true
	}
	if len(made) != 40 {
		t.Errorf("%d cards", len(made))
	}
}
