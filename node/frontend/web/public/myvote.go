package public

import (
	"net/http"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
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
	Safe    bool `json:"safe,omitempty"`     // see [ballots.SafetyOf]
	LeftOut bool `json:"left_out,omitempty"` // trustees decrypt, or officers have signed, a count without the vote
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
	var events []*published.StoryEvent
	var places []records.Place
	for i := range found {
		story := &all[i]
		story.StoryOf = found[i]
		counts := story.Counts()
		if counts == nil || (p.Status.Quorum == 0 && !p.Status.Sealed.Hides()) {
			// Either no vote counts, or the ballot has no cosigners and no tally still to be
			// decrypted. There is then no vote that could be safe or left out.
			continue
		}

		safety, err := ballots.SafetyOf(x.Context(), s.node.Elections(), p.Status.ID, counts.At)
		if err != nil {
			return nil, err
		}
		story.Safe = safety.Safe()
		story.LeftOut = safety.Outlook.LeftOut
		if p.Status.Quorum == 0 {
			continue
		}

		for n := range story.Events {
			if e := &story.Events[n]; e == counts || (e.Action == election.ActionRegister && e.Class == election.Administrative) {
				events = append(events, e)
				places = append(places, e.At)
			}
		}
	}

	standings, err := s.standings(x, places)
	for i := range standings {
		events[i].Standing = &standings[i]
	}
	return all, err
}
