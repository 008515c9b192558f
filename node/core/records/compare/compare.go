package compare

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Verdict classifies the difference between two ledgers or two copies of a log.
type Verdict string

// The verdicts, from best to worst.
const (
	Same     Verdict = "same"
	Behind   Verdict = "behind"   // one lacks entries of the other, with no conflict
	Disputed Verdict = "disputed" // one holds evidence that the other lacks
	Forked   Verdict = "fork"     // they have different entries at the same position
)

var verdicts = []Verdict{Same, Behind, Disputed, Forked}

// Comparison describes the differences between two ledgers, A and B.
type Comparison struct {
	Verdict Verdict         `json:"verdict"` // the worst verdict of any log
	A       SideSummary     `json:"a"`
	B       SideSummary     `json:"b"`
	Differ  int             `json:"differ"`  // logs that differ
	Logs    []LogComparison `json:"logs"`    // up to MaxCompared of them
	Missing []MissingEntry  `json:"missing"` // up to the requested limit
	// Frozen lists up to MaxCompared origins against which both sides report evidence. Ledgers can be
	// the same although a party signed two histories.
	Frozen []ledger.Origin `json:"frozen,omitempty"`
	// NotChecked lists the questions that the comparison leaves open.
	NotChecked []string       `json:"not_checked"`
	Parties    ledger.Parties `json:"parties,omitempty"` // set by [Sides.Compare]
}

// SideSummary summarises one side of a comparison.
type SideSummary struct {
	Digest  ledger.Hash `json:"digest"`
	Entries uint64      `json:"entries"`
	Logs    int         `json:"logs"`
	Lacks   uint64      `json:"lacks"` // entries that only the other side has
}

// LogComparison describes the difference between two copies of a log.
type LogComparison struct {
	Origin  ledger.Origin  `json:"origin"`
	Verdict Verdict        `json:"verdict"`
	A       uint64         `json:"a"`      // undisputed entries in A
	B       uint64         `json:"b"`      // undisputed entries in B
	Common  uint64         `json:"common"` // length of the common prefix
	FrozenA *ledger.Freeze `json:"freeze_a,omitempty"`
	FrozenB *ledger.Freeze `json:"freeze_b,omitempty"`
	// HashA and HashB are set for a fork. They are the hashes of the first differing entries, both
	// signed by the origin.
	HashA *ledger.Hash `json:"hash_a,omitempty"`
	HashB *ledger.Hash `json:"hash_b,omitempty"`
}

// MissingEntry is an entry that one side holds and the other does not.
type MissingEntry struct {
	On     string        `json:"missing_on"` // "a" or "b"
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
	Hash   ledger.Hash   `json:"hash"`
	Kind   string        `json:"kind"`
	Header uuid.UUID     `json:"header"` // the record's header
}

// MaxCompared is the maximum number of differing logs that a [Comparison] lists.
const MaxCompared = 1000

// SideError reports that a side's responses are inconsistent, so it cannot be compared.
type SideError struct {
	Side   string // "A" or "B"
	Detail string
}

func (e *SideError) Error() string { return e.Side + ": " + e.Detail }

// Explain implements [problem.Explained].
func (e *SideError) Explain() *problem.Problem {
	return problem.Because(problem.ClassBad, "contradiction", "its entries do not match what it claims to hold; audit it")
}

