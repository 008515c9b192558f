package election

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Certificate is a result document with the signed entries in which officers of cosigners state
// that they computed the same. It is checked with the genesis document and nothing else: whoever
// holds it need not trust who gave it to him. What it does not show is that those cosigners had
// seen the same ledger; their `result` entries stand in their logs for that.
type Certificate struct {
	Format   int             `json:"certificate"` // 1
	Document json.RawMessage `json:"document"`    // the bytes of [Document.Bytes]
	// Results are whole entries, in the order of the cosigners in the genesis document, one of each.
	Results [][]byte `json:"results"` // base64
}

// CertificateFormat is the only format there is.
const CertificateFormat = 1

// MaxCertificate bounds a certificate in bytes.
const MaxCertificate = 16 << 20

// NewCertificate puts a certificate together from entries of kind ballot that state a result.
// Those that state another result, or another entry, and those of others than cosigners are left
// out; of each cosigner the first one that fits is taken. It fails if fewer than the quorum are
// left.
func NewCertificate(g *ledger.Genesis, d *Document, stated []*ledger.Entry) (*Certificate, error) {
	raw, err := d.Bytes()
	if err != nil {
		return nil, err
	}
	digest, err := d.Digest()
	if err != nil {
		return nil, err
	}
	c := &Certificate{Format: CertificateFormat, Document: raw}
	for _, cosigner := range g.Cosigners {
		for _, e := range stated {
			if e.Header.Origin == cosigner && states(g, e, d, digest) == nil {
				c.Results = append(c.Results, e.Append(nil))
				break
			}
		}
	}
	return c, c.enough(g)
}

// NoQuorumError says that too few cosigners stated the result.
type NoQuorumError struct{ Have, Need int }

func (e *NoQuorumError) Error() string {
	if e.Need == 0 {
		return "nobody cosigns in this network, so there is nobody to certify a result"
	}
	return fmt.Sprintf("%d of the %d cosigners that are needed stated this result", e.Have, e.Need)
}

func (c *Certificate) enough(g *ledger.Genesis) error {
	if g.Quorum == 0 || len(c.Results) < g.Quorum {
		return &NoQuorumError{len(c.Results), g.Quorum}
	}
	return nil
}

// states checks that an entry states a result, and is signed.
func states(g *ledger.Genesis, e *ledger.Entry, d *Document, digest ledger.Hash) error {
	h := &e.Header
	if h.Kind != KindBallot {
		return fmt.Errorf("it is of kind %q", h.Kind)
	}
	checker := ledger.Checker{Genesis: g}
	if _, err := checker.Check(e); err != nil {
		return err
	}
	if !e.VerifySignature() {
		return errors.New("its signature is wrong")
	}
	r, err := record.Parse(e.Record)
	if err != nil {
		return err
	}
	ev := Decode(h.Kind, r)
	switch {
	case ev.Malformed != "":
		return errors.New(ev.Malformed)
	case ev.Result == nil || ev.Ballot != d.Ballot:
		return errors.New("it states no result of this ballot")
	case ev.Result.At != d.Domain:
		return fmt.Errorf("it is about entry %s, not about %s", ev.Result.At.Beside(d.Domain), d.Domain.Beside(ev.Result.At))
	case ev.Result.Digest != digest:
		return fmt.Errorf("it states the digest %s, the document has %s", ev.Result.Digest.Beside(digest), digest.Beside(ev.Result.Digest))
	}
	return nil
}

// Bytes returns the certificate as RFC 8785 JSON.
func (c *Certificate) Bytes() ([]byte, error) {
	plain, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	return jcs.Transform(plain)
}

// CheckCertificate reads and checks a certificate: the document is written as it must be, and its
// sums come out; and k cosigners of the network signed that they computed it. It returns the
// document and those cosigners.
func CheckCertificate(g *ledger.Genesis, raw []byte) (*Document, []ledger.Origin, error) {
	if len(raw) > MaxCertificate {
		return nil, nil, fmt.Errorf("the certificate has %d bytes, at most %d are allowed", len(raw), MaxCertificate)
	}
	var c Certificate
	if err := strict(raw, &c); err != nil {
		return nil, nil, fmt.Errorf("this is not a certificate: %w", err)
	}
	if c.Format != CertificateFormat {
		return nil, nil, fmt.Errorf("the certificate has format %d, this program knows %d", c.Format, CertificateFormat)
	}
	if again, err := c.Bytes(); err != nil || !bytes.Equal(again, raw) {
		return nil, nil, errors.New("the certificate is not written in the one way that it must be")
	}
	d, err := ParseDocument(c.Document)
	if err != nil {
		return nil, nil, err
	}
	if d.Network != g.Network() {
		return nil, nil, fmt.Errorf("the certificate is of the network %s, not of %s", d.Network.Beside(g.Network()), g.Network().Beside(d.Network))
	}
	if d.Sealed != nil && d.Sealed.Opened != 1 {
		return nil, nil, errors.New("the certificate is of a sealed ballot whose count is not open: it says who voted, and no result")
	}
	digest, err := d.Digest()
	if err != nil {
		return nil, nil, err
	}
	var who []ledger.Origin
	seen := map[ledger.Origin]bool{}
	cosigns := map[ledger.Origin]bool{}
	for _, o := range g.Cosigners {
		cosigns[o] = true
	}
	for i, rawEntry := range c.Results {
		e, err := ledger.DecodeEntry(rawEntry)
		if err == nil {
			err = states(g, e, d, digest)
		}
		if err == nil && (!cosigns[e.Header.Origin] || seen[e.Header.Origin]) {
			err = errors.New("it is of an origin that does not cosign, or that is there already")
		}
		if err != nil {
			return nil, nil, fmt.Errorf("entry %d of the certificate does not count: %w", i+1, err)
		}
		seen[e.Header.Origin] = true
		who = append(who, e.Header.Origin)
	}
	return d, who, c.enough(g)
}

// ParseDocument reads a result document strictly: it must be written exactly as [Document.Bytes]
// writes it, and its sums must come out.
func ParseDocument(raw []byte) (*Document, error) {
	if len(raw) > MaxCertificate {
		return nil, fmt.Errorf("the result document has %d bytes, at most %d are allowed", len(raw), MaxCertificate)
	}
	var d Document
	if err := strict(raw, &d); err != nil {
		return nil, fmt.Errorf("this is not a result document: %w", err)
	}
	again, err := d.Bytes()
	if err != nil {
		return nil, err
	}
	if canonical, err := jcs.Transform(raw); err != nil || !bytes.Equal(again, canonical) {
		return nil, errors.New("the result document is not complete, or has more than it should")
	}
	if !d.Sums.Balanced() || sumsOf(d.Counts) != d.Sums {
		return nil, fmt.Errorf("the result document's classes do not add up: %+v", d.Sums)
	}
	for i := range d.Questions {
		q := &d.Questions[i]
		for _, part := range []*DocumentTotals{&q.All, &q.WithoutContested, &q.Roll, &q.Late, &q.Replaced, &q.Contested} {
			if !part.Balanced() {
				return nil, fmt.Errorf("the totals of question %q do not add up", record.Shorten(q.ID))
			}
		}
	}
	return &d, nil
}

// strict reads JSON without passing over what it does not know.
func strict(raw []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if d.More() {
		return errors.New("something follows after its end")
	}
	return nil
}
