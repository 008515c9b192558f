package sealed

import (
	"errors"
	"fmt"

	"pyvnode/ledger/record"
)

// The challenges of the proofs in a [Share] hash neither the ciphertext nor the decryption factor,
// so they do not show that the factor is right. They remain because archives need them. The share
// proof does show it: it is one Chaum-Pedersen proof for all factors, and its challenge hashes the
// whole statement.

var errNoShareProof = errors.New("the partial decryption has no share proof")

// shareStatement is the claim that factors are a trustee's partial decryption of a sum.
type shareStatement struct {
	sum     *Sum
	trustee int
	key     *point // the trustee's verification key
	factors factors
}

// statement returns the true statement for a trustee's key share.
func (s *Sum) statement(trustee int, secret *scalar) *shareStatement {
	st := &shareStatement{sum: s, trustee: trustee, key: new(point).ScalarBaseMult(secret)}
	for _, alpha := range s.alphas() {
		st.factors = append(st.factors, new(point).ScalarMult(secret, alpha))
	}
	return st
}

// alphas returns the first component of every ciphertext, in the order of a share's factors.
func (s *Sum) alphas() []*point {
	var all []*point
	for _, choices := range s.choices {
		for _, c := range choices {
			all = append(all, c.alpha)
		}
	}
	return all
}

// prefix returns the challenge prefix of the share proof.
func (st *shareStatement) prefix() string {
	b := fmt.Appendf(nil, "pyvnode/share-proof/1|%s|%d|%s|%s|",
		st.sum.election.fingerprint(), st.trustee, encodePoint(st.key), st.sum.Hash())
	for i, factor := range st.factors {
		b = encodePoint(factor).appendText(comma(b, i))
	}
	return string(append(b, '|'))
}

func (st *shareStatement) prove(secret *scalar, random scalars) ([]byte, error) {
	bases := append([]*point{generator()}, st.sum.alphas()...)
	p, err := proveKnowledge(st.prefix(), secret, random, bases...)
	return p.appendBytes(nil), err
}

func (st *shareStatement) check(p Proof) error {
	products := []product{{generator(), st.key}}
	for i, alpha := range st.sum.alphas() {
		products = append(products, product{alpha, st.factors[i]})
	}
	return p.checkKnowledge(st.prefix(), products...)
}

// HasProof reports whether the share carries a share proof, valid or not.
func (s *Share) HasProof() bool { return len(s.Proof) == proofSize }

func (s *Share) shareProof() (Proof, error) {
	if !s.HasProof() {
		return Proof{}, errNoShareProof
	}
	return Proof{Scalar(s.Proof[:32]), Scalar(s.Proof[32:])}, nil
}

// CheckProvedShare is like [Sum.CheckShare], and also requires a valid share proof. Any threshold
// of shares that pass yields the true totals, even if all trustees and voters collude.
func (s *Sum) CheckProvedShare(key *Key, share *Share) error {
	p, err := share.shareProof()
	if err != nil {
		return err
	}
	f, err := s.checkShare(key, share)
	if err != nil {
		return err
	}

	st := shareStatement{sum: s, trustee: share.Trustee, key: key.parts[share.Trustee-1], factors: f}
	if st.check(p) != nil {
		return errors.New("the partial decryption has an invalid share proof")
	}
	return nil
}

// ProofsName returns the name of the file that accompanies a ballot's archive, whose format has no
// room for share proofs.
func ProofsName(ballot record.ContentID) string { return base58(ballot[:]) + ".proofs.json" }

// ProofsFile encodes proved shares as the file named by [ProofsName].
func (e *Election) ProofsFile(shares []Share) ([]byte, error) {
	type provedShare struct {
		Trustee int     `json:"trustee"`
		Factors []Point `json:"factors"`
		Proof   Proof   `json:"proof"`
	}
	file := struct {
		Format int           `json:"format"`
		Shares []provedShare `json:"shares"`
	}{1, []provedShare{}}

	for _, share := range shares {
		points, _, err := share.split(e.choices())
		if err != nil {
			return nil, err
		}
		p, err := share.shareProof()
		if err != nil {
			return nil, err
		}
		file.Shares = append(file.Shares, provedShare{share.Trustee, points, p})
	}
	return mustJSON(file), nil
}
