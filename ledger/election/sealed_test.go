package election_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// secret is a sealed ballot in a ledger of three cosigners, of whom two make a quorum and any two can open
// the count, and a member, who is the registrar.
type secret struct {
	testing.TB
	net *ledgertest.Network
	*electiontest.Trustees
	graph *count.Graph
	ev    *election.Events
	held  count.Set
	live  *election.Live
	d     *election.Definition
	regs  map[string]*election.Registration
	names map[string]ledger.Hash // of votes
	key   *election.OpenKey
}

var secretParties = []string{"anna", "bert", "cora", "registrar"}

func newSecret(t testing.TB, change func(*election.Definition)) *secret {
	t.Helper()
	doc := ledgertest.Doc(secretParties...)
	for _, c := range secretParties[:3] {
		doc.Cosigners = append(doc.Cosigners, ledgertest.Origin(c))
	}
	doc.Quorum = 2
	g := ledgertest.Genesis(t, doc)
	s := &secret{TB: t, net: ledgertest.NewNetwork(t, g), graph: count.NewGraph(), regs: map[string]*election.Registration{}, names: map[string]ledger.Hash{}}
	s.ev = election.NewEvents(s.graph, g.Network())
	s.d = secretDefinition()
	if change != nil {
		change(s.d)
	}
	payload, err := s.d.Payload()
	s.d.ID = s.say("registrar", election.KindBallot, payload, err)
	s.live = election.NewLive(s.graph, &g.Rules, s.ev, s.d.ID)
	for id := range s.held.All() {
		s.live.Add(id)
	}
	if s.d.Sealed != nil {
		s.Trustees = electiontest.NewTrustees(t, s.d, g.Network())
	}
	return s
}

func secretDefinition() *election.Definition {
	d := &election.Definition{Registrar: ledgertest.Origin("registrar"), Title: "Board", UUID: "u", Voters: election.ByCard, Overwrite: 1,
		Questions: []election.Question{{ID: "q", Text: "Who?", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "Ana"}, {ID: "b", Label: "Ben"}}}},
		Sealed:    &election.Sealed{Threshold: 2}}
	for _, c := range secretParties[:3] {
		d.Sealed.Trustees = append(d.Sealed.Trustees, ledgertest.Origin(c))
	}
	return d
}

func (s *secret) must(err error) {
	if err != nil {
		s.Helper()
		s.Fatal(err)
	}
}

// say lets a party write a record, having seen all that there is.
func (s *secret) say(who, kind string, payload *record.Dict, err error) record.ContentID {
	s.Helper()
	s.must(err)
	d := recounttest.Draft(s, s.net.Genesis, kind, payload, len(s.net.Entries))
	s.add(s.net.PutDraft(who, d, others(who)...))
	return d.Facts.ContentID
}

func others(who string) []string {
	return slices.DeleteFunc(slices.Clone(secretParties), func(p string) bool { return p == who })
}

func (s *secret) add(e *ledger.Entry) {
	s.Helper()
	entry := count.EntryOf(e, true)
	id, err := s.graph.Add(&entry)
	s.must(err)
	r, err := record.Parse(e.Record)
	s.must(err)
	event := election.Decode(e.Header.Kind, r)
	s.ev.Add(id, e.Hash, &event)
	s.held.Add(id)
	if s.live != nil {
		s.live.Add(id)
	}
}

// vouch lets everybody say what they have seen.
func (s *secret) vouch() {
	s.Helper()
	for range 2 {
		for _, p := range secretParties {
			s.add(s.net.Put(p, others(p)...))
		}
	}
}

func (s *secret) trustee(number int, says ceremony.Statement) record.ContentID {
	s.Helper()
	return s.say(secretParties[number-1], election.KindBallot, says.Payload(s.d.ID), nil)
}

// makeKey has the trustees make the key.
func (s *secret) makeKey() {
	s.Helper()
	s.key = s.MakeKey(s.trustee)
}

func (s *secret) register(voter string, change func(*election.Registration)) {
	s.Helper()
	r := &election.Registration{Ballot: s.d.ID, BUUID: "u", VoterID: voter, ElectronicID: "e" + voter, Weight: 1, Commit: "x", Card: election.CardKeyOf(cardKey(voter))}
	if change != nil {
		change(r)
	}
	payload, err := r.Payload()
	r.ID = s.say("registrar", election.KindVote, payload, err)
	s.regs[voter] = r
}

