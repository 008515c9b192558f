package document_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

func TestUpdateSurvivesARecord(t *testing.T) {
	t.Parallel()
	update, err := document.NewUpdate("Zoë", []record.ContentID{{2}, {1}, {2}})
	if err != nil {
		t.Fatal(err)
	}
	payload, _ := document.Payload("order", []byte(`{"a": 1}`))
	update.AddTo(payload)
	header, _ := document.Header("order", "Zoë", ledgertest.Start)
	var checker record.Checker
	packed, _, _, err := checker.MakeWithoutWork(payload, header)
	if err != nil || !document.MayHaveUpdate(packed) {
		t.Fatalf("got %s, %v", packed, err)
	}

	got, err := document.Parse("order", packed)
	if err != nil || string(got.JSON) != `{"a":1}` || got.Key() != "Zoë" || !slices.Equal(got.Update.Replaces, []record.ContentID{{1}, {2}}) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestMalformedUpdateIsIgnored(t *testing.T) {
	t.Parallel()
	fields := func(key, replaces record.Value) *record.Dict {
		return new(record.Dict).Set(record.Text("key"), key).Set(record.Text("replaces"), replaces)
	}
	id := record.Text(strings.Repeat("ab", 32))
	header, _ := document.Header("order", "A1", ledgertest.Start)

	for name, value := range map[string]record.Value{
		"text":          record.Text("None"),
		"another key":   fields(record.Text("A2"), record.List{}),
		"binary key":    fields(record.Bytes("A1"), record.List{}),
		"no list":       fields(record.Text("A1"), id),
		"short ID":      fields(record.Text("A1"), record.List{id[2:]}),
		"upper case":    fields(record.Text("A1"), record.List{record.Text(strings.ToUpper(string(id)))}),
		"too many":      fields(record.Text("A1"), slices.Repeat(record.List{id}, document.MaxReplaced+1)),
		"a third field": fields(record.Text("A1"), record.List{}).Set(record.Text("x"), id),
	} {
		payload, _ := document.Payload("order", []byte("1"))
		if doc, update := document.Split("order", header, payload.Set(record.Text("Default"), value)); string(doc) != "1" || update != nil {
			t.Errorf("%s: got %s and %+v", name, doc, update)
		}
	}
}
