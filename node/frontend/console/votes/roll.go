package votes

import (
	"bytes"
	"errors"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) rollRoutes() []web.Route {
	return site.Require(users.Officer, []web.Route{
		{Pattern: "GET /elections/{ballot}/voters", Handle: h.showRoll},
		{Pattern: "POST /elections/{ballot}/voters", Handle: h.showRoll},
		{Pattern: "POST /elections/{ballot}/voters/table", Handle: h.sendRollTable},
		{Pattern: "POST /elections/{ballot}/voters/reminders", Handle: h.sendReminders},
		{Pattern: "GET /elections/{ballot}/voter/{reg}", Handle: h.showVoter},
		{Pattern: "POST /elections/{ballot}/voter/{reg}/card", Handle: h.reissueCard},
		{Pattern: "POST /elections/{ballot}/voter/{reg}/proxy", Handle: h.giveProxy},
		{Pattern: "POST /elections/{ballot}/proxy", Handle: h.giveProxy},
		{Pattern: "POST /voters/person/{id}/register", Handle: h.registerPerson},
		{Pattern: "GET /elections/{ballot}/move", Handle: h.showMove},
		{Pattern: "POST /elections/{ballot}/move", MaxBody: web.MaxUpload, Handle: h.moveVoters},
		{Pattern: "GET /api/parts/elections/{ballot}/move", Quiet: true, Handle: h.followMove},
		{Pattern: "GET /elections/{ballot}/add", Handle: h.showAddMember},
		{Pattern: "POST /elections/{ballot}/add", Handle: h.addMember},
		{Pattern: "GET /elections/{ballot}/list", Handle: h.showList},
		{Pattern: "POST /elections/{ballot}/list", MaxBody: 2 * web.MaxUpload, Handle: h.checkList},
		{Pattern: "POST /elections/{ballot}/list/enter", MaxBody: 2 * web.MaxUpload, Handle: h.enterList},
		{Pattern: "GET /api/parts/elections/{ballot}/list", Quiet: true, Handle: h.followList},
		{Pattern: "POST /elections/{ballot}/cards/remove", Handle: h.removeCards},
	})
}

// rollData is the data of the page "roll", which lists the voters of a ballot.
type rollData struct {
	ballotpage.View
	Open     bool // the vault is unlocked, so the page shows names
	Find     string
	NotVoted bool
	// Voters holds the voters on the current page.
	Voters []registry.NamedVoter
	All    int
	Next   int // where the next page begins; 0 at the end
}

// Moves reports whether the user can move voters to another desk, or to cards.
func (d rollData) Moves() bool { return d.Registers() && d.Closing == nil && len(d.VotingWays()) > 1 }

// showRoll lists voters. Searches are private, so they come in a POST request.
func (h *Handlers) showRoll(x *web.Exchange) error {
	b, err := h.Ballots.FromPath(x, "roll")
	if err != nil {
		return err
	}
	if b.IsMeeting {
		return x.Redirect(b.Path() + "/attendance")
	}
	data := rollData{View: b, Find: x.TypedForm().Value("find"), NotVoted: x.FormValue("show") == "not-voted"}
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		of, after := registry.OfVoters{Ballot: b.ID.String(), NotVoted: data.NotVoted, Find: data.Find}, site.PageStart(x)
		if data.Voters, data.All, err = r.VoterPage(x.Context(), of, after, web.DefaultRows, nil); err != nil {
			return err
		}
		if end := after + len(data.Voters); end < data.All {
			data.Next = end
		}
		data.Open = r.Vault != nil
		return x.ShowPage("roll", data)
	})
}

// sendRollTable responds with a table of voters and their phone numbers, for reminding them.
func (h *Handlers) sendRollTable(x *web.Exchange) error {
	of := registry.OfVoters{Ballot: x.PathValue("ballot"), NotVoted: x.PostFormValue("show") == "not-voted"}
	var out bytes.Buffer
	err := h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if r.Vault == nil {
			return vault.ErrLocked
		}
		voters, err := ballotops.ExportVoters.Run(x.Context(), h.Caller(x), r, of)
		return errors.Join(err, registry.WriteVoters(&out, voters))
	})
	if err != nil {
		return err
	}
	return x.SendFile("voters.csv", "text/csv; charset=utf-8", out.Bytes())
}

// sendReminders answers with reminders to those who have not voted: a file for a mail merge, or letters to print.
func (h *Handlers) sendReminders(x *web.Exchange) error {
	ballot, letters := x.PathValue("ballot"), x.PostFormValue("as") == "letters"
	var out []byte
	err := h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if err := h.setVotingPage(x, r); err != nil {
			return err
		}
		reminders, err := ballotops.RemindVoters.Run(x.Context(), h.Caller(x), r, ballot)
		if err != nil {
			return err
		}
		if letters {
			out, err = reminders.Letters()
		} else {
			out, err = reminders.Table()
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case letters:
		return site.SendPrintable(x, out)
	}
	return x.SendFile("reminders.csv", "text/csv; charset=utf-8", out)
}
