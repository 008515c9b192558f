package election_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// naive is the second counter of this package: the text of the rules, each rule as it is written,
// in plain maps and loops over everything. It was written without a look at the package and shares
// no code with it, so agreement of both means something. Everything is computed anew for a domain.
type naive struct {
	w      *world
	ballot string
	domain set
	outer  set // of which the close was found, or the same

	official  *item
	def       map[string]any
	registrar string
	desks     []string

	stand                 []*item // what backed returned
	unsealed              bool    // sealed votes are added up as what they say
	log                   []*item // the registrar's, as rule 5 says
	open, closing, closed *item
	regs                  map[string]*registered // accepted ones, by content ID
	newest                []*registered          // in the order of the log

	verdicts   map[string]verdict
	statements map[string]*statement
	challenges [][3]string
}

type verdict struct {
	class, reason string
	facts         map[string]int64
}

// registered is an accepted registration.
type registered struct {
	id, nuuid, uuid, card, desk string
	proxy                       string // voter ID of who holds the vote
	weight                      int64
	class                       string // roll, late or replaced
	active                      bool
	removed                     bool        // before open, by replaces or withdraw
	replaces, replacedBy        *registered // after open
	contested                   bool
	entry                       *item

	cast  map[string]any // the statement that holds, of a sealed ballot
	state string         // what holds: "", cast, uncast, withdrawn, annulled
	held  string         // the event that holds
	vote  map[string][]string
}

type statement struct {
	id       string
	payload  map[string]any
	carriers []*item
}

// countAt counts the past of one entry. If that is a valid close of the ballot, the count is final.
func (w *world) countAt(ballot, at string) *naive {
	e := w.entries[at]
	if n := newNaive(w, ballot, w.past(at), w.branchOf(e)); n != nil && e.Origin == n.registrar && n.closed == e {
		return n.finish()
	}
	return w.countIn(ballot, w.past(at))
}

// countIn counts a domain: up to the first backed close that is valid, or all of it.
func (w *world) countIn(ballot string, domain set) *naive {
	n := newNaive(w, ballot, domain, nil)
	if n == nil {
		return nil
	}
	if n.closed != nil {
		closed := newNaive(w, ballot, w.past(n.closed.Hash), w.branchOf(n.closed))
		closed.outer = domain
		return closed.finish()
	}
	return n.finish()
}

// newNaive finds the definition and goes through the registrar's log: without one given, its backed
// entries. It returns nil if the domain has no official definition of the ballot.
func newNaive(w *world, ballot string, domain set, log []*item) *naive {
	n := &naive{w: w, ballot: ballot, domain: domain, outer: domain, regs: map[string]*registered{}, verdicts: map[string]verdict{},
		statements: map[string]*statement{}}
	if !n.rule1() {
		return nil
	}
	if log == nil {
		for _, e := range n.backed() {
			if e.Origin == n.registrar && n.unrivalled(e) {
				log = append(log, e)
			}
		}
	}
	n.log = log
	n.rule3()
	return n
}

// backed returns the backed entries of the domain.
func (n *naive) backed() []*item {
	if n.stand == nil {
		n.stand = []*item{}
		for _, e := range n.entries() {
			if n.w.backed(e, n.domain) {
				n.stand = append(n.stand, e)
			}
		}
	}
	return n.stand
}

// unrivalled reports whether no backed entry of its log is on another branch. If one is, more
// cosigners lied than the network withstands, and the log is taken up to the fork.
func (n *naive) unrivalled(e *item) bool {
	return !slices.ContainsFunc(n.backed(), func(y *item) bool {
		return y.Origin == e.Origin && !n.w.follows(y, e) && !n.w.follows(e, y)
	})
}

func (n *naive) entries() []*item { return n.w.in(n.domain) }

func (n *naive) finish() *naive {
	for _, e := range n.entries() {
		if n.listed(e) {
			if v, ok := n.judge(e); ok {
				n.verdicts[e.Hash] = v
			}
		}
	}
	n.rule4()
	n.voters()
	return n
}

// Rule 1. The ballot is named by the content ID of its definition, and official in one log only.

func (n *naive) rule1() bool {
	for _, e := range n.entries() {
		if e.Kind != "ballot" || contentOf(e) != n.ballot || !n.w.sound(e) {
			continue
		}
		registrar, said := e.Payload["registrar"].(string)
		if !said {
			registrar = e.Origin
		}
		if e.Origin == registrar && n.named(registrar) {
			n.official, n.def, n.registrar = e, e.Payload, registrar
			n.desks = texts(e.Payload["desks"])
			return true
		}
	}
	return false
}

