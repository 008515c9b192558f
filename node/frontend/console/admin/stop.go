package admin

import (
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// stopRoutes shut the node down. One that was started from a desktop's menu has no terminal for Ctrl-C.
func (h *Handlers) stopRoutes() []web.Route {
	return site.Require(users.Admin, []web.Route{
		{Pattern: "GET /administration/stop", Handle: h.showStop},
		{Pattern: "POST /administration/stop", Handle: h.stop},
	})
}

// stopData is the data of the page "stop".
type stopData struct {
	Open     []string // titles of the votes and meetings that are open
	Stopping bool
}

func (h *Handlers) showStop(x *web.Exchange) error {
	all, err := h.Elections(x).List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	var data stopData
	for _, b := range all {
		if b.Phase == election.PhaseOpen && b.Ended.IsZero() && b.ItemOf == nil {
			data.Open = append(data.Open, b.Title)
		}
	}
	return x.ShowPage("stop", data)
}

func (h *Handlers) stop(x *web.Exchange) error {
	if err := operations.StopNode.Do(x.Context(), h.Caller(x), h.Node.RequestStop, operations.None{}); err != nil {
		return err
	}
	return x.ShowPage("stop", stopData{Stopping: true})
}
