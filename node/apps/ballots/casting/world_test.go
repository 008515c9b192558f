package casting

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// world is a network in which the party "office" has defined a ballot and registered cards, and the
// party "node" serves them.
type world struct {
	tb      testing.TB
	g       *ledger.Genesis
	office  *ledgertest.Network
	store   *store.Store
	ballot  *election.Definition
	server  *Server
	info    peer.AddrInfo
	counts  *naiveCounts
	vouched *vouched
	counted metered
	codes   []election.Code // of the registered cards

	trustees *electiontest.Trustees // of a secret ballot; otherwise nil
	secret   *Key                   // once it is open
}

type worldOptions struct {
	cards  int
	closed bool                // not opened
	secret bool                // the ballot is
	asks   []election.Question // in a secret ballot; nil asks the usual ones
	host   host.Host
	start  func(*world) host.Host // makes it when the store is there
	submit records.Submitter
	doc    *ledger.GenesisDoc // all three cosign
}

func newWorld(tb testing.TB, o worldOptions) *world {
	tb.Helper()
	doc := ledgertest.Cosigned(ledgertest.Doc("office", "node", "observer"))
	if o.doc != nil {
		doc = *o.doc
	}
	w := &world{tb: tb, g: ledgertest.Genesis(tb, doc), vouched: newVouched()}
	w.office = ledgertest.NewNetwork(tb, w.g)
	var err error
	if w.store, _, err = store.Open(tb.Context(), storetest.NewMemory(), w.g, store.Options{Key: ledgertest.Key("node")}); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = w.store.Close() })
	if o.secret {
		w.defineSecret(o.asks)
	} else {
		w.ballot = w.define("office", ledgertest.Origin("office"))
	}
	for range max(o.cards, 1) {
		w.codes = append(w.codes, election.NewCode())
		w.register(w.card(len(w.codes)-1), nil)
	}
	if !o.closed {
		w.open(int64(len(w.codes)))
	}
	if o.start != nil {
		o.host = o.start(w)
	}
	if o.host == nil {
		o.host = listen(tb, "node")
	}
	if o.submit == nil {
		o.submit = intake.SubmitTo(w.store.Submit)
	}
	w.counts = &naiveCounts{w: w}
	w.server = Serve(Options{
		Host: o.host, Genesis: w.g, Counts: w.counts, Vouching: w.vouched, Writer: admission.NewWriter(w.g, o.submit, authority.Author{}), Log: slog.New(slog.DiscardHandler),
		Entry: w.store.Exact,
		Count: w.counted.count,
	})
	tb.Cleanup(w.server.Close)
	w.info = peer.AddrInfo{ID: o.host.ID(), Addrs: o.host.Addrs()}
	return w
}

// listen makes the host of a party on loopback.
func listen(tb testing.TB, party string) host.Host {
	tb.Helper()
	key, err := crypto.UnmarshalEd25519PrivateKey(ledgertest.Key(party))
	if err != nil {
		tb.Fatal(err)
	}
	h, err := libp2p.New(libp2p.Identity(key), libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = h.Close() })
	return h
}

// put adds a record to a party's log, and to the node's store.
func (w *world) put(party, kind string, payload *record.Dict, err error) (*ledger.Entry, record.ContentID) {
	w.tb.Helper()
	if err != nil {
		w.tb.Fatal(err)
	}
	d, err := livecount.Draft(w.tb.Context(), w.g, kind, payload, nil)
	if err != nil {
		w.tb.Fatal(err)
	}
	var seen []string
	if w.trustees != nil {
		seen = slices.DeleteFunc(slices.Clone(parties), func(p string) bool { return p == party })
	}
	e := w.office.PutDraft(party, d, seen...)
	if _, err := w.store.Ingest(w.tb.Context(), e); err != nil {
		w.tb.Fatal(err)
	}
	return e, d.Facts.ContentID
}

