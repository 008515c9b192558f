package election

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// large is a ballot of many voters with cards, in a network of four cosigners, one of whom is the
// registrar. The entries are made up: they have no bytes, and the signatures of cards are taken to
// be checked.
type large struct {
	rules   ledger.Rules
	entries []count.Entry
	events  []Event
	ballot  record.ContentID
	heads   map[int]ledger.Citation
	cosigns []ledger.Origin
}

func numbered(n, of int) (id [32]byte) {
	binary.BigEndian.PutUint64(id[:], uint64(n)+1)
	id[31] = byte(of)
	// the first bytes of real hashes are random
	x := uint64(n)*0x9e3779b97f4a7c15 + uint64(of)
	binary.BigEndian.PutUint64(id[8:], x)
	binary.BigEndian.PutUint64(id[:8], x*0xbf58476d1ce4e5b9)
	return id
}

// newDefined returns a ballot without voters.
func newDefined(tb testing.TB, r *rand.Rand) *large {
	tb.Helper()
	l := &large{heads: map[int]ledger.Citation{}}
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave"))
	l.cosigns, l.rules = doc.Members, ledgertest.Genesis(tb, doc).Rules
	l.ballot = numbered(0, 2)
	def := &Definition{ID: l.ballot, Registrar: l.cosigns[0], Title: "t", UUID: "B", Voters: ByCard, Overwrite: -1,
		Questions: []Question{{ID: "q", Options: []Option{{ID: "a", Label: "Ann"}, {ID: "b", Label: "Bob"}, {ID: "c", Label: "Cid"}}, Max: 1, Seats: 1}}}
	l.write(r, 0, Event{Kind: KindBallot, Action: ActionDefine, Content: l.ballot, Definition: def})
	return l
}

func (l *large) register(r *rand.Rand, i int, voterID, electronicID string) {
	reg := &Registration{ID: numbered(i, 3), Ballot: l.ballot, BUUID: "B", VoterID: voterID, ElectronicID: electronicID, Weight: 1, Card: CardKey(numbered(i, 4))}
	l.write(r, 0, Event{Kind: KindVote, Action: ActionRegister, Content: reg.ID, Ballot: l.ballot, NamesBallot: true, BUUID: "B", Registration: reg})
}

func newLarge(tb testing.TB, events int) *large {
	tb.Helper()
	r := rand.New(rand.NewPCG(1, 2))
	l := newDefined(tb, r)
	voters := events * 9 / 20
	for i := range voters {
		l.register(r, i, fmt.Sprint("voter", i), fmt.Sprint("e", i))
	}
	l.write(r, 0, Event{Kind: KindBallot, Action: ActionOpen, Content: numbered(1, 2), Ballot: l.ballot, NamesBallot: true, Open: &Open{int64(voters), int64(voters)}})
	for who := range 4 { // all have seen the opening
		l.write(r, who, Event{Kind: ledger.KindWitness})
	}
	choices := []Choices{{"q": {"a"}}, {"q": {"b"}}, {"q": {"c"}}, {}}
	for i := len(l.entries); i < events; i++ {
		v := r.IntN(voters)
		s := &Statement{Ballot: l.ballot, Reg: numbered(v, 3), Action: ActionCast, Choices: choices[r.IntN(4)], N: uint64(i)}
		l.write(r, r.IntN(4), Event{Kind: KindVote, Action: ActionCast, Content: numbered(i, 5), Ballot: l.ballot, NamesBallot: true, BUUID: "B", Statement: s,
			Labels: Labels{VoterID: fmt.Sprint("voter", v), ElectronicID: fmt.Sprint("e", v)}})
	}
	return l
}

// end closes the ballot.
func (l *large) end() {
	r := rand.New(rand.NewPCG(3, 4))
	l.write(r, 0, Event{Kind: KindBallot, Action: ActionClosing, Content: numbered(2, 2), Ballot: l.ballot, NamesBallot: true})
	closing := l.entries[len(l.entries)-1].Hash
	for who := range 4 {
		l.writeAll(who, Event{Kind: KindBallot, Action: ActionView, Content: numbered(3+who, 2), Closings: []ledger.Hash{closing}})
	}
	l.writeAll(0, Event{Kind: KindBallot, Action: ActionClose, Content: numbered(9, 2), Ballot: l.ballot, NamesBallot: true})
}

func (l *large) write(r *rand.Rand, who int, e Event) {
	var seen []ledger.Citation
	for other := range 4 {
		if head, ok := l.heads[other]; ok && other != who && (r.IntN(3) == 0 || e.Kind == ledger.KindWitness) {
			seen = append(seen, head)
		}
	}
	l.put(who, e, seen)
}

func (l *large) writeAll(who int, e Event) {
	var seen []ledger.Citation
	for other := range 4 {
		if head, ok := l.heads[other]; ok && other != who {
			seen = append(seen, head)
		}
	}
	l.put(who, e, seen)
}

func (l *large) put(who int, e Event, seen []ledger.Citation) {
	c := count.Entry{Citation: ledger.Citation{Origin: l.cosigns[who], Hash: numbered(len(l.entries), 6)}, Seen: seen, Valid: true, Event: true}
	if head, ok := l.heads[who]; ok {
		c.Seq, c.Prev = head.Seq+1, head.Hash
	}
	l.heads[who] = c.Citation
	e.Sign(true)
	l.entries, l.events = append(l.entries, c), append(l.events, e)
}

// graph returns a graph of the entries, and their events.
func (l *large) graph(tb testing.TB) (*count.Graph, *Events, count.ID) {
	tb.Helper()
	g := count.NewGraph()
	ev := NewEvents(g, ledger.Hash{})
	var last count.ID
	for i := range l.entries {
		id, err := g.Add(&l.entries[i])
		if err != nil {
			tb.Fatal(err)
		}
		ev.Add(id, l.entries[i].Hash, &l.events[i])
		last = id
	}
	return g, ev, last
}

