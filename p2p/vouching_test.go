package p2p_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	ds "github.com/ipfs/go-datastore"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// Networks with cosigners: what honest nodes say of each entry, whatever liars do, and what they
// write for it. Package count has the definitions and the argument.

// after is how long something waits for a witness entry.
const after = livecount.DefaultWitnessAfter

// longest is how long it may take until all is confirmed that is undisputed. As a rule that is twice
// after; but peers that were slow are left alone for a while, and gossip begins with them after that.
const longest = 2 * time.Minute

// party is a node of a network with cosigners. It counts who vouches for what, and vouches for
// others if it cosigns.
type party struct {
	*p2ptest.Node
	town      *town
	live      *livecount.Ledger
	elections *livetally.Elections
	data      *storetest.Memory
	old       *storetest.Memory // a copy of the data, of some time ago
	stop      func()            // nil while it is away
	ahead     time.Duration     // by which its clock is wrong

	held  *store.Held // what was looked at
	known []place     // all that was held at some time
	stood map[place]livecount.EntryStatus
}

// place names an entry.
type place struct {
	store.Ref
	hash  ledger.Hash
	event bool // others should vouch for it
}

func (p *party) standing(at place) livecount.EntryStatus {
	return p.live.Standing(at.Origin, at.Seq, at.hash)
}

// town is a network of nodes and liars in one bubble of fake time.
type town struct {
	t      *testing.T
	g      *ledger.Genesis
	sim    *p2ptest.Sim
	rand   *rand.Rand
	peers  map[string][]peer.AddrInfo
	honest []*party
	liars  []*p2ptest.Liar
	backed map[store.Ref]ledger.Hash // what any honest party has seen backed
	beaten bool                      // by more liars than it withstands
	next   int                       // record number
	lapsed int                       // how often something was seen that had been confirmed before
}

// names returns so many names of parties.
func names(what string, count int) (all []string) {
	for i := range count {
		all = append(all, fmt.Sprintf("%s%02d", what, i))
	}
	return all
}

// found makes a network: its cosigners are nodes and liars, and its other members nodes too.
func found(t *testing.T, seed uint64, cosigners, members, liars []string) *town {
	doc := ledgertest.Doc(slices.Concat(cosigners, liars, members)...)
	doc.Cosigners = doc.Members[:len(cosigners)+len(liars)]
	doc.Quorum = ledger.DefaultQuorum(len(doc.Cosigners))
	w := &town{t: t, g: ledgertest.Genesis(t, doc), sim: p2ptest.NewSim(t, seed), rand: rand.New(rand.NewPCG(seed, 0)),
		peers: map[string][]peer.AddrInfo{}, backed: map[store.Ref]ledger.Hash{}, next: int(seed) * 10_000}
	t.Cleanup(w.sim.Close)
	nodes := slices.Concat(cosigners, members)
	for i, name := range nodes {
		others := []int{i + 1, w.rand.IntN(len(nodes))} // a ring, and chords
		if len(nodes) <= 20 {
			others = append(others, i+2) // so that it hangs together while some are away
		}
		for _, other := range others {
			w.peers[name] = append(w.peers[name], w.sim.Info(nodes[other%len(nodes)]))
		}
	}
	for i, name := range liars {
		h := w.sim.Host(name, ledgertest.Key(name))
		t.Cleanup(func() { _ = h.Close() })
		w.liars = append(w.liars, p2ptest.NewLiar(t, w.g, name, h, seed*10+uint64(i)))
	}
	p2ptest.Conspire(w.liars)
	return w
}

// add starts a party's node, with other options than usual if some are given.
func (w *town) add(name string, o ...p2p.Options) *party {
	p := &party{town: w, data: storetest.NewMemory(), Node: &p2ptest.Node{Name: name}, stood: map[place]livecount.EntryStatus{}}
	p.start(append(o, p2p.Options{Alone: true})[0])
	w.t.Cleanup(func() { p.leave() })
	return p
}