func (n *naive) named(origin string) bool {
	return slices.Contains(n.w.genesis.Members, origin) || slices.Contains(n.w.genesis.Cosigners, origin)
}

func (n *naive) isDefinition(e *item) bool { return e.Kind == "ballot" && contentOf(e) == n.ballot }

// listed: rule 9, last sentence.
func (n *naive) listed(e *item) bool {
	switch {
	case n.isDefinition(e), e.Payload["ballot"] == n.ballot && (e.Kind == "ballot" || e.Kind == "vote"):
		return true
	case e.Kind == "ballot" && (e.Payload["Action"] == "view" || e.Payload["Action"] == "shut"):
		return slices.ContainsFunc(texts(e.Payload["closings"]), n.isClosing)
	}
	return n.original(e)
}

// isClosing reports whether a hash is that of a closing of this ballot in its registrar's log, accepted
// or not. What others call a closing of it lists nothing: rights first.
func (n *naive) isClosing(hash string) bool {
	e := n.w.entries[hash]
	return e != nil && n.domain[hash] && e.Origin == n.registrar && n.w.sound(e) && e.Kind == "ballot" &&
		e.Payload["Action"] == "closing" && e.Payload["ballot"] == n.ballot
}

// Rule 2. Rights first.

// action is what an entry does, in the words of these rules.
func (n *naive) action(e *item) string {
	if n.isDefinition(e) {
		return "define"
	}
	action, _ := e.Payload["Action"].(string)
	if n.original(e) {
		switch action {
		case "":
			return "cast"
		case "unregister":
			return "withdraw"
		}
	}
	return action
}

func signed(e *item) bool { _, is := e.Payload["sig"]; return e.Kind == "vote" && is }

func (n *naive) isDesk(origin string) bool { return slices.Contains(n.desks, origin) }

func (n *naive) isCosigner(origin string) bool { return slices.Contains(n.w.genesis.Cosigners, origin) }

// excluded: the origin's role has no such action at all.
func (n *naive) excluded(e *item) bool {
	switch action := n.action(e); {
	case signed(e):
		return false
	case action == "define":
		return e.Origin != n.registrar
	case action == "register", action == "open", action == "closing", action == "close", action == "reschedule":
		return e.Origin != n.registrar
	case action == "serve", action == "shut", action == "cast", action == "uncast":
		return !n.isDesk(e.Origin)
	case action == "withdraw":
		return !n.isDesk(e.Origin) && e.Origin != n.registrar
	case action == "view":
		return !n.isCosigner(e.Origin)
	case strings.HasPrefix(action, "key-"), action == "count-sum":
		return !slices.Contains(n.trustees(), e.Origin)
	}
	return false
}

// entitled: the origin has the right to this very event.
func (n *naive) entitled(e *item) bool {
	if n.excluded(e) {
		return false
	}
	switch action := n.action(e); {
	case signed(e):
		return true
	case action == "shut":
		return n.served(e)
	case action == "cast", action == "uncast":
		return n.deskOf(e)
	case action == "withdraw":
		return e.Origin == n.registrar || n.deskOf(e)
	case action == "challenge":
		return n.knowsCode(e)
	}
	return true
}

// deskOf: the event is in the log of its registration's desk, which serves the ballot.
func (n *naive) deskOf(e *item) bool {
	r := n.registrationOf(e)
	return r != nil && r.desk == e.Origin && n.served(e)
}

// served: before the entry, its origin's log serves the ballot as a desk of it.
func (n *naive) served(e *item) bool {
	for s := n.w.prev(e); s != nil; s = n.w.prev(s) {
		if n.serves(s) {
			return true
		}
	}
	return false
}

func (n *naive) serves(s *item) bool {
	return n.isServe(s) && n.w.sound(s) && n.isDesk(s.Origin) && n.seesDefinition(s) && !n.servesAnother(s)
}

func (n *naive) isServe(s *item) bool {
	return s.Kind == "ballot" && s.Payload["Action"] == "serve" && s.Payload["ballot"] == n.ballot
}

// seesDefinition: an official definition is in the past of the entry. There are several if the
// registrar forked its log.
func (n *naive) seesDefinition(s *item) bool {
	for hash := range n.w.past(s.Hash) {
		if d := n.w.entries[hash]; d.Origin == n.registrar && n.isDefinition(d) && n.w.sound(d) {
			return true
		}
	}
	return false
}

