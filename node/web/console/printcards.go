package console

import (
	"bytes"
	"strconv"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

func (c *console) printRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /elections/{ballot}/cards", Needs: users.Officer, Handle: c.showCards},
		{Pattern: "POST /elections/{ballot}/cards/print", Needs: users.Officer, Handle: c.printCards},
	}
}

// cardsData is the data of the page "cards".
type cardsData struct {
	ballotData
	Page              string           // the voting page
	Problem           *problem.Problem // why it does not work
	Doubt             string           // why phones cannot open it
	Cards, Missing    int
	Unmailable        int // cards of members without an email address
	Parts             []cardRange
	Printed, Outdated bool
	Files             bool // there are card files
}

// cardRange is the cards of one print job, counted from 1.
type cardRange struct{ First, Last int }

// printout returns the cards of a ballot, from the card files and the emailed codes.
func (c *console) printout(x *web.Exchange, b *ballotData) (out *registry.Printout, doubt string, err error) {
	x.AllowMoreTime()
	held, err := c.cardFiles(b.First()).Codes()
	if err != nil {
		return nil, "", err
	}
	err = c.withRegistry(x, func(r *registry.Registry) error {
		if r.Vault == nil {
			return vault.ErrLocked
		}
		if err := c.setVotingPage(x, r); err != nil {
			return err
		}
		emailed, err := c.Mail.Codes(x.Context(), r.Vault, b.First())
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

func (c *console) showCards(x *web.Exchange) error {
	b, err := c.ballotOf(x, "cards")
	if err != nil {
		return err
	}
	out, doubt, err := c.printout(x, &b)
	if err != nil {
		return err
	}
	files := c.cardFiles(b.First())
	names, err := files.List()
	if err != nil {
		return err
	}
	d := cardsData{ballotData: b, Page: c.Node.CastingPage(), Doubt: doubt, Cards: out.Cards, Missing: out.Missing, Files: len(names) > 0}
	if err := c.Node.Address().Verify(x.Context()); err != nil {
		d.Problem = explain.Error(err)
	}
	page, printed := files.Printed()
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

// printRequest selects the cards to print, and their form.
type printRequest struct {
	Find     string       `json:"find,omitempty"`     // only members with this voter ID, number or part of a name
	NoEmail  bool         `json:"no_email,omitempty"` // only members without an email address
	Part     *int         `json:"part,omitempty"`     // only this print job of a long roll, counted from 0
	Layout   cards.Layout `json:"layout,omitempty"`   // "small" for eight cards to a sheet
	Table    bool         `json:"table,omitempty"`    // CSV for a mail merge instead of HTML
	Untested bool         `json:"untested,omitempty"` // print although the address fails its test
}

func (c *console) printCards(x *web.Exchange) error {
	form := x.TypedForm()
	ask := printRequest{Find: form.Value("find"), NoEmail: form.Has("who", "no-email"), Layout: cards.Layout(form.Value("layout")),
		Table: form.Has("as", "table"), Untested: form.Value("untested") != ""}
	if form.Values.Has("part") {
		part, err := strconv.Atoi(form.Value("part"))
		if err != nil {
			part = -1 // no such part
		}
		ask.Part = &part
	}
	return c.sendPrintout(x, ask)
}

func (c *console) apiPrintCards(x *web.Exchange) error {
	var ask printRequest
	if err := x.ReadJSON(&ask); err != nil {
		return err
	}
	return c.sendPrintout(x, ask)
}

// sendPrintout responds with cards to print, or with a table for a mail merge.
func (c *console) sendPrintout(x *web.Exchange, ask printRequest) error {
	b, err := c.ballotOf(x, "cards")
	if err != nil {
		return err
	}
	out, _, err := c.printout(x, &b)
	if err == nil && !ask.Untested {
		err = c.Node.Address().Verify(x.Context())
	}
	if err != nil {
		return err
	}
	find, folded := strings.TrimSpace(ask.Find), vault.Fold(ask.Find)
	out.Keep(func(v *cards.Voter) bool {
		found := find == "" || v.VoterID == find || v.Person.Number == find || folded != "" && strings.Contains(vault.Fold(v.Person.Name), folded)
		return found && (!ask.NoEmail || lacksEmail(v))
	})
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
	err = c.withJournal(x, "election cards", b.ID.String(), problem.Plural(len(out.Voters), "card", "cards"), func() error {
		if err := write(&document, out.About, out.Voters); err != nil || find != "" {
			return err
		}
		return c.cardFiles(b.First()).SetPrinted(out.Page)
	})
	switch {
	case err != nil:
		return err
	case ask.Table:
		return x.SendFile("cards.csv", "text/csv; charset=utf-8", document.Bytes())
	}
	return c.sendPrintable(x, document.Bytes())
}
