package election_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// real is an abstract history as a real ledger: records with proofs of work, statements that cards
// signed, signed entries. It knows what each label became.
type real struct {
	tb      testing.TB
	w       *world
	genesis *ledger.Genesis
	checker ledger.Checker

	entries  map[string]*ledger.Entry    // by label
	signed   []*ledger.Entry             // in order; a repeated definition can share its label with another
	logs     map[string]*ledger.Log      // after the entry of a label
	contents map[string]record.ContentID // by label
	events   map[string]ledger.Hash      // of statements, by label
	drafts   map[string]*ledger.Draft    // by label of the content
	cards    map[string]string           // cards by the label of their registration
	made     int

	sealed   *election.Definition              // that is being made, before somebody changes it
	trustees map[string]*electiontest.Trustees // by the label of a sealed ballot
	said     map[string]ceremony.Statement     // by trustees, by the label of the content
	votes    map[string][]byte                 // sealed ones, by what they say
	offersOf map[string][]string               // that a deal answers, likewise

	garble func(*record.Dict) // changes payloads; nil if nobody does
}

// realise makes the real ledger of a history.
func realise(tb testing.TB, w *world) *real {
	tb.Helper()
	return realiseWith(tb, w, nil)
}

// realiseWith makes the real ledger of a history of which somebody changes the payloads.
func realiseWith(tb testing.TB, w *world, garble func(*record.Dict)) *real {
	tb.Helper()
	members := slices.Clone(w.genesis.Members)
	if len(members) > 0 { // the strangers of the vectors
		for _, e := range w.order {
			if !slices.Contains(members, e.Origin) {
				members = append(members, e.Origin)
			}
		}
	}
	doc := ledgertest.Doc(members...)
	doc.KindStrength = map[string]int{ledger.KindWitness: 0}
	doc.Open = len(members) == 0
	for _, c := range w.genesis.Cosigners {
		doc.Cosigners = append(doc.Cosigners, ledgertest.Origin(c))
	}
	doc.Quorum = w.genesis.K
	g := ledgertest.Genesis(tb, doc)
	x := &real{tb: tb, w: w, genesis: g, checker: ledger.Checker{Genesis: g}, entries: map[string]*ledger.Entry{}, logs: map[string]*ledger.Log{},
		contents: map[string]record.ContentID{}, events: map[string]ledger.Hash{}, drafts: map[string]*ledger.Draft{}, cards: map[string]string{}, garble: garble,
		trustees: map[string]*electiontest.Trustees{}, said: map[string]ceremony.Statement{}, offersOf: map[string][]string{}, votes: map[string][]byte{}}
	for _, e := range w.order {
		x.entry(e)
	}
	return x
}

// entry makes one entry, after those it names.
func (x *real) entry(e *item) {
	x.tb.Helper()
	d := x.draft(e)
	log := &ledger.Log{Origin: ledgertest.Origin(e.Origin)}
	if e.Prev != nil {
		log = x.logs[*e.Prev].Clone()
	}
	var seen []ledger.Citation
	for _, s := range e.Seen {
		seen = append(seen, x.entries[s.hash].Citation())
	}
	made, err := log.Sign(x.genesis, ledgertest.Key(e.Origin), d, seen, ledgertest.Start.UnixMilli()+int64(x.made), nil)
	if err != nil {
		x.tb.Fatal(err)
	}
	if e.Bad {
		made.Signature[0] ^= 1
		if made, err = ledger.DecodeEntry(made.Append(nil)); err != nil {
			x.tb.Fatal(err)
		}
	}
	log.Advance(made)
	x.entries[e.Hash], x.logs[e.Hash] = made, log
	x.signed = append(x.signed, made)
}

// draft makes the record of an entry. Entries with the same content have the same record.
func (x *real) draft(e *item) *ledger.Draft {
	x.tb.Helper()
	content := contentOf(e)
	if d := x.drafts[content]; d != nil && e.Kind != ledger.KindWitness {
		return d
	}
	x.made++
	random := ledgertest.NewRand(uint64(x.made))
	r, err := record.New(x.payload(e), ledgertest.Start.Add(time.Duration(x.made)*time.Millisecond), random)
	if err == nil {
		err = record.Minter{Strength: 1, Workers: 1, Rand: random}.Mint(context.Background(), r)
	}
	var packed []byte
	if err == nil {
		packed, err = r.Normal()
	}
	var d *ledger.Draft
	if err == nil {
		d, err = x.checker.Draft(e.Kind, packed)
	}
	if err != nil {
		x.tb.Fatalf("%v: %v", e.Payload, err)
	}
	x.drafts[content], x.contents[content] = d, d.Facts.ContentID
	if x.sealed != nil {
		x.sealed.ID = d.Facts.ContentID
		x.trustees[content] = electiontest.NewTrustees(x.tb, x.sealed, x.genesis.Network())
		x.sealed = nil
	}
	if card, has := e.Payload["card"].(string); has {
		x.cards[content] = card
	}
	return d
}