// servesAnother: the desk serves another ballot of the same uuid already.
func (n *naive) servesAnother(s *item) bool {
	for e := n.w.prev(s); e != nil; e = n.w.prev(e) {
		if e.Kind != "ballot" || e.Payload["Action"] != "serve" || e.Payload["ballot"] == n.ballot {
			continue
		}
		for hash := range n.w.past(e.Hash) {
			d := n.w.entries[hash]
			if d.Kind == "ballot" && contentOf(d) == e.Payload["ballot"] && d.Payload["registrar"] == d.Origin && n.named(d.Origin) &&
				d.Payload["uuid"] == n.def["uuid"] && slices.Contains(texts(d.Payload["desks"]), e.Origin) {
				return true
			}
		}
	}
	return false
}

// knowsCode: the challenge shows the code on a slip of its registration's desk.
func (n *naive) knowsCode(e *item) bool {
	code, _ := e.Payload["code"].(string)
	r := n.registrationOf(e)
	if r == nil || r.desk == "" {
		return false
	}
	for _, cast := range n.entries() {
		if cast.Kind == "vote" && n.w.sound(cast) && cast.Payload["ballot"] == n.ballot && cast.Payload["Action"] == "cast" &&
			cast.Payload["reg"] == r.id && cast.Payload["slip"] == slipOf(code) && !signed(cast) && n.deskOf(cast) {
			return true
		}
	}
	return false
}

// Rule 8. What has no right in its log but stands with a right in another's is a copy.

func (n *naive) copyOr(e *item) verdict {
	for _, f := range n.entries() {
		if f.Origin != e.Origin && f.Kind == e.Kind && contentOf(f) == contentOf(e) && n.w.sound(f) && n.entitled(f) {
			return verdict{"copy", "copy", nil}
		}
	}
	return refused("not-authorised")
}

func refused(reason string) verdict { return verdict{"refused", reason, nil} }

func administrative(reason string) verdict { return verdict{"administrative", reason, nil} }

// Rule 9. The order of reasons. For what rules 3 and 4 decide, judge returns false unless an earlier
// reason applies.

func (n *naive) judge(e *item) (verdict, bool) {
	if v, refused := n.general(e); refused {
		return v, true
	}
	switch action := n.action(e); {
	case strings.HasPrefix(action, "key-"):
		if n.open != nil && !n.partOfKey(e) {
			return refused("key-mismatch"), true
		}
		return administrative("key"), true
	case strings.HasPrefix(action, "count-"):
		return administrative("count"), true
	case action == "define", action == "view", action == "result", action == "reschedule":
		return n.officers(e, action), true
	case action == "serve", action == "shut":
		return n.officers(e, action), true
	case action == "challenge" && !signed(e):
		n.challenges = append(n.challenges, [3]string{e.Hash, fmt.Sprint(e.Payload["reg"]), fmt.Sprint(e.Payload["text"])})
		return administrative("challenge"), true
	case signed(e):
		n.carry(e)
		return administrative("carrier"), true
	case n.isRegistrars(e):
		return n.offLog(e)
	}
	return verdict{}, false // a desk's event
}

// general gives the reasons up to not-authorised.
func (n *naive) general(e *item) (verdict, bool) {
	switch {
	case !n.w.sound(e):
		return refused("unsound"), true
	case n.malformed(e), n.contradicts(e):
		return refused("malformed"), true
	case n.excluded(e):
		return n.copyOr(e), true
	case n.mismatched(e):
		return refused("ballot-mismatch"), true
	case n.needsRegistration(e) && n.registrationOf(e) == nil:
		return refused("not-registered"), true
	case signed(e) && !n.validSignature(e):
		return refused("not-authorised"), true
	case !n.entitled(e):
		return n.copyOr(e), true
	}
	return verdict{}, false
}

// malformed is the part of the rule that looks at the record and the definition.
func (n *naive) malformed(e *item) bool {
	if n.original(e) || n.isDefinition(e) {
		return false
	}
	p := e.Payload
	action, _ := p["Action"].(string)
	if e.Kind == "ballot" {
		switch action {
		case "view", "shut":
			return len(texts(p["closings"])) > 64
		case "serve", "open", "closing", "close", "result":
			return false
		case "reschedule":
			rules, _ := number(n.def["rules"])
			return rules < 3
		case "key-offer", "key-deal", "key-ready", "count-sum", "count-share":
			return !n.sealed()
		}
		return true
	}
	switch action {
	case "register":
		weight, ok := number(p["weight"])
		_, card := p["card"]
		_, desk := p["desk"]
		return !ok || weight < 1 || weight > 1e6 || card == desk || p["nuuid"] == nil || p["uuid"] == nil ||
			(n.def["voters"] == "card" && desk) || (n.def["voters"] == "desk" && card) || (n.sealed() && !n.flag("weights") && weight != 1)
	case "cast", "uncast", "withdraw", "challenge":
		if _, sealed := p["sealed"]; p["reg"] == nil || (action == "cast" && sealed != n.sealed()) {
			return true
		}
		if _, isText := p["text"].(string); action == "challenge" && !isText {
			return true
		}
		if signed(e) {
			at, ok := number(p["n"])
			choices, _ := p["choices"].(map[string]any)
			return !ok || at < 1 || at > 1<<32 || (action != "cast" && len(choices) > 0)
		}
		return action == "challenge" && p["code"] == nil
	}
	return true
}

