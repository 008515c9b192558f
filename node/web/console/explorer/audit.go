package explorer

import (
	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/web"
)

// auditData is what the page "audit" shows.
type auditData struct {
	Now    string // where live updates start
	Status *health.Status
	Last   *health.Audited // nil if there was none
	Broken string          // why the last result cannot be read
	Saves  bool            // the user may download all records
}

func (h *Handlers) showAudit(x *web.Exchange) error {
	data := auditData{Now: h.Feed.CurrentID(), Status: h.Status(), Saves: x.HasRole(users.Admin | users.Officer | users.Treasurer)}
	var err error
	if data.Last, err = h.Node.Audits().Last(); err != nil {
		data.Broken = problem.MessageOf(err)
	}
	return x.ShowPage("audit", data)
}

func (h *Handlers) startAudit(x *web.Exchange) error {
	if err := operations.BeginAudit.Do(x.Context(), h.Caller(x), h.Node, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/audit")
}

func (h *Handlers) stopAudit(x *web.Exchange) error {
	err := operations.StopAudit.Do(x.Context(), h.Caller(x), h.Node, operations.None{})
	if err != nil {
		return err
	}
	return x.Redirect("/audit")
}
