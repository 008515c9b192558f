package election_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
)

// chooser makes the choices of which a history is made. A [rand.Rand] is one, and so are bytes.
type chooser interface {
	// IntN returns a number from 0 to n−1.
	IntN(n int) int
}

// byteChooser takes choices from bytes, and zeros after them.
type byteChooser struct{ bytes []byte }

func (c *byteChooser) IntN(n int) int {
	if len(c.bytes) == 0 {
		return 0
	}
	b := c.bytes[0]
	c.bytes = c.bytes[1:]
	return int(b) % n
}

// history is a made-up history of an election, of parties that are honest and of some that lie.
type history struct {
	*world
	choose   chooser
	parties  []*party
	open     bool   // the network is: strangers may write
	liars    int    // how many cosigners lie
	ballot   string // content ID of the definition
	def      *item
	config   map[string]any
	rival    string // another ballot of the same uuid; "" if there is none
	sealed   bool
	statutes bool  // the ballot is by rules 3
	ranks    bool  // and people rank options
	crowded  bool  // the roll is larger, so that more votes count
	ready    []any // records of the key's last round, of a sealed ballot

	registrar *party
	roll      []*registered // what the registrar's log had accepted when it was last looked at
	uid       int
}

// party writes a log. An honest one writes one branch, and cites one of each other log.
type party struct {
	name   string
	honest bool
	tips   []*item
	cited  map[string]*item // by log: what it cited last
}

// seeded makes the history of a seed.
func seeded(seed uint64, steps int) *history {
	return newHistory(rand.New(rand.NewPCG(seed, 14)), steps)
}

// newHistory makes a history of about so many entries.
func newHistory(c chooser, steps int) *history {
	return (&history{choose: c}).run(steps)
}

func (h *history) run(steps int) *history {
	h.people()
	h.configure()
	if h.crowded {
		h.registrarActs(h.registrar, 0)
		for range 20 {
			h.register(h.registrar)
		}
	}
	for i := range steps {
		h.step(h.parties[h.choose.IntN(len(h.parties))], i, steps)
		if h.choose.IntN(2) == 0 {
			h.step(h.registrar, i, steps)
		}
	}
	if h.percent(85) {
		h.wrapUp()
	}
	return h
}

func (h *history) percent(p int) bool { return h.choose.IntN(100) < p }

// people makes 3 to 8 parties: cosigners with any quorum, or none, members, and strangers.
func (h *history) people() {
	cosigners := h.choose.IntN(6)
	others := 1 + h.choose.IntN(3)
	if cosigners+others < 3 {
		others = 3 - cosigners
	}
	g := genesis{Network: "net", Cosigners: []string{}, Members: []string{}}
	h.open = cosigners > 1 && h.percent(40)
	lies := h.choose.IntN(3) // nobody, as many as the network withstands, or anybody
	if cosigners > 0 {
		least := cosigners/2 + 1
		g.K = least + h.choose.IntN(cosigners-least+1)
	}
	withstood := 2*g.K - cosigners - 1
	for i := range cosigners {
		p := &party{name: fmt.Sprint("C", i), honest: true}
		switch {
		case lies == 1 && h.liars < withstood, lies == 2 && h.percent(50):
			p.honest = false
			h.liars++
		}
		g.Cosigners = append(g.Cosigners, p.name)
		h.parties = append(h.parties, p)
	}
	for i := range others {
		p := &party{name: fmt.Sprint("M", i), honest: lies == 0 || h.percent(50)}
		if h.open {
			p.name = fmt.Sprint("S", i)
		}
		h.parties = append(h.parties, p)
	}
	if !h.open {
		for _, p := range h.parties {
			g.Members = append(g.Members, p.name)
		}
	}
	h.world = newWorld(g)
	for _, p := range h.parties {
		p.tips, p.cited = []*item{nil}, map[string]*item{}
	}
}

// pick takes one of several values.
func pick[T any](h *history, of ...T) T { return of[h.choose.IntN(len(of))] }