// mismatched: buuid is not the ballot's.
func (n *naive) mismatched(e *item) bool {
	buuid, has := e.Payload["buuid"]
	return has && buuid != n.def["uuid"]
}

func (n *naive) needsRegistration(e *item) bool {
	action := n.action(e)
	return action == "cast" || action == "uncast" || action == "withdraw" || action == "challenge"
}

// registrationOf returns the accepted registration of a vote. What was edited out of the roll before
// open is none.
func (n *naive) registrationOf(e *item) *registered {
	if n.original(e) {
		return n.rule7(e)
	}
	id, _ := e.Payload["reg"].(string)
	r := n.regs[id]
	if r == nil || (r.removed && !n.isRegistrars(e)) {
		return nil
	}
	return r
}

// contradicts: what a vote says beside is not what its registration says, or not what was chosen.
func (n *naive) contradicts(e *item) bool {
	id, _ := e.Payload["reg"].(string)
	r := n.regs[id]
	if r == nil || r.removed || !n.needsRegistration(e) {
		return false
	}
	for name, want := range map[string]string{"nuuid": r.nuuid, "uuid": r.uuid} {
		if got, has := e.Payload[name]; has && got != want {
			return true
		}
	}
	_, has := e.Payload["vprim"]
	choices := e.Payload["choices"]
	if !has || e.Payload["Action"] != "cast" || len(n.questions()) != 1 || n.badChoice(choices) {
		return false
	}
	said, bad := n.vprim(e)
	question := n.questions()[0]["id"].(string)
	return bad || !slices.Equal(chosen(said)[question], chosen(choices)[question])
}

func (n *naive) validSignature(e *item) bool {
	r := n.registrationOf(e)
	return r.card != "" && e.Payload["sig"] == signature(r.card, n.w.statementOf(e.Payload))
}

// officers gives the verdicts of records that change no roll.
func (n *naive) officers(e *item, action string) verdict {
	switch action {
	case "define":
		return administrative("define")
	case "result", "reschedule":
		return administrative(action)
	case "view":
		if !n.seesClosings(e) {
			return refused("no-such-closing")
		}
		return administrative("view")
	case "serve":
		if !n.seesDefinition(e) {
			return n.copyOr(e)
		}
	}
	if v, late := n.untimely(e); late {
		return v
	}
	for f := n.w.prev(e); f != nil; f = n.w.prev(f) {
		if (action == "serve" && (n.serves(f) || n.servesAnother(e))) || (action == "shut" && n.shuts(f) && n.sameClosing(e, f)) {
			return refused("already")
		}
	}
	if action == "shut" && !n.seesClosings(e) {
		return refused("no-such-closing")
	}
	return administrative(action)
}

// seesClosings: each named closing is in the past of the entry. In the vectors a shut names a ballot.
func (n *naive) seesClosings(e *item) bool {
	past := n.w.past(e.Hash)
	for _, c := range texts(e.Payload["closings"]) {
		if f := n.w.entries[c]; f == nil || !past[c] || f.Kind != "ballot" || f.Payload["Action"] != "closing" {
			return false
		}
	}
	return true
}

// shuts: an accepted shut of this ballot.
func (n *naive) shuts(f *item) bool {
	if f.Kind != "ballot" || f.Payload["Action"] != "shut" || n.malformed(f) || !n.listed(f) || !n.served(f) {
		return false
	}
	return n.seesClosings(f)
}

// sameClosing: every closing of this ballot that one names is named by the other.
func (n *naive) sameClosing(e, f *item) bool {
	for _, c := range texts(e.Payload["closings"]) {
		if n.isClosing(c) && !slices.Contains(texts(f.Payload["closings"]), c) {
			return false
		}
	}
	return true
}

// Rule 3. The roll, in the order of the registrar's log.

