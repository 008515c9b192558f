package store

import (
	"bytes"
	"context"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// citeIndex records which chunks of each log cite which origins, so that new evidence requires
// rereading only a few entries. It is built on first use by scanning all entries, and extended
// incrementally after that.
//
// It uses at most 24 bytes per 16 entries plus 384 bytes per [citeChunk] of a log: 19 MB for
// 10,000,000 entries. A network of eight busy writers needs about 2 MB.
type citeIndex struct {
	ids  map[ledger.Origin]uint32
	logs []logCitations // by log number
}

// logCitations is the index of one log's citations.
type logCitations struct {
	size   uint64 // entries indexed so far
	chunks []chunkCitations
}

// citeChunk is the number of entries per chunk.
const citeChunk = 1024

// chunkCitations summarizes the citations in one chunk. If the chunk cites too many origins, the
// field many is true and there is no summary, so the chunk is always read.
type chunkCitations struct {
	cites []citedRange
	many  bool
}

// citedRange is the inclusive range of an origin's entries that a chunk cites.
type citedRange struct {
	id       uint32
	from, to uint64
}

// span is a half-open range of sequence numbers.
type span struct{ from, to uint64 }

// spans holds one span per log.
type spans map[ledger.Origin]span

func (s spans) have(c ledger.Citation) bool {
	in, ok := s[c.Origin]
	return ok && c.Seq >= in.from && c.Seq < in.to
}

// extend indexes the entries added since the last call.
func (x *citeIndex) extend(ctx context.Context, s *Store, heads []*raw.Head) error {
	if x.ids == nil {
		x.ids = map[ledger.Origin]uint32{}
	}
	for _, h := range heads {
		if int(h.Number) >= len(x.logs) {
			x.logs = append(x.logs, logCitations{})
		}
		log := &x.logs[h.Number]
		for e, err := range scanSeen(ctx, s, h, span{log.size, h.Log.Size()}) {
			if err != nil {
				return err
			}
			x.add(log, e)
		}
	}
	return nil
}

func (x *citeIndex) add(log *logCitations, e seenEntry) {
	n := int(e.seq / citeChunk)
	if n == len(log.chunks) {
		log.chunks = append(log.chunks, chunkCitations{})
	}
	chunk := &log.chunks[n]
	log.size = e.seq + 1
	for _, c := range e.seen {
		if !chunk.many {
			x.cite(chunk, c, 16+int(e.seq%citeChunk)/16)
		}
	}
}

func (x *citeIndex) cite(chunk *chunkCitations, c ledger.Citation, limit int) {
	id, ok := x.ids[c.Origin]
	if !ok {
		id = uint32(len(x.ids))
		x.ids[c.Origin] = id
	}
	for i := range chunk.cites {
		if entry := &chunk.cites[i]; entry.id == id {
			entry.from, entry.to = min(entry.from, c.Seq), max(entry.to, c.Seq)
			return
		}
	}
	if len(chunk.cites) == limit {
		*chunk = chunkCitations{many: true}
		return
	}
	chunk.cites = append(chunk.cites, citedRange{id, c.Seq, c.Seq})
}

// scan yields the indexed entries in a span of a log, skipping chunks that cannot cite any entry in
// wanted.
func (x *citeIndex) scan(ctx context.Context, s *Store, h *raw.Head, in span, wanted spans) iter.Seq2[seenEntry, error] {
	return func(yield func(seenEntry, error) bool) {
		byID := map[uint32]span{}
		for o, w := range wanted {
			if id, ok := x.ids[o]; ok {
				byID[id] = w
			}
		}
		log := &x.logs[h.Number]
		for n := range log.chunks {
			start := uint64(n) * citeChunk
			part := span{max(in.from, start), min(in.to, start+citeChunk, log.size)}
			if part.from >= part.to || !log.chunks[n].mayCite(byID) {
				continue
			}
			for e, err := range scanSeen(ctx, s, h, part) {
				if !yield(e, err) {
					return
				}
			}
		}
	}
}

func (c *chunkCitations) mayCite(wanted map[uint32]span) bool {
	if c.many {
		return true
	}
	for _, cite := range c.cites {
		if w, ok := wanted[cite.id]; ok && cite.from < w.to && cite.to >= w.from {
			return true
		}
	}
	return false
}

// seenEntry is an entry with only its citations decoded. It is valid until the next iteration.
type seenEntry struct {
	seq  uint64
	seen []ledger.Citation
	raw  []byte
}

func (e *seenEntry) hash() (ledger.Hash, error) {
	entry, err := ledger.DecodeEntry(bytes.Clone(e.raw))
	if err != nil {
		return ledger.Hash{}, err
	}
	return entry.Hash, nil
}

// scanSeen yields the entries in a span of a log.
func scanSeen(ctx context.Context, s *Store, h *raw.Head, in span) iter.Seq2[seenEntry, error] {
	return func(yield func(seenEntry, error) bool) {
		e := seenEntry{seq: in.from}
		for pair, err := range s.scanLog(ctx, h, in.from, in.to) {
			if err != nil {
				yield(seenEntry{}, err)
				return
			}
			st, err := raw.ParseValue(pair.Value)
			if err == nil {
				e.raw = st.Entry
				e.seen, err = ledger.AppendSeen(e.seen[:0], st.Entry)
			}
			if err != nil {
				yield(seenEntry{}, damage(string(pair.Key), "%v", err))
				return
			}
			if !yield(e, nil) {
				return
			}
			e.seq++
		}
	}
}
