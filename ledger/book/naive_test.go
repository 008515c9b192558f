package book_test

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// naive is a second engine, written from the rules in docs/design/spec/books.md and from nothing else. It works
// out everything from the beginning whenever it is asked, and keeps only verdicts, since those
// depend on nothing but the past of an entry.
type naive struct {
	rules    *ledger.Rules
	items    []*item // each after what it names
	verdicts map[*item]string
	pasts    map[*item]set
}

type set map[*item]bool

func (n *naive) past(x *item) set {
	if p := n.pasts[x]; p != nil {
		return p
	}
	p := set{x: true}
	for _, named := range append(slices.Clone(x.seen), x.prev) {
		if named != nil {
			for y := range n.past(named) {
				p[y] = true
			}
		}
	}
	n.pasts[x] = p
	return p
}

// follows reports whether b is a or comes after it in its log.
func follows(b, a *item) bool {
	for ; b != nil; b = b.prev {
		if a == b {
			return true
		}
	}
	return false
}

// backed: k cosigners each have a sound entry in the domain that cites x or a later one of its log. A
// cosigner vouches for its own.
func (n *naive) backed(x *item, d set) bool {
	if !x.sound || !d[x] {
		return false
	}
	if n.rules.Quorum == 0 {
		return true
	}
	who := map[ledger.Origin]bool{x.Origin: slices.Contains(n.rules.Cosigners, x.Origin)}
	for e := range d {
		if slices.Contains(n.rules.Cosigners, e.Origin) && e.sound && slices.ContainsFunc(e.seen, func(s *item) bool { return follows(s, x) }) {
			who[e.Origin] = true
		}
	}
	count := 0
	for _, yes := range who {
		if yes {
			count++
		}
	}
	return count >= n.rules.Quorum
}

// counts is rule 1: how far a log counts in a domain.
func (n *naive) counts(x *item, d set, frozen map[ledger.Origin]uint64) bool {
	if !d[x] || !x.sound {
		return false
	}
	from, isFrozen := frozen[x.Origin]
	forked, next := false, set{}
	for a := range d {
		if a.Origin != x.Origin || !a.sound {
			continue
		}
		forked, next[a.prev] = forked || next[a.prev], true
		if !follows(a, x) && !follows(x, a) && n.backed(a, d) {
			return false // another branch is backed
		}
	}
	switch {
	case !forked && !isFrozen:
		return true
	case n.rules.Quorum == 0:
		return !isFrozen || x.Seq < from
	}
	return n.backed(x, d)
}

func refused(verdict string) bool { return verdict[0] == 'r' }

// line is a book's events that count, in order, up to an entry of its writer.
type line struct {
	def    *book.Definition
	events []*item
}

func namedBook(e *item) record.ContentID {
	if e.event.Action == book.ActionCreate && e.event.Malformed == "" {
		return e.event.Content
	}
	return e.event.Book
}

// line returns nil if the book was not created up to there.
func (n *naive) line(id record.ContentID, last *item) *line {
	var events []*item
	for e := last; e != nil; e = e.prev {
		if e.event.Kind != book.Kind || namedBook(e) != id || refused(n.verdict(e)) {
			continue
		}
		if d, ok := e.event.Body.(*book.Definition); ok {
			l := &line{def: d}
			if d.Continues != nil {
				old, at := n.continued(e, d)
				l.events = n.line(namedBook(old), at).events
			} else if d.Renews != nil {
				l.events = n.line(*d.Renews, e.prev).events
			}
			l.events = slices.DeleteFunc(slices.Clone(l.events), func(e *item) bool { _, ok := e.event.Body.(*book.Proposal); return ok })
			slices.Reverse(events)
			l.events = append(l.events, events...)
			return l
		}
		events = append(events, e)
	}
	return nil
}

// creation finds where a book was created in the past of an entry.
func (n *naive) creation(id record.ContentID, d set) *item {
	for _, e := range n.items {
		if _, ok := e.event.Body.(*book.Definition); ok && d[e] && e.event.Content == id && !refused(n.verdict(e)) {
			return e
		}
	}
	return nil
}

func (n *naive) find(d set, content record.ContentID, fits func(*item) bool) *item {
	for _, e := range n.items {
		if d[e] && e.event.Kind == book.Kind && e.event.Content == content && fits(e) && !refused(n.verdict(e)) {
			return e
		}
	}
	return nil
}