func (n *naive) isRegistrars(e *item) bool {
	if e.Origin != n.registrar || signed(e) || n.original(e) {
		return false
	}
	switch n.action(e) {
	case "register", "open", "closing", "close":
		return true
	case "withdraw": // in the log of the registration's own desk it is the desk's
		id, _ := e.Payload["reg"].(string)
		r := n.regs[id]
		return r == nil || n.open == nil || n.w.follows(n.open, e) || r.desk != n.registrar || !n.served(e)
	}
	return false
}

func (n *naive) rule3() {
	for _, e := range n.log {
		if n.listed(e) && n.isRegistrars(e) {
			if _, refused := n.general(e); !refused {
				n.verdicts[e.Hash] = n.roll(e)
			}
		}
	}
}

func (n *naive) roll(e *item) verdict {
	switch n.action(e) {
	case "register":
		return n.register(e)
	case "withdraw":
		return n.registrarWithdraws(e)
	case "close":
		return n.rule5(e)
	}
	if v, late := n.untimely(e); late {
		return v
	}
	if n.action(e) == "open" {
		return n.opens(e)
	}
	switch {
	case n.open == nil:
		return refused("before-open")
	case n.closing != nil:
		return refused("already")
	}
	n.closing = e
	return administrative("closing")
}

func (n *naive) register(e *item) verdict {
	p := e.Payload
	r := &registered{id: contentOf(e), nuuid: p["nuuid"].(string), uuid: p["uuid"].(string), class: "roll", active: true, entry: e}
	r.card, _ = p["card"].(string)
	r.desk, _ = p["desk"].(string)
	r.proxy, _ = p["proxy"].(string)
	r.weight, _ = number(p["weight"])
	var old *registered
	if replaces, has := p["replaces"].(string); has {
		if old = n.regs[replaces]; old == nil || !old.active {
			return refused("not-registered")
		}
		if old.nuuid != r.nuuid || old.uuid != r.uuid || old.weight != r.weight {
			return refused("malformed")
		}
	}
	if v, late := n.untimely(e); late {
		return v
	}
	reason := "registered"
	switch {
	case old == nil && n.activeOf(r.nuuid) != nil, n.sealed() && n.isAnothers(r.card, old):
		return refused("duplicate-registration")
	case n.open != nil && old == nil && !n.flag("late"):
		return refused("late")
	}
	if why := n.refusesProxy(r, old); why != "" {
		return refused(why)
	}
	switch {
	case n.open == nil && old != nil:
		old.active, old.removed = false, true
	case n.open != nil && old != nil:
		old.active, old.replacedBy, r.replaces = false, r, old
		r.class, reason = "replaced", "replaced"
	case n.open != nil:
		r.class, reason = "late", "late"
	}
	n.regs[r.id] = r
	n.newest = append(n.newest, r)
	return administrative(reason)
}

func (n *naive) flag(name string) bool { v, _ := number(n.def[name]); return v == 1 }

func (n *naive) activeOf(nuuid string) *registered {
	for _, r := range n.newest {
		if r.active && r.nuuid == nuuid {
			return r
		}
	}
	return nil
}

func (n *naive) registrarWithdraws(e *item) verdict {
	r := n.regs[e.Payload["reg"].(string)]
	if r.removed {
		return refused("not-registered")
	}
	if v, late := n.untimely(e); late {
		return v
	}
	if n.open == nil && n.heldBy(r.nuuid, nil) > 0 {
		return refused("proxy-holder")
	}
	if n.open == nil {
		r.active, r.removed = false, true
		return administrative("withdrawn-before-open")
	}
	r.contested = true
	return administrative("contested")
}

func (n *naive) opens(e *item) verdict {
	var count, weight int64
	for _, r := range n.newest {
		if r.active {
			count, weight = count+1, weight+r.weight
		}
	}
	saidNumber, _ := number(e.Payload["number"])
	saidWeight, _ := number(e.Payload["weight"])
	switch {
	case n.open != nil:
		return refused("already")
	case saidNumber != count || saidWeight != weight:
		return refused("roll-mismatch")
	case n.sealed() && !n.namesKey(e):
		return refused("key-mismatch")
	}
	n.open = e
	return administrative("open")
}

// offLog: the registrar's record is not in what rule 5 calls its log.
func (n *naive) offLog(e *item) (verdict, bool) {
	if slices.Contains(n.log, e) {
		return verdict{}, false
	}
	if len(n.inTime(e)) >= n.w.genesis.K && n.w.genesis.K > 0 {
		return refused("forked"), true
	}
	return n.notInTime(e), true
}

// Rule 5. The close, and what is in time.

func (n *naive) rule5(e *item) verdict {
	switch {
	case n.closing == nil:
		return refused("before-closing")
	case n.closed != nil:
		return refused("already")
	case !n.closes(e):
		return refused("early-close")
	}
	n.closed = e
	return administrative("close")
}