// start opens what the party's node holds, and joins the network.
func (p *party) start(o p2p.Options) {
	w := p.town
	key, name := ledgertest.Key(p.Name), p.Name
	s, _, err := store.Open(w.t.Context(), p.data, w.g, store.Options{Key: key, Now: func() time.Time { return time.Now().Add(p.ahead) }})
	must(w.t, err)
	o.Store, o.Peers, o.DropTime = s, w.peers[name], 1
	p.Node = w.sim.Start(w.g, name, o)
	p.live, p.held = livecount.New(s, ledgertest.Origin(name)), nil
	p.elections = livetally.New(s, p.live, ledgertest.Origin(name))
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	l, e := p.live, p.elections
	node := p.Node
	write := func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
		_, _, err := write(ctx, node, kind, payload, cite)
		return err
	}
	running.Go(func() {
		vouch := func(ctx context.Context, cite map[ledger.Origin]uint64) error {
			return write(ctx, ledger.KindWitness, new(record.Dict), cite)
		}
		if err := l.Run(ctx, livecount.Options{Vouch: vouch, Logger: slog.New(slog.DiscardHandler)}); err != nil {
			w.t.Errorf("%s: %v", name, err)
		}
	})
	running.Go(func() {
		if err := e.Run(ctx, livetally.Options{Write: write, MaySign: node.MaySign, Logger: slog.New(slog.DiscardHandler)}); err != nil {
			w.t.Errorf("%s: %v", name, err)
		}
	})
	p.stop = func() {
		cancel()
		running.Wait()
		must(w.t, node.Close())
		must(w.t, s.Close())
	}
}

// write writes a record into a node's own log.
func write(ctx context.Context, n *p2ptest.Node, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) (*ledger.Draft, store.Ack, error) {
	d, err := livecount.Draft(ctx, n.Store.Genesis(), kind, payload, cite)
	if err != nil {
		return nil, store.Ack{}, err
	}
	ack, err := n.Append(ctx, d)
	return d, ack, err
}

// leave closes the party's node, if it is there.
func (p *party) leave() {
	if p.stop != nil {
		p.stop()
		p.stop = nil
	}
}

// put stores an event.
func (p *party) put() store.Ack {
	p.town.next++
	ctx, cancel := context.WithTimeout(p.town.t.Context(), time.Minute)
	defer cancel()
	ack, err := p.Append(ctx, ledgertest.Draft(p.town.t, p.town.g, "vote", p.town.next))
	if err != nil {
		p.town.t.Fatalf("%s: %v", p.Name, err)
	}
	return ack
}

// up returns those that are there.
func up(all []*party) (some []*party, nodes []*p2ptest.Node) {
	for _, p := range all {
		if p.stop != nil {
			some, nodes = append(some, p), append(nodes, p.Node)
		}
	}
	return some, nodes
}

// look finds out how all stands that a party holds. What was confirmed must stay backed, and never
// may two branches be backed.
func (p *party) look() {
	w := p.town
	if counted := p.live.Changed(); p.live.Held() == nil { // it has just come back
		<-counted
	}
	now := p.Store.Held()
	for e, err := range p.Store.Added(w.t.Context(), p.held, now) {
		must(w.t, err)
		at := place{store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}, e.Hash, e.Header.Kind != ledger.KindWitness}
		if _, known := p.stood[at]; !known {
			p.known, p.stood[at] = append(p.known, at), livecount.EntryStatus{}
		}
	}
	p.held = now
	for _, at := range p.known {
		is, was := p.standing(at), p.stood[at]
		if was.Confirmed && !(is.Confirmed || (is.Backed && is.Lapsed)) {
			w.t.Errorf("%s: entry %v was confirmed, and now it is %+v", p.Name, at.Ref, is)
		}
		if is.Lapsed {
			w.lapsed++
		}
		if is.Backed {
			if other, ok := w.backed[at.Ref]; ok && other != at.hash && !w.beaten {
				w.t.Errorf("%s: two entries are backed as %v", p.Name, at.Ref)
			}
			w.backed[at.Ref] = at.hash
		}
		if is.Confirmed || !was.Confirmed {
			p.stood[at] = is
		}
	}
	if all := p.live.Alarms(); len(all) > 0 && !w.beaten {
		w.t.Errorf("%s: alarms %+v", p.Name, all)
	}
}

