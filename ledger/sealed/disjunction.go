package sealed

import "errors"

// A disjunctive Chaum-Pedersen proof shows in zero knowledge that one of several claims is true,
// without revealing which (§4.12, §4.13). Each claim is that a ciphertext encrypts a certain
// number: with that number removed, the ciphertext is (rG, rY) for an r that the prover knows. The
// prover simulates each false claim, choosing its challenge and response first and deriving the
// commitments from them. All challenges must sum to a hash of the commitments (Fiat-Shamir), so one
// of them cannot be chosen.

// claim is the prover's witness for one claim.
type claim struct {
	random *scalar
	excess int64 // the encrypted number minus the claimed one; 0 if the claim is true
}

// proveOne produces a disjunctive proof. Exactly one of the claims must be true.
func (e *Election) proveOne(prefix string, claims []claim, random scalars) ([]Proof, error) {
	proofs := make([]Proof, len(claims))
	commitments := make([]Point, 0, 2*len(claims))
	rest, truth := new(scalar), -1 // rest is minus the sum of the simulated challenges
	w, err := random.next()
	if err != nil {
		return nil, err
	}
	for i, c := range claims {
		// The commitments are exponent·G and exponent·Y + excess·G. The true claim has no excess
		// but performs the same multiplications, to avoid a timing side channel.
		exponent, excess := w, new(scalar)
		if c.excess == 0 {
			if truth >= 0 {
				return nil, errors.New("two claims of a disjunction are true")
			}
			truth = i
		} else {
			challenge, err := random.next()
			if err != nil {
				return nil, err
			}
			response, err := random.next()
			if err != nil {
				return nil, err
			}
			proofs[i] = Proof{encodeScalar(challenge), encodeScalar(response)}
			rest.Subtract(rest, challenge)
			exponent = new(scalar).MultiplyAdd(c.random, challenge, response)
			excess.Multiply(number(c.excess), challenge)
		}
		b := new(point).ScalarMult(exponent, e.key)
		b.Add(b, new(point).ScalarBaseMult(excess))
		commitments = append(commitments, encodePoint(new(point).ScalarBaseMult(exponent)), encodePoint(b))
	}
	if truth < 0 {
		return nil, errors.New("no claim of a disjunction is true")
	}
	challenge := rest.Add(rest, challengeOf(prefix, commitments))
	response := w.Subtract(w, new(scalar).Multiply(claims[truth].random, challenge))
	proofs[truth] = Proof{encodeScalar(challenge), encodeScalar(response)}
	return proofs, nil
}

// number converts a small integer to a scalar.
func number(n int64) *scalar {
	if n < 0 {
		return new(scalar).Negate(number(-n))
	}
	return reduce([]byte{byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24), byte(n >> 32)})
}
