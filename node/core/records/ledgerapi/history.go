package ledgerapi

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/logindex"
)

// These bound a page of a key's history. A page of keys has as many rows.
const (
	maxPageRows     = 200
	maxHistoryBytes = 1 << 20
)

// HistoryRequest asks for a page of the records that were put with a key.
type HistoryRequest struct {
	Kind  string `json:"kind"`
	Key   []byte `json:"key"`             // not a string, which JSON would change unless it is UTF-8
	After string `json:"after,omitempty"` // the Next of the previous page
	Rows  int    `json:"rows,omitempty"`  // at most this many; 0 means a full page
}

// HistoryPage is a part of a key's history.
type HistoryPage struct {
	Rows []client.Entry `json:"rows"`
	Next string         `json:"next,omitempty"` // the cursor of the following page; omitted on the last one
}

// Coverage reports whether a cosigned checkpoint covers an entry of the current network.
type Coverage func(context.Context, store.Ref) bool

// History returns a page of the records that any party has put with a key, in any network of the chain.
//
// Without a running node, computing a record's state reads other entries. Those reads are skipped if
// covered reports true for the record. documents and covered may be nil.
func History(ctx context.Context, index *keyindex.Index, documents follow.Documents, req HistoryRequest, covered Coverage) (*HistoryPage, error) {
	if err := req.check(); err != nil {
		return nil, err
	}
	after, err := parseHistoryCursor(ctx, index.Reader(), req.After)
	if err != nil {
		return nil, err
	}
	rows := min(cmp.Or(req.Rows, maxPageRows), maxPageRows)
	matches, err := index.History(ctx, keyindex.NewKey(req.Kind, string(req.Key)), after, rows+1)
	if err != nil {
		return nil, err
	}

	page := &HistoryPage{Rows: []client.Entry{}}
	var last *ledger.Entry
	size := 0
	for i, m := range matches {
		if i == rows || size >= maxHistoryBytes {
			page.Next = historyCursorOf(last)
			break
		}

		if last, err = m.Read(ctx); err != nil {
			return nil, err
		}
		row, err := describe(ctx, index.Reader(), m, last, covered)
		if err == nil {
			_, err = follow.Reveal(ctx, documents, &row)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %v: %w", m, err)
		}
		if row.Key == "" || row.Key == string(req.Key) { // Another key can have the same hash.
			page.Rows = append(page.Rows, row)
		}
		size += max(len(last.Record), len(row.JSON))
	}
	return page, nil
}

func (req *HistoryRequest) check() error {
	switch err := ledger.CheckKind(req.Kind); {
	case req.Kind == "" || len(req.Key) == 0:
		return problem.Refuse(problem.ClassUsage, "usage", "give those with which the records were put", "a kind and a key are required")
	case err != nil:
		return problem.Refuse(problem.ClassUsage, "usage", "", "kind: %v", err)
	case records.IsProtocolKind(req.Kind):
		return problem.Refuse(problem.ClassUsage, "usage", "list them instead", "entries of kind %q have no keys", req.Kind)
	case req.Rows < 0:
		return problem.Refuse(problem.ClassUsage, "usage", "", "the number of rows is negative")
	}
	return nil
}

// describe returns a matching entry with its state.
func describe(ctx context.Context, r *records.Reader, m logindex.Match, e *ledger.Entry, covered Coverage) (client.Entry, error) {
	entry, err := follow.EntryOf(ctx, m.In, e)
	if err != nil {
		return client.Entry{}, err
	}
	entry.Disputed = m.In.Store().Disputed(m.Ref())

	cosigned := covered != nil && m.In == r && covered(ctx, m.Ref())
	if cosigned || r.IsFinal(ctx, m.In.Ended(), m.Ref()) {
		entry.State = client.Confirmed
		return entry, nil
	}

	standings, err := m.In.Standings(ctx, []records.Place{records.PlaceOf(e)})
	if err != nil {
		return client.Entry{}, err
	}
	if s := standings[0]; s == nil || s.State == records.Confirmed { // nil without cosigners
		entry.State = client.Confirmed
	}
	entry.Counting = standings[0] != nil && standings[0].Counting
	return entry, nil
}

// historyCursor names the last entry of a page. It is the same on every node.
type historyCursor struct {
	Network ledger.Hash
	Entry   ledger.Citation
}

func historyCursorOf(e *ledger.Entry) string {
	c := historyCursor{Network: e.Header.Network, Entry: e.Citation()}
	raw, _ := binary.Append(nil, binary.BigEndian, c) // values of a fixed size always encode
	return base64.RawURLEncoding.EncodeToString(raw)
}

func parseHistoryCursor(ctx context.Context, r *records.Reader, text string) (logindex.Match, error) {
	if text == "" {
		return logindex.Match{}, nil
	}
	const hint = "use the next value of the previous page, or omit it"

	var c historyCursor
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		_, err = binary.Decode(raw, binary.BigEndian, &c)
	}
	if err != nil || len(raw) != binary.Size(c) {
		return logindex.Match{}, problem.Refuse(problem.ClassUsage, "bad-cursor", hint, "the cursor is damaged or incomplete")
	}

	in := r.InNetwork(ctx, c.Network)
	if in.Genesis().Network() != c.Network {
		return logindex.Match{}, problem.Refuse(problem.ClassUsage, "bad-cursor", hint,
			"the cursor belongs to the network %s, whose ledger this node does not have", c.Network.Short())
	}
	return logindex.Match{In: in, Citation: c.Entry}, nil
}
