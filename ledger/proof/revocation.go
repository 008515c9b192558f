package proof

import (
	"crypto/ed25519"

	"pyvnode/ledger"
)

// revocationKind is the kind of both headers in a revocation.
const revocationKind = "revocation"

// Revoke returns evidence with which a key's owner freezes their own log from position seq on. It is
// ordinary evidence of a conflict, so nodes of every release obey it. Its two headers name no
// record, so neither can ever be an entry.
func Revoke(g *ledger.Genesis, key ed25519.PrivateKey, seq uint64) (*Evidence, error) {
	h := ledger.Header{Network: g.Network(), Origin: ledger.OriginOf(key), Seq: seq, Height: seq + 1, Kind: revocationKind}
	first := ledger.Sign(key, h, nil)
	h.Time++
	return Fork(g, first, ledger.Sign(key, h, nil))
}

// IsRevocation reports whether the evidence comes from [Revoke], rather than from two histories.
func (e *Evidence) IsRevocation() bool {
	for _, c := range e.claims {
		if h := &c.Entry.Header; h.Kind != revocationKind || h.RecordLen != 0 || h.Seq != e.seq {
			return false
		}
	}
	return e.kind == KindConflict
}