func (s *secret) open(key *election.OpenKey, voters, weight int64) {
	s.Helper()
	payload, err := key.Payload(s.d.ID, election.Open{Registered: voters, Weight: weight})
	s.say("registrar", election.KindBallot, payload, err)
}

// vote casts a vote for some of the options of the only question.
func (s *secret) vote(name, voter string, n uint64, change func([]byte), chosen ...int) {
	s.Helper()
	choices := election.Choices{}
	for _, c := range chosen {
		choices["q"] = append(choices["q"], s.d.Questions[0].Options[c].ID)
	}
	plain, err := s.d.Plain(choices)
	s.must(err)
	vote, _, err := s.Election.Encrypt(cardKey(voter), n, plain, ledgertest.NewRand(uint64(len(s.net.Entries))))
	s.must(err)
	if change != nil {
		change(vote)
	}
	s.cast(name, voter, &election.Statement{Action: election.ActionCast, Sealed: vote, N: n})
}

func (s *secret) cast(name, voter string, st *election.Statement) {
	s.Helper()
	st.Network, st.Ballot, st.Reg = s.net.Genesis.Network(), s.d.ID, s.regs[voter].ID
	st.Sig = election.Signature(ed25519.Sign(cardKey(voter), st.Bytes()))
	payload, err := st.Payload(s.d, s.regs[voter])
	s.say("bert", election.KindVote, payload, err)
	s.names[name] = st.ID()
}

// end closes the ballot.
func (s *secret) end() {
	s.Helper()
	s.vouch()
	payload, err := election.OfficerPayload(election.ActionClosing, s.d.ID)
	s.say("registrar", election.KindBallot, payload, err)
	closing := s.net.Entries[len(s.net.Entries)-1].Hash
	s.vouch()
	for _, c := range secretParties[:3] {
		payload, err := election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})
		s.say(c, election.KindBallot, payload, err)
	}
	payload, err = election.OfficerPayload(election.ActionClose, s.d.ID)
	s.say("registrar", election.KindBallot, payload, err)
	s.vouch()
}

func (s *secret) count() *election.Result {
	s.Helper()
	r, err := election.Count(s.graph, &s.net.Genesis.Rules, s.ev, s.d.ID, &s.held, nil)
	s.must(err)
	return r
}

// reasons returns the verdicts of votes and of the newest entry, by name.
func (s *secret) reason(r *election.Result, of ledger.Hash) string {
	i := slices.IndexFunc(r.Verdicts, func(v count.Verdict) bool { return v.Event == of })
	if i < 0 {
		return "none"
	}
	return string(r.Verdicts[i].Reason)
}

// latest returns the verdict of the newest entry, once everybody has vouched for it.
func (s *secret) latest() string {
	s.Helper()
	e := s.newest()
	s.vouch()
	r, err := s.live.Result()
	s.must(err)
	return s.reason(r, e)
}

func (s *secret) newest() ledger.Hash { return s.net.Entries[len(s.net.Entries)-1].Hash }

func (s *secret) wantVotes(r *election.Result, want map[string]string) {
	s.Helper()
	for name, reason := range want {
		if got := s.reason(r, s.names[name]); got != reason {
			s.Errorf("the vote %q is %s, want %s", name, got, reason)
		}
	}
}

func flip(vote []byte) { vote[len(vote)/2] ^= 1 }

