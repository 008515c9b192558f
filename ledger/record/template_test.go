package record

import (
	"bytes"
	"crypto/rand"
	"strings"
	"testing"
	"time"
)

// FuzzTemplate compares the template with a record that is built field by field.
func FuzzTemplate(f *testing.F) {
	for _, text := range []string{"", "x", "Zoë", "زكاة", beforeHash, payloadTuple, strings.Repeat("long", 3000)} {
		f.Add(text, uint32(len(text)*100_000))
	}
	f.Fuzz(func(t *testing.T, text string, seconds uint32) {
		header, err := NewHeader(time.Unix(int64(seconds), 0), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		payload := new(Dict).Set(Text("v"), Text(text))
		var c Checker
		normal, facts, _, err := c.MakeWithoutWork(payload, header)
		if err != nil {
			return
		}

		built, err := Make(payload, header)
		if err != nil {
			t.Fatal(err)
		}
		built.Set(KeyPowRand, Bytes(strings.Repeat("0", NonceSize)))
		proof, err := built.ComputeProof()
		if err != nil {
			t.Fatal(err)
		}
		built.Set(KeyProof, Text(proof))
		if want, err := built.Normal(); err != nil || !bytes.Equal(normal, want) {
			t.Fatalf("the template gives\n%s, want\n%s, %v", normal, want, err)
		}

		again, sameFacts, err := c.Expand(nil, c.Shrink(normal, header), header)
		if err != nil || !bytes.Equal(again, normal) || sameFacts != facts {
			t.Fatalf("shrinking and expanding gives\n%s, want\n%s, %v", again, normal, err)
		}

		built.Set(KeyPowRand, Bytes(strings.Repeat("1", NonceSize)))
		if other, err := built.Normal(); err != nil || c.Shrink(other, header) != nil {
			t.Fatalf("a record with another nonce was shrunk: %v", err)
		}
	})
}