// Compare finds where two ledgers of one network differ. It locates a fork by binary search, with a
// logarithmic number of requests: entries are hash-chained, so equal entries imply equal prefixes.
// It lists up to limit missing entries, and verifies the signatures of the entries on which the
// verdict and the list rest.
func Compare(ctx context.Context, network ledger.Hash, a, b records.Side, limit int) (*Comparison, error) {
	c := &comparer{ctx: ctx, network: network, limit: limit}
	c.out = &Comparison{Verdict: Same, Logs: []LogComparison{}, Missing: []MissingEntry{}}
	c.out.NotChecked = []string{
		"whether the records, signatures and signed results are valid: audit each copy",
		"whether other copies have newer entries or a different history",
	}
	c.sides = [2]comparedSide{{Side: a, name: "A", summary: &c.out.A}, {Side: b, name: "B", summary: &c.out.B}}
	for i := range c.sides {
		s := &c.sides[i]
		f, err := s.Frontier(ctx)
		if err == nil {
			err = f.Check()
		}
		if err != nil {
			return nil, fmt.Errorf("%s: frontier: %w", s.name, err)
		}
		s.frontier = f
		*s.summary = SideSummary{Digest: f.Digest(network), Entries: f.Entries(), Logs: len(f)}
	}
	for o, rows := range bothFrontiers(c.sides[0].frontier, c.sides[1].frontier) {
		if err := c.log(o, rows); err != nil {
			return nil, err
		}
	}
	return c.out, nil
}

// comparer holds the state of a running comparison.
type comparer struct {
	ctx     context.Context
	network ledger.Hash
	limit   int
	sides   [2]comparedSide
	out     *Comparison
}

type comparedSide struct {
	records.Side
	name     string
	frontier ledger.Frontier
	summary  *SideSummary
}

// bothFrontiers yields each origin with its row in both frontiers, or nil where it has none.
func bothFrontiers(a, b ledger.Frontier) iter.Seq2[ledger.Origin, [2]*ledger.Row] {
	return func(yield func(ledger.Origin, [2]*ledger.Row) bool) {
		for len(a) > 0 || len(b) > 0 {
			order := 0
			switch {
			case len(a) == 0:
				order = 1
			case len(b) == 0:
				order = -1
			default:
				order = a[0].Origin.Compare(b[0].Origin)
			}
			var rows [2]*ledger.Row
			var o ledger.Origin
			if order <= 0 {
				rows[0], o, a = &a[0], a[0].Origin, a[1:]
			}
			if order >= 0 {
				rows[1], o, b = &b[0], b[0].Origin, b[1:]
			}
			if !yield(o, rows) {
				return
			}
		}
	}
}

// log compares the two copies of a log.
func (c *comparer) log(o ledger.Origin, rows [2]*ledger.Row) error {
	var sizes [2]uint64
	var freezes [2]*ledger.Freeze
	var encoded [2][]byte
	for i, row := range rows {
		if row != nil {
			sizes[i], freezes[i], encoded[i] = row.Size(), row.Frozen, row.Append(nil)
		}
	}
	if freezes[0] != nil && freezes[1] != nil && len(c.out.Frozen) < MaxCompared {
		c.out.Frozen = append(c.out.Frozen, o)
	}
	if bytes.Equal(encoded[0], encoded[1]) {
		return nil
	}
	l := LogComparison{Origin: o, Verdict: Behind, A: sizes[0], B: sizes[1], FrozenA: freezes[0], FrozenB: freezes[1]}
	common, first, err := c.common(o, rows, sizes)
	if err != nil {
		return err
	}
	l.Common = common
	switch {
	case first[0] != nil:
		l.Verdict, l.HashA, l.HashB = Forked, &first[0].Hash, &first[1].Hash
	case freezes[0] != nil || freezes[1] != nil:
		l.Verdict = Disputed
	}
	if slices.Index(verdicts, l.Verdict) > slices.Index(verdicts, c.out.Verdict) {
		c.out.Verdict = l.Verdict
	}
	c.out.Differ++
	if len(c.out.Logs) < MaxCompared {
		c.out.Logs = append(c.out.Logs, l)
	}
	if l.Verdict == Disputed {
		return nil // the difference is in the evidence, not in missing entries
	}
	for i := range c.sides {
		if err := c.missing(i, o, common, sizes[1-i]); err != nil {
			return err
		}
	}
	return nil
}

