package console

import (
	"bytes"

	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/web"
)

func (c *console) stolenKeyRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /network/key", Needs: users.Admin, Handle: func(x *web.Exchange) error { return c.showStolenKey(x, nil) }},
		{Pattern: "POST /network/key/dismiss", Needs: users.Admin, Handle: c.dismissKeyAlarm},
		{Pattern: "POST /network/key/revoke", Needs: users.Admin, Handle: c.revokeKey},
	}
}

// stolenKeyData is the data of the page "stolenkey".
type stolenKeyData struct {
	Problem  *problem.Problem
	Alarm    *health.Foreign  // nil if there is none
	Frozen   bool             // the key is revoked, or its log is frozen for another reason
	Refused  *problem.Problem // why the key cannot be revoked; nil if it can
	Warnings []string
}

func (c *console) showStolenKey(x *web.Exchange, failed error) (err error) {
	r := c.Node.Reader()
	own, _ := r.Own()
	data := stolenKeyData{Frozen: r.Store().EvidenceOf(own) != nil}
	if data.Alarm, err = health.ReadForeign(c.Data, own); err != nil {
		return err
	}
	if _, data.Warnings, err = c.Node.Revocation(); err != nil {
		data.Refused = explain.Error(err)
	}
	if failed != nil {
		data.Problem = explain.Error(failed)
	}
	return x.ShowPage("stolenkey", data)
}

func (c *console) dismissKeyAlarm(x *web.Exchange) error {
	err := c.withJournal(x, "key alarm dismissed", "", "", func() error {
		_, err := health.DismissForeign(c.Data)
		return err
	})
	if err != nil {
		return err
	}
	return x.Redirect("/network/key")
}

// revokeKey freezes the node's own log for good, so it requires a code besides the session.
func (c *console) revokeKey(x *web.Exchange) error {
	if !c.isConfirmed(x) {
		return x.Redirect("/network/key")
	}
	if err := c.proveFactor(x); err != nil {
		return c.showStolenKey(x, err)
	}
	own, _ := c.Node.Reader().Own()
	err := c.withJournal(x, "key revoked", own.String(), "", func() error {
		file, _, err := c.Node.Revocation()
		if err == nil {
			_, err = c.Node.Import(x.Context(), bytes.NewReader(file))
		}
		return err
	})
	if err != nil {
		return c.showStolenKey(x, err)
	}
	return x.Redirect("/network/key")
}