// continued returns the creation of the book that another one continues, and the last entry that it
// takes over; nil if there is no such proposal, and no entry if too few trustees agree.
func (n *naive) continued(e *item, d *book.Definition) (old, last *item) {
	past := n.past(e)
	proposal := n.find(past, *d.Continues, func(p *item) bool {
		body, ok := p.event.Body.(*book.Proposal)
		return ok && body.Continues != nil && follows(e, p)
	})
	if proposal == nil {
		return nil, nil
	}
	old = n.creation(proposal.event.Book, past)
	if rulesOf(old) > d.RulesOf() {
		return nil, nil
	}
	agreed := 0
	for _, trustee := range old.event.Body.(*book.Definition).Trustees {
		if slices.ContainsFunc(d.Approvals, func(a record.ContentID) bool {
			return n.find(past, a, func(e *item) bool {
				body, ok := e.event.Body.(*book.Approval)
				return ok && body.Proposal == *d.Continues && e.Origin == trustee
			}) != nil
		}) {
			agreed++
		}
	}
	if 2*agreed > len(old.event.Body.(*book.Definition).Trustees) {
		c := proposal.event.Body.(*book.Proposal).Continues
		last = n.entry(past, old.Origin, c.Seq, c.Hash)
	}
	return old, last
}

func (n *naive) entry(d set, o ledger.Origin, seq uint64, hash ledger.Hash) *item {
	for e := range d {
		if e.Origin == o && e.Seq == seq && e.Hash == hash {
			return e
		}
	}
	return nil
}

func rulesOf(created *item) int { return created.event.Body.(*book.Definition).RulesOf() }

// knows reports whether who counts a book by its rules can count another one.
func (n *naive) knows(l *line, id record.ContentID, past set) bool {
	return rulesOf(n.creation(id, past)) <= l.def.RulesOf()
}

// verdict returns "class/reason" of the past of an entry.
func (n *naive) verdict(e *item) string {
	if v, ok := n.verdicts[e]; ok {
		return v
	}
	v := n.judge(e)
	n.verdicts[e] = v
	return v
}

// again reports whether the same proposal or approval stands before in the same log.
func (n *naive) again(e *item) bool {
	for p := e.prev; p != nil; p = p.prev {
		if p.event.Kind == book.Kind && p.event.Content == e.event.Content && !refused(n.verdict(p)) {
			return true
		}
	}
	return false
}

func (n *naive) judge(e *item) string {
	if !e.sound {
		return "refused/unsound"
	}
	if e.event.Malformed != "" {
		return "refused/malformed"
	}
	past := n.past(e)
	switch body := e.event.Body.(type) {
	case *book.Definition:
		if body.Writer != e.Origin {
			return "refused/not-authorised"
		}
		if body.Continues != nil {
			old, last := n.continued(e, body)
			if old == nil {
				return "refused/unknown-target"
			}
			if last == nil {
				return "refused/not-approved"
			}
		}
		if body.Renews != nil {
			old := n.line(*body.Renews, e.prev)
			if old == nil || old.def.RulesOf() >= body.RulesOf() {
				return "refused/unknown-target"
			}
			if fmt.Sprint(old.def.Trustees, old.def.Approver, old.def.Above) != fmt.Sprint(body.Trustees, body.Approver, body.Above) {
				return "refused/not-approved"
			}
		}
		if n.again(e) {
			return "refused/duplicate"
		}
		return "counted/counted"
	case *book.Account:
		if body.Class == book.Liability || body.Class == book.Receivable {
			if created := n.creation(e.event.Book, past); created == nil || rulesOf(created) < book.OwedRulesVersion {
				return "refused/malformed"
			}
		}
	case *book.Approval:
		created := n.creation(e.event.Book, past)
		if created == nil {
			return "refused/unknown-book"
		}
		def := created.event.Body.(*book.Definition)
		proposal := n.find(past, body.Proposal, func(p *item) bool {
			_, ok := p.event.Body.(*book.Proposal)
			return ok && p.event.Book == e.event.Book
		})
		approves, agrees := def.Approver == e.Origin, slices.Contains(def.Trustees, e.Origin)
		if proposal != nil && proposal.event.Body.(*book.Proposal).Continues != nil {
			approves = false
		} else if proposal != nil {
			agrees = false
		}
		switch {
		case !approves && !agrees:
			return "refused/not-authorised"
		case proposal == nil:
			return "refused/unknown-target"
		case n.again(e):
			return "refused/duplicate"
		}
		return "informational/approve"
	case *book.Proposal:
		if c := body.Continues; c != nil {
			created := n.creation(e.event.Book, past)
			if created == nil {
				return "refused/unknown-book"
			}
			last := n.entry(past, created.Origin, c.Seq, c.Hash)
			if last == nil || !last.sound || n.line(e.event.Book, last) == nil {
				return "refused/unknown-target"
			}
			if n.again(e) {
				return "refused/duplicate"
			}
			return "informational/propose"
		}
	}
	created := n.creation(e.event.Book, past)
	switch {
	case created == nil:
		return "refused/unknown-book"
	case created.Origin != e.Origin:
		return "refused/not-authorised"
	}
	l := n.line(e.event.Book, e.prev)
	if l == nil {
		return "refused/unknown-book" // it was created on another branch
	}
	return n.own(l, e, past)
}

