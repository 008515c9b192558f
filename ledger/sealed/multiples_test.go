package sealed

import (
	"math/rand/v2"
	"slices"
	"testing"

	"filippo.io/edwards25519"
)

// torsion is a point of order 8.
func torsion(t testing.TB) *point {
	t.Helper()
	p, err := Point{0x26, 0xe8, 0x95, 0x8f, 0xc2, 0xb2, 0x27, 0xb0, 0x45, 0xc3, 0xf4, 0x89, 0xf2, 0xef, 0x98, 0xf0, 0xd5, 0xdf, 0xac, 0x05, 0xd3, 0xc6, 0x33, 0x39, 0xb1, 0x38, 0x02, 0x88, 0x6d, 0x53, 0xfc, 0x05}.onCurve()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// TestMultiples compares the products with those of package edwards25519.
func TestMultiples(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	number := func() *scalar {
		var raw [64]byte
		for i := range raw {
			raw[i] = byte(random.Uint32())
		}
		return reduce(raw[:])
	}
	minusOne := new(scalar).Negate(reduce([]byte{1}))
	numbers := []*scalar{reduce(nil), reduce([]byte{1}), reduce([]byte{128}), reduce([]byte{0, 1}), minusOne, number(), number(), number()}
	small := torsion(t)
	for _, p := range []*point{edwards25519.NewGeneratorPoint(), new(point).ScalarBaseMult(number()), new(point).Add(new(point).ScalarBaseMult(number()), small), small, edwards25519.NewIdentityPoint()} {
		m, fixed := new(multiples).of(p), newFixedBase(p)
		var got []extended
		var want []Point
		for _, n := range numbers {
			encoded := encodeScalar(n)
			product := new(point).ScalarMult(n, p)
			var e extended
			m.times(digitsOf(&encoded), &e)
			got, want = append(got, e), append(want, encodePoint(product))
			fixed.addTo(&e, &encoded, false)
			got, want = append(got, e), append(want, encodePoint(new(point).Add(product, product)))
			fixed.addTo(&e, &encoded, true)
			fixed.addTo(&e, &encoded, true)
			got, want = append(got, e), append(want, neutral)
		}
		for i, g := range encodeAll(got) {
			if g != want[i] {
				t.Errorf("product %d is %s, want %s", i, g, want[i])
			}
		}
		inGroup := new(point).Add(new(point).ScalarMult(minusOne, p), p).Equal(edwards25519.NewIdentityPoint()) == 1
		if m.inGroup() != inGroup {
			t.Errorf("%s in the group: %t", encodePoint(p), !inGroup)
		}
	}
	for k := range 8 { // all points of small order, beside a point of the group
		p := new(point).Add(new(point).ScalarBaseMult(number()), times(int64(k), small))
		if err := CheckPoint(encodePoint(p)); (err == nil) != (k == 0) {
			t.Errorf("a point with %d times that of order 8: %v", k, err)
		}
	}
}

func BenchmarkMultiples(b *testing.B) {
	p := edwards25519.NewGeneratorPoint()
	n := Scalar{31: 15, 3: 77, 5: 1, 7: 200, 9: 13, 11: 41, 13: 18, 15: 171, 17: 15, 19: 75, 21: 99, 23: 11, 25: 19, 27: 34}
	for i := range 31 {
		n[i] += byte(37 * i)
	}
	m := new(multiples)
	var e extended
	b.Run("of", func(b *testing.B) {
		for b.Loop() {
			m.of(p)
		}
	})
	b.Run("times", func(b *testing.B) {
		for b.Loop() {
			m.times(digitsOf(&n), &e)
		}
	})
	b.Run("group", func(b *testing.B) {
		for b.Loop() {
			m.inGroup()
		}
	})
	b.Run("fixed", func(b *testing.B) {
		for b.Loop() {
			generatorBase().addTo(&e, &n, false)
		}
	})
	s, _ := n.value()
	b.Run("library", func(b *testing.B) {
		for b.Loop() {
			new(point).VarTimeDoubleScalarBaseMult(s, p, s)
		}
	})
}

// BenchmarkChoice does the arithmetic that verifies one choice of a vote, with multiples.go and
// with package edwards25519 alone: two subgroup checks, and four encoded commitments. Each iteration
// does 1,000 choices.
func BenchmarkChoice(b *testing.B) {
	const choices = 1000
	scalarOf := func(seed byte) *scalar {
		var wide [64]byte
		_, _ = rand.NewChaCha8([32]byte{seed}).Read(wide[:]) // never fails
		return reduce(wide[:])
	}
	pointOf := func(seed byte) *point { return new(point).ScalarBaseMult(scalarOf(seed)) }
	key, alpha, beta, challenge, response := pointOf(1), pointOf(2), pointOf(3), scalarOf(4), scalarOf(5)
	keyBase, g := newFixedBase(key), edwards25519.NewGeneratorPoint()
	ours := func() []Point {
		var m multiplesPair
		c, r := encodeScalar(challenge), encodeScalar(response)
		if !m.alpha.of(alpha).inGroup() || !m.beta.of(beta).inGroup() {
			return nil
		}
		all := make([]extended, 4)
		for i := 0; i < len(all); i += 2 {
			m.alpha.times(digitsOf(&c), &all[i])
			generatorBase().addTo(&all[i], &r, false)
			m.beta.times(digitsOf(&c), &all[i+1])
			keyBase.addTo(&all[i+1], &r, false)
		}
		generatorBase().addTo(&all[3], &c, true)
		return encodeAll(all)
	}
	library := func() (all []Point) {
		for _, p := range []*point{alpha, beta} {
			if new(point).VarTimeDoubleScalarBaseMult(number(-1), p, new(scalar)).Equal(new(point).Negate(p)) != 1 {
				return nil
			}
		}
		for _, claimed := range []*point{beta, new(point).Subtract(beta, g)} {
			all = append(all, encodePoint(new(point).VarTimeDoubleScalarBaseMult(challenge, alpha, response)),
				encodePoint(new(point).VarTimeMultiScalarMult([]*scalar{challenge, response}, []*point{claimed, key})))
		}
		return all
	}
	if got := ours(); got == nil || !slices.Equal(got, library()) {
		b.Fatal("the commitments differ")
	}
	for name, commitments := range map[string]func() []Point{"multiples": ours, "edwards25519": library} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				for range choices {
					commitments()
				}
			}
		})
	}
}
