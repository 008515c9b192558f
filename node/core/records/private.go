package records

import (
	"cmp"
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
)

// hidden is [client.Hidden].
const hidden = "hidden"

// RecipientsOf returns the recipients of a private record in r's network, or nil if the entry holds another record.
func (r *Reader) RecipientsOf(ctx context.Context, e *ledger.Entry) []string {
	put := notary.PutOf(e)
	if put == nil {
		return nil
	}
	return r.RecipientNames(ctx, put.To)
}

// RecipientNames returns the permanent name of each key's party, or else its peer ID.
func (r *Reader) RecipientNames(ctx context.Context, keys []ledger.Origin) []string {
	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = cmp.Or(r.PartyNames(ctx).Of(key), key.String())
	}
	return names
}