// closes: the past of the close holds views of k cosigners, and in it the closing is backed in time.
func (n *naive) closes(z *item) bool {
	past := n.w.past(z.Hash)
	if n.w.genesis.K == 0 {
		return n.w.beforeForks(z, past)
	}
	return len(n.viewers(past)) >= n.w.genesis.K && len(n.w.backers(n.closing, past, n.mayCite)) >= n.w.genesis.K
}

// isView: a view for the closing.
func (n *naive) isView(v *item) bool {
	return v.Kind == "ballot" && n.closing != nil && v.Payload["Action"] == "view" && n.isCosigner(v.Origin) && n.w.sound(v) && !n.malformed(v) &&
		slices.Contains(texts(v.Payload["closings"]), n.closing.Hash) && n.w.past(v.Hash)[n.closing.Hash]
}

func (n *naive) viewers(d set) set {
	cosigners := set{}
	for _, v := range n.w.in(d) {
		if n.isView(v) {
			cosigners[v.Origin] = true
		}
	}
	return cosigners
}

// mayCite: no predecessor of the entry is a view for the closing.
func (n *naive) mayCite(e *item) bool {
	for p := n.w.prev(e); p != nil; p = n.w.prev(p) {
		if n.isView(p) {
			return false
		}
	}
	return true
}

// inTime returns the cosigners whose citations in time back an entry.
func (n *naive) inTime(e *item) set { return n.w.backers(e, n.domain, n.mayCite) }

// timely: an event is backed by citations in time, or stands in the registrar's log up to the
// closing.
func (n *naive) timely(e *item) bool {
	if slices.Contains(n.log, e) && (n.closing == nil || n.w.follows(n.closing, e)) {
		return true
	}
	if n.w.genesis.K == 0 {
		return n.w.backed(e, n.domain)
	}
	return len(n.inTime(e)) >= n.w.genesis.K
}

// untimely gives not-in-time, and forked of what stands in a desk's log.
func (n *naive) untimely(e *item) (verdict, bool) {
	if !n.timely(e) {
		return n.notInTime(e), true
	}
	if n.isRegistrars(e) || n.w.genesis.K == 0 {
		return verdict{}, false
	}
	for _, y := range n.entries() {
		if y.Origin == e.Origin && n.w.sound(y) && !n.w.follows(y, e) && !n.w.follows(e, y) && n.timely(y) {
			return refused("forked"), true
		}
	}
	return verdict{}, false
}

func (n *naive) notInTime(entries ...*item) verdict {
	best := 0
	for _, e := range entries {
		best = max(best, len(n.inTime(e)))
	}
	return verdict{"refused", "not-in-time", map[string]int64{"backed": int64(best), "k": int64(n.w.genesis.K)}}
}

// Rule 4. Votes.

func (n *naive) carry(e *item) {
	id := eventID(n.w.statementOf(e.Payload))
	s := n.statements[id]
	if s == nil {
		s = &statement{id: id, payload: e.Payload}
		n.statements[id] = s
	}
	s.carriers = append(s.carriers, e)
}

func (n *naive) rule4() {
	for _, r := range n.newest {
		if r.card != "" {
			n.card(r)
		} else {
			n.desk(r)
		}
	}
}

// afterOpen: the opening is in the past of an entry.
func (n *naive) afterOpen(e *item) bool { return n.open != nil && n.w.past(e.Hash)[n.open.Hash] }

// heard decides whether a statement takes part.
func (n *naive) heard(s *statement) (verdict, bool) {
	var timely []*item
	for _, e := range s.carriers {
		if n.timely(e) {
			timely = append(timely, e)
		}
	}
	switch {
	case len(timely) == 0:
		return n.notInTime(s.carriers...), false
	case s.payload["Action"] == "cast" && !slices.ContainsFunc(timely, n.afterOpen):
		return refused("before-open"), false
	case s.payload["Action"] == "cast" && !n.sealed() && n.badChoice(s.payload["choices"]):
		return refused("bad-choice"), false
	}
	return verdict{}, true
}

