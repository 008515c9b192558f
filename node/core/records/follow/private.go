package follow

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

// Documents is one caller's view of a node's private records. Package files implements it.
type Documents interface {
	// Document returns what the caller gets of the private record with a content ID.
	Document(ctx context.Context, id ledger.Hash) (Document, error)
	// Subjects returns those of a statement's files and private records that concern its writer, and whose kinds
	// are selected. It also returns those that the statement shares with the caller, and that are still awaited.
	Subjects(ctx context.Context, e *ledger.Entry, s *notary.Statement, selects func(kind string) bool) (ids, awaited []string, err error)
	// CheckReceived returns an error unless each recipient of a private record says that it has the document.
	CheckReceived(ctx context.Context, id ledger.Hash) error
}

// Document is a caller's view of the document of a private record.
type Document struct {
	State     string `json:"state"`             // see [client.Entry.Private]
	JSON      []byte `json:"json,omitempty"`    // nil unless the caller may read it now
	Object    []byte `json:"object,omitempty"`  // likewise; it has the salt too
	IsAwaited bool   `json:"awaited,omitempty"` // the caller may read it, and it can still arrive
}

// Reveal adds the document of a private record to an entry. It reports whether that is still awaited. d may be nil.
func Reveal(ctx context.Context, d Documents, e *client.Entry) (isAwaited bool, err error) {
	if d == nil || e.Private == "" {
		return false, nil
	}
	id, err := ledger.ParseHash(e.ID)
	if err != nil {
		return false, err
	}
	doc, err := d.Document(ctx, id)
	e.Private = doc.State
	e.JSON = doc.JSON
	return doc.IsAwaited, err
}

// RevealFound is like [Reveal], for the result of [records.Reader.Find].
func RevealFound(ctx context.Context, document func(context.Context, ledger.Hash) (Document, error), found []records.Found) error {
	for i := range found {
		f := &found[i]
		if f.Private == "" {
			continue
		}
		doc, err := document(ctx, ledger.Hash(f.ContentID))
		if err != nil {
			return err
		}
		f.Private = doc.State
		f.JSON = doc.JSON
	}
	return nil
}

// statementEvent returns the event for a claim about documents or files that the query selects, or nil. It also
// returns the documents that must arrive first.
func (p *pager) statementEvent(ctx context.Context, e *ledger.Entry, state client.State) (_ *client.Event, awaited []string, _ error) {
	if p.documents == nil || e.Header.Kind != notary.Kind {
		return nil, nil, nil
	}
	s := notary.Of(e)
	if s == nil || s.HasObject() {
		return nil, nil, nil
	}
	ids, awaited, err := p.documents.Subjects(ctx, e, s, p.query.selects)
	if err != nil || ids == nil {
		return nil, nil, err
	}

	h := &e.Header
	event := &client.Event{Type: client.EventStatement, Network: h.Network.String(), Action: string(s.Action), IDs: ids}
	event.Entry = placeOf(ctx, p.reader, e)
	event.Time = ledger.EntryTime(h)
	event.State = state
	if s.To != nil {
		event.To = p.reader.RecipientNames(ctx, s.To)
	}
	return event, awaited, nil
}
