package keyindex

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// The database has these rows. Only the marks have values.
//
//	/k/KIND/HASH/ PLACE      every record, by the hash of its key
//	/n/KIND/KEY 0x00 PLACE   every record that publishes its key
//	/r/DIGEST/ PLACE         the same, for each record that it replaces; see [replacedPrefix]
//	/u/KIND/ LOG             a log has records of the kind that publish no key
//	/m/NETWORK/ORIGIN        a mark: the citation of the last indexed entry
//
// LOG is the first bytes of the network's ID, and the origin. PLACE is LOG, the height and the sequence number,
// so the rows of one log are adjacent and in order. A row ends with a dot, because a datastore key must not end
// with a slash. Rows for /n, /r and /u exist only for the logs of parties.

// Key identifies the records of one kind that were put with the same key.
type Key struct {
	kind string
	hash [8]byte
}

// NewKey returns the Key for an application's key.
func NewKey(kind, key string) Key {
	return Key{kind: kind, hash: document.KeyHash(kind, key)}
}

// KeyOf returns the Key of a record. A record that was put without a key has a random one.
func KeyOf(kind string, header uuid.UUID) Key {
	return Key{kind: kind, hash: [8]byte(header[8:])}
}

func (k Key) prefix() string { return "/k/" + k.kind + "/" + hex.EncodeToString(k.hash[:]) + "/" }

// nameEnd follows a published key, which has no control characters. It makes a key sort before its extensions.
const nameEnd = "\x00"

func namesPrefix(kind string) string { return "/n/" + kind + "/" }

func unlistedPrefix(kind string) string { return "/u/" + kind + "/" }

// replacedPrefix returns the prefix for the records of a key that replace a record. With a zero ID, it is that
// for the records that replace none.
func replacedPrefix(kind, key string, id record.ContentID) string {
	digest := sha256.Sum256(append([]byte(kind+"/"+key+nameEnd), id[:]...))
	return "/r/" + string(digest[:20]) + "/"
}

// networkTag abbreviates a network's ID. It only has to tell apart the networks of one chain.
type networkTag [8]byte

func tagOf(network ledger.Hash) networkTag { return networkTag(network[:]) }

const (
	logSize   = len(networkTag{}) + len(ledger.Origin{})
	placeSize = logSize + 8 + 8

	rowEnd = '.'
	// disputedEnd ends the row of a disputed entry, which has the entry's hash after its place. Such rows exist
	// only in a [view].
	disputedEnd = '#'
)

// encodePlace returns the end of an entry's rows. The citation must have a hash only if the entry is disputed.
func encodePlace(network ledger.Hash, c ledger.Citation) string {
	tag := tagOf(network)
	place := append(tag[:], c.Origin[:]...)
	place = binary.BigEndian.AppendUint64(place, c.Height)
	place = binary.BigEndian.AppendUint64(place, c.Seq)
	if c.Hash.IsZero() {
		return string(append(place, rowEnd))
	}
	return string(append(append(place, c.Hash[:]...), disputedEnd))
}

// row is a decoded row that is not a mark.
type row struct {
	prefix string // all before the place
	log    string // the prefix and the log, with which the other rows of that log begin too
	Match
}

// decodeRow returns a row, without the reader of its network, and that network's tag.
func decodeRow(text string) (r row, network networkTag, err error) {
	end := len(text) - 1
	if end >= ledger.HashSize && text[end] == disputedEnd {
		end -= ledger.HashSize
		copy(r.Hash[:], text[end:])
	}
	start := end - placeSize
	if start < 0 {
		return r, network, fmt.Errorf("row %q is too short", text)
	}

	place := []byte(text[start:end])
	r.prefix = text[:start]
	r.log = text[:start+logSize]
	r.Origin = ledger.Origin(place[len(network):])
	r.Height = binary.BigEndian.Uint64(place[logSize:])
	r.Seq = binary.BigEndian.Uint64(place[logSize+8:])
	return r, networkTag(place), nil
}

// rowSet collects the rows of some entries.
type rowSet map[string]bool

// add adds the rows of an entry.
func (rows rowSet) add(g *ledger.Genesis, e *ledger.Entry, isDisputed bool) error {
	h := &e.Header
	if records.IsProtocolKind(h.Kind) {
		return nil
	}
	at := e.Citation()
	if !isDisputed {
		at.Hash = ledger.Hash{}
	}
	place := encodePlace(h.Network, at)
	rows[KeyOf(h.Kind, h.RecordUUID).prefix()+place] = true
	if !g.Names(h.Origin) {
		return nil
	}

	var update *document.Update
	if document.MayHaveUpdate(e.Record) {
		parsed, err := record.Parse(e.Record)
		if err != nil {
			return fmt.Errorf("entry %v/%d: %w", h.Origin, h.Seq, err)
		}
		_, update = document.Split(h.Kind, h.RecordUUID, parsed.Payload())
	}
	if update == nil {
		rows[unlistedPrefix(h.Kind)+encodePlace(h.Network, ledger.Citation{Origin: h.Origin})] = true
		return nil
	}

	rows[namesPrefix(h.Kind)+update.Key+nameEnd+place] = true
	for _, id := range replacedOrZero(update) {
		rows[replacedPrefix(h.Kind, update.Key, id)+place] = true
	}
	return nil
}

// replacedOrZero returns the IDs under which an update is indexed.
func replacedOrZero(u *document.Update) []record.ContentID {
	if len(u.Replaces) == 0 {
		return []record.ContentID{{}}
	}
	return u.Replaces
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
