package network

import (
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
	"pyvnode/node/services/unconfirmed"
)

func (h *Handlers) unconfirmedRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /network/unconfirmed", Needs: users.Admin, Handle: h.showUnconfirmed},
		{Pattern: "POST /network/unconfirmed", Needs: users.Admin, Handle: h.resubmitUnconfirmed},
	}
}

// unconfirmedData is the data of the page "unconfirmed".
type unconfirmedData struct {
	Records     []unconfirmed.Record // the oldest, up to [web.MaxRows]
	More        int
	Resubmitted int
	Incomplete  bool // the node lacks an earlier network's final ledger, so there may be more
}

func (h *Handlers) listUnconfirmed(x *web.Exchange) ([]unconfirmed.Record, error) {
	return unconfirmed.List(x.Context(), h.Reader(), h.LocalBooks(x))
}

func (h *Handlers) showUnconfirmed(x *web.Exchange) error {
	all, err := h.listUnconfirmed(x)
	if err != nil {
		return err
	}
	return h.showUnconfirmedWith(x, all, 0)
}

func (h *Handlers) showUnconfirmedWith(x *web.Exchange, all []unconfirmed.Record, resubmitted int) error {
	shown := min(len(all), web.MaxRows)
	return x.ShowPage("unconfirmed", unconfirmedData{
		Records:     all[:shown],
		More:        len(all) - shown,
		Resubmitted: resubmitted,
		Incomplete:  h.Reader().Missing(x.Context()) != nil,
	})
}

// resubmitUnconfirmed resubmits the records that the user ticked, or dismisses all.
func (h *Handlers) resubmitUnconfirmed(x *web.Exchange) error {
	all, err := h.listUnconfirmed(x)
	if err != nil {
		return err
	}
	if x.PostFormValue("do") == "dismiss" {
		if err := serviceops.DismissUnconfirmed.Do(x.Context(), h.Caller(x), operations.None{}, all); err != nil {
			return err
		}
		return x.Redirect("/network/unconfirmed")
	}
	var chosen, others []unconfirmed.Record
	for _, r := range all {
		if slices.Contains(x.PostForm["header"], r.Header.String()) {
			chosen = append(chosen, r)
		} else {
			others = append(others, r)
		}
	}
	left, err := serviceops.Resubmit.Run(x.Context(), h.Caller(x), serviceops.Writers{Records: h.Writer(x), Books: h.Books(x)}, chosen)
	if err != nil {
		return err
	}
	return h.showUnconfirmedWith(x, append(left, others...), len(chosen)-len(left))
}