// configure lays down what the ballot is like.
func (h *history) configure() {
	named := len(h.parties)
	if h.open {
		named = len(h.genesis.Cosigners)
	}
	h.registrar = h.parties[h.choose.IntN(named)]
	desks := []any{}
	for _, p := range h.parties {
		if h.percent(40) && len(desks) < 3 {
			desks = append(desks, p.name)
		}
	}
	original := pick(h, 0, 0, 1)
	questions := []any{}
	for i := range 1 + h.choose.IntN(2-original) {
		options, labels := []any{}, map[string]any{}
		for _, o := range []string{"a", "b", "c", "d"}[:2+h.choose.IntN(3)] {
			options, labels[o] = append(options, o), "Label "+o
		}
		most := 1 + h.choose.IntN(2)
		q := map[string]any{"id": fmt.Sprint("q", i), "text": "?", "options": options, "labels": labels,
			"min": int64(h.choose.IntN(most + 1)), "max": int64(most), "seats": int64(1 + h.choose.IntN(2))}
		if h.percent(30) {
			q["threshold"] = map[string]any{"of": pick(h, "registered", "cast", "valid"),
				"more": pick(h, []any{int64(1), int64(2)}, []any{int64(2), int64(3)})}
		}
		questions = append(questions, q)
	}
	h.config = map[string]any{"Action": "define", "registrar": h.registrar.name, "title": "t", "uuid": "B", "questions": questions,
		"voters": pick(h, "both", "both", "both", "both", "card", "desk"), "desks": desks,
		"weights": int64(h.choose.IntN(2)), "late": int64(h.choose.IntN(2)), "original": int64(original),
		"test": int64(0), "overwrite": pick(h, int64(-1), -1, 0, 1, 2), "rules": int64(1), "uid": "def"}
	if h.sealed {
		h.seal()
	}
	if h.statutes {
		h.amend()
	}
	h.ballot = contentOf(&item{Kind: "ballot", Payload: h.config})
}

// step lets a party do something.
func (h *history) step(p *party, at, steps int) {
	switch roll := h.choose.IntN(100); {
	case p == h.registrar && (h.def == nil || roll < 60):
		h.registrarActs(p, at*100/steps)
	case h.def == nil:
		if roll < 10 {
			h.put(p, "witness", nil)
		}
	case slices.Contains(texts(h.config["desks"]), p.name) && roll < 50:
		h.deskActs(p)
	case slices.Contains(h.genesis.Cosigners, p.name) && roll < 70:
		h.cosignerActs(p)
	case roll < 90:
		h.carrierActs(p)
	default:
		h.meddle(p)
	}
}

// put adds an entry to a party's log, after some entries that it has to see.
func (h *history) put(p *party, kind string, payload map[string]any, must ...*item) *item {
	t := h.choose.IntN(len(p.tips))
	prev := p.tips[t]
	forks := !p.honest && prev != nil && h.percent(8)
	if forks {
		for range h.choose.IntN(4) {
			if prev != nil {
				prev = h.prev(prev)
			}
		}
	}
	e := &item{Origin: p.name, Kind: kind, Payload: payload, Seen: []seen{}, Bad: !p.honest && h.percent(2)}
	if prev != nil {
		e.Seq, e.Prev = prev.Seq+1, &prev.Hash
	}
	if payload == nil {
		e.Payload = map[string]any{}
	}
	if kind != "witness" {
		for b := prev; b != nil; b = h.prev(b) { // the same record again breaks a rule of logs
			if b.Kind == kind && contentOf(b) == contentOf(e) {
				e.Bad = true
			}
		}
	}
	for _, m := range must {
		h.cite(p, e, m)
	}
	for _, other := range h.parties {
		if len(other.tips) > 0 && h.percent(30) {
			h.cite(p, e, h.someOf(other))
		}
	}
	e.Hash = hashOf(e)
	if same := h.entries[e.Hash]; same != nil {
		return same
	}
	h.add(e)
	switch {
	case e.Bad && kind != "ballot" && h.percent(80): // most of what is not sound has no successors
	case forks:
		p.tips = append(p.tips, e)
	default:
		p.tips[t] = e
	}
	return e
}

// someOf returns a tip of a party, or an entry a little before it.
func (h *history) someOf(p *party) *item {
	e := p.tips[h.choose.IntN(len(p.tips))]
	for range h.choose.IntN(4) {
		if e != nil && h.percent(40) {
			e = h.prev(e)
		}
	}
	return e
}

