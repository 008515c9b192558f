package replicate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/client"
	"pyvnode/legacy/wire"
)

// Caller sends commands of the original protocol. It returns OK replies, and a
// [*client.RefusedError] for any other. [*client.Conn] implements it.
type Caller interface {
	Do(ctx context.Context, args ...any) (record.Value, error)
}

// SyncMethod is the method by which [Sync] enumerates records.
type SyncMethod string

// The methods. Each finds every record.
const (
	// SyncAuto picks the method that is likely to be faster.
	SyncAuto SyncMethod = "auto"
	// SyncByTime lists headers in time windows on both sides and reads only the missing records.
	// Records that appear in no window are then found by position.
	SyncByTime SyncMethod = "time"
	// SyncByPosition reads all records on both sides. This is much faster on original servers,
	// which scan their whole chain for each time window but not for a position.
	SyncByPosition SyncMethod = "position"
	// syncBoth is SyncByTime followed by SyncByPosition.
	syncBoth SyncMethod = "time, then position"
)

// SyncOptions configure [Sync].
type SyncOptions struct {
	Kind string
	// From and To, if not zero, restrict the sync to headers with From ≤ timestamp < To. Headers
	// without a timestamp are then excluded.
	From, To time.Time
	// By defaults to SyncAuto.
	By SyncMethod
	// DryRun reports missing records without copying them.
	DryRun bool
	// Report, if not nil, receives every record that is unreadable or still missing from the
	// target.
	Report func(SyncRecord) error
	// Progress, if not nil, receives the number of records examined on both sides and the expected
	// total.
	Progress func(done, total uint64)
}

// SyncRecord describes a record that was not copied.
type SyncRecord struct {
	Kind    string      `json:"kind"`
	Status  SyncOutcome `json:"status"`
	Header  string      `json:"header,omitempty"`   // as reported by the source; empty if unknown
	At      *uint64     `json:"position,omitempty"` // position at the source, if the header is unknown
	Because string      `json:"reason,omitempty"`
}

// SyncOutcome is the reason why a record was not copied.
type SyncOutcome string

// The outcomes.
const (
	SyncMissing    SyncOutcome = "missing"    // skipped because of DryRun
	SyncConflict   SyncOutcome = "conflict"   // the target has a different record with the same header
	SyncRefused    SyncOutcome = "refused"    // the target refused the record
	SyncUnreadable SyncOutcome = "unreadable" // the source could not read the record
)

// SyncSummary tallies the outcomes for the records of one kind.
type SyncSummary struct {
	Kind string     `json:"kind"`
	By   SyncMethod `json:"by"`
	Why  string     `json:"why,omitempty"` // why that method was used
	// Source is the number of records on the source at the start. It is limited to From and To if
	// the source can count by time.
	Source uint64 `json:"source"`
	Seen   uint64 `json:"seen"` // records examined
	Held   uint64 `json:"held"` // already on the target
	Stored uint64 `json:"stored"`

	Missing    uint64 `json:"missing"`
	Conflicts  uint64 `json:"conflicts"`
	Refused    uint64 `json:"refused"`
	Unreadable uint64 `json:"unreadable"`
	// Gone counts positions at which the source reports no record, as an original server does for
	// deleted records.
	Gone uint64 `json:"gone"`
	// Complete is true if every record that the source had at the start was examined.
	Complete bool `json:"complete"`
}

// Errors from [Sync] that the user can act on.
var (
	ErrNoKind    = errors.New("the source has no records of this kind")
	ErrNotProven = errors.New("the target is in production mode and requires the code of the second factor")
	ErrPrivate   = errors.New("the target does not accept records of this kind: it keeps them private")
	ErrTooMany   = errors.New("too many records to track")
)

const (
	// syncTimeout is the idle timeout, in seconds, requested from each side so that it waits while
	// the other is read. The original's default is 20 s.
	syncTimeout = "3600"
	// syncMeasured is the minimum number of records for which the two methods are benchmarked.
	syncMeasured = 200
	// maxSyncHeaders is the maximum number of headers tracked per kind. An original chain file, at
	// most 4 GiB, holds fewer records.
	maxSyncHeaders = 8 << 20
)

