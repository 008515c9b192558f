package ledger

import (
	"crypto/rand"
	"crypto/sha512"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

// signatureBatch is the number of signatures verified at once. From 190 on, the library uses
// Pippenger's method, which is faster for each signature.
const signatureBatch = 1024

// CheckSignatures verifies the signatures of many entries in batches, about four times as fast as
// one by one. It returns nil if all are valid, and otherwise the result of [Entry.CheckSignature]
// for each entry.
func CheckSignatures(entries []*Entry) []error {
	var errs []error
	for from := 0; from < len(entries); from += signatureBatch {
		batch := entries[from:min(from+signatureBatch, len(entries))]
		if allSigned(batch) {
			continue
		}
		if errs == nil {
			errs = make([]error, len(entries))
		}
		for i, e := range batch {
			errs[from+i] = e.CheckSignature()
		}
	}
	return errs
}

// allSigned reports whether every signature in a non-empty batch is valid.
func allSigned(batch []*Entry) bool {
	if len(batch) == 1 { // Batch verification is slower for a single entry.
		return batch[0].VerifySignature()
	}
	return verifyBatch(batch)
}

// verifyBatch reports whether all signatures are valid, by the equation of ZIP 215:
//
//	[8]( Σ [z]R + Σ [z·k]A − [Σ z·s]B ) = 0
//
// For each entry, (R, s) is its signature, A its origin, k the hash of R, A and the message, and z a
// random number of 128 bits. Entries have few origins, so the terms with the same A are added up
// first. Libraries decode and multiply A once for each signature, which more than doubles the work.
func verifyBatch(entries []*Entry) bool {
	const weightSize = 16
	weights := make([]byte, weightSize*len(entries))
	rand.Read(weights) // never fails

	ofBase := scalar.New()
	scalars := append(make([]*scalar.Scalar, 0, len(entries)+2), ofBase)
	points := append(make([]*curve.EdwardsPoint, 0, len(entries)+2), curve.ED25519_BASEPOINT_POINT)
	// addTerm adds a point to the sum and returns its scalar, initially zero. It returns nil if
	// encoded is not a valid point.
	addTerm := func(encoded []byte) *scalar.Scalar {
		point, err := curve.NewEdwardsPoint().SetCompressedY((*curve.CompressedEdwardsY)(encoded))
		if err != nil {
			return nil
		}
		factor := scalar.New()
		scalars, points = append(scalars, factor), append(points, point)
		return factor
	}

	ofOrigins := map[Origin]*scalar.Scalar{}
	var hashed []byte
	for i, e := range entries {
		origin, r := e.Header.Origin, e.Signature[:32]
		if ofOrigins[origin] == nil {
			ofOrigins[origin] = addTerm(e.Header.Origin[:])
		}
		ofOrigin, z := ofOrigins[origin], addTerm(r)
		if ofOrigin == nil || z == nil {
			return false
		}
		var weight [32]byte
		copy(weight[:weightSize], weights[i*weightSize:])
		hashed = append(append(append(append(hashed[:0], r...), origin[:]...), signatureDomain...), e.RawHeader...)
		digest := sha512.Sum512(hashed)

		var s, k scalar.Scalar
		_, errZ := z.SetCanonicalBytes(weight[:])
		_, errK := k.SetBytesModOrderWide(digest[:])
		_, errS := s.SetCanonicalBytes(e.Signature[32:])
		if errZ != nil || errK != nil || errS != nil {
			return false
		}
		ofOrigin.Add(ofOrigin, k.Mul(z, &k))
		ofBase.Sub(ofBase, s.Mul(z, &s))
	}
	return curve.NewEdwardsPoint().MultiscalarMulVartime(scalars, points).IsSmallOrder()
}
