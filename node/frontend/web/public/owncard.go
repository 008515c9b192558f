package public

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
)

// ownCardData is what the page "owncard" shows. owncard.js makes the card in the browser, and sends nothing.
type ownCardData struct {
	Network ledger.Hash
	Ballots []ballots.ListedBallot // official ballots that are not closing or closed
}

func (s *castingServer) showOwnCard(x *web.Exchange) error {
	all, err := s.node.Elections().List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	s.hideTitles(x, all)
	slices.Reverse(all) // the newest first
	return x.ShowPage("owncard", ownCardData{s.node.Ledger().Genesis().Network(), slices.DeleteFunc(all, func(b ballots.ListedBallot) bool {
		return !b.Official || (b.Phase != election.PhaseDefined && b.Phase != election.PhaseOpen)
	})})
}