// TestSealedBallot tells the story of a sealed ballot, from its definition to its archive.
func TestSealedBallot(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	s.makeKey()
	voters := []string{"v1", "v2", "v3", "v4", "v5", "v6"}
	for _, v := range voters {
		s.register(v, nil)
	}
	s.open(s.key, 6, 6)
	s.vote("for Ana", "v1", 1, nil, 0)
	s.vote("replaced", "v2", 1, nil, 0)
	s.vote("for Ben", "v2", 2, nil, 1)
	s.vote("too many", "v2", 3, nil, 0)
	s.vote("blank", "v3", 1, nil)
	s.vote("bad", "v4", 1, flip, 0)
	s.vote("again", "v4", 2, nil, 0)
	s.vote("one", "v5", 1, nil, 0)
	s.vote("other", "v5", 1, nil, 0)
	s.vouch()

	now, err := s.live.Result()
	s.must(err)
	s.wantVotes(now, map[string]string{"for Ana": "counted", "replaced": "superseded", "for Ben": "counted", "too many": "overwrite-limit", "blank": "counted",
		"bad": "bad-proof", "again": "counted", "one": "equivocation", "other": "equivocation"})
	turnout := election.Totals{Registered: election.Amount{Number: 6, Weight: 6}, Sealed: election.Amount{Number: 4, Weight: 4}, NotVoted: election.Amount{Number: 2, Weight: 2}}
	same := func(got election.Totals, want election.Totals, options ...int64) {
		t.Helper()
		for i, o := range got.Options {
			if (len(options) > 0 && o != (election.Amount{Number: options[i], Weight: options[i]})) || (len(options) == 0 && o != (election.Amount{})) {
				t.Errorf("option %d has %+v, want %v", i, o, options)
			}
		}
		if got.Options = nil; fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("the totals are %+v, want %+v", got, want)
		}
	}
	same(now.Questions[0].All, turnout)

	s.end()
	r := s.count()
	if r.Phase != election.PhaseClosed || r.Sealed.Opened() {
		t.Fatalf("the ballot is %s, and the count open: %v", r.Phase, r.Sealed.Opened())
	}
	same(r.Questions[0].All, turnout)
	d, err := r.Document(s.net.Genesis.Network())
	s.must(err)
	if q := d.Questions[0]; len(q.Elected)+len(q.Tied) > 0 || q.Margin != nil || d.Sealed.Opened != 0 || d.Rules != 2 {
		t.Errorf("before the count is open the document says %+v, %+v", q.Outcome, d.Sealed)
	}

	sum, err := r.Sealed.Sum()
	s.must(err)
	s.trustee(1, ceremony.NamedSum{Sum: sum.Hash()})
	s.trustee(3, ceremony.NamedSum{Sum: sum.Hash()})
	wrong := s.Share(1, 1, sum)
	flip(wrong.Share.Share)
	s.trustee(1, wrong)
	s.trustee(3, s.Share(3, 1, sum))
	if r = s.count(); r.Sealed.Opened() || r.Sealed.Opening.Stage != ceremony.AwaitsShares || !slices.Equal(r.Sealed.Opening.Waits, []int{1}) {
		t.Fatalf("with one valid share the opening is %+v", r.Sealed.Opening)
	}
	s.say("registrar", election.KindBallot, s.Share(2, 1, sum).Payload(s.d.ID), nil) // in any log
	settled := s.newest()
	s.vouch()
	r = s.count()
	if !r.Sealed.Opened() || r.Sealed.Settled == nil {
		t.Fatalf("with two valid shares the opening is %+v", r.Sealed.Opening)
	}
	one := func(n int64) election.Amount { return election.Amount{Number: n, Weight: n} }
	same(r.Questions[0].All, election.Totals{Registered: one(6), Valid: one(3), Blank: one(1), NotVoted: one(2)}, 2, 1)
	before, err := r.Document(s.net.Genesis.Network())
	s.must(err)
	if q := before.Questions[0]; !slices.Equal(q.Elected, []string{"a"}) || before.Sealed.Opened != 1 || *before.Sealed.Sum != sum.Hash() {
		t.Errorf("once the count is open the document says %+v, %+v", q.Outcome, before.Sealed)
	}
	raw, err := before.Bytes()
	s.must(err)
	if _, err := election.ParseDocument(raw); err != nil {
		t.Error(err)
	}
	archive := func(r *election.Result) []byte {
		t.Helper()
		a, err := r.Archive()
		s.must(err)
		s.must(a.Verify(ledgertest.InTurn))
		var b bytes.Buffer
		s.must(a.Write(&b))
		return b.Bytes()
	}
	first := archive(r)

	// The share of a trustee with a lower number changes nothing, in any count.
	s.trustee(1, s.Share(1, 2, sum))
	s.vouch()
	remembered, err := r.Open(s.graph, &s.net.Genesis.Rules, s.ev, &s.held)
	s.must(err)
	at, ok := s.graph.Find(s.net.Entries[len(s.net.Entries)-1].Header.Origin, s.net.Entries[len(s.net.Entries)-1].Header.Seq, s.newest())
	if !ok {
		t.Fatal("the newest entry is not there")
	}
	past, err := election.CountAt(s.graph, &s.net.Genesis.Rules, s.ev, s.d.ID, at, nil)
	s.must(err)
	for what, later := range map[string]*election.Result{"counted": s.count(), "remembered": remembered, "of a past": past} {
		after, err := later.Document(s.net.Genesis.Network())
		s.must(err)
		if again, err := after.Bytes(); err != nil || !bytes.Equal(again, raw) {
			t.Errorf("%s: the document changed, %v", what, err)
		}
		if !bytes.Equal(archive(later), first) {
			t.Errorf("%s: the archive changed after the entry %s settled it", what, settled)
		}
	}
}

