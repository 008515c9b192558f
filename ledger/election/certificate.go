package election

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
)

// Certificate is a result document together with the signed entries in which the cosigners'
// officers state that they computed the same result. Verifying it takes only the genesis document,
// so its source need not be trusted. It does not prove that those cosigners had seen the same
// ledger; for that, see the `result` entries in their logs.
type Certificate struct {
	Format   int             `json:"certificate"` // [CertificateFormat] or [SummaryCertificateFormat]
	Document json.RawMessage `json:"document"`    // output of [Document.Bytes] or [Summary.Bytes]
	// Results holds complete entries, one per cosigner, in the order of the genesis document.
	Results [][]byte `json:"results"` // base64
}

// CertificateFormat is the format of a certificate whose document is a [Document].
const CertificateFormat = 1

// MaxCertificate is the maximum size of a certificate in bytes.
const MaxCertificate = 16 << 20

// NewCertificate builds a certificate from ballot entries that state a result. It skips entries
// that state a different result, refer to a different entry or are not by a cosigner, and uses the
// first match from each cosigner. It fails if fewer than a quorum remain.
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
	c.collect(g.Cosigners, stated, func(e *ledger.Entry) error { return states(g, e, d, digest) })
	return c, c.enough(g.Quorum)
}

// collect adds the first entry of each party that passes a check.
func (c *Certificate) collect(parties []ledger.Origin, entries []*ledger.Entry, check func(*ledger.Entry) error) {
	for _, party := range parties {
		counts := func(e *ledger.Entry) bool { return e.Header.Origin == party && check(e) == nil }
		if i := slices.IndexFunc(entries, counts); i >= 0 {
			c.Results = append(c.Results, entries[i].Append(nil))
		}
	}
}

// signers returns the origins of the certificate's entries. Each must pass a check, and come from a
// different one of the parties.
func (c *Certificate) signers(parties []ledger.Origin, check func(*ledger.Entry) error) (who []ledger.Origin, err error) {
	for i, raw := range c.Results {
		e, err := ledger.DecodeEntry(raw)
		if err == nil {
			err = check(e)
		}
		if err == nil && (!slices.Contains(parties, e.Header.Origin) || slices.Contains(who, e.Header.Origin)) {
			err = errors.New("its origin is not a cosigner or appears twice")
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d of the certificate does not count: %w", i+1, err)
		}
		who = append(who, e.Header.Origin)
	}
	return who, nil
}

// NoQuorumError reports that too few cosigners stated the result.
type NoQuorumError struct{ Have, Need int }

func (e *NoQuorumError) Error() string {
	if e.Need == 0 {
		return "nobody cosigns in this network, so results cannot be certified"
	}
	return fmt.Sprintf("%d of the %d cosigners that are needed stated this result", e.Have, e.Need)
}

func (c *Certificate) enough(needed int) error {
	if needed == 0 || len(c.Results) < needed {
		return &NoQuorumError{len(c.Results), needed}
	}
	return nil
}

// signedEvent returns the well-formed ballot record of a validly signed entry.
func signedEvent(g *ledger.Genesis, e *ledger.Entry) (*Event, error) {
	h := &e.Header
	if h.Kind != KindBallot {
		return nil, fmt.Errorf("it is of kind %q", h.Kind)
	}
	checker := ledger.Checker{Genesis: g}
	if _, err := checker.Check(e); err != nil {
		return nil, err
	}
	if !e.VerifySignature() {
		return nil, errors.New("its signature is invalid")
	}
	r, err := record.Parse(e.Record)
	if err != nil {
		return nil, err
	}
	ev := Decode(h.Kind, r)
	if ev.Malformed != "" {
		return nil, errors.New(ev.Malformed)
	}
	return &ev, nil
}

