package proof

import (
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/note"

	"pyvnode/ledger"
)

// PartyName returns the name used for a party in checkpoint signatures, and for its log in a
// checkpoint's first line: "pyvnode/", the first 16 hex digits of the network, "/", and the peer
// ID.
func PartyName(network ledger.Hash, o ledger.Origin) string {
	return "pyvnode/" + network.String()[:16] + "/" + o.String()
}

// role is the capacity in which a party signs a checkpoint. Its value is the signature type (C2SP
// signed-note).
type role byte

const (
	asOrigin   role = 1 // over the text of the checkpoint
	asCosigner role = 4 // over a time and the text (C2SP tlog-cosignature)
)

// party signs and verifies checkpoints in one role. It implements [note.Signer] and
// [note.Verifier].
type party struct {
	name   string
	role   role
	public ledger.Origin
	key    crypto.Signer // nil if it only verifies
	now    time.Time     // timestamp for a cosignature
}

func newParty(g *ledger.Genesis, o ledger.Origin, r role) *party {
	return &party{name: PartyName(g.Network(), o), role: r, public: o}
}

// with sets the signing key and time, and returns p.
func (p *party) with(key crypto.Signer, now time.Time) *party {
	p.key, p.now = key, now
	return p
}

// Name implements [note.Signer] and [note.Verifier].
func (p *party) Name() string { return p.name }

// encoded returns the signature type followed by the public key.
func (p *party) encoded() []byte { return append([]byte{byte(p.role)}, p.public[:]...) }

// KeyHash implements [note.Signer] and [note.Verifier].
func (p *party) KeyHash() uint32 {
	sum := sha256.Sum256(append([]byte(p.name+"\n"), p.encoded()...))
	return binary.BigEndian.Uint32(sum[:])
}

// String returns the verifier key (vkey, C2SP signed-note), as used in policies.
func (p *party) String() string {
	return fmt.Sprintf("%s+%08x+%s", p.name, p.KeyHash(), base64.StdEncoding.EncodeToString(p.encoded()))
}

// message returns the bytes to sign in role r. They cannot collide with the other role's or with
// anything else that the same key signs; docs/design/formats.md lists the prefixes.
func (r role) message(text []byte, seconds uint64) []byte {
	if r == asOrigin {
		return text
	}
	return fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", seconds, text)
}

// Sign implements [note.Signer].
func (p *party) Sign(text []byte) ([]byte, error) {
	if public, ok := p.key.Public().(ed25519.PublicKey); !ok || ledger.Origin(public) != p.public {
		return nil, errors.New("the checkpoint signing key does not belong to the party")
	}
	seconds := uint64(max(0, p.now.Unix()))
	signature, err := p.key.Sign(nil, p.role.message(text, seconds), crypto.Hash(0))
	if err != nil || p.role == asOrigin {
		return signature, err
	}
	return append(binary.BigEndian.AppendUint64(nil, seconds), signature...), nil
}

// Verify implements [note.Verifier].
func (p *party) Verify(text, signature []byte) bool {
	var seconds uint64
	if p.role == asCosigner {
		if len(signature) < 8 {
			return false
		}
		seconds, signature = binary.BigEndian.Uint64(signature), signature[8:]
	}
	return seconds < 1<<63 && ed25519.Verify(p.public[:], p.role.message(text, seconds), signature)
}

// signedAt returns the timestamp of a verified cosignature.
func signedAt(s note.Signature) time.Time {
	raw, _ := base64.StdEncoding.DecodeString(s.Base64)
	const keyID = 4
	return time.Unix(int64(binary.BigEndian.Uint64(raw[keyID:])), 0).UTC()
}
