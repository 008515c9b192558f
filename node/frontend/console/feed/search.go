package feed

import (
	"context"

	"pyvnode/node/core/records"
)

// SearchProgress is a search, with a page of its results.
type SearchProgress struct {
	records.Search
	Found int `json:"found"`          // so far
	Next  int `json:"next,omitempty"` // offset of the next page; 0 at the end
}

// NewestSearch returns the latest search with its results from offset after, or nil if there has
// been none.
func (f *Feed) NewestSearch(ctx context.Context, after int) (*SearchProgress, error) {
	newest, ok := f.searches.Newest()
	if !ok {
		return nil, nil
	}
	is := &SearchProgress{Search: newest, Found: len(newest.Hits)}
	from := min(after, is.Found)
	to := min(from+MaxRows, is.Found)
	if is.Hits = is.Hits[from:to]; to < is.Found {
		is.Next = to
	}
	return is, f.site.ShownReader().Refresh(ctx, is.Hits)
}

// Table returns the results as rows.
func (s *SearchProgress) Table() *Rows[records.Listed] {
	return &Rows[records.Listed]{Rows: s.Hits}
}
