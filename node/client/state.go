package client

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"net/url"
	"strconv"

	"pyvnode/ledger/document"
)

// Replaced names the records that a new record replaces. In JSON it is a list of content IDs, or "current".
type Replaced struct {
	// IDs must be the content IDs of the key's current records, of which a new key has none.
	IDs []string
	// Current replaces whatever the node has, instead of IDs. The record then needs a Time.
	Current bool
}

const replaceCurrent = `"current"`

// Replacing returns the value of [Record.Replaces] for some content IDs. Give none for a new key.
func Replacing(ids ...string) *Replaced { return &Replaced{IDs: ids} }

// MarshalJSON implements [json.Marshaler].
func (r Replaced) MarshalJSON() ([]byte, error) {
	switch {
	case r.Current && len(r.IDs) > 0:
		return nil, errors.New("a record cannot replace both the current records and some IDs")
	case r.Current:
		return []byte(replaceCurrent), nil
	}
	return json.Marshal(append([]string{}, r.IDs...))
}

// UnmarshalJSON implements [json.Unmarshaler].
func (r *Replaced) UnmarshalJSON(text []byte) error {
	*r = Replaced{Current: string(text) == replaceCurrent}
	if !r.Current && (json.Unmarshal(text, &r.IDs) != nil || r.IDs == nil) {
		return errors.New(`want a list of content IDs, which is empty for a new key, or "current"`)
	}
	return nil
}

// StateFilter selects the keys that [Client.State] returns. The zero value selects all published keys.
type StateFilter struct {
	// Key selects one key, even if it is deleted, or if no record has published it.
	Key    string `json:"key,omitempty"`
	Prefix string `json:"prefix,omitempty"` // only keys that begin with this text
	// Party selects that party's last record of each key, and ignores all other parties.
	Party       string `json:"party,omitempty"`
	Conflicts   bool   `json:"conflicts,omitempty"`   // only keys with a conflict
	Unconfirmed bool   `json:"unconfirmed,omitempty"` // also count unconfirmed records, as a put does
}

// StatePage is a part of a list of keys.
type StatePage struct {
	Rows []Row  `json:"rows"`           // sorted by key; a filtered page can be empty
	Next string `json:"next,omitempty"` // the cursor of the following page; omitted on the last one
	// Cursor is where a follower of this kind continues. With that of the first page, it misses no change.
	Cursor string `json:"cursor"`
	// Unlisted means that some records of this kind were put without replaces, so their keys may be missing.
	Unlisted bool `json:"unlisted,omitempty"`
}

// Row is a key with its current records.
type Row struct {
	Key      string  `json:"key"`
	Conflict bool    `json:"conflict"` // it has several current records
	Current  []Entry `json:"current"`  // at least one, and at most one for each party
}

// Replaced returns the value of [Record.Replaces] for the key's next record. Like the zero Row, a new key has
// nothing to replace.
func (r *Row) Replaced() *Replaced {
	replaced := new(Replaced)
	for _, e := range r.Current[:min(len(r.Current), document.MaxReplaced)] { // A larger conflict takes several puts.
		replaced.IDs = append(replaced.IDs, e.ID)
	}
	return replaced
}

// State yields the keys of a kind with their current records, page by page. There is at least one page, and an
// error is the last value. To learn whether the node may lack newer records, use [OnOutOfTouch].
func (c *Client) State(ctx context.Context, kind string, f StateFilter) iter.Seq2[*StatePage, error] {
	return func(yield func(*StatePage, error) bool) {
		query := url.Values{
			"kind":      {kind},
			"rows":      {"200"},
			"conflicts": {strconv.FormatBool(f.Conflicts)},
			"confirmed": {strconv.FormatBool(!f.Unconfirmed)},
		}
		for name, value := range map[string]string{"key": f.Key, "prefix": f.Prefix, "party": f.Party} {
			if value != "" {
				query.Set(name, value)
			}
		}

		for {
			page := new(StatePage)
			if err := c.call(ctx, http.MethodGet, statePath+"?"+query.Encode(), nil, page); err != nil {
				yield(nil, err)
				return
			}
			query.Set("after", page.Next)
			if !yield(page, nil) || query.Get("after") == "" {
				return
			}
		}
	}
}

// Current returns one key's current records, including unconfirmed ones. The key's next record must
// replace them. The row has none if the key is new.
func (c *Client) Current(ctx context.Context, kind, key string) (*Row, error) {
	if key == "" {
		return nil, &Error{Reason: "usage", Message: "the key is empty"}
	}
	row := &Row{Key: key}
	for page, err := range c.State(ctx, kind, StateFilter{Key: key, Unconfirmed: true}) {
		if err != nil {
			return nil, err
		}
		if len(page.Rows) > 0 {
			row = &page.Rows[0]
		}
	}
	return row, nil
}
