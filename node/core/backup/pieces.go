package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"pyvnode/ledger"
)

// Entries are stored in pieces. Each piece is an entry file of its own, compressed and then encrypted,
// because damage makes the rest of an encrypted file unreadable.

// defaultPieceSize is the number of bytes of entries after which a piece ends.
const defaultPieceSize = 4 << 20

// pieceWriter splits evidence and entries into pieces. It stores each while the next one is filled.
type pieceWriter struct {
	ctx     context.Context
	w       *writer
	part    string
	genesis *ledger.Genesis

	buffers [2]bytes.Buffer         // one is being filled, and the other stored
	piece   *ledger.EntryFileWriter // nil between two pieces
	begun   int                     // the number of pieces
	entries uint64                  // in the current piece
	size    int                     // of its items, in bytes

	storing chan error // the outcome of storing the previous piece; nil if it is known
	files   []File     // only valid while storing is nil
	failed  error      // of the backup's disk
}

// addEntries writes the evidence and entries that fill adds, as a part of the new generation. If there are
// none, it writes no file. If fill fails for a reason of its own, the error is a [sourceError].
func (w *writer) addEntries(ctx context.Context, part string, g *ledger.Genesis, fill func(*pieceWriter) error) ([]File, error) {
	p := &pieceWriter{ctx: ctx, w: w, part: part, genesis: g}
	err := fill(p)
	if err == nil && p.piece != nil {
		err = p.endPiece()
	}

	switch {
	case p.wait() != nil:
		return nil, p.failed
	case err != nil:
		return nil, errors.Join(sourceError{err}, w.discard(p.files))
	}
	return p.files, nil
}

// discard deletes new files that the generation does not use after all.
func (w *writer) discard(files []File) error {
	for _, f := range files {
		w.added = slices.DeleteFunc(w.added, func(name string) bool { return name == f.Name })
		if err := w.remove(f.Name); err != nil {
			return err
		}
	}
	return nil
}

func (p *pieceWriter) buffer() *bytes.Buffer { return &p.buffers[p.begun%len(p.buffers)] }

// begin starts a piece, unless one is being filled.
func (p *pieceWriter) begin() (err error) {
	if p.piece != nil {
		return nil
	}
	p.begun++
	p.entries = 0
	p.size = 0
	p.buffer().Reset()
	p.piece, err = ledger.NewEntryFileWriter(p.buffer(), p.genesis)
	return err
}

// WriteEvidence is like [ledger.EntryFileWriter.WriteEvidence].
func (p *pieceWriter) WriteEvidence(raw []byte) error {
	if err := p.begin(); err != nil {
		return err
	}
	if err := p.piece.WriteEvidence(raw); err != nil {
		return err
	}
	p.size += len(raw)
	return p.endIfFull()
}

// Write adds an entry.
func (p *pieceWriter) Write(e *ledger.Entry) error {
	if err := p.begin(); err != nil {
		return err
	}
	if err := p.piece.Write(e); err != nil {
		return err
	}
	p.entries++
	p.size += e.Len()
	return p.endIfFull()
}

func (p *pieceWriter) endIfFull() error {
	if p.size < cmp.Or(p.w.pieceSize, defaultPieceSize) {
		return nil
	}
	return p.endPiece()
}

// endPiece starts to store the current piece.
func (p *pieceWriter) endPiece() error {
	if err := cmp.Or(p.piece.Close(), p.wait()); err != nil {
		return err
	}
	p.piece = nil

	content, entries := p.buffer().Bytes(), p.entries
	p.w.pieces++
	name := fmt.Sprintf("%s.%06d%s", p.part, p.w.pieces, pieceSuffix)
	done := make(chan error, 1)
	p.storing = done
	go func() {
		f, err := p.w.add(p.ctx, name, p.w.nodeKey.encrypted(p.w.compressed(writeBytes(content))))
		f.Key = p.w.nodeKey.id
		f.Entries = entries
		p.files = append(p.files, f)
		done <- err
	}()
	return nil
}

// wait returns once the previous piece is stored.
func (p *pieceWriter) wait() error {
	if p.storing != nil {
		p.failed = <-p.storing
		p.storing = nil
	}
	return p.failed
}

