package users

import (
	"bytes"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base32"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/pquerna/otp"
	"github.com/pquerna/otp/hotp"
	"github.com/pquerna/otp/totp"

	"pyvnode/node/base/text/qr"
)

const (
	stepSeconds    = 30 // RFC 6238, §4.1
	codeDigits     = otp.DigitsSix
	codeSkew       = 1  // steps accepted on either side of the current one
	secretSize     = 20 // bytes, as RFC 4226, §4 recommends
	minSecret      = 10 // bytes; limits for a stored secret
	maxSecret      = 64
	maxIssuer      = 32 // characters
	pixelsByModule = 8
)

// secondFactor is a user's stored TOTP state.
type secondFactor struct {
	Secret secret `json:"secret"`
	// Shown is set once the user has received the QR code or used a valid code.
	Shown bool `json:"shown,omitempty"`
	// LastStep is the time step of the last accepted code. Codes up to that step are rejected.
	LastStep int64 `json:"last_step,omitempty"`
}

func (secondFactor) Format(f fmt.State, _ rune) { redact(f) }

// secret is a TOTP secret in unpadded base32.
type secret string

func (secret) Format(f fmt.State, _ rune) { redact(f) }

var (
	secretText = base32.StdEncoding.WithPadding(base32.NoPadding)
	errSecret  = errors.New("its second factor is damaged") // must not include the secret
)

func newSecret() secret {
	raw := make([]byte, secretSize)
	_, _ = rand.Read(raw) // never fails
	return secret(secretText.EncodeToString(raw))
}

func (s *secondFactor) bytes() ([]byte, error) {
	raw, err := secretText.DecodeString(string(s.Secret))
	if err != nil || len(raw) < minSecret || len(raw) > maxSecret || secretText.EncodeToString(raw) != string(s.Secret) || s.LastStep < 0 {
		return nil, errSecret
	}
	return raw, nil
}

// stepOf returns the time step that contains t (RFC 6238, §4.2).
func stepOf(t time.Time) int64 { return t.Unix() / stepSeconds }

// code returns the code of a step.
func (s *secondFactor) code(step int64) (string, error) {
	return hotp.GenerateCodeCustom(string(s.Secret), uint64(step), hotp.ValidateOpts{Digits: codeDigits, Algorithm: otp.AlgorithmSHA1})
}

// match returns the step of a currently valid code, or [ErrBadCode]. It always tries every step, to
// run in constant time.
func (s *secondFactor) match(code string, now time.Time) (int64, error) {
	code = strings.ReplaceAll(code, " ", "") // apps show two groups of three digits
	found := int64(-1)
	for step := stepOf(now) - codeSkew; step <= stepOf(now)+codeSkew; step++ {
		want, err := s.code(max(0, step))
		if err != nil {
			return 0, errSecret
		}
		if subtle.ConstantTimeCompare([]byte(code), []byte(want)) == 1 && step > s.LastStep {
			found = step
		}
	}
	if found < 0 {
		return 0, ErrBadCode
	}
	return found, nil
}

// Enrolment is a user's TOTP secret, to be shown only to that user. It is redacted when printed.
type Enrolment struct {
	user string
	key  *otp.Key
}

func newEnrolment(issuer, user string, s *secondFactor) (*Enrolment, error) {
	raw, err := s.bytes()
	if err != nil {
		return nil, err
	}
	issuer = strings.Join(strings.Fields(strings.ReplaceAll(issuer, ":", " ")), " ") // a colon ends the issuer in an otpauth URI
	if runes := []rune(issuer); len(runes) > maxIssuer {
		issuer = string(runes[:maxIssuer])
	}
	key, err := totp.Generate(totp.GenerateOpts{Issuer: issuer, AccountName: user, Period: stepSeconds, Digits: codeDigits, Algorithm: otp.AlgorithmSHA1, Secret: raw})
	if err != nil {
		return nil, fmt.Errorf("user %q: %w", user, errSecret) // the library's error could quote the URI
	}
	return &Enrolment{user: user, key: key}, nil
}

// Format implements [fmt.Formatter].
func (Enrolment) Format(f fmt.State, _ rune) { redact(f) }

// LogValue implements [slog.LogValuer].
func (Enrolment) LogValue() slog.Value { return slog.StringValue("[redacted]") }

// User returns the user's name.
func (e *Enrolment) User() string { return e.user }

// Secret returns the secret in base32, for manual entry.
func (e *Enrolment) Secret() string { return e.key.Secret() }

// URI returns the otpauth URI that the QR code contains.
func (e *Enrolment) URI() string { return e.key.URL() }

// QR returns the QR code's modules by row; true is dark. The caller adds the four-module quiet
// zone.
func (e *Enrolment) QR() ([][]bool, error) { return qr.Modules(e.URI()) }

// PNG returns the QR code, with its quiet zone, as an image of a few kilobytes at most.
func (e *Enrolment) PNG() ([]byte, error) {
	rows, err := e.QR()
	if err != nil {
		return nil, err
	}
	side := (len(rows) + 2*qr.Quiet) * pixelsByModule
	img := image.NewPaletted(image.Rect(0, 0, side, side), color.Palette{color.White, color.Black})
	for y := range side {
		for x := range side {
			row, column := y/pixelsByModule-qr.Quiet, x/pixelsByModule-qr.Quiet
			if row >= 0 && row < len(rows) && column >= 0 && column < len(rows) && rows[row][column] {
				img.SetColorIndex(x, y, 1)
			}
		}
	}
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, img); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// IsPNG reports whether file looks like an image from [Enrolment.PNG].
func IsPNG(file io.Reader) bool {
	drawn, err := png.DecodeConfig(file)
	if err != nil || drawn.Width != drawn.Height || drawn.Width%pixelsByModule != 0 {
		return false
	}
	colours, ok := drawn.ColorModel.(color.Palette)
	modules := drawn.Width/pixelsByModule - 2*qr.Quiet
	return ok && len(colours) == 2 && modules >= 21 && modules%4 == 1 // a valid QR code size
}
