package keyindex

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// ScanNewest is like [Index.Newest] for many keys, and needs no index: it reads this party's logs once.
// The result lacks the keys of which the party has no record.
func ScanNewest(ctx context.Context, r *records.Reader, keys map[Key]bool) (map[Key]logindex.Match, error) {
	newest := map[Key]logindex.Match{}
	if len(keys) == 0 {
		return newest, nil
	}

	for _, in := range r.Ledgers(ctx) {
		if err := scanNewestIn(ctx, in, keys, newest); err != nil {
			return nil, fmt.Errorf("look the keys up: %w", err)
		}
	}
	return newest, nil
}

// scanNewestIn updates newest with this party's records in one network.
func scanNewestIn(ctx context.Context, in *records.Reader, keys map[Key]bool, newest map[Key]logindex.Match) error {
	note := func(key Key, at ledger.Citation) {
		if last := newest[key]; keys[key] && (last.In != in || logindex.Compare(at, last.Citation) > 0) {
			newest[key] = logindex.Match{In: in, Citation: at}
		}
	}

	c, err := store.CatalogOf(ctx, in.Store())
	if err != nil {
		return err
	}
	party := in.PartyKey()
	for e, err := range in.Store().Log(ctx, party, 0, c.Undisputed(party)) {
		if err != nil {
			return err
		}
		note(KeyOf(e.Header.Kind, e.Header.RecordUUID), e.Citation())
	}

	for _, d := range c.Disputed() {
		if d.Citation.Origin == party {
			note(KeyOf(d.Kind, d.Header), d.Citation)
		}
	}
	return nil
}
