package intake

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/legacy/chainfile"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// InputFormat is the format of a file to import.
type InputFormat string

// The formats that [DetectFormat] recognises.
const (
	EntryFormat InputFormat = "entries" // an entry file: signed entries, which stay in their origins' logs
	LineFormat  InputFormat = "records" // one record per line, appended to this node's own log
	ChainFormat InputFormat = "chain"   // a chain file of the original server, also appended to the own log
)

// chainMagic begins the chain files of the original server (docs/design/original-protocol.md §9).
const chainMagic = "PYDB"

// DetectFormat inspects the start of a file without consuming it. The error is a read error, or an
// [*records.InputError] for an unsupported format.
func DetectFormat(in *bufio.Reader) (InputFormat, error) {
	if err := records.PeekForm(in); err != nil {
		return "", err
	}
	start, err := in.Peek(64)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", err
	}
	switch {
	case ledger.IsEntryFile(start):
		return EntryFormat, nil
	case bytes.HasPrefix(start, []byte(chainMagic)):
		return ChainFormat, nil
	}
	return LineFormat, nil
}

// EntrySummary tallies the import of an entry file.
type EntrySummary struct {
	Read   int `json:"read"`   // complete entries read, up to the first error
	Proofs int `json:"proofs"` // pieces of evidence read, up to the first error
	New    int `json:"new"`
	Held   int `json:"held"` // already stored
	// Uncited counts the disputed entries that were skipped because no undisputed entry cites them.
	Uncited int `json:"uncited"`
	// Evidence counts the pieces of evidence that are new, or supersede stored ones.
	Evidence int `json:"evidence"`
}

// ChainIndex identifies the newest record for each key in a chain file, which is the one that the
// original serves.
type ChainIndex struct {
	newest map[string]int64 // offset by key
	older  int
}

// IndexChain reads a chain file up to its end or the first fatal damage, which [ChainIndex.Inputs]
// reports.
func IndexChain(ctx context.Context, r io.Reader) (*ChainIndex, error) {
	x := &ChainIndex{newest: map[string]int64{}}
	for c, err := range chainfile.Read(r) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err != nil {
			continue
		}
		if _, known := x.newest[c.Key]; known {
			x.older++
		}
		x.newest[c.Key] = c.Offset
	}
	return x, nil
}

// Older returns the number of superseded records, which [ChainIndex.Inputs] skips.
func (x *ChainIndex) Older() int { return x.older }

// Inputs yields the records of the indexed chain file as inputs of the given kind, numbered from 1.
// A corrupt record is an input with an error. Fatal damage ends the sequence with an error that
// wraps [chainfile.ErrDamaged].
func (x *ChainIndex) Inputs(r io.Reader, kind string) iter.Seq2[records.Input, error] {
	return func(yield func(records.Input, error) bool) {
		n := 0
		for c, err := range chainfile.Read(r) {
			n++
			in := records.Input{Line: n, Kind: kind, Text: c.Packed, KeptAs: c.Key}
			switch {
			case err != nil && c.Packed == nil:
				yield(records.Input{}, err)
				return
			case err != nil:
				in.Err = &records.InputError{Reason: records.DamagedRecord, Detail: err.Error()}
			case x.newest[c.Key] != c.Offset:
				continue
			}
			if !yield(in, nil) {
				return
			}
		}
	}
}

// ImportProgress reports the progress of an entry import.
type ImportProgress struct {
	Entries  int    // stored or already present
	Offset   int64  // bytes of the file read
	Verified uint64 // signatures verified in the final pass
}

// Importer imports other nodes' entries into a ledger.
type Importer struct {
	s       *store.Store
	archive Archive                              // nil if earlier networks cannot be imported
	follow  *func(*handover.Chain) (bool, error) // see OnBehind; a pointer keeps Importer comparable
	givenUp *func() GivenUp                      // see RefuseGivenUp
	explain *func(error) error                   // see OnFailure
}

// OnFailure has i pass the error of a failed import to explain, and return its result. Call it before i is used.
func (i *Importer) OnFailure(explain func(error) error) { i.explain = &explain }

// NewImporter returns an importer for a store.
func NewImporter(s *store.Store) *Importer { return &Importer{s: s} }

