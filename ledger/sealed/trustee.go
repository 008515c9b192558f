package sealed

import (
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hpke"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strconv"

	"filippo.io/edwards25519"
)

// TrusteeSeed is the only secret that a trustee must keep for a ballot: 32 random bytes. Together
// with the ledger it suffices to replace a lost node. Anyone with the seeds of Threshold trustees
// can decrypt every vote.
type TrusteeSeed [32]byte

// String redacts the seed, to keep it out of logs.
func (TrusteeSeed) String() string { return "(a trustee's seed)" }

// Trustee performs one trustee's part in key generation and decryption.
type Trustee struct {
	ceremony     Ceremony
	number       int
	seed         TrusteeSeed
	signing      *scalar
	secretKey    [32]byte // HPKE key for receiving secret shares
	coefficients []*scalar
}

// String returns the trustee's number and none of its secrets.
func (t *Trustee) String() string { return "trustee " + strconv.Itoa(t.number) }

// NewTrustee derives all secrets of a trustee from its seed.
func NewTrustee(c Ceremony, number int, seed TrusteeSeed) (*Trustee, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if number < 1 || number > c.Trustees {
		return nil, fmt.Errorf("trustee %d of %d", number, c.Trustees)
	}
	t := &Trustee{ceremony: c, number: number, seed: seed}
	derive := func(what string, size int) []byte {
		key, err := hkdf.Key(sha256.New, seed[:], nil, string(c.domain(trusteeDomain))+what, size)
		if err != nil {
			panic(err) // unreachable: the lengths are valid for HKDF-SHA256
		}
		return key
	}
	t.signing = reduce(derive("sign", 64))
	t.secretKey = [32]byte(derive("encrypt", 32))
	for i := range c.Threshold {
		t.coefficients = append(t.coefficients, reduce(derive("coefficient-"+strconv.Itoa(i), 64)))
	}
	return t, nil
}

// random returns hedged random scalars for one operation. The inputs must determine every challenge
// that it answers, because two answers with the same nonce reveal the secret.
func (t *Trustee) random(from io.Reader, purpose string, inputs ...any) (scalars, error) {
	context := sha256.Sum256(append(t.ceremony.domain(purpose+"\n", t.number), mustJSON(inputs)...))
	stream, err := newHedged(from, t.seed[:], context[:])
	return scalars{stream}, err
}

// Offer creates the trustee's offer. Like the other methods, it reads 32 bytes from random.
func (t *Trustee) Offer(random io.Reader) (*Offer, error) {
	r, err := t.random(random, "offer", t.ceremony.context(t.number))
	if err != nil {
		return nil, err
	}
	return t.offer(r)
}

func (t *Trustee) offer(random scalars) (*Offer, error) {
	encryption, err := new(scalar).SetBytesWithClamping(t.secretKey[:])
	if err != nil {
		return nil, err
	}
	cert, err := sign(string(mustJSON(certificate{
		Context:      t.ceremony.context(t.number),
		Verification: encodePoint(new(point).ScalarBaseMult(t.signing)),
		Encryption:   encodePoint(new(point).ScalarBaseMult(encryption)),
	})), t.signing, random)
	message, _ := t.coefficientsMessage()
	return &Offer{Certificate: cert, Commit: t.ceremony.commit(t.number, message)}, err
}

func (t *Trustee) coefficientsMessage() (string, []Point) {
	points := make([]Point, len(t.coefficients))
	for i, c := range t.coefficients {
		points[i] = encodePoint(new(point).ScalarBaseMult(c))
	}
	return string(mustJSON(coefficientPoints{points})), points
}

// Deal creates the trustee's deal. offers must be the verified offers of all trustees. The secret
// shares are encrypted with randomness from crypto/rand.
func (t *Trustee) Deal(offers []Offer, random io.Reader) (*Deal, error) {
	r, err := t.random(random, "deal", offers)
	if err != nil {
		return nil, err
	}
	return t.deal(offers, r)
}

func (t *Trustee) deal(offers []Offer, random scalars) (*Deal, error) {
	if len(offers) != t.ceremony.Trustees {
		return nil, fmt.Errorf("%d offers for %d trustees", len(offers), t.ceremony.Trustees)
	}
	d := new(Deal)
	message, points := t.coefficientsMessage()
	var err error
	if d.Coefficients, err = sign(message, t.signing, random); err != nil {
		return nil, err
	}
	signed, err := sign(dealMessage(certificatesOf(offers), points), t.signing, random)
	if err != nil {
		return nil, err
	}
	d.Signature = signed.Signature
	for i := range offers {
		to, err := t.ceremony.verifyCertificate(i+1, &offers[i].Certificate)
		if err != nil {
			return nil, fmt.Errorf("trustee %d: %w", i+1, err)
		}
		secret, err := t.ceremony.sealSecret(to, t.number, i+1, t.valueAt(i+1))
		if err != nil {
			return nil, fmt.Errorf("trustee %d: %w", i+1, err)
		}
		d.Secrets = append(d.Secrets, secret)
	}
	return d, nil
}

