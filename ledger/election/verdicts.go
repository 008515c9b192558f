package election

import (
	"fmt"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// report builds a result: a verdict for every event, and the details that accompany the sums.
type report struct {
	*tally
	result    *Result
	strangers []*event // events that are unauthorized in their log, and may be copies
}

// origins summarizes the logs in which a record's content is authorized.
type origins struct {
	log  uint32
	many bool
	any  bool
}

// report returns the current result. An error, other than an aborted count, indicates a bug in this
// program.
func (t *tally) report() (*Result, error) {
	t.recountChanged()
	r := t.begin()
	var beside sync.WaitGroup
	// The flags need only the roll, so they are computed concurrently.
	beside.Go(func() { r.result.Flags = t.flags() })
	r.result.Verdicts = make(count.Verdicts, 0, t.verdicts())
	r.events()
	r.votes()
	r.signedChallenges()
	beside.Go(r.result.Verdicts.Sort) // nothing below reads the verdicts
	r.result.Registrations, r.result.Beside, r.result.Sealed = t.states(), t.beside(), t.sealedVotes()
	beside.Wait()
	if err := t.steps.ended(); err != nil {
		return nil, err
	}
	err := r.check()
	return r.result, err
}

// verdicts estimates the number of verdicts.
func (t *tally) verdicts() int {
	n := len(t.ballot.events)
	for _, i := range t.ballot.events {
		if t.ev.list[i].is(carrier) {
			n++
		}
	}
	return n
}

// begin starts a report with the parts that do not need a full scan.
func (t *tally) begin() *report {
	r := &report{tally: t, result: &Result{Definition: t.def, K: t.k, Phase: PhaseDefined}}
	if t.opened != nil {
		r.result.Opened, r.result.Phase = r.place(t.opened), PhaseOpen
	}
	if t.closing != nil {
		r.result.Closing, r.result.Phase = r.place(t.closing), PhaseClosing
	}
	if t.closed != nil {
		r.result.Close, r.result.Phase = r.place(t.closed), PhaseClosed
	}
	r.result.Questions, r.result.Doubtful, r.result.Proxies = t.cloneTotals(), t.doubtful, t.given
	r.missing()
	for _, a := range t.plain.Alarms() {
		r.result.Alarms = append(r.result.Alarms, Alarm{a.Origin, r.alarmEntry(a.A), r.alarmEntry(a.B), a.Both})
	}
	return r
}

func (r *report) alarmEntry(id count.ID) AlarmEntry {
	return AlarmEntry{r.g.Seq(id), fmt.Sprintf("%x", r.g.Key(id))}
}

func (r *report) place(id *count.ID) *Place {
	p := r.placeOf(r.ev.event(*id))
	return &p
}

func (r *report) placeOf(e *event) Place { return Place{r.g.Origin(e.id), r.g.Seq(e.id), e.hash} }

// addVerdict adds the verdict of an event to the result.
func (r *report) addVerdict(event ledger.Hash, out fate, facts count.Facts) {
	o := fates[out]
	r.result.Verdicts = append(r.result.Verdicts, count.Verdict{Event: event, Class: o.class, Reason: o.reason, Facts: facts})
}

// facts returns the numbers that a verdict is based on.
func (r *report) facts(out fate, backers int) count.Facts {
	if out != notInTime {
		return nil
	}
	return count.Facts{"backed": int64(backers), "k": int64(r.k)}
}

func (r *report) tellEntry(e *event, out fate) {
	backers := 0
	if out == notInTime {
		backers = r.timed.Backers(e.id)
	}
	r.addVerdict(e.hash, out, r.facts(out, backers))
}

// events adds the verdicts on all entries except the eligible votes of registrations.
func (r *report) events() {
	for _, i := range r.ballot.events {
		if !r.steps.next() {
			return
		}
		if e := &r.ev.list[i]; r.plain.Has(e.id) {
			r.tellOrAsk(e, r.entryFate(i, e))
		}
	}
	if r.def.Original {
		for _, i := range r.ev.byUUID[r.def.UUID] {
			if e := &r.ev.list[i]; r.plain.Has(e.id) && r.serves(e.id) {
				r.tellOrAsk(e, r.voteFate(e))
			}
		}
	}
	r.closingEvents()
	r.copies()
}

// tellOrAsk adds an entry's verdict, unless that depends on the other votes of its registration or
// on whether the same record is in another log.
func (r *report) tellOrAsk(e *event, out fate) {
	switch out {
	case undecided:
	case notAuthorised:
		r.strangers = append(r.strangers, e)
	default:
		r.tellEntry(e, out)
	}
}

// closingEvents adds one verdict for each view and shut that refers to a closing of the ballot.
func (r *report) closingEvents() {
	told := map[uint32]bool{}
	for _, c := range r.ballot.events {
		e := &r.ev.list[c]
		if !r.isClosing(e) {
			continue
		}
		for _, i := range r.ev.closing(e.hash).named {
			if e := &r.ev.list[i]; !told[i] && r.plain.Has(e.id) {
				told[i] = true
				r.tellOrAsk(e, r.namingFate(e))
			}
		}
	}
}

// isClosing reports whether an event is a closing whose views and shuts get verdicts in this
// ballot.
func (r *report) isClosing(e *event) bool {
	return e.action == doesClosing && !e.is(malformed) && r.g.Log(e.id) == r.log && r.g.Sound(e.id) && r.plain.Has(e.id)
}

// namingFate judges a view or a shut (rule V14).
func (r *report) namingFate(e *event) fate {
	out := r.checkStateless(e)
	switch {
	case out != undecided:
		return out
	case e.action == doesView && !r.sawClosings(e):
		return noSuchClosing
	case e.action == doesView:
		return views
	case !r.inTime(e.id) || r.afterFork(e.id):
		return r.tooLate(e.id)
	case r.shutBefore(e):
		return already
	case !r.sawClosings(e):
		return noSuchClosing
	}
	return shuts
}

// shutBefore reports whether earlier valid shuts in the same log already cover all of this ballot's
// closings that a shut refers to.
func (r *report) shutBefore(e *event) bool {
	return !slices.ContainsFunc(e.more.closings, func(h ledger.Hash) bool {
		c := r.ev.closing(h)
		return c.is > 0 && r.ev.list[c.is-1].ballot == r.number && !slices.ContainsFunc(c.named, func(i uint32) bool {
			o := &r.ev.list[i]
			return o.action == doesShut && o.id != e.id && r.g.Log(o.id) == r.g.Log(e.id) && r.g.Precedes(o.id, e.id) &&
				r.checkStateless(o) == undecided && r.sawClosings(o)
		})
	})
}

// entryFate judges an event that refers to or defines the ballot (rule V14). It returns undecided
// for an eligible vote of a registration.
func (r *report) entryFate(i uint32, e *event) fate {
	if out := r.tellsOf(i); out != undecided {
		return out
	}
	if e.is(vote) && e.action != doesRegister {
		return r.voteFate(e)
	}
	out := r.checkStateless(e)
	switch {
	case out != undecided:
		if out == notAuthorised && e.action == doesDefine {
			return isCopy
		}
		return out
	case e.action == doesDefine:
		return defines
	case e.action == doesResult:
		return statesResult
	case e.action == doesReschedule:
		return reschedules
	case e.action == makesKey && r.key != nil && !r.key.Names(e.content):
		return keyMismatch
	case e.action == makesKey:
		return tellsKey
	case e.action == doesSum || e.action == doesShare:
		return tellsCount
	case e.action == doesClose:
		return r.closeFate(e)
	case e.action == doesServe:
		return r.serveFate(e)
	}
	// The walk judges every registration that it reaches, so this one is beyond its end.
	if e.action == doesRegister && r.inLog(e.id) {
		if _, out := r.replacedBy(e); out != undecided {
			return out
		}
	}
	return r.tooLate(e.id)
}

func (r *report) serveFate(e *event) fate {
	switch {
	case r.servable(e) == nil:
		return notAuthorised
	case !r.inTime(e.id) || r.afterFork(e.id):
		return r.tooLate(e.id)
	case slices.ContainsFunc(r.servedIn(r.g.Log(e.id)), func(s serveRecord) bool { return s.at == e.id }):
		return servesBallot
	}
	return already
}

func (t *tally) closeFate(e *event) fate {
	switch {
	case !t.inLog(e.id):
		return t.tooLate(e.id)
	case t.closing == nil || t.g.Seq(e.id) < t.g.Seq(*t.closing):
		return beforeClosing
	case t.closed != nil && *t.closed == e.id:
		return closes
	case t.closed != nil && t.g.Seq(e.id) > t.g.Seq(*t.closed):
		return already
	}
	return earlyClose
}

// inLog reports whether an entry is on the registrar's line (rule V4): on the branch of
// the close, or else backed. That suffices for a close. Other events also need citations in time.
func (t *tally) inLog(id count.ID) bool {
	switch {
	case !t.onBranch(id):
		return false
	case t.tip != nil: // The close has selected the branch.
		return true
	case !t.plain.Backed(id):
		return false
	}

	// Without cosigners every branch is backed, so the line ends where the log forks.
	return t.k > 0 || !t.afterFork(id)
}

// copies adds the verdicts on events that are unauthorized in their own log. Such an event is a copy
// if the same record is authorized in another log (rule V16). Identical records are in the same
// indexes, so only those are searched.
func (r *report) copies() {
	if len(r.strangers) == 0 {
		return
	}
	rights := make(map[record.ContentID]origins, len(r.strangers))
	for _, e := range r.strangers {
		rights[e.content] = origins{}
	}
	look := func(events []uint32) {
		for _, i := range events {
			e := &r.ev.list[i]
			if o, asked := rights[e.content]; asked && r.plain.Has(e.id) && r.hasRight(e) {
				log := r.g.Log(e.id)
				o.many = o.many || (o.any && o.log != log)
				o.log, o.any = log, true
				rights[e.content] = o
			}
		}
	}
	look(r.ballot.events)
	look(r.ev.byUUID[r.def.UUID])
	for _, c := range r.ballot.events {
		if e := &r.ev.list[c]; e.action == doesClosing {
			look(r.ev.closing(e.hash).named)
		}
	}
	for _, e := range r.strangers {
		if o := rights[e.content]; o.any && (o.many || o.log != r.g.Log(e.id)) {
			r.tellEntry(e, isCopy)
		} else {
			r.tellEntry(e, notAuthorised)
		}
	}
}

// votes adds the verdicts on the eligible votes of all registrations.
func (r *report) votes() {
	for v := range r.voters {
		if !r.steps.next() {
			return
		}
		r.tellVoter(int32(v))
	}
}

// tellVoter adds the verdicts on the eligible votes of one voter's registrations.
func (r *report) tellVoter(v int32) {
	if r.voters[v].gone {
		return
	}
	decides := r.deciding(v)
	superseding := false // a newer registration decides
	for n := r.voters[v].newest; n >= 0; n = r.regs[n].older {
		r.tellRegistration(n, n == r.voters[v].newest, superseding)
		superseding = superseding || n == decides
	}
}

// signedChallenges adds the verdicts on challenges signed by cards.
func (r *report) signedChallenges() {
	for c := range r.challenges() {
		if c.signed {
			r.addVerdict(c.Event, challenges, nil)
		}
	}
}

// tellRegistration adds the verdicts on one registration's events.
func (r *report) tellRegistration(n int32, newest, superseding bool) {
	events, h := r.resolve(n)
	var backers map[ledger.Hash]int
	for i := range events {
		e := &events[i]
		out := e.out
		if i == h.last && !h.withdrawn {
			switch {
			case superseding:
				out = superseded
			case !newest && out == counted:
				out = replacedStanding
			}
		}
		c := &r.ev.list[e.event]
		if !c.is(carrier) {
			r.tellEntry(c, out)
			continue
		}
		most := 0
		if out == notInTime {
			if backers == nil {
				backers = r.carriers(n)
			}
			most = backers[c.statementID]
		}
		r.addVerdict(c.statementID, out, r.facts(out, most))
	}
}

// carriers returns, for each statement of a registration, the number of cosigners that back its
// best carrier in time.
func (r *report) carriers(n int32) map[ledger.Hash]int {
	backers := map[ledger.Hash]int{}
	for _, e := range r.votesOf(&r.regs[n]) {
		if e.is(carrier) && r.voteFate(e) == isCarrier {
			backers[e.statementID] = max(backers[e.statementID], r.timed.Backers(e.id))
		}
	}
	return backers
}