// cite adds a citation, unless the log is cited already or an honest party would not.
func (h *history) cite(p *party, e, cited *item) {
	if cited == nil || cited.Origin == p.name {
		return
	}
	for i := range e.Seen {
		if e.Seen[i].origin == cited.Origin {
			return
		}
	}
	if last := p.cited[cited.Origin]; p.honest && last != nil && !h.follows(cited, last) {
		return
	}
	p.cited[cited.Origin] = cited
	e.Seen = append(e.Seen, seen{cited.Origin, cited.Seq, cited.Hash})
}

// fresh makes a payload that names the ballot, and that no other equals.
func (h *history) fresh(action string, fields ...any) map[string]any {
	h.uid++
	p := map[string]any{"Action": action, "ballot": h.ballot, "uid": fmt.Sprint("u", h.uid)}
	for i := 0; i < len(fields); i += 2 {
		p[fields[i].(string)] = fields[i+1]
	}
	return p
}

// registrarActs takes the next step of an election, or one out of line. The progress is in percent.
func (h *history) registrarActs(p *party, progress int) {
	tip := p.tips[h.choose.IntN(len(p.tips))]
	var n *naive
	if tip != nil {
		n = newNaive(h.world, h.ballot, h.past(tip.Hash), h.branchOf(tip))
	}
	if n != nil {
		h.roll = n.newest
	}
	act := func(action string, fields ...any) { h.put(p, "ballot", h.fresh(action, fields...)) }
	switch odd := h.choose.IntN(100); {
	case n == nil:
		h.def = h.put(p, "ballot", h.config)
		h.def.Bad = false
		delete(h.entries, h.def.Hash)
		h.def.Hash = hashOf(h.def)
		h.entries[h.def.Hash] = h.def
	case odd < 4:
		act(pick(h, "open", "closing", "close"), "number", int64(h.choose.IntN(3)), "weight", int64(h.choose.IntN(3)))
	case odd < 25 && (n.open == nil || n.closing == nil || odd < 8):
		h.editRoll(p, n)
	case n.open == nil && len(n.newest) < 3+h.choose.IntN(4):
		h.register(p)
	case n.open == nil:
		count, weight := n.active()
		h.put(p, "ballot", h.opening(count, weight), h.keyed()...)
	case n.closing == nil && progress > 40+h.choose.IntN(60):
		act("closing")
	case n.closing == nil:
		h.carrierActs(p)
	case n.closed == nil && odd < 60:
		act("close")
	default:
		h.put(p, "witness", nil)
	}
}

// active returns the number and weight of active registrations.
func (n *naive) active() (count, weight int64) {
	for _, r := range n.newest {
		if r.active {
			count, weight = count+1, weight+r.weight
		}
	}
	return count, weight
}

// editRoll registers strangely, replaces and withdraws.
func (h *history) editRoll(p *party, n *naive) {
	if len(n.newest) == 0 || h.percent(35) {
		h.register(p)
		return
	}
	r := n.newest[h.choose.IntN(len(n.newest))]
	switch h.choose.IntN(3) {
	case 0:
		h.put(p, "vote", h.fresh("withdraw", "reg", pick(h, r.id, r.id, r.id, "nobody")))
	default:
		h.uid++
		payload := h.registration(r.nuuid, r.uuid, r.weight)
		payload["replaces"] = r.id
		if r.proxy != "" && h.percent(60) {
			payload["proxy"] = r.proxy
		} else {
			h.delegate(payload)
		}
		switch h.choose.IntN(12) {
		case 0:
			payload["uuid"] = "other"
		case 1:
			payload["weight"] = r.weight + 1
		case 2:
			payload["replaces"] = "nobody"
		}
		h.put(p, "vote", payload)
	}
}

func (h *history) registration(nuuid, uuid string, weight int64) map[string]any {
	payload := h.fresh("register", "buuid", "B", "nuuid", nuuid, "uuid", uuid, "weight", weight, "commit", "x")
	desks := texts(h.config["desks"])
	byCard := h.percent(50)
	if h.config["voters"] != "both" && h.percent(90) {
		byCard = h.config["voters"] == "card"
	}
	switch {
	case h.percent(2):
		payload["desk"] = h.anyParty().name
	case len(desks) > 0 && !byCard:
		payload["desk"] = desks[h.choose.IntN(len(desks))]
	default:
		payload["card"] = fmt.Sprint("card", h.uid)
		if h.sealed && h.percent(10) {
			payload["card"] = fmt.Sprint("card", h.choose.IntN(h.uid)) // perhaps another's
		}
	}
	return payload
}

