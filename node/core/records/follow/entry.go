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
	h := &e.Header
	return client.Entry{
		Ref:      records.PlaceRef(h.Network, store.Ref{Origin: h.Origin, Seq: h.Seq}),
		Origin:   h.Origin.String(),
		Party:    in.PartyNames(ctx).Of(h.Origin),
		Seq:      h.Seq,
		Kind:     h.Kind,
		ID:       content.ID.String(),
		Header:   content.Header.String(),
		Time:     record.HeaderTime(content.Header),
		Key:      content.Key(),
		Replaces: content.Replaces(),
		JSON:     content.JSON,
		Payload:  content.Payload,
		State:    client.Recorded,
	}
}
