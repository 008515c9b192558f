package record

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/uuid"
)

func FuzzUnpack(f *testing.F) {
	f.Fuzz(func(t *testing.T, text []byte) {
		vs, err := Unpack(text)
		if err != nil {
			if r := ReasonOf(err); r != MalformedPacking && r != TooDeep {
				t.Fatal(err)
			}
			return
		}
		packed, err := AppendPack(nil, vs...)
		if err != nil {
			t.Fatal(err)
		}
		if utf8.Valid(text) && !bytes.Contains(text, []byte("l8 ")) && !bytes.Equal(packed, text) {
			t.Fatalf("%q packs to %q", text, packed)
		}
		again, err := Unpack(packed)
		if err != nil || !Equal(List(again), List(vs)) {
			t.Fatalf("%q reads as %v, %v", packed, again, err)
		}
	})
}

func FuzzCheck(f *testing.F) {
	for _, normal := range normalVectors(f)[:6] {
		f.Add(normal, DefaultStrength)
	}
	var c Checker
	f.Fuzz(func(t *testing.T, packed []byte, minStrength int) {
		agree(t, &c, packed, minStrength)
		normal, facts, err := Check(packed, minStrength)
		if err != nil {
			return
		}
		if again, err := c.Check(normal, minStrength); err != nil || again != facts {
			t.Fatalf("%q: %+v, %v; normalised %+v", packed, facts, err, again)
		}
	})
}

func FuzzParseJSON(f *testing.F) {
	f.Fuzz(func(t *testing.T, data []byte) {
		if v, err := ParseJSONValue(data); err == nil {
			text, err := AppendJSON(nil, v)
			if err != nil {
				t.Fatal(err)
			}
			if again, err := ParseJSONValue(text); err != nil || (!Equal(again, v) && len(text) <= MaxJSON) {
				t.Fatalf("%s reads as %v, %v", text, again, err)
			}
		}
		r, err := ParseJSON(data)
		if err != nil {
			return
		}
		text, err := r.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := ParseJSON(text); err != nil || !Equal(again.Dict(), r.Dict()) {
			t.Fatalf("%s reads as %v, %v", text, again, err)
		}
	})
}

// FuzzMakeWithoutWork compares the two ways of making a record. They compute the hashes independently.
func FuzzMakeWithoutWork(f *testing.F) {
	for _, payload := range []string{
		`{}`, `{"v":"plain"}`, `{"Default":1,"é":"café"}`, `{"a":"Ayşe\n'\"","b":[1,{"tuple":[2.5]},{"bytes":"AA=="}]}`,
		`{"dict":[[1,"x"],[2.5,{}]]}`, strings.Repeat(`{"a":`, MaxDepth) + "1" + strings.Repeat("}", MaxDepth),
	} {
		f.Add(payload, 0.1234567)
	}
	header := uuid.MustParse("88d3d000-e69e-11f1-9577-c786ca7c0a40")

	var c Checker
	f.Fuzz(func(t *testing.T, text string, float float64) {
		value, _ := ParseJSONValue([]byte(text))
		payload, ok := value.(*Dict)
		if !ok {
			return
		}
		payload.Set(Text("float"), Float(float))

		normal, facts, decoded, err := c.MakeWithoutWork(payload, header)
		want, wantErr := makeInSteps(payload, header)
		if ReasonOf(err) != ReasonOf(wantErr) || !bytes.Equal(normal, want) {
			t.Fatalf("got %q, %v; want %q, %v", normal, err, want, wantErr)
		}
		if err != nil {
			return
		}

		_, wantFacts, wantPayload, err := new(Checker).Read(want, 0)
		if err != nil || facts != wantFacts || !Equal(decoded, wantPayload) {
			t.Fatalf("got %+v, %v; want %+v, %v, %v", facts, decoded, wantFacts, wantPayload, err)
		}
	})
}

func makeInSteps(payload *Dict, header uuid.UUID) ([]byte, error) {
	r, err := Make(payload, header)
	if err != nil {
		return nil, err
	}
	r.Set(KeyPowRand, Bytes(strings.Repeat("0", NonceSize)))
	proof, err := r.ComputeProof()
	if err != nil {
		return nil, err
	}
	r.Set(KeyProof, Text(proof))
	return r.Normal()
}
