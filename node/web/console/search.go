package console

import (
	"context"
	"strconv"

	"pyvnode/node/records"
	"pyvnode/node/web"
)

// searchProgress is a search, with a page of its results.
type searchProgress struct {
	records.Search
	Found int `json:"found"`          // so far
	Next  int `json:"next,omitempty"` // offset of the next page; 0 at the end
}

// newestSearch returns the latest search with its results from offset after, or nil if there has
// been none.
func (c *console) newestSearch(ctx context.Context, after int) (*searchProgress, error) {
	newest, ok := c.searches.Newest()
	if !ok {
		return nil, nil
	}
	is := &searchProgress{Search: newest, Found: len(newest.Hits)}
	from := min(after, is.Found)
	to := min(from+feedRows, is.Found)
	if is.Hits = is.Hits[from:to]; to < is.Found {
		is.Next = to
	}
	return is, c.Node.Reader().Refresh(ctx, is.Hits)
}

// Table returns the results as rows.
func (s *searchProgress) Table() *newRows[records.Listed] {
	return &newRows[records.Listed]{Rows: s.Hits}
}

// searchData is what the page "search" shows.
type searchData struct {
	Now    string // where live updates start; empty if what is shown does not change
	Search *searchProgress
}

func (c *console) showSearch(x *web.Exchange) error {
	data, after := searchData{}, 0
	if text := x.URL.Query().Get("after"); text != "" {
		var err error
		if after, err = strconv.Atoi(text); err != nil || after < 0 {
			return web.BadRequest("start from its first page", "after is not a place in this list")
		}
	} else {
		data.Now = c.feed.currentID()
	}
	var err error
	if data.Search, err = c.newestSearch(x.Context(), after); err != nil {
		return err
	}
	return x.ShowPage("search", data)
}

func (c *console) startSearch(x *web.Exchange) error {
	if err := c.searches.Begin(c.Stopping(), x.PostFormValue("text"), x.PostFormValue("kind")); err != nil {
		return err
	}
	return x.Redirect("/records/search")
}

func (c *console) stopSearch(x *web.Exchange) error {
	c.searches.Stop()
	return x.Redirect("/records/search")
}