func (h *history) anyParty() *party { return h.parties[h.choose.IntN(len(h.parties))] }

// labels adds what votes say beside for programs of the original, few of them wrong.
func (h *history) labels(payload map[string]any, reg *item) {
	if h.percent(60) {
		return
	}
	payload["nuuid"], payload["uuid"] = reg.Payload["nuuid"], reg.Payload["uuid"]
	switch h.choose.IntN(20) {
	case 0:
		payload["nuuid"] = "other"
	case 1:
		payload["uuid"] = "other"
	case 2:
		payload["buuid"] = pick(h, "B", "other")
	}
	if payload["Action"] == "cast" && h.percent(30) {
		payload["vprim"] = "Label " + pick(h, "a", "a", "b", "None")
		if picked := chosen(payload["choices"])["q0"]; len(picked) == 1 && h.percent(70) {
			payload["vprim"] = "Label " + picked[0]
		}
		if h.percent(20) {
			payload["vprim"] = pick(h, "", "None", "a", "b", "label a")
		}
	}
}

// register registers a voter, once in a while wrongly.
func (h *history) register(p *party) {
	voter := h.choose.IntN(8)
	if h.percent(85) {
		voter = 8 + h.uid
	}
	weight := int64(1)
	if h.config["weights"] == int64(1) {
		weight += int64(h.choose.IntN(5))
	}
	payload := h.registration(fmt.Sprint("v", voter), fmt.Sprint("e", voter), weight)
	switch h.choose.IntN(20) {
	case 0:
		payload["weight"] = int64(10_000_000)
	case 1:
		payload["buuid"] = "other"
	case 2:
		payload["uuid"] = fmt.Sprint("e", h.choose.IntN(8))
	}
	h.delegate(payload)
	h.put(p, "vote", payload)
}

