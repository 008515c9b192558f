package inspect

import (
	"bytes"
	"context"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/recount"
)

// Copy is another entry file. It serves as a receipt for all its entries.
type Copy struct {
	Name    string
	Entries []byte
}

// findCopy audits a copy, so that a false one cannot accuse anybody, and compares it with the ledger.
func findCopy(ctx context.Context, l *recount.Ledger, entries []byte) (recount.Presence, error) {
	audited, err := audit.EntryFile(ctx, bytes.NewReader(entries), audit.Options{})
	if err != nil || !audited.Clean() {
		return Invalid, err
	}

	other, err := recount.Read(ctx, bytes.NewReader(entries), recount.Options{})
	if err != nil {
		return Invalid, err
	}
	if !l.SharesNetwork(other) {
		return Foreign, nil
	}
	return l.FindCopy(other), nil
}

func (r *Report) addCopy(name string, state recount.Presence) {
	switch state {
	case recount.Contradicted:
		r.conclude(CopiesDiffer)
	case recount.Absent:
		r.conclude(CopyHasMore)
	case Foreign, Invalid:
		r.conclude(UnusableFile)
	}
	r.Copies = append(r.Copies, Receipt{Name: name, State: state})
}
