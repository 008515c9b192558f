package ballotpage

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
)

// Minutes is the data of the page "minutes", which lists a meeting's results.
type Minutes struct {
	View
	PublicPage string           // URL of the public page; empty if this node serves none
	OwnLink    string           // the same page, for the user
	Summary    *ballots.Summary // nil until the meeting has closed
}

// SummaryOf returns a meeting's summary once its close is confirmed, and otherwise nil.
func (l *Loader) SummaryOf(x *web.Exchange, b View) (*ballots.Summary, error) {
	if b.Phase != election.PhaseClosed || !ballots.Settled(b.Final) {
		return nil, nil
	}
	return ballots.SummaryOf(x.Context(), l.Elections(x), ballots.BallotQuestion{Ballot: b.ID.String()}, nil)
}

// Signed reports whether a party has signed the summary.
func (d Minutes) Signed(party ledger.Origin) bool {
	return slices.Contains(d.Summary.Signed, party)
}

// MaySign reports whether the user can still sign for this node's party.
func (d Minutes) MaySign() bool {
	return d.Officer && !d.Summary.ReadOnly && slices.Contains(d.Summary.Signers, d.Node) && !d.Signed(d.Node) &&
		d.Summary.Decryption != election.DecryptionContradicted
}
