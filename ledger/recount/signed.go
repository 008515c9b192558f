package recount

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
)

// compareResults checks the results that cosigners signed (rule A2). r is the ballot's own result.
func (t *tallier) compareResults(b *Ballot, r *election.Result) error {
	stated, _ := t.events.Stated(b.ID, t.counter.Domain())
	for s, counts := range ballotindex.StatedResults(t.rules, r, stated) {
		if !slices.Contains(t.rules.Cosigners, s.Entry.Origin) {
			continue
		}

		digest, err := t.resultDigestAt(b, r, s.At)
		if !counts && err == nil && digest == s.Digest {
			continue // a further statement adds no signature, but must still be true
		}
		if err := t.compare(b, signature{s.Entry.Origin, "result", s.Digest}, digest, err); err != nil {
			return err
		}
	}
	return nil
}

// resultDigestAt returns the digest of b's result as of an entry, and notes the state of its
// decryption in b. It reuses r, the ballot's own result, if the entry is the close.
func (t *tallier) resultDigestAt(b *Ballot, r *election.Result, at ledger.Hash) (ledger.Hash, error) {
	if r.Close != nil && r.Close.Hash == at {
		return t.digest(r)
	}

	r, err := t.countAt(b.ID, at)
	if err != nil {
		return ledger.Hash{}, err
	}
	b.SignedAt = append(b.SignedAt, at)
	if state := r.Sealed.Decryption(); b.Decryption == "" || state == election.DecryptionContradicted {
		b.Decryption = state
	}
	return t.digest(r)
}

// compareSummaries checks the summaries that parties signed (rule A2).
func (t *tallier) compareSummaries(b *Ballot) error {
	for _, r := range t.index.Ballot(b.ID).Certified {
		signed := r.Event.Certification
		summary, err := t.summaryAt(b.ID, signed.At)
		digest, err := summaryDigest(summary, err)
		if err := t.compare(b, signature{r.At.Origin, "summary", signed.Digest}, digest, err); err != nil {
			return err
		}
		if err == nil && digest == signed.Digest {
			if err := t.markItemsSigned(summary); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *tallier) markItemsSigned(s *election.Summarised) error {
	for _, item := range s.Items {
		if item.Document == nil {
			continue
		}
		digest, err := item.Document.Digest()
		if err != nil {
			return err
		}
		t.signed[digest] = true
	}
	return nil
}

// signature is a party's statement that a document has a digest.
type signature struct {
	party    ledger.Origin
	document string // "result" or "summary"
	digest   ledger.Hash
}

// compare records in b whether a signature matches a count, which gave either a digest or an error.
func (t *tallier) compare(b *Ballot, s signature, digest ledger.Hash, err error) error {
	party := t.genesis.Parties.Of(s.party)
	switch {
	case isUncountable(err):
		b.fail("%s signed a %s that cannot be recounted: %v", party, s.document, err)
	case err != nil:
		return err
	case digest != s.digest:
		b.fail("%s signed the %s %s, but the recount gives %s", party, s.document, s.digest.Beside(digest), digest.Beside(s.digest))
	default:
		b.Agreeing++
		t.signed[digest] = true
	}
	return nil
}
