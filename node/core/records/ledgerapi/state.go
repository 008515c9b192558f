package ledgerapi

import (
	"cmp"
	"context"
	"encoding/base64"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/keyindex"
)

// StateRequest asks for a page of keys with their current records.
type StateRequest struct {
	Kind string `json:"kind"`
	client.StateFilter
	After string `json:"after,omitempty"` // the Next of the previous page
	Rows  int    `json:"rows,omitempty"`  // at most this many; 0 means a full page
}

// State returns a page of keys with their current records, in the whole chain.
func State(ctx context.Context, source *follow.Source, index *keyindex.Index, req StateRequest) (*client.StatePage, error) {
	query, err := req.Query()
	if err != nil {
		return nil, err
	}
	if err := index.RequireChain(ctx); err != nil {
		return nil, err
	}
	if req.Party != "" && !source.Reader.PartyNames(ctx).Has(req.Party) {
		return nil, problem.Refuse(problem.ClassUsage, "usage", `give the name under which it first appeared, which is the field "party" of its records`,
			"no party has the name %.80q", req.Party)
	}

	// The cursor is taken first, so that a follower gets every record that the page lacks.
	now, err := source.Next(ctx, follow.Query{Cursor: client.FromNow, Kinds: []string{req.Kind}, Confirmed: new(!req.Unconfirmed)})
	if err != nil {
		return nil, err
	}
	found, err := index.State(ctx, query)
	if err != nil {
		return nil, err
	}

	page := &client.StatePage{
		Rows:     []client.Row{},
		Next:     base64.RawURLEncoding.EncodeToString([]byte(found.Last)),
		Cursor:   now.Cursor,
		Unlisted: found.Unlisted,
	}
	size := 0
	for i, key := range found.Keys {
		if size >= maxHistoryBytes { // The index does not know the sizes of private documents.
			page.Next = base64.RawURLEncoding.EncodeToString([]byte(found.Keys[i-1].Key))
			break
		}
		row, err := rowOf(ctx, source.Documents, key)
		if err != nil {
			return nil, err
		}
		page.Rows = append(page.Rows, row)
		for _, e := range row.Current {
			if e.Private != "" {
				size += len(e.JSON)
			}
		}
	}
	return page, nil
}

func rowOf(ctx context.Context, documents follow.Documents, key keyindex.KeyState) (client.Row, error) {
	row := client.Row{Key: key.Key, Conflict: len(key.Current) > 1}
	for _, v := range key.Current {
		entry := follow.EntryWith(ctx, v.In, v.Entry, v.Content)
		if _, err := follow.Reveal(ctx, documents, &entry); err != nil {
			return row, err
		}
		entry.Disputed = v.IsDisputed()
		if v.Confirmed {
			entry.State = client.Confirmed
		}
		row.Current = append(row.Current, entry)
	}
	return row, nil
}

// Query validates the request, and returns what it asks of the index.
func (req *StateRequest) Query() (keyindex.StateQuery, error) {
	after, err := base64.RawURLEncoding.DecodeString(req.After)
	if err != nil || (req.After != "" && document.CheckKey(string(after)) != nil) {
		return keyindex.StateQuery{}, problem.Refuse(problem.ClassUsage, "bad-cursor", "use the next value of the previous page, or omit it",
			"the cursor is damaged or incomplete")
	}

	return keyindex.StateQuery{
		Filter:    keyindex.Filter{Party: req.Party, Unconfirmed: req.Unconfirmed},
		Kind:      req.Kind,
		Key:       req.Key,
		Prefix:    req.Prefix,
		After:     string(after),
		Conflicts: req.Conflicts,
		Limit:     min(cmp.Or(req.Rows, maxPageRows), maxPageRows),
	}, req.check()
}

func (req *StateRequest) check() error {
	refuse := func(hint, format string, args ...any) error {
		return problem.Refuse(problem.ClassUsage, "usage", hint, format, args...)
	}
	kindErr := ledger.CheckKind(req.Kind)
	prefixErr := document.CheckKey(req.Prefix)

	switch {
	case req.Kind == "":
		return refuse("give the one with which the records were put", "a kind is required")
	case kindErr != nil:
		return refuse("", "kind: %v", kindErr)
	case document.IsBuiltIn(req.Kind):
		return refuse("list its records instead", "the kind %q is built in, and has no keys", req.Kind)
	case req.Key != "" && (req.Prefix != "" || req.After != ""):
		return refuse("", "a key cannot be combined with a prefix or a cursor")
	case !utf8.ValidString(req.Key):
		return refuse("", "the key is not valid UTF-8")
	case req.Prefix != "" && prefixErr != nil:
		return refuse("", "the prefix %v", prefixErr)
	case req.Rows < 0:
		return refuse("", "the number of rows is negative")
	}
	return nil
}
