package unconfirmed

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
)

// Applications take a party's last record with a key as the key's value. Resubmitting a record after a
// newer one of its key would therefore bring a stale value back, and nothing can remove it from the ledger.

// markSuperseded gives a reason to each listed record whose key has a newer record of this party. The
// other keyed records get a condition, in case a newer record is put before they are resubmitted.
// positions numbers the unconfirmed records, oldest first. A resubmitted one keeps its first position.
func markSuperseded(ctx context.Context, r *records.Reader, all []Record, positions map[recordID]int) error {
	keys := map[keyindex.Key]bool{}
	for _, one := range all {
		if one.keyed {
			keys[one.key()] = true
		}
	}
	newest, err := keyindex.ScanNewest(ctx, r, keys)
	if err != nil {
		return err
	}

	ledgers := r.Ledgers(ctx)
	age := func(network ledger.Hash) int { return slices.Index(ledgers, r.InNetwork(ctx, network)) }
	checkable := r.Missing(ctx) == nil // the node refuses conditions while it lacks a ledger

	for i := range all {
		one := &all[i]
		if !one.keyed {
			continue
		}
		one.conditional = checkable
		last, ok := newest[one.key()]
		if !ok {
			continue
		}

		e, err := last.Read(ctx)
		if err != nil {
			return err
		}
		id, err := idOf(e)
		if err != nil {
			return err
		}
		position, wasResubmitted := positions[id]
		isOlder := age(e.Header.Network) <= age(one.Network) || (wasResubmitted && position < one.position)

		one.newest = last.String()
		if !isOlder {
			one.Why = "it is left out because a newer record has the same key: " + one.newest
		}
	}
	return nil
}

func (r *Record) key() keyindex.Key { return keyindex.KeyOf(r.Kind, r.Header) }

// resubmitPlain writes a plain record, unless its key has gained a record since [List]. written holds the
// content ID of the last record of each key that the caller has resubmitted, and is updated.
func resubmitPlain(ctx context.Context, w records.Writer, one *Record, written map[keyindex.Key]string) error {
	in := records.Input{Kind: one.Kind, Text: one.packed, Packed: true}
	if one.redated != nil {
		in = records.Make(ctx, w.Genesis(), records.ToMake{Kind: one.Kind, Payload: one.redated, Header: &one.id.header})
	}
	if one.conditional {
		in.IfNewest = cmp.Or(written[one.key()], one.newest)
		in.IfAbsent = in.IfNewest == ""
	}

	out, err := w.WriteOne(ctx, in)
	if err == nil {
		written[one.key()] = out.ContentID.String()
	}
	return err
}