// ImportEntries imports a file's evidence and entries into the logs of their origins. Each batch is
// authenticated by its hash chain and the signatures of its newest entries. The remaining
// signatures are verified before ImportEntries returns.
//
// On error, the failing batch and everything that depends on it are skipped, and the rest is kept.
// The error identifies the entry or file offset, and wraps [ledger.ErrEntryFile] or
// [store.ErrOtherNetwork] or comes from [store.Store.Ingest].
//
// As in sync between nodes, a disputed entry is stored only if an undisputed entry cites it,
// directly or indirectly.
//
// The file may also hold earlier networks. A node takes the final ledgers that it lacks.
func (i *Importer) ImportEntries(ctx context.Context, in io.Reader, progress func(ImportProgress)) (EntrySummary, error) {
	f, err := ledger.NewEntryFileReader(in)
	if err != nil {
		return EntrySummary{}, err
	}
	if err := audit.ForgetBaseline(store.CacheOf(i.s).Path); err != nil {
		return EntrySummary{}, err
	}

	sum, err := i.importChain(ctx, f, progress)
	if err != nil && i.explain != nil {
		err = (*i.explain)(err)
	}
	return sum, err
}

// RestoreEntries is like [Importer.ImportEntries] for a ledger that has almost none of the file's
// entries. It verifies each signature immediately, which is faster unless most entries are already
// stored. It skips the file's checksum, so the caller must check that the file or the resulting
// ledger is the expected one.
func RestoreEntries(ctx context.Context, s *store.Store, in io.Reader, progress func(ImportProgress)) (EntrySummary, error) {
	f, err := ledger.NewEntryFileReader(in)
	if err != nil {
		return EntrySummary{}, err
	}
	f.SkipChecksum()
	return RestoreItems(ctx, s, f, progress)
}

// ItemReader reads the items of an entry file, like a [ledger.EntryFileReader].
type ItemReader interface {
	Genesis() *ledger.Genesis
	Next() (ledger.ItemKind, []byte, error)
	Offset() int64
}

// RestoreItems is like [RestoreEntries] for a file that is open already.
func RestoreItems(ctx context.Context, s *store.Store, f ItemReader, progress func(ImportProgress)) (EntrySummary, error) {
	return NewImporter(s).importEntries(ctx, f, (*store.Pipeline).AddVerified, progress)
}

// addBatch adds undisputed entries to a pipeline.
type addBatch func(*store.Pipeline, []*ledger.Entry) error

func (i *Importer) importEntries(ctx context.Context, f ItemReader, add addBatch, progress func(ImportProgress)) (EntrySummary, error) {
	if f.Genesis().Network() != i.s.Genesis().Network() {
		return EntrySummary{}, otherNetwork(f.Genesis(), i.s.Genesis())
	}
	if progress == nil {
		progress = func(ImportProgress) {}
	}
	run := &entryImport{s: i.s, ctx: ctx, addBatch: add, progress: progress}
	run.pipeline = i.s.NewPipeline(ctx, 0, run.settled)
	givenUp := i.newGivenUpCheck()
	var failed error
	for b := range readBatches(ctx, f) {
		run.offset = b.offset
		if failed = givenUp.check(ctx, b.entries); failed != nil {
			break
		}
		if failed = cmp.Or(run.add(b), records.IgnoreEOF(b.end)); failed != nil {
			break
		}
	}
	failed = cmp.Or(run.finish(), failed, context.Cause(ctx))
	if ctx.Err() != nil {
		return run.sum, failed // the store tracks unverified entries, and the next import verifies them
	}
	// Verify the stored entries even if the import failed part way.
	err := i.s.VerifySignatures(ctx, func(done uint64) { run.reportProgress(done) })
	return run.sum, cmp.Or(failed, err)
}

// entryImport holds the state of a running entry file import.
type entryImport struct {
	s        *store.Store
	ctx      context.Context
	pipeline *store.Pipeline
	addBatch addBatch
	progress func(ImportProgress)
	sum      EntrySummary
	offset   int64
	underWay []importRun // runs whose result is pending
	disputes disputes
	// Deferred evidence against origins that are neither named in the genesis document nor stored.
	// It takes effect once the file has an entry of that origin. Keys are free, so anyone can
	// produce unlimited evidence of this sort.
	later      map[ledger.Origin]*proof.Evidence
	laterBytes int
}

// Limits on deferred evidence, in pieces and in bytes.
const (
	maxLater      = 4096
	maxLaterBytes = 16 << 20
)