func entriesWanted(tb testing.TB) int {
	if n, err := strconv.Atoi(os.Getenv("PYVNODE_ENTRIES")); err == nil {
		return n
	}
	return 100_000
}

// BenchmarkCount counts a closed ballot from scratch. PYVNODE_ENTRIES is of how many events.
func BenchmarkCount(b *testing.B) {
	l := newLarge(b, entriesWanted(b))
	l.end()
	for b.Loop() {
		runtime.GC()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		begin := time.Now()
		g, ev, last := l.graph(b)
		adding := time.Since(begin)
		runtime.GC()
		runtime.ReadMemStats(&after)
		kept := float64(after.HeapAlloc) - float64(before.HeapAlloc)
		begin = time.Now()
		r, err := CountAt(g, &l.rules, ev, l.ballot, last, nil)
		if err != nil {
			b.Fatal(err)
		}
		counting := time.Since(begin)
		if r.Close == nil || r.Questions[0].All.Valid.Number == 0 {
			b.Fatalf("%+v", r.Phase)
		}
		runtime.ReadMemStats(&before)
		n := float64(len(l.entries))
		b.ReportMetric(float64(adding.Nanoseconds())/n, "add-ns/event")
		b.ReportMetric(float64(counting.Nanoseconds())/n, "count-ns/event")
		b.ReportMetric(kept/n, "kept-B/event")
		b.ReportMetric((float64(before.HeapAlloc)-float64(after.HeapAlloc))/n, "counting-B/event")
		b.ReportMetric(0, "ns/op")
		runtime.KeepAlive(r)
	}
}

// BenchmarkArriving feeds a live count of a ballot that is open with one entry after another, and
// asks for the sums after each hundred. PYVNODE_ENTRIES is how many events it has before.
func BenchmarkArriving(b *testing.B) {
	before := entriesWanted(b)
	const arriving = 20_000
	l := newLarge(b, before+arriving)
	for b.Loop() {
		g := count.NewGraph()
		ev := NewEvents(g, ledger.Hash{})
		live := NewLive(g, &l.rules, ev, l.ballot)
		add := func(i int) {
			id, err := g.Add(&l.entries[i])
			if err != nil {
				b.Fatal(err)
			}
			ev.Add(id, l.entries[i].Hash, &l.events[i])
			live.Add(id)
		}
		for i := range before {
			add(i)
		}
		begin := time.Now()
		if _, err := live.Brief(); err != nil {
			b.Fatal(err)
		}
		scratch := time.Since(begin)
		var counting time.Duration
		for i := before; i < before+arriving; i++ {
			id, err := g.Add(&l.entries[i])
			if err != nil {
				b.Fatal(err)
			}
			ev.Add(id, l.entries[i].Hash, &l.events[i])
			begin := time.Now()
			live.Add(id)
			if i%100 == 0 {
				if _, err := live.Brief(); err != nil {
					b.Fatal(err)
				}
			}
			counting += time.Since(begin)
		}
		if live.tally == nil {
			b.Fatal("all is counted anew")
		}
		b.ReportMetric(float64(scratch.Nanoseconds())/float64(before), "scratch-ns/event")
		b.ReportMetric(float64(counting.Nanoseconds())/arriving, "arriving-ns/event")
		b.ReportMetric(0, "ns/op")
	}
}

// BenchmarkDecode decodes a carrier from the bytes of its record, and checks its signature.
func BenchmarkDecode(b *testing.B) {
	code := NewCode()
	def := &Definition{ID: numbered(0, 2), UUID: "0f4dd9f2-26c6-4c4b-8d8e-7a6b3f5a9f10", Questions: []Question{{ID: "q", Options: []Option{{ID: "a", Label: "Ann"}}, Max: 1, Seats: 1}}}
	key := code.CardKey(ledger.Hash{}, def.ID)
	reg := &Registration{ID: numbered(0, 3), VoterID: "2b0a6a4e-5a43-4d6a-9a55-6d1d1c8f3b11", ElectronicID: "91b5c3c0-54d3-4f0c-a3a5-0a6e6b1f7c12", Card: CardKeyOf(key)}
	s := &Statement{Ballot: def.ID, Reg: reg.ID, Action: ActionCast, Choices: Choices{"q": {"a"}}, N: 1}
	if err := s.Sign(key); err != nil {
		b.Fatal(err)
	}
	payload, err := s.Payload(def, reg)
	if err != nil {
		b.Fatal(err)
	}
	packed := ledgertest.Fresh(b, payload)
	b.Run("record", func(b *testing.B) {
		for b.Loop() {
			r, err := record.Parse(packed)
			if err != nil {
				b.Fatal(err)
			}
			if e := Decode(KindVote, r); e.Statement == nil {
				b.Fatal(e.Malformed)
			}
		}
	})
	b.Run("packed", func(b *testing.B) {
		var d Decoder
		b.ReportAllocs()
		for b.Loop() {
			if e, err := d.Decode(KindVote, packed, true); err != nil || e.Statement == nil {
				b.Fatal(err, e.Malformed)
			}
		}
	})
	b.Run("signature", func(b *testing.B) {
		for b.Loop() {
			if !s.Check(reg.Card) {
				b.Fatal("refused")
			}
		}
	})
	b.Run("batch", func(b *testing.B) {
		const size = 256
		for b.Loop() {
			checks := make([]SignatureCheck, size)
			for i := range checks {
				checks[i] = SignatureCheck{event: new(Event), statement: s, card: reg.Card}
			}
			CheckSignatures(checks)
			if checks[0].event.signature != signatureValid {
				b.Fatal("refused")
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/signature")
	})
}
