package election

import (
	"crypto/sha256"
	"iter"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// cryptoCache caches the results of elliptic curve operations, which dominate the cost of a sealed
// ballot. They do not depend on the domain, so all counts share the cache.
type cryptoCache struct {
	mu sync.Mutex
	// Verification results for the proofs of votes and the keys of cards; see [checkID].
	checks map[ledger.Hash]bool
	passed func(ledger.Hash) // see [Events.ResumeChecks]; may be nil
	// Verification results for partial decryptions.
	shares map[shareKey]error
	sums   map[ledger.Hash]func() (*sealed.Sum, error) // by the hash of the votes and their weights
	keys   map[ledger.Hash]*ceremony.KeyState          // by the hash of the opening entry; nil if its key is invalid

	elections map[record.ContentID]*sealed.Election // by ballot ID, for ballots that some count found opened
}

func newCryptoCache() *cryptoCache {
	return &cryptoCache{
		checks: map[ledger.Hash]bool{}, shares: map[shareKey]error{}, sums: map[ledger.Hash]func() (*sealed.Sum, error){},
		keys: map[ledger.Hash]*ceremony.KeyState{}, elections: map[record.ContentID]*sealed.Election{},
	}
}

// memoize looks up a key in one of the cache's maps, computing and storing the value on a miss.
func memoize[K comparable, V any](c *cryptoCache, in map[K]V, of K, find func() V) V {
	c.mu.Lock()
	v, ok := in[of]
	c.mu.Unlock()
	if !ok {
		v = find()
		c.mu.Lock()
		in[of] = v
		c.mu.Unlock()
	}
	return v
}

// checkID identifies a check by the hash of all its inputs. Nodes store these IDs, so a release
// that makes a check stricter must change the version in the prefix.
func checkID(kind byte, inputs ...[ledger.HashSize]byte) ledger.Hash {
	b := append(make([]byte, 0, 128), "pyvnode/check/1\n"...)
	b = append(b, kind)
	for _, in := range inputs {
		b = append(b, in[:]...)
	}
	return sha256.Sum256(b)
}

// ResumeChecks lets counts skip the slow checks of sealed ballots that passed in an earlier run:
// the proofs of votes and the keys of cards. From now on, passed is called with the ID of each
// further check that passes, possibly from several goroutines at once. The IDs in earlier must come
// from such calls, because they are trusted. They are valid for any ledger.
func (ev *Events) ResumeChecks(earlier iter.Seq[ledger.Hash], passed func(ledger.Hash)) {
	c := ev.curve
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range earlier {
		c.checks[id] = true
	}
	c.passed = passed
}

// lookup returns the cached result of a check, if there is one.
func (c *cryptoCache) lookup(id ledger.Hash) (ok, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ok, known = c.checks[id]
	return ok, known
}

// store caches the result of a check.
func (c *cryptoCache) store(id ledger.Hash, ok bool) {
	c.mu.Lock()
	_, known := c.checks[id]
	c.checks[id] = ok
	passed := c.passed
	c.mu.Unlock()
	if ok && !known && passed != nil {
		passed(id)
	}
}

// check returns the result of a check, and runs it only if that is not cached.
func (c *cryptoCache) check(id ledger.Hash, run func() bool) bool {
	ok, known := c.lookup(id)
	if !known {
		ok = run()
		c.store(id, ok)
	}
	return ok
}

// validCard reports whether a card's key is a valid point for verifying sealed votes.
func (c *cryptoCache) validCard(card CardKey) bool {
	return c.check(checkID('c', card), func() bool { return sealed.CheckPoint(sealed.Point(card)) == nil })
}

// maxSums is the number of cached sums. A meeting needs one for each secret item.
const maxSums = 256

// sum returns the sum of the votes with the given hash. Closing a ballot counts the same votes
// several times, and adding them up is the slowest part of such a count.
func (c *cryptoCache) sum(votes ledger.Hash, add func() (*sealed.Sum, error)) (*sealed.Sum, error) {
	c.mu.Lock()
	once := c.sums[votes]
	if once == nil {
		if len(c.sums) >= maxSums {
			clear(c.sums)
		}
		once = sync.OnceValues(add)
		c.sums[votes] = once
	}
	c.mu.Unlock()
	return once()
}

// shareKey identifies a check of the partial decryption in a record, which names its sum.
type shareKey struct {
	record   record.ContentID
	election ledger.Hash
	proved   bool // a share proof is required
}

// proof is a sealed vote whose zero-knowledge proofs need verifying (rule S5).
type proof struct {
	id   ledger.Hash
	in   *sealed.Election
	card CardKey
	vote []byte
}

// proofIn returns the proof of the vote in the statement with the given ID.
func proofIn(in *sealed.Election, statement ledger.Hash, card CardKey, vote []byte) proof {
	return proof{checkID('v', in.Hash(), card, statement), in, card, vote}
}

func (t *tally) proofOf(r int32, h *candidateEvent) proof {
	return proofIn(t.key.Election, h.statementID, t.regs[r].Card, t.ev.list[h.event].more.sealed)
}

func (p proof) check() bool { return p.in.CheckVote(sealed.Point(p.card), p.vote) == nil }

func (p proof) holds(c *cryptoCache) bool { return c.check(p.id, p.check) }

// ProofsHold verifies the zero-knowledge proofs of the sealed vote in a card's statement before it
// is stored. Success is cached for later counts. Failure is not, because any card holder can send
// unlimited invalid votes. It is safe for concurrent use.
func (ev *Events) ProofsHold(in *sealed.Election, s *Statement, card CardKey) bool {
	p := proofIn(in, s.ID(), card, s.Sealed)
	holds, known := ev.curve.lookup(p.id)
	if !known {
		if holds = p.check(); holds {
			ev.curve.store(p.id, true)
		}
	}
	return holds
}

// ProofCheck is a pending verification of a sealed vote's proofs.
type ProofCheck struct {
	proof
	curve *cryptoCache
}

// CheckProofs verifies proofs in parallel and caches the results for all counts.
func CheckProofs(checks []ProofCheck) {
	onAllCores(len(checks), func(i int) { checks[i].holds(checks[i].curve) })
}

// Unproven returns the unverified sealed votes among events that are about to be added. Call it
// after [CheckSignatures]. It covers only ballots that are already being counted, and no more votes
// per card than can count. The remaining votes are verified during a count, which blocks other
// callers.
func (ev *Events) Unproven(events []*Event) (checks []ProofCheck) {
	of := map[uint32]int{} // number of votes by registration
	for _, e := range events {
		s := e.Statement
		if s == nil || s.Sealed == nil || e.signature != signatureValid {
			continue
		}
		ev.curve.mu.Lock()
		in := ev.curve.elections[s.Ballot]
		ev.curve.mu.Unlock()
		reg, known := ev.regNumbers.find(s.Reg, ev.regs)
		if in == nil || !known || ev.regs[reg].registration == nil {
			continue
		}
		most := ev.ballots[ev.ballotNumbers[s.Ballot]].definition.Overwrite + 1
		if _, counted := of[reg]; !counted {
			ev.acting(reg, func(uint32, *event) bool {
				of[reg]++
				return of[reg] < most
			})
		}
		if of[reg]++; of[reg] > most {
			continue
		}
		p := proofIn(in, e.statementID, ev.regs[reg].registration.Card, s.Sealed)
		if _, known := ev.curve.lookup(p.id); !known {
			checks = append(checks, ProofCheck{p, ev.curve})
		}
	}
	return checks
}

// proofsTogether is the number of proofs verified between checks for cancellation.
const proofsTogether = 256

// prove verifies, in parallel, the proofs of the votes that are about to be counted. Any that it
// misses are verified on demand.
func (t *tally) prove() {
	if t.key == nil {
		return
	}
	var all []proof
	for _, v := range t.changed {
		for n := t.voters[v].newest; n >= 0 && !t.voters[v].gone; n = t.regs[n].older {
			t.resolveWith(n, func(h *candidateEvent) bool {
				all = append(all, t.proofOf(n, h))
				return true
			})
		}
	}
	for some := range slices.Chunk(all, proofsTogether) {
		onAllCores(len(some), func(i int) { some[i].holds(t.ev.curve) })
		if !t.steps.tellNow() {
			return
		}
	}
}

// checkCards validates, in parallel, the card keys of a sealed roll that is about to be counted.
func (t *tally) checkCards() {
	if !t.def.needsSealedRoll() {
		return
	}
	onAllCores(len(t.ballot.events), func(i int) {
		e := &t.ev.list[t.ballot.events[i]]
		if e.action == doesRegister && !e.is(malformed) && t.g.Log(e.id) == t.log {
			t.ev.curve.validCard(t.ev.regs[e.reg].registration.Card)
		}
	})
}

// onAllCores calls do for each i below n, in parallel.
func onAllCores(n int, do func(i int)) {
	var next atomic.Int64
	var working sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) {
		working.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	working.Wait()
}

// keyOf returns the key that an opening refers to if, in the opening's causal past, all trustees
// completed the DKG and confirmed the same election (rule S3). Otherwise it returns nil. Trustee
// records outside that past are irrelevant.
func (t *tally) keyOf(opening *event) *ceremony.KeyState {
	named := opening.more.key
	if named == nil || len(named.Ready) != len(t.def.Sealed.Trustees) {
		return nil
	}
	key := memoize(t.ev.curve, t.ev.curve.keys, opening.hash, func() *ceremony.KeyState {
		held := t.trusteesIn(t.g.Past(opening.id))
		held.Opened = named.Ready
		key, err := t.def.Ceremony(t.ev.network).KeyState(held)
		if err != nil || key.Stage != ceremony.Made || !slices.Equal(key.ReadyIDs, named.Ready) || key.Election.Hash() != named.Election || complained(held.Records, key) {
			return nil
		}
		return key
	})
	if key != nil {
		t.ev.curve.mu.Lock()
		t.ev.curve.elections[t.def.ID] = key.Election
		t.ev.curve.mu.Unlock()
	}
	return key
}

// complained reports whether a trustee complained about a key's deals before confirming the key
// anyway.
func complained(records []ceremony.Record, key *ceremony.KeyState) bool {
	ready := map[int]uint64{} // sequence numbers by trustee
	for _, at := range records {
		if at.Trustee > 0 && at.ID == key.ReadyIDs[at.Trustee-1] {
			ready[at.Trustee] = at.Seq
		}
	}
	return slices.ContainsFunc(records, func(at ceremony.Record) bool {
		says, ok := at.Says.(ceremony.Complaint)
		return ok && at.Trustee > 0 && at.Seq < ready[at.Trustee] && slices.Equal(says.Deals, key.DealIDs)
	})
}

// trusteesIn returns the trustees' records in a domain.
func (t *tally) trusteesIn(domain *count.Set) *ceremony.Held {
	held := new(ceremony.Held)
	for _, i := range t.ballot.trustees {
		e := &t.ev.list[i]
		if domain.Has(e.id) && t.checkStateless(e) == undecided {
			held.Records = append(held.Records, ceremony.Record{ID: e.content, Trustee: t.def.trustee(t.rules, t.g.Origin(e.id)), Seq: t.g.Seq(e.id),
				Disputed: t.disputed(e.id, domain), Says: e.more.trustee})
		}
	}
	for i, o := range t.def.Sealed.Trustees {
		if log, ok := t.g.LogOf(o); ok && t.forksIn(log, domain) {
			held.Frozen = append(held.Frozen, i+1)
		}
	}
	return held
}

// disputed reports whether the domain contains an entry on a different branch of id's log.
func (t *tally) disputed(id count.ID, domain *count.Set) bool {
	if len(t.g.Chains(t.g.Log(id))) == 1 {
		return false
	}
	for other := range domain.All() {
		if t.g.Log(other) == t.g.Log(id) && t.g.Sound(other) && !t.g.Precedes(other, id) && !t.g.Precedes(id, other) {
			return true
		}
	}
	return false
}

// forksIn reports whether a log has several branches in a domain.
func (t *tally) forksIn(log uint32, domain *count.Set) bool {
	if len(t.g.Chains(log)) == 1 {
		return false
	}
	var tip *count.ID
	for id := range domain.All() {
		if t.g.Log(id) != log || !t.g.Sound(id) {
			continue
		}
		if tip != nil && !t.g.Precedes(*tip, id) {
			return true
		}
		tip = &id
	}
	return false
}
