package nodetest

import (
	"bytes"
	"iter"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/records"
)

func Inputs(kind string, packed [][]byte) iter.Seq2[records.Input, error] {
	return records.Lines(bytes.NewReader(append(bytes.Join(packed, []byte("\n")), '\n')), kind)
}

// Exported returns a node with count records, and its entry file.
func Exported(t *testing.T, count int) (*Party, []byte) {
	t.Helper()
	n := NewNode(t)
	if sum, err := n.Write(t.Context(), Inputs("ballot", ledgertest.Records(t, uint64(count), count)), false, func(records.Outcome) error { return nil }); err != nil || sum.Stored != count {
		t.Fatal(sum, err)
	}
	var file bytes.Buffer
	if done, err := n.ExportEntries(t.Context(), &file, nil); err != nil || done != uint64(count) {
		t.Fatal(done, err)
	}
	return n, file.Bytes()
}