// states checks that an entry is validly signed and states the given result.
func states(g *ledger.Genesis, e *ledger.Entry, d *Document, digest ledger.Hash) error {
	ev, err := signedEvent(g, e)
	switch {
	case err != nil:
		return err
	case ev.Result == nil || ev.Ballot != d.Ballot:
		return errors.New("it does not state a result for this ballot")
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

// CheckCertificate parses and verifies a certificate: the document must be canonical, its sums must
// add up, and k cosigners of the network must have signed it. It returns the document and those
// cosigners.
func CheckCertificate(g *ledger.Genesis, raw []byte) (*Document, []ledger.Origin, error) {
	c, err := parseCertificate(raw, CertificateFormat)
	if err != nil {
		return nil, nil, err
	}
	d, err := ParseDocument(c.Document)
	if err != nil {
		return nil, nil, err
	}
	if err := sameNetwork(g, d.Network); err != nil {
		return nil, nil, err
	}
	if d.Sealed != nil && d.Sealed.Opened != 1 {
		return nil, nil, errors.New("the certificate is for a sealed ballot whose tally has not been decrypted: it shows turnout but no result")
	}
	digest, err := d.Digest()
	if err != nil {
		return nil, nil, err
	}
	who, err := c.signers(g.Cosigners, func(e *ledger.Entry) error { return states(g, e, d, digest) })
	if err != nil {
		return nil, nil, err
	}
	return d, who, c.enough(g.Quorum)
}

// parseCertificate parses a certificate that must be in canonical form and of the given format.
func parseCertificate(raw []byte, format int) (*Certificate, error) {
	if len(raw) > MaxCertificate {
		return nil, fmt.Errorf("the certificate has %d bytes, at most %d are allowed", len(raw), MaxCertificate)
	}
	var c Certificate
	if err := decodeStrict(raw, &c); err != nil {
		return nil, fmt.Errorf("this is not a certificate: %w", err)
	}
	if c.Format != format {
		return nil, fmt.Errorf("the certificate has format %d, want %d", c.Format, format)
	}
	if again, err := c.Bytes(); err != nil || !bytes.Equal(again, raw) {
		return nil, errors.New("the certificate is not in canonical form")
	}
	return &c, nil
}

func sameNetwork(g *ledger.Genesis, network ledger.Hash) error {
	if network != g.Network() {
		return fmt.Errorf("the certificate is for network %s, not %s", network.Beside(g.Network()), g.Network().Beside(network))
	}
	return nil
}

// ParseDocument parses a result document strictly: it must match the output of [Document.Bytes],
// and its sums must add up.
func ParseDocument(raw []byte) (*Document, error) {
	if len(raw) > MaxCertificate {
		return nil, fmt.Errorf("the result document has %d bytes, at most %d are allowed", len(raw), MaxCertificate)
	}
	var d Document
	if err := decodeStrict(raw, &d); err != nil {
		return nil, fmt.Errorf("this is not a result document: %w", err)
	}
	again, err := d.Bytes()
	if err != nil {
		return nil, err
	}
	if canonical, err := jcs.Transform(raw); err != nil || !bytes.Equal(again, canonical) {
		return nil, errors.New("the result document has missing or extra fields")
	}
	if err := d.checkSums(); err != nil {
		return nil, err
	}
	return &d, nil
}

// checkSums verifies that the document's classes and totals add up.
func (d *Document) checkSums() error {
	if !d.Sums.Balanced() || sumsOf(d.Counts) != d.Sums {
		return fmt.Errorf("the result document's classes do not add up: %+v", d.Sums)
	}
	for i := range d.Questions {
		q := &d.Questions[i]
		for _, part := range []*DocumentTotals{&q.All, &q.WithoutContested, &q.Roll, &q.Late, &q.Replaced, &q.Contested} {
			if !part.Balanced() {
				return fmt.Errorf("the totals of question %q do not add up", record.Shorten(q.ID))
			}
		}
	}
	return nil
}

// decodeStrict decodes JSON, rejecting unknown fields and trailing data.
func decodeStrict(raw []byte, into any) error {
	return jsonlimit.UnmarshalStrict(raw, into)
}