// What follows looks a book up in its line.

func (l *line) account(id record.ContentID) *book.Account {
	for _, e := range l.events {
		if a, ok := e.event.Body.(*book.Account); ok && e.event.Content == id {
			return a
		}
	}
	return nil
}

func (l *line) retired(id record.ContentID) bool {
	return slices.ContainsFunc(l.events, func(e *item) bool { r, ok := e.event.Body.(*book.Retire); return ok && r.Of == id })
}

func (l *line) usable(id record.ContentID) *book.Account {
	if l.retired(id) {
		return nil
	}
	return l.account(id)
}

func (l *line) fund(id record.ContentID) *book.Fund {
	for _, e := range l.events {
		if f, ok := e.event.Body.(*book.Fund); ok && e.event.Content == id {
			return f
		}
	}
	return nil
}

func (l *line) hasFund(id record.ContentID) bool { return l.fund(id) != nil && !l.retired(id) }

func (l *line) posted(id record.ContentID) *item {
	for _, e := range l.events {
		if _, ok := e.event.Body.(*book.Transaction); ok && e.event.Content == id {
			return e
		}
	}
	return nil
}

func transaction(e *item) *book.Transaction { t, _ := e.event.Body.(*book.Transaction); return t }

func (l *line) reversed(of *item) bool {
	return slices.ContainsFunc(l.events, func(e *item) bool {
		t := transaction(e)
		return t != nil && t.Type == book.Correction && *t.Target == of.event.Content
	})
}

// moved returns the moves of a transaction, those of a correction turned round.
func (l *line) moved(t *book.Transaction) (moves []book.Move) {
	if t.Type != book.Correction {
		return t.Moves
	}
	for _, m := range transaction(l.posted(*t.Target)).Moves {
		moves = append(moves, book.Move{From: m.To, To: m.From, Fund: m.Fund, Units: m.Units})
	}
	return moves
}

func net(moves []book.Move, fits func(account, fund record.ContentID) bool) (sum int64) {
	for _, m := range moves {
		if fits(m.To, m.Fund) {
			sum += m.Units
		}
		if fits(m.From, m.Fund) {
			sum -= m.Units
		}
	}
	return sum
}

func (l *line) holding(id record.ContentID, asset book.Asset) bool {
	a := l.account(id)
	return a.Class == book.Holding && a.Asset == asset
}

func (l *line) balance(at book.Cell) (sum int64) {
	for _, e := range l.events {
		if t := transaction(e); t != nil {
			sum += net(l.moved(t), func(a, f record.ContentID) bool { return at == book.Cell{Account: a, Fund: f} })
		}
	}
	return sum
}

// open returns what is open of a promise, by going through everything that names it.
func (l *line) open(id record.ContentID) int64 {
	var promise *book.Promise
	open, released, settled := int64(0), false, map[record.ContentID]int64{}
	for _, e := range l.events {
		switch body := e.event.Body.(type) {
		case *book.Promise:
			if e.event.Content == id {
				promise, open = body, body.Units
			}
		case *book.Release:
			if body.Promise == id {
				open, released = 0, true
			}
		case *book.Transaction:
			if body.Type == book.Correction && !released {
				open += settled[*body.Target]
			}
			if body.Promise != nil && *body.Promise == id {
				settled[e.event.Content] = min(open, l.netThere(promise, l.moved(body)))
				open -= settled[e.event.Content]
			}
		}
	}
	return open
}