func (x *real) content(label string) record.ContentID {
	if id, known := x.contents[label]; known {
		return id
	}
	return sha256.Sum256([]byte(label))
}

func (x *real) hash(label string) ledger.Hash {
	if e := x.entries[label]; e != nil {
		return e.Hash
	}
	return sha256.Sum256([]byte(label))
}

// cardKey is the key of a card.
func cardKey(name string) ed25519.PrivateKey { return ledgertest.Key("card " + name) }

// codeOf is the code of a slip.
func codeOf(name string) election.Code {
	const letters = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	text := []byte{}
	for _, b := range sha256.Sum256([]byte(name)) {
		text = append(text, letters[b%32])
	}
	text = text[:election.CodeLength-1]
	check := sha256.Sum256(append([]byte("pyvnode/card-check/1\n"), text...))
	code, err := election.ParseCode(string(append(text, letters[check[0]>>3])))
	if err != nil {
		panic(err)
	}
	return code
}

// payload translates what a record says, field by field.
func (x *real) payload(e *item) *record.Dict {
	if _, is := e.Payload["trustee"]; is {
		p := x.trusteeSays(e)
		if x.garble != nil {
			x.garble(p)
		}
		return p
	}
	p := new(record.Dict)
	for _, name := range slices.Sorted(maps.Keys(e.Payload)) {
		value := e.Payload[name]
		switch text, _ := value.(string); name {
		case "uid":
			continue
		case "ballot", "reg", "replaces":
			value = x.content(text).String()
		case "registrar", "desk":
			value = ledgertest.Origin(text).String()
		case "desks":
			value = renamed(value, func(o string) string { return ledgertest.Origin(o).String() })
		case "closings":
			value = renamed(value, func(c string) string { return x.hash(c).String() })
		case "number":
			name = "registered"
		case "card":
			value = election.CardKeyOf(cardKey(text)).String()
		case "code":
			value = codeOf(text).Canonical()
		case "slip":
			value = x.slip(e).String()
		case "digest":
			h := sha256.Sum256([]byte(text))
			value = ledger.Hash(h).String()
			p.Set(record.Text("at"), record.Text(ledger.Hash(h).String()))
		case "sealed":
			if e.Kind == election.KindBallot {
				value = x.sealedBallot(e.Payload)
			} else {
				name, value = "choices", x.sealedVote(e.Payload)
			}
		case "ready":
			value = renamed(value, func(id string) string { return x.content(id).String() })
		case "election":
			value = x.electionOf(e.Payload)
		case "questions":
			value = realQuestions(value)
		case "sig":
			value = x.statement(e).Sig.String()
		}
		p.Set(record.Text(name), realValue(value))
	}
	if e.Kind == election.KindBallot && e.Payload["sealed"] != nil {
		r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), p))
		if err != nil {
			x.tb.Fatal(err)
		}
		x.sealed = election.Decode(e.Kind, r).Definition
	}
	if x.garble != nil {
		x.garble(p)
	}
	return p
}

// slip finds the code that belongs to a slip: its number is in the name, or its registration in
// that of the vectors.
func (x *real) slip(e *item) ledger.Hash {
	var number int
	_, _ = fmt.Sscanf(e.Payload["uid"].(string), "slip%d", &number)
	for _, name := range []string{fmt.Sprint("code", number), fmt.Sprint("code", e.Payload["reg"])} {
		if e.Payload["slip"] == slipOf(name) {
			return codeOf(name).SlipHash()
		}
	}
	x.tb.Fatalf("the code of slip %v is not known", e.Payload)
	return ledger.Hash{}
}

func renamed(list any, to func(string) string) []any {
	out := []any{}
	for _, s := range texts(list) {
		out = append(out, to(s))
	}
	return out
}

