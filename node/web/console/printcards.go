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

// printCards responds with cards to print, or with a table for a mail merge.
func (c *console) printCards(x *web.Exchange) error {
	b, err := c.ballotOf(x, "cards")
	if err != nil {
		return err
	}
	out, _, err := c.printout(x, &b)
	if err == nil && x.PostFormValue("untested") == "" {
		err = c.Node.Address().Verify(x.Context())
	}
	if err != nil {
		return err
	}
	find, table := strings.TrimSpace(x.PostFormValue("find")), x.PostFormValue("as") == "table"
	folded := vault.Fold(find)
	out.Keep(func(v *cards.Voter) bool {
		found := find == "" || v.VoterID == find || v.Person.Number == find || folded != "" && strings.Contains(vault.Fold(v.Person.Name), folded)
		return found && (x.PostFormValue("who") != "no-email" || lacksEmail(v))
	})
	if x.PostForm.Has("part") {
		parts := out.Parts()
		out.Voters = nil
		if i, err := strconv.Atoi(x.PostFormValue("part")); err == nil && i >= 0 && i < len(parts) {
			out.Voters = parts[i]
		}
	}
	if len(out.Voters) == 0 {
		return web.BadRequest(x.Text("cards.nobody-help"), "%s", x.Text("cards.nobody"))
	}
	write := cards.Layout(x.PostFormValue("layout")).Write
	if table {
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
	case table:
		return x.SendFile("cards.csv", "text/csv; charset=utf-8", document.Bytes())
	}
	return c.sendPrintable(x, document.Bytes())
}
