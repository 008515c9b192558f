package jsonscan

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
)

const sample = `{"a": [1, -0.5e+3, true, false, null, "x\n\u00e9é"], "b": {"c": {}, "d": []}, "e": 0}`

// agree compares the scanner with encoding/json, and reports whether text is JSON.
func agree(t *testing.T, text []byte) bool {
	s := New(text)
	err := s.Only()
	if (err == nil) != json.Valid(text) || s.Offset() > len(text) {
		t.Fatalf("%q: at %d, %v; encoding/json says valid: %v", text, s.Offset(), err, json.Valid(text))
	}
	if err != nil {
		return false
	}

	var compact bytes.Buffer
	if err := json.Compact(&compact, text); err != nil || s.Spaced() == bytes.Equal(compact.Bytes(), text) {
		t.Fatalf("%q is spaced: %v, but its compact form is %q: %v", text, s.Spaced(), &compact, err)
	}
	return true
}

func TestScannerAgreesWithEncodingJSON(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	const marks = "{}[]\",:\\ \n0123456789.eE+-truefalsn\x00\x01é"
	valid := 0
	for range 50_000 {
		text := []byte(sample)
		for range r.IntN(4) {
			if len(text) == 0 {
				break
			}
			i := r.IntN(len(text))
			switch r.IntN(3) {
			case 0:
				text[i] = marks[r.IntN(len(marks))]
			case 1:
				text = append(text[:i], text[i+1:]...)
			default:
				text = text[:i+1]
			}
		}
		if agree(t, text) {
			valid++
		}
	}
	if valid < 1000 {
		t.Errorf("only %d texts were JSON", valid)
	}
}

func FuzzScanner(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte(`[["\ud800",{}]]`))
	f.Fuzz(func(t *testing.T, text []byte) { agree(t, text) })
}

func TestNestingIsBounded(t *testing.T) {
	t.Parallel()
	s := New(bytes.Repeat([]byte("["), 1<<20))
	if err := s.Only(); err == nil || !strings.Contains(err.Error(), "too deep") || s.Deepest() != maxDepth {
		t.Errorf("at depth %d: %v", s.Deepest(), err)
	}
}
