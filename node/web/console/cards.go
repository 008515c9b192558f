package console

import (
	"path"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/logo"
	"pyvnode/node/text/locale"
	"pyvnode/node/web"
)

// cardSaver returns a function that saves a card for printing and sets *file to its file name.
func (c *console) cardSaver(file *string) func(*cards.About, *cards.Voter) error {
	return func(about *cards.About, card *cards.Voter) (err error) {
		*file, err = c.cardFiles(about.First).Keep(about, card)
		return err
	}
}

// setVotingPage sets the addresses, language and logo that are printed on cards.
func (c *console) setVotingPage(x *web.Exchange, r *registry.Registry) (err error) {
	if i := c.status().Invite(); i.Address != "" {
		r.Nodes = []string{i.Address}
	}
	r.Language, r.Page, r.ShortLinks = locale.Spoken(x.PostFormValue("language")), c.votingPage(), true
	if r.Logo, err = logo.Read(c.Data); err != nil {
		return err
	}
	return r.Check()
}

// votingPage returns the address of the voting page, or "" if there is none.
func (c *console) votingPage() string {
	page := c.Node.CastingPage()
	if page == "" {
		return ""
	}
	return page + "/"
}

// cardFiles returns a ballot's card files, given its ID before any amendment.
func (c *console) cardFiles(ballot record.ContentID) registry.CardFiles {
	return registry.CardFilesOf(c.Data, ballot)
}

// sendCards responds with one of the card files, such as a replacement card.
func (c *console) sendCards(x *web.Exchange) error {
	ballot, err := c.ballotOf(x, "roll")
	if err != nil {
		return err
	}
	x.AllowMoreTime()
	if err := c.Node.Address().Verify(x.Context()); err != nil {
		return err
	}
	name := x.PostFormValue("file")
	var raw []byte
	err = c.withJournal(x, "election cards", ballot.ID.String(), "", func() (err error) {
		files := c.cardFiles(ballot.First())
		if _, err := files.Refresh(ballot.BallotStatus, name); err != nil {
			return err
		}
		raw, err = files.Read(name)
		return err
	})
	if err != nil {
		return err
	}
	if !strings.HasSuffix(name, ".html") {
		return x.SendFile(path.Base(name), "text/csv; charset=utf-8", raw)
	}
	if page := c.votingPage(); page != "" {
		// A file of release 0.1.0 cannot be rendered again, and keeps its address.
		if now, err := cards.RefreshSheets(raw, func(a *cards.About) { a.SetPage(page) }); err == nil && now != nil {
			raw = now
		}
	}
	return c.sendPrintable(x, raw)
}

// sendPrintable responds with a printable document. Its policy allows inline styles but no scripts.
func (c *console) sendPrintable(x *web.Exchange, document []byte) error {
	h := x.Answer.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'none'; frame-ancestors 'none'; base-uri 'none'; sandbox")
	h.Set("Content-Type", "text/html; charset=utf-8")
	_, _ = x.Answer.Write(document) // the client may be gone
	return nil
}

func (c *console) removeCards(x *web.Exchange) error {
	ballot, err := c.ballotOf(x, "roll")
	if err != nil {
		return err
	}
	for _, name := range []string{listJobName(ballot.ID), moveJobName(ballot.ID)} {
		if j := c.job(name); j != nil && !j.Over {
			return errJobRunning
		}
	}
	if !c.isConfirmed(x) {
		return c.confirmCardRemoval(x, &ballot)
	}
	if err := c.withJournal(x, "election cards removed", ballot.ID.String(), "", c.cardFiles(ballot.First()).Remove); err != nil {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot"))
}

// confirmCardRemoval describes what will be lost and asks for confirmation.
func (c *console) confirmCardRemoval(x *web.Exchange, b *ballotData) error {
	files := c.cardFiles(b.First())
	n, err := files.Count()
	if err != nil {
		return err
	}
	waiting := 0
	err = c.elections(x).Voters(x.Context(), ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(one *ballots.Voter) error {
		if one.Card != nil && one.Stands == "" && one.Class != election.OffRoll {
			waiting++
		}
		return nil
	})
	if err != nil {
		return err
	}
	return c.showStep(x, stepData{Do: "cards.remove", Of: b.Title, Back: "/elections/" + b.ID.String() + "/cards",
		Changes: []string{x.Text("cards.lost", "Count", n), x.Text("cards.waiting", "Count", waiting), x.Text("cards.still-valid")}})
}
