package sealed

import (
	"bytes"
	"crypto/ed25519"
	"io"
	"slices"
	"testing"
)

func stuckGenerator() io.Reader { return bytes.NewReader(make([]byte, 32)) }

// TestStuckGeneratorRepeatsNoNonce recovers the nonces of proofs that one card and one trustee make for
// different inputs.
func TestStuckGeneratorRepeatsNoNonce(t *testing.T) {
	t.Parallel()
	used := map[Scalar]string{}
	note := func(name string, secret *scalar, proofs ...Proof) {
		t.Helper()
		for _, p := range proofs {
			nonce := encodeScalar(new(scalar).MultiplyAdd(sure(p.Challenge.value()), secret, sure(p.Response.value())))
			if other, ok := used[nonce]; ok {
				t.Errorf("%s repeats a nonce of %s", name, other)
			}
			used[nonce] = name
		}
	}

	w := newWorld(t, 1, 2, 2, question(2, 0, 1))
	nextItem := newWorld(t, 2, 1, 1, question(2, 0, 1))
	card := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	vote := func(name string, e *Election, n uint64, chosen ...bool) []byte {
		raw, _, err := e.Encrypt(card, n, [][]bool{chosen}, stuckGenerator())
		note(name, cardSecret(card), sure(e.parse(sure(raw, err))).signature)
		return raw
	}
	first := vote("a vote", w.election, 1, true, false)
	vote("another election", nextItem.election, 1, true, false)
	vote("another number", w.election, 2, true, false)
	vote("another choice", w.election, 1, false, true)

	oneVote := w.election.NewSum()
	if err := oneVote.Add(first, 1); err != nil {
		t.Fatal(err)
	}
	own := w.trustees[0]
	// After a fork, the other trustee shows a second offer.
	for _, partner := range []*Trustee{w.trustees[1], sure(NewTrustee(w.ceremony, 2, TrusteeSeed{1}))} {
		offers := []Offer{w.offers[0], *sure(partner.Offer(w))}
		deals := []Deal{*sure(own.Deal(offers, stuckGenerator())), *sure(partner.Deal(offers, w))}
		note("a deal", own.signing, deals[0].Coefficients.Signature, deals[0].Signature)

		secret, _, err := own.secret(offers, deals)
		if err != nil {
			t.Fatal(err)
		}
		key, _, err := own.Ready(offers, deals, stuckGenerator())
		note("a key proof", secret, sure(key, err).Knowledge)
		note("a key signature", own.signing, key.Signature)

		for _, sum := range []*Sum{w.election.NewSum(), oneVote} {
			share := sure(own.Share(offers, deals, sum, stuckGenerator()))
			_, proofs, err := share.split(w.election.choices())
			note("a share", secret, slices.Concat(sure(proofs, err), []Proof{sure(share.shareProof())})...)
		}
	}
}
