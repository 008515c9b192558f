package votes

import (
	"bytes"
	"strconv"
	"strings"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

func (h *Handlers) printRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /elections/{ballot}/cards", Needs: users.Officer, Handle: h.showCards},
		{Pattern: "POST /elections/{ballot}/cards/print", Needs: users.Officer, Handle: h.printCards},
	}
}

// cardsData is the data of the page "cards".
type cardsData struct {
	ballotpage.View
	Page string // the voting page
	// Problem says why the voting page does not work.
	Problem *problem.Problem
	// Doubt says why phones cannot open the voting page.
	Doubt             string
	Cards, Missing    int
	Unmailable        int // cards of members without an email address
	Parts             []cardRange
	Printed, Outdated bool
	Stored            bool // the node keeps codes
}

// cardRange is the cards of one print job, counted from 1.
type cardRange struct{ First, Last int }

// printout returns the cards of a ballot, from the stored and the emailed codes.
func (h *Handlers) printout(x *web.Exchange, b *ballotpage.View) (out *registry.Printout, doubt string, err error) {
	x.AllowMoreTime()
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		held, err := registry.Codes(r.Vault, b.First())
		if err != nil {
			return err
		}
		if err := h.setVotingPage(x, r); err != nil {
			return err
		}
		emailed, err := h.Mail.Codes(x.Context(), r.Vault, b.First())
		if err != nil {
			return err
		}
		doubt = r.Doubt()
		out, err = r.Reprint(x.Context(), b.ID.String(), append(held, emailed...), nil)
		return err
	})
	return out, doubt, err
}

func lacksEmail(v *cards.Voter) bool { return v.Person.Email == "" }

func (h *Handlers) showCards(x *web.Exchange) error {
	b, err := h.Ballots.FromPath(x, "cards")
	if err != nil {
		return err
	}
	out, doubt, err := h.printout(x, &b)
	if err != nil {
		return err
	}
	d := cardsData{View: b, Page: h.Node.CastingPage(), Doubt: doubt, Cards: out.Cards, Missing: out.Missing, Stored: registry.HasCodes(h.Data, b.First())}
	if err := h.Node.Address().Verify(x.Context()); err != nil {
		d.Problem = explain.Error(err)
	}
	page, printed := h.Ballots.CardFiles(b.First()).Printed()
	d.Printed, d.Outdated = printed, printed && page != out.Page
	last := 0
	for _, part := range out.Parts() {
		d.Parts = append(d.Parts, cardRange{last + 1, last + len(part)})
		last += len(part)
	}
	out.Keep(lacksEmail)
	d.Unmailable = out.Cards
	return x.ShowPage("cards", d)
}

// PrintRequest selects the cards to print, and their form.
type PrintRequest struct {
	Find     string       `json:"find,omitempty"`     // only members with this voter ID, number or part of a name
	NoEmail  bool         `json:"no_email,omitempty"` // only members without an email address
	Part     *int         `json:"part,omitempty"`     // only this print job of a long roll, counted from 0
	Layout   cards.Layout `json:"layout,omitempty"`   // "small" for eight cards to a sheet
	Table    bool         `json:"table,omitempty"`    // CSV for a mail merge instead of HTML
	Untested bool         `json:"untested,omitempty"` // print although the address fails its test

	voter      string // only exactly this voter ID
	notEmailed bool   // only members whose card is neither emailed nor queued
}

func (h *Handlers) printCards(x *web.Exchange) error {
	form := x.TypedForm()
	ask := PrintRequest{Find: form.Value("find"), NoEmail: form.Has("who", "no-email"), Layout: cards.Layout(form.Value("layout")),
		Table: form.Has("as", "table"), Untested: form.Value("untested") != "", voter: form.Value("voter")}
	ask.notEmailed = form.Has("who", "not-emailed")
	if form.Values.Has("part") {
		part, err := strconv.Atoi(form.Value("part"))
		if err != nil {
			part = -1 // no such part
		}
		ask.Part = &part
	}
	return h.sendPrintout(x, ask)
}

func (h *Handlers) apiPrintCards(x *web.Exchange) error {
	var ask PrintRequest
	if err := x.ReadJSON(&ask); err != nil {
		return err
	}
	return h.sendPrintout(x, ask)
}

// sendPrintout responds with cards to print, or with a table for a mail merge.
func (h *Handlers) sendPrintout(x *web.Exchange, ask PrintRequest) error {
	b, err := h.Ballots.FromPath(x, "cards")
	if err != nil {
		return err
	}
	out, _, err := h.printout(x, &b)
	if err == nil && !ask.Untested {
		err = h.Node.Address().Verify(x.Context())
	}
	if err != nil {
		return err
	}
	if ask.notEmailed {
		if err := h.dropEmailed(x, out); err != nil {
			return err
		}
	}
	out.Keep(ask.filter())
	if ask.Part != nil {
		parts := out.Parts()
		out.Voters = nil
		if i := *ask.Part; i >= 0 && i < len(parts) {
			out.Voters = parts[i]
		}
	}
	if len(out.Voters) == 0 {
		return web.BadRequest(x.Text("cards.nobody-help"), "%s", x.Text("cards.nobody"))
	}
	write := ask.Layout.Write
	if ask.Table {
		write = cards.Write
	}
	var document bytes.Buffer
	err = ballotops.PrintCards.Do(x.Context(), h.Caller(x), out, func() error {
		if err := write(&document, out.About, out.Voters); err != nil || strings.TrimSpace(ask.Find) != "" || ask.voter != "" {
			return err
		}
		return h.Ballots.CardFiles(b.First()).SetPrinted(out.Page)
	})
	switch {
	case err != nil:
		return err
	case ask.Table:
		return x.SendFile("cards.csv", "text/csv; charset=utf-8", document.Bytes())
	}
	return site.SendPrintable(x, document.Bytes())
}

// filter returns a function that reports whether the request selects a voter's card.
func (ask PrintRequest) filter() func(*cards.Voter) bool {
	find := strings.TrimSpace(ask.Find)
	folded := vault.Fold(ask.Find)
	return func(v *cards.Voter) bool {
		switch {
		case ask.voter != "" && v.VoterID != ask.voter:
			return false
		case ask.NoEmail && !lacksEmail(v):
			return false
		case find == "" || v.VoterID == find || v.Person.Number == find:
			return true
		}
		return folded != "" && strings.Contains(vault.Fold(v.Person.Name), folded)
	}
}

// dropEmailed removes the cards that have been emailed, or are about to be.
func (h *Handlers) dropEmailed(x *web.Exchange, out *registry.Printout) error {
	ask := mail.Mailing{Kind: mail.Card, Of: out.Ballot.ID.String(), DryRun: true}
	report, err := serviceops.SendMail.Run(x.Context(), h.Caller(x), mail.Sender{Service: h.Mail}, ask)
	if err != nil {
		return err
	}

	emailed := map[string]bool{}
	for _, r := range report.Recipients {
		emailed[r.ID] = r.State == mail.Queued || r.State == mail.Accepted
	}
	out.Keep(func(v *cards.Voter) bool { return !emailed[v.VoterID] })
	return nil
}

// APIRoutes returns the API routes for printing cards.
func (h *Handlers) APIRoutes() []web.Route {
	return []web.Route{
		{Pattern: "POST /api/v1/elections/{ballot}/cards", Needs: users.Officer, Handle: h.apiPrintCards},
	}
}