// Sync copies the records of one kind that the target lacks from the source. It is idempotent, so
// an interrupted run can be resumed by calling it again. As in the original, records are identified
// by header. A target record with the same header but different content counts as held, unless it
// is offered and a node reports the conflict.
//
// A record arrives with Replicated incremented and is copied regardless of its hop count. The user
// asked for all records, and the count stops replicating servers from circulating them again.
//
// The summary is valid even if there is an error. Errors are those declared in this package or come
// from the servers. A [*client.RefusedError] concerns the login, not a record.
func Sync(ctx context.Context, source, target Caller, o SyncOptions) (SyncSummary, error) {
	s := &syncer{SyncOptions: o, source: syncSide{source, o.Kind}, target: syncSide{target, o.Kind}, span: syncSpanOf(o.From, o.To)}
	s.sum.Kind = o.Kind
	err := s.run(ctx)
	return s.sum, err
}

type syncer struct {
	SyncOptions
	source, target syncSide
	span           syncSpan
	sum            SyncSummary

	empty      bool // the target has no records of this kind
	targetSize uint64
	timed      bool      // every source record falls in some time window
	seen       headerSet // source headers seen by time
	loaded     uint64    // target records examined, for progress
}

func (s *syncer) run(ctx context.Context) error {
	for _, side := range []syncSide{s.source, s.target} {
		if _, err := side.Do(ctx, "tout", syncTimeout); err != nil && refusal(err) == nil {
			return err
		}
	}
	var err error
	if s.sum.Source, err = s.source.size(ctx); err != nil {
		return err
	}
	s.targetSize, err = s.target.size(ctx)
	if s.empty = errors.Is(err, ErrNoKind); err != nil && !s.empty {
		return err
	}
	way, err := s.plan(ctx)
	if err != nil {
		return err
	}
	if s.sum.By = way; way == SyncByTime {
		if s.sum.Complete, err = s.byTime(ctx); err != nil || s.sum.Complete {
			return err
		}
		if s.seen.partial {
			return fmt.Errorf("%w: only time windows were examined; sync fewer records at a time", ErrTooMany)
		}
		s.sum.By = syncBoth
	}
	if err := s.byPosition(ctx, way == SyncByTime); errors.As(err, new(*deniedError)) {
		return fmt.Errorf("%s, so records must be read by position: %w", s.sum.Why, err)
	} else if err != nil {
		return err
	}
	s.sum.Complete = true
	return nil
}

// plan chooses the method.
func (s *syncer) plan(ctx context.Context) (SyncMethod, error) {
	if s.By == SyncByPosition {
		return s.By, nil
	}
	// Original servers cannot list by time once a record has been deleted.
	matching, err := s.source.count(ctx, s.span)
	if err == nil {
		_, err = s.source.list(ctx, syncNever)
	}
	if err == nil && !s.empty {
		_, err = s.target.list(ctx, syncNever)
	}
	if refusal(err) != nil {
		s.sum.Why = "cannot list by time: " + err.Error()
		return SyncByPosition, nil
	}
	if err != nil {
		return "", err
	}
	if s.span.all {
		after, err := s.source.size(ctx)
		if err != nil {
			return "", err
		}
		s.timed = matching == s.sum.Source && after == s.sum.Source
		if s.By != SyncByTime && matching < s.sum.Source {
			s.sum.Why = fmt.Sprintf("%d headers have no time", s.sum.Source-matching)
			return SyncByPosition, nil
		}
	} else {
		s.timed = true
		s.sum.Source = matching
	}
	if s.By == SyncByTime || matching < syncMeasured {
		return SyncByTime, nil
	}
	return s.faster(ctx, matching)
}

