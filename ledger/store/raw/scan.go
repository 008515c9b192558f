package raw

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

// Entry is a parsed entry row.
type Entry struct {
	Log      uint32 // number of the log, from the key
	Seq      uint64 // from the key
	Position uint64
	Bytes    []byte // the encoded entry; valid until the next iteration
	Err      error  // set if the key or value is malformed
}

// ScanEntries yields the entry rows from the given place on, ordered by log and seq. A malformed
// row is reported in Entry.Err. A yielded error comes from the datastore and ends the scan.
func ScanEntries(ctx context.Context, d Reader, log uint32, seq uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for pair, err := range d.Scan(ctx, EntryKey(Place{Log: log, Seq: seq}), After(PrefixEntry)) {
			if err != nil {
				yield(Entry{}, err)
				return
			}
			if !yield(entryOf(pair.Key, pair.Value), nil) {
				return
			}
		}
	}
}

// GetEntry returns one entry row, or [ds.ErrNotFound].
func GetEntry(ctx context.Context, d Reader, log uint32, seq uint64) (Entry, error) {
	key := EntryKey(Place{Log: log, Seq: seq})
	value, err := d.Get(ctx, Key(key))
	if errors.Is(err, ds.ErrNotFound) {
		return Entry{}, ds.ErrNotFound
	}
	if err != nil {
		return Entry{}, err
	}
	return entryOf([]byte(key), value), nil
}

func entryOf(key, value []byte) Entry {
	p, err := ParsePlace(key[min(len(key), len(PrefixEntry)):])
	if err != nil {
		return Entry{Err: err}
	}
	st, err := ParseValue(value)
	return Entry{Log: p.Log, Seq: p.Seq, Position: st.Position, Bytes: st.Entry, Err: err}
}

// HeadRow is a parsed log head row.
type HeadRow struct {
	Key      string
	Number   uint32
	Log      ledger.Log
	Verified uint64
	Err      error
}

// ScanHeads yields the head rows of all logs.
func ScanHeads(ctx context.Context, d Reader) iter.Seq2[HeadRow, error] {
	return func(yield func(HeadRow, error) bool) {
		for pair, err := range d.Scan(ctx, PrefixLog, After(PrefixLog)) {
			if err != nil {
				yield(HeadRow{}, err)
				return
			}
			found := HeadRow{Key: string(pair.Key)}
			h, err := ParseHead(pair.Key, pair.Value)
			if err != nil {
				found.Err = err
			} else {
				found.Number, found.Log, found.Verified = h.Number, h.Log, h.Verified
			}
			if !yield(found, nil) {
				return
			}
		}
	}
}

// ScanKinds yields each kind with a function that returns its stored count, or an error if the
// count is damaged.
func ScanKinds(ctx context.Context, d Reader) iter.Seq2[string, func() (uint64, error)] {
	return func(yield func(string, func() (uint64, error)) bool) {
		for pair, err := range d.Scan(ctx, PrefixKind, After(PrefixKind)) {
			count := func() (uint64, error) {
				if err != nil {
					return 0, err
				}
				return strconv.ParseUint(string(pair.Value), 10, 64)
			}
			if !yield(string(pair.Key[min(len(pair.Key), len(PrefixKind)):]), count) || err != nil {
				return
			}
		}
	}
}

// Row is an index row: its key and value, and the entry that it points to.
type Row struct {
	Key   []byte
	Value []byte
	Log   uint32
	Seq   uint64
}

// Append appends an unambiguous encoding of the row.
func (r Row) Append(dst []byte) []byte {
	return append(append(append(dst, r.Key...), 0), r.Value...)
}

// AppendRows appends the [Row.Append] encodings of an entry's rows and returns the offset at which
// each ends. It is an allocation-free alternative to [RowsOf] for audits, which process millions of
// entries.
func AppendRows(dst []byte, log uint32, seq uint64, kind string, position uint64, facts record.Facts) (rows []byte, ends [3]int) {
	p := Place{Log: log, Seq: seq}
	dst = append(p.Append(appendContentKey(dst, kind, facts.ContentID)), 0)
	ends[0] = len(dst)
	dst = append(p.Append(appendHeaderKey(dst, kind, facts.Header)), 0)
	ends[1] = len(dst)
	dst = p.Append(append(appendPositionKey(dst, kind, position), 0))
	ends[2] = len(dst)
	return dst, ends
}

// RowsOf returns the index rows that an entry must have. [ScanRows] yields the rows that exist.
func RowsOf(log uint32, seq uint64, kind string, position uint64, facts record.Facts) [3]Row {
	var out [3]Row
	for i, r := range Rows(Place{Log: log, Seq: seq}, kind, position, facts) {
		out[i] = Row{Key: []byte(r.Key), Value: r.Value, Log: log, Seq: seq}
	}
	return out
}

// Index identifies one of the indexes by its key prefix.
type Index string

