package election_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// outcome is what both counters say of a ballot, in the same words. It is also the form of the
// vectors in testdata/histories.
type outcome struct {
	Opened        *ledger.Hash     `json:"opened"` // nil if there is none, likewise the next two
	Closing       *ledger.Hash     `json:"closing"`
	Close         *ledger.Hash     `json:"close"`
	Verdicts      count.Verdicts   `json:"verdicts"` // by event
	Questions     []sums           `json:"questions"`
	Proxies       *election.Amount `json:"proxies,omitempty"` // of ballots that have them
	Registrations []standing       `json:"registrations"`     // accepted ones, in the order of the registrar's log
	Challenges    []challenge      `json:"challenges"`        // by event
	Flags         []string         `json:"flags"`
	Missing       missing          `json:"missing"`
	Alarms        []ledger.Origin  `json:"alarms"` // the logs of which two branches are backed
}

// sums are those of one question.
type sums struct {
	ID               string     `json:"id"`
	All              groupTotal `json:"all"`
	WithoutContested groupTotal `json:"without_contested"`
	Roll             groupTotal `json:"roll"`
	Late             groupTotal `json:"late"`
	Replaced         groupTotal `json:"replaced"`
	Contested        groupTotal `json:"contested"`
	Outcome          *decided   `json:"outcome,omitempty"` // of ballots by rules 3
}

type groupTotal struct {
	election.Totals
	Options []election.Amount `json:"options"`
}

// standing is how a registration stands.
type standing struct {
	ID        record.ContentID    `json:"registration"`
	Class     election.VoterClass `json:"class"`
	Contested bool                `json:"contested"`
	Decides   bool                `json:"decides"` // for its voter
	Annulled  bool                `json:"annulled"`
	Holding   ledger.Hash         `json:"holding"` // zeros if none
}

type challenge struct {
	Event ledger.Hash      `json:"event"`
	Reg   record.ContentID `json:"registration"`
	Text  string           `json:"text"`
}

type missing struct {
	Cosigners []ledger.Origin `json:"cosigners"`
	Desks     []ledger.Origin `json:"desks"`
}

// lines returns the outcome as one line for each thing that is said.
func (o outcome) lines() (lines []string) {
	lines = append(lines, "opened, closing, close: "+canonical([]*ledger.Hash{o.Opened, o.Closing, o.Close}))
	for _, v := range o.Verdicts {
		lines = append(lines, "event "+canonical(v))
	}
	for _, q := range o.Questions {
		v := reflect.ValueOf(q)
		for i := 1; i < v.NumField(); i++ {
			lines = append(lines, fmt.Sprintf("question %s, %s: %s", q.ID, v.Type().Field(i).Name, canonical(v.Field(i).Interface())))
		}
	}
	for i, r := range o.Registrations {
		lines = append(lines, fmt.Sprintf("registration %d %s", i, canonical(r)))
	}
	for _, c := range o.Challenges {
		lines = append(lines, "challenge "+canonical(c))
	}
	return append(lines, "proxies "+canonical(o.Proxies), "flags "+canonical(o.Flags), "missing "+canonical(o.Missing), "alarms "+canonical(o.Alarms))
}

// different returns a few of the lines that one says and the other does not.
func (o outcome) different(naive outcome) (text string) {
	if canonical(o) == canonical(naive) {
		return ""
	}
	var out []string
	mine, others := o.lines(), naive.lines()
	for _, line := range mine {
		if !slices.Contains(others, line) {
			out = append(out, line+"   (engine)")
		}
	}
	for _, line := range others {
		if !slices.Contains(mine, line) {
			out = append(out, line+"   (naive)")
		}
	}
	slices.Sort(out)
	for _, line := range out[:min(len(out), 12)] {
		text += line + "\n"
	}
	return cmp.Or(text, "the same in another order, or one thing twice")
}

