package intake

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// ReadForm opens a file, detects its format and calls do. Format errors include the file name.
func ReadForm(path string, do func(in *bufio.Reader, format InputFormat) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	in := bufio.NewReaderSize(f, 256<<10)
	format, err := DetectFormat(in)
	if err != nil {
		return records.OfSource(path, err)
	}
	return do(in, format)
}

// FileReader is a [records.Reader] for an entry file. It must be closed.
type FileReader struct {
	*records.Reader
	close func() error
}

// Close removes the reader's temporary files.
func (r *FileReader) Close() error { return r.close() }

// OpenEntries opens an entry file for reading. It imports the file, with full validation, into a
// temporary directory that exists until the reader is closed. own is the reader's own origin, or
// nil. For a malformed file the error is an [*records.InputError] or wraps [ledger.ErrEntryFile];
// other errors come from [Importer.ImportEntries].
func OpenEntries(ctx context.Context, path string, o store.DirOptions, own *ledger.Origin, progress func(ImportProgress)) (*FileReader, error) {
	var r *FileReader
	err := ReadForm(path, func(in *bufio.Reader, format InputFormat) error {
		if format != EntryFormat {
			return records.OfSource(path, &records.InputError{Reason: records.NotEntries, Detail: "it is not an entry file",
				Hint: "create an entry file by exporting a ledger", ToDo: problem.Do(problem.ExportEntries)})
		}
		g, err := records.ReadGenesis(path)
		if err != nil {
			return err
		}
		s, closing, err := openTemporary(ctx, g, o)
		if err != nil {
			return err
		}
		if _, err := NewImporter(s).ImportEntries(ctx, in, progress); err != nil {
			return errors.Join(fmt.Errorf("%s: %w", path, err), closing())
		}
		r = &FileReader{records.NewReader(s, own), closing}
		return nil
	})
	return r, err
}

// openTemporary creates a ledger in a temporary directory, which is removed on close.
func openTemporary(ctx context.Context, g *ledger.Genesis, o store.DirOptions) (*store.Store, func() error, error) {
	dir, err := os.MkdirTemp("", "pyvnode-*") // mode 0700
	if err != nil {
		return nil, nil, err
	}
	var d *store.Dir
	if err = store.CreateDir(ctx, dir, g); err == nil {
		d, _, err = store.OpenDir(ctx, dir, o)
	}
	if err != nil {
		return nil, nil, errors.Join(err, os.RemoveAll(dir))
	}
	return d.Store, func() error { return errors.Join(d.Close(), os.RemoveAll(dir)) }, nil
}
