package sealed

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

// sure returns the value of a call that cannot fail on a test's inputs.
func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestShareProofVector(t *testing.T) {
	t.Parallel()
	v := readVectors[struct {
		Hashed, Randomness string
		Secret             Scalar
		Proof              ledger.HexBytes
		Refused            struct {
			Share []byte
			Proof ledger.HexBytes
		}
	}](t, "shareproof.json")
	a, sum := vectorCount(t)
	secret := sure(v.Secret.value())

	st := sum.statement(1, secret)
	if !strings.HasPrefix(v.Hashed, st.prefix()) {
		t.Errorf("the prefix is %s", st.prefix())
	}
	if got := sure(st.prove(secret, vectorScalars(v.Randomness))); !bytes.Equal(got, v.Proof) {
		t.Errorf("the proof is %x", got)
	}

	honest := readVectors[countVectors](t, "count.json").Shares
	for name, share := range map[string]Share{
		"":                           {1, honest[0].Share, v.Proof},
		"no proof":                   {1, honest[0].Share, nil},
		"a short proof":              {1, honest[0].Share, v.Proof[1:]},
		"scalars out of range":       {1, honest[0].Share, bytes.Repeat([]byte{0xff}, proofSize)},
		"another trustee's proof":    {2, honest[1].Share, v.Proof},
		"a wrong factor":             {1, v.Refused.Share, v.Refused.Proof},
		"the same with a true proof": {1, v.Refused.Share, v.Proof},
	} {
		if err := sum.CheckShare(a.Key, &share); err != nil {
			t.Errorf("%s: it is unfit for an archive: %v", name, err)
		}
		if err := sum.CheckProvedShare(a.Key, &share); (err == nil) != (name == "") {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// TestProofsFile has the Python verifier check proofs, also of an empty sum, whose factors are the
// identity.
func TestProofsFile(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	w := newWorld(t, 1, 2, 2, question(1, 0, 1), question(2, 0, 1))
	var cases []ledgertest.Case
	add := func(name, reason string, a *Archive, shares ...Share) {
		var archive bytes.Buffer
		if err := a.Write(&archive); err != nil {
			t.Fatal(err)
		}
		cases = append(cases, ledgertest.Case{Name: name, Reason: reason, Archive: archive.Bytes(), Proofs: sure(w.election.ProofsFile(shares))})
	}

	empty, a := w.hold(t, 1, 0, false), w.hold(t, 1, 1, false)
	first, second := a.Shares[0], a.Shares[1]
	withFactor := func(p Point) Share { return Share{1, slices.Concat(p[:], first.Share[32:]), first.Proof} }
	orderFour := sure(Point{}.onCurve())
	mixed := encodePoint(new(point).Add(sure(Point(first.Share).member()), orderFour))

	add("one vote", "", a, first, second)
	add("no votes", "", empty, empty.Shares...)
	add("too few shares", "unproved", a, first)
	add("a trustee twice", "invalid", a, first, first)
	add("a wrong factor", "invalid", a, withFactor(Point(second.Share)), second)
	add("a factor outside the subgroup", "group", a, withFactor(mixed), second)
	add("the identity as a factor", "group", a, withFactor(neutral), second)
	ledgertest.Verifier(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), cases)
}