// engineSays puts the engine's result in these words.
func engineSays(r *election.Result) outcome {
	place := func(p *election.Place) *ledger.Hash {
		if p == nil {
			return nil
		}
		return &p.Hash
	}
	o := outcome{Opened: place(r.Opened), Closing: place(r.Closing), Close: place(r.Close), Verdicts: append(count.Verdicts{}, r.Verdicts...),
		Questions: []sums{}, Registrations: []standing{}, Challenges: []challenge{}, Flags: []string{}, Alarms: []ledger.Origin{},
		Missing: missing{append([]ledger.Origin{}, r.Missing.Cosigners...), append([]ledger.Origin{}, r.Missing.Desks...)}}
	if r.Definition.Proxies > 0 {
		o.Proxies = &r.Proxies
	}
	group := func(t election.Totals) groupTotal { return groupTotal{t, t.Options} }
	for i, q := range r.Questions {
		o.Questions = append(o.Questions, sums{r.Definition.Questions[i].ID, group(q.All), group(q.WithoutContested), group(q.Roll), group(q.Late),
			group(q.Replaced), group(q.Contested), engineDecides(r, i)})
	}
	for _, f := range r.Flags {
		o.Flags = append(o.Flags, fmt.Sprint(f.Kind, " ", f.ID))
	}
	for _, c := range r.Challenges {
		o.Challenges = append(o.Challenges, challenge(c))
	}
	for _, a := range r.Alarms {
		if !slices.Contains(o.Alarms, a.Origin) {
			o.Alarms = append(o.Alarms, a.Origin)
		}
	}
	for _, g := range r.Registrations {
		o.Registrations = append(o.Registrations, standing{g.ID, g.Class, g.Contested, g.Decides, g.Annulled, g.Holding})
	}
	return o
}

// engineDecides returns the outcome of a question in these words.
func engineDecides(r *election.Result, question int) *decided {
	all, err := r.QuestionResults()
	if err != nil || r.Definition.Rules() < election.StatutesRulesVersion {
		return nil
	}
	of := &all[question]
	set := func(ids []string) []string { return append([]string{}, slices.Sorted(slices.Values(ids))...) }
	return &decided{set(of.Elected), set(of.Tie()), string(of.Motion), of.TurnoutMissed, of.OutcomeDepends}
}

// naiveSays puts the naive result in these words.
func naiveSays(x *real, n *naive) outcome {
	place := func(e *item) *ledger.Hash {
		if e == nil {
			return nil
		}
		return &x.entries[e.Hash].Hash
	}
	o := outcome{Opened: place(n.open), Closing: place(n.closing), Close: place(n.closed), Verdicts: count.Verdicts{},
		Questions: []sums{}, Registrations: []standing{}, Challenges: []challenge{}, Flags: n.flags()}
	if held := n.proxies(); held != nil {
		o.Proxies = new(held.amount())
	}
	for id, v := range n.verdicts {
		o.Verdicts = append(o.Verdicts, count.Verdict{Event: x.event(id), Class: count.Class(v.class), Reason: count.Reason(v.reason), Facts: v.facts})
	}
	o.Verdicts.Sort()
	for _, q := range n.questions() {
		parts := n.question(q)
		group := func(name string) groupTotal {
			t := parts[name].(totals)
			g := groupTotal{Totals: election.Totals{Registered: t.Registered.amount(), Valid: t.Valid.amount(), Blank: t.Blank.amount(),
				NotVoted: t.NotVoted.amount(), Withdrawn: t.Withdrawn.amount(), Sealed: t.Sealed.amount()}}
			for _, option := range texts(q["options"]) {
				g.Options = append(g.Options, t.Options[option].amount())
			}
			return g
		}
		o.Questions = append(o.Questions, sums{q["id"].(string), group("all"), group("without_contested"), group("roll"), group("late"),
			group("replaced"), group("contested"), n.decides3(q)})
	}
	for _, c := range n.challenges {
		o.Challenges = append(o.Challenges, challenge{x.event(c[0]), x.content(c[1]), c[2]})
	}
	slices.SortFunc(o.Challenges, func(a, b challenge) int { return bytes.Compare(a.Event[:], b.Event[:]) })
	away := n.missing()
	o.Missing = missing{origins(away["cosigners"]), origins(away["desks"])}
	o.Alarms = origins(n.alarms())
	slices.SortFunc(o.Alarms, ledger.Origin.Compare)
	for _, r := range n.newest {
		s := standing{ID: x.content(r.id), Class: election.VoterClass(r.class), Contested: r.contested, Decides: n.decides(r),
			Annulled: r.state == "annulled"}
		if r.removed {
			s.Class = election.OffRoll
		}
		if r.held != "" {
			s.Holding = x.event(r.held)
		}
		o.Registrations = append(o.Registrations, s)
	}
	return o
}

func origins(names []string) []ledger.Origin {
	out := []ledger.Origin{}
	for _, name := range names {
		out = append(out, ledgertest.Origin(name))
	}
	return out
}

