package sealed

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"filippo.io/edwards25519"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Ceremony is the distributed key generation (DKG) for a ballot's ElGamal key (T. P. Pedersen, "A
// threshold cryptosystem without a trusted party", 1991). Any Threshold trustees can decrypt the
// tally, and fewer can decrypt nothing. Trustees are numbered from 1, in the order of the ballot's
// definition. Every message is publicly verifiable, except for the encrypted secret shares, which
// only their recipient can check.
type Ceremony struct {
	Network   ledger.Hash
	Ballot    record.ContentID
	Trustees  int
	Threshold int // a strict majority, so two disjoint groups cannot decrypt different sums
}

// Validate returns an error if the number of trustees or the threshold is invalid.
func (c *Ceremony) Validate() error {
	if c.Trustees < 1 || c.Trustees > MaxTrustees {
		return fmt.Errorf("%d trustees; a sealed ballot has 1 to %d", c.Trustees, MaxTrustees)
	}
	if c.Threshold > c.Trustees || 2*c.Threshold <= c.Trustees {
		return fmt.Errorf("a threshold of %d for %d trustees; it has to be more than half of them", c.Threshold, c.Trustees)
	}
	return nil
}

// Offer is a trustee's message in round 1 (key-offer).
type Offer struct {
	Certificate SignedMessage // its public keys for this ceremony (§4.6.2)
	Commit      ledger.Hash   // commits to the deal's coefficients, so they cannot be chosen after seeing the others'
}

// Deal is a trustee's message in round 2 (key-deal), sent once all offers are in. It is a
// verifiable secret sharing (Feldman VSS) of the trustee's contribution to the key.
type Deal struct {
	Coefficients SignedMessage // commitments to its polynomial, each coefficient times G: coefexps of §4.6.4
	Signature    Proof         // over all certificates and the coefficients
	Secrets      [][]byte      // for each trustee, the polynomial's value at its number, encrypted to it
}

// VerificationKey is the public half of a trustee's key share (§4.5), sent in round 3 (key-ready).
type VerificationKey struct {
	Knowledge Proof `json:"pok"`
	Key       Point `json:"public_key"`
	Signature Proof `json:"signature"`
}

// Complaint accuses a dealer of sending a trustee an invalid secret share (key-complaint). It
// reveals the trustee's decryption key, which aborts the ceremony and lets anyone determine who is
// at fault; see [Ceremony.Judge].
type Complaint struct {
	Dealer int
	Key    [32]byte
}

// Domain separation prefixes.
const (
	commitDomain  = "pyvnode/key-commit/1\n"
	dealDomain    = "pyvnode/key-deal/1\n"
	trusteeDomain = "pyvnode/trustee-key/1\n"
)

// domain returns a domain prefix bound to the network, the ballot and the given trustee numbers.
func (c *Ceremony) domain(domain string, trustees ...int) []byte {
	b := append([]byte(domain), c.Network[:]...)
	b = append(b, c.Ballot[:]...)
	for _, number := range trustees {
		b = append(b, byte(number))
	}
	return b
}

func (c *Ceremony) commit(number int, coefficients string) ledger.Hash {
	return sha256.Sum256(append(c.domain(commitDomain, number), coefficients...))
}

// certificate is cert_keys of §4.6.2.
type certificate struct {
	Context      certificateContext `json:"context"`
	Verification Point              `json:"verification"`
	Encryption   Point              `json:"encryption"`
}

type certificateContext struct {
	Group     string `json:"group"`
	Size      int    `json:"size"`
	Threshold int    `json:"threshold"`
	Index     int    `json:"index"`
}

// certifiedKeys holds the public keys from a trustee's certificate.
type certifiedKeys struct{ verification, encryption *point }

func (c *Ceremony) context(number int) certificateContext {
	return certificateContext{groupName, c.Trustees, c.Threshold, number}
}

func (c *Ceremony) verifyCertificate(number int, m *SignedMessage) (*certifiedKeys, error) {
	var cert certificate
	if len(m.Message) > maxMessage {
		return nil, errors.New("the certificate is too long")
	}
	if err := decodeJSON([]byte(m.Message), &cert); err != nil {
		return nil, fmt.Errorf("the certificate: %w", err)
	}
	if want := c.context(number); cert.Context != want {
		return nil, fmt.Errorf("the certificate has the wrong context: %+v, want %+v", cert.Context, want)
	}
	keys := new(certifiedKeys)
	var err error
	if keys.verification, err = cert.Verification.member(); err != nil {
		return nil, err
	}
	if keys.encryption, err = cert.Encryption.member(); err != nil {
		return nil, err
	}
	if err := m.check(keys.verification); err != nil {
		return nil, fmt.Errorf("the certificate's signature: %w", err)
	}
	return keys, nil
}

// CheckOffer verifies a trustee's offer.
func (c *Ceremony) CheckOffer(number int, o *Offer) error {
	_, err := c.verifyCertificate(number, &o.Certificate)
	return err
}

// coefficientPoints is raw_coefexps of §4.6.4.
type coefficientPoints struct {
	Points []Point `json:"coefexps"`
}

// polynomial is a commitment to a polynomial: its coefficients times G, constant term first.
type polynomial []*point