// importRun is the part of a batch that is passed to the store in one call.
type importRun struct {
	entries  []*ledger.Entry
	disputed bool
}

func (i *entryImport) reportProgress(verified uint64) {
	i.progress(ImportProgress{Entries: i.sum.New + i.sum.Held, Offset: i.offset, Verified: verified})
}

func (i *entryImport) settled(r store.Result) {
	i.underWay = i.underWay[1:]
	i.sum.New += r.Joined
	i.sum.Held += r.Held
	i.reportProgress(0)
}

// add imports one batch of the file.
func (i *entryImport) add(b importBatch) error {
	for _, ev := range b.evidence {
		if err := i.accuse(ev); err != nil {
			return err
		}
	}
	i.sum.Read += len(b.entries)
	i.sum.Proofs += len(b.evidence)
	var run []*ledger.Entry
	for _, e := range b.entries {
		o := e.Header.Origin
		if ev := i.later[o]; ev != nil {
			i.laterBytes -= len(ev.Bytes())
			delete(i.later, o)
			if err := i.keep(ev); err != nil {
				return err
			}
		}
		if i.s.Disputed(store.Ref{Origin: o, Seq: e.Header.Seq}) {
			i.disputes.hold(e)
			continue
		}
		if led := i.disputes.release(e); len(led) > 0 {
			if err := i.send(importRun{entries: run}); err != nil {
				return err
			}
			run = nil
			for part := range slices.Chunk(led, store.RangeEntries) {
				if err := i.send(importRun{part, true}); err != nil {
					return err
				}
			}
		}
		run = append(run, e)
	}
	return i.send(importRun{entries: run})
}

func (i *entryImport) send(run importRun) error {
	switch {
	case len(run.entries) == 0:
		return nil
	case run.disputed:
		i.underWay = append(i.underWay, run)
		return i.pipeline.AddDisputed(run.entries)
	}
	i.underWay = append(i.underWay, run)
	return i.addBatch(i.pipeline, run.entries)
}

// accuse stores verified evidence. Evidence against an unknown origin ([store.Store.Accusable]) is
// deferred until an entry of that origin appears.
func (i *entryImport) accuse(ev *proof.Evidence) error {
	o := ev.Origin()
	if i.s.Accusable(o) {
		return i.keep(ev)
	}
	if i.later == nil {
		i.later = map[ledger.Origin]*proof.Evidence{}
	}
	held, size := i.later[o], len(ev.Bytes())
	if held != nil {
		if ev.Compare(held) >= 0 {
			return nil
		}
		size -= len(held.Bytes())
	} else if len(i.later) == maxLater {
		return nil
	}
	if i.laterBytes+size <= maxLaterBytes {
		i.later[o] = ev
		i.laterBytes += size
	}
	return nil
}

// keep stores evidence and returns once it is durable and the log is frozen.
func (i *entryImport) keep(ev *proof.Evidence) error {
	added, err := i.s.AddEvidence(i.ctx, ev)
	if added {
		i.sum.Evidence++
	}
	return err
}

// finish waits for the pending runs and returns the first error. If a run has an invalid entry, the
// entries before it are stored.
func (i *entryImport) finish() error {
	_, err := i.pipeline.Close()
	i.sum.Uncited = i.disputes.uncited()
	var invalid *ledger.InvalidError
	if !errors.As(err, &invalid) || len(i.underWay) == 0 || i.underWay[0].disputed {
		return err
	}
	taken, err := i.takeBefore(invalid, i.underWay[0].entries)
	i.sum.New += taken.Joined
	i.sum.Held += taken.Held
	return err
}

// takeBefore stores the entries of a batch that precede an invalid one, and returns the error that
// stopped it.
func (i *entryImport) takeBefore(invalid *ledger.InvalidError, batch []*ledger.Entry) (store.Result, error) {
	for {
		good := slices.IndexFunc(batch, func(e *ledger.Entry) bool {
			return e.Header.Origin == invalid.Origin && e.Header.Seq == invalid.Seq
		})
		if good <= 0 {
			return store.Result{}, invalid
		}
		batch = batch[:good]
		result, err := i.s.IngestRange(i.ctx, batch)
		if err == nil {
			return result, invalid
		}
		// Only a log's last signature is checked here, so a shorter batch can reveal an earlier invalid
		// entry. The loop then retries with the entries before that one.
		if !errors.As(err, &invalid) {
			return result, err
		}
	}
}

