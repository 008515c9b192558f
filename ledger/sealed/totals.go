package sealed

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"filippo.io/edwards25519"
)

// ErrWrongFactor reports that shares passed [Sum.CheckShare] but do not decrypt the sum.
var ErrWrongFactor = errors.New("a decrypted total exceeds the weight of all votes")

// Totals holds the decrypted counts for each question: blank votes first, then each option.
type Totals [][]int64

// Totals verifies the shares of the first [Key.Threshold] distinct trustees in the list and uses
// them to decrypt the sum. The totals are certain only if the shares pass [Sum.CheckProvedShare].
func (s *Sum) Totals(key *Key, shares []Share) (Totals, error) {
	checked := make(map[int]factors)
	for i := range shares {
		if checked[shares[i].Trustee] != nil || len(checked) == key.Threshold() {
			continue
		}
		f, err := s.checkShare(key, &shares[i])
		if err != nil {
			return nil, err
		}
		checked[shares[i].Trustee] = f
	}
	if len(checked) < key.Threshold() {
		return nil, fmt.Errorf("shares of %d trustees; it takes %d to open the sum", len(checked), key.Threshold())
	}
	return s.totals(checked)
}

// totals combines a threshold of decryption factors by Lagrange interpolation (§4.21).
func (s *Sum) totals(checked map[int]factors) (Totals, error) {
	var weights []*scalar
	var of []factors
	for number, f := range checked {
		weights, of = append(weights, lagrange(number, checked)), append(of, f)
	}
	search := newDlogTable(s.Weight, s.election.choices())
	totals, at := make(Totals, len(s.choices)), 0
	for i, choices := range s.choices {
		for _, c := range choices {
			points := make([]*point, len(of))
			for n := range of {
				points[n] = of[n][at]
			}
			at++
			product := new(point).VarTimeMultiScalarMult(weights, points)
			total, ok := search.of(product.Subtract(c.beta, product))
			if !ok {
				return nil, ErrWrongFactor
			}
			totals[i] = append(totals[i], total)
		}
	}
	return totals, nil
}

// lagrange returns trustee of's Lagrange coefficient for interpolating at 0 from the trustees in
// set.
func lagrange(of int, set map[int]factors) *scalar {
	above, below := number(1), number(1)
	for k := range set {
		if k != of {
			above.Multiply(above, number(int64(k)))
			below.Multiply(below, number(int64(k-of)))
		}
	}
	return above.Multiply(above, below.Invert(below))
}

// dlogTable computes discrete logarithms from 0 to a limit by baby-step giant-step (D. Shanks,
// 1971). A point and its negative have the same y, so the table of baby steps covers both
// directions and the giant steps are twice as long.
type dlogTable struct {
	limit int64
	table map[uint64]int64 // keyed by the first 8 bytes of y
	size  int64
}

// maxDlogTable limits the table to about 10 MB.
const maxDlogTable = 1 << 18

// batch is how many points are encoded together.
const batch = 256

func newDlogTable(limit int64, searches int) *dlogTable {
	size := int64(math.Sqrt(float64(limit) * float64(searches) / 2))
	l := &dlogTable{limit: limit, size: min(max(size, 1), limit, maxDlogTable)}
	l.table = make(map[uint64]int64, l.size+1)
	var p extended
	p.setNeutral()
	for from := int64(0); from <= l.size; from += batch {
		for i, y := range walk(&p, edwards25519.NewGeneratorPoint(), int(min(batch, l.size+1-from))) {
			l.table[y] = from + int64(i)
		}
	}
	return l
}

// walk returns the first 8 bytes of y for p, p + step, p + 2·step, …, and advances p past them.
func walk(p *extended, step *point, count int) []uint64 {
	var by extended
	var a addend
	by.set(step)
	by.addend(&a)
	points := make([]extended, count)
	for i := range points {
		points[i] = *p
		p.add(&a, false)
	}
	found := make([]uint64, count)
	for i, encoded := range encodeAll(points) {
		found[i] = binary.LittleEndian.Uint64(encoded[:])
	}
	return found
}

func (l *dlogTable) of(p *point) (int64, bool) {
	stride := 2*l.size + 1
	back := new(point).Negate(times(stride, edwards25519.NewGeneratorPoint()))
	var at extended
	at.set(p)
	for from := int64(0); from <= l.limit+l.size; from += batch * stride {
		steps := min(batch, (l.limit+l.size-from)/stride+1)
		for i, y := range walk(&at, back, int(steps)) {
			k, ok := l.table[y]
			if !ok {
				continue
			}
			for _, n := range []int64{from + int64(i)*stride + k, from + int64(i)*stride - k} {
				if n >= 0 && n <= l.limit && times(n, edwards25519.NewGeneratorPoint()).Equal(p) == 1 {
					return n, true
				}
			}
		}
	}
	return 0, false
}
