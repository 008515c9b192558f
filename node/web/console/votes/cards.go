package votes

import (
	"path"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/logo"
	"pyvnode/node/operations"
	"pyvnode/node/text/locale"
	"pyvnode/node/web"
	"pyvnode/node/web/console/ballotpage"
	"pyvnode/node/web/console/site"
)

// cardSaver returns a function that saves a card for printing and sets *file to its file name.
func (h *Handlers) cardSaver(file *string) func(*cards.About, *cards.Voter) error {
	return func(about *cards.About, card *cards.Voter) (err error) {
		*file, err = h.Ballots.CardFiles(about.First).Keep(about, card)
		return err
	}
}

// setVotingPage sets the addresses, language and logo that are printed on cards.
func (h *Handlers) setVotingPage(x *web.Exchange, r *registry.Registry) (err error) {
	if i := h.Status().Invite(); i.Address != "" {
		r.Nodes = []string{i.Address}
	}
	r.Language, r.Page, r.ShortLinks = locale.Spoken(x.PostFormValue("language")), h.Ballots.VotingPage(), true
	if r.Logo, err = logo.Read(h.Data); err != nil {
		return err
	}
	return r.Check()
}

// sendCards responds with one of the card files, such as a replacement card.
func (h *Handlers) sendCards(x *web.Exchange) error {
	ballot, err := h.Ballots.FromPath(x, "roll")
	if err != nil {
		return err
	}
	x.AllowMoreTime()
	if err := h.Node.Address().Verify(x.Context()); err != nil {
		return err
	}
	name := x.PostFormValue("file")
	raw, err := operations.ReadCardFile.Run(x.Context(), h.Caller(x), h.Ballots.CardFiles(ballot.First()), operations.CardFile{Ballot: ballot.BallotStatus, Name: name})
	if err != nil {
		return err
	}
	if !strings.HasSuffix(name, ".html") {
		return x.SendFile(path.Base(name), "text/csv; charset=utf-8", raw)
	}
	if page := h.Ballots.VotingPage(); page != "" {
		// A file of release 0.1.0 cannot be rendered again, and keeps its address.
		if now, err := cards.RefreshSheets(raw, func(a *cards.About) { a.SetPage(page) }); err == nil && now != nil {
			raw = now
		}
	}
	return site.SendPrintable(x, raw)
}

func (h *Handlers) removeCards(x *web.Exchange) error {
	ballot, err := h.Ballots.FromPath(x, "roll")
	if err != nil {
		return err
	}
	for _, name := range []string{ballotpage.ListJobName(ballot.ID), moveJobName(ballot.ID)} {
		if j := h.Job(name); j != nil && !j.Over {
			return site.ErrJobRunning
		}
	}
	if !site.IsConfirmed(x) {
		return h.confirmCardRemoval(x, &ballot)
	}
	if err := operations.RemoveCardFiles.Do(x.Context(), h.Caller(x), h.Ballots.CardFiles(ballot.First()), ballot.BallotStatus); err != nil {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot"))
}

// confirmCardRemoval describes what will be lost and asks for confirmation.
func (h *Handlers) confirmCardRemoval(x *web.Exchange, b *ballotpage.View) error {
	files := h.Ballots.CardFiles(b.First())
	n, err := files.Count()
	if err != nil {
		return err
	}
	waiting := 0
	err = h.Elections(x).Voters(x.Context(), ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(one *ballots.Voter) error {
		if one.Card != nil && one.Stands == "" && one.Class != election.OffRoll {
			waiting++
		}
		return nil
	})
	if err != nil {
		return err
	}
	return site.ShowStep(x, site.Step{Do: "cards.remove", Of: b.Title, Back: "/elections/" + b.ID.String() + "/cards",
		Changes: []string{x.Text("cards.lost", "Count", n), x.Text("cards.waiting", "Count", waiting), x.Text("cards.still-valid")}})
}
