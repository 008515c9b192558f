// Package qr encodes QR codes as a matrix of modules, a PNG image or inline SVG.
//
// This package is internal to pyvnode, and can change with every release.
package qr

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"rsc.io/qr/coding"
)

// Quiet is the width of the quiet zone around a code, in modules (ISO/IEC 18004).
const Quiet = 4

// Modules returns the QR code of text by row; true is dark. The caller adds the quiet zone. It
// fails if text is too long; the error omits text, which may be secret.
func Modules(text string) ([][]bool, error) {
	code, err := encode(text)
	if err != nil {
		return nil, err
	}
	rows := make([][]bool, code.Size)
	for y := range rows {
		rows[y] = make([]bool, code.Size)
		for x := range rows[y] {
			rows[y][x] = code.Black(x, y)
		}
	}
	return rows, nil
}

// plans holds the module layout of each QR version. rsc.io/qr would compute it again for every
// card of a roll, which takes longer than encoding the text.
var plans = func() (all [coding.MaxVersion + 1]func() (*coding.Plan, error)) {
	for v := range all {
		all[v] = sync.OnceValues(func() (*coding.Plan, error) { return coding.NewPlan(coding.Version(v), coding.M, 0) })
	}
	return all
}()

// encode returns the smallest code for text at error correction level M.
func encode(text string) (*coding.Code, error) {
	modes := []coding.Encoding{coding.Num(text), coding.Alpha(text), coding.String(text)} // the last takes any text
	data := modes[slices.IndexFunc(modes, func(m coding.Encoding) bool { return m.Check() == nil })]
	for v := coding.Version(coding.MinVersion); v <= coding.MaxVersion; v++ {
		if data.Bits(v) > 8*v.DataBytes(coding.M) {
			continue
		}
		plan, err := plans[v]()
		if err != nil {
			return nil, err
		}
		if code, err := plan.Encode(data); err == nil { // its error could quote a secret
			return code, nil
		}
	}
	return nil, errors.New("the text is too long for a QR code")
}

// SVG returns the QR code of text as an inline SVG element of class "qr", dark on light regardless
// of the page's colours. The text itself does not appear in the markup.
func SVG(text string) (string, error) {
	modules, err := Modules(text)
	if err != nil {
		return "", err
	}
	side := len(modules) + 2*Quiet
	var path strings.Builder
	for y, row := range modules {
		for x, dark := range row {
			if dark {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x+Quiet, y+Quiet)
			}
		}
	}
	return fmt.Sprintf(`<svg class="qr" role="img" aria-label="QR" viewBox="0 0 %d %d" shape-rendering="crispEdges"><rect width="%[1]d" height="%[1]d" fill="#fff"/>`+
		`<path fill="#000" d="%[3]s"/></svg>`, side, side, path.String()), nil
}