// The indexes.
const (
	ContentIndex  Index = PrefixContent
	HeaderIndex   Index = PrefixHeader
	PositionIndex Index = PrefixPosition
)

// ScanRows yields the rows of an index. A malformed row is yielded with an error. An error without
// a key comes from the datastore and ends the scan. Keys and values are valid until the next
// iteration.
func ScanRows(ctx context.Context, d Reader, index Index) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		for pair, err := range d.Scan(ctx, string(index), After(string(index))) {
			if err != nil {
				yield(Row{}, err)
				return
			}
			text := pair.Value
			if index != PositionIndex {
				text = pair.Key[max(0, len(pair.Key)-PlaceText):]
			}
			p, err := ParsePlace(text)
			if !yield(Row{Key: pair.Key, Value: pair.Value, Log: p.Log, Seq: p.Seq}, err) {
				return
			}
		}
	}
}

// HasRow reports whether an index has a row.
func HasRow(ctx context.Context, d Reader, key string, value []byte) (bool, error) {
	stored, err := d.Get(ctx, Key(key))
	if errors.Is(err, ds.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %s: %w", key, err)
	}
	return bytes.Equal(stored, value), nil
}

// FindRecord returns the sequence numbers under which the content index lists a record in one log.
func FindRecord(ctx context.Context, d Reader, log uint32, kind string, id record.ContentID) (seqs []uint64, err error) {
	content := ContentKey(kind, id)
	prefix := string(AppendHex([]byte(content), uint64(log), 8)) + "/"
	for pair, err := range d.Scan(ctx, prefix, After(prefix)) {
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", prefix, err)
		}
		p, err := ParsePlace(pair.Key[len(content):])
		if err != nil {
			return nil, err
		}
		seqs = append(seqs, p.Seq)
	}
	return seqs, nil
}

// ScanUnknown yields the keys that no version of this package writes.
func ScanUnknown(ctx context.Context, d Reader) iter.Seq2[string, error] {
	known := []string{ // in order
		PrefixBranch, PrefixContent, PrefixEntry, PrefixFrozen, PrefixHeader, PrefixKind, PrefixLog, PrefixPosition, PrefixEvidence,
	}
	return func(yield func(string, error) bool) {
		lower := "\x00" // not "", which Pebble treats as no bound and then mishandles
		for _, prefix := range append(known, "") {
			upper := prefix
			if prefix == "" {
				upper = "\xff\xff\xff\xff"
			}
			for pair, err := range d.Scan(ctx, lower, upper) {
				if err != nil {
					yield("", err)
					return
				}
				if slices.Contains([]string{KeyMeta, KeyGenesis, KeyFloor}, string(pair.Key)) {
					continue
				}
				if !yield(string(pair.Key), nil) {
					return
				}
			}
			if prefix != "" {
				lower = After(prefix)
			}
		}
	}
}

// Frozen is a parsed marker row, which records the evidence that must be stored against an origin.
type Frozen struct {
	Key    string
	Origin ledger.Origin // from the key; zero if it is malformed
	Seq    uint64        // Seq and ID identify the evidence
	ID     ledger.Hash
	Err    error
}

// Lacks reports whether the evidence that this row records has been lost. ev is the evidence that
// was found, or nil. It suffices if it is the same piece or a lesser one, which nodes prefer (see
// [proof.Evidence.Compare]).
func (r *Frozen) Lacks(ev *proof.Evidence) bool {
	return ev == nil || cmp.Or(cmp.Compare(r.Seq, ev.Seq()), r.ID.Compare(ev.ID())) < 0
}

// ScanFrozen yields all evidence marker rows.
func ScanFrozen(ctx context.Context, d Reader) iter.Seq2[Frozen, error] {
	return func(yield func(Frozen, error) bool) {
		for pair, err := range d.Scan(ctx, PrefixFrozen, After(PrefixFrozen)) {
			if err != nil {
				yield(Frozen{}, err)
				return
			}
			found := Frozen{Key: string(pair.Key)}
			var ok bool
			if found.Origin, ok = parseOriginKey(found.Key[len(PrefixFrozen):]); !ok {
				found.Err = errors.New("invalid origin in key")
			} else if len(pair.Value) != 8+len(found.ID) {
				found.Err = fmt.Errorf("invalid evidence marker of %d bytes", len(pair.Value))
			} else {
				found.Seq = binary.BigEndian.Uint64(pair.Value)
				copy(found.ID[:], pair.Value[8:])
			}
			if !yield(found, nil) {
				return
			}
		}
	}
}

// parseOriginKey parses an origin in the canonical form used in keys.
func parseOriginKey(text string) (o ledger.Origin, ok bool) {
	found, err := hex.DecodeString(text)
	if err != nil || len(found) != len(o) || hex.EncodeToString(found) != text {
		return o, false
	}
	return ledger.Origin(found), true
}

// Evidence is a parsed evidence row.
type Evidence struct {
	Key      string
	Origin   ledger.Origin   // from the key; zero if it is malformed
	Evidence *proof.Evidence // parsed but not verified; nil if Err is set
	Err      error
}

