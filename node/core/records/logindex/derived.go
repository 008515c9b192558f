package logindex

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store/raw"
)

// With [Layout.Derives], a caller can keep rows of its own beside those of the entries. They are lost whenever
// the index is rebuilt, and a crash can lose the newest. Their names must not end with a slash, and their values
// are JSON.

// Get decodes the value of a derived row. It leaves value alone if there is no such row.
func (v *View) Get(ctx context.Context, name string, value any) error {
	encoded, err := v.db.Get(ctx, raw.Key(name))
	if errors.Is(err, ds.ErrNotFound) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(encoded, value)
	}
	if err != nil {
		return indexError{fmt.Errorf("row %q: %w", name, err)}
	}
	return nil
}

// Names returns the names of the first derived rows of a span.
func (v *View) Names(ctx context.Context, s Span, limit int) (names []string, err error) {
	if s.lower >= s.upper {
		return nil, nil
	}
	for pair, err := range v.stored(ctx, s) {
		if err != nil {
			return nil, indexError{err}
		}
		if names = append(names, string(pair.Key)); len(names) == limit {
			break
		}
	}
	return names, nil
}

// Write sets derived rows atomically. A nil value deletes its row.
func (v *View) Write(ctx context.Context, rows map[string]any) error {
	if err := v.write(ctx, rows); err != nil {
		return indexError{err}
	}
	return nil
}

func (v *View) write(ctx context.Context, rows map[string]any) error {
	batch, err := v.db.Batch(ctx)
	if err != nil {
		return err
	}
	for name, value := range rows {
		var encoded []byte
		if value == nil {
			err = batch.Delete(ctx, raw.Key(name))
		} else if encoded, err = json.Marshal(value); err == nil {
			err = batch.Put(ctx, raw.Key(name), encoded)
		}
		if err != nil {
			return fmt.Errorf("row %q: %w", name, err)
		}
	}
	return batch.Commit(ctx)
}