// some returns an entry of the ballot's records that has an action, if there is one.
func (h *history) some(action string, of func(*item) bool) *item {
	var all []*item
	for _, e := range h.order {
		if e.Payload["Action"] == action && e.Payload["ballot"] == h.ballot && of(e) {
			all = append(all, e)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all[h.choose.IntN(len(all))]
}

// voter returns the record of a registration, most often of an accepted one, or nil.
func (h *history) voter(of func(*item) bool) *item {
	if h.percent(10) {
		of = anyItem
	}
	var accepted []*item
	for _, r := range h.roll {
		if of(r.entry) {
			accepted = append(accepted, r.entry)
		}
	}
	if len(accepted) > 0 && h.percent(85) {
		return accepted[h.choose.IntN(len(accepted))]
	}
	return h.some("register", of)
}

func anyItem(*item) bool { return true }

// choices makes choices, few of them bad.
func (h *history) choices() map[string]any {
	choices := map[string]any{}
	for _, q := range h.config["questions"].([]any) {
		q := q.(map[string]any)
		list := []any{}
		for _, o := range texts(q["options"]) {
			if h.percent(40) && (int64(len(list)) < q["max"].(int64) || h.percent(5)) {
				list = append(list, o)
			}
		}
		if q["rule"] != nil {
			list = h.ranked(list)
		}
		if len(list) > 0 || h.percent(50) {
			choices[q["id"].(string)] = list
		}
	}
	if h.percent(4) {
		choices[pick(h, "q0", "no")] = []any{"zz"}
	}
	return choices
}

// carrierActs carries a card's statement, or something that looks like one.
func (h *history) carrierActs(p *party) {
	if again := h.some(pick(h, "cast", "cast", "uncast", "withdraw"), signed); again != nil && h.percent(20) {
		payload := maps.Clone(again.Payload)
		if h.percent(70) {
			h.uid++
			payload["uid"] = fmt.Sprint("u", h.uid)
		}
		h.put(p, "vote", payload, h.someOf(h.registrar))
		return
	}
	reg := h.voter(func(e *item) bool { return e.Payload["card"] != nil })
	if reg == nil {
		h.put(p, "witness", nil)
		return
	}
	payload := h.fresh(pick(h, "cast", "cast", "cast", "cast", "uncast", "withdraw", "challenge"), "reg", contentOf(reg), "n", int64(1+h.choose.IntN(5)))
	switch payload["Action"] {
	case "cast":
		if h.sealed && !h.percent(4) {
			payload["sealed"] = h.sealedChoices(reg)
		} else {
			payload["choices"] = h.choices()
		}
	case "challenge":
		payload["text"] = "not me"
	}
	card, _ := reg.Payload["card"].(string)
	switch h.choose.IntN(40) {
	case 0:
		payload["n"] = int64(0)
	case 1:
		payload["reg"] = "nobody"
	case 2:
		card = "of somebody else"
	}
	payload["sig"] = signature(card, h.statementOf(payload))
	if h.percent(3) && payload["sealed"] == nil {
		payload["choices"] = map[string]any{"q0": []any{"b"}}
	}
	h.labels(payload, reg)
	must := []*item{}
	if h.percent(75) {
		must = append(must, h.registrar.tips[h.choose.IntN(len(h.registrar.tips))])
	}
	h.put(p, "vote", payload, must...)
}

// deskActs serves, votes for voters, and shuts.
func (h *history) deskActs(p *party) {
	own := func(action string) bool {
		for _, tip := range p.tips {
			for e := tip; e != nil; e = h.prev(e) {
				if e.Payload["Action"] == action {
					return true
				}
			}
		}
		return false
	}
	closing := h.some("closing", func(e *item) bool { return e.Origin == h.registrar.name })
	switch odd := h.choose.IntN(100); {
	case !own("serve") && odd < 80, odd < 3:
		must := []*item{h.def}
		if h.percent(80) {
			must[0] = h.registrar.tips[0]
		}
		serve := h.fresh("serve")
		if h.rival != "" && odd%4 == 0 {
			serve["ballot"] = h.rival
		}
		h.put(p, "ballot", serve, must...)
	case closing != nil && !own("shut") && odd < 60, closing != nil && odd < 8:
		h.put(p, "ballot", h.closings("shut", closing), closing)
	case closing != nil && own("shut") && p.honest:
		h.put(p, "witness", nil)
	default:
		h.deskVotes(p)
	}
}

// closings makes a shut or a view.
func (h *history) closings(action string, closing *item) map[string]any {
	h.uid++
	list := []any{closing.Hash}
	switch h.choose.IntN(30) {
	case 0:
		list = []any{"nothing"}
	case 1:
		list = append(list, "nothing")
	case 2:
		for range 64 {
			list = append(list, closing.Hash)
		}
	case 3:
		if other := h.some("closing", anyItem); other != nil {
			list = append(list, other.Hash)
		}
	}
	return map[string]any{"Action": action, "closings": list, "uid": fmt.Sprint("u", h.uid)}
}

// deskVotes casts, uncasts or withdraws for a voter of a desk, or of another's.
func (h *history) deskVotes(p *party) {
	reg := h.voter(func(e *item) bool { return e.Payload["desk"] == p.name })
	must := []*item{}
	if h.percent(80) {
		must = append(must, h.registrar.tips[h.choose.IntN(len(h.registrar.tips))])
	}
	if reg == nil {
		h.put(p, "witness", nil, must...)
		return
	}
	if h.config["original"] == int64(1) && h.percent(50) {
		h.uid++
		vote := map[string]any{"buuid": pick(h, "B", "B", "B", "B", "B", "C"), "nuuid": reg.Payload["nuuid"], "uuid": "its own",
			"uid": fmt.Sprint("u", h.uid)}
		if h.percent(20) {
			vote["Action"] = pick(h, "unregister", "unregister", "withdraw", "uncast", "cast", "frobnicate")
		}
		if h.percent(5) {
			vote["ballot"] = h.ballot
			if h.uid%2 == 0 { // and no voter
				delete(vote, "buuid")
				delete(vote, "nuuid")
				delete(vote, "uuid")
			}
		}
		if vote["Action"] == nil && h.percent(90) {
			vote["vprim"] = pick(h, "a", "b", "Label a", "Label b", "None", "", "label a")
		}
		h.put(p, "vote", vote, must...)
		return
	}
	payload := h.fresh(pick(h, "cast", "cast", "cast", "cast", "uncast", "withdraw"), "reg", contentOf(reg))
	if h.percent(3) {
		payload["reg"] = "nobody"
	}
	if payload["Action"] == "cast" {
		payload["choices"] = h.choices()
		if h.percent(70) {
			payload["slip"] = slipOf(fmt.Sprint("code", h.uid))
			payload["uid"] = fmt.Sprint("slip", h.uid)
		}
	}
	h.labels(payload, reg)
	h.put(p, "vote", payload, must...)
}

// cosignerActs vouches, and views.
func (h *history) cosignerActs(p *party) {
	closing := h.some("closing", func(e *item) bool { return e.Origin == h.registrar.name && !e.Bad })
	viewed := closing == nil
	for _, tip := range p.tips {
		for e := tip; e != nil && closing != nil; e = h.prev(e) {
			viewed = viewed || (e.Payload["Action"] == "view" && slices.Contains(texts(e.Payload["closings"]), closing.Hash))
		}
	}
	must := []*item{}
	for _, other := range h.parties {
		if h.percent(60) {
			must = append(must, other.tips[h.choose.IntN(len(other.tips))])
		}
	}
	switch {
	case closing != nil && ((!viewed && h.percent(30)) || (!p.honest && h.percent(10))):
		view := map[string]any{"Action": "view", "closings": []any{closing.Hash}, "uid": fmt.Sprint("view", len(h.order))}
		if !p.honest {
			view = h.closings("view", closing)
		}
		if p.honest || h.percent(85) {
			must = append([]*item{closing}, must...)
		}
		h.put(p, "ballot", view, must...)
	case h.percent(10):
		h.carrierActs(p)
	default:
		h.put(p, "witness", nil, must...)
	}
}

// meddle does what a party has no right to, or what changes nothing.
func (h *history) meddle(p *party) {
	switch h.choose.IntN(8) {
	case 0:
		h.put(p, "ballot", h.fresh(pick(h, "open", "closing", "close", "serve", "frobnicate"), "number", int64(1), "weight", int64(1)))
	case 1:
		h.put(p, "vote", h.registration("v1", "e1", 1))
	case 2, 3: // a copy of anything
		e := h.order[h.choose.IntN(len(h.order))]
		if e.Kind != "witness" {
			h.put(p, e.Kind, e.Payload, h.def)
		}
	case 4:
		if e := h.some("cast", func(e *item) bool { return e.Payload["slip"] != nil }); e != nil {
			var number int
			fmt.Sscanf(e.Payload["uid"].(string), "slip%d", &number)
			h.put(p, "vote", h.fresh("challenge", "reg", e.Payload["reg"], "text", "no", "code", pick(h, fmt.Sprint("code", number), "guess")))
		}
	case 5:
		if h.uid%3 == 0 {
			h.put(p, "ballot", h.fresh("reschedule", "closes", "later"))
			return
		}
		h.put(p, "ballot", h.fresh("result", "digest", "d"))
	case 6:
		if h.rival == "" {
			rival := maps.Clone(h.config)
			rival["uid"], rival["registrar"] = "rival", p.name
			h.rival = contentOf(&item{Kind: "ballot", Payload: rival})
			h.put(p, "ballot", rival)
		}
	default:
		h.deskVotes(p)
	}
}

// wrapUp lets the cosigners view the closing and the registrar close.
func (h *history) wrapUp() {
	p := h.registrar
	for i := range 3 {
		tip := p.tips[len(p.tips)-1]
		if tip == nil {
			return
		}
		n := newNaive(h.world, h.ballot, h.past(tip.Hash), h.branchOf(tip))
		if n == nil || n.closed != nil {
			return
		}
		count, weight := n.active()
		switch {
		case n.open == nil:
			h.put(p, "ballot", h.opening(count, weight), h.keyed()...)
			continue
		case n.closing == nil:
			h.put(p, "ballot", h.fresh("closing"))
			continue
		}
		views := []*item{}
		for _, c := range h.parties[:len(h.genesis.Cosigners)] {
			must := []*item{n.closing}
			for _, other := range h.parties {
				if h.percent(70) {
					must = append(must, other.tips[h.choose.IntN(len(other.tips))])
				}
			}
			if h.percent(85) {
				view := map[string]any{"Action": "view", "closings": []any{n.closing.Hash}, "uid": fmt.Sprint("last", c.name, i)}
				views = append(views, h.put(c, "ballot", view, must...))
			}
		}
		h.put(p, "ballot", h.fresh("close"), views...)
	}
}
