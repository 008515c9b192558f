package replicate

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/client"
)

// A syncSide queries one server for the records of a kind. A [*client.RefusedError] concerns the
// requested item. Login failures are a [deniedError], and connection failures are other errors.
type syncSide struct {
	Caller
	kind string
}

// syncBatch is the number of records per request. It is reduced if a reply is too long.
const syncBatch = 32

var (
	errTooManyListed = errors.New("too many headers for one reply")
	errGone          = errors.New("there is no record at this position")
)

// deniedError is a refusal unrelated to any record, so continuing is pointless.
type deniedError struct{ *client.RefusedError }

func (e *deniedError) Unwrap() error { return e.RefusedError }

// refusal returns err as a RefusedError, or nil if it is a deniedError or any other error.
func refusal(err error) *client.RefusedError {
	refused, _ := err.(*client.RefusedError)
	return refused
}

// containsAny reports whether the error text contains any of the words. Servers distinguish
// refusals only by their text.
func containsAny(err error, words ...string) bool {
	for _, word := range words {
		if strings.Contains(err.Error(), word) {
			return true
		}
	}
	return false
}

// ask calls Do with the kind as first argument.
func (s syncSide) ask(ctx context.Context, command string, args ...any) ([]record.Value, error) {
	reply, err := s.Do(ctx, append([]any{command, s.kind}, args...)...)
	return client.Items(reply), markDenied(err)
}

// markDenied wraps an authorisation failure in a deniedError, and returns other errors unchanged.
func markDenied(err error) error {
	if refused := refusal(err); refused != nil && containsAny(err, "Out of Sequence", "cannot use this command", "No Access", "Timeout occured") {
		return &deniedError{refused}
	}
	return err
}

// size returns the server's number of records, or [ErrNoKind].
func (s syncSide) size(ctx context.Context) (uint64, error) {
	items, err := s.ask(ctx, "rsize", legacy.CopyArgument)
	if refusal(err) != nil && containsAny(err, "does not exist") {
		return 0, fmt.Errorf("%w: %s", ErrNoKind, s.kind)
	}
	return number("rsize", items, err)
}

// count returns the number of headers with a timestamp in the span.
func (s syncSide) count(ctx context.Context, w syncSpan) (uint64, error) {
	items, err := s.ask(ctx, "rcount", unixSeconds(w.begin), unixSeconds(w.end-1))
	return number("rcount", items, err)
}

func number(command string, items []record.Value, err error) (uint64, error) {
	if err != nil {
		return 0, err
	}
	if len(items) > 1 {
		if n, ok := legacy.Integer(items[1]); ok && n >= 0 {
			return uint64(n), nil
		}
	}
	return 0, fmt.Errorf("%w: %s returned no number", client.ErrReply, command)
}

// list returns the distinct headers with a timestamp in the window, latest arrival first. The error
// may be errTooManyListed.
func (s syncSide) list(ctx context.Context, w syncSpan) ([]syncHeader, error) {
	// Servers exclude both endpoints and compare times as floats, so request a wider window.
	items, err := s.ask(ctx, "rlist", unixSeconds(w.begin-syncSlack), unixSeconds(w.end+syncSlack))
	if refusal(err) != nil && containsAny(err, "Too many records") {
		return nil, errTooManyListed
	}
	if err != nil {
		return nil, err
	}
	if len(items) < 2 || client.Items(items[1]) == nil {
		return nil, fmt.Errorf("%w: rlist returned no list", client.ErrReply)
	}
	var headers []syncHeader
	var listed headerSet
	for _, item := range client.Items(items[1]) {
		text, ok := item.(record.Text)
		if !ok {
			return nil, fmt.Errorf("%w: rlist returned an item that is not a header", client.ErrReply)
		}
		if h := newSyncHeader(string(text)); h.at >= w.begin && h.at < w.end && listed.add(h.key) {
			headers = append(headers, h)
		}
	}
	return headers, nil
}

