package ceremony

import (
	"cmp"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/sealed"
)

// CountStage is a stage of decrypting the tally.
type CountStage string

// The stages of decryption.
const (
	AwaitsSum    CountStage = "sum"    // too few trustees agree on a sum
	AwaitsShares CountStage = "shares" // they agree, but some shares are missing
	Opened       CountStage = "opened"
	Stuck        CountStage = "stuck" // shares are split between sums and none can be decrypted; the vote must be repeated
)

// CountState is the state of decrypting a ballot's tally.
type CountState struct {
	Stage    CountStage
	Sum      ledger.Hash // the agreed sum; zero until enough trustees agree
	Waits    []int       // trustees that have yet to propose a sum or, once it is agreed, to publish a share
	Guilty   []int       // trustees that published shares of several sums
	Problems []Problem   // invalid records
	Shares   []sealed.Share
	Totals   sealed.Totals // set once decrypted
}

// decryption collects the trustees' proposals and shares.
type decryption struct {
	*CountState
	trustees, threshold int
	named               map[int]ledger.Hash // each trustee's latest proposal
	given               map[ledger.Hash][]sealed.Share
	frozen              []int
}

// CountState computes the state of decryption. sums are the tallies for the ballot's known close
// records, in the order of the registrar's log. If several were decrypted, the first counts.
//
// It does not check share proofs: the caller selects the shares that count. If they do not decrypt
// the sum, it returns the state without totals, and [sealed.ErrWrongFactor].
func (s *KeyState) CountState(held *Held, sums []*sealed.Sum) (*CountState, error) {
	if s.Stage != Made {
		return nil, errors.New("the ballot has no key")
	}
	c := &decryption{CountState: new(CountState), trustees: s.Key.Trustees(), threshold: s.Key.Threshold(),
		named: make(map[int]ledger.Hash), given: make(map[ledger.Hash][]sealed.Share), frozen: held.Frozen}
	known := make(map[ledger.Hash]*sealed.Sum)
	var order []ledger.Hash
	for _, sum := range sums {
		order = append(order, sum.Hash())
		known[sum.Hash()] = sum
	}
	records := inOrder(held.Records)
	for i := range records {
		switch says := records[i].Says.(type) {
		case NamedSum:
			if t := records[i].Trustee; t >= 1 && t <= c.trustees && !records[i].Disputed {
				c.named[t] = says.Sum
			}
		case Share:
			if known[says.Sum] == nil || slices.ContainsFunc(c.given[says.Sum], func(o sealed.Share) bool { return o.Trustee == says.Trustee }) {
				continue // its close has not arrived, or it is a duplicate
			}
			if err := known[says.Sum].CheckShare(s.Key, &says.Share); err != nil {
				c.Problems = append(c.Problems, Problem{records[i].Trustee, records[i].ID, err})
				continue
			}
			c.given[says.Sum] = append(c.given[says.Sum], says.Share)
		}
	}
	c.bind(order)
	for _, hash := range order {
		if shares := c.given[hash]; len(shares) >= c.threshold {
			slices.SortFunc(shares, func(a, b sealed.Share) int { return cmp.Compare(a.Trustee, b.Trustee) })
			c.Stage, c.Sum, c.Shares = Opened, hash, shares[:c.threshold]
			var err error
			c.Totals, err = known[hash].Totals(s.Key, c.Shares)
			return c.CountState, err
		}
	}
	c.wait()
	return c.CountState, nil
}

// bind binds each trustee to the first sum for which it published a share.
func (c *decryption) bind(order []ledger.Hash) {
	bound := make(map[int]bool)
	for _, hash := range order {
		for _, share := range c.given[hash] {
			switch {
			case !bound[share.Trustee]:
				bound[share.Trustee] = true
				c.named[share.Trustee] = hash
			case !slices.Contains(c.Guilty, share.Trustee):
				c.Guilty = append(c.Guilty, share.Trustee)
			}
		}
	}
	slices.Sort(c.Guilty)
}

// gave reports whether a trustee has published a share of any sum.
func (c *decryption) gave(trustee int) bool {
	for _, shares := range c.given {
		if slices.ContainsFunc(shares, func(s sealed.Share) bool { return s.Trustee == trustee }) {
			return true
		}
	}
	return false
}

// wait determines the stage and the trustees that decryption is waiting for.
func (c *decryption) wait() {
	naming, settled := make(map[ledger.Hash]int), make(map[ledger.Hash]int)
	var free, silent []int // trustees that can still propose any sum, and those that have proposed none
	for trustee := 1; trustee <= c.trustees; trustee++ {
		sum, ok := c.named[trustee]
		if ok {
			naming[sum]++
		}
		switch {
		case c.gave(trustee) || slices.Contains(c.frozen, trustee):
			settled[sum]++
		default:
			free = append(free, trustee)
			if !ok {
				silent = append(silent, trustee)
			}
		}
	}
	for sum, n := range naming {
		if n < c.threshold { // the threshold is a majority, so at most one sum reaches it
			continue
		}
		c.Stage, c.Sum = AwaitsShares, sum
		for trustee := 1; trustee <= c.trustees; trustee++ {
			if c.named[trustee] == sum && !c.gave(trustee) {
				c.Waits = append(c.Waits, trustee)
			}
		}
		return
	}
	delete(settled, ledger.Hash{}) // frozen trustees without a proposal
	most := 0
	for _, n := range settled {
		most = max(most, n)
	}
	switch {
	case most+len(free) < c.threshold:
		c.Stage = Stuck
	case len(silent) > 0:
		c.Stage, c.Waits = AwaitsSum, silent
	default:
		c.Stage, c.Waits = AwaitsSum, free // they disagree
	}
}
