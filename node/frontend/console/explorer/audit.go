package explorer

import (
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

// auditData is what the page "audit" shows.
type auditData struct {
	Now    string // where live updates start
	Status *health.Status
	Last   *health.Audited // nil if there was none
	Broken string          // why the last result cannot be read
	Saves  bool            // the user may download all records
	// Forks are those in the ledger now, which may have arrived since the last audit.
	Forks          []health.JudgedFork
	Verdict        *health.Verdict // on the last audit and those forks; nil without an audit
	MayAcknowledge bool
	// DamageSeen is set if the node has read a damaged file since the last clean audit.
	DamageSeen []health.Warning
}

func (h *Handlers) showAudit(x *web.Exchange) error {
	data := auditData{Now: h.Feed.CurrentID(), Status: h.Status(), Saves: x.HasRole(users.Admin | users.Officer | users.Treasurer)}
	forks, err := h.Reader().Forks(x.Context())
	if err != nil {
		return err
	}
	acknowledged := h.acknowledgements()
	data.Forks = health.JudgeForks(forks, acknowledged)
	data.MayAcknowledge = x.HasRole(users.Admin)
	data.DamageSeen = health.SeenDamageWarnings(h.Data)

	if data.Last, err = h.Node.Audits().Last(); err != nil {
		data.Broken = problem.MessageOf(err)
	}
	if data.Last != nil {
		report := *data.Last.Report
		report.Forks = forks
		data.Verdict = health.Judge(health.Checks{Report: &report, Acknowledged: acknowledged, KnownNetwork: true})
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

// acknowledgements returns the evidence that this node's administrators have looked into.
func (h *Handlers) acknowledgements() health.Acknowledgements {
	all, err := health.ReadAcknowledgements(h.Data)
	if err != nil {
		h.Log.Warn("no evidence counts as acknowledged", "error", err)
	}
	return all
}

func (h *Handlers) acknowledgeEvidence(x *web.Exchange) error {
	_, err := operations.AcknowledgeEvidence.Run(x.Context(), h.Caller(x), h.Reader(), x.PostFormValue("evidence"))
	if err != nil {
		return err
	}
	return x.Redirect("/audit")
}
