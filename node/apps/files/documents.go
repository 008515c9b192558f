package files

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/intake"
)

// Documents implements [follow.Documents].
type Documents struct {
	library *library
	mayRead bool
}

// Documents returns the private records as the author of a writer sees them.
func (a *App) Documents(w *intake.Writer) *Documents {
	return &Documents{library: a.library, mayRead: w.MayUseDocuments()}
}

// OpenDocuments returns the private records of a stopped node, for its operator. Close them before the ledger.
// r may read the node's last copy of an earlier network, and the node may then be running.
func OpenDocuments(data string, r *records.Reader, log *slog.Logger) *Documents {
	own, hasOwn := r.Own()
	indexData := data
	if !hasOwn { // The directory of an earlier network has no key, and the index on the disk is not for it.
		indexData = ""
		if key, err := identity.Read(data); err == nil {
			own = ledger.OriginOf(key)
		}
	}
	h := &Host{Data: data, Reader: r, Access: readers.NewCache(r), Log: log}
	return &Documents{library: newLibrary(h, own, indexData), mayRead: true}
}

// Close closes the result of [OpenDocuments].
func (d *Documents) Close() { d.library.index.Close() }

// Document implements [follow.Documents].
func (d *Documents) Document(ctx context.Context, id ledger.Hash) (follow.Document, error) {
	hidden := follow.Document{State: client.Hidden}
	if !d.mayRead {
		return hidden, nil
	}
	l := d.library
	it, err := l.item(ctx, id)
	switch {
	case err != nil || it.add == nil:
		return hidden, err
	case it.isErasedHere():
		return follow.Document{State: string(it.state())}, nil
	case it.state() == "" || l.isPaused():
		return follow.Document{State: string(Waiting), IsAwaited: it.isIntact() || l.mayArrive(ctx, it)}, nil
	}

	var doc follow.Document
	if it.isIntact() {
		doc.Object, doc.JSON, err = l.readDocument(ctx, it)
	}
	if errors.Is(err, notary.ErrMismatch) {
		it, err = l.item(ctx, id)
	}
	doc.State = string(it.state())
	doc.IsAwaited = doc.Object == nil && l.mayArrive(ctx, it)
	return doc, err
}

// readDocument returns a verified object and its document. If the object is damaged, it notes that.
func (l *library) readDocument(ctx context.Context, it item) ([]byte, json.RawMessage, error) {
	f, err := l.disk.open(it.id, it.holding)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = f.Close() }()

	object := make([]byte, it.add.Size)
	if _, err := f.ReadAt(object, 0); err != nil && err != io.EOF {
		return nil, nil, fmt.Errorf("read %s: %w", it.name(), err)
	}
	doc, err := it.add.Document(object)
	if err != nil {
		l.disk.noteCheck(it.id, true)
		_, lookupErr := l.item(ctx, it.id)
		return nil, nil, errors.Join(err, lookupErr)
	}
	return object, doc, nil
}

// mayArrive reports whether a document that the node lacks is worth waiting for: nobody has erased it, and a party
// that must have it can still send it.
func (l *library) mayArrive(ctx context.Context, it item) bool {
	if it.add == nil || isErasedByAnyone(it) || it.isWithdrawn() || !l.mayReceive(ctx, it.own) {
		return false
	}
	holders := it.senders(it.own)
	if it.isOwn() {
		holders = slices.DeleteFunc(it.sources(it.own), func(party ledger.Origin) bool { return !it.has(party, notary.Received) })
	}
	return slices.ContainsFunc(holders, func(party ledger.Origin) bool {
		return l.mayExchange(ctx, party) && it.decision(party) != notary.Erased
	})
}

// Subjects implements [follow.Documents].
func (d *Documents) Subjects(ctx context.Context, e *ledger.Entry, s *notary.Statement, selects func(string) bool) (ids, awaited []string, _ error) {
	l := d.library
	all, err := l.histories(ctx, s.FileIDs())
	if err != nil {
		return nil, nil, err
	}

	writer := l.reader.CurrentKey(ctx, e.Header.Network, s.By)
	for _, h := range all {
		if h.add == nil || !h.concerns(writer) || !selects(cmp.Or(h.add.Kind, notary.Kind)) {
			continue
		}
		id := h.add.id
		ids = append(ids, id.String())
		if s.Action != notary.Share || h.add.Action != notary.Put || !slices.Contains(h.senders(l.own), writer) {
			continue
		}
		doc, err := d.Document(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		if doc.IsAwaited {
			awaited = append(awaited, id.String())
		}
	}
	return ids, awaited, nil
}

// CheckReceived implements [follow.Documents].
func (d *Documents) CheckReceived(ctx context.Context, id ledger.Hash) error {
	l := d.library
	all, err := l.histories(ctx, []ledger.Hash{id})
	if err != nil {
		return err
	}
	h := all[0]
	if h.add == nil {
		return errNotRecorded(item{id: id})
	}

	var silent []string
	for _, key := range h.add.recipients {
		switch {
		case h.has(key, notary.Received):
		case !l.mayExchange(ctx, key) || h.decision(key) == notary.Erased || h.isWithdrawn():
			return problem.Refuse(problem.ClassFailure, "no-answer", "",
				"the record is stored, but %s cannot say received: it is an observer, has left or is frozen, or the record was erased", l.nameOf(ctx, key))
		default:
			silent = append(silent, l.nameOf(ctx, key))
		}
	}
	if silent != nil {
		return problem.Refuse(problem.ClassPending, "not-received", "if it has a key, repeat the request to go on waiting",
			"the record is stored, but these recipients have not said received yet: %s", strings.Join(silent, ", "))
	}
	return nil
}

// Document returns the document of the private record with a content ID.
func (s *Service) Document(ctx context.Context, id ledger.Hash, _ problem.Progress) (follow.Document, error) {
	return s.ledger.Documents.Document(ctx, id)
}

// Delivery asks to wait for the recipients of some private records.
type Delivery struct {
	IDs     []ledger.Hash `json:"ids"`
	Timeout time.Duration `json:"timeout"`
}

// AwaitReceived waits until each recipient says that it has the documents.
func (s *Service) AwaitReceived(ctx context.Context, req Delivery, _ problem.Progress) (struct{}, error) {
	ctx, cancel := context.WithTimeout(ctx, req.Timeout)
	defer cancel()
	for _, id := range req.IDs {
		if err := s.ledger.AwaitReceived(ctx, id); err != nil {
			return struct{}{}, err
		}
	}
	return struct{}{}, nil
}