// decides reports whether a registration decides for its voter.
func (n *naive) decides(r *registered) bool {
	newest := r
	for newest.replacedBy != nil {
		newest = newest.replacedBy
	}
	return !r.removed && newest.decides() == r
}

func (p pair) amount() election.Amount { return election.Amount{Number: p[0], Weight: p[1]} }

// agree fails unless both counters say the same.
func agree(t *testing.T, what string, x *real, r *election.Result, err error, n *naive) {
	t.Helper()
	switch {
	case err != nil && n == nil:
	case err != nil:
		t.Fatalf("%s: %v", what, err)
	case n == nil:
		t.Fatalf("%s: the engine counts a ballot that has no official definition", what)
	default:
		if text := engineSays(r).different(naiveSays(x, n)); text != "" {
			t.Fatalf("%s:\n%s", what, text)
		}
		agreeOnOutcome(t, what, x, r, n)
	}
}

// wantDomain fails unless a result is about the close, or else about the entry at which was counted.
func wantDomain(t *testing.T, x *real, got election.Place, n *naive, at *item) {
	t.Helper()
	if n.closed != nil {
		at = n.closed
	}
	want := election.Place{Origin: ledgertest.Origin(at.Origin), Seq: uint64(at.Seq), Hash: x.entries[at.Hash].Hash}
	if at.Kind == ledger.KindWitness {
		want.Hash = ledger.Hash{}
	}
	if got != want {
		t.Fatalf("the result is about %+v, want %+v", got, want)
	}
}

// agreeOnOutcome fails unless the result has a document, which checks its sums, and that says as the
// naive counter which questions are tied and which depend on doubtful voters.
func agreeOnOutcome(t *testing.T, what string, x *real, r *election.Result, n *naive) {
	t.Helper()
	d, err := r.Document(x.genesis.Network())
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
	for i, q := range n.questions() {
		if d.Rules >= election.StatutesRulesVersion {
			break // the outcome was compared
		}
		tie, depends := n.outcome(q, n.ofAll(q))
		if got := &d.Questions[i]; (len(got.Tied) > 0) != (tie == 1) || got.OutcomeDepends != depends {
			t.Fatalf("%s: question %s: tied %v, depends %d, want %d and %d", what, got.ID, got.Tied, got.OutcomeDepends, tie, depends)
		}
	}
}

// ballots returns the ballots of a history.
func (h *history) ballots() []string {
	if h.rival == "" {
		return []string{h.ballot}
	}
	return []string{h.ballot, h.rival}
}

// TestVectors wants of the engine what the naive counter says of the vectors, which is what they
// say themselves. A shut of the vectors names a ballot, which no real one does: it becomes a witness.
func TestVectors(t *testing.T) {
	t.Parallel()
	for _, path := range vectorFiles(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			v, abstract := readVector(t, path)
			w, now := newWorld(v.Genesis), map[string]string{}
			for _, old := range abstract.order {
				e := old.renamed(now)
				if e.Payload["Action"] == "shut" {
					e.Kind, e.Payload = ledger.KindWitness, map[string]any{}
				}
				w.add(e)
				now[old.Hash] = e.Hash
			}
			x := realise(t, w)
			g := newEngine(x)
			for _, e := range w.order {
				g.add(e)
			}
			r, err := election.CountAt(g.graph, &x.genesis.Rules, g.ev, x.content(v.Ballot), g.ids[now[v.At]], nil)
			agree(t, path, x, r, err, w.countAt(v.Ballot, now[v.At]))
		})
	}
}

// TestAgreement compares the engine with the naive counter: at each close and at some other
// entries, and live while entries arrive in random orders.
func TestAgreement(t *testing.T) {
	eachHistory(t, 60, 45, agreement)
}

func agreement(t *testing.T, seed uint64, h *history) {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 16))
	x := realise(t, h.world)
	places := h.closesOf()
	for range 3 {
		places = append(places, h.order[r.IntN(len(h.order))])
	}
	final := map[string]*naive{}
	for _, ballot := range h.ballots() {
		for _, e := range places {
			final[ballot+e.Hash] = h.countAt(ballot, e.Hash)
		}
	}
	for order := range 2 {
		g := newEngine(x)
		g.live(t, fmt.Sprintf("seed %d, order %d", seed, order), h, r)
		for _, ballot := range h.ballots() {
			for _, e := range places {
				result, err := election.CountAt(g.graph, &x.genesis.Rules, g.ev, x.content(ballot), g.ids[e.Hash], nil)
				agree(t, fmt.Sprintf("seed %d, order %d, at %s", seed, order, e.Hash), x, result, err, final[ballot+e.Hash])
				if n := final[ballot+e.Hash]; n != nil {
					wantDomain(t, x, result.Domain, n, e)
				}
			}
		}
	}
}

