package intake_test

import (
	"slices"
	"sync/atomic"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

func TestBatchIsOneCommit(t *testing.T) {
	t.Parallel()
	var commits atomic.Int32
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	p := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice"), Committed: func(store.Commit) { commits.Add(1) }})
	w := intake.NewWriter(g, intake.SubmitTo(p.S.Submit), authority.Operator(), nil)

	_, err := w.PutBatch(t.Context(), slices.Repeat([]intake.PutRequest{{Kind: "note", JSON: []byte("true")}}, 256))
	nodetest.Must(t, err)
	if stored := p.S.Count("note"); stored != 256 || commits.Load() > 1 {
		t.Errorf("%d records took %d commits, want 256 in one", stored, commits.Load())
	}
}