// have reports whether the server has a record.
func (s syncSide) have(ctx context.Context, header string) (bool, error) {
	_, err := s.ask(ctx, "rhave", header)
	if refusal(err) != nil { // a server that rejects the header's form does not have the record
		return false, nil
	}
	return err == nil, err
}

// get calls do for each header in order, with its record or the reason why it cannot be read.
func (s syncSide) get(ctx context.Context, headers []syncHeader, do func(h syncHeader, packed []byte, err error) error) error {
	for i, batch := 0, syncBatch; i < len(headers); {
		texts := []string{}
		for _, h := range headers[i:min(i+batch, len(headers))] {
			texts = append(texts, h.text)
		}
		items, err := s.ask(ctx, "rget", texts)
		records, err := packedRecords("rget", len(texts), items, err)
		if refusal(err) != nil && len(texts) > 1 {
			batch = len(texts) / 2
			continue
		}
		if refusal(err) != nil {
			records, err = []packedRecord{{err: err}}, nil
		}
		if err != nil {
			return err
		}
		for _, r := range records {
			if err := do(headers[i], r.packed, r.err); err != nil {
				return err
			}
			i++
		}
		batch = min(batch+batch/4+1, syncBatch)
	}
	return nil
}

// at returns n records starting at position.
func (s syncSide) at(ctx context.Context, position uint64, n int) ([]packedRecord, error) {
	args := make([]any, n)
	for i := range args {
		args[i] = int64(position) + int64(i)
	}
	items, err := s.ask(ctx, "rabs", args...)
	return packedRecords("rabs", n, items, err)
}

// positions calls do for each position in [from, to), with its record or the reason why it cannot
// be read, which may be errGone.
func (s syncSide) positions(ctx context.Context, from, to uint64, do func(at uint64, header string, packed []byte, err error) error) error {
	for at, batch := from, uint64(syncBatch); at < to; {
		length := min(batch, to-at)
		records, err := s.at(ctx, at, int(length))
		if refusal(err) != nil && length > 1 {
			batch = length / 2
			continue
		}
		if refusal(err) != nil {
			if containsAny(err, "Record not found") {
				err = errGone
			}
			records, err = []packedRecord{{err: err}}, nil
		}
		if err != nil {
			return err
		}
		for _, r := range records {
			if err := do(at, r.header, r.packed, r.err); err != nil {
				return err
			}
			at++
		}
		batch = min(batch+batch/4+1, syncBatch)
	}
	return nil
}

type packedRecord struct {
	header string
	packed []byte
	err    error
}

// packedRecords parses a reply with n records.
func packedRecords(command string, n int, items []record.Value, err error) ([]packedRecord, error) {
	if err != nil {
		return nil, err
	}
	wrong := fmt.Errorf("%w: %s did not return the requested records", client.ErrReply, command)
	if len(items) < 4 || len(client.Items(items[3])) != n {
		return nil, wrong
	}
	records := make([]packedRecord, n)
	for i, item := range client.Items(items[3]) {
		pair := client.Items(item)
		if len(pair) != 2 {
			return nil, wrong
		}
		header, hasHeader := pair[0].(record.Bytes)
		packed, hasRecord := pair[1].(record.Bytes)
		if !hasHeader || !hasRecord {
			return nil, wrong
		}
		records[i] = packedRecord{header: string(header), packed: []byte(packed)}
	}
	return records, nil
}

// putOutcome is a server's response to a record.
type putOutcome int

const (
	putStored putOutcome = iota
	putHeld
	putConflict
	putRefused
)

