package election

import (
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// shareRule selects the partial decryptions that count.
type shareRule int

const (
	provedShares shareRule = iota // shares with a valid share proof, in any log: the strict count
	allShares                     // shares with or without a proof, as in release 0.2.0
	ownShares                     // like allShares, but only in their trustees' own logs
)

// shareCount decrypts a ballot's sum under one rule.
type shareCount struct {
	*tally
	rule shareRule
}

// open returns the result whose sum was decrypted, or else the first (rule S8). The contents of a
// share never make it fail.
func (t *tally) open(domain *count.Set, all []*Result) (*Result, error) {
	if all[0].Sealed == nil {
		return all[0], nil
	}
	strict := &shareCount{t, provedShares}
	proved, err := strict.decrypt(domain, all)
	if err != nil {
		return nil, err
	}

	r := proved
	if t.def.AcceptsUnproved() {
		if r, err = t.openUnproved(domain, all, proved); err != nil {
			return nil, err
		}
	}

	switch {
	case proved.Sealed.Opened():
		r.Sealed.Proved = proved.Sealed.Opening
		r.Sealed.proofSettled = proved.Sealed.Settled != nil
	case r.Sealed.Opened():
		r.Sealed.Unproved, err = strict.missing(domain, r.Sealed)
	}
	return r, err
}

// openUnproved decrypts under the rules before [ProofRulesVersion]. Wherever release 0.2.0 has a
// result, it returns the same one. proved is the result of the strict count.
func (t *tally) openUnproved(domain *count.Set, all []*Result, proved *Result) (*Result, error) {
	r, err := (&shareCount{t, allShares}).decrypt(domain, all)
	if !errors.Is(err, sealed.ErrWrongFactor) {
		return r, err
	}

	// Any writer can derive a wrong share from a published one, but not put it in the trustee's log.
	r, err = (&shareCount{t, ownShares}).decrypt(domain, all)
	if errors.Is(err, sealed.ErrWrongFactor) || (err == nil && proved.Sealed.aheadOf(r.Sealed)) {
		return proved, nil
	}
	return r, err
}

// aheadOf reports whether s was decrypted or settled before other. Preferring it then keeps later
// shares from replacing a settled result.
func (s *SealedVotes) aheadOf(other *SealedVotes) bool {
	if s.Settled == nil {
		return s.Opened() && !other.Opened()
	}
	return other.Settled == nil || s.Settled.Seq < other.Settled.Seq
}

// decrypt returns a copy of the result whose sum was decrypted, or else of the first. The error is
// [sealed.ErrWrongFactor] if there are enough shares but they decrypt nothing.
func (c *shareCount) decrypt(domain *count.Set, all []*Result) (*Result, error) {
	held := c.trusteesIn(domain)
	var first *Result
	for i, r := range all {
		now, err := c.decryptOne(domain, held, r, all)
		if errors.Is(err, sealed.ErrWrongFactor) && len(all) > 1 {
			// Wrong shares for one close of a forked log must not hide the result of another.
			other, failed := c.decrypt(domain, slices.Concat(all[:i], all[i+1:]))
			if failed != nil || other.Sealed.Opened() {
				return other, failed
			}
		}
		if err != nil {
			return nil, err
		}
		if now.Sealed.hasTotals() {
			return now, nil
		}
		if first == nil {
			first = now
		}
	}
	return first, nil
}

// decryptOne returns a copy of r, which is one of all, with the progress of the decryption
// (rule S7). It adds the totals if r's own sum was decrypted.
func (c *shareCount) decryptOne(domain *count.Set, held *ceremony.Held, r *Result, all []*Result) (*Result, error) {
	own, err := r.Sealed.Sum()
	if err != nil {
		return nil, err
	}
	sums, err := sumsUnder(r.Sealed.Key, all)
	if err != nil {
		return nil, err
	}

	r = r.encrypted()
	votes := r.Sealed
	votes.Opening, err = c.state(votes.Key, held, sums)
	if err != nil && !errors.Is(err, sealed.ErrWrongFactor) {
		return nil, err
	}
	if !votes.Opened() || votes.Opening.Sum != own.Hash() {
		return r, nil
	}

	if at, ok := c.settling(r, own, domain); ok { // later shares have no effect, even wrong ones
		votes.Settled = &Place{Origin: c.g.Origin(at), Seq: c.g.Seq(at)}
		if c.ev.known(at) {
			votes.Settled.Hash = c.ev.event(at).hash
		}
		if settled := c.trusteesIn(c.g.Past(at)); len(sums) > 1 || !settled.Same(held) {
			votes.Opening, err = c.state(votes.Key, settled, []*sealed.Sum{own})
		}
	}
	if err != nil {
		return nil, err
	}
	return r, r.addTotals(votes.Opening.Totals)
}

// sumsUnder returns the sums of the results whose votes are encrypted to a key.
func sumsUnder(key *ceremony.KeyState, all []*Result) ([]*sealed.Sum, error) {
	var sums []*sealed.Sum
	for _, r := range all {
		if r.Sealed.Key != key {
			continue
		}
		sum, err := r.Sealed.Sum()
		if err != nil {
			return nil, err
		}
		sums = append(sums, sum)
	}
	return sums, nil
}

// considers reports whether the rule looks at a share in the log of a trustee, or of a stranger if
// log is 0.
func (c *shareCount) considers(log int, share *ceremony.Share) bool {
	return c.rule != ownShares || log == share.Trustee
}

// check verifies the share in a record. Anyone can write such records, so each is verified only once.
func (c *shareCount) check(id record.ContentID, share *ceremony.Share, sum *sealed.Sum, key *ceremony.KeyState) error {
	of := shareKey{record: id, election: key.Election.Hash(), proved: c.rule == provedShares}
	return memoize(c.ev.curve, c.ev.curve.shares, of, func() error {
		if of.proved {
			return sum.CheckProvedShare(key.Key, &share.Share)
		}
		return sum.CheckShare(key.Key, &share.Share)
	})
}

// state is like [ceremony.KeyState.CountState] for the shares that count. It selects them before
// duplicates are dropped, because anyone can copy a share without its proof. An invalid share is
// blamed on the log that holds it, not on the trustee that it names.
func (c *shareCount) state(key *ceremony.KeyState, held *ceremony.Held, sums []*sealed.Sum) (*ceremony.CountState, error) {
	known := map[ledger.Hash]*sealed.Sum{}
	for _, s := range sums {
		known[s.Hash()] = s
	}

	valid := &ceremony.Held{Frozen: held.Frozen}
	var problems []ceremony.Problem
	for _, at := range held.Records {
		if share, ok := at.Says.(ceremony.Share); ok {
			sum := known[share.Sum]
			if sum == nil || !c.considers(at.Trustee, &share) {
				continue
			}
			if err := c.check(at.ID, &share, sum, key); err != nil {
				if at.Trustee > 0 {
					problems = append(problems, ceremony.Problem{Trustee: at.Trustee, Record: at.ID, Why: err})
				}
				continue
			}
		}
		valid.Records = append(valid.Records, at)
	}

	state, err := key.CountState(valid, sums)
	if state != nil {
		state.Problems = append(state.Problems, problems...)
	}
	return state, err
}

// missing returns the trustees without a valid share of a decrypted sum.
func (c *shareCount) missing(domain *count.Set, votes *SealedVotes) ([]ledger.Origin, error) {
	sum, err := votes.Sum()
	if err != nil {
		return nil, err
	}

	given := map[int]bool{}
	for _, at := range c.trusteesIn(domain).Records {
		share, ok := at.Says.(ceremony.Share)
		if ok && share.Sum == votes.Opening.Sum && c.check(at.ID, &share, sum, votes.Key) == nil {
			given[share.Trustee] = true
		}
	}
	gave := func(o ledger.Origin) bool { return given[c.def.Trustee(o)] }
	return slices.DeleteFunc(slices.Clone(c.def.Sealed.Trustees), gave), nil
}

// settling returns the first entry in the registrar's log after the close that has enough valid
// shares in its causal past (rule S7).
func (c *shareCount) settling(r *Result, sum *sealed.Sum, domain *count.Set) (first count.ID, found bool) {
	if r.Close == nil {
		return 0, false
	}
	closed, ok := c.g.Find(r.Close.Origin, r.Close.Seq, r.Close.Hash)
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
	for _, i := range c.ballot.trustees {
		e := &c.ev.list[i]
		says, ok := e.more.trustee.(ceremony.Share)
		if !ok || says.Sum != hash || !domain.Has(e.id) || c.checkStateless(e) != undecided {
			continue
		}
		in := c.def.trustee(c.rules, c.g.Origin(e.id))
		if !c.considers(in, &says) || c.check(e.content, &says, sum, r.Sealed.Key) != nil {
			continue
		}
		at := slices.IndexFunc(shares, func(s *share) bool { return s.trustee == says.Trustee })
		if at < 0 {
			at, shares = len(shares), append(shares, &share{trustee: says.Trustee})
		}
		shares[at].given = append(shares[at].given, e.id)
	}
	for id := range domain.All() {
		followsClose := c.g.Log(id) == c.log && id != closed && c.g.Sound(id) && c.g.Precedes(closed, id)
		if !followsClose {
			continue
		}
		if found && c.compare(first, id) < 0 {
			continue // An earlier entry already has enough shares.
		}

		there := 0
		for _, s := range shares {
			if s.after.has(c.g, id, s.given) {
				there++
			}
		}
		if there >= c.def.Sealed.Threshold {
			first, found = id, true
		}
	}
	return first, found
}
