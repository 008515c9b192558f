package console

import (
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/web"
)

func (c *console) keyPartRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /elections/{ballot}/key", Handle: c.showKeyPart},
		{Pattern: "POST /elections/{ballot}/key/save", Handle: c.saveKeyPart},
		{Pattern: "POST /elections/{ballot}/key/restore", MaxBody: web.MaxUpload, Handle: c.restoreKeyPart},
		{Pattern: "POST /elections/{ballot}/key/forget", Handle: c.forgetKeyPart},
	}
	for i := range routes {
		routes[i].Needs = users.Officer
	}
	return routes
}

// keyPartData is the data of the page "keypart": this party's key share of a secret ballot.
type keyPartData struct {
	ballotData
	*ballots.KeyPart
	Kept    bool
	Problem *problem.Problem
}

func (c *console) keyPartOf(x *web.Exchange) (*keyPartData, error) {
	b, err := c.ballotOf(x, "keypart")
	if err != nil {
		return nil, err
	}
	data := &keyPartData{ballotData: b}
	if data.KeyPart, err = ballots.KeyPartOf(b.BallotStatus, trustee.In(c.dataOf(b.Ended))); err != nil {
		return nil, err
	}
	data.Kept, err = data.KeyPart.Kept()
	return data, err
}

func (c *console) showKeyPart(x *web.Exchange) error {
	data, err := c.keyPartOf(x)
	if err != nil {
		return err
	}
	return x.ShowPage("keypart", data)
}

// showKeyPartProblem shows the page again, and says what is wrong.
func (c *console) showKeyPartProblem(x *web.Exchange, data *keyPartData, err error) error {
	data.Problem = explain.Error(err)
	return x.ShowPage("keypart", data)
}

// saveKeyPart responds with a copy of the trustee's secret. A threshold of such files decrypts
// every vote, so it requires a TOTP code besides the session.
func (c *console) saveKeyPart(x *web.Exchange) error {
	data, err := c.keyPartOf(x)
	if err != nil {
		return err
	}
	if err := c.proveFactor(x); err != nil {
		return c.showKeyPartProblem(x, data, err)
	}
	var raw []byte
	err = c.withJournal(x, "trustee save", data.ID.String(), "", func() (err error) {
		raw, err = data.Copy()
		return err
	})
	if err != nil {
		return err
	}
	return x.SendFile("part of the key "+data.Short()+".json", "application/json", raw)
}

func (c *console) restoreKeyPart(x *web.Exchange) error {
	data, err := c.keyPartOf(x)
	if err != nil {
		return err
	}
	raw, err := c.readUpload(x, "file")
	if err != nil {
		return c.showKeyPartProblem(x, data, err)
	}
	secret, err := trustee.Parse(raw)
	if err != nil {
		return c.showKeyPartProblem(x, data, web.BadRequest("take the copy that this party saved", "%v", err))
	}
	err = c.withJournal(x, "trustee restore", data.ID.String(), "", func() error { return data.Restore(x.Context(), secret) })
	if err != nil {
		return c.showKeyPartProblem(x, data, err)
	}
	return x.Redirect("/elections/" + data.ID.String())
}

func (c *console) forgetKeyPart(x *web.Exchange) error {
	data, err := c.keyPartOf(x)
	if err != nil {
		return err
	}
	if !c.isConfirmed(x) && data.Kept && !data.Needed() {
		step := stepData{Do: "keypart.forget", Of: data.Title, Back: "/elections/" + data.ID.String() + "/key",
			Changes: []string{x.Text("keypart.forgets"), x.Text("keypart.forgets-copies")}}
		if data.OwesProof() {
			step.Warnings = []string{x.Text("keypart.unproved")}
		}
		return c.showStep(x, step)
	}
	err = c.withJournal(x, "trustee forget", data.ID.String(), "", func() error { return data.Forget(x.Context(), false) })
	if err != nil {
		return c.showKeyPartProblem(x, data, err)
	}
	return x.Redirect("/elections/" + data.ID.String() + "/key")
}