// valueAt evaluates the trustee's secret polynomial at n.
func (t *Trustee) valueAt(n int) *scalar {
	x, sum := number(int64(n)), new(scalar)
	for i := len(t.coefficients) - 1; i >= 0; i-- {
		sum.MultiplyAdd(sum, x, t.coefficients[i])
	}
	return sum
}

// sealedSecretSize is the size of an encrypted secret share: an X25519 key, a scalar and a tag.
const sealedSecretSize = 32 + 32 + 16

// The HPKE suite for secret shares (RFC 9180).
var secretKEM, secretKDF, secretAEAD = hpke.DHKEM(ecdh.X25519()), hpke.HKDFSHA256(), hpke.ChaCha20Poly1305()

func newSecretKey(key [32]byte) (hpke.PrivateKey, error) { return secretKEM.NewPrivateKey(key[:]) }

func (c *Ceremony) sealSecret(to *certifiedKeys, dealer, recipient int, secret *scalar) ([]byte, error) {
	key, err := secretKEM.NewPublicKey(to.encryption.BytesMontgomery())
	if err != nil {
		return nil, err
	}
	return hpke.Seal(key, secretKDF, secretAEAD, c.domain(dealDomain, dealer, recipient), secret.Bytes())
}

// openSecret decrypts a dealer's secret share and verifies it against the dealer's commitments.
func (c *Ceremony) openSecret(key hpke.PrivateKey, dealer, recipient int, secret []byte, p polynomial) (*scalar, error) {
	raw, err := hpke.Open(key, secretKDF, secretAEAD, c.domain(dealDomain, dealer, recipient), secret)
	if err != nil {
		return nil, err
	}
	s, err := new(scalar).SetCanonicalBytes(raw)
	if err != nil {
		return nil, err
	}
	if new(point).ScalarBaseMult(s).Equal(p.at(recipient)) != 1 {
		return nil, errors.New("the secret is not the value of the dealer's polynomial")
	}
	return s, nil
}

// secret returns the trustee's key share, the sum of the secret shares dealt to it. If one of them
// is invalid, it returns a complaint instead.
func (t *Trustee) secret(offers []Offer, deals []Deal) (*scalar, *Complaint, error) {
	if len(deals) != t.ceremony.Trustees {
		return nil, nil, fmt.Errorf("%d deals for %d trustees", len(deals), t.ceremony.Trustees)
	}
	key, err := newSecretKey(t.secretKey)
	if err != nil {
		return nil, nil, err
	}
	certificates, sum := certificatesOf(offers), new(scalar)
	for i := range deals {
		p, err := t.ceremony.verifyDeal(i+1, certificates, &deals[i].Coefficients, deals[i].Signature)
		if err != nil {
			return nil, nil, fmt.Errorf("trustee %d: %w", i+1, err)
		}
		s, err := t.ceremony.openSecret(key, i+1, t.number, deals[i].Secrets[t.number-1], p)
		if err != nil {
			return nil, &Complaint{Dealer: i + 1, Key: t.secretKey}, nil
		}
		sum.Add(sum, s)
	}
	return sum, nil, nil
}

// Ready returns either the trustee's verification key or, if a dealer sent it an invalid secret
// share, a complaint. offers and deals must be the verified messages of all trustees. A complaint
// reveals a key and aborts the ceremony, so never publish one for a ballot whose key is in use.
func (t *Trustee) Ready(offers []Offer, deals []Deal, random io.Reader) (*VerificationKey, *Complaint, error) {
	r, err := t.random(random, "ready", offers, deals)
	if err != nil {
		return nil, nil, err
	}
	return t.ready(offers, deals, r)
}

func (t *Trustee) ready(offers []Offer, deals []Deal, random scalars) (*VerificationKey, *Complaint, error) {
	secret, complaint, err := t.secret(offers, deals)
	if secret == nil {
		return nil, complaint, err
	}
	k := &VerificationKey{Key: encodePoint(new(point).ScalarBaseMult(secret))}
	if k.Knowledge, err = proveKnowledge(knowledgePrefix(k.Key), secret, random, edwards25519.NewGeneratorPoint()); err != nil {
		return nil, nil, err
	}
	signed, err := sign(k.Key.text(), t.signing, random)
	k.Signature = signed.Signature
	return k, nil, err
}
