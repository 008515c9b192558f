// Package logo stores the organisation's logo, for pages and letters.
//
// This package is internal to pyvnode, and can change with every release.
//
// An uploaded image is decoded, scaled down and encoded again as PNG, so that only its pixels are
// published: no metadata, and nothing that a browser could run. SVG is refused for that reason.
package logo

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	_ "image/gif"  // an accepted format
	_ "image/jpeg" // an accepted format
	"image/png"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/image/draw"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

const (
	// File is the name of the logo in a data directory.
	File = "logo.png"
	// MediaType is that of every image that this package returns.
	MediaType = "image/png"

	// MaxBytes and MaxPixels limit an upload. Decoding takes up to 16 bytes a pixel.
	MaxBytes  = 8 << 20
	MaxPixels = 8_000_000
	// maxScans limits a progressive JPEG, which normally has about ten. A scan of 25 bytes can make
	// the decoder visit every pixel.
	maxScans = 100

	// side is the largest width and height of the stored logo, enough for a letterhead.
	side = 512
	// A thumbnail is sharp in a page header, and takes at most 33 KB of a voter's first load.
	thumbnailWidth, thumbnailHeight = 128, 64
)

// Save replaces the logo in a data directory with a PNG, JPEG or GIF image. If the image is
// unusable, the error is a [*problem.Problem] and the old logo stays.
func Save(dir string, r io.Reader) error {
	raw, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return err
	}
	if len(raw) > MaxBytes {
		return refuse("save a smaller copy", "the image is larger than %d MB", MaxBytes>>20)
	}
	if raw, err = shrink(raw, side, side); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, File), raw, 0o600)
}

// Read returns the logo as a PNG of at most 512 by 512 pixels, or nil if there is none.
func Read(dir string) ([]byte, error) {
	raw, err := os.ReadFile(filepath.Join(dir, File))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return raw, err
}

// Thumbnail is like [Read], but returns an image for the header of a page.
func Thumbnail(dir string) ([]byte, error) {
	raw, err := Read(dir)
	if raw == nil || err != nil {
		return nil, err
	}
	return shrink(raw, thumbnailWidth, thumbnailHeight)
}

// Remove removes the logo, if there is one.
func Remove(dir string) error {
	if err := os.Remove(filepath.Join(dir, File)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// shrink decodes an image and returns it as a PNG that fits the given size. It never enlarges.
func shrink(raw []byte, maxWidth, maxHeight int) ([]byte, error) {
	const startOfScan = "\xff\xda\x00" // the JPEG marker, and the high byte of its length
	size, format, err := image.DecodeConfig(bytes.NewReader(raw))
	switch {
	case err != nil || size.Width < 1 || size.Height < 1:
		return nil, refuse("save it in one of these formats", "this is not a PNG, JPEG or GIF image")
	case size.Width > MaxPixels/size.Height:
		return nil, refuse("save a smaller copy; 1,000 pixels across is plenty",
			"the image has %d by %d pixels; the limit is %d million", size.Width, size.Height, MaxPixels/1_000_000)
	case format == "jpeg" && bytes.Count(raw, []byte(startOfScan)) > maxScans:
		return nil, refuse("save it as a PNG", "the JPEG image has more than %d scans", maxScans)
	}
	from, _, err := image.Decode(bytes.NewReader(raw))
	if err != nil {
		return nil, refuse("save it again", "the image is damaged: %v", err)
	}
	width, height := float64(size.Width), float64(size.Height)
	scale := min(1, float64(maxWidth)/width, float64(maxHeight)/height)
	to := image.NewRGBA(image.Rect(0, 0, max(1, int(width*scale+.5)), max(1, int(height*scale+.5))))
	scaler(size).Scale(to, to.Bounds(), from, from.Bounds(), draw.Src, nil)
	var out bytes.Buffer
	err = (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, to)
	return out.Bytes(), err
}

// scaler returns the best scaler that needs little memory. That of a kernel grows with the source's
// width and height, which can be millions of pixels for a thin strip.
func scaler(size image.Config) draw.Scaler {
	const maxKernelSide = 8192
	if max(size.Width, size.Height) > maxKernelSide {
		return draw.ApproxBiLinear
	}
	return draw.CatmullRom
}

func refuse(hint, format string, args ...any) error {
	return &problem.Problem{Class: problem.ClassBad, Reason: "bad-image", Message: fmt.Sprintf(format, args...), Hint: hint}
}
