package network

import (
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

const movedPath = "/network/moved"

// showMoved asks whether the node has lost records, if that is in doubt.
func (h *Handlers) showMoved(x *web.Exchange) error {
	doubt := health.ReadRestoreState(h.Data).Doubt
	if doubt.IsZero() {
		return x.Redirect("/")
	}
	return x.ShowPage("moved", doubt)
}

func (h *Handlers) answerMoved(x *web.Exchange) error {
	answer := x.PostForm.Get("lost")
	if answer != "yes" && answer != "no" {
		return x.Redirect(movedPath)
	}

	if _, err := operations.AnswerDoubt.Run(x.Context(), h.Caller(x), h.Data, datadir.DoubtAnswer{Lost: answer == "yes"}); err != nil {
		return err
	}
	return x.Redirect("/")
}