// noFrozen is an [election.Frozen] without evidence.
func noFrozen(ledger.Origin) (from uint64, frozen bool) { return 0, false }

// TestOpeningNamesTheKey: a sealed ballot opens with the key that all trustees confirmed, as far as the
// opening has seen it, and keeps it whatever becomes of their logs.
func TestOpeningNamesTheKey(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	early := s.net.Log("anna") // before it says anything
	s.register("v1", nil)
	state, err := s.live.Key(noFrozen)
	if s.must(err); state.Stage != ceremony.AwaitsOffers || len(state.Waits) != 3 {
		t.Errorf("the key is at %+v", state)
	}
	s.makeKey()
	if state, err = s.live.Key(noFrozen); err != nil || state.Stage != ceremony.Made || !slices.Equal(state.ReadyIDs, s.key.Ready) {
		t.Errorf("the key is at %+v, %v", state, err)
	}
	swapped := []record.ContentID{s.key.Ready[1], s.key.Ready[0], s.key.Ready[2]}
	for what, key := range map[string]*election.OpenKey{
		"no key":           {},
		"too few trustees": {Ready: s.key.Ready[:2], Election: s.Election.Hash()},
		"another order":    {Ready: swapped, Election: s.Election.Hash()},
		"another election": {Ready: s.key.Ready, Election: ledger.Hash{1}},
		"unknown records":  {Ready: []record.ContentID{{1}, {2}, {3}}, Election: s.Election.Hash()},
	} {
		s.open(key, 1, 1)
		if got := s.latest(); got != "key-mismatch" {
			t.Errorf("an opening with %s is %s", what, got)
		}
	}
	checker := ledger.Checker{Genesis: s.net.Genesis}
	draft := func(kind string, payload *record.Dict, err error) *ledger.Draft {
		t.Helper()
		s.must(err)
		d, err := checker.Draft(kind, ledgertest.Fresh(t, payload))
		s.must(err)
		return d
	}
	s.open(s.key, 1, 1)
	if got := s.latest(); got != "open" {
		t.Fatalf("the right opening is %s", got)
	}

	// An old fork shows up, in which a trustee offered something else.
	fork, err := early.Sign(s.net.Genesis, ledgertest.Key("anna"), draft(election.KindBallot, s.Offer(1, 9).Payload(s.d.ID), nil), nil, 0, nil)
	s.must(err)
	s.add(fork)
	s.trustee(2, s.Offer(2, 9))
	if got := s.latest(); got != "key-mismatch" {
		t.Errorf("an offer after the opening is %s", got)
	}
	s.vote("v", "v1", 1, nil, 0)
	s.vouch()
	s.wantVotes(s.result(), map[string]string{"v": "counted"})

	// Who complained cannot be ready after all.
	broken := newSecret(t, nil)
	broken.key = broken.MakeKey(func(trustee int, says ceremony.Statement) record.ContentID {
		if ready, is := says.(ceremony.Ready); is && trustee == 2 {
			broken.trustee(2, ceremony.Complaint{Deals: ready.Deals, Complaint: sealed.Complaint{Dealer: 1}})
		}
		return broken.trustee(trustee, says)
	})
	if state, err = broken.live.Key(noFrozen); err != nil || state.Stage != ceremony.Failed || !slices.Equal(state.Guilty, []int{2}) {
		t.Errorf("after a complaint the key is at %+v, %v", state, err)
	}
	broken.open(broken.key, 0, 0)
	if got := broken.latest(); got != "key-mismatch" {
		t.Errorf("an opening after a complaint is %s", got)
	}

	// And one that has not seen the key opens nothing, though the records are there.
	late := newSecret(t, nil)
	late.makeKey()
	payload, err := late.key.Payload(late.d.ID, election.Open{})
	late.add(late.net.PutDraft("registrar", draft(election.KindBallot, payload, err), "anna", "bert"))
	if got := late.latest(); got != "key-mismatch" {
		t.Errorf("an opening that has not seen the key is %s", got)
	}
}

