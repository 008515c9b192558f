package unconfirmed

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// headerTick is the resolution of the time in a header.
const headerTick = 100 * time.Nanosecond

// recordID identifies a record in all networks of a chain.
type recordID struct {
	kind   string
	header uuid.UUID
	// content is zero for built-in kinds, because a resubmitted transaction keeps only its header.
	content record.ContentID
}

func idOf(e *ledger.Entry) (id recordID, err error) {
	id = recordID{kind: e.Header.Kind, header: e.Header.RecordUUID}
	if !document.IsBuiltIn(id.kind) {
		_, id.content, err = records.ContentOf(&store.Stored{Entry: e})
	}
	return id, err
}

// presence says whether the ledgers of a chain have a record, and whether it counts there.
type presence int

const (
	absent   presence = iota // it can be stored as it is
	stranded                 // an earlier ledger has it unconfirmed, so it would be refused as a duplicate
	settled                  // it is confirmed or final, or the current network has it
)

// presenceOf looks a record up in all networks. Books and ballots are counted from a final ledger
// whether or not its entries are confirmed, so a record of a built-in kind is never stranded.
func presenceOf(ctx context.Context, r *records.Reader, id recordID) (presence, error) {
	ref := records.Reference{Content: &id.content}
	if document.IsBuiltIn(id.kind) {
		ref = records.Reference{Header: &id.header}
	}
	found, err := r.Find(ctx, ref, id.kind)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return absent, err
	}

	p := absent
	for _, f := range found {
		confirmed := f.Final || f.Standing == nil || f.Standing.State == records.Confirmed
		if confirmed || f.Ended.IsZero() || document.IsBuiltIn(id.kind) {
			return settled, nil
		}
		if !f.Disputed {
			p = stranded
		}
	}
	return p, nil
}

// redate returns the ID of the copy that replaces a stranded document. The copy has the same key, and a
// time one tick later. That time is derived, not chosen, so the ledger shows whether the copy was made.
func redate(id recordID, payload *record.Dict) (recordID, error) {
	later := record.HeaderTime(id.header).Add(headerTick)
	header, err := record.NewHeader(later, bytes.NewReader(id.header[8:]))
	if err != nil {
		return id, err
	}
	made, err := record.Make(payload, header)
	if err != nil {
		return id, err
	}

	content, err := made.ContentID()
	return recordID{kind: id.kind, header: header, content: content}, err
}
