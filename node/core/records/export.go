package records

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// ExportEntries writes an entry file with everything that the frontier covers: the evidence, then
// the entries in canonical order. It returns the number of entries and calls progress after each.
// It covers one network; see [Reader.ExportChain].
func (r *Reader) ExportEntries(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error) {
	f, err := ledger.NewEntryFileWriter(w, r.s.Genesis())
	if err != nil {
		return 0, err
	}
	return r.writeEntries(ctx, f, 0, progress)
}

// ExportChain is like [Reader.ExportEntries], but includes the available earlier networks and the
// handovers between them. If the parties have never changed, both write the same file.
func (r *Reader) ExportChain(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error) {
	if missing := r.Missing(ctx); r.past == nil || (r.past.before == nil && !missing.Certified) {
		return r.ExportEntries(ctx, w, progress)
	}
	known, err := r.past.source.Chain()
	if err != nil {
		return 0, err
	}
	chain := handover.NewChain(r.Genesis())
	if i := known.Index(r.Genesis().Network()); i > 0 {
		chain = &handover.Chain{First: known.First, Links: known.Links[:i]}
	}

	var done uint64
	all := r.Ledgers(ctx)
	for _, l := range slices.Backward(all) {
		var f *ledger.EntryFileWriter
		if l == r {
			f, err = ledger.NewChainFileWriter(w, l.Genesis(), chain.Bytes(), len(all)-1)
		} else {
			f, err = ledger.NewEntryFileWriter(w, l.Genesis())
		}
		if err == nil {
			done, err = l.writeEntries(ctx, f, done, progress)
		}
		if err != nil {
			break
		}
	}
	return done, err
}

// writeEntries writes r's network to f and closes it. It returns done plus the number of entries.
func (r *Reader) writeEntries(ctx context.Context, f *ledger.EntryFileWriter, done uint64, progress func(uint64)) (uint64, error) {
	for _, ev := range r.s.Evidence() {
		if err := f.WriteEvidence(ev.Bytes()); err != nil {
			return 0, fmt.Errorf("export: %w", err)
		}
	}
	for e, err := range r.s.Chain(ctx) {
		if err == nil {
			err = f.Write(e)
		}
		if err != nil {
			return done, fmt.Errorf("export: %w", err)
		}
		done++
		if progress != nil {
			progress(done)
		}
	}
	return done, f.Close()
}

// ExportLines is like [Reader.ExportChain] but writes one [ledger.JSONLine] per entry. If kind is
// not empty, other kinds are skipped. It returns the number of lines and calls progress after each
// entry, including skipped ones.
func (r *Reader) ExportLines(ctx context.Context, w io.Writer, kind string, progress func(done uint64)) (uint64, error) {
	out := bufio.NewWriterSize(w, 256<<10)
	var line []byte
	var done, written uint64
	for e, err := range canonical(ctx, r.Ledgers(ctx)) {
		if err != nil {
			return written, fmt.Errorf("export: %w", err)
		}
		if kind == "" || e.Header.Kind == kind {
			l, err := ledger.NewJSONLine(e)
			if err == nil {
				l.Disputed = r.holder(ctx, e).s.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
				line, err = ledger.AppendJSONLine(line[:0], l)
			}
			if err == nil {
				_, err = out.Write(line)
			}
			if err != nil {
				return written, fmt.Errorf("export: %w", err)
			}
			written++
		}
		done++
		if progress != nil {
			progress(done)
		}
	}
	return written, out.Flush()
}

// Exported reports whether a file is empty or an export of this ledger in either format, so that a
// newer export can safely overwrite it. An export of another ledger might be its only copy.
func (r *Reader) Exported(ctx context.Context, file io.Reader) bool {
	in := bufio.NewReaderSize(file, ledger.MaxJSONLine)
	start, err := in.Peek(1)
	if len(start) == 0 {
		return err == io.EOF
	}
	if start[0] != '{' {
		f, err := ledger.NewEntryFileReader(in)
		if err != nil {
			return false
		}
		if len(f.Handovers()) > 0 && !r.hasWholeChain(ctx) {
			return false // The file may have networks that r lacks.
		}
		network := f.Genesis().Network()
		return r.InNetwork(ctx, network).Genesis().Network() == network
	}
	line, err := in.ReadSlice('\n')
	if err != nil {
		return false
	}
	l, err := ledger.ParseJSONLine(line)
	if err != nil || l.Origin == nil || l.Seq == nil || l.Hash == nil {
		return false
	}
	return slices.ContainsFunc(r.Ledgers(ctx), func(in *Reader) bool {
		_, err := in.s.Exact(ctx, store.Ref{Origin: *l.Origin, Seq: *l.Seq}, *l.Hash)
		return err == nil
	})
}

// hasWholeChain reports whether r has earlier networks, and has the ledgers of all of them.
func (r *Reader) hasWholeChain(ctx context.Context) bool {
	return r.past != nil && r.Missing(ctx) == nil
}

// SameAccusation reports whether a file holds evidence against the same origin as ev.
func SameAccusation(ev *proof.Evidence, file io.Reader) bool {
	raw, err := io.ReadAll(io.LimitReader(file, ledger.MaxItem+1))
	if err != nil {
		return false
	}
	old, err := proof.ParseEvidence(raw)
	return err == nil && old.Network() == ev.Network() && old.Origin() == ev.Origin()
}
