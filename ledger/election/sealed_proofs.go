package election

import (
	"encoding/json"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/sealed"
)

// Decryption says whether the totals of a secret ballot are proved to be those of its votes. It is
// empty for an open ballot, and while the totals are encrypted. Proofs can arrive late, so it is not
// part of a [Document] or a [Summary].
type Decryption string

// The states of a decryption. Under [ProofRulesVersion], totals are always proved.
const (
	DecryptionProved       Decryption = "proved"       // enough proved shares yield these totals
	DecryptionUnproved     Decryption = "unproved"     // there are too few proved shares
	DecryptionContradicted Decryption = "contradicted" // the proved shares yield other totals, or are of another sum
)

// decryptions lists the states from best to worst.
var decryptions = []Decryption{DecryptionProved, DecryptionUnproved, DecryptionContradicted}

// Doubtful reports whether there are totals that are unproved or contradicted.
func (d Decryption) Doubtful() bool { return d == DecryptionUnproved || d == DecryptionContradicted }

// Worse returns the worse of two states. The state of a meeting is the worst of its items' states.
func (d Decryption) Worse(other Decryption) Decryption {
	if slices.Index(decryptions, other) > slices.Index(decryptions, d) {
		return other
	}
	return d
}

// AcceptsUnproved reports whether a secret ballot, or a meeting with trustees, has rules that count
// partial decryptions without a share proof.
func (d *Definition) AcceptsUnproved() bool {
	return d.Trustees() != nil && d.Rules() < ProofRulesVersion
}

// Decryption compares the totals with those of the proved shares. s may be nil.
func (s *SealedVotes) Decryption() Decryption {
	switch {
	case !s.Opened():
		return ""
	case s.Proved == nil:
		return DecryptionUnproved
	case s.Proved.Sum != s.Opening.Sum, !slices.EqualFunc(s.Proved.Totals, s.Opening.Totals, slices.Equal):
		return DecryptionContradicted
	}
	return DecryptionProved
}

// Proofs returns the file of share proofs that accompanies [Result.Archive]. It lists no shares while
// the decryption is unproved.
func (r *Result) Proofs() ([]byte, error) {
	if !r.Sealed.Opened() {
		return nil, errEncrypted
	}
	var shares []sealed.Share
	if r.Sealed.Proved != nil {
		shares = r.Sealed.Proved.Shares
	}
	return r.Sealed.Key.Election.ProofsFile(shares)
}

// decryption decodes the state in a result or certify record. An invalid one counts as none, because
// older releases ignore the field.
func (f *fields) decryption() Decryption {
	if d := Decryption(f.lenientText(fieldDecryption, MaxName)); slices.Contains(decryptions, d) {
		return d
	}
	return ""
}

// CertifiedDecryption verifies a certificate of either format, and returns the state of its secret
// totals at the time of signing. They are proved if their rules require that, or if enough signers
// for a certificate state it. Otherwise they are unproved.
func CertifiedDecryption(g *ledger.Genesis, raw []byte) (Decryption, error) {
	documents, err := certifiedDocuments(g, raw)
	if err != nil {
		return "", err
	}
	var c Certificate
	if err := json.Unmarshal(raw, &c); err != nil {
		return "", err
	}
	proving, err := c.statingProved(g)
	if err != nil {
		return "", err
	}

	var state Decryption
	for _, d := range documents {
		if d == nil || d.Sealed == nil {
			continue
		}
		if d.Rules < ProofRulesVersion && proving < max(g.Quorum, 1) {
			return DecryptionUnproved, nil
		}
		state = DecryptionProved
	}
	return state, nil
}

// certifiedDocuments verifies a certificate and returns its result documents, with nil for each item
// that was not counted.
func certifiedDocuments(g *ledger.Genesis, raw []byte) ([]*Document, error) {
	if !IsSummaryCertificate(raw) {
		d, _, err := CheckCertificate(g, raw)
		return []*Document{d}, err
	}
	s, _, err := CheckSummaryCertificate(g, raw)
	if err != nil {
		return nil, err
	}
	var all []*Document
	for _, item := range s.Items {
		all = append(all, item.Document)
	}
	return all, nil
}

// statingProved returns the number of signers who state that the decryption is proved.
func (c *Certificate) statingProved(g *ledger.Genesis) (n int, err error) {
	for _, raw := range c.Results {
		e, err := ledger.DecodeEntry(raw)
		if err != nil {
			return 0, err
		}
		ev, err := signedEvent(g, e)
		if err != nil {
			return 0, err
		}
		inResult := ev.Result != nil && ev.Result.Decryption == DecryptionProved
		inCertification := ev.Certification != nil && ev.Certification.Decryption == DecryptionProved
		if inResult || inCertification {
			n++
		}
	}
	return n, nil
}
