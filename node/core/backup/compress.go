package backup

import (
	"errors"
	"io"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// compressedSuffix ends the name of a file that is compressed with Zstandard, and not encrypted. Manifests
// are, and so are the entry files of releases 0.2.0 to 0.9.0.
const compressedSuffix = ".zst"

// pieceSuffix ends the name of a piece of entries.
const pieceSuffix = compressedSuffix + ".age"

// Zstandard windows in bytes. Entries resemble only their neighbours, so a larger window would gain
// nothing.
const (
	window    = 256 << 10
	maxWindow = 1 << 20 // readers refuse files that need more
)

func isCompressed(name string) bool {
	return strings.HasSuffix(name, compressedSuffix) || strings.HasSuffix(name, pieceSuffix)
}

func newCompressor() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(window),
		zstd.WithEncoderConcurrency(1))
}

// compressed returns a function that writes the compressed output of write. Only one may run at a time.
func (w *writer) compressed(write func(io.Writer) error) func(io.Writer) error {
	return func(out io.Writer) error {
		w.compressor.Reset(out)
		return errors.Join(write(w.compressor), w.compressor.Close())
	}
}

// decompress returns a reader that needs no Close, because without concurrency it holds no goroutine.
// Closing it would race with an import that is still reading ahead.
func decompress(in io.Reader) (io.Reader, error) {
	return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
}