func (s *secret) result() *election.Result {
	s.Helper()
	r, err := s.live.Result()
	s.must(err)
	return r
}

// TestSealedRegistrations: what would make the check of a sealed ballot by others impossible is refused.
func TestSealedRegistrations(t *testing.T) {
	t.Parallel()
	for _, weights := range []bool{false, true} {
		s := newSecret(t, func(d *election.Definition) { d.Weights = weights })
		want := func(reason, voter string, change func(*election.Registration)) {
			t.Helper()
			s.register(voter, change)
			if got := s.latest(); got != reason {
				t.Errorf("weights %v: %s is %s, want %s", weights, voter, got, reason)
			}
		}
		want("registered", "v1", nil)
		first := s.regs["v1"].ID
		theirs := func(r *election.Registration) { r.Card = election.CardKeyOf(cardKey("v1")) }
		want("duplicate-registration", "with another's card", theirs)
		want("registered", "v1", func(r *election.Registration) { r.Replaces = &first })
		want("malformed", "outside the group", func(r *election.Registration) {
			raw, err := hex.DecodeString("003789297ce02defa2f4bc7635d1d7ce99b96d76eb91d31f905101674ddab720")
			s.must(err)
			r.Card = election.CardKey(raw)
		})
		heavy := func(r *election.Registration) { r.Weight = election.MaxWeight }
		if !weights {
			want("malformed", "heavy", heavy)
			continue
		}
		for i := range 999 {
			s.register(fmt.Sprint("heavy", i), heavy)
		}
		want("registered", "the rest", func(r *election.Registration) { r.Weight = election.MaxWeight - 1 })
		want("malformed", "one more", nil)
	}
}

// TestSealedByWeight: the sum of a ballot that counts by weight shows weights, and no numbers.
func TestSealedByWeight(t *testing.T) {
	t.Parallel()
	s := newSecret(t, func(d *election.Definition) { d.Weights = true })
	s.makeKey()
	for i, v := range []string{"v1", "v2", "v3", "v4"} {
		s.register(v, func(r *election.Registration) { r.Weight = int64(10 * (i + 1)) })
	}
	s.open(s.key, 4, 100)
	s.vote("a", "v1", 1, nil, 0)
	s.vote("b", "v2", 1, nil, 1)
	s.vote("blank", "v3", 1, nil)
	s.end()
	sum, err := s.count().Sealed.Sum()
	s.must(err)
	s.trustee(1, s.Share(1, 1, sum))
	s.trustee(2, s.Share(2, 1, sum))
	r := s.count()
	all := r.Questions[0].All
	if all.Valid != (election.Amount{Weight: 30}) || all.Blank != (election.Amount{Weight: 30}) || all.Sealed != (election.Amount{Number: 3}) ||
		all.Options[0] != (election.Amount{Weight: 10}) || all.Options[1] != (election.Amount{Weight: 20}) || !all.Balanced() {
		t.Errorf("the totals are %+v", all)
	}
	a, err := r.Archive()
	s.must(err)
	s.must(a.Verify(ledgertest.InTurn))
	d, err := r.Document(s.net.Genesis.Network())
	s.must(err)
	if !slices.Equal(d.Questions[0].Elected, []string{"b"}) || *d.Questions[0].Margin != 10 {
		t.Errorf("the outcome is %+v", d.Questions[0].Outcome)
	}
}

