package election

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// SealedVotes holds the encrypted votes in the result of a sealed ballot that was opened for
// voting. The counted past determines which votes count, and therefore their homomorphic sum. The
// totals become known later, when the trustees publish their partial decryptions; see
// [Result.Open].
type SealedVotes struct {
	Key     *ceremony.KeyState
	Voters  []sealed.Voter       // all eligible voters, each with the vote that counts, if any
	CastBy  []string             // for each of Voters, the person who casts the vote; see [Definition.CastBy]
	Opening *ceremony.CountState // progress of the decryption; nil if not computed
	Settled *Place               // see [Result.Open]; nil until settled; Hash is zero if the entry is not an event

	sum func() (*sealed.Sum, error)
}

// Sum returns the homomorphic sum of the votes that count. Trustees refer to it by its hash.
func (s *SealedVotes) Sum() (*sealed.Sum, error) { return s.sum() }

// Opened reports whether the sum has been decrypted. Until then, the result shows only the turnout.
func (s *SealedVotes) Opened() bool {
	return s != nil && s.Opening != nil && s.Opening.Stage == ceremony.Opened
}

// Known reports whether the totals are known. For a sealed ballot, that requires decrypting the
// sum.
func (r *Result) Known() bool { return r.Definition.Sealed == nil || r.Sealed.Opened() }

// sealedVotes returns the encrypted votes of a sealed ballot, or nil before it is opened for
// voting.
func (t *tally) sealedVotes() *SealedVotes {
	if t.key == nil {
		return nil
	}
	s := &SealedVotes{Key: t.key}
	counted, election := sha256.New(), t.key.Election.Hash()
	counted.Write(election[:])
	for v := range t.voters {
		if t.voters[v].gone {
			continue
		}
		newest := &t.regs[t.voters[v].newest]
		voter := sealed.Voter{Card: sealed.Point(newest.Card), Weight: newest.Weight}
		r := &t.regs[t.deciding(int32(v))]
		if r.standing.last >= 0 && t.ev.list[r.standing.last].action == doesCast {
			e := &t.ev.list[r.standing.last]
			voter.Card, voter.Vote = sealed.Point(r.Card), e.more.sealed
			counted.Write(binary.BigEndian.AppendUint64(e.statementID[:], uint64(voter.Weight)))
		}
		s.Voters = append(s.Voters, voter)
		s.CastBy = append(s.CastBy, t.def.CastBy(r.Registration))
	}
	curve, votes := t.ev.curve, ledger.Hash(counted.Sum(nil))
	s.sum = sync.OnceValues(func() (*sealed.Sum, error) {
		return curve.sum(votes, func() (*sealed.Sum, error) { return sumOf(s.Key.Election, s.Voters) })
	})
	return s
}

// votesTogether is the number of votes summed per parallel task.
const votesTogether = 64