// netThere returns the net amount of moves in the account or the fund that a promise is about.
func (l *line) netThere(p *book.Promise, moves []book.Move) int64 {
	if p.Account != nil {
		return max(0, -net(moves, func(a, f record.ContentID) bool { return a == *p.Account && f == p.Fund }))
	}
	return max(0, net(moves, func(a, f record.ContentID) bool { return f == p.Fund && l.holding(a, p.Asset) }))
}

func (l *line) promise(id record.ContentID) *book.Promise {
	for _, e := range l.events {
		if p, ok := e.event.Body.(*book.Promise); ok && e.event.Content == id {
			return p
		}
	}
	return nil
}

func (l *line) committed(at book.Cell) (sum int64) {
	for _, e := range l.events {
		if p, ok := e.event.Body.(*book.Promise); ok && p.Account != nil && at == (book.Cell{Account: *p.Account, Fund: p.Fund}) {
			sum += l.open(e.event.Content)
		}
	}
	return sum
}

func limitOf(a *book.Account, fund record.ContentID) book.Limit {
	if l, ok := a.Except[fund]; ok {
		return l
	}
	return a.Limit
}

// with returns the line as it would be with one event more.
func (l *line) with(e *item) *line { return &line{l.def, append(slices.Clone(l.events), e)} }

// own judges what a book's writer says in it.
func (n *naive) own(l *line, e *item, past set) string {
	unknown, last, informational := "", "", ""
	switch body := e.event.Body.(type) {
	case *book.Transaction:
		return n.transaction(l, e, body, past)
	case *book.Account:
		for fund := range body.Except {
			if !l.hasFund(fund) {
				unknown = "fund"
			}
		}
	case *book.Rename:
		if l.account(body.Of) == nil && l.fund(body.Of) == nil {
			unknown = "account"
		}
	case *book.Retire:
		unknown = l.unretirable(body.Of)
	case *book.Promise:
		informational = "pledge"
		if body.Account != nil {
			informational = ""
			a := l.usable(*body.Account)
			if a == nil || a.Class != book.Holding {
				unknown = "account"
				break
			}
			at := book.Cell{Account: *body.Account, Fund: body.Fund}
			if limit := limitOf(a, body.Fund); limit.Refuse && l.balance(at)-l.committed(at)-body.Units < limit.Least {
				last = "insufficient"
			}
		}
		if !l.hasFund(body.Fund) {
			unknown = "fund"
		}
	case *book.Release:
		if l.promise(body.Promise) == nil {
			unknown = "promise"
		}
	case *book.Proposal:
		informational, unknown = "propose", l.unknown(body.Type, body.Moves, body.Target)
	case *book.Assertion:
		informational = "assertion"
		if l.account(body.Account) == nil {
			unknown = "account"
		}
	}
	switch {
	case unknown != "":
		return "refused/unknown-" + unknown
	case slices.ContainsFunc(l.events, func(old *item) bool { return old.event.Content == e.event.Content }):
		return "refused/duplicate"
	case last != "":
		return "refused/" + last
	case informational != "":
		return "informational/" + informational
	}
	return "counted/counted"
}

func (l *line) unretirable(id record.ContentID) string {
	if l.retired(id) || (l.account(id) == nil && l.fund(id) == nil) {
		return "account"
	}
	if l.fund(id) != nil {
		for _, asset := range []book.Asset{first, other} {
			if l.held(id, asset) != 0 {
				return "fund"
			}
		}
		for _, e := range l.events {
			a, ok := e.event.Body.(*book.Account)
			if ok && (a.Class == book.Liability || a.Class == book.Receivable) && l.balance(book.Cell{Account: e.event.Content, Fund: id}) != 0 {
				return "fund"
			}
		}
		return ""
	}
	for _, e := range l.events {
		if _, ok := e.event.Body.(*book.Fund); ok && l.balance(book.Cell{Account: id, Fund: e.event.Content}) != 0 {
			return "account"
		}
	}
	return ""
}