func realQuestions(list any) []any {
	out := []any{}
	for _, q := range list.([]any) {
		q := maps.Clone(q.(map[string]any))
		labels, options := q["labels"].(map[string]any), []any{}
		for _, o := range texts(q["options"]) {
			options = append(options, map[string]any{"id": o, "label": labels[o]})
		}
		q["options"] = options
		delete(q, "labels")
		out = append(out, q)
	}
	return out
}

func realValue(v any) record.Value {
	switch v := v.(type) {
	case string:
		return record.Text(v)
	case int:
		return record.NewInt(int64(v))
	case int64:
		return record.NewInt(v)
	case []any:
		list := record.List{}
		for _, item := range v {
			list = append(list, realValue(item))
		}
		return list
	case []byte:
		return record.Bytes(v)
	case map[string]any:
		d := new(record.Dict)
		for _, k := range slices.Sorted(maps.Keys(v)) {
			d.Set(record.Text(k), realValue(v[k]))
		}
		return d
	}
	panic(fmt.Sprintf("no value: %T", v))
}

// statement makes the statement of a carrier, which its card signs if the abstract one is signed by
// it, and otherwise somebody else.
func (x *real) statement(e *item) *election.Statement {
	p := e.Payload
	reg := p["reg"].(string)
	s := &election.Statement{Network: x.genesis.Network(), Ballot: x.content(p["ballot"].(string)), Reg: x.content(reg),
		Action: election.Action(p["Action"].(string))}
	n, _ := number(p["n"])
	s.N = uint64(n)
	if s.Action == election.ActionCast {
		if _, sealed := p["sealed"]; sealed {
			s.Sealed = x.sealedVote(p)
		} else {
			s.Choices = chosen(p["choices"])
		}
	}
	if s.Action == election.ActionChallenge {
		s.Text = p["text"].(string)
	}
	signer := "of nobody"
	if card, has := x.cards[reg]; has && p["sig"] == signature(card, x.w.statementOf(p)) {
		signer = card
	}
	s.Sig = election.Signature(ed25519.Sign(cardKey(signer), s.Bytes()))
	x.events[eventID(x.w.statementOf(p))] = s.ID()
	return s
}

// event returns the real name of an event.
func (x *real) event(label string) ledger.Hash {
	if e := x.entries[label]; e != nil {
		return e.Hash
	}
	id, known := x.events[label]
	if !known {
		x.tb.Fatalf("event %s is not known", label)
	}
	return id
}

// engine feeds the package under test with entries in an order in which each comes after those it
// names.
type engine struct {
	x     *real
	graph *count.Graph
	ev    *election.Events
	ids   map[string]count.ID
}

func newEngine(x *real) *engine {
	graph := count.NewGraph()
	return &engine{x: x, graph: graph, ev: election.NewEvents(graph, x.genesis.Network()), ids: map[string]count.ID{}}
}

func (g *engine) add(e *item) count.ID {
	g.x.tb.Helper()
	made := g.x.entries[e.Hash]
	entry := count.EntryOf(made, !e.Bad)
	id, err := g.graph.Add(&entry)
	if err != nil {
		g.x.tb.Fatal(err)
	}
	g.ids[e.Hash] = id
	if e.Kind == election.KindBallot || e.Kind == election.KindVote {
		r, err := record.Parse(made.Record)
		if err != nil {
			g.x.tb.Fatal(err)
		}
		event := election.Decode(e.Kind, r)
		g.ev.Add(id, made.Hash, &event)
	}
	return id
}

// shuffled returns the entries in a random order in which each comes after those it names.
func (w *world) shuffled(c chooser) (order []*item) {
	waiting := map[string]int{} // how many of those that an entry names are still to come
	needed := map[string][]*item{}
	ready := []*item{}
	for _, e := range w.order {
		names := set{}
		if e.Prev != nil {
			names[*e.Prev] = true
		}
		for _, s := range e.Seen {
			names[s.hash] = true
		}
		waiting[e.Hash] = len(names)
		for name := range names {
			needed[name] = append(needed[name], e)
		}
		if len(names) == 0 {
			ready = append(ready, e)
		}
	}
	for len(ready) > 0 {
		i := c.IntN(len(ready))
		e := ready[i]
		ready = slices.Delete(ready, i, i+1)
		order = append(order, e)
		for _, next := range needed[e.Hash] {
			if waiting[next.Hash]--; waiting[next.Hash] == 0 {
				ready = append(ready, next)
			}
		}
	}
	return order
}