// reopen closes the party's node and opens it again. What was shown as confirmed is so at once, of
// what is on its disk then, and of what a kill would have left.
func (p *party) reopen() {
	t := p.town.t
	p.look()
	shown := map[place]bool{}
	for _, at := range p.known {
		shown[at] = p.standing(at).Confirmed
	}
	killed := clone(t, p.data)
	p.stop()
	for _, data := range []*storetest.Memory{killed, p.data} {
		s, _, err := store.Open(t.Context(), data, p.town.g, store.Options{})
		must(t, err)
		l := livecount.New(s, ledger.Origin{})
		_, err = l.Update(t.Context(), time.Now())
		must(t, err)
		for at, confirmed := range shown {
			is := l.Standing(at.Origin, at.Seq, at.hash)
			if confirmed && !(is.Confirmed || (is.Backed && is.Lapsed)) {
				t.Errorf("%s: entry %v was confirmed, and is %+v when the ledger is opened again", p.Name, at.Ref, is)
			}
		}
		must(t, s.Close())
	}
	p.start(p2p.Options{Alone: true})
}

// clone copies what a datastore holds.
func clone(t *testing.T, m *storetest.Memory) *storetest.Memory {
	to := storetest.NewMemory()
	for pair, err := range m.Scan(t.Context(), "\x00", "\xff") {
		must(t, err)
		must(t, to.Put(t.Context(), ds.RawKey(string(pair.Key)), pair.Value))
	}
	return to
}

// agree waits until all honest parties hold the same.
func (w *town) agree() {
	_, nodes := up(w.honest)
	p2ptest.WaitFor(w.t, "one digest", nodes, func() bool {
		first := nodes[0].Store.Held().Digest
		for _, n := range nodes {
			if n.Store.Held().Digest != first || n.Store.Unverified() > 0 {
				return false
			}
		}
		return true
	})
}

// witnesses returns how many witness entries each honest party has written, and how many entries
// that are none all have.
func (w *town) witnesses() (counts []int, events int) {
	for _, p := range w.honest {
		found := 0
		for e, err := range p.Store.Log(w.t.Context(), ledgertest.Origin(p.Name), 0, ledger.MaxSeq) {
			must(w.t, err)
			if e.Header.Kind == ledger.KindWitness {
				found++
			} else {
				events++
			}
		}
		counts = append(counts, found)
	}
	return counts, events
}

// everything wants all honest parties to say the same of every entry, and what a count from the
// beginning says.
func (w *town) everything() {
	first := w.honest[0]
	for _, p := range w.honest {
		p.look()
		fresh := livecount.New(p.Store, ledger.Origin{})
		_, err := fresh.Update(w.t.Context(), time.Now())
		must(w.t, err)
		for _, at := range p.known {
			is, other, anew := p.standing(at), first.standing(at), fresh.Standing(at.Origin, at.Seq, at.hash)
			if is.Standing != other.Standing || is != anew { // what has lapsed is each one's own knowledge
				w.t.Errorf("entry %v: %s says %+v, %s %+v, a count from the beginning %+v", at.Ref, p.Name, is, first.Name, other, anew)
			}
		}
		for _, ev := range p.Store.Evidence() {
			for _, accused := range w.honest {
				if ev.Origin() == ledgertest.Origin(accused.Name) {
					w.t.Errorf("%s: %s is honest and accused: %v", p.Name, accused.Name, ev)
				}
			}
		}
	}
}

// confirmed wants all honest parties to show events as confirmed in a time, and returns how long it took.
func (w *town) confirmed(what string, all []place, within time.Duration) time.Duration {
	begin := time.Now()
	for _, p := range w.honest {
		missing := slices.Clone(all)
		for {
			missing = slices.DeleteFunc(missing, func(at place) bool { return !at.event || p.standing(at).Confirmed })
			if len(missing) == 0 || time.Since(begin) >= within {
				break
			}
			time.Sleep(after / 10)
		}
		if len(missing) > 0 {
			w.t.Errorf("%s: %d of what %s is not confirmed in time, %v is %+v", p.Name, len(missing), what, missing[0].Ref, p.standing(missing[0]))
			break
		}
	}
	return time.Since(begin)
}