// coefficients parses and verifies a dealer's coefficient commitments.
func (c *Ceremony) coefficients(dealer *certifiedKeys, m *SignedMessage) (polynomial, []Point, error) {
	var raw coefficientPoints
	if len(m.Message) > maxMessage {
		return nil, nil, errors.New("the coefficients are too long")
	}
	if err := decodeJSON([]byte(m.Message), &raw); err != nil {
		return nil, nil, fmt.Errorf("the coefficients: %w", err)
	}
	if len(raw.Points) != c.Threshold {
		return nil, nil, fmt.Errorf("%d coefficients for a threshold of %d", len(raw.Points), c.Threshold)
	}
	p := make(polynomial, len(raw.Points))
	for i := range p {
		var err error
		if p[i], err = raw.Points[i].member(); err != nil {
			return nil, nil, fmt.Errorf("coefficient %d: %w", i, err)
		}
	}
	if err := m.check(dealer.verification); err != nil {
		return nil, nil, fmt.Errorf("the signature of the coefficients: %w", err)
	}
	return p, raw.Points, nil
}

// at evaluates the polynomial at a small integer.
func (p polynomial) at(n int) *point {
	sum := edwards25519.NewIdentityPoint()
	for i := len(p) - 1; i >= 0; i-- {
		sum = times(int64(n), sum)
		sum.Add(sum, p[i])
	}
	return sum
}

// plus returns the sum of two polynomials of the same degree.
func (p polynomial) plus(q polynomial) polynomial {
	sum := make(polynomial, len(p))
	for i := range p {
		sum[i] = new(point).Add(p[i], q[i])
	}
	return sum
}

// dealMessage returns the message that a deal's signature covers (§4.6.4).
func dealMessage(certificates []SignedMessage, coefficients []Point) string {
	return "certs_sig|" + string(mustJSON(struct {
		Certificates []SignedMessage `json:"certs"`
		Coefficients []Point         `json:"coefexps"`
	}{certificates, coefficients}))
}

func certificatesOf(offers []Offer) []SignedMessage {
	all := make([]SignedMessage, len(offers))
	for i := range offers {
		all[i] = offers[i].Certificate
	}
	return all
}

// verifyDeal verifies the public part of a deal and returns the dealer's polynomial commitment.
func (c *Ceremony) verifyDeal(number int, certificates []SignedMessage, coefficients *SignedMessage, signature Proof) (polynomial, error) {
	if len(certificates) != c.Trustees || number < 1 || number > c.Trustees {
		return nil, fmt.Errorf("%d certificates for trustee %d of %d", len(certificates), number, c.Trustees)
	}
	dealer, err := c.verifyCertificate(number, &certificates[number-1])
	if err != nil {
		return nil, err
	}
	p, points, err := c.coefficients(dealer, coefficients)
	if err != nil {
		return nil, err
	}
	signed := SignedMessage{dealMessage(certificates, points), signature}
	if err := signed.check(dealer.verification); err != nil {
		return nil, fmt.Errorf("the signature of certificates and coefficients: %w", err)
	}
	return p, nil
}

// CheckDeal verifies the public part of a trustee's deal. offers must be the verified offers of all
// trustees.
func (c *Ceremony) CheckDeal(number int, offers []Offer, d *Deal) error {
	if _, err := c.verifyDeal(number, certificatesOf(offers), &d.Coefficients, d.Signature); err != nil {
		return err
	}
	if c.commit(number, d.Coefficients.Message) != offers[number-1].Commit {
		return errors.New("the coefficients do not match the offer's commitment")
	}
	if len(d.Secrets) != c.Trustees {
		return fmt.Errorf("%d secrets for %d trustees", len(d.Secrets), c.Trustees)
	}
	for i, s := range d.Secrets {
		if len(s) != sealedSecretSize {
			return fmt.Errorf("the secret for trustee %d has %d bytes, not %d", i+1, len(s), sealedSecretSize)
		}
	}
	return nil
}

// Judge decides a complaint by trustee by, and returns the guilty party: either that trustee or the
// dealer. offers and deals must be the verified messages of all trustees.
func (c *Ceremony) Judge(by int, complaint Complaint, offers []Offer, deals []Deal) (guilty int, err error) {
	if by < 1 || by > c.Trustees || len(offers) != c.Trustees || len(deals) != c.Trustees {
		return 0, fmt.Errorf("invalid complaint: trustee %d of %d, with %d deals", by, c.Trustees, len(deals))
	}
	if complaint.Dealer < 1 || complaint.Dealer > c.Trustees {
		return by, nil
	}
	keys, err := c.verifyCertificate(by, &offers[by-1].Certificate)
	if err != nil {
		return 0, err
	}
	private, err := newSecretKey(complaint.Key)
	if err != nil || [32]byte(private.PublicKey().Bytes()) != [32]byte(keys.encryption.BytesMontgomery()) {
		return by, nil
	}
	dealer := &deals[complaint.Dealer-1]
	p, err := c.verifyDeal(complaint.Dealer, certificatesOf(offers), &dealer.Coefficients, dealer.Signature)
	if err != nil {
		return 0, err
	}
	if _, err := c.openSecret(private, complaint.Dealer, by, dealer.Secrets[by-1], p); err != nil {
		return complaint.Dealer, nil
	}
	return by, nil
}
