package sealed

import (
	"errors"
	"fmt"
	"strconv"
	"sync"

	"filippo.io/edwards25519"
)

// Errors for an invalid sealed vote. They are wrapped with the details.
var (
	ErrMalformed = errors.New("malformed") // the bytes are not a sealed vote for this election
	ErrProof     = errors.New("bad proof") // a point, scalar or proof is invalid
)

// CheckVote verifies the zero-knowledge proofs and signature of a card's sealed vote. It returns
// nil or an error wrapping [ErrMalformed] or [ErrProof]. It accounts for nearly all the time that a
// node spends on a vote, and is safe for concurrent use.
func (e *Election) CheckVote(card Point, sealed []byte) error {
	v, err := e.parse(sealed)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if err := e.check(card, v); err != nil {
		return fmt.Errorf("%w: %w", ErrProof, err)
	}
	return nil
}

// voteVerifier verifies one vote. It recomputes the commitments of all proofs, encodes them in one
// batch, which is much faster, and then compares the challenges.
type voteVerifier struct {
	*Election
	commitments []extended
	equations   []equation

	// Scratch space for the multiples of the points that one answer needs at a time.
	blank, choice, chosen multiplesPair
}

// equation is a pending check that a proof's prefix and commitments hash to its challenge.
type equation struct {
	proof       string // the proof's name in errors
	prefix      string
	commitments int // number of commitments, following those of the previous equation
	hash        *scalar
}

// multiplesPair are the multiples of both points of a ciphertext.
type multiplesPair struct{ alpha, beta multiples }

// verifiers pools the scratch space, which takes 60 KB.
var verifiers = sync.Pool{New: func() any { return new(voteVerifier) }}

func (e *Election) check(card Point, v *vote) error {
	c := verifiers.Get().(*voteVerifier)
	defer verifiers.Put(c)
	c.Election, c.commitments, c.equations = e, c.commitments[:0], c.equations[:0]
	statement := e.voteStatement(card)
	for i := range v.answers {
		if err := c.answer(i, &v.answers[i], statement); err != nil {
			return err
		}
	}
	if err := c.signature(card, ballotHash(e.unsignedBallot(card, v)), v.signature); err != nil {
		return err
	}
	return c.compare()
}

// answer adds the equations of an answer (§4.12, §4.13).
func (c *voteVerifier) answer(question int, a *answer, statement string) error {
	q := &c.Questions[question]
	name := func(proof string) string { return fmt.Sprintf("question %d: the %s", question+1, proof) }
	alphas, betas := edwards25519.NewIdentityPoint(), edwards25519.NewIdentityPoint()
	for i := range a.choices {
		of := &c.choice
		if i == 0 {
			of = &c.blank // needed again below
		}
		alpha, err := a.choices[i].alpha.memberWith(&of.alpha)
		if err != nil {
			return fmt.Errorf("%s: %w", name("alpha of choice "+strconv.Itoa(i)), err)
		}
		beta, err := a.choices[i].beta.memberWith(&of.beta)
		if err != nil {
			return fmt.Errorf("%s: %w", name("beta of choice "+strconv.Itoa(i)), err)
		}
		if i > 0 {
			alphas.Add(alphas, alpha)
			betas.Add(betas, beta)
		}
		if err := c.disjunction(name("proof of choice "+strconv.Itoa(i)), choicePrefix(statement, a.choices[i]), a.individual[i][:], statedClaim{of, 0}, statedClaim{of, 1}); err != nil {
			return err
		}
	}
	c.chosen.alpha.of(alphas)
	c.chosen.beta.of(betas)
	whole := wholeStatement(statement, a.choices)
	overall := make([]statedClaim, 1, len(a.overall))
	overall[0] = statedClaim{&c.blank, 1}
	for m := q.least(); m <= q.Max; m++ {
		overall = append(overall, statedClaim{&c.chosen, m})
	}
	if err := c.disjunction(name("overall proof"), overallPrefix+whole, a.overall, overall...); err != nil {
		return err
	}
	return c.disjunction(name("blank proof"), blankPrefix+whole, a.blank[:], statedClaim{&c.blank, 0}, statedClaim{&c.chosen, 0})
}

// statedClaim is a claim to verify: that a ciphertext encrypts a number.
type statedClaim struct {
	of     *multiplesPair
	number int
}

// disjunction adds the equation for a disjunctive proof.
func (c *voteVerifier) disjunction(name, prefix string, proofs []Proof, claims ...statedClaim) error {
	hash := new(scalar)
	for i, p := range proofs {
		challenge, _, err := p.values()
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		hash.Add(hash, challenge)
		// A = response * G + challenge * alpha, and
		// B = response * Y + challenge * (beta - number * G)
		digits := digitsOf(&p.Challenge)
		var a, b extended
		claims[i].of.alpha.times(digits, &a)
		generatorBase().addTo(&a, &p.Response, false)
		claims[i].of.beta.times(digits, &b)
		c.keyBase().addTo(&b, &p.Response, false)
		if n := claims[i].number; n == 1 {
			generatorBase().addTo(&b, &p.Challenge, true)
		} else if n > 1 {
			product := encodeScalar(challenge.Multiply(challenge, number(int64(n))))
			generatorBase().addTo(&b, &product, true)
		}
		c.commitments = append(c.commitments, a, b)
	}
	c.equations = append(c.equations, equation{name, prefix, 2 * len(proofs), hash})
	return nil
}

// signature adds the equation of the ballot's signature (§4.16).
func (c *voteVerifier) signature(card Point, hash string, p Proof) error {
	challenge, _, err := p.values()
	if err != nil {
		return fmt.Errorf("the signature: %w", err)
	}
	if _, err := card.memberWith(&c.choice.alpha); err != nil {
		return fmt.Errorf("the card's key: %w", err)
	}
	var a extended
	c.choice.alpha.times(digitsOf(&p.Challenge), &a)
	generatorBase().addTo(&a, &p.Response, false)
	c.commitments = append(c.commitments, a)
	c.equations = append(c.equations, equation{"the signature", ballotSignaturePrefix(hash), 1, challenge})
	return nil
}

// compare returns an error for the first equation that does not hold.
func (c *voteVerifier) compare() error {
	commitments := encodeAll(c.commitments)
	for _, e := range c.equations {
		if challengeOf(e.prefix, commitments[:e.commitments]).Equal(e.hash) != 1 {
			return fmt.Errorf("%s: %w", e.proof, errProof)
		}
		commitments = commitments[e.commitments:]
	}
	return nil
}
