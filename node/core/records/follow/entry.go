package follow

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

// EntryOf returns an application's view of an entry in a reader's network, as a recorded and undisputed one.
func EntryOf(ctx context.Context, in *records.Reader, e *ledger.Entry) (client.Entry, error) {
	content, err := document.Parse(e.Header.Kind, e.Record)
	if err != nil {
		return client.Entry{}, err
	}
	return EntryWith(ctx, in, e, content), nil
}

// EntryWith is like [EntryOf], for an entry whose record has been read.
func EntryWith(ctx context.Context, in *records.Reader, e *ledger.Entry, content document.Content) client.Entry {
	entry := placeOf(ctx, in, e)
	entry.Kind = e.Header.Kind
	entry.ID = content.ID.String()
	entry.Header = content.Header.String()
	entry.Time = record.HeaderTime(content.Header)
	entry.Key = content.Key()
	entry.Replaces = content.Replaces()
	entry.JSON = content.JSON
	entry.Payload = content.Payload
	entry.State = client.Recorded

	if content.ClaimsPrivacy {
		entry.To = in.RecipientsOf(ctx, e)
	}
	if entry.To != nil {
		entry.Private = client.Hidden
		entry.Payload = nil
	}
	return entry
}

// placeOf returns an entry with only its place and its writer.
func placeOf(ctx context.Context, in *records.Reader, e *ledger.Entry) client.Entry {
	h := &e.Header
	return client.Entry{
		Ref:    records.PlaceRef(h.Network, store.Ref{Origin: h.Origin, Seq: h.Seq}),
		Origin: h.Origin.String(),
		Party:  in.PartyNames(ctx).Of(h.Origin),
		Seq:    h.Seq,
	}
}