// carryEntries returns files of the backup in a form that the new generation can use. It encrypts those
// that an older release wrote. If a file cannot be read, the error is a [sourceError].
func (w *writer) carryEntries(ctx context.Context, files []File) (carried []File, err error) {
	for _, f := range files {
		switch {
		case w.keys.node.open(f):
			carried = append(carried, f)
			continue
		case f.Key != "":
			return nil, sourceError{errNoNodeKey}
		}

		in, err := w.openPieces(f)
		if err != nil {
			return nil, sourceError{err}
		}
		pieces, err := w.addEntries(ctx, f.part(), in.Genesis(), in.copyTo)
		in.close()
		if err != nil {
			return nil, err
		}
		for _, piece := range pieces {
			piece.Time = f.Time
			carried = append(carried, piece)
		}
	}
	return carried, nil
}

// open returns the decrypted and decompressed content of a file. The caller closes the file.
func (c *Catalog) open(f File) (io.Reader, *os.File, error) {
	file, err := os.Open(filepath.Join(c.dir, f.Name))
	if err != nil {
		return nil, nil, err
	}

	var content io.Reader = file
	if f.Key != "" {
		content, err = c.keys.decrypt(io.NewSectionReader(file, 0, cmp.Or(f.Size, math.MaxInt64)), file.Name(), f.Key)
	}
	if err == nil && isCompressed(f.Name) {
		content, err = decompress(content)
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return content, file, nil
}

// read calls use with the decrypted and decompressed content of a file.
func (c *Catalog) read(f File, use func(io.Reader) error) error {
	content, file, err := c.open(f)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()

	if err := use(content); err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	return nil
}

// pieceReader reads pieces as one entry file, with one of them open at a time. It relies on the caller to
// verify their hashes.
type pieceReader struct {
	*ledger.EntryFileReader
	catalog *Catalog
	rest    []File

	mu     sync.Mutex // an import that has stopped may still be reading ahead
	file   *os.File
	closed bool
}

func (c *Catalog) openPieces(files ...File) (*pieceReader, error) {
	r := &pieceReader{catalog: c, rest: files}
	if err := r.openNext(); err != nil {
		r.close()
		return nil, err
	}
	return r, nil
}

func (r *pieceReader) openNext() (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return os.ErrClosed
	}
	_ = r.file.Close() // read-only, and possibly nil

	var content io.Reader
	if content, r.file, err = r.catalog.open(r.rest[0]); err != nil {
		return err
	}
	r.rest = r.rest[1:]

	next, err := ledger.NewEntryFileReader(content)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", r.file.Name(), err)
	case r.EntryFileReader != nil && next.Genesis().Network() != r.Genesis().Network():
		return damaged(r.file.Name(), "it belongs to another network")
	}
	next.SkipChecksum()
	r.EntryFileReader = next
	return nil
}

// Next is like [ledger.EntryFileReader.Next].
func (r *pieceReader) Next() (ledger.ItemKind, []byte, error) {
	for {
		kind, item, err := r.EntryFileReader.Next()
		switch {
		case err == nil, errors.Is(err, io.EOF) && len(r.rest) == 0:
			return kind, item, err
		case !errors.Is(err, io.EOF):
			return 0, nil, fmt.Errorf("%s: %w", r.file.Name(), err)
		}
		if err := r.openNext(); err != nil {
			return 0, nil, err
		}
	}
}

// copyTo copies all remaining evidence and entries.
func (r *pieceReader) copyTo(p *pieceWriter) error {
	if err := p.begin(); err != nil { // an empty ledger needs a piece too
		return err
	}
	for {
		kind, item, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case kind == ledger.EvidenceItem:
			err = p.WriteEvidence(item)
		default:
			var e *ledger.Entry
			if e, err = ledger.DecodeEntry(item); err == nil {
				err = p.Write(e)
			}
		}
		if err != nil {
			return err
		}
	}
}

func (r *pieceReader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	_ = r.file.Close() // read-only, and possibly nil
}

// segmentsOf groups the pieces of a ledger by the generation that wrote them.
func segmentsOf(pieces []File) (segments [][]File) {
	for i, f := range pieces {
		if i == 0 || f.generation() != pieces[i-1].generation() {
			segments = append(segments, nil)
		}
		segments[len(segments)-1] = append(segments[len(segments)-1], f)
	}
	return segments
}

func countEntries(pieces []File) (n uint64) {
	for _, f := range pieces {
		n += f.Entries
	}
	return n
}