// TestConfirmed runs networks with Byzantine cosigners, and with nodes that are offline, cut off,
// slow or restarted.
//
// A confirmed entry must stay backed, two branches of a log must never both be backed, and no
// honest party may be accused. In the end, all honest nodes must agree on every entry, have
// confirmed it in time, and stop writing witness entries.
func TestConfirmed(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for _, size := range []struct{ honest, members, liars, copies, steps, part int }{
		{5, 0, 2, 0, 60, 2}, {5, 0, 1, 1, 60, 2}, {14, 0, 5, 1, 40, 4}, {18, 25, 4, 3, 10, 8},
	} {
		for i := range sims(t) / size.part {
			seed := uint64(size.honest*1000 + i)
			t.Run(fmt.Sprintf("%d honest, %d members, %d liars, %d copies, seed %d", size.honest, size.members, size.liars, size.copies, seed), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := found(t, seed, slices.Concat(names("node", size.honest), names("copy", size.copies)), names("member", size.members), names("liar", size.liars))
					for _, name := range slices.Concat(names("node", size.honest), names("member", size.members)) {
						w.honest = append(w.honest, w.add(name))
					}
					var copies []*party
					for _, name := range names("copy", size.copies) {
						copies = append(copies, w.add(name))
					}
					w.history(copies, size.steps)
					w.settle(copies)
				})
			})
		}
	}
}

// history lets things happen, good and bad.
func (w *town) history(copies []*party, steps int) {
	lies := map[string]int{}
	some := func() *party { p, _ := up(w.honest); return p[w.rand.IntN(len(p))] }
	for step := range steps {
		switch p := w.rand.IntN(100); {
		case p < 35:
			some().put()
		case p < 40 && len(copies) > 0: // those that came back from old copies may be frozen
			if c := copies[w.rand.IntN(len(copies))]; c.MaySign() == nil {
				c.put()
			}
		case p < 70:
			_, nodes := up(w.honest)
			for range 2 {
				if l := w.liars[w.rand.IntN(len(w.liars))]; step < steps/2 { // so that it has been believed
					l.Behave(nodes)
				} else {
					lies[l.Act(nodes)]++
				}
			}
		case p < 76:
			sides := map[string]int{}
			for _, p := range slices.Concat(w.honest, copies) {
				sides[p.Name] = w.rand.IntN(2)
			}
			for _, l := range w.liars {
				sides[l.Name] = p2ptest.EverySide
			}
			w.sim.Split(sides)
		case p < 84:
			w.sim.Split(nil)
		case p < 86:
			w.sim.Loss(w.rand.Float64() * 0.3)
		case p < 89:
			w.sim.Slow(some().Name, time.Duration(w.rand.Int64N(int64(2*time.Second))))
		case p < 92:
			some().reopen()
		case p < 95: // away, or back
			p := w.honest[w.rand.IntN(len(w.honest))]
			if all, _ := up(w.honest); p.stop == nil {
				p.start(p2p.Options{Alone: true})
			} else if len(all) > 2 {
				p.leave()
			}
		case len(copies) > 0:
			c := copies[w.rand.IntN(len(copies))]
			if c.old == nil {
				c.old = clone(w.t, c.data)
				break
			}
			c.leave()
			c.data, c.old = c.old, nil
			c.start(p2p.Options{Alone: true})
		}
		time.Sleep(time.Duration(w.rand.Int64N(int64(2 * time.Second))))
		all, _ := up(w.honest)
		for _, p := range all {
			p.look()
		}
	}
	w.t.Logf("lies %v", lies)
}