// faster benchmarks the two methods. A time window costs an original server a scan of its whole
// chain, and a node almost nothing. A position costs either one a single record read.
func (s *syncer) faster(ctx context.Context, matching uint64) (SyncMethod, error) {
	begin := time.Now()
	_, err := s.source.list(ctx, syncNever)
	if err == nil && !s.empty {
		_, err = s.target.list(ctx, syncNever)
	}
	if err != nil {
		return "", err
	}
	window := time.Since(begin)
	begin = time.Now()
	_, err = s.source.at(ctx, 0, syncBatch)
	if errors.As(err, new(*client.RefusedError)) {
		return SyncByTime, nil // a restricted account may list, but not read by position
	}
	if err != nil {
		return "", err
	}
	position := time.Since(begin) / syncBatch
	byTime := window.Seconds() * float64(matching) / (legacy.MaxListed / 2)
	byPosition := position.Seconds() * float64(s.sum.Source+s.targetSize)
	if byTime <= byPosition {
		return SyncByTime, nil
	}
	s.sum.Why = fmt.Sprintf("listing by time would take about %.0f times as long", math.Max(byTime/byPosition, 2))
	return SyncByPosition, nil
}

// byTime walks the span in windows sized to fit a reply, and reports whether it saw every record
// that the source had at the start. That holds if it saw as many as the source has at the end, or
// at least the initial number if records were added and every header had a timestamp.
func (s *syncer) byTime(ctx context.Context) (complete bool, err error) {
	complete = true
	longest := s.span.end - s.span.begin
	for begin, length := s.span.begin, longest; begin < s.span.end; {
		w := syncSpan{begin: begin, end: min(begin+length, s.span.end)}
		headers, err := s.source.list(ctx, w)
		if tooMany := errors.Is(err, errTooManyListed); tooMany && w.end-w.begin > syncSlack {
			length = (w.end - w.begin) / 2
			continue
		} else if tooMany || refusal(err) != nil {
			complete = false
			s.sum.Why = fmt.Sprintf("more than %d headers share the time %v", legacy.MaxListed, w)
			if !tooMany {
				s.sum.Why = err.Error()
			}
		} else if err != nil {
			return false, err
		}
		if err := s.window(ctx, w, headers); err != nil {
			return false, err
		}
		if begin = w.end; len(headers) < legacy.MaxListed/2 {
			length = min(2*length, longest)
		}
	}
	now, err := s.source.size(ctx)
	if !s.span.all && err == nil {
		now, err = s.source.count(ctx, s.span)
	}
	if err != nil {
		return false, err
	}

	sawAll := s.sum.Seen == now
	sawAllButNew := s.timed && s.sum.Seen >= s.sum.Source && s.sum.Seen <= now
	if !complete || sawAll || sawAllButNew {
		return complete, nil
	}
	s.sum.Why = fmt.Sprintf("listing by time found %d records, but the source reports %d", s.sum.Seen, now)
	return false, nil
}

// window processes the source's headers in one time window.
func (s *syncer) window(ctx context.Context, w syncSpan, headers []syncHeader) error {
	for _, h := range headers {
		s.seen.add(h.key)
	}
	s.sum.Seen += uint64(len(headers))
	if s.progress(); len(headers) == 0 {
		return nil
	}
	missing, err := s.missing(ctx, w, headers)
	if err != nil {
		return err
	}
	s.sum.Held += uint64(len(headers) - len(missing))
	if s.DryRun {
		for _, h := range missing {
			if err := s.report(SyncRecord{Status: SyncMissing, Header: h.text}); err != nil {
				return err
			}
		}
		return nil
	}
	slices.Reverse(missing) // oldest first
	return s.source.get(ctx, missing, func(h syncHeader, packed []byte, err error) error {
		if err != nil {
			return s.report(SyncRecord{Status: SyncUnreadable, Header: h.text, Because: err.Error()})
		}
		return s.put(ctx, h.text, packed)
	})
}

// missing returns the headers that the target lacks.
func (s *syncer) missing(ctx context.Context, w syncSpan, headers []syncHeader) ([]syncHeader, error) {
	if s.empty {
		return headers, nil
	}
	theirs, err := s.target.list(ctx, w)
	listed := err == nil
	if err != nil && refusal(err) == nil && !errors.Is(err, errTooManyListed) {
		return nil, err
	}
	var held headerSet
	for _, h := range theirs {
		held.add(h.key)
	}
	var missing []syncHeader
	for _, h := range headers {
		has := held.has(h.key)
		if !has && (!listed || !h.timed) { // not every server lists every UUID version
			if has, err = s.target.have(ctx, h.text); err != nil {
				return nil, err
			}
		}
		if !has {
			missing = append(missing, h)
		}
	}
	return missing, nil
}

