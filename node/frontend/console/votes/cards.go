package votes

import (
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/logo"
)

// cardSaver returns a function that stores a new card's code, with the language chosen for it.
func cardSaver(x *web.Exchange, v *vault.Vault) func(*cards.About, *cards.Voter) error {
	return func(about *cards.About, card *cards.Voter) error {
		if card.Person.Language == "" {
			card.Language = about.Language
		}
		return registry.StoreCodes(x.Context(), v, about, *card)
	}
}

// setVotingPage sets the addresses, language and logo that are printed on cards.
func (h *Handlers) setVotingPage(x *web.Exchange, r *registry.Registry) (err error) {
	status := h.Status()
	if i := status.Invite(); i.Address != "" {
		r.Nodes = []string{i.Address}
	}
	r.Language, r.Page, r.ShortLinks = locale.Spoken(x.PostFormValue("language")), h.Ballots.VotingPage(), true
	if r.Logo, err = logo.Read(h.Data); err != nil {
		return err
	}
	return r.Check()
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
	if err := ballotops.DeleteCodes.Do(x.Context(), h.Caller(x), h.Data, ballot.BallotStatus); err != nil {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot"))
}

// confirmCardRemoval describes what will be lost and asks for confirmation.
func (h *Handlers) confirmCardRemoval(x *web.Exchange, b *ballotpage.View) error {
	out, _, err := h.printout(x, b)
	if err != nil {
		return err
	}
	out.Keep(func(v *cards.Voter) bool { return !v.Code.IsZero() })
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
		Changes: []string{x.Text("cards.lost", "Count", out.Cards), x.Text("cards.waiting", "Count", waiting), x.Text("cards.still-valid")}})
}
