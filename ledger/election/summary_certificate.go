package election

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
)

// SummaryCertificateFormat is the format of a [Certificate] whose document is a [Summary], and whose
// results are certify entries.
const SummaryCertificateFormat = 2

// Certifiers returns the parties whose officers can sign a summary, and how many a certificate needs.
// These are the cosigners, or the office if it is the only party. Otherwise there are none.
func Certifiers(rules *ledger.Rules, office ledger.Origin) (parties []ledger.Origin, needed int) {
	if rules.Quorum == 0 && slices.Equal(rules.Named(), []ledger.Origin{office}) {
		return rules.Named(), 1
	}
	return rules.Cosigners, rules.Quorum
}

// NewSummaryCertificate builds a certificate from certify entries. It uses the first entry of each
// certifier that signs this summary, and fails with a [*NoQuorumError] if there are too few.
func NewSummaryCertificate(g *ledger.Genesis, s *Summary, certified []*ledger.Entry) (*Certificate, error) {
	raw, err := s.Bytes()
	if err != nil {
		return nil, err
	}
	want, err := s.Certification()
	if err != nil {
		return nil, err
	}
	c := &Certificate{Format: SummaryCertificateFormat, Document: raw}
	parties, needed := Certifiers(&g.Rules, s.Office)
	c.collect(parties, certified, func(e *ledger.Entry) error { return certifies(g, e, want) })
	return c, c.enough(needed)
}

// certifies checks that an entry is validly signed and signs the same summary as want.
func certifies(g *ledger.Genesis, e *ledger.Entry, want Certification) error {
	ev, err := signedEvent(g, e)
	if err != nil {
		return err
	}
	if c := ev.Certification; c == nil || c.Ballot != want.Ballot || c.Digest != want.Digest || c.At != want.At {
		return errors.New("it does not sign this summary")
	}
	return nil
}

// IsSummaryCertificate reports whether a file claims to be a certificate of [SummaryCertificateFormat].
func IsSummaryCertificate(raw []byte) bool {
	return bytes.HasPrefix(raw, fmt.Appendf(nil, `{"certificate":%d,`, SummaryCertificateFormat))
}

// CheckSummaryCertificate parses and verifies a certificate of [SummaryCertificateFormat]. It returns
// the summary and the parties that signed it.
func CheckSummaryCertificate(g *ledger.Genesis, raw []byte) (*Summary, []ledger.Origin, error) {
	c, err := parseCertificate(raw, SummaryCertificateFormat)
	if err != nil {
		return nil, nil, err
	}
	var s Summary
	if err := decodeStrict(c.Document, &s); err != nil {
		return nil, nil, fmt.Errorf("this is not a summary: %w", err)
	}
	if again, err := s.Bytes(); err != nil || !bytes.Equal(again, c.Document) {
		return nil, nil, errors.New("the summary has missing or extra fields")
	}
	if err := sameNetwork(g, s.Network); err != nil {
		return nil, nil, err
	}
	for i := range s.Items {
		if err := s.Items[i].check(); err != nil {
			return nil, nil, fmt.Errorf("item %d: %w", i+1, err)
		}
	}
	want, err := s.Certification()
	if err != nil {
		return nil, nil, err
	}
	parties, needed := Certifiers(&g.Rules, s.Office)
	who, err := c.signers(parties, func(e *ledger.Entry) error { return certifies(g, e, want) })
	if err != nil {
		return nil, nil, err
	}
	return &s, who, c.enough(needed)
}

// check verifies that the parts of an item fit together, so that readers can index one by another.
func (s *ItemSummary) check() error {
	d := s.Document
	if (s.State == StateCounted) != (d != nil) {
		return errors.New("only a counted item has a result document, and it must")
	}
	if d == nil {
		return nil
	}
	if d.Ballot != s.Ballot || len(d.Questions) != len(s.Questions) || len(s.Outcome) != len(s.Questions) {
		return errors.New("its result is for other questions")
	}
	for i, q := range s.Questions {
		isUnknown := func(decision int) bool {
			return decision < 0 || decision >= len(s.Decisions) || len(s.Decisions[decision].Options) < 2
		}
		if len(d.Questions[i].All.Options) != len(q.Labels) || slices.ContainsFunc(s.Outcome[i].Decisions, isUnknown) {
			return errors.New("its result is for other options or decisions")
		}
	}
	fits := func(t TellersTotals, q SummaryQuestion) bool { return len(t.Options) == len(q.Labels) }
	if c := s.Tellers; c != nil && c.Declared == "" && !slices.EqualFunc(c.Totals, s.Questions, fits) {
		return errors.New("its tellers' totals are for other options")
	}
	return d.checkSums()
}
