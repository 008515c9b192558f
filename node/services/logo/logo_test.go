package logo_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"pyvnode/node/base/problem"
	"pyvnode/node/services/logo"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// noise returns a PNG that cannot be compressed.
func noise(t *testing.T, width, height int) []byte {
	t.Helper()
	img := image.NewNRGBA(image.Rect(0, 0, width, height))
	_, _ = rand.Read(img.Pix)
	var out bytes.Buffer
	must(t, png.Encode(&out, img))
	return out.Bytes()
}

func TestSave(t *testing.T) {
	t.Parallel()
	var photo, drawing bytes.Buffer
	must(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 1024, 64)), nil))
	must(t, gif.Encode(&drawing, image.NewGray(image.Rect(0, 0, 1, 9000)), nil))
	const trailer = "<script>"
	for name, c := range map[string]struct {
		raw           []byte
		width, height int
	}{
		"small PNG": {noise(t, 128, 64), 128, 64},
		"wide JPEG": {photo.Bytes(), 512, 32},
		"thin GIF":  {drawing.Bytes(), 1, 512},
	} {
		dir := t.TempDir()
		must(t, logo.Save(dir, bytes.NewReader(append(c.raw, trailer...))))
		stored, err := logo.Read(dir)
		must(t, err)
		size, err := png.DecodeConfig(bytes.NewReader(stored))
		if err != nil || size.Width != c.width || size.Height != c.height || bytes.Contains(stored, []byte(trailer)) {
			t.Errorf("%s is stored as %d by %d pixels, %v", name, size.Width, size.Height, err)
		}
		if small, err := logo.Thumbnail(dir); err != nil || len(small) == 0 || len(small) > 33<<10 {
			t.Errorf("%s has a thumbnail of %d bytes, %v", name, len(small), err)
		}
		must(t, logo.Remove(dir))
		if stored, err := logo.Read(dir); stored != nil || err != nil {
			t.Errorf("%s is not removed: %v", name, err)
		}
	}
}

func TestRefusedImageKeepsTheLogo(t *testing.T) {
	t.Parallel()
	dir, good := t.TempDir(), noise(t, 40, 40)
	must(t, logo.Save(dir, bytes.NewReader(good)))
	before, err := logo.Read(dir)
	must(t, err)
	const (
		progressive = "\xff\xd8\xff\xc2\x00\x0b\x08\x00\x08\x00\x08\x01\x01\x11\x00" // JPEG header, 8 by 8 pixels
		scan        = "\xff\xda\x00\x08\x01\x01\x00\x01\x3f\x00"
	)
	for _, c := range []struct{ raw, want string }{
		{"", "not a PNG"},
		{`<svg xmlns="http://www.w3.org/2000/svg"/>`, "not a PNG"},
		{string(good[:len(good)/2]), "damaged"},
		{"GIF89a\xff\xff\xff\xff\x00\x00\x00", "65535 by 65535 pixels; the limit is 8 million"},
		{progressive + strings.Repeat(scan, 101), "more than 100 scans"},
		{string(good) + strings.Repeat(" ", logo.MaxBytes), "larger than 8 MB"},
	} {
		err := logo.Save(dir, strings.NewReader(c.raw))
		if !errors.As(err, new(*problem.Problem)) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
	if after, err := logo.Read(dir); err != nil || !bytes.Equal(before, after) {
		t.Errorf("the logo has changed: %v", err)
	}
}
