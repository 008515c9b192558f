package console

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

// minutesData is the data of the page "minutes", which lists a meeting's results.
type minutesData struct {
	ballotData
	PublicPage string           // URL of the public page; empty if this node serves none
	Summary    *ballots.Summary // nil until the meeting has closed
}

func (c *console) showMinutes(x *web.Exchange, b ballotData) (err error) {
	data := minutesData{ballotData: b, PublicPage: c.resultPage(b)}
	if data.Summary, err = c.summaryOf(x, b); err != nil {
		return err
	}
	return x.ShowPage("minutes", data)
}

// summaryOf returns a meeting's summary once its close is confirmed, and otherwise nil.
func (c *console) summaryOf(x *web.Exchange, b ballotData) (*ballots.Summary, error) {
	if b.Phase != election.PhaseClosed || b.Final == ballots.Provisional {
		return nil, nil
	}
	return ballots.SummaryOf(x.Context(), c.elections(x), ballots.BallotQuestion{Ballot: b.ID.String()}, nil)
}

// Signed reports whether a party has signed the summary.
func (d minutesData) Signed(party ledger.Origin) bool {
	return slices.Contains(d.Summary.Signed, party)
}

// MaySign reports whether the user can still sign for this node's party.
func (d minutesData) MaySign() bool {
	return d.Officer && slices.Contains(d.Summary.Signers, d.Node) && !d.Signed(d.Node) &&
		d.Summary.Decryption != election.DecryptionContradicted
}