// TestTwoCloses: if the registrar closes a ballot in two histories, the result is that of the close whose
// sum was opened.
func TestTwoCloses(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	s.makeKey()
	s.register("v1", nil)
	s.register("v2", nil)
	s.open(s.key, 2, 2)
	s.vote("first", "v1", 1, nil, 0)
	s.vouch()
	s.vote("second", "v2", 1, nil, 1) // for which the second close has enough cosigners, and the first has not
	checker := ledger.Checker{Genesis: s.net.Genesis}
	draft := func(payload *record.Dict, err error) *ledger.Draft {
		t.Helper()
		s.must(err)
		d, err := checker.Draft(election.KindBallot, ledgertest.Fresh(t, payload))
		s.must(err)
		return d
	}
	s.add(s.net.PutDraft("registrar", draft(election.OfficerPayload(election.ActionClosing, s.d.ID)), "bert"))
	closing := s.newest()
	heads := map[string]ledger.Citation{}
	for voice, seen := range map[string][]string{"anna": {"registrar"}, "bert": {"registrar"}} {
		e := s.net.PutDraft(voice, draft(election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})), seen...)
		heads[voice] = e.Citation()
		s.add(e)
	}
	e := s.net.PutDraft("cora", draft(election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})), "registrar", "bert")
	s.add(e)
	before := s.net.Log("registrar")
	s.add(s.net.PutDraft("registrar", draft(election.OfficerPayload(election.ActionClose, s.d.ID)), "anna", "bert"))
	s.add(s.net.Put("anna", "registrar"))
	s.add(s.net.Put("bert", "registrar"))
	if r := s.count(); r.Phase != election.PhaseClosed || r.Questions[0].All.Sealed.Number != 1 {
		t.Fatalf("at the first close the ballot is %s with %+v", r.Phase, r.Questions[0].All)
	}
	second, err := before.Sign(s.net.Genesis, ledgertest.Key("registrar"), draft(election.OfficerPayload(election.ActionClose, s.d.ID)),
		[]ledger.Citation{heads["bert"], e.Citation()}, 0, nil)
	s.must(err)
	s.add(second)
	before.Advance(second)
	after, err := before.Sign(s.net.Genesis, ledgertest.Key("registrar"), ledgertest.Draft(t, s.net.Genesis, "vote", 1000), nil, 0, nil)
	s.must(err)
	s.add(after)
	for i, c := range []string{"anna", "cora"} { // of whom anna vouches for both
		log := s.net.Log(c)
		e, err := log.Sign(s.net.Genesis, ledgertest.Key(c), ledgertest.Draft(t, s.net.Genesis, "vote", 1001+i), []ledger.Citation{after.Citation()}, 0, nil)
		s.must(err)
		s.add(e)
	}
	if r := s.count(); r.Phase == election.PhaseClosed || len(r.Alarms) == 0 {
		t.Fatalf("with two histories the ballot is %s, and there are %d alarms", r.Phase, len(r.Alarms))
	}
	at, _ := s.graph.Find(second.Header.Origin, second.Header.Seq, second.Hash)
	r, err := election.CountAt(s.graph, &s.net.Genesis.Rules, s.ev, s.d.ID, at, nil)
	s.must(err)
	if r.Questions[0].All.Sealed.Number != 2 {
		t.Fatalf("at the second close there are %+v", r.Questions[0].All)
	}
	sum, err := r.Sealed.Sum()
	s.must(err)
	for _, trustee := range []int{1, 2} {
		s.say("bert", election.KindBallot, s.Share(trustee, 1, sum).Payload(s.d.ID), nil)
	}
	r = s.count()
	if !r.Sealed.Opened() || r.Close.Hash != second.Hash || r.Questions[0].All.Valid.Number != 2 {
		t.Errorf("the result is that of %+v with %+v", r.Close, r.Questions[0].All)
	}
}