// byPosition walks the source's positions. If after is set, it skips the records that byTime saw.
func (s *syncer) byPosition(ctx context.Context, after bool) error {
	known := &s.seen
	if !after {
		known = new(headerSet)
		if err := s.load(ctx, known); err != nil {
			return err
		}
	}
	size := s.sum.Source
	if !s.span.all {
		var err error
		if size, err = s.source.size(ctx); err != nil {
			return err
		}
	}
	return s.source.positions(ctx, 0, size, func(at uint64, header string, packed []byte, err error) error {
		if errors.Is(err, errGone) {
			s.sum.Gone++
			return nil
		}
		if err != nil {
			return s.report(SyncRecord{Status: SyncUnreadable, At: &at, Because: err.Error()})
		}
		h := newSyncHeader(header)
		if !s.span.has(h) || (after && known.has(h.key)) {
			return nil
		}
		s.sum.Seen++
		s.progress()
		has := known.has(h.key)
		targetMayHaveOthers := !s.empty && (after || known.partial)
		if !has && targetMayHaveOthers {
			if has, err = s.target.have(ctx, header); err != nil {
				return err
			}
		}
		known.add(h.key)
		switch {
		case has:
			s.sum.Held++
			return nil
		case s.DryRun:
			return s.report(SyncRecord{Status: SyncMissing, Header: header})
		}
		return s.put(ctx, header, packed)
	})
}

// load reads the target's headers into known.
func (s *syncer) load(ctx context.Context, known *headerSet) error {
	err := s.target.positions(ctx, 0, s.targetSize, func(_ uint64, header string, _ []byte, err error) error {
		if err != nil {
			known.partial = true // The target has a record whose header is unknown.
			return nil
		}
		known.add(newSyncHeader(header).key)
		s.loaded++
		s.progress()
		return nil
	})
	if errors.As(err, new(*client.RefusedError)) { // a restricted account may query only by header
		known.partial = true
		return nil
	}
	return err
}

// put sends a record to the target.
func (s *syncer) put(ctx context.Context, header string, packed []byte) error {
	fields, err := withNextHop(header, packed)
	if err != nil {
		return s.report(SyncRecord{Status: SyncUnreadable, Header: header, Because: err.Error()})
	}
	r := SyncRecord{Status: SyncRefused, Header: header}
	outcome, why, err := s.target.put(ctx, fields)
	switch {
	case errors.Is(err, wire.ErrTooLong):
		r.Because = "too large for a message of the original protocol"
		return s.report(r)
	case err != nil:
		return err
	case outcome == putStored:
		s.sum.Stored++
		return nil
	case outcome == putHeld:
		s.sum.Held++
		return nil
	case outcome == putConflict:
		r.Status = SyncConflict
	}
	r.Because = why
	return s.report(r)
}

// withNextHop returns the record's fields with the hop count incremented.
func withNextHop(header string, packed []byte) (*record.Dict, error) {
	parsed, err := record.Parse(packed)
	if err != nil {
		return nil, err
	}
	fields := parsed.Dict()
	if inside, _ := fields.Get(record.Text(record.KeyHeader)); inside != record.Value(record.Text(header)) {
		return nil, errors.New("the record stored under this header has a different header")
	}
	hops, _ := legacy.Hops(fields) // an invalid count is treated as zero
	fields.Set(record.Text(record.KeyReplicated), record.NewInt(int64(min(hops, math.MaxInt16-1))+1))
	return fields, nil
}

func (s *syncer) report(r SyncRecord) error {
	switch r.Kind = s.Kind; r.Status {
	case SyncMissing:
		s.sum.Missing++
	case SyncConflict:
		s.sum.Conflicts++
	case SyncRefused:
		s.sum.Refused++
	case SyncUnreadable:
		s.sum.Unreadable++
	}
	if s.Report == nil {
		return nil
	}
	return s.Report(r)
}

func (s *syncer) progress() {
	if s.Progress == nil {
		return
	}
	total := s.sum.Source
	if s.loaded > 0 {
		total += s.targetSize
	}
	s.Progress(s.sum.Seen+s.loaded, max(total, s.sum.Seen+s.loaded))
}

var _ Caller = (*client.Conn)(nil)
