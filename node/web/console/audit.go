package console

import (
	"pyvnode/node/access/users"
	"pyvnode/node/health"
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

func (c *console) showAudit(x *web.Exchange) error {
	data := auditData{Now: c.feed.currentID(), Status: c.status(), Saves: x.HasRole(users.Admin | users.Officer | users.Treasurer)}
	var err error
	if data.Last, err = c.Node.Audits().Last(); err != nil {
		data.Broken = problem.MessageOf(err)
	}
	return x.ShowPage("audit", data)
}

func (c *console) startAudit(x *web.Exchange) error {
	if err := c.withJournal(x, "audit begun", "", "", func() error { return c.Node.BeginAudit() }); err != nil {
		return err
	}
	return x.Redirect("/audit")
}

func (c *console) stopAudit(x *web.Exchange) error {
	err := c.withJournal(x, "audit stopped", "", "", func() error {
		c.Node.Audits().Stop()
		return nil
	})
	if err != nil {
		return err
	}
	return x.Redirect("/audit")
}
