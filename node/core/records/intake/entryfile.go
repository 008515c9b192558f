package intake

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// EntryFileSide is a [records.Side] backed by an entry file. It indexes the offsets of the
// undisputed entries and reads them on demand.
type EntryFileSide struct {
	file    *os.File
	genesis *ledger.Genesis
	logs    map[ledger.Origin]*fileLog
	frozen  map[ledger.Origin]*proof.Evidence
	reached map[ledger.Hash]ledger.Citation // disputed ancestors of undisputed entries
	before  map[ledger.Hash]bool            // the predecessors of the entries in reached
}

type fileLog struct {
	head    ledger.Citation
	offsets []int64 // entry offsets, by seq
	lengths []uint32
}

// OpenEntryFile scans an entry file. It checks each log's hash chain, so that the head
// authenticates the whole log, and verifies evidence. It does not check the entries' signatures or
// records. The error wraps [ledger.ErrEntryFile] if the file is malformed.
func OpenEntryFile(ctx context.Context, path string) (*EntryFileSide, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	s := &EntryFileSide{
		file: f, logs: map[ledger.Origin]*fileLog{}, frozen: map[ledger.Origin]*proof.Evidence{},
		reached: map[ledger.Hash]ledger.Citation{}, before: map[ledger.Hash]bool{},
	}
	if err := s.read(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), f.Close())
	}
	return s, nil
}

func (s *EntryFileSide) read(ctx context.Context) error {
	start := make([]byte, record.SourceBytes)
	n, err := s.file.ReadAt(start, 0)
	if err == nil || errors.Is(err, io.EOF) {
		err = records.CheckForm(start[:n])
	}
	if err != nil {
		return err
	}
	r, err := ledger.NewEntryFileReader(s.file)
	if err != nil {
		return err
	}
	s.genesis = r.Genesis()
	var decoder ledger.Decoder
	var decoded ledger.Entry
	var waiting disputes
	var order ledger.EntryFileOrder
	for {
		at := r.Offset()
		kind, raw, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return err
		}
		if kind == ledger.EvidenceItem {
			var ev *proof.Evidence
			ev, err = records.ReadEvidence(raw, s.genesis)
			if errors.Is(err, proof.ErrTwoKinds) {
				continue
			}
			if err == nil {
				err = order.Evidence(ev.Origin())
			}
			if err == nil {
				s.frozen[ev.Origin()] = ev
			}
		} else if err = decoder.Decode(&decoded, raw); err == nil {
			if err = order.Entry(&decoded); err == nil {
				err = s.take(&decoded, raw, r.Offset()-int64(len(raw)), &waiting)
			}
		}
		if err != nil {
			return fmt.Errorf("%w: at byte %d: %w", ledger.ErrEntryFile, at, err)
		}
	}
}

// take indexes the next entry. A disputed entry is buffered until an undisputed one cites it.
func (s *EntryFileSide) take(e *ledger.Entry, raw []byte, offset int64, waiting *disputes) error {
	h := &e.Header
	if ev := s.frozen[h.Origin]; ev != nil && h.Seq >= ev.Seq() {
		e, err := ledger.DecodeEntry(bytes.Clone(raw)) // the caller reuses e and raw
		if err == nil && !waiting.hold(e) {
			err = errors.New("too many disputed entries are waiting to be cited by an undisputed one")
		}
		return err
	}
	for _, led := range waiting.release(e) {
		s.reached[led.Hash] = led.Citation()
		s.before[led.Header.Prev] = true
	}
	l := s.logs[h.Origin]
	if l == nil {
		l = new(fileLog)
		s.logs[h.Origin] = l
	}
	if h.Seq != uint64(len(l.offsets)) || h.Prev != l.head.Hash {
		return fmt.Errorf("entry %d of %v does not follow the one before", h.Seq, h.Origin)
	}
	l.head = e.Citation()
	l.offsets = append(l.offsets, offset)
	l.lengths = append(l.lengths, uint32(len(raw)))
	return nil
}

// Genesis returns the file's genesis document.
func (s *EntryFileSide) Genesis() *ledger.Genesis { return s.genesis }

// Close closes the file.
func (s *EntryFileSide) Close() error { return s.file.Close() }

// Frontier implements [records.Side].
func (s *EntryFileSide) Frontier(context.Context) (ledger.Frontier, error) {
	rows := map[ledger.Origin]*ledger.Row{}
	for o, l := range s.logs {
		rows[o] = &ledger.Row{Citation: l.head}
	}
	for o, ev := range s.frozen {
		if rows[o] == nil {
			rows[o] = &ledger.Row{Citation: ledger.Citation{Origin: o}}
		}
		rows[o].Frozen = &ledger.Freeze{Seq: ev.Seq(), Evidence: ev.ID()}
	}
	cited := map[ledger.Origin][]ledger.Hash{}
	for hash, entry := range s.reached {
		if !s.before[hash] {
			cited[entry.Origin] = append(cited[entry.Origin], hash)
		}
	}
	for o, entries := range cited {
		rows[o].Frozen.Cited = ledger.CitedHash(entries)
	}
	var f ledger.Frontier
	for _, row := range rows {
		f = append(f, *row)
	}
	f.Sort()
	return f, nil
}

// Entries implements [records.Side].
func (s *EntryFileSide) Entries(ctx context.Context, o ledger.Origin, from, to uint64) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		l := s.logs[o]
		if l == nil {
			return
		}
		for seq := from; seq < min(to, uint64(len(l.offsets))); seq++ {
			raw := make([]byte, l.lengths[seq])
			_, err := s.file.ReadAt(raw, l.offsets[seq])
			if err == nil {
				err = ctx.Err()
			}
			var e *ledger.Entry
			if err == nil {
				e, err = ledger.DecodeEntry(raw)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}
