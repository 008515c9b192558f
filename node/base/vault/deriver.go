package vault

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
)

// Deriver derives references, IDs and salts deterministically, even across machines, so that
// importing a line twice, such as from a bank statement, yields the same values. Anyone with the
// secret and the line can link the entry to its person, even after the vault has forgotten it. A
// Deriver is redacted when printed.
type Deriver struct{ key []byte }

// Format implements [fmt.Formatter].
func (Deriver) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, private) }

// LogValue implements [slog.LogValuer].
func (Deriver) LogValue() slog.Value { return slog.StringValue(private) }

const deriverDomain = "pyvnode/vault/derived/1\n"

// NewDeriver returns a Deriver for a secret that is included in backups: the seed of the node's
// key.
func NewDeriver(secret []byte) (Deriver, error) {
	key, err := hkdf.Key(sha256.New, secret, nil, deriverDomain, keySize)
	return Deriver{key}, err
}

// Key returns the deriver's secret key, to be stored for [DeriverWithKey].
func (d Deriver) Key() []byte { return d.key }

// DeriverWithKey returns the Deriver whose [Deriver.Key] is key.
func DeriverWithKey(key []byte) (Deriver, error) {
	if len(key) != keySize {
		return Deriver{}, fmt.Errorf("the key for imports has %d bytes instead of %d", len(key), keySize)
	}
	return Deriver{key}, nil
}

// sum returns the HMAC-SHA256 of texts, each prefixed with its length as 8 big-endian bytes.
func (d Deriver) sum(texts ...string) []byte {
	h := hmac.New(sha256.New, d.key)
	for _, text := range texts {
		h.Write(binary.BigEndian.AppendUint64(nil, uint64(len(text))))
		h.Write([]byte(text))
	}
	return h.Sum(nil)
}

// Ref derives a reference, "b-" and 20 hex digits, from the fields that identify a line.
func (d Deriver) Ref(line ...string) string {
	return "b-" + hex.EncodeToString(d.sum(append([]string{"ref"}, line...)...)[:10])
}

// Entry returns an entry whose ID and salt are derived from a ballot or book, a line's reference,
// and the person's role in that line, such as donor.
func (d Deriver) Entry(ballot, ref, as string, p Person) Entry {
	e := Entry{Ballot: ballot, Salt: Salt(d.sum("salt", ballot, ref, as)), Person: p}
	copy(e.ID[:], d.sum("id", ballot, ref, as))
	e.ID[6], e.ID[8] = e.ID[6]&0x0f|0x40, e.ID[8]&0x3f|0x80 // version and variant bits of a random UUID (RFC 9562)
	return e
}
