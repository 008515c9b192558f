package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
)

// foundEntry is a row of GET /records/{ref}.
type foundEntry struct {
	Kind     string
	ID       string `json:"content_id"`
	Origin   ledger.Origin
	Party    string
	Seq      uint64
	Network  ledger.Hash
	Ended    ledger.Hash
	Disputed bool
	Final    bool
	Standing *struct {
		State    State
		Counting bool
	}
	Record  json.RawMessage
	JSON    json.RawMessage
	To      []string
	Private string
}

func (f *foundEntry) confirmed() bool {
	return f.Standing == nil || f.Final || f.Standing.State == Confirmed
}

// Get returns the record that a reference names, preferring a confirmed copy. The error's reason is
// "not-found" if the node has none, and "ambiguous" if the reference names different records.
//
// While the node lacks an earlier network's ledger, "not-found" is [Temporary]. See also [OnOutOfTouch].
func (c *Client) Get(ctx context.Context, ref string) (*Entry, error) {
	var response struct{ Rows []foundEntry }
	if err := c.call(ctx, http.MethodGet, "/records/"+url.PathEscape(ref), nil, &response); err != nil {
		return nil, err
	}
	f, err := choose(ref, response.Rows)
	if err != nil {
		return nil, err
	}

	r, err := record.ParseJSON(f.Record)
	if err != nil {
		return nil, fmt.Errorf("decode the record: %w", err)
	}
	e, err := newEntry(cmp.Or(f.Network, f.Ended), f.Origin, f.Seq, f.Kind, r)
	if err != nil {
		return nil, err
	}
	if f.Private != "" {
		e.setPrivate(f.Private, f.To, f.JSON)
	}
	e.Party = f.Party
	e.Disputed = f.Disputed
	e.Counting = f.Standing != nil && f.Standing.Counting
	if f.confirmed() {
		e.State = Confirmed
	}
	return e, nil
}

func choose(ref string, rows []foundEntry) (*foundEntry, error) {
	if len(rows) == 0 {
		return nil, &Error{Reason: "not-found", Message: ref + ": not found"}
	}
	best := &rows[0]
	for _, f := range rows[1:] {
		switch {
		case f.Disputed && !f.confirmed(): // the losing branch of a fork
		case f.Kind != best.Kind || f.ID != best.ID:
			return nil, &Error{Reason: "ambiguous", Message: ref + " names different records", Hint: "name one by its place"}
		case f.confirmed() && !best.confirmed():
			best = &f
		}
	}
	return best, nil
}

// newEntry describes a record at a place. The network is zero if it is unknown.
func newEntry(network ledger.Hash, o ledger.Origin, seq uint64, kind string, r *record.Record) (*Entry, error) {
	content, err := document.Read(kind, r)
	if err != nil {
		return nil, fmt.Errorf("decode the record: %w", err)
	}
	e := &Entry{
		Ref:      fmt.Sprintf("%v/%d", o, seq),
		Origin:   o.String(),
		Seq:      seq,
		Kind:     kind,
		ID:       content.ID.String(),
		Header:   content.Header.String(),
		Time:     record.HeaderTime(content.Header),
		Key:      content.Key(),
		Replaces: content.Replaces(),
		JSON:     content.JSON,
		Payload:  content.Payload,
		State:    Recorded,
	}
	if !network.IsZero() {
		e.Ref = network.Short() + "/" + e.Ref
	}
	return e, nil
}

// setPrivate sets a private record's state, recipients and document, and clears its payload.
func (e *Entry) setPrivate(state string, to []string, doc json.RawMessage) {
	e.Private = state
	e.To = to
	e.JSON = doc
	e.Payload = nil
}
