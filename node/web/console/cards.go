package console

import (
	"cmp"
	"path"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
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

// setVotingPage sets the addresses and language that are printed on cards. The page comes from the
// form, and defaults to the public address, which must pass its test.
func (c *console) setVotingPage(x *web.Exchange, r *registry.Registry) error {
	if i := c.status().Invite(); i.Address != "" {
		r.Nodes = []string{i.Address}
	}
	r.Language = locale.Spoken(x.PostFormValue("language"))
	r.Page = cmp.Or(strings.TrimSpace(x.PostFormValue("page")), c.votingPage())
	if r.ShortLinks = r.Page != "" && strings.TrimSuffix(r.Page, "/") == c.Node.CastingPage(); r.ShortLinks {
		x.AllowMoreTime()
		if err := c.Node.Address().Verify(x.Context()); err != nil {
			return err
		}
	}
	return r.Check()
}

// votingPage returns the address of the casting page of this node; empty without one.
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

// sendCards answers with cards to print, or with a file for mail merge.
func (c *console) sendCards(x *web.Exchange) error {
	ballot, err := c.ballotOf(x, "roll")
	if err != nil {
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
	return x.Redirect("/elections/" + x.PathValue("ballot") + "/voters")
}

// confirmCardRemoval describes what will be lost and asks for confirmation.
func (c *console) confirmCardRemoval(x *web.Exchange, b *ballotData) error {
	files := c.cardFiles(b.First())
	names, err := files.List()
	if err != nil {
		return err
	}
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
	return c.showStep(x, stepData{Do: "roll.remove", Of: b.Title, Back: "/elections/" + b.ID.String() + "/voters",
		Changes: []string{x.Text("roll.lost", "Count", n, "Files", len(names)), x.Text("roll.waiting", "Count", waiting), x.Text("roll.one-by-one")}})
}
