package document

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
)

func TestWritersAndReadersAcceptTheSameDocuments(t *testing.T) {
	t.Parallel()
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	for doc, valid := range map[string]bool{
		`null`:                         true,
		`{"b":true,"a":1.23456789e99}`: true,
		`"\"` + nested(100) + `"`:      true,
		nested(maxDepth):               true,
		nested(maxDepth + 1):           false,
		"\"\xff\"":                     false,
		`1},{"type":"network"`:         false,
		``:                             false,
	} {
		payload, err := Payload("note", []byte(" "+doc+"\n"))
		if (err == nil) != valid || (valid && string(Of("note", payload)) != doc) {
			t.Errorf("%q is stored as %v, with the error %v", doc, payload, err)
		}
		if got := Of("note", ledgertest.Texts(string(field), doc)); (got != nil) != valid {
			t.Errorf("%q from another writer is read as %q", doc, got)
		}
	}
}

func TestDocumentsHideNoFields(t *testing.T) {
	t.Parallel()
	if doc := Of("note", ledgertest.Texts(string(field), "1", "amount", "2")); doc != nil {
		t.Errorf("a payload with other fields is read as %s", doc)
	}
	if doc := Of("vote", ledgertest.Texts(string(field), "1")); doc != nil {
		t.Errorf("a vote is read as %s", doc)
	}
}

// A retry must be recognised by later releases too.
func TestHeaderIsStable(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 11, 22, 19, 0, 0, 0, time.FixedZone("", 3600))
	const want = "88d3d000-e69e-11f1-9577-c786ca7c0a40"
	if got, err := Header("delivery", "order-17", at); err != nil || got.String() != want {
		t.Errorf("got %v, %v; want %s", got, err, want)
	}
}