// settle lets everything come to an end.
func (w *town) settle(copies []*party) {
	w.sim.Split(nil)
	w.sim.Loss(0)
	for _, p := range slices.Concat(w.honest, copies) {
		w.sim.Slow(p.Name, 0)
		if p.stop == nil {
			p.start(p2p.Options{Alone: true})
		}
	}
	healed := time.Now()
	w.agree()
	for _, p := range w.honest { // one that came back vouches for nothing before its peers have said how far its log goes
		for p.MaySign() != nil && time.Since(healed) < time.Minute {
			time.Sleep(after / 10)
		}
	}
	agreed := time.Since(healed)
	var was, due []place // confirmed by anybody before, and all that is undisputed
	for i, p := range w.honest {
		p.look()
		for _, at := range p.known {
			if p.stood[at].Confirmed && !slices.Contains(was, at) {
				was = append(was, at)
			}
			if i == 0 && !p.held.Disputed(at.Ref) {
				due = append(due, at)
			}
		}
	}
	w.confirmed("was confirmed before", was, longest)
	took := w.confirmed("undisputed", due, longest)
	time.Sleep(longest)
	written, events := w.witnesses()
	time.Sleep(4 * after)
	if now, _ := w.witnesses(); fmt.Sprint(now) != fmt.Sprint(written) {
		w.t.Errorf("witness entries later: %v, want %v", now, written)
	}
	w.everything()
	disputed := 0
	for _, at := range w.honest[0].known {
		if w.honest[0].standing(at).Backed && w.honest[0].held.Disputed(at.Ref) {
			disputed++
		}
	}
	w.t.Logf("figure: %d entries, %d events of honest parties, at most %d witness entries of one, %d frozen, %d disputed entries are backed, "+
		"%d times something had lapsed, agreed, and all may sign, %v after healing, all confirmed %v later",
		len(w.honest[0].known), events, slices.Max(written), len(w.honest[0].Store.Evidence()), disputed, w.lapsed, agreed.Round(time.Millisecond), took.Round(time.Millisecond))
}

// TestTwoFaces splits the honest cosigners into two groups that cannot reach each other. Byzantine
// cosigners show each group a different branch of one log, and vouch for both.
//
// If the network tolerates that many faults, only the branch shown to the larger group is
// confirmed. Freezing the Byzantine parties undoes a confirmation that depended on them, until the
// others confirm it again.
//
// With one more Byzantine party, each group confirms its own branch. Every honest node must then
// raise an alarm that names exactly the Byzantine parties.
func TestTwoFaces(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for _, cosigners := range []int{4, 7, 10, 20}[:min(4, 1+sims(t)/2)] {
		for more := range 2 {
			t.Run(fmt.Sprintf("%d cosigners, %d too many", cosigners, more), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { twoFaces(t, cosigners, more) })
			})
		}
	}
}

