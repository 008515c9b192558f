package public

import (
	"net/http"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// myVoteData is what the page "myvote" shows. vote.js finds the vote in the browser.
type myVoteData struct {
	*published.Published
	Network  ledger.Hash
	Verdicts []election.Words
	Cast     string
	Desks    bool // votes can be cast at desks
	ReadsAll bool // the visitor may fetch any receipt, and not only that of their card
	// Printed are the IDs that the cards of this ballot can have on them: those of all its versions,
	// or of its meeting's.
	Printed []record.ContentID
}

func (s *server) showMyVote(x *web.Exchange) error {
	p, err := s.pageOf(x)
	if err != nil {
		return err
	}
	if p.Status.IsMeeting { // each item has its own page
		return x.Redirect("/" + x.Language + "/elections/" + p.Status.ID.String())
	}
	data := myVoteData{Published: p, Network: s.node.Ledger().Genesis().Network(), Verdicts: election.Catalogue, Desks: len(p.Status.Desks) > 0}
	data.Cast = linksFor(x, s.node).cast
	data.ReadsAll = s.readsAll(x)
	issuer := p
	if of := p.Status.ItemOf; of != nil {
		if issuer, err = s.ballots.get(x.Context(), of.String()); err != nil {
			return err
		}
	}
	data.Printed = append(slices.Clone(issuer.Status.Amends), issuer.Status.ID)
	return x.ShowPage("myvote", data)
}

// standingStory is a voter's history with its confirmation level.
type standingStory struct {
	published.StoryOf
	Safe    bool `json:"safe,omitempty"`     // the vote, the registration and the opening are confirmed, and the count accepts it
	LeftOut bool `json:"left_out,omitempty"` // trustees decrypt a sum without the vote
}

// sendVoterBucket answers with a bucket of voters, one of whom is the wanted one: see [published.Published].
func (s *server) sendVoterBucket(x *web.Exchange) error {
	p, err := s.ballotOf(x)
	if err != nil {
		return err
	}
	prefix, ok := strings.CutPrefix(x.PathValue("bucket"), "b")
	found, fits := p.Bucket(prefix)
	if !ok || !fits {
		return &web.Refusal{Status: http.StatusNotFound, Reason: "no-such-bucket", Text: "error.page"}
	}
	stories, err := s.storiesWithStandings(x, p, found)
	if err != nil {
		return err
	}
	return x.SendJSON(web.Rows[standingStory]{Rows: stories})
}

// storiesWithStandings adds the confirmation levels to voters' histories.
func (s *server) storiesWithStandings(x *web.Exchange, p *published.Published, found []published.StoryOf) ([]standingStory, error) {
	all := make([]standingStory, len(found))
	outlookOf := s.outlooks(x, p.Status)
	var places []records.Place
	var set []func(*records.Standing)
	for i := range found {
		s := &all[i]
		s.StoryOf = found[i]
		counts := s.Counts()
		if counts == nil || p.Status.Opened == nil {
			continue
		}
		outlook, err := outlookOf(counts.At)
		if err != nil {
			return nil, err
		}
		if s.LeftOut = outlook.LeftOut; p.Status.Quorum == 0 {
			continue
		}
		s.Safe = outlook.Accepted()
		for n := range s.Events {
			if e := &s.Events[n]; e == counts || e.Action == election.ActionRegister && e.Class == election.Administrative {
				places = append(places, e.At)
				set = append(set, func(at *records.Standing) {
					e.Standing = at
					s.Safe = s.Safe && at.State == records.Confirmed
				})
			}
		}
		places = append(places, p.Status.Opened.Place)
		set = append(set, func(at *records.Standing) { s.Safe = s.Safe && at.State == records.Confirmed })
	}
	standings, err := s.standings(x, places)
	for i := range standings {
		set[i](&standings[i])
	}
	return all, err
}

// outlooks returns a function that says whether the count can still refuse a vote that it accepts now.
func (s *server) outlooks(x *web.Exchange, b *ballots.BallotStatus) func(records.Place) (livetally.Outlook, error) {
	reader, ok := s.node.Elections().(ballots.OutlookReader)
	return func(vote records.Place) (livetally.Outlook, error) {
		if counted := b.Phase == election.PhaseClosed && !b.Sealed.Hides(); counted || !ok {
			return livetally.Outlook{Pending: !counted}, nil
		}
		return reader.Outlook(x.Context(), b.ID, vote)
	}
}
