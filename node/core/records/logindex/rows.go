package logindex

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/node/core/records"
)

// An entry's row has no value, and is a prefix followed by a place: the first bytes of the network's ID, the
// origin, the height and the sequence number. So the rows of one log with one prefix are adjacent and in order.
// A row ends with a dot, because a datastore key must not end with a slash.
//
// The row /m/NETWORK/ORIGIN is a mark.

// Rows collects the rows of some entries.
type Rows struct {
	// IsDisputed reports whether the current entry is disputed.
	IsDisputed bool

	all   map[string]bool
	entry *ledger.Entry
	place string
}

func newRows() *Rows { return &Rows{all: map[string]bool{}} }

// Add adds a row for the current entry.
func (r *Rows) Add(prefix string) { r.all[prefix+r.place] = true }

// AddLog adds a row that the current entry shares with the others of its log.
func (r *Rows) AddLog(prefix string) {
	h := &r.entry.Header
	r.all[prefix+encodePlace(h.Network, ledger.Citation{Origin: h.Origin})] = true
}

// add adds the rows of an entry.
func (l *Layout) add(rows *Rows, g *ledger.Genesis, e *ledger.Entry, isDisputed bool) error {
	if records.IsProtocolKind(e.Header.Kind) {
		return nil
	}
	at := e.Citation()
	if !isDisputed {
		at.Hash = ledger.Hash{}
	}
	rows.IsDisputed = isDisputed
	rows.entry = e
	rows.place = encodePlace(e.Header.Network, at)
	if err := l.Rows(g, e, rows); err != nil {
		return fmt.Errorf("entry %v/%d: %w", e.Header.Origin, e.Header.Seq, err)
	}
	return nil
}

// networkTag abbreviates a network's ID. It only has to tell apart the networks of one chain.
type networkTag [8]byte

func tagOf(network ledger.Hash) networkTag { return networkTag(network[:]) }

const (
	logSize   = len(networkTag{}) + len(ledger.Origin{})
	placeSize = logSize + 8 + 8

	rowEnd = '.'
	// disputedEnd ends the row of a disputed entry, which has the entry's hash after its place. Such rows exist
	// only in a [View].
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

// Row is a decoded row that is not a mark.
type Row struct {
	Prefix string // all before the place
	Log    string // the prefix and the log, with which the other rows of that log begin too
	Match
}

// decodeRow returns a row, without the reader of its network, and that network's tag.
func decodeRow(text string) (r Row, network networkTag, err error) {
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
	r.Prefix = text[:start]
	r.Log = text[:start+logSize]
	r.Origin = ledger.Origin(place[len(network):])
	r.Height = binary.BigEndian.Uint64(place[logSize:])
	r.Seq = binary.BigEndian.Uint64(place[logSize+8:])
	return r, networkTag(place), nil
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