func (n *naive) card(r *registered) {
	var votes, withdraws []*statement
	for _, id := range slices.Sorted(maps.Keys(n.statements)) {
		s := n.statements[id]
		if s.payload["reg"] != r.id {
			continue
		}
		if s.payload["Action"] == "challenge" {
			n.verdicts[id] = administrative("challenge")
			n.challenges = append(n.challenges, [3]string{id, r.id, fmt.Sprint(s.payload["text"])})
			continue
		}
		if v, takesPart := n.heard(s); !takesPart {
			n.verdicts[id] = v
		} else if s.payload["Action"] == "withdraw" {
			withdraws = append(withdraws, s)
		} else {
			votes = append(votes, s)
		}
	}
	byN := func(a, b *statement) int { return cmp.Compare(a.n(), b.n()) }
	slices.SortStableFunc(votes, byN)
	slices.SortStableFunc(withdraws, byN)
	end := int64(1 << 40)
	for i, s := range withdraws {
		n.verdicts[s.id] = refused("unchanged")
		if i == 0 {
			end = s.n()
			n.verdicts[s.id] = verdict{"withdrawn", "withdrawn", nil}
		}
	}
	changes := 0
	for len(votes) > 0 {
		one := votes[:1]
		for len(one) < len(votes) && votes[len(one)].n() == one[0].n() {
			one = votes[:len(one)+1]
		}
		votes = votes[len(one):]
		switch {
		case one[0].n() > end:
			n.set(one, refused("withdrawn"))
		case len(one) == 1 && one[0].payload["Action"] == "uncast" && r.state != "cast":
			n.set(one, refused("unchanged"))
		case n.overLimit(changes):
			n.set(one, refused("overwrite-limit"))
		case len(one) == 1 && !n.proven(one[0], r):
			n.set(one, refused("bad-proof"))
			changes++
		case len(one) > 1:
			n.supersede(r)
			n.set(one, refused("equivocation"))
			r.state, r.held = "annulled", ""
			changes++
		default:
			n.hold(r, one[0].id, one[0].payload["Action"].(string), one[0].choices())
			r.cast = one[0].payload
			changes++
		}
	}
	if len(withdraws) > 0 {
		n.supersede(r)
		r.state, r.held = "withdrawn", withdraws[0].id
	}
}

func (s *statement) n() int64 { v, _ := number(s.payload["n"]); return v }

func (n *naive) set(statements []*statement, v verdict) {
	for _, s := range statements {
		n.verdicts[s.id] = v
	}
}

// overLimit: a vote was changed as often as the ballot allows, the first not counted.
func (n *naive) overLimit(changes int) bool {
	limit, ok := number(n.def["overwrite"])
	return ok && limit >= 0 && int64(changes) > limit
}

func (n *naive) hold(r *registered, id, action string, choices any) {
	n.supersede(r)
	r.state, r.held = action, id
	if action == "cast" {
		n.verdicts[id] = verdict{"counted", "counted", nil}
		r.vote = chosen(choices)
	} else {
		n.verdicts[id] = verdict{"uncast", "uncast", nil}
	}
}

// supersede: what held until now is replaced.
func (n *naive) supersede(r *registered) {
	if r.held != "" {
		n.verdicts[r.held] = verdict{"superseded", "superseded", nil}
	}
}

