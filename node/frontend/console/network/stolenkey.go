package network

import (
	"bytes"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) stolenKeyRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /network/key", Needs: users.Admin, Handle: func(x *web.Exchange) error { return h.showStolenKey(x, nil) }},
		{Pattern: "POST /network/key/dismiss", Needs: users.Admin, Handle: h.dismissKeyAlarm},
		{Pattern: "POST /network/key/revoke", Needs: users.Admin, Handle: h.revokeKey},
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

func (h *Handlers) showStolenKey(x *web.Exchange, failed error) (err error) {
	r := h.Reader()
	own, _ := r.Own()
	data := stolenKeyData{Frozen: r.Store().EvidenceOf(own) != nil}
	if data.Alarm, err = health.ReadForeign(h.Data, own); err != nil {
		return err
	}
	if _, data.Warnings, err = h.Node.Revocation(); err != nil {
		data.Refused = explain.Error(err)
	}
	if failed != nil {
		data.Problem = explain.Error(failed)
	}
	return x.ShowPage("stolenkey", data)
}

func (h *Handlers) dismissKeyAlarm(x *web.Exchange) error {
	err := operations.DismissKeyAlarm.Do(x.Context(), h.Caller(x), h.Data, operations.None{})
	if err != nil {
		return err
	}
	return x.Redirect("/network/key")
}

// revokeKey freezes the node's own log for good, so it requires a code besides the session.
func (h *Handlers) revokeKey(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return x.Redirect("/network/key")
	}
	if err := site.ProveFactor(x); err != nil {
		return h.showStolenKey(x, err)
	}
	own, _ := h.Reader().Own()
	err := operations.RevokeKey.Do(x.Context(), h.Caller(x), own.String(), func(*operations.Note) error {
		file, _, err := h.Node.Revocation()
		if err == nil {
			_, err = h.Node.Import(x.Context(), bytes.NewReader(file))
		}
		return err
	})
	if err != nil {
		return h.showStolenKey(x, err)
	}
	return x.Redirect("/network/key")
}