// ScanEvidence yields all evidence rows.
func ScanEvidence(ctx context.Context, d Reader) iter.Seq2[Evidence, error] {
	return func(yield func(Evidence, error) bool) {
		for pair, err := range d.Scan(ctx, PrefixEvidence, After(PrefixEvidence)) {
			if err != nil {
				yield(Evidence{}, err)
				return
			}
			if !yield(evidenceOf(string(pair.Key), pair.Value), nil) {
				return
			}
		}
	}
}

func evidenceOf(key string, value []byte) Evidence {
	found := Evidence{Key: key}
	found.Origin, _ = parseOriginKey(key[len(PrefixEvidence):])
	ev, err := proof.ParseEvidence(value)
	switch {
	case err != nil:
		found.Err = err
	case ev.Origin() != found.Origin:
		found.Err = fmt.Errorf("it is against %v", ev.Origin())
	default:
		found.Evidence = ev
	}
	return found
}

// Branch is a parsed side-branch entry row.
type Branch struct {
	Key    string
	Origin ledger.Origin // Origin, Seq and Hash come from the key; Hash is zero if it is malformed
	Seq    uint64
	Hash   ledger.Hash
	Entry  *ledger.Entry // decoded but not validated; nil if Err is set
	Err    error
}

// ScanBranches yields all side-branch entry rows.
func ScanBranches(ctx context.Context, d Reader) iter.Seq2[Branch, error] {
	return func(yield func(Branch, error) bool) {
		for pair, err := range d.Scan(ctx, PrefixBranch, After(PrefixBranch)) {
			if err != nil {
				yield(Branch{}, err)
				return
			}
			if !yield(branchOf(string(pair.Key), bytes.Clone(pair.Value)), nil) {
				return
			}
		}
	}
}

func branchOf(key string, value []byte) Branch {
	found := Branch{Key: key}
	found.Origin, found.Seq, found.Hash, found.Err = parseBranchKey(key)
	if found.Err == nil {
		found.Entry, found.Err = found.decode(value)
	}
	return found
}

// decode returns the entry in a side-branch row. It must be the entry that the row's key names.
func (b *Branch) decode(value []byte) (*ledger.Entry, error) {
	st, err := ParseValue(value)
	if err != nil {
		return nil, err
	}
	canonical := st.Position == 0 && st.Hops == BranchHops && st.Route == NoRoute
	if !canonical {
		return nil, fmt.Errorf("local position %d and hop count %d are damaged", st.Position, st.Hops)
	}

	e, err := ledger.DecodeEntry(st.Entry)
	if err != nil {
		return nil, err
	}
	if e.Header.Origin != b.Origin || e.Header.Seq != b.Seq || e.Hash != b.Hash {
		return nil, fmt.Errorf("it holds entry %d of %v with hash %s", e.Header.Seq, e.Header.Origin, e.Hash.Short())
	}
	return e, nil
}

func parseBranchKey(key string) (o ledger.Origin, seq uint64, hash ledger.Hash, err error) {
	parts := strings.Split(key[len(PrefixBranch):], "/")
	if len(parts) == 3 && len(parts[0]) == 2*len(o) && len(parts[2]) == 2*len(hash) {
		_, err1 := hex.Decode(o[:], []byte(parts[0]))
		number, err2 := strconv.ParseUint(parts[1], 16, 64)
		_, err3 := hex.Decode(hash[:], []byte(parts[2]))
		if errors.Join(err1, err2, err3) == nil && BranchKey(o, number, hash) == key {
			return o, number, hash, nil
		}
	}
	return ledger.Origin{}, 0, ledger.Hash{}, errors.New("invalid entry key")
}

// Floor is the parsed floor row.
type Floor struct {
	Key   string
	Entry *ledger.Entry // without its record; nil if Err is set
	Err   error
}

// ReadFloor returns the newest entry that the node's key is known to have signed, after checking
// its encoding and signature. ok is false if none is stored.
func ReadFloor(ctx context.Context, d Reader) (f Floor, ok bool, err error) {
	value, err := d.Get(ctx, Key(KeyFloor))
	if errors.Is(err, ds.ErrNotFound) {
		return Floor{}, false, nil
	}
	if err != nil {
		return Floor{}, false, fmt.Errorf("read %s: %w", KeyFloor, err)
	}
	f.Key = KeyFloor
	if len(value) < ed25519.SignatureSize {
		f.Err = fmt.Errorf("%d bytes are too short for a signed header", len(value))
		return f, true, nil
	}
	var signature [ed25519.SignatureSize]byte
	copy(signature[:], value)
	e, err := ledger.DecodeStatement(slices.Clone(value[len(signature):]), signature)
	if err == nil && !e.VerifySignature() {
		err = errors.New("the signature does not match its origin")
	}
	if err != nil {
		f.Err = err
		return f, true, nil
	}
	f.Entry = e
	return f, true, nil
}