func definition(registrar ledger.Origin) *election.Definition {
	option := func(id, label string) election.Option { return election.Option{ID: id, Label: label} }
	return &election.Definition{
		Registrar: registrar, Title: "Board", UUID: "0b1f6f4e-0000-4000-8000-000000000001", Voters: election.ByCard, Overwrite: -1,
		Questions: []election.Question{
			{ID: "chair", Text: "Who chairs?", Options: []election.Option{option("ana", "Ana Núñez"), option("bo", "Bo")}, Min: 1, Max: 1, Seats: 1},
			{ID: "fees", Text: "Which fees?", Options: []election.Option{option("1", "one"), option("2", "two"), option("3", "three")}, Min: 2, Max: 2, Seats: 1},
		},
	}
}

// define lets a party define a ballot that names a registrar.
func (w *world) define(party string, registrar ledger.Origin) *election.Definition {
	w.tb.Helper()
	d := definition(registrar)
	payload, err := d.Payload()
	_, d.ID = w.put(party, election.KindBallot, payload, err)
	return d
}

func (w *world) registration(card election.CardKey) *election.Registration {
	return &election.Registration{
		Ballot: w.ballot.ID, BUUID: w.ballot.UUID, VoterID: "voter-" + card.String()[:8], ElectronicID: "id-" + card.String()[:8],
		Weight: 1, Commit: "none", Card: card,
	}
}

// register registers a card, in place of an earlier registration if one is given.
func (w *world) register(card election.CardKey, replaces *record.ContentID) record.ContentID {
	w.tb.Helper()
	r := w.registration(card)
	r.Replaces = replaces
	payload, err := r.Payload()
	_, id := w.put("office", election.KindVote, payload, err)
	return id
}

func (w *world) open(registered int64) {
	w.tb.Helper()
	open := election.Open{Registered: registered, Weight: registered}
	if w.trustees == nil {
		payload, err := open.Payload(w.ballot.ID)
		w.put("office", election.KindBallot, payload, err)
		return
	}
	secret := &Key{Election: w.trustees.Election}
	key := w.trustees.MakeKey(func(trustee int, says ceremony.Statement) record.ContentID {
		e, id := w.put(parties[trustee-1], election.KindBallot, says.Payload(w.ballot.ID), nil)
		if _, ok := says.(ceremony.Ready); ok {
			secret.Ready = append(secret.Ready, e)
		}
		return id
	})
	payload, err := key.Payload(w.ballot.ID, open)
	w.put("office", election.KindBallot, payload, err)
	w.secret = secret
}

// parties are those whose logs a test writes. They are the trustees of a secret ballot.
var parties = []string{"office", "observer"}

// defineSecret lets the office define a secret ballot.
func (w *world) defineSecret(asks []election.Question) {
	w.tb.Helper()
	d := definition(ledgertest.Origin("office"))
	if asks != nil {
		d.Questions = asks
	}
	d.Overwrite, d.Sealed = 10, &election.Sealed{Threshold: 2}
	for _, p := range parties {
		d.Sealed.Trustees = append(d.Sealed.Trustees, ledgertest.Origin(p))
	}
	payload, err := d.Payload()
	_, d.ID = w.put("office", election.KindBallot, payload, err)
	w.ballot, w.trustees = d, electiontest.NewTrustees(w.tb, d, w.g.Network())
}

func (w *world) key(n int) ed25519.PrivateKey { return w.codes[n].CardKey(w.g.Network(), w.ballot.ID) }

func (w *world) card(n int) election.CardKey { return election.CardKeyOf(w.key(n)) }

// dial connects a voter's program to the node.
func (w *world) dial() *Client {
	w.tb.Helper()
	c, err := Dial(w.tb.Context(), w.info)
	if err != nil {
		w.tb.Fatal(err)
	}
	w.tb.Cleanup(func() { _ = c.Close() })
	return c
}

// paper asks for a card.
func (w *world) paper(c *Client, card int) *Paper {
	w.tb.Helper()
	p, err := c.Card(w.tb.Context(), w.g.Network(), w.ballot.ID, w.card(card))
	if err != nil {
		w.tb.Fatal(err)
	}
	return p
}

// next makes what a card says next, signed.
func (w *world) next(p *Paper, card int, action election.Action, choices election.Choices, at time.Time) *election.Statement {
	w.tb.Helper()
	s, _, err := p.Next(w.key(card), action, choices, "", at)
	if err == nil {
		err = s.Sign(w.key(card))
	}
	if err != nil {
		w.tb.Fatal(err)
	}
	return s
}