// common returns the length of the common prefix of two copies of a log and, for a fork, the first
// differing entries.
func (c *comparer) common(o ledger.Origin, rows [2]*ledger.Row, sizes [2]uint64) (uint64, [2]*ledger.Entry, error) {
	none := [2]*ledger.Entry{}
	shorter := min(sizes[0], sizes[1])
	if shorter == 0 {
		return 0, none, nil
	}
	var heads [2]ledger.Hash
	for i, row := range rows {
		if sizes[i] == shorter {
			heads[i] = row.Hash
			continue
		}
		e, err := c.entry(i, o, shorter-1)
		if err != nil {
			return 0, none, err
		}
		heads[i] = e.Hash
	}
	if heads[0] == heads[1] {
		return shorter, none, nil
	}
	var first [2]*ledger.Entry
	low, high := uint64(0), shorter-1 // the first difference is in low…high
	for {
		middle := low + (high-low)/2
		var both [2]*ledger.Entry
		for i := range c.sides {
			var err error
			if both[i], err = c.entry(i, o, middle); err != nil {
				return 0, none, err
			}
		}
		if both[0].Hash == both[1].Hash {
			if middle == high { // the reported heads differ, but the entries are equal
				return 0, none, &SideError{"A or B", fmt.Sprintf("reports a hash for entry %d of %v that does not match the entry it sends", high, o)}
			}
			low = middle + 1
			continue
		}
		first = both
		if middle == low {
			break
		}
		high = middle
	}
	for i, e := range first {
		if err := e.CheckSignature(); err != nil {
			return 0, none, &SideError{c.sides[i].name, err.Error()}
		}
	}
	return low, first, nil
}

// entry fetches one entry that a side claims to hold.
func (c *comparer) entry(side int, o ledger.Origin, seq uint64) (*ledger.Entry, error) {
	for e, err := range c.entries(side, o, seq, seq+1) {
		return e, err
	}
	return nil, &SideError{c.sides[side].name, fmt.Sprintf("claims to hold entry %d of %v but does not send it", seq, o)}
}

// entries fetches entries from a side and checks that they are the ones requested.
func (c *comparer) entries(side int, o ledger.Origin, from, to uint64) iter.Seq2[*ledger.Entry, error] {
	s := &c.sides[side]
	return func(yield func(*ledger.Entry, error) bool) {
		seq := from
		for e, err := range s.Entries(c.ctx, o, from, to) {
			switch {
			case err != nil:
				err = fmt.Errorf("%s: entry %d of %v: %w", s.name, seq, o, err)
			case e.Header.Origin != o || e.Header.Seq != seq || e.Header.Network != c.network || seq >= to:
				err = &SideError{s.name, fmt.Sprintf("was asked for entry %d of %v but sent a different one", seq, o)}
			}
			if !yield(e, err) || err != nil {
				return
			}
			seq++
		}
	}
}

// missing counts the entries of a log that a side lacks, and lists them up to the limit.
func (c *comparer) missing(side int, o ledger.Origin, from, to uint64) error {
	if from >= to {
		return nil
	}
	c.sides[side].summary.Lacks += to - from
	room := uint64(max(0, c.limit-len(c.out.Missing)))
	if room == 0 {
		return nil
	}
	other := &c.sides[1-side]
	listed := from
	for e, err := range c.entries(1-side, o, from, min(to, from+room)) {
		if err != nil {
			return err
		}
		if err := e.CheckSignature(); err != nil {
			return &SideError{other.name, err.Error()}
		}
		c.out.Missing = append(c.out.Missing, MissingEntry{
			On: []string{"a", "b"}[side], Origin: o, Seq: e.Header.Seq, Hash: e.Hash, Kind: e.Header.Kind, Header: e.Header.RecordUUID,
		})
		listed++
	}
	if listed < min(to, from+room) {
		return &SideError{other.name, fmt.Sprintf("claims to hold entry %d of %v but does not send it", listed, o)}
	}
	return nil
}
