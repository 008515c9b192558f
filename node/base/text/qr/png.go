package qr

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"sync"

	"github.com/klauspost/compress/zlib"
	"rsc.io/qr/coding"
)

// scale is the width of a module in pixels. It is large enough that printers that smooth images
// blur only the edges. At one bit per pixel, a module is half a byte.
const scale = 4

var compressors = sync.Pool{New: func() any {
	w, _ := zlib.NewWriterLevel(nil, zlib.BestSpeed) // the level is valid
	return w
}}

// PNG returns the QR code of text as a black and white image, including its quiet zone.
//
// The encoders of image/png and rsc.io/qr work pixel by pixel, which is too slow for the cards of a
// large roll.
func PNG(text string) ([]byte, error) {
	code, err := encode(text)
	if err != nil {
		return nil, err
	}
	var pixels bytes.Buffer
	w := compressors.Get().(*zlib.Writer)
	defer compressors.Put(w)
	w.Reset(&pixels)
	_, err = w.Write(scanlines(code))
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}

	side := uint32(scale * (code.Size + 2*Quiet))
	header := binary.BigEndian.AppendUint32(nil, side)
	header = binary.BigEndian.AppendUint32(header, side)
	header = append(header, 1, 0, 0, 0, 0) // 1-bit greyscale, standard compression and filters, no interlacing

	file := appendChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", header)
	file = appendChunk(file, "IDAT", pixels.Bytes())
	return appendChunk(file, "IEND", nil), nil
}

// scanlines returns the uncompressed image. Each line is filter type 0 followed by the pixels, in
// which 1 is white.
func scanlines(code *coding.Code) []byte {
	pairs := [4]byte{0xff, 0xf0, 0x0f, 0x00} // the pixels of two modules
	side := code.Size + 2*Quiet
	blank := append([]byte{0}, bytes.Repeat([]byte{0xff}, (side+1)/2)...)
	margin := bytes.Repeat(blank, scale*Quiet)

	lines := append(make([]byte, 0, scale*side*len(blank)), margin...)
	line := bytes.Clone(blank)
	for y := range code.Size {
		modules := code.Bitmap[y*code.Stride:]
		for x := 0; x < code.Size; x += 2 {
			line[1+(Quiet+x)/2] = pairs[modules[x/8]>>(6-x%8)&3]
		}
		for range scale {
			lines = append(lines, line...)
		}
	}
	return append(lines, margin...)
}

func appendChunk(file []byte, name string, data []byte) []byte {
	file = binary.BigEndian.AppendUint32(file, uint32(len(data)))
	start := len(file)
	file = append(append(file, name...), data...)
	return binary.BigEndian.AppendUint32(file, crc32.ChecksumIEEE(file[start:]))
}