// put sends a record. If the server refuses it, why is the server's message. The error may be
// [ErrNotProven] or [ErrPrivate].
func (s syncSide) put(ctx context.Context, fields *record.Dict) (outcome putOutcome, why string, err error) {
	err = markDenied(Put(ctx, s.Caller, s.kind, fields))
	refused := refusal(err)
	switch {
	case err == nil:
		return putStored, "", nil
	case errors.As(err, new(*deniedError)) && containsAny(err, "Out of Sequence"):
		return 0, "", ErrNotProven
	case refused == nil:
		return 0, "", err
	case containsAny(err, "Duplicate block"):
		return putHeld, "", nil
	case containsAny(err, "Duplicate header"):
		return putConflict, refused.Text(), nil
	case containsAny(err, "never published"):
		return 0, "", fmt.Errorf("%w: %w", ErrPrivate, err)
	}
	return putRefused, refused.Text(), nil
}

// A syncHeader is a record header as reported by a server.
type syncHeader struct {
	text  string
	key   headerKey
	at    int64 // Unix microseconds, extracted as the original does for any UUID version; noTime if not a UUID
	timed bool  // a version 1 UUID, so all servers agree on at
}

const noTime = math.MinInt64

func newSyncHeader(text string) syncHeader {
	h := syncHeader{text: text, at: noTime}
	id, err := uuid.Parse(text)
	if err != nil || id.String() != text {
		sum := sha256.Sum256([]byte(text))
		h.key = headerKey(sum[:])
		return h
	}
	h.key = headerKey(id)
	h.timed = id.Version() == 1 && id.Variant() == uuid.RFC4122
	ticks := int64(id[6]&0x0f)<<56 | int64(id[7])<<48 | int64(id[4])<<40 | int64(id[5])<<32 |
		int64(id[0])<<24 | int64(id[1])<<16 | int64(id[2])<<8 | int64(id[3])
	h.at = micros(ticks)
	return h
}

// micros converts a UUID timestamp, in units of 100 ns since 15 October 1582 (RFC 9562 §5.1), to
// Unix microseconds.
func micros(ticks int64) int64 {
	const epoch = 0x01b21dd213814000
	return (ticks - ticks%10 - epoch) / 10 // the epoch is a whole number of microseconds
}

// headerKey identifies a header: its UUID, or a truncated SHA-256 if it is not a canonical UUID.
type headerKey [16]byte

// A headerSet is a set of at most maxSyncHeaders headers.
type headerSet struct {
	in      map[headerKey]struct{}
	partial bool // some headers are missing from the set
}

func (s *headerSet) has(k headerKey) bool {
	_, in := s.in[k]
	return in
}

// add adds a header and reports whether it was newly inserted.
func (s *headerSet) add(k headerKey) bool {
	if s.has(k) {
		return false
	}
	if len(s.in) >= maxSyncHeaders {
		s.partial = true
		return false
	}
	if s.in == nil {
		s.in = map[headerKey]struct{}{}
	}
	s.in[k] = struct{}{}
	return true
}

// A syncSpan is the time interval [begin, end) in Unix microseconds.
type syncSpan struct {
	begin, end int64
	all        bool // no time restriction was requested
}

// syncSlack is the margin added to requested windows, in microseconds. It exceeds the rounding
// error of floating-point seconds over the whole range of UUID timestamps.
const syncSlack = 100

var (
	syncEarliest = micros(0)
	syncLatest   = micros(1<<60-1) + 1
	// syncNever is a window in 1970 that contains no records.
	syncNever = syncSpan{begin: 0, end: 1}
)

func syncSpanOf(from, to time.Time) syncSpan {
	w := syncSpan{begin: syncEarliest, end: syncLatest, all: from.IsZero() && to.IsZero()}
	if !from.IsZero() {
		w.begin = max(w.begin, from.UnixMicro())
	}
	if !to.IsZero() {
		w.end = min(w.end, to.UnixMicro())
	}
	return w
}

// has reports whether a header is in the span. A header without a timestamp is only in the
// unrestricted span.
func (w syncSpan) has(h syncHeader) bool { return w.all || (h.at >= w.begin && h.at < w.end) }

func (w syncSpan) String() string { return time.UnixMicro(w.begin).UTC().Format(time.RFC3339Nano) }

func unixSeconds(micros int64) float64 { return float64(micros) / 1e6 }
