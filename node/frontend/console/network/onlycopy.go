package network

import (
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p/netstatus"
)

const onlyCopyPath = "/network/only-copy"

func (h *Handlers) onlyCopyRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET " + onlyCopyPath, Needs: users.Admin, Handle: h.showOnlyCopy},
		{Pattern: "POST " + onlyCopyPath, Needs: users.Admin, Handle: h.confirmOnlyCopy},
		{Pattern: "GET " + movedPath, Needs: users.Admin, Handle: h.showMoved},
		{Pattern: "POST " + movedPath, Needs: users.Admin, Handle: h.answerMoved},
	}
}

// onlyCopyData is the data of the page "onlycopy".
type onlyCopyData struct {
	Ready, Confirmable bool
	Short              bool   // the node's log lacks entries that it once had
	Paused             string // the cause, such as [netstatus.PauseCopied], or ""
	Observers          string // the names of those that may have newer records, or ""
}

func (h *Handlers) showOnlyCopy(x *web.Exchange) error {
	observers, err := h.Node.ObserversToAsk(x.Context())
	if err != nil {
		return err
	}

	s := h.Node.Status()
	data := onlyCopyData{
		Ready:       s.Signing == netstatus.SigningReady,
		Confirmable: s.Confirmable,
		Short:       s.OwnMissing > 0,
		Paused:      s.Paused,
		Observers:   strings.Join(observers, ", "),
	}
	if data.Ready && s.Restored { // the page keeps its title after the confirmation
		data.Paused = netstatus.PauseRestored
	}
	return x.ShowPage("onlycopy", data)
}

func (h *Handlers) confirmOnlyCopy(x *web.Exchange) error {
	if site.IsConfirmed(x) {
		in := operations.OnlyCopy{ObserversAsked: x.TypedForm().Value("asked") == "yes"}
		if err := operations.ConfirmOnlyCopy.Do(x.Context(), h.Caller(x), h.Node.ConfirmOnlyCopy, in); err != nil {
			return err
		}
	}
	return x.Redirect(onlyCopyPath)
}