// sumOf adds up the encrypted votes in parallel.
func sumOf(e *sealed.Election, voters []sealed.Voter) (*sealed.Sum, error) {
	parts := slices.Collect(slices.Chunk(voters, votesTogether))
	sums, failed := make([]*sealed.Sum, len(parts)), make([]error, len(parts))
	onAllCores(len(parts), func(i int) {
		sums[i] = e.NewSum()
		for _, v := range parts[i] {
			if v.Vote != nil && failed[i] == nil {
				failed[i] = sums[i].Add(v.Vote, v.Weight)
			}
		}
	})
	all := e.NewSum()
	for i := range sums {
		if err := cmp.Or(failed[i], all.Merge(sums[i])); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// resultOf returns the result of the valid close in a domain, or nil if there is none. If two
// branches of a sealed ballot's registrar are backed, it picks the close whose sum was decrypted. A
// second sum cannot be decrypted, so the other close is only listed.
func (t *tally) resultOf(close *tally, domain *count.Set) (*Result, error) {
	var all []*Result
	if close != nil {
		r, err := close.resultAt(*close.tip)
		if err != nil || t.def.Sealed == nil {
			return r, err
		}
		all = append(all, r)
	}
	if t.def.Sealed != nil && len(t.g.Chains(t.log)) > 1 {
		for _, i := range slices.SortedFunc(slices.Values(t.ballot.closes), t.byPlace) {
			id := t.ev.list[i].id
			if !domain.Has(id) || !t.plain.Backed(id) || t.g.Log(id) != t.log || close != nil && id == *close.tip {
				continue
			}
			if other := t.closedAt(id); other != nil {
				r, err := other.resultAt(id)
				if err != nil {
					return nil, err
				}
				all = append(all, r)
			}
		}
	}
	if len(all) == 0 {
		return nil, nil
	}
	r, err := t.open(domain, all)
	if err == nil && close == nil && !r.Sealed.Opened() {
		return nil, nil
	}
	return r, err
}

// byPlace orders the events of a log by position.
func (t *tally) byPlace(a, b uint32) int { return t.compare(t.ev.list[a].id, t.ev.list[b].id) }

func (t *tally) compare(a, b count.ID) int {
	x, y := t.g.Key(a), t.g.Key(b)
	return cmp.Or(cmp.Compare(t.g.Seq(a), t.g.Seq(b)), bytes.Compare(x[:], y[:]))
}

var errNotSealed = errors.New("the ballot is not sealed, or was not opened")

// Open returns a copy of a sealed ballot's result, updated with the trustees' records in a domain:
// the progress of the decryption and, given enough partial decryptions, the totals. Any sufficient
// set of trustees yields the same totals, and therefore the same document.
//
// The set of partial decryptions in use is settled by the first entry in the registrar's log after
// the close that has enough of them in its causal past. Until then, other trustees' shares may
// replace them. After that, exports never change.
//
// [Count] and [CountAt] already do this for a close. Use Open to refresh a cached result, or for a
// result that officers agreed on without the registrar, which is never settled.
func (r *Result) Open(g *count.Graph, rules *ledger.Rules, ev *Events, domain *count.Set) (*Result, error) {
	if r.Sealed == nil {
		return nil, errNotSealed
	}
	t, err := newTally(g, rules, ev, r.Definition.ID)
	if err != nil {
		return nil, err
	}
	return t.open(domain, []*Result{r})
}

// Unsettled reports whether [Result.Open] must be called again when new trustee records arrive,
// because the set of partial decryptions is not settled yet. It is false during voting, unless the
// result is for the causal past of a specific entry.
func (r *Result) Unsettled() bool {
	return r.Sealed != nil && r.Sealed.Settled == nil && (r.Closing != nil || r.Domain != Place{})
}

// open returns the result whose sum was decrypted, or else the first.
func (t *tally) open(domain *count.Set, all []*Result) (*Result, error) {
	if all[0].Sealed == nil {
		return all[0], nil
	}
	held := t.trusteesIn(domain)
	var first *Result
	for _, r := range all {
		var sums []*sealed.Sum
		own, err := r.Sealed.Sum()
		if err != nil {
			return nil, err
		}
		for _, other := range all {
			if other.Sealed.Key == r.Sealed.Key {
				sum, err := other.Sealed.Sum()
				if err != nil {
					return nil, err
				}
				sums = append(sums, sum)
			}
		}
		state, err := t.countState(r.Sealed.Key, held, sums)
		if err != nil {
			return nil, err
		}
		opened := state.Stage == ceremony.Opened && state.Sum == own.Hash()
		votes, now := *r.Sealed, *r
		votes.Opening, now.Sealed = state, &votes
		if opened {
			return &now, t.settleShares(&now, own, domain)
		}
		if first == nil {
			first = &now
		}
	}
	return first, nil
}

// countState returns the decryption progress of the given sums. Anyone can write invalid shares, so
// each is verified only once. Those in trustees' logs are reported as problems.
func (t *tally) countState(key *ceremony.KeyState, held *ceremony.Held, sums []*sealed.Sum) (*ceremony.CountState, error) {
	right, wrong := &ceremony.Held{Frozen: held.Frozen}, []ceremony.Problem(nil)
	known := map[ledger.Hash]*sealed.Sum{}
	for _, s := range sums {
		known[s.Hash()] = s
	}
	for _, at := range held.Records {
		if share, ok := at.Says.(ceremony.Share); ok {
			sum := known[share.Sum]
			if sum == nil {
				continue
			}
			if err := t.ev.curve.checkShare(at.ID, &share, sum, key.Key); err != nil {
				if at.Trustee > 0 {
					wrong = append(wrong, ceremony.Problem{Trustee: at.Trustee, Record: at.ID, Why: err})
				}
				continue
			}
		}
		right.Records = append(right.Records, at)
	}
	state, err := key.CountState(right, sums)
	if err == nil {
		state.Problems = append(state.Problems, wrong...)
	}
	return state, err
}

// settleShares determines the final set of partial decryptions and adds the totals to the result.
func (t *tally) settleShares(r *Result, sum *sealed.Sum, domain *count.Set) error {
	votes := r.Sealed
	if at, ok := t.settling(r, sum, domain); ok {
		state, err := t.countState(votes.Key, t.trusteesIn(t.g.Past(at)), []*sealed.Sum{sum})
		if err != nil {
			return err
		}
		votes.Opening = state
		if votes.Settled = (&Place{Origin: t.g.Origin(at), Seq: t.g.Seq(at)}); t.ev.known(at) {
			votes.Settled.Hash = t.ev.event(at).hash
		}
	}
	return r.addTotals(votes.Opening.Totals)
}

// settling returns the first entry in the registrar's log after the close that has enough valid
// shares in its causal past.
func (t *tally) settling(r *Result, sum *sealed.Sum, domain *count.Set) (first count.ID, found bool) {
	if r.Close == nil {
		return 0, false
	}
	closed, ok := t.g.Find(r.Close.Origin, r.Close.Seq, r.Close.Hash)
	if !ok {
		return 0, false
	}
	hash := sum.Hash()
	type share struct {
		trustee int
		given   []count.ID
		after   descendants
	}
	var shares []*share
	for _, i := range t.ballot.trustees {
		e := &t.ev.list[i]
		says, ok := e.more.trustee.(ceremony.Share)
		if !ok || says.Sum != hash || !domain.Has(e.id) || t.checkStateless(e) != undecided || t.ev.curve.checkShare(e.content, &says, sum, r.Sealed.Key.Key) != nil {
			continue
		}
		at := slices.IndexFunc(shares, func(s *share) bool { return s.trustee == says.Trustee })
		if at < 0 {
			at, shares = len(shares), append(shares, &share{trustee: says.Trustee})
		}
		shares[at].given = append(shares[at].given, e.id)
	}
	for id := range domain.All() {
		if t.g.Log(id) != t.log || id == closed || !t.g.Sound(id) || !t.g.Precedes(closed, id) || found && t.compare(first, id) < 0 {
			continue
		}
		there := 0
		for _, s := range shares {
			if s.after.has(t.g, id, s.given) {
				there++
			}
		}
		if there >= t.def.Sealed.Threshold {
			first, found = id, true
		}
	}
	return first, found
}

// addTotals adds the decrypted totals to a result that has only the turnout. For a weighted ballot,
// they are weights only.
func (r *Result) addTotals(totals sealed.Totals) error {
	amount := func(n int64) Amount {
		if r.Definition.Weights {
			return Amount{Weight: n}
		}
		return Amount{n, n}
	}
	r.Questions = slices.Clone(r.Questions)
	for i := range r.Questions {
		all := &r.Questions[i].All
		voted := all.Voted()
		blank := totals[i][0]
		if blank > voted.Weight {
			return errors.New("the decrypted sum has more blank votes than there are votes")
		}
		all.Blank, all.Valid = amount(blank), amount(voted.Weight-blank)
		if all.Sealed = (Amount{}); r.Definition.Weights {
			all.Sealed.Number = voted.Number
		}
		all.Options = make([]Amount, len(totals[i])-1)
		for n := range all.Options {
			all.Options[n] = amount(totals[i][n+1])
		}
	}
	return nil
}

// Archive returns the public data of a decrypted sealed ballot, for verification with the Belenios
// tools.
func (r *Result) Archive() (*sealed.Archive, error) {
	if !r.Sealed.Opened() {
		return nil, errors.New("the count is not open")
	}
	sum, err := r.Sealed.Sum()
	if err != nil {
		return nil, err
	}
	return &sealed.Archive{Election: r.Sealed.Key.Election, Key: r.Sealed.Key.Key, Weights: r.Definition.Weights, Voters: r.Sealed.Voters, Sum: sum.Document(),
		Shares: r.Sealed.Opening.Shares, Totals: r.Sealed.Opening.Totals}, nil
}

// Frozen returns the sequence number from which evidence shows a log to be disputed. The domain
// alone may not reveal this, because no entry may depend on the other branch.
type Frozen func(ledger.Origin) (from uint64, frozen bool)

// Said returns the trustee records of a sealed ballot in the whole domain.
func (l *Live) Said(frozen Frozen) (*ceremony.Held, error) {
	t, err := l.current()
	if err != nil {
		return nil, err
	}
	if t.def.Sealed == nil {
		return nil, errNotSealed
	}
	held := t.trusteesIn(t.plain.Domain())
	for i, o := range t.def.Sealed.Trustees {
		from, is := frozen(o)
		if !is {
			continue
		}
		if !slices.Contains(held.Frozen, i+1) {
			held.Frozen = append(held.Frozen, i+1)
		}
		for n := range held.Records {
			if at := &held.Records[n]; at.Trustee == i+1 && at.Seq >= from {
				at.Disputed = true
			}
		}
	}
	return held, nil
}

// Key returns the DKG state of a sealed ballot in the whole domain. It is cached until the trustee
// records change, because their proofs are slow to verify.
func (l *Live) Key(frozen Frozen) (*ceremony.KeyState, error) {
	held, err := l.Said(frozen)
	if err != nil {
		return nil, err
	}
	if l.tally.key != nil {
		return l.tally.key, nil
	}
	if l.key == nil || !l.keyOf.Same(held) {
		if l.key, err = l.tally.def.Ceremony(l.ev.network).KeyState(held); err != nil {
			return nil, err
		}
		l.keyOf = held
	}
	return l.key, nil
}