func (l *line) held(fund record.ContentID, asset book.Asset) (sum int64) {
	for _, e := range l.events {
		if a, ok := e.event.Body.(*book.Account); ok && a.Class == book.Holding && a.Asset == asset {
			sum += l.balance(book.Cell{Account: e.event.Content, Fund: fund})
		}
	}
	return sum
}

// classes says between which classes the moves of a type go.
var classes = map[book.Type][]string{
	book.Donation:   {"income holding", "holding spending", "owed owed"},
	book.InKind:     {"income holding", "holding spending", "owed owed"},
	book.Payment:    {"holding spending", "payable spending", "holding payable", "owed owed"},
	book.Fee:        {"holding spending"},
	book.Transfer:   {"holding holding"},
	book.Exchange:   {"holding equity", "equity holding"},
	book.FundChange: {"holding equity", "equity holding"},
	book.Refund:     {"holding income", "spending holding"},
}

// fits reports whether a move of a type may go between two classes. What is owed stands where money does, and moves
// wherever money moves; but money alone moves in transfers only.
func fits(t book.Type, from, to book.Class) bool {
	as := func(c book.Class) string {
		if c == book.Liability || c == book.Receivable {
			return "holding"
		}
		return string(c)
	}
	way := as(from) + " " + as(to)
	return slices.Contains(classes[t], way) || (way == "holding holding" && slices.Contains(classes[t], "owed owed") && (as(from) != string(from) || as(to) != string(to)))
}

// unknown says which account, fund or target there is not, or not such as is needed.
func (l *line) unknown(t book.Type, moves []book.Move, target *record.ContentID) string {
	var of *book.Transaction
	if target != nil {
		if e := l.posted(*target); e != nil {
			of = transaction(e)
		}
	}
	if t == book.Correction && of != nil {
		moves = of.Moves
	}
	income := false
	for i, m := range moves {
		from, to := l.usable(m.From), l.usable(m.To)
		if from == nil || to == nil || from.Asset != to.Asset {
			return "account"
		}
		way := string(from.Class) + " " + string(to.Class)
		income = income || from.Class == book.Income
		switch t {
		case book.Correction:
		case book.Opening:
			if from.Class != book.Equity && to.Class != book.Equity {
				return "account"
			}
		case book.Exchange, book.FundChange:
			if way != classes[t][i] {
				return "account"
			}
		default:
			if !fits(t, from.Class, to.Class) {
				return "account"
			}
		}
		if t != book.Refund || of == nil {
			continue
		}
		switch of.Type {
		case book.Payment:
			if from.Class != book.Spending {
				return "account"
			}
		case book.Donation, book.InKind:
			if to.Class != book.Income || !slices.ContainsFunc(of.Moves, func(gift book.Move) bool { return gift.From == m.To }) {
				return "account"
			}
		}
	}
	if ((t == book.Donation || t == book.InKind) && !income) || (t == book.Exchange && l.account(moves[0].From).Asset == l.account(moves[1].From).Asset) {
		return "account"
	}
	for _, m := range moves {
		if !l.hasFund(m.Fund) {
			return "fund"
		}
	}
	if target != nil && of == nil {
		return "target"
	}
	return ""
}