// now is the time at which voters vote in tests.
var now = time.Unix(1_795_000_000, 0)

// naiveCounts finds what is held by reading all of it, each time.
type naiveCounts struct {
	w       *world
	mu      sync.Mutex
	ended   RefusalReason
	failure error
	hidden  bool // the statements are
	late    bool // likewise, as in a count that has not come to them
	// found is what was found of each card; nil looks each time.
	found  map[election.CardKey]*Held
	proven int // how often proofs were checked
}

func (c *naiveCounts) ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool {
	c.set(func() { c.proven++ })
	return in.CheckVote(sealed.Point(card), s.Sealed) == nil
}

// Safety accepts every vote, so that only the cosigners decide whether it is safe.
func (c *naiveCounts) Safety(ctx context.Context, _ record.ContentID, at election.Place) (livetally.Safety, error) {
	standings, err := c.w.vouched.Standings(ctx, []records.Place{records.Place(at)})
	var status livecount.EntryStatus
	status.Confirmed = standings[0].State == records.Confirmed
	return livetally.Safety{Vote: status, Registration: status, Open: status}, err
}

func (c *naiveCounts) set(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

func (c *naiveCounts) Held(ctx context.Context, ballot record.ContentID, card *election.CardKey) (*Held, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil {
		return nil, c.failure
	}
	if c.found != nil && card != nil {
		if h := c.found[*card]; h != nil {
			return h, nil
		}
	}
	h := &Held{Ended: c.ended, Key: c.w.secret}
	var registrar ledger.Origin
	for e, err := range c.w.store.Chain(ctx) {
		if err != nil {
			return nil, err
		}
		ev, err := eventOf(e)
		if err != nil {
			continue
		}
		byRegistrar := h.Definition != nil && e.Header.Origin == registrar && ev.Ballot == ballot
		switch {
		case ev.Definition != nil && ev.Definition.ID == ballot && ev.Definition.Registrar == e.Header.Origin:
			h.Definition, registrar = e, e.Header.Origin
		case byRegistrar && ev.Open != nil && h.Open == nil:
			h.Open = e
		case byRegistrar && ev.Registration != nil && card != nil && ev.Registration.Card == *card:
			h.Registration = e
		case ev.Statement != nil && card != nil && ev.Ballot == ballot && !c.hidden && !c.late:
			ev.Statement.Network = c.w.g.Network()
			if ev.Statement.Check(*card) {
				at := records.PlaceOf(e)
				h.Statements = append(h.Statements, Known{Statement: *ev.Statement, Place: &at})
			}
		}
	}
	slices.SortFunc(h.Statements, func(a, b Known) int { return cmp.Compare(b.Statement.N, a.Statement.N) })
	h.Statements = h.Statements[:min(len(h.Statements), MaxStatements)]
	if h.Definition == nil {
		return nil, nil
	}
	if c.found != nil && card != nil {
		c.found[*card] = h
	}
	return h, nil
}

// vouched says that all entries are in one state.
type vouched struct {
	mu      sync.Mutex
	state   records.State
	changed chan struct{}
	failure error
}

func newVouched() *vouched { return &vouched{state: records.Recorded, changed: make(chan struct{})} }

func (v *vouched) set(s records.State) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.state = s
	close(v.changed)
	v.changed = make(chan struct{})
}

func (v *vouched) Standings(_ context.Context, places []records.Place) ([]records.Standing, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Repeat([]records.Standing{{State: v.state, Quorum: 2, Cosigners: 3}}, len(places)), v.failure
}

func (v *vouched) Wait(ctx context.Context, _ records.Place, want records.State) (records.Standing, error) {
	for {
		v.mu.Lock()
		state, changed := v.state, v.changed
		v.mu.Unlock()
		if state.AtLeast(want) {
			return records.Standing{State: state}, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return records.Standing{State: state}, ctx.Err()
		}
	}
}

// metered notes what the server counts.
type metered struct {
	mu      sync.Mutex
	refused map[RefusalReason]int
	stored  map[bool]int
}

func (c *metered) count(refused RefusalReason, stored bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refused == nil {
		c.refused, c.stored = map[RefusalReason]int{}, map[bool]int{}
	}
	if refused != "" {
		c.refused[refused]++
		return
	}
	c.stored[stored]++
}
