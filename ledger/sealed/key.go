package sealed

import (
	"errors"
	"fmt"
	"slices"
)

// Key is a ballot's public key with the DKG transcript that proves how it was generated. Each
// trustee holds a share of the private key.
type Key struct {
	document keyDocument
	public   *point
	parts    []*point // each trustee's key share times G
	signers  []*point // each trustee's public signing key
}

// keyDocument is threshold_parameters of §4.6.7.
type keyDocument struct {
	Threshold        int               `json:"threshold"`
	Certificates     []SignedMessage   `json:"certs"`
	Coefficients     []SignedMessage   `json:"coefexps"`
	Signatures       []Proof           `json:"signatures"`
	VerificationKeys []VerificationKey `json:"verification_keys"`
}

// NewKey derives the key from all trustees' offers and deals. Whether every trustee received a
// valid key share is known only once each has sent its verification key; see [Key.Complete].
func (c *Ceremony) NewKey(offers []Offer, deals []Deal) (*Key, error) {
	k := &Key{document: keyDocument{Threshold: c.Threshold, Certificates: certificatesOf(offers)}}
	for i := range deals {
		k.document.Coefficients = append(k.document.Coefficients, deals[i].Coefficients)
		k.document.Signatures = append(k.document.Signatures, deals[i].Signature)
	}
	return k, k.compute()
}

// compute verifies the public part of each deal and sums the polynomial commitments.
func (k *Key) compute() error {
	d := &k.document
	c := &Ceremony{Trustees: len(d.Certificates), Threshold: d.Threshold}
	if err := c.Validate(); err != nil {
		return err
	}
	if len(d.Coefficients) != c.Trustees || len(d.Signatures) != c.Trustees {
		return errors.New("the deal of a trustee is missing")
	}
	var sum polynomial
	for i := range d.Coefficients {
		p, err := c.verifyDeal(i+1, d.Certificates, &d.Coefficients[i], d.Signatures[i])
		if err != nil {
			return fmt.Errorf("trustee %d: %w", i+1, err)
		}
		if sum == nil {
			sum = p
		} else {
			sum = sum.plus(p)
		}
	}
	k.public = sum[0]
	for i := range d.Certificates {
		keys, err := c.verifyCertificate(i+1, &d.Certificates[i])
		if err != nil {
			return fmt.Errorf("trustee %d: %w", i+1, err)
		}
		k.signers = append(k.signers, keys.verification)
		k.parts = append(k.parts, sum.at(i+1))
	}
	return nil
}

// Public returns the key that votes are encrypted to.
func (k *Key) Public() Point { return encodePoint(k.public) }

// Trustees returns how many trustees there are.
func (k *Key) Trustees() int { return len(k.parts) }

// Threshold returns the number of trustees needed to decrypt the tally.
func (k *Key) Threshold() int { return k.document.Threshold }

// knowledgePrefix returns the challenge prefix for a trustee's proof that it knows its key share
// (§4.5).
func knowledgePrefix(key Point) string { return "pok|" + groupName + "|" + key.text() + "|" }

// CheckPart verifies a trustee's verification key.
func (k *Key) CheckPart(number int, v *VerificationKey) error {
	if number < 1 || number > len(k.parts) {
		return fmt.Errorf("trustee %d of %d", number, len(k.parts))
	}
	part := k.parts[number-1]
	if v.Key != encodePoint(part) {
		return errors.New("the verification key does not follow from the deals")
	}
	if err := v.Knowledge.checkKnowledge(knowledgePrefix(v.Key), product{generator(), part}); err != nil {
		return fmt.Errorf("the trustee's proof of its key share: %w", err)
	}
	signed := SignedMessage{v.Key.text(), v.Signature}
	if err := signed.check(k.signers[number-1]); err != nil {
		return fmt.Errorf("the signature of the verification key: %w", err)
	}
	return nil
}

// Complete verifies and adds all trustees' verification keys, which an archive requires.
func (k *Key) Complete(keys []VerificationKey) error {
	if len(keys) != len(k.parts) {
		return fmt.Errorf("%d verification keys for %d trustees", len(keys), len(k.parts))
	}
	for i := range keys {
		if err := k.CheckPart(i+1, &keys[i]); err != nil {
			return fmt.Errorf("trustee %d: %w", i+1, err)
		}
	}
	k.document.VerificationKeys = slices.Clone(keys)
	return nil
}

// Document returns the key in Belenios's format: the trustees structure of §4.7, with one item.
func (k *Key) Document() []byte {
	return slices.Concat([]byte(`[["Pedersen",`), mustJSON(k.document), []byte(`]]`))
}