// TestSealedDefinitions: what a sealed ballot cannot have is said in words.
func TestSealedDefinitions(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*election.Definition){
		"": func(*election.Definition) {},
		"in a sealed ballot people vote by card only": func(d *election.Definition) { d.Voters = election.ByBoth },
		"no desks":            func(d *election.Definition) { d.Desks = d.Sealed.Trustees },
		"no original clients": func(d *election.Definition) { d.Original = true },
		"overwrite is -1":     func(d *election.Definition) { d.Overwrite = -1 },
		"overwrite is 101":    func(d *election.Definition) { d.Overwrite = 101 },
		"listed twice":        func(d *election.Definition) { d.Sealed.Trustees[1] = d.Sealed.Trustees[0] },
		"more than half":      func(d *election.Definition) { d.Sealed.Threshold = 1 },
		"1 trustees":          func(d *election.Definition) { d.Sealed.Trustees = d.Sealed.Trustees[:1] },
		"ask less in one ballot": func(d *election.Definition) {
			for i := range 51 {
				q := d.Questions[0]
				q.ID = fmt.Sprint(i)
				d.Questions = append(d.Questions, q)
			}
		},
		"65 options": func(d *election.Definition) {
			for i := range 63 {
				d.Questions[0].Options = append(d.Questions[0].Options, election.Option{ID: fmt.Sprint(i), Label: "x"})
			}
		},
	} {
		d := secretDefinition()
		change(d)
		payload, err := d.Payload()
		if want == "" {
			if err != nil {
				t.Error(err)
				continue
			}
			r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
			if err != nil {
				t.Fatal(err)
			}
			e := election.Decode(election.KindBallot, r)
			if got := e.Definition; got == nil || fmt.Sprint(got.Sealed) != fmt.Sprint(d.Sealed) || got.Rules() != election.SealedRulesVersion {
				t.Errorf("it is read as %+v", got)
			}
			if got := d.Say(nil); got != "secret" {
				t.Errorf("a sealed vote says %q", got)
			}
			if d.CheckChoices(election.Choices{"q": {"a"}}) == nil {
				t.Error("choices may be cast in the open")
			}
			if _, err := d.Plain(election.Choices{"q": {"a", "b"}}); err == nil {
				t.Error("more may be chosen than the question takes")
			}
			if size := d.LargestCast(); size > election.MaxSealedCast {
				t.Errorf("a vote needs %d bytes", size)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// TestOpenBallotsStayOpen: what was written before there were sealed ballots means what it meant.
func TestOpenBallotsStayOpen(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	open := *s.d
	open.Sealed, open.Title = nil, "open"
	payload, err := open.Payload()
	s.must(err)
	payload.Set(record.Text("sealed"), record.Text("anything"))
	open.ID = s.say("registrar", election.KindBallot, payload, nil)
	s.must(err)
	count := func() *election.Result {
		t.Helper()
		r, err := election.Count(s.graph, &s.net.Genesis.Rules, s.ev, open.ID, &s.held, nil)
		s.must(err)
		return r
	}
	if r := count(); r.Definition.Sealed != nil {
		t.Fatalf("the ballot is %+v", r.Definition)
	}
	s.say("anna", election.KindBallot, s.Offer(1, 0).Payload(open.ID), nil)
	if got := s.reason(count(), s.newest()); got != "malformed" {
		t.Errorf("a trustee's offer is %s", got)
	}
	s.makeKey()
	d := s.d
	s.d = &open
	s.register("v1", nil)
	payload, err = (&election.Open{Registered: 1, Weight: 1}).Payload(open.ID)
	s.must(err)
	payload.Set(record.Text("ready"), record.Text("steady"))
	s.say("registrar", election.KindBallot, payload, nil)
	s.cast("open", "v1", &election.Statement{Action: election.ActionCast, Choices: election.Choices{"q": {"a"}}, N: 1})
	s.vote("sealed", "v1", 2, nil, 0)
	carrier := s.newest()
	s.vouch()
	r := count()
	s.wantVotes(r, map[string]string{"open": "counted", "sealed": "none"})
	if got := s.reason(r, carrier); got != "malformed" {
		t.Errorf("a sealed vote in an open ballot is %s", got)
	}

	// And an open vote in a sealed one.
	s.d = d
	s.register("v2", nil)
	s.open(s.key, 1, 1)
	s.cast("open in sealed", "v2", &election.Statement{Action: election.ActionCast, Choices: election.Choices{"q": {"a"}}, N: 1})
	if got := s.latest(); got != "malformed" {
		t.Errorf("an open vote in a sealed ballot is %s", got)
	}
}

// TestSealedWithoutRegistrar: if the registrar never closes, officers agree on the past of an entry, and the
// trustees open the sum of that.
func TestSealedWithoutRegistrar(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	s.makeKey()
	s.register("v1", nil)
	s.open(s.key, 1, 1)
	s.vote("v", "v1", 1, nil, 1)
	s.vouch()
	payload, err := election.OfficerPayload(election.ActionClosing, s.d.ID)
	s.say("registrar", election.KindBallot, payload, err)
	closing := s.newest()
	for _, c := range secretParties[:3] {
		payload, err := election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})
		s.say(c, election.KindBallot, payload, err)
	}
	e := s.net.Entries[len(s.net.Entries)-1]
	at, _ := s.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash)
	agreed, err := election.CountAt(s.graph, &s.net.Genesis.Rules, s.ev, s.d.ID, at, nil)
	s.must(err)
	sum, err := agreed.Sealed.Sum()
	s.must(err)
	for _, trustee := range []int{2, 3} {
		s.trustee(trustee, s.Share(trustee, 1, sum))
	}
	opened, err := agreed.Open(s.graph, &s.net.Genesis.Rules, s.ev, &s.held)
	s.must(err)
	d, err := opened.Document(s.net.Genesis.Network())
	s.must(err)
	if d.Domain != e.Hash || d.Close != nil || d.Sealed.Opened != 1 || !slices.Equal(d.Questions[0].Elected, []string{"b"}) {
		t.Errorf("the document is of %s with %+v and %+v", d.Domain, d.Sealed, d.Questions[0].Outcome)
	}
}