// TestHistoriesReachAll checks that the generated histories reach every verdict in the
// catalogue, so that comparisons on them are meaningful.
func TestHistoriesReachAll(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	missing := map[string]bool{}
	for _, w := range election.Catalogue {
		missing[fmt.Sprint(w.Class, "/", w.Reason)] = true
	}
	for seed := range uint64(1000) {
		h := seeded(seed, 45)
		switch seed % 8 {
		case 0:
			h = sealedSeeded(seed, 45)
		case 1, 5:
			h = statutesSeeded(seed, 45)
		}
		for _, e := range append(h.closesOf(), h.order[len(h.order)-1]) {
			if n := h.countAt(h.ballot, e.Hash); n != nil {
				for _, v := range n.verdicts {
					delete(missing, v.class+"/"+v.reason)
				}
			}
		}
		if len(missing) == 0 {
			return
		}
	}
	t.Errorf("no history has %v", slices.Sorted(maps.Keys(missing)))
}

// live feeds live counts entry by entry in a random order and compares them on the way, and with
// one from scratch at the end.
func (g *engine) live(t *testing.T, what string, h *history, c chooser) {
	t.Helper()
	lives := map[string]*election.Live{}
	for _, ballot := range h.ballots() {
		lives[ballot] = election.NewLive(g.graph, &g.x.genesis.Rules, g.ev, g.x.content(ballot))
	}
	held := set{}
	order := h.shuffled(c)
	for i, e := range order {
		id := g.add(e)
		held[e.Hash] = true
		for _, live := range lives {
			live.Add(id)
		}
		if i+1 == len(order) || c.IntN(30) == 0 {
			for ballot, live := range lives {
				r, err := live.Result()
				agree(t, fmt.Sprintf("%s, live after %d", what, i+1), g.x, r, err, h.countIn(ballot, held))
			}
		}
	}
	// Entries that nothing leads to leave the domain, the newest first, and come back.
	for range c.IntN(4) {
		g.leave(t, what, h, c, lives, held)
	}
	for ballot := range lives {
		r, err := g.counts(ballot, h.everything()).Result()
		agree(t, what+", live from scratch", g.x, r, err, h.countIn(ballot, h.everything()))
	}
}

// counts begins a live count of what is held.
func (g *engine) counts(ballot string, held set) *election.Live {
	live := election.NewLive(g.graph, &g.x.genesis.Rules, g.ev, g.x.content(ballot))
	var ids []count.ID
	for hash := range held {
		ids = append(ids, g.ids[hash])
	}
	slices.Sort(ids)
	for _, id := range ids {
		live.Add(id)
	}
	return live
}

// leave begins live counts without some entries, and puts them in.
func (g *engine) leave(t *testing.T, what string, h *history, c chooser, lives map[string]*election.Live, held set) {
	t.Helper()
	var left []*item
	named := map[string]int{}
	for hash := range held {
		e := h.entries[hash]
		if e.Prev != nil {
			named[*e.Prev]++
		}
		for _, s := range e.Seen {
			named[s.hash]++
		}
	}
	for range 1 + c.IntN(6) {
		var free []*item
		for _, e := range h.order {
			if held[e.Hash] && named[e.Hash] == 0 {
				free = append(free, e)
			}
		}
		e := free[c.IntN(len(free))]
		left = append(left, e)
		delete(held, e.Hash)
		if e.Prev != nil {
			named[*e.Prev]--
		}
		for _, s := range e.Seen {
			named[s.hash]--
		}
	}
	for ballot := range lives {
		lives[ballot] = g.counts(ballot, held)
	}
	check := func(what string) {
		for ballot, live := range lives {
			r, err := live.Result()
			agree(t, what, g.x, r, err, h.countIn(ballot, held))
		}
	}
	check(fmt.Sprintf("%s, after %d entries left", what, len(left)))
	slices.Reverse(left)
	for _, e := range left {
		held[e.Hash] = true
		for _, live := range lives {
			live.Add(g.ids[e.Hash])
		}
	}
	check(what + ", after they came back")
}