func twoFaces(t *testing.T, cosigners, more int) {
	quorum := ledger.DefaultQuorum(cosigners)
	liars := 2*quorum - cosigners - 1 + more
	honest := cosigners - liars
	w := found(t, uint64(cosigners), names("node", honest), names("member", 1), names("liar", liars))
	w.beaten = more > 0
	sides := map[string]int{"member00": 1}
	for i, name := range names("node", honest) {
		sides[name] = i * 2 / honest
	}
	for _, l := range w.liars {
		sides[l.Name] = p2ptest.EverySide
	}
	w.sim.Split(sides)
	for _, name := range append(names("node", honest), "member00") {
		w.honest = append(w.honest, w.add(name))
	}
	shown, branches := [2]place{}, [2][][]*ledger.Entry{}
	show := func(side int, next func(l *p2ptest.Liar, n *p2ptest.Node, branch []*ledger.Entry) *ledger.Entry) {
		_, nodes := up(slices.DeleteFunc(slices.Clone(w.honest), func(p *party) bool { return sides[p.Name] != side }))
		for i, l := range w.liars {
			branch := &branches[side][i]
			*branch = append(*branch, next(l, nodes[0], *branch))
			l.Push(nodes[:1], *branch...)
		}
	}
	for side := range 2 {
		branches[side] = make([][]*ledger.Entry, liars)
		show(side, func(l *p2ptest.Liar, _ *p2ptest.Node, branch []*ledger.Entry) *ledger.Entry {
			if first := branches[side][0]; len(first) > 0 {
				return l.Witness(branch, first[0].Citation())
			}
			return l.Event(branch)
		})
		first := branches[side][0][0]
		shown[side] = place{store.Ref{Origin: first.Header.Origin}, first.Hash, true}
	}
	for range 2 { // until the liars have seen what they need
		time.Sleep(2 * after)
		for side := range 2 {
			show(side, func(l *p2ptest.Liar, n *p2ptest.Node, branch []*ledger.Entry) *ledger.Entry {
				return l.Witness(branch, l.Heads(n)...)
			})
		}
	}
	time.Sleep(time.Second)
	for _, p := range w.honest {
		side := sides[p.Name]
		if is, want := p.standing(shown[side]), side < 1+more; is.Confirmed != want || is.Backed != want {
			t.Errorf("%s: before the sides meet, its branch stands as %+v, want confirmed: %v", p.Name, is, want)
		}
		p.look()
	}
	w.sim.Split(nil)
	w.agree()
	time.Sleep(time.Second) // the liars are frozen, and no witness entry is due yet
	for _, p := range w.honest {
		p.look()
	}
	t.Logf("figure: %d times something had lapsed when the liars were frozen", w.lapsed)
	time.Sleep(2 * after)
	if honest >= quorum { // liars are frozen now: they confirm nothing any more
		w.confirmed("was confirmed before", shown[:1], 0)
	}
	w.everything()
	for _, p := range w.honest {
		var named []ledger.Origin
		for _, l := range w.liars {
			if named = append(named, ledgertest.Origin(l.Name)); p.Store.EvidenceOf(named[len(named)-1]) == nil {
				t.Errorf("%s: %s is not accused", p.Name, l.Name)
			}
		}
		alarms := p.live.Alarms()
		for _, a := range alarms {
			if !slices.Equal(a.Both, named) {
				t.Errorf("%s: an alarm names %v, want %v", p.Name, a.Both, named)
			}
		}
		about := func(a livecount.Alarm) bool { return a.Origin == named[0] }
		if slices.ContainsFunc(alarms, about) != (more > 0) {
			t.Errorf("%s: alarms %v with %d liars too many", p.Name, alarms, more)
		}
	}
}

// TestWitnessed: with enough cosigners up, each event is confirmed everywhere in time, and costs
// each cosigner no more witness entries than it may. Then nothing more is written, however long one
// waits: for an hour in the smallest network (minutes, but for make soak), and in the others for PYVNODE_SILENCE minutes.
func TestWitnessed(t *testing.T) {
	silence := time.Duration(ledgertest.Number(t, "PYVNODE_SILENCE", 1)) * time.Minute
	for _, size := range []struct {
		cosigners, members int
		silence            time.Duration
	}{{4, 1, time.Hour / ledgertest.Stride}, {18, 2, silence}, {25, 25, silence}}[:min(3, 1+sims(t)/4)] {
		t.Run(fmt.Sprintf("%d cosigners, %d others", size.cosigners, size.members), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { witnessed(t, size.cosigners, size.members, size.silence) })
		})
	}
}

func witnessed(t *testing.T, cosigners, members int, silence time.Duration) {
	w := found(t, uint64(cosigners), names("node", cosigners), names("member", members), nil)
	for _, name := range slices.Concat(names("node", cosigners), names("member", members)) {
		w.honest = append(w.honest, w.add(name))
	}
	k := w.g.Quorum
	each := 1 + (k-1+15)/16
	_, away := w.g.Liars()
	last := w.honest[len(w.honest)-1]
	time.Sleep(after) // until all are connected
	var all []place
	put := func(p *party) place {
		ack := p.put()
		all = append(all, place{ack.Ref, ack.Hash, true})
		return all[len(all)-1]
	}
	most := func(what string) {
		written, _ := w.witnesses()
		got, want := slices.Max(written), each*len(all)
		if got > want {
			t.Errorf("%s: a cosigner has written %d witness entries, at most %d are wanted", what, got, want)
		}
		t.Logf("figure: %s: at most %d witness entries of one cosigner for %d events so far", what, got, len(all))
	}
	settled := func(what string) {
		time.Sleep(4 * after)
		w.confirmed(what, all, 0)
		most(what)
	}

	put(last)
	settled("one that does not cosign wrote")
	if cosigners < 18 {
		put(w.honest[0])
		settled("a cosigner wrote")
	}
	for _, p := range w.honest {
		put(p)
	}
	settled("all wrote at once")
	if cosigners < 18 {
		w.without(away, put, settled)
	}
	time.Sleep(4 * after)
	written, _ := w.witnesses()
	time.Sleep(silence)
	if now, _ := w.witnesses(); fmt.Sprint(now) != fmt.Sprint(written) {
		t.Errorf("witness entries after %v: %v, want %v", silence, now, written)
	}
	w.everything()
}