// transaction goes through the reasons in their order.
func (n *naive) transaction(l *line, e *item, t *book.Transaction, past set) string {
	if u := l.unknown(t.Type, t.Moves, t.Target); u != "" {
		return "refused/unknown-" + u
	}
	source := n.source(l, e, t, past)
	if source == "unknown-target" {
		return "refused/unknown-target"
	}
	if t.Promise != nil && l.promise(*t.Promise) == nil {
		return "refused/unknown-promise"
	}
	for _, old := range l.events {
		if o := transaction(old); o != nil && o.Ref == t.Ref {
			if bytes.Equal(old.payload, e.payload) {
				return "refused/duplicate"
			}
			return "refused/ref-conflict"
		}
	}
	for _, old := range l.events {
		if c, ok := old.event.Body.(*book.Close); ok && t.Date <= c.Date {
			return "refused/closed-period"
		}
	}
	if t.Type == book.Correction && t.Date < transaction(l.posted(*t.Target)).Date {
		return "refused/closed-period"
	}
	if source != "" {
		return "refused/" + source
	}
	if reason := l.target(t); reason != "" {
		return "refused/" + reason
	}
	moves := l.moved(t)
	for _, most := range l.def.Above {
		if -net(moves, func(a, _ record.ContentID) bool { return l.holding(a, most.Asset) }) > most.Units && !n.approved(l, e, t, past) {
			return "refused/not-approved"
		}
	}
	for _, asset := range []book.Asset{first, other} {
		if l.turnover(asset) > math.MaxInt64-l.sum(moves, asset) {
			return "refused/overflow"
		}
	}
	after := l.with(e)
	breach := false
	for _, m := range moves {
		for _, id := range []record.ContentID{m.From, m.To} {
			a, at := l.account(id), book.Cell{Account: id, Fund: m.Fund}
			falls := net(moves, func(a, f record.ContentID) bool { return at == book.Cell{Account: a, Fund: f} }) < 0
			if a.Class != book.Holding || !falls {
				continue
			}
			limit := limitOf(a, m.Fund)
			if limit.Refuse && after.balance(at)-after.committed(at) < limit.Least {
				return "refused/insufficient"
			}
			breach = breach || (!limit.Refuse && after.balance(at) < limit.Least)
		}
	}
	if breach || l.breaksTerms(after, t, moves) {
		return "counted/breach"
	}
	return "counted/counted"
}

func (l *line) sum(moves []book.Move, asset book.Asset) (sum int64) {
	for _, m := range moves {
		if l.account(m.From).Asset == asset {
			sum += m.Units
		}
	}
	return sum
}

func (l *line) turnover(asset book.Asset) (sum int64) {
	for _, e := range l.events {
		if t := transaction(e); t != nil {
			sum += l.sum(l.moved(t), asset)
		}
	}
	return sum
}

func (l *line) refunded(of record.ContentID, asset book.Asset) (sum int64) {
	for _, e := range l.events {
		if t := transaction(e); t != nil && t.Type == book.Refund && *t.Target == of && !l.reversed(e) {
			sum += l.sum(t.Moves, asset)
		}
	}
	return sum
}

// target judges what is corrected or refunded.
func (l *line) target(t *book.Transaction) string {
	if t.Target == nil {
		return ""
	}
	e := l.posted(*t.Target)
	of := transaction(e)
	if t.Type == book.Correction {
		if of.Type == book.Correction || l.refunded(*t.Target, first)+l.refunded(*t.Target, other) > 0 {
			return "not-reversible"
		}
		if l.reversed(e) {
			return "already-reversed"
		}
		return ""
	}
	if l.reversed(e) || !slices.Contains([]book.Type{book.Donation, book.InKind, book.Payment}, of.Type) {
		return "not-refundable"
	}
	for _, asset := range []book.Asset{first, other} {
		given := int64(0)
		for _, m := range of.Moves {
			a, b := l.account(m.From), l.account(m.To)
			if a.Asset == asset && ((of.Type == book.Payment && b.Class == book.Spending) || (of.Type != book.Payment && a.Class == book.Income)) {
				given += m.Units
			}
		}
		if l.refunded(*t.Target, asset)+l.sum(t.Moves, asset) > given {
			return "exceeds-gift"
		}
	}
	return ""
}

func (n *naive) approved(l *line, e *item, t *book.Transaction, past set) bool {
	if t.Proposal == nil || t.Approval == nil {
		return false
	}
	proposed := false
	for _, old := range l.events {
		if p, ok := old.event.Body.(*book.Proposal); ok && old.event.Content == *t.Proposal {
			proposed = fmt.Sprint(p.Type, p.Moves, id(p.Target)) == fmt.Sprint(t.Type, t.Moves, id(t.Target))
		}
		if o := transaction(old); o != nil && o.Proposal != nil && *o.Proposal == *t.Proposal {
			return false // it is used up
		}
	}
	return proposed && n.find(past, *t.Approval, func(a *item) bool {
		body, ok := a.event.Body.(*book.Approval)
		return ok && body.Proposal == *t.Proposal && a.event.Book == e.event.Book
	}) != nil
}

func id(p *record.ContentID) (id record.ContentID) {
	if p != nil {
		id = *p
	}
	return id
}

