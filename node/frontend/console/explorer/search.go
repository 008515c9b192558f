package explorer

import (
	"strconv"

	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/web"
)

// searchData is what the page "search" shows.
type searchData struct {
	Now    string // where live updates start; empty if what is shown does not change
	Search *feed.SearchProgress
}

func (h *Handlers) showSearch(x *web.Exchange) error {
	data, after := searchData{}, 0
	if text := x.URL.Query().Get("after"); text != "" {
		var err error
		if after, err = strconv.Atoi(text); err != nil || after < 0 {
			return web.BadRequest("start from its first page", "after is not a place in this list")
		}
	} else {
		data.Now = h.Feed.CurrentID()
	}
	var err error
	if data.Search, err = h.Feed.NewestSearch(x.Context(), after); err != nil {
		return err
	}
	return x.ShowPage("search", data)
}

func (h *Handlers) startSearch(x *web.Exchange) error {
	if err := h.Searches.Begin(h.Stopping(), x.PostFormValue("text"), x.PostFormValue("kind")); err != nil {
		return err
	}
	return x.Redirect("/records/search")
}

func (h *Handlers) stopSearch(x *web.Exchange) error {
	h.Searches.Stop()
	return x.Redirect("/records/search")
}