// without lets some cosigners be away, as many as may be, and then one more be cut off.
func (w *town) without(away int, put func(*party) place, settled func(what string)) {
	t, last, everyone := w.t, w.honest[len(w.honest)-1], w.honest
	for _, p := range w.honest[:away] {
		p.leave()
	}
	w.honest = w.honest[away:]
	put(w.honest[0])
	put(last)
	w.sim.Slow(last.Name, time.Second)
	settled("as many as may were away")
	w.sim.Slow(last.Name, 0)
	w.honest = everyone
	for _, p := range w.honest[:away] {
		p.start(p2p.Options{Alone: true})
	}
	w.agree()
	settled("all were back")
	for _, p := range w.honest[:away] {
		if _, ok := last.live.Unvouched(ledgertest.Origin(p.Name), ledgertest.Origin(last.Name)); ok {
			t.Errorf("%s is back, and has not vouched for what was written meanwhile", p.Name)
		}
	}

	// One more than may be away is cut off: on neither side anything is backed.
	for _, p := range w.honest[:away] {
		p.leave()
	}
	cut := w.honest[away]
	w.sim.Split(map[string]int{cut.Name: 1})
	events := []place{put(cut), put(last)}
	time.Sleep(8 * after)
	for _, p := range w.honest[away:] {
		for _, at := range events {
			if is := p.standing(at); is.Backed {
				t.Errorf("%s: %+v with one more away than may be", p.Name, is)
			}
		}
	}
	w.sim.Split(nil)
	for _, p := range w.honest[:away] {
		p.start(p2p.Options{Alone: true})
	}
	w.agree()
	settled("one was cut off")
}

// TestOldCopy: an honest cosigner whose ledger is put back from an old copy asks the others for its
// log before it vouches for anything. Nobody accuses it, and it counts as before.
func TestOldCopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 1, names("node", 4), nil, nil)
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		back := w.honest[0]
		back.put()
		time.Sleep(4 * after)
		old := clone(t, back.data)
		var all []place
		put := func(p *party) {
			ack := p.put()
			all = append(all, place{ack.Ref, ack.Hash, true})
		}
		for _, p := range w.honest {
			put(p)
		}
		time.Sleep(4 * after) // and back has vouched for them
		back.look()
		back.leave()
		back.data = old
		put(w.honest[1])
		back.start(p2p.Options{})
		time.Sleep(time.Minute)
		w.honest[3].leave() // back is needed now
		w.honest = w.honest[:3]
		put(w.honest[2])
		put(back)
		time.Sleep(4 * after)
		w.agree()
		w.confirmed("was written before and after", all, 0)
		w.everything()
	})
}

// TestWrongClock: a cosigner's clock is a year ahead, a year behind, and right again. All that anybody
// wrote is confirmed as fast as ever, and stays so.
func TestWrongClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const year = 365 * 24 * time.Hour
		w := found(t, 2, names("node", 4), nil, nil)
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		w.honest[3].leave() // so all others are needed
		w.honest = w.honest[:3]
		wrong := w.honest[0]
		var all []place
		for _, ahead := range []time.Duration{0, year, -year, 0} {
			wrong.leave()
			wrong.ahead = ahead
			wrong.start(p2p.Options{})
			time.Sleep(time.Minute) // until others have said how far its log goes
			for _, p := range w.honest {
				ack := p.put()
				all = append(all, place{ack.Ref, ack.Hash, true})
			}
			time.Sleep(4 * after)
			w.agree()
			w.confirmed(fmt.Sprintf("was written until a clock was %v ahead", ahead), all, 0)
		}
		e, err := wrong.Store.Get(t.Context(), all[3].Ref)
		must(t, err)
		if off := time.Until(time.UnixMilli(int64(e.Header.Time))); off < year/2 {
			t.Errorf("the clock was only %v ahead", off)
		}
	})
}