// source judges the entry that is accepted or adopted.
func (n *naive) source(l *line, e *item, t *book.Transaction, past set) string {
	if t.Source == nil {
		return ""
	}
	s := n.entry(past, t.Source.Origin, t.Source.Seq, t.Source.Hash)
	if s == nil {
		return "not-seen"
	}
	switch body := s.event.Body.(type) {
	case *book.Unbooked:
		if !s.sound {
			return "unknown-target"
		}
	case *book.Transaction:
		if body.Pays == nil || *body.Pays != e.event.Book || refused(n.verdict(s)) || !n.knows(l, s.event.Book, past) || !n.counts(s, past, nil) {
			return "unknown-target"
		}
		for c := range past { // a book that continues the payer's may correct it too
			if o := transaction(c); o != nil && o.Type == book.Correction && *o.Target == s.event.Content && !refused(n.verdict(c)) && n.counts(c, past, nil) && n.knows(l, c.event.Book, past) &&
				n.line(c.event.Book, c).posted(s.event.Content) == s {
				return "unknown-target"
			}
		}
		payer, income := n.line(s.event.Book, s), int64(0)
		for _, asset := range []book.Asset{first, other} {
			paid := max(0, -net(payer.moved(body), func(a, _ record.ContentID) bool { return payer.holding(a, asset) }))
			taken := int64(0)
			for _, m := range t.Moves {
				if a := l.account(m.From); a.Class == book.Income && a.Asset == asset {
					taken += m.Units
				}
			}
			if income += taken; taken != paid {
				return "unknown-target"
			}
		}
		if income == 0 {
			return "unknown-target"
		}
	default:
		return "unknown-target"
	}
	if s.Origin != e.Origin && !n.backed(s, past) {
		return "not-backed"
	}
	for _, old := range l.events {
		if o := transaction(old); o != nil && o.Source != nil && !l.reversed(old) && n.entry(past, o.Source.Origin, o.Source.Seq, o.Source.Hash).event.Content == s.event.Content {
			return "already-booked"
		}
	}
	return ""
}

// breaksTerms holds a transaction against the terms of its funds.
func (l *line) breaksTerms(after *line, t *book.Transaction, moves []book.Move) bool {
	for _, m := range moves {
		f, asset := l.fund(m.Fund), l.account(m.From).Asset
		if len(f.Terms.Categories) == 0 {
			continue
		}
		before, now := l.usage(m.Fund, asset), after.usage(m.Fund, asset)
		if now.spent > before.spent {
			if t.Type != book.Correction && (t.Category == "" || !slices.Contains(append(f.Terms.Categories, f.Terms.Administration), t.Category) || !slices.Contains(f.Terms.Purposes, t.Purpose)) {
				return true
			}
			if asset == first && now.spent > f.Terms.Budget[0].Units {
				return true
			}
		}
		if (now.administration > before.administration || now.base < before.base) && now.administration > 0 &&
			(now.base <= 0 || now.administration*f.Terms.Cap[1] > now.base*f.Terms.Cap[0]) {
			return true
		}
	}
	return false
}

type used struct{ spent, administration, base int64 }

// usage goes through all transactions that were not reversed.
func (l *line) usage(fund record.ContentID, asset book.Asset) (u used) {
	for _, e := range l.events {
		t := transaction(e)
		if t == nil || t.Type == book.Correction || l.reversed(e) {
			continue
		}
		for _, m := range t.Moves {
			from, to := l.account(m.From), l.account(m.To)
			if m.Fund != fund || from.Asset != asset {
				continue
			}
			if to.Class == book.Spending {
				u.spent += m.Units
				if t.Category != "" && t.Category == l.fund(fund).Terms.Administration {
					u.administration += m.Units
				}
			}
			if from.Class == book.Spending {
				u.spent -= m.Units
			}
			switch { // what came in counts, whether it is paid or owed
			case (t.Type == book.Donation || t.Type == book.InKind) && from.Class == book.Income, t.Type == book.Opening && to.Class == book.Holding:
				u.base += m.Units
			case t.Type == book.Refund && to.Class == book.Income, t.Type == book.Opening && from.Class == book.Holding:
				u.base -= m.Units
			}
		}
	}
	return u
}