// importBatch is a decoded section of an entry file.
type importBatch struct {
	evidence []*proof.Evidence // verified
	entries  []*ledger.Entry
	offset   int64 // file offset after the batch
	end      error // io.EOF in the last batch, or the read error
}

// readBatches yields an entry file in batches, reading one ahead. It ends after the last batch or
// when ctx is done. It does not wait for the reading goroutine, which may be blocked in a read that
// cannot be cancelled.
func readBatches(ctx context.Context, f ItemReader) iter.Seq[importBatch] {
	return func(yield func(importBatch) bool) {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		ahead := make(chan importBatch, 1)
		go func() {
			var order ledger.EntryFileOrder
			for b := (importBatch{}); b.end == nil; {
				b = nextBatch(f, &order)
				select {
				case ahead <- b:
				case <-ctx.Done():
					return
				}
			}
		}()
		for {
			select {
			case b := <-ahead:
				if !yield(b) || b.end != nil {
					return
				}
			case <-ctx.Done():
				return
			}
		}
	}
}

// nextBatch reads until the batch is full.
func nextBatch(f ItemReader, order *ledger.EntryFileOrder) (b importBatch) {
	var decoder ledger.Decoder
	for size := 0; b.end == nil && len(b.evidence)+len(b.entries) < store.RangeEntries && size < store.RangeBytes; {
		at := f.Offset()
		kind, raw, err := f.Next()
		b.offset = f.Offset()
		size += len(raw)
		if err != nil {
			b.end = err
			return b
		}
		if kind == ledger.EvidenceItem {
			var ev *proof.Evidence
			ev, err = records.ReadEvidence(raw, f.Genesis())
			if errors.Is(err, proof.ErrTwoKinds) {
				continue
			}
			if err == nil {
				err = order.Evidence(ev.Origin())
			}
			if err == nil {
				b.evidence = append(b.evidence, ev)
				continue
			}
		} else {
			e := new(ledger.Entry)
			if err = decoder.Decode(e, bytes.Clone(raw)); err == nil {
				err = order.Entry(e)
			}
			if err == nil {
				b.entries = append(b.entries, e)
				continue
			}
		}
		b.end = fmt.Errorf("%w: at byte %d: %w", ledger.ErrEntryFile, at, err)
	}
	return b
}

// Imported summarises the import of a file.
type Imported struct {
	Format     InputFormat         `json:"format"`
	New        int                 `json:"new"`
	Duplicates int                 `json:"duplicates"`
	Conflicts  int                 `json:"conflicts"`
	Refused    int                 `json:"refused"`
	Failed     int                 `json:"failed"`
	Evidence   int                 `json:"evidence,omitempty"` // new pieces
	Uncited    int                 `json:"uncited,omitempty"`  // disputed entries that were skipped
	Problems   []records.PutResult `json:"problems"`           // at most MaxProblems
}

// ImportedEntries builds the summary for an entry file. err is the error that ended the import, if
// any.
func ImportedEntries(sum EntrySummary, err error) Imported {
	out := Imported{
		Format: EntryFormat, New: sum.New, Duplicates: sum.Held, Evidence: sum.Evidence, Uncited: sum.Uncited, Problems: []records.PutResult{},
	}
	if err != nil {
		if p := explain.Error(err); p.Class == problem.ClassBad {
			out.Refused = 1
			out.Problems = append(out.Problems, records.PutResult{Fate: records.Refused, Error: p})
		}
	}
	return out
}

// ImportRecords appends a file's records to the node's own log, like [Writer.Write]. progress
// receives the number of records processed.
func (w *Writer) ImportRecords(
	ctx context.Context, format InputFormat, inputs iter.Seq2[records.Input, error], progress func(done uint64),
) (Imported, records.Summary, error) {
	out := Imported{Format: format, Problems: []records.PutResult{}}
	var done uint64
	sum, err := w.Write(ctx, inputs, false, func(o records.Outcome) error {
		done++
		progress(done)
		if o.Fate != records.Stored && o.Fate != records.Duplicate && len(out.Problems) < records.MaxProblems {
			out.Problems = append(out.Problems, o.Result(""))
		}
		return nil
	})
	out.New, out.Duplicates, out.Conflicts, out.Refused, out.Failed = sum.Stored, sum.Duplicates, sum.Conflicts, sum.Refused, sum.Failed
	return out, sum, err
}
