package handover

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/hdevalence/ed25519consensus"

	"pyvnode/ledger"
)

// Signers returns the origins that decide a network's handover, and how many of them must agree.
// They are the cosigners with their quorum or, without cosigners, all members. An open network
// without cosigners has no signers, and so no certified successor.
func Signers(g *ledger.Genesis) (signers []ledger.Origin, quorum int) {
	if len(g.Cosigners) > 0 {
		return g.Cosigners, g.Quorum
	}
	return g.Members, len(g.Members)
}

// IsSigner reports whether o is one of g's [Signers].
func IsSigner(g *ledger.Genesis, o ledger.Origin) bool {
	signers, _ := Signers(g)
	return slices.Contains(signers, o)
}

// Signature is a signer's Ed25519 signature of an action. As text it is lower-case hex.
type Signature [ed25519.SignatureSize]byte

// Sign signs an action in a network. The subject is the successor's network ID for [ActionSign],
// and otherwise the proposal ID.
func Sign(key ed25519.PrivateKey, network ledger.Hash, action Action, subject ledger.Hash) Signature {
	return Signature(ed25519.Sign(key, Message(network, action, subject)))
}

// Verify reports whether by made the signature, according to ZIP 215.
func (s Signature) Verify(by ledger.Origin, network ledger.Hash, action Action, subject ledger.Hash) bool {
	return ed25519consensus.Verify(by[:], Message(network, action, subject), s[:])
}

// Message returns the bytes that are signed for an action.
func Message(network ledger.Hash, action Action, subject ledger.Hash) []byte {
	return slices.Concat([]byte("pyvnode/handover/1\n"), network[:], []byte(action+"\n"), subject[:])
}

// String returns the signature in hex.
func (s Signature) String() string { return hex.EncodeToString(s[:]) }

func parseSignature(text string) (s Signature, err error) {
	var raw ledger.HexBytes
	if len(text) != hex.EncodedLen(len(s)) || raw.UnmarshalText([]byte(text)) != nil {
		return s, errors.New("a signature must be 128 lower-case hex digits")
	}
	return Signature(raw), nil
}
