package backup

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
)

// compressedSuffix ends the name of a file that is compressed with Zstandard. Entry files are, unless
// release 0.1.0 or an earlier one wrote them.
const compressedSuffix = ".zst"

// Zstandard windows in bytes. Entries resemble only their neighbours, so a larger window would gain
// nothing, and each compressor buffers several times its size.
const (
	window    = 256 << 10
	maxWindow = 1 << 20 // readers refuse files that need more
)

// compressors is the number of goroutines that compress while the ledger is read. Reading is about
// as slow as compressing, so more would only take memory.
const compressors = 2

// compressed returns a function that writes the compressed output of write.
func compressed(write func(io.Writer) error) func(io.Writer) error {
	return func(out io.Writer) error {
		z, err := zstd.NewWriter(out, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(window),
			zstd.WithConcurrentBlocks(true), zstd.WithEncoderConcurrency(compressors))
		if err != nil {
			return err
		}
		return errors.Join(write(z), z.Close())
	}
}

// read calls use with the uncompressed content of a file of the backup in dir.
func (f *File) read(dir string, use func(io.Reader) error) error {
	path := filepath.Join(dir, f.Name)
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	var in io.Reader = file
	if strings.HasSuffix(f.Name, compressedSuffix) {
		// Without concurrency the decoder holds no goroutine, so it needs no Close, which would race
		// with an import that is still reading ahead.
		if in, err = zstd.NewReader(file, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow)); err != nil {
			return err
		}
	}
	if err := use(in); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// genesis returns the genesis document of an entry file of the backup in dir.
func (f *File) genesis(dir string) (g *ledger.Genesis, err error) {
	err = f.read(dir, func(in io.Reader) error {
		entries, err := ledger.NewEntryFileReader(in)
		if err == nil {
			g = entries.Genesis()
		}
		return err
	})
	return g, err
}
