package votes

import (
	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) keyPartRoutes() []web.Route {
	return site.Require(users.Officer, []web.Route{
		{Pattern: "GET /elections/{ballot}/key", Handle: h.showKeyPart},
		{Pattern: "POST /elections/{ballot}/key/save", Handle: h.saveKeyPart},
		{Pattern: "POST /elections/{ballot}/key/restore", MaxBody: web.MaxUpload, Handle: h.restoreKeyPart},
		{Pattern: "POST /elections/{ballot}/key/forget", Handle: h.forgetKeyPart},
	})
}

// keyPartData is the data of the page "keypart": this party's key share of a secret ballot.
type keyPartData struct {
	ballotpage.View
	*ballots.KeyPart
	Kept    bool
	Problem *problem.Problem
}

func (h *Handlers) keyPartOf(x *web.Exchange) (*keyPartData, error) {
	b, err := h.Ballots.FromPath(x, "keypart")
	if err != nil {
		return nil, err
	}
	data := &keyPartData{View: b}
	if data.KeyPart, err = ballots.KeyPartOf(b.BallotStatus, trustee.In(h.dataOf(b.Ended))); err != nil {
		return nil, err
	}
	data.Kept, err = data.KeyPart.Kept()
	return data, err
}

func (h *Handlers) showKeyPart(x *web.Exchange) error {
	data, err := h.keyPartOf(x)
	if err != nil {
		return err
	}
	return x.ShowPage("keypart", data)
}

// showKeyPartProblem shows the page again, and says what is wrong.
func (h *Handlers) showKeyPartProblem(x *web.Exchange, data *keyPartData, err error) error {
	data.Problem = explain.Error(err)
	return x.ShowPage("keypart", data)
}

// saveKeyPart responds with a copy of the trustee's secret. A threshold of such files decrypts
// every vote, so it requires a TOTP code besides the session.
func (h *Handlers) saveKeyPart(x *web.Exchange) error {
	data, err := h.keyPartOf(x)
	if err != nil {
		return err
	}
	if err := site.ProveFactor(x); err != nil {
		return h.showKeyPartProblem(x, data, err)
	}
	var raw []byte
	err = ballotops.SaveKeyShare.Do(x.Context(), h.Caller(x), data.KeyPart, ballotops.ShareCopy{Save: func(share []byte) error {
		raw = share
		return nil
	}})
	if err != nil {
		return err
	}
	return x.SendFile("part of the key "+data.Short()+".json", "application/json", raw)
}

func (h *Handlers) restoreKeyPart(x *web.Exchange) error {
	data, err := h.keyPartOf(x)
	if err != nil {
		return err
	}
	raw, err := site.ReadUpload(x, "file")
	if err != nil {
		return h.showKeyPartProblem(x, data, err)
	}
	err = ballotops.RestoreKeyShare.Do(x.Context(), h.Caller(x), data.KeyPart, ballotops.ShareCopy{
		Content:    raw,
		Passphrase: func() (string, error) { return x.PostFormValue("passphrase"), nil },
	})
	if err != nil {
		return h.showKeyPartProblem(x, data, err)
	}
	return x.Redirect("/elections/" + data.ID.String())
}

func (h *Handlers) forgetKeyPart(x *web.Exchange) error {
	data, err := h.keyPartOf(x)
	if err != nil {
		return err
	}
	if !site.IsConfirmed(x) && data.Kept && !data.Needed() {
		step := site.Step{Do: "keypart.forget", Of: data.Title, Back: "/elections/" + data.ID.String() + "/key",
			Changes: []string{x.Text("keypart.forgets"), x.Text("keypart.forgets-copies")}}
		if data.OwesProof() {
			step.Notes = []string{x.Text("keypart.unproved")}
			step.Risk = x.Text("keypart.unproved-risk")
		}
		return site.ShowStep(x, step)
	}
	givesUpProof := site.IsConfirmed(x) && !data.Needed() // the console never offers to give up the count
	err = ballotops.ForgetKeyShare.Do(x.Context(), h.Caller(x), data.KeyPart, givesUpProof)
	if err != nil {
		return h.showKeyPartProblem(x, data, err)
	}
	return x.Redirect("/elections/" + data.ID.String() + "/key")
}

// dataOf returns the data directory of an earlier network, or the node's own for a zero ID.
func (h *Handlers) dataOf(ended ledger.Hash) string {
	for _, e := range h.Node.Earlier() {
		if e.Genesis.Network() == ended {
			return e.Data
		}
	}
	return h.Data
}
