package records

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// WrittenUnder returns the result and record of an earlier write with this kind and header, or nil
// if there was none. It lets callers use the header as an idempotency key.
func (r *Reader) WrittenUnder(ctx context.Context, kind string, header *uuid.UUID) (*PutResult, *record.Record, error) {
	if header == nil {
		return nil, nil, nil
	}
	e, err := Distinct{r}.Named(ctx, kind, *header)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	held, id, err := ContentOf(e)
	if err != nil {
		return nil, nil, err
	}
	ended := r.holder(ctx, e.Entry).ended
	return &PutResult{Fate: Duplicate, Kind: kind, Header: header, ContentID: &id, Held: e.Ref().String(), Ended: ended}, held, nil
}
