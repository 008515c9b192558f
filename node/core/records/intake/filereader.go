package intake

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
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
		dir, err := os.MkdirTemp("", "pyvnode-*") // mode 0700
		if err != nil {
			return err
		}
		file := &fileLedgers{dir: dir, open: map[ledger.Hash]*store.Dir{}}
		if err := file.load(ctx, in, o, progress); err != nil {
			return errors.Join(fmt.Errorf("%s: %w", path, err), file.close())
		}

		r = &FileReader{records.NewReader(file.open[file.chain.Last().Network()].Store, own), file.close}
		r.Reader.Link(file)
		return nil
	})
	return r, err
}

// fileLedgers holds the networks of an entry file in a temporary directory. It implements
// [records.Source].
type fileLedgers struct {
	dir   string
	chain *handover.Chain
	open  map[ledger.Hash]*store.Dir
}

func (l *fileLedgers) load(ctx context.Context, in io.Reader, o store.DirOptions, progress func(ImportProgress)) error {
	f, err := ledger.NewEntryFileReader(in)
	if err != nil {
		return err
	}
	if l.chain, err = handover.ChainOf(f); err != nil {
		return err
	}
	if err := store.CreateDir(ctx, l.dir, f.Genesis()); err != nil {
		return err
	}
	d, _, err := store.OpenDir(ctx, l.dir, o)
	if err != nil {
		return err
	}
	l.open[f.Genesis().Network()] = d
	if _, err := NewImporter(d.Store).importEntries(ctx, f, (*store.Pipeline).Add, progress); err != nil {
		return err
	}

	o.ReadOnly = true
	o.CacheBytes = records.EarlierCache
	for {
		want := f.Genesis().Predecessor
		if f, err = f.Predecessor(); f == nil {
			return err
		}
		dir := store.EarlierData(l.dir, want.Network)
		if _, err := StageFinal(ctx, dir, f, want, o.MinFree, progress); err != nil {
			return err
		}
		if d, _, err = store.OpenDir(ctx, dir, o); err != nil {
			return err
		}
		l.open[want.Network] = d
	}
}

func (l *fileLedgers) Chain() (*handover.Chain, error) { return l.chain, nil }

func (l *fileLedgers) Open(_ context.Context, want *ledger.Predecessor) (*store.Store, string, error) {
	d := l.open[want.Network]
	if d == nil {
		return nil, "", errors.New("the file does not include it")
	}
	return d.Store, store.EarlierData(l.dir, want.Network), nil
}

func (l *fileLedgers) close() (err error) {
	for _, d := range l.open {
		err = errors.Join(err, d.Close())
	}
	return errors.Join(err, os.RemoveAll(l.dir))
}