// desk goes through the events of a registration's desk, in the order of its log.
func (n *naive) desk(r *registered) {
	var events []*item
	for _, e := range n.entries() {
		if n.listed(e) && e.Origin == r.desk && !signed(e) && !n.isRegistrars(e) && n.needsRegistration(e) &&
			n.action(e) != "challenge" && n.registrationOf(e) == r {
			if _, refused := n.general(e); !refused {
				events = append(events, e)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b *item) int { return cmp.Compare(a.Seq, b.Seq) })
	changes := 0
	for _, e := range events {
		action, choices := n.action(e), e.Payload["choices"]
		bad := false
		if n.original(e) {
			choices, bad = n.vprim(e)
		}
		v, late := n.untimely(e)
		switch {
		case late:
		case action == "cast" && !n.afterOpen(e):
			v = refused("before-open")
		case n.afterShut(e):
			v = refused("after-shut")
		case action == "cast" && (bad || n.badChoice(choices)):
			v = refused("bad-choice")
		case action == "withdraw" && r.state == "withdrawn":
			v = refused("unchanged")
		case action == "withdraw":
			n.supersede(r)
			r.state, r.held = "withdrawn", e.Hash
			v = verdict{"withdrawn", "withdrawn", nil}
		case r.state == "withdrawn":
			v = refused("withdrawn")
		case action == "uncast" && r.state != "cast":
			v = refused("unchanged")
		case n.overLimit(changes):
			v = refused("overwrite-limit")
		default:
			n.hold(r, e.Hash, action, choices)
			v = n.verdicts[e.Hash]
			changes++
		}
		n.verdicts[e.Hash] = v
	}
}

// afterShut: the desk shut for this closing before.
func (n *naive) afterShut(e *item) bool {
	for f := n.w.prev(e); f != nil; f = n.w.prev(f) {
		_, abstract := f.Payload["ballot"]
		if n.shuts(f) && (abstract || (n.closing != nil && slices.Contains(texts(f.Payload["closings"]), n.closing.Hash))) {
			return true
		}
	}
	return false
}

func (n *naive) badChoice(choices any) bool {
	of, ok := choices.(map[string]any)
	if !ok && choices != nil {
		return true
	}
	known := map[string]map[string]any{}
	for _, q := range n.questions() {
		known[q["id"].(string)] = q
	}
	for id, list := range of {
		q := known[id]
		if q == nil {
			return true
		}
		picked, ranked := unranked(q, texts(list))
		if !ranked {
			return true
		}
		least, _ := number(q["min"])
		most, _ := number(q["max"])
		if len(picked) > 0 && (int64(len(picked)) < least || int64(len(picked)) > most) {
			return true
		}
		for i, option := range picked {
			if !slices.Contains(texts(q["options"]), option) || slices.Contains(picked[:i], option) {
				return true
			}
		}
	}
	return false
}

func chosen(choices any) map[string][]string {
	vote := map[string][]string{}
	if of, ok := choices.(map[string]any); ok {
		for q, list := range of {
			vote[q] = texts(list)
		}
	}
	return vote
}

func (n *naive) questions() (all []map[string]any) {
	switch list := n.def["questions"].(type) {
	case []any:
		for _, q := range list {
			all = append(all, q.(map[string]any))
		}
	}
	return all
}

// Rule 7. Original clients.

// original: a vote of an original client that belongs to this ballot. It names no registration.
func (n *naive) original(e *item) bool {
	if e.Kind != "vote" || signed(e) || e.Payload["reg"] != nil || !n.flag("original") {
		return false
	}
	switch e.Payload["Action"] {
	case nil, "unregister", "cast", "uncast", "withdraw":
	default:
		return false
	}
	return e.Payload["ballot"] == n.ballot || (e.Payload["ballot"] == nil && e.Payload["buuid"] == n.def["uuid"] && n.served(e))
}

// rule7 returns the newest registration of the voter for this desk in the vote's past.
func (n *naive) rule7(e *item) (newest *registered) {
	past := n.w.past(e.Hash)
	for _, r := range n.newest {
		if r.nuuid == e.Payload["nuuid"] && r.desk == e.Origin && past[r.entry.Hash] && !r.removed {
			newest = r
		}
	}
	return newest
}

// vprim reads the choice of an original client: an option's ID, then its exact label.
func (n *naive) vprim(e *item) (choices any, bad bool) {
	text, _ := e.Payload["vprim"].(string)
	if text == "" || text == "None" {
		return map[string]any{}, false
	}
	q := n.questions()[0]
	options := texts(q["options"])
	for _, id := range options {
		if id == text {
			return map[string]any{q["id"].(string): []any{id}}, false
		}
	}
	for _, id := range options {
		if q["labels"].(map[string]any)[id] == text {
			return map[string]any{q["id"].(string): []any{id}}, false
		}
	}
	return nil, true
}

// voters puts registrations that replaced each other together: rule 3.
func (n *naive) voters() {
	for _, r := range n.newest {
		if r.removed || r.replacedBy != nil {
			continue
		}
		decided := r.state == "withdrawn" || r.state != ""
		for old := r.replaces; old != nil; old = old.replaces {
			switch {
			case old.state == "withdrawn", old.state == "":
			case decided:
				n.supersede(old)
			default:
				decided = true
				if old.state == "cast" {
					n.verdicts[old.held] = verdict{"counted", "replaced-standing", nil}
				}
			}
		}
	}
}

// decides returns the registration that decides what a voter's newest one counts as.
func (r *registered) decides() *registered {
	if r.state != "" {
		return r
	}
	for old := r.replaces; old != nil; old = old.replaces {
		if old.state != "" && old.state != "withdrawn" {
			return old
		}
	}
	return r
}

func (r *registered) isContested() bool {
	return r != nil && (r.contested || r.replaces.isContested())
}

func texts(v any) (list []string) {
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			s, ok := x.(string)
			if !ok {
				s = fmt.Sprint("not a text: ", x)
			}
			list = append(list, s)
		}
	case []string:
		return v
	}
	return list
}

func number(v any) (int64, bool) {
	switch v := v.(type) {
	case int64:
		return v, true
	case int:
		return int64(v), true
	}
	return 0, false
}

func (v verdict) String() string {
	return strings.TrimSuffix(fmt.Sprint(v.class, "/", v.reason, " ", v.facts), " map[]")
}
