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
	"pyvnode/ledger/record"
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
	// Settled is the entry that settles which partial decryptions are used, or nil until there is
	// one; see [Result.Open]. Its Hash is zero if the entry is not an event.
	Settled *Place

	// Proved is the decryption by proved shares alone, or nil if there are too few. If the totals are
	// known anyway, Unproved lists the trustees without such a share. See [SealedVotes.Decryption].
	Proved   *ceremony.CountState
	Unproved []ledger.Origin

	sum func() (*sealed.Sum, error)
	// proofSettled reports that the partial decryptions used for Proved can no longer change.
	proofSettled bool
	turnout      []QuestionTotals // the result's questions before the totals were added; nil until then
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

// sumOf adds up the encrypted votes in parallel (rule S6).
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

// resultOf returns the result of the valid close in a domain, or nil if there is none
// (rules V22 and S9). If two branches of a sealed ballot's registrar are backed, it picks the close
// whose sum was decrypted. A second sum cannot be decrypted, so the other close is only listed.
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
			backedInLog := domain.Has(id) && t.plain.Backed(id) && t.g.Log(id) == t.log
			alreadyListed := close != nil && id == *close.tip
			if !backedInLog || alreadyListed {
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

var (
	errNotSealed = errors.New("the ballot is not sealed, or was not opened")
	errEncrypted = errors.New("the count is not open")
)

// Open returns a copy of a sealed ballot's result, updated with the trustees' records in a domain:
// the progress of the decryption and, given enough partial decryptions, the totals. Any sufficient
// set of proved shares yields the same totals, and therefore the same document.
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
// because the set of proved partial decryptions is not settled yet. It is false during voting,
// unless the result is for the causal past of a specific entry.
func (r *Result) Unsettled() bool {
	duringVoting := r.Closing == nil && r.Domain == Place{}
	return r.Sealed != nil && !r.Sealed.proofSettled && !duringVoting
}

// TrusteeRecords returns the number of trustees' records about a ballot. While it stays the same, no
// share has been added.
func (ev *Events) TrusteeRecords(ballot record.ContentID) int {
	if number := ev.ballotNumbers[ballot]; number != 0 {
		return len(ev.ballots[number].trustees)
	}
	return 0
}

func (s *SealedVotes) hasTotals() bool { return s.turnout != nil }

// encrypted returns a copy of a sealed ballot's result without anything that shares added to it.
func (r *Result) encrypted() *Result {
	votes := *r.Sealed
	votes.Opening = nil
	votes.Settled = nil
	votes.Proved = nil
	votes.Unproved = nil
	votes.proofSettled = false
	votes.turnout = nil

	bare := *r
	bare.Sealed = &votes
	if r.Sealed.hasTotals() {
		bare.Questions = r.Sealed.turnout
	}
	return &bare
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
	r.Sealed.turnout = r.Questions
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
// tools. It does not prove the totals without [Result.Proofs].
func (r *Result) Archive() (*sealed.Archive, error) {
	if !r.Sealed.Opened() {
		return nil, errEncrypted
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
