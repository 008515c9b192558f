package notary

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
)

func keyOf(n byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, ed25519.SeedSize))
}

var (
	owner  = ledger.OriginOf(keyOf(1))
	header = Header{Owner: owner, Salt: ledger.Hash{7}, Name: "scan 1.pdf"}
)

const content = "Invoice 17"

// parties returns n keys in the order of a statement.
func parties(n int) []ledger.Origin {
	all := []ledger.Origin{}
	for i := range n {
		all = append(all, ledger.OriginOf(keyOf(byte(10+i))))
	}
	slices.SortFunc(all, func(a, b ledger.Origin) int { return strings.Compare(a.String(), b.String()) })
	return all
}

func addOf(h Header) *Statement {
	object := append(h.Line(), content...)
	return &Statement{Action: Add, SHA256: sha256.Sum256(object), Size: int64(len(object)), To: parties(0)}
}

func TestSignedBytesAndID(t *testing.T) {
	add := addOf(header)
	doc := add.Sign(keyOf(1))

	signed := fmt.Sprintf("pyvnode/file/1\n"+`{"action":"add","by":"%v","sha256":"%v","size":%d,"to":[]}`, owner, add.SHA256, add.Size)
	if !ed25519.Verify(owner[:], []byte(signed), add.Signature) {
		t.Errorf("the signature does not cover %q", signed)
	}
	if got := Parse(doc, owner); got == nil || got.FileID() != sha256.Sum256([]byte(signed)) {
		t.Errorf("%s parses as %+v", doc, got)
	}
}

func TestParse(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Statement)
		valid  bool
	}{
		"most recipients":     {func(s *Statement) { s.To = parties(MaxRecipients) }, true},
		"received":            {func(s *Statement) { *s = Statement{Action: Received, ID: s.SHA256} }, true},
		"too many recipients": {func(s *Statement) { s.To = parties(MaxRecipients + 1) }, false},
		"repeated recipient":  {func(s *Statement) { s.To = slices.Repeat(parties(1), 2) }, false},
		"unsorted":            {func(s *Statement) { s.To = []ledger.Origin{parties(2)[1], parties(2)[0]} }, false},
		"no list":             {func(s *Statement) { s.To = nil }, false},
		"negative size":       {func(s *Statement) { s.Size = -1 }, false},
		"too large":           {func(s *Statement) { s.Size = MaxSize + MaxHeader + 1 }, false},
		"add with an ID":      {func(s *Statement) { s.ID = s.SHA256 }, false},
		"erased with a size":  {func(s *Statement) { *s = Statement{Action: Erased, ID: s.SHA256, Size: 1} }, false},
		"unknown action":      {func(s *Statement) { s.Action = "keep" }, false},
	} {
		s := addOf(header)
		c.change(s)
		if got := Parse(s.Sign(keyOf(1)), owner); (got != nil) != c.valid {
			t.Errorf("%s: parsed as %+v", name, got)
		}
	}
}

func TestAlteredStatementIsOrdinary(t *testing.T) {
	doc := addOf(header).Sign(keyOf(1))
	if Parse(doc, ledger.OriginOf(keyOf(2))) != nil {
		t.Error("another writer can replay a statement")
	}
	if extended := append([]byte(`{"a":1,`), doc[1:]...); Parse(extended, owner) != nil {
		t.Error("a statement can have an unsigned field")
	}
	for i := range doc {
		altered := bytes.Clone(doc)
		altered[i] ^= 1
		if Parse(altered, owner) != nil {
			t.Errorf("%s is a statement", altered)
		}
	}
}

func TestCheckContent(t *testing.T) {
	add := addOf(header)
	add.Sign(keyOf(1))
	if err := add.CheckContent(header, strings.NewReader(content)); err != nil {
		t.Error(err)
	}
	for _, other := range []string{"", "Invoice 18", content + "\n"} {
		if err := add.CheckContent(header, strings.NewReader(other)); !errors.Is(err, ErrMismatch) {
			t.Errorf("%q: %v", other, err)
		}
	}

	// A recipient knows the object, and so can sign its hash.
	add.Sign(keyOf(2))
	if err := add.CheckContent(header, strings.NewReader(content)); !errors.Is(err, ErrMismatch) {
		t.Errorf("another party's object: %v", err)
	}
}

func TestCheckName(t *testing.T) {
	for _, name := range []string{"", strings.Repeat("é", 128), "a\nb", "a\x7f", "a\u0085", "\xff"} {
		if CheckName(name) == nil {
			t.Errorf("%q is accepted", name)
		}
	}
	longest := Header{Owner: owner, Name: strings.Repeat(" ", MaxName)}
	if got, err := ReadHeader(bytes.NewReader(longest.Line())); err != nil || got != longest {
		t.Errorf("the longest header reads as %v, %v", got, err)
	}
}

func FuzzHeader(f *testing.F) {
	f.Add(append(header.Line(), content...))
	f.Fuzz(func(t *testing.T, object []byte) {
		if h, err := ReadHeader(bytes.NewReader(object)); err == nil && !bytes.HasPrefix(object, h.Line()) {
			t.Errorf("%q reads as %q", object, h)
		}
	})
}

func FuzzStatement(f *testing.F) {
	signed := addOf(header).Sign(keyOf(1))
	f.Add([]byte(signed))
	f.Fuzz(func(t *testing.T, doc []byte) {
		if Parse(doc, owner) != nil && !bytes.Equal(doc, signed) {
			t.Errorf("%q is a statement that the owner never signed", doc)
		}
	})
}
