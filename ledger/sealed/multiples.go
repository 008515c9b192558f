package sealed

import (
	"encoding/hex"
	"slices"
	"sync"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// Verifying a vote multiplies each of its points by several scalars. Package edwards25519 has no
// API for that and would repeat the same doublings for every scalar. This file does them once,
// using that package's field arithmetic and the complete formulas of Hisil, Wong, Carter and Dawson
// (https://eprint.iacr.org/2008/522, §3.1 and §3.3). The code is variable-time and must never be
// given a secret.

// extended is a point in extended coordinates.
type extended struct{ x, y, z, t field.Element }

// addend is a point in the cached form used for additions: y+x, y-x, 2z, 2dt.
type addend struct{ sum, difference, z2, t2d field.Element }

// affine is an addend with z = 1: y+x, y-x, 2dt.
type affine struct{ sum, difference, t2d field.Element }

// 2d and 1/d, where d is the curve's parameter (RFC 8032 §5.1).
var (
	curve2D   = fieldElement("59f1b226949bd6eb56b183829a14e00030d1f3eef2808e19e7fcdf56dcd90624")
	curveInvD = fieldElement("43f8c9cd76f2e0252e54794298d65d0b66cfb9cd1421162b43ced514d27e9040")
)

func fieldElement(digits string) *field.Element {
	raw, _ := hex.DecodeString(digits)
	e, err := new(field.Element).SetBytes(raw)
	if err != nil {
		panic(err)
	}
	return e
}

func (p *extended) setNeutral() {
	p.x.Zero()
	p.y.One()
	p.z.One()
	p.t.Zero()
}

func (p *extended) set(q *point) {
	x, y, z, t := q.ExtendedCoordinates()
	p.x, p.y, p.z, p.t = *x, *y, *z, *t
}

func (p *extended) isNeutral() bool {
	var zero field.Element
	return p.x.Equal(&zero) == 1 && p.y.Equal(&p.z) == 1
}

func (p *extended) addend(a *addend) {
	a.sum.Add(&p.y, &p.x)
	a.difference.Subtract(&p.y, &p.x)
	a.z2.Add(&p.z, &p.z)
	a.t2d.Multiply(&p.t, curve2D)
}

// setAddend sets p to a or, if minus, to -a.
func (p *extended) setAddend(a *addend, minus bool) {
	p.x.Subtract(&a.sum, &a.difference)
	p.y.Add(&a.sum, &a.difference)
	p.z = a.z2
	p.t.Multiply(&a.t2d, curveInvD)
	if minus {
		p.x.Negate(&p.x)
		p.t.Negate(&p.t)
	}
}

// add adds a or, if minus, -a.
func (p *extended) add(a *addend, minus bool) {
	var z field.Element
	z.Multiply(&p.z, &a.z2)
	p.combine(&a.sum, &a.difference, &a.t2d, &z, minus)
}

// addAffine is add for an affine point.
func (p *extended) addAffine(a *affine, minus bool) {
	var z field.Element
	z.Add(&p.z, &p.z)
	p.combine(&a.sum, &a.difference, &a.t2d, &z, minus)
}

func (p *extended) combine(sum, difference, t2d, z *field.Element, minus bool) {
	if minus {
		sum, difference = difference, sum
	}
	var a, b, c, e, f, g, h field.Element
	a.Multiply(a.Subtract(&p.y, &p.x), difference)
	b.Multiply(b.Add(&p.y, &p.x), sum)
	c.Multiply(&p.t, t2d)
	e.Subtract(&b, &a)
	f.Subtract(z, &c)
	g.Add(z, &c)
	h.Add(&b, &a)
	if minus {
		f, g = g, f
	}
	p.x.Multiply(&e, &f)
	p.y.Multiply(&g, &h)
	p.t.Multiply(&e, &h)
	p.z.Multiply(&f, &g)
}

// double doubles p. withT must be set unless the next operation is another doubling.
func (p *extended) double(withT bool) {
	var a, b, c, e, f, g, h field.Element
	a.Square(&p.x)
	b.Square(&p.y)
	c.Square(&p.z)
	c.Add(&c, &c)
	h.Add(&a, &b) // all signs are flipped, which gives the same point
	e.Square(e.Add(&p.x, &p.y))
	e.Subtract(&h, &e)
	g.Subtract(&a, &b)
	f.Add(&c, &g)
	p.x.Multiply(&e, &f)
	p.y.Multiply(&g, &h)
	p.z.Multiply(&f, &g)
	if withT {
		p.t.Multiply(&e, &h)
	}
}

// digits is a scalar in signed radix 16, with digits from -8 to 8, least significant first.
type digits [64]int8

func digitsOf(n *Scalar) *digits {
	var d digits
	for i, b := range n {
		d[2*i], d[2*i+1] = int8(b&15), int8(b>>4)
	}
	for i := range len(d) - 1 {
		if d[i] >= 8 {
			d[i] -= 16
			d[i+1]++
		}
	}
	return &d
}

// orderDigits is q in signed radix 16, for subgroup checks.
var orderDigits = func() *digits {
	var q Scalar
	groupOrder.FillBytes(q[:])
	slices.Reverse(q[:])
	return digitsOf(&q)
}()

// multiples holds 16^i times a point. Any scalar multiple is a weighted sum of these (A. C. Yao,
// "On the evaluation of powers", 1976).
type multiples [64]addend

func (m *multiples) of(p *point) *multiples {
	var e extended
	e.set(p)
	for i := range m {
		e.addend(&m[i])
		if i < len(m)-1 {
			e.double(false)
			e.double(false)
			e.double(false)
			e.double(true)
		}
	}
	return m
}

// times sets p to n times the point. It sums the multiples into one bucket per digit value, then
// weights each bucket by its digit.
func (m *multiples) times(n *digits, p *extended) {
	var sums [9]extended
	var has [9]bool
	for i, d := range n {
		minus := d < 0
		if minus {
			d = -d
		}
		switch {
		case d == 0:
		case has[d]:
			sums[d].add(&m[i], minus)
		default:
			sums[d].setAddend(&m[i], minus)
			has[d] = true
		}
	}
	var running extended
	var a addend
	running.setNeutral()
	p.setNeutral()
	for d := len(sums) - 1; d > 0; d-- {
		if has[d] {
			sums[d].addend(&a)
			running.add(&a, false)
		}
		running.addend(&a)
		p.add(&a, false)
	}
}

// inGroup reports whether the point is in the prime-order subgroup.
func (m *multiples) inGroup() bool {
	var p extended
	m.times(orderDigits, &p)
	return p.isNeutral()
}

// fixedBase is a precomputed table for fixed-base multiplication: k·256^i times a point, for k from
// 1 to 128. It takes half a megabyte.
type fixedBase [32][128]affine

func newFixedBase(p *point) *fixedBase {
	t := new(fixedBase)
	var e extended
	e.set(p)
	row := make([]extended, 128)
	for i := range t {
		var one addend
		e.addend(&one)
		for k := range row {
			row[k] = e
			e.add(&one, false)
		}
		for k, inverse := range invertAll(row) {
			var x, y field.Element
			x.Multiply(&row[k].x, &inverse)
			y.Multiply(&row[k].y, &inverse)
			a := &t[i][k]
			a.sum.Add(&y, &x)
			a.difference.Subtract(&y, &x)
			a.t2d.Multiply(&x, &y)
			a.t2d.Multiply(&a.t2d, curve2D)
		}
		e = row[127]
		e.double(true)
	}
	return t
}

// addTo adds n times the point to p or, if minus, subtracts it.
func (t *fixedBase) addTo(p *extended, n *Scalar, minus bool) {
	carry := 0
	for i, b := range n {
		d := int(b) + carry
		carry = 0
		if d > 128 {
			d -= 256
			carry = 1
		}
		switch {
		case d > 0:
			p.addAffine(&t[i][d-1], minus)
		case d < 0:
			p.addAffine(&t[i][-d-1], !minus)
		}
	}
}

// generatorBase is the table of the generator.
var generatorBase = sync.OnceValue(func() *fixedBase { return newFixedBase(edwards25519.NewGeneratorPoint()) })

// invertAll returns 1/z for all points by batch inversion, at the cost of little more than one
// inversion (P. L. Montgomery, "Speeding the Pollard and elliptic curve methods of factorization",
// 1987, §10.3.1).
func invertAll(points []extended) []field.Element {
	inverses := make([]field.Element, len(points))
	product := *new(field.Element).One()
	for i := range points {
		inverses[i] = product
		product.Multiply(&product, &points[i].z)
	}
	product.Invert(&product)
	for i := len(points) - 1; i >= 0; i-- {
		inverses[i].Multiply(&inverses[i], &product)
		product.Multiply(&product, &points[i].z)
	}
	return inverses
}

// encodeAll returns the encodings of all points.
func encodeAll(points []extended) []Point {
	encoded := make([]Point, len(points))
	for i, inverse := range invertAll(points) {
		var x, y field.Element
		x.Multiply(&points[i].x, &inverse)
		y.Multiply(&points[i].y, &inverse)
		encoded[i] = Point(y.Bytes())
		encoded[i][31] |= byte(x.IsNegative()) << 7
	}
	return encoded
}
