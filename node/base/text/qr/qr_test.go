package qr

import (
	"bytes"
	"image"
	"image/png"
	"reflect"
	"strings"
	"testing"

	"rsc.io/qr"
)

func TestPNGMatchesLibrary(t *testing.T) {
	t.Parallel()
	for _, unit := range []string{"7", "A:", "é", "https://vote.example.org/#"} {
		for _, n := range []int{0, 1, 7, 40, 7} { // the second 7 reuses a plan
			text := strings.Repeat(unit, n)
			want, err := qr.Encode(text, qr.M)
			if err != nil {
				t.Fatal(err)
			}
			file, err := PNG(text)
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(decode(t, file), draw(want)) {
				t.Errorf("%d times %q: the image differs", n, unit)
			}
		}
	}
}

func decode(t *testing.T, file []byte) image.Image {
	t.Helper()
	decoded, err := png.Decode(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	return decoded
}

// draw returns the pixels of a code and its quiet zone.
func draw(code *qr.Code) image.Image {
	side := scale * (code.Size + 2*Quiet)
	pixels := image.NewGray(image.Rect(0, 0, side, side))
	for i := range pixels.Pix {
		if !code.Black(i%side/scale-Quiet, i/side/scale-Quiet) {
			pixels.Pix[i] = 0xff
		}
	}
	return pixels
}

func TestTooLongTextIsNotQuoted(t *testing.T) {
	t.Parallel()
	if _, err := PNG(strings.Repeat("secret", 1000)); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("got the error %v", err)
	}
}