// TestBothBranches: a liar that cites one branch of a log, and then another, is accused on all
// honest nodes as soon as one sees both, though it never forked its own log. What it said of the
// first branch counts on.
func TestBothBranches(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 7, names("node", 5), nil, names("liar", 2))
		forker, citer := w.liars[0], w.liars[1]
		sides := map[string]int{"node03": 1, "node04": 1, forker.Name: p2ptest.EverySide, citer.Name: p2ptest.EverySide}
		w.sim.Split(sides)
		for _, name := range names("node", 5) {
			w.honest = append(w.honest, w.add(name))
		}
		a, b := forker.Event(nil), forker.Event(nil)
		cites := []*ledger.Entry{citer.Witness(nil, a.Citation())}
		cites = append(cites, citer.Witness(cites, b.Citation()))
		_, nodes := up(w.honest)
		forker.Push(nodes[:1], a)
		citer.Push(nodes[:1], cites[0])
		forker.Push(nodes[4:], b)
		time.Sleep(3 * after)
		w.sim.Split(nil)
		w.agree()
		citer.Push(nodes[1:2], cites[1])
		time.Sleep(2 * after)
		w.agree()
		at := place{store.Ref{Origin: a.Header.Origin}, a.Hash, true}
		w.confirmed("was confirmed on one side", []place{at}, 0)
		w.everything()
		for _, p := range w.honest {
			ev := p.Store.EvidenceOf(ledgertest.Origin(citer.Name))
			if ev == nil || ev.Kind() != proof.KindDoubleCitation || ev.Seq() != 1 {
				t.Errorf("%s: evidence against the one that cited both branches: %v", p.Name, ev)
			}
			if is := p.standing(place{at.Ref, b.Hash, true}); is.Backed || is.Backers != 3 {
				t.Errorf("%s: the other branch stands as %+v, want the forker and two honest ones to vouch for it", p.Name, is)
			}
		}
	})
}

// TestWitnessFlood checks that a Byzantine party's witness entries cause no honest ones, that its
// records cannot push honest cosigners beyond their budget, and that other records are still confirmed.
func TestWitnessFlood(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 5, names("node", 4), nil, names("liar", 1))
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		_, nodes := up(w.honest)
		liar := w.liars[0]
		var log []*ledger.Entry
		write := func(e *ledger.Entry) {
			log = append(log, e)
			liar.Push(nodes[:1], e)
		}
		time.Sleep(after)
		before, _ := w.witnesses()
		for range 300 {
			write(liar.Witness(log, liar.Heads(nodes[0])...))
		}
		time.Sleep(4 * after)
		if now, _ := w.witnesses(); fmt.Sprint(now) != fmt.Sprint(before) {
			t.Errorf("a liar's witness entries made honest cosigners write some: %v, want %v", now, before)
		}
		var ack store.Ack
		const events = 120
		began := time.Now()
		for i := range events {
			write(liar.Event(log, liar.Heads(nodes[0])...))
			if i == 10 {
				ack = w.honest[2].put()
			}
			if i == 50 {
				w.confirmed("was written in the flood", []place{{ack.Ref, ack.Hash, true}}, 0)
			}
			time.Sleep(after / 20)
		}

		head := log[len(log)-1]
		last := place{store.Ref{Origin: head.Header.Origin, Seq: head.Header.Seq}, head.Hash, true}
		w.confirmed("was written last", []place{last}, 4*after)

		// This is the budget of docs/design/formats/network.md, which holds at every instant: a burst of 20,
		// two more a second, and a cosigner's share of one for every eight records.
		written, _ := w.witnesses()
		cosigners := len(w.honest) + len(w.liars)
		budget := 20 + 2*time.Since(began).Seconds() + float64(events+1)/float64(8*cosigners)
		if float64(slices.Max(written)) > budget {
			t.Errorf("the cosigners wrote %v witness entries, want at most %.1f each", written, budget)
		}

		time.Sleep(4 * after)
		w.agree()
		w.everything()
		t.Logf("figure: %v witness entries for %d events", written, events+1)
	})
}
