package sealed

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
)

// BeleniosBallot converts a card's sealed vote to a Belenios ballot (§4.17).
func (e *Election) BeleniosBallot(card Point, sealed []byte) ([]byte, error) {
	v, err := e.parse(sealed)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return e.ballot(card, v), nil
}

// Tracker returns the ballot tracker that voters look up: the hash of the Belenios ballot, as 43
// characters of base64.
func (e *Election) Tracker(card Point, sealed []byte) (string, error) {
	ballot, err := e.BeleniosBallot(card, sealed)
	if err != nil {
		return "", err
	}
	return base64Hash(ballot), nil
}

func (e *Election) ballot(card Point, v *vote) []byte {
	b := e.unsignedBallot(card, v)
	hash := ballotHash(b)
	b = append(append(append(b, `,"signature":{"hash":"`...), hash...), `","proof":`...)
	return append(v.signature.appendJSON(b), "}}"...)
}

// unsignedBallot returns the ballot's JSON without the signature and the closing brace.
func (e *Election) unsignedBallot(card Point, v *vote) []byte {
	b := make([]byte, 0, 3*e.VoteSize()+512)
	b = append(append(b, `{"election_uuid":"`...), e.uuid...)
	b = append(append(b, `","election_hash":"`...), e.fingerprint()...)
	b = card.appendText(append(b, `","credential":"`...))
	b = append(b, `","answers":[`...)
	for i := range v.answers {
		a := &v.answers[i]
		b = append(comma(b, i), `{"choices":[`...)
		for n, c := range a.choices {
			b = c.appendJSON(comma(b, n))
		}
		b = append(b, `],"individual_proofs":[`...)
		for n, p := range a.individual {
			b = appendProofs(comma(b, n), p[:])
		}
		b = appendProofs(append(b, `],"overall_proof":`...), a.overall)
		b = appendProofs(append(b, `,"blank_proof":`...), a.blank[:])
		b = append(b, '}')
	}
	return append(b, ']')
}

// ballotHash returns the hash that a ballot's signature covers (§4.16).
func ballotHash(unsigned []byte) string {
	return base64Hash(append(unsigned[:len(unsigned):len(unsigned)], '}'))
}

// base64Hash returns the SHA-256 of raw in Belenios's unpadded base64.
func base64Hash(raw []byte) string {
	h := sha256.Sum256(raw)
	return base64.RawStdEncoding.EncodeToString(h[:])
}

func comma(b []byte, i int) []byte {
	if i > 0 {
		return append(b, ',')
	}
	return b
}

func (c ciphertext) appendJSON(b []byte) []byte {
	b = c.alpha.appendText(append(b, `{"alpha":"`...))
	b = c.beta.appendText(append(b, `","beta":"`...))
	return append(b, `"}`...)
}

func (p Proof) appendJSON(b []byte) []byte {
	b = p.Challenge.appendText(append(b, `{"challenge":"`...))
	b = p.Response.appendText(append(b, `","response":"`...))
	return append(b, `"}`...)
}

func appendProofs(b []byte, proofs []Proof) []byte {
	b = append(b, '[')
	for i, p := range proofs {
		b = p.appendJSON(comma(b, i))
	}
	return append(b, ']')
}

// ParseBallot parses the output of [Election.BeleniosBallot]. It does not verify the vote.
func (e *Election) ParseBallot(ballot []byte) (card Point, sealed []byte, err error) {
	r := &jsonReader{rest: ballot}
	r.literal(`{"election_uuid":"` + e.uuid + `","election_hash":"` + e.fingerprint() + `","credential":"`)
	card = r.point()
	r.literal(`","answers":[`)
	v := e.emptyVote()
	for i := range v.answers {
		a := &v.answers[i]
		r.comma(i)
		r.literal(`{"choices":[`)
		for n := range a.choices {
			r.comma(n)
			r.literal(`{"alpha":"`)
			a.choices[n].alpha = r.point()
			r.literal(`","beta":"`)
			a.choices[n].beta = r.point()
			r.literal(`"}`)
		}
		r.literal(`],"individual_proofs":[`)
		for n := range a.individual {
			r.comma(n)
			r.proofs(a.individual[n][:])
		}
		r.literal(`],"overall_proof":`)
		r.proofs(a.overall)
		r.literal(`,"blank_proof":`)
		r.proofs(a.blank[:])
		r.literal(`}`)
	}
	r.literal(`]`)
	hash := ballotHash(ballot[:len(ballot)-len(r.rest)])
	r.literal(`,"signature":{"hash":"` + hash + `","proof":`)
	v.signature = r.proof()
	r.literal(`}}`)
	if err := r.end(); err != nil {
		return Point{}, nil, fmt.Errorf("the ballot is malformed or belongs to another election: %w", err)
	}
	return card, v.bytes(), nil
}

// jsonReader parses JSON with a fixed, known layout. The first error is sticky.
type jsonReader struct {
	rest []byte
	err  error
}

var errForm = errors.New("unexpected JSON")

func (r *jsonReader) fail(err error) {
	if r.err == nil {
		r.err, r.rest = err, nil
	}
}

func (r *jsonReader) literal(text string) {
	rest, ok := bytes.CutPrefix(r.rest, []byte(text))
	if !ok {
		r.fail(fmt.Errorf("%w where %.40q should be", errForm, text))
		return
	}
	r.rest = rest
}

func (r *jsonReader) comma(i int) {
	if i > 0 {
		r.literal(",")
	}
}

func (r *jsonReader) end() error {
	if r.err == nil && len(r.rest) > 0 {
		r.fail(fmt.Errorf("%w after the end", errForm))
	}
	return r.err
}

// text reads up to the next quote.
func (r *jsonReader) text(longest int) []byte {
	end := bytes.IndexByte(r.rest[:min(len(r.rest), longest+1)], '"')
	if end < 0 {
		r.fail(errForm)
		return nil
	}
	text := r.rest[:end]
	r.rest = r.rest[end:]
	return text
}

func (r *jsonReader) point() (p Point) {
	if text := r.text(hex.EncodedLen(len(p))); r.err == nil {
		if err := p.UnmarshalText(text); err != nil {
			r.fail(err)
		} else if !bytes.Equal(p.appendText(nil), text) {
			r.fail(errForm) // upper-case hex
		}
	}
	return p
}

// scalar reads a decimal scalar without leading zeros.
func (r *jsonReader) scalar() (s Scalar) {
	if text := r.text(maxDigits); r.err == nil {
		if err := s.UnmarshalText(text); err != nil {
			r.fail(err)
		}
	}
	return s
}

func (r *jsonReader) proof() (p Proof) {
	r.literal(`{"challenge":"`)
	p.Challenge = r.scalar()
	r.literal(`","response":"`)
	p.Response = r.scalar()
	r.literal(`"}`)
	return p
}

func (r *jsonReader) proofs(all []Proof) {
	r.literal("[")
	for i := range all {
		r.comma(i)
		all[i] = r.proof()
	}
	r.literal("]")
}
