package keyindex

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
)

// The database has two kinds of rows. Numbers are big-endian, so a key's entries sort canonically.
//
//	/k/NETWORK/KIND/HASH/ height origin seq "."   (empty)
//	/m/NETWORK/ORIGIN                             the citation of the last indexed entry
//
// The dot is there because a datastore key must not end with a slash.

// Key identifies the records of one kind that were put with the same key.
type Key struct {
	kind string
	hash [8]byte
}

// NewKey returns the Key for an application's key.
func NewKey(kind, key string) Key {
	header, _ := document.Header(kind, key, time.Unix(0, 0)) // only an invalid time fails
	return KeyOf(kind, header)
}

// KeyOf returns the Key of a record. A record that was put without a key has a random one.
func KeyOf(kind string, header uuid.UUID) Key {
	return Key{kind: kind, hash: [8]byte(header[8:])}
}

func (k Key) prefix(network ledger.Hash) string {
	return "/k/" + network.Short() + "/" + k.kind + "/" + hex.EncodeToString(k.hash[:]) + "/"
}

// place is the part of an entry's row that follows the prefix.
type place struct {
	Height uint64
	Origin ledger.Origin
	Seq    uint64
}

func entryRow(prefix string, c ledger.Citation) string {
	row := binary.BigEndian.AppendUint64([]byte(prefix), c.Height)
	row = append(row, c.Origin[:]...)
	row = binary.BigEndian.AppendUint64(row, c.Seq)
	return string(append(row, '.'))
}

// parseEntryRow returns the citation in a row, without a hash.
func parseEntryRow(prefix string, row []byte) (ledger.Citation, error) {
	var p place
	if _, err := binary.Decode(row[len(prefix):], binary.BigEndian, &p); err != nil {
		return ledger.Citation{}, fmt.Errorf("row %q: %w", row, err)
	}
	return ledger.Citation{Origin: p.Origin, Seq: p.Seq, Height: p.Height}, nil
}

func markPrefix(network ledger.Hash) string { return "/m/" + network.Short() + "/" }

func markRow(network ledger.Hash, o ledger.Origin) string {
	return markPrefix(network) + hex.EncodeToString(o[:])
}

// mark is the last indexed entry of a log.
type mark struct {
	Origin ledger.Origin
	Seq    uint64
	Hash   ledger.Hash
}

func (m mark) encode() []byte {
	value, _ := binary.Append(nil, binary.BigEndian, m) // values of a fixed size always encode
	return value
}

func parseMark(value []byte) (m mark, err error) {
	_, err = binary.Decode(value, binary.BigEndian, &m)
	return m, err
}
