package ledger

import (
	"crypto/ed25519"
	"fmt"
)

// DecodeStatement decodes an entry without its record, from a canonically encoded header and its
// claimed signature. Evidence and proofs need no more, because the header commits to the record's
// hash. It checks syntax and limits but not the signature. The returned entry has a Hash but no
// Record, and aliases rawHeader.
func DecodeStatement(rawHeader []byte, signature [ed25519.SignatureSize]byte) (*Entry, error) {
	e := &Entry{RawHeader: rawHeader, Signature: signature}
	if err := e.Header.decode(rawHeader); err != nil {
		return nil, fmt.Errorf("statement: %w", err)
	}
	e.Hash = leafHash(e.RawHeader, e.Signature[:])
	return e, nil
}

// CheckHeader checks the rules that depend only on the header and the genesis document. If it
// fails, [Checker.Check] fails for any record. The error is an [*InvalidError].
func (c *Checker) CheckHeader(h *Header) error {
	if err := c.checkHeader(h); err != nil {
		return err
	}
	if limit := c.Genesis.RecordLimit(); int(h.RecordLen) > limit {
		return invalid(h, ReasonRecordLength, "header says %d bytes, and this network allows %d", h.RecordLen, limit)
	}
	return nil
}