// BenchmarkSealedCount counts a sealed ballot of ten options from the beginning, as after a restart.
func BenchmarkSealedCount(b *testing.B) {
	const votes = 200
	s := newSecret(b, func(d *election.Definition) {
		for i := range 8 {
			d.Questions[0].Options = append(d.Questions[0].Options, election.Option{ID: fmt.Sprint(i), Label: fmt.Sprint("Option ", i)})
		}
	})
	s.makeKey()
	for i := range votes {
		s.register(fmt.Sprint(i), nil)
	}
	s.open(s.key, votes, votes)
	for i := range votes {
		s.vote("", fmt.Sprint(i), 1, nil, i%10)
	}
	s.end()
	for b.Loop() {
		again := &secret{TB: b, net: s.net, d: s.d, graph: count.NewGraph()}
		again.ev = election.NewEvents(again.graph, s.net.Genesis.Network())
		for _, e := range s.net.Entries {
			again.add(e)
		}
		if r := again.count(); r.Questions[0].All.Sealed.Number != votes {
			b.Fatalf("%+v", r.Questions[0].All)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*votes), "µs/vote")
}

// TestProofsOnce: the proofs that a node checked before it stored a vote are checked by no count. That some do not hold is
// not remembered, because anybody with a card can send any number of those.
func TestProofsOnce(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	s.makeKey()
	s.register("v", nil)
	s.open(s.key, 1, 1)
	s.vouch()
	_, err := s.live.Result() // from then on the ballot's election is known
	s.must(err)
	unproven := func(n uint64, change func([]byte), check bool) int {
		t.Helper()
		vote, _, err := s.Election.Encrypt(cardKey("v"), n, [][]bool{{true, false}}, ledgertest.NewRand(n))
		s.must(err)
		if change != nil {
			change(vote)
		}
		st := &election.Statement{Network: s.net.Genesis.Network(), Ballot: s.d.ID, Reg: s.regs["v"].ID, Action: election.ActionCast, Sealed: vote, N: n}
		s.must(st.Sign(cardKey("v")))
		if check && s.ev.ProofsHold(s.Election, st, s.regs["v"].Card) != (change == nil) {
			t.Errorf("vote %d: the proofs are not what they are", n)
		}
		payload, err := st.Payload(s.d, s.regs["v"])
		s.must(err)
		r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
		s.must(err)
		event := election.Decode(election.KindVote, r)
		s.ev.Prepare(&event)
		events := []*election.Event{&event}
		election.CheckSignatures(s.ev.Unchecked(events))
		return len(s.ev.Unproven(events))
	}
	if got := []int{unproven(1, nil, false), unproven(2, nil, true), unproven(3, flip, true)}; !slices.Equal(got, []int{1, 0, 1}) {
		t.Errorf("a vote that nobody checked, one that holds and one that does not leave %v to check", got)
	}
}
