package ballots

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// checkRollWeights looks for rare weights on the roll of a secret ballot. Once people have voted, the
// officer could only choose between revealing their votes and having no result.
func (o *OfficeReader) checkRollWeights(ctx context.Context, p *recordPlan, s *ballotState) error {
	if s.Sealed == nil || !s.Weights {
		return nil
	}
	votes, err := o.publicVotes(ctx, s, isActive)
	if rare := trustee.RareWeights(votes); len(rare) > 0 {
		harm := fmt.Sprintf("fewer than %d voters have %s. Weights are public, so the totals can show how these people voted",
			trustee.LeastVotes, weightList(rare))
		p.riskSideEffect(RevealsVotes, sideEffect{
			reason: "reveals-votes",
			harm:   harm,
			hint:   "define a recorded vote instead, or accept the risk",
		})
	}
	return err
}

// warnOfClosing warns if ending a secret ballot now could reveal votes.
func (o *OfficeReader) warnOfClosing(ctx context.Context, p *recordPlan, s *ballotState) error {
	if s.Sealed == nil {
		return nil
	}
	exposure, votes, err := o.exposure(ctx, s, time.Now())
	if err != nil || !exposure.Any() {
		return err
	}
	p.warnOfExposure(exposure, votes)

	if lacksKey, err := o.lacksKeyShares(ctx, s); err != nil || lacksKey {
		return err // there is no decryption to approve until the key is restored
	}
	if p.NeedsApproval = s.SoleTrustee(); p.NeedsApproval {
		p.warns("decrypting the totals needs your approval")
	} else {
		p.warns("the count will not open by itself: it waits for the officers of %d trustees", s.Sealed.Threshold)
	}
	return nil
}

// exposure returns how the totals could reveal votes if voting ends at the given time, and the number
// of votes.
func (o *OfficeReader) exposure(ctx context.Context, s *ballotState, closing time.Time) (trustee.Exposure, int, error) {
	votes, err := o.publicVotes(ctx, s, func(r *election.RegState) bool { return r.Decides && r.Stands == election.ActionCast })
	exposure := trustee.Turnout{
		Item:       s.Item != nil,
		Weighted:   s.Weights && !o.tallies.WeightsAccepted(s.ID),
		Votes:      votes,
		Roll:       int(rollOf(s.word).Registered.Number),
		Closing:    closing,
		PlannedEnd: s.course.Plan.Closes,
	}.Exposure()
	own, _ := o.secret(s.ID) // the ballot's status reports damage
	exposure.Restored = trustee.WaitsAfterRestore(s.Definition, own, o.Gaps(s.ID))
	return exposure, len(votes), err
}

// warnOfExposure warns of the ways in which the totals could reveal individual votes.
func (p *recordPlan) warnOfExposure(e trustee.Exposure, votes int) {
	if e.FewVotes {
		p.warnOfRisk(RevealsVotes, "few people voted (%s, including any by proxy): the totals can show how each of them voted", problem.Plural(votes, "vote", "votes"))
	}
	if len(e.RareWeights) > 0 {
		p.warnOfRisk(RevealsVotes, "fewer than %d people voted with %s. Weights are public, so the totals can show how these people voted",
			trustee.LeastVotes, weightList(e.RareWeights))
	}
	if e.Restored {
		p.warnOfRisk(RevealsVotes, "this node's key was restored from a backup or a copy. If the old computer has published totals of this vote already, "+
			"do not decrypt: the difference between two totals shows how people voted")
	}
	if e.EarlyClose {
		p.warnOfRisk(RevealsVotes, "voting ends before the planned time, and at least half of the voters have not voted: "+
			"if somebody cast most of the votes with kept cards, the totals show them how the others voted")
	}
}

// publicVotes returns who casts the vote of each matching registration, and its weight.
func (o *OfficeReader) publicVotes(ctx context.Context, s *ballotState, match func(*election.RegState) bool) (votes []trustee.Vote, err error) {
	registrations, err := o.tallies.Registrations(ctx, s.ID, "")
	for i := range registrations {
		if r := &registrations[i]; match(r) {
			votes = append(votes, trustee.Vote{CastBy: s.CastBy(r.Registration), Weight: r.Weight})
		}
	}
	return votes, err
}

// weightList names some weights in a sentence.
func weightList(weights []int64) string {
	const most = 20
	var texts []string
	for _, w := range weights[:min(len(weights), most)] {
		texts = append(texts, strconv.FormatInt(w, 10))
	}
	if len(weights) == 1 {
		return "the weight " + texts[0]
	}
	list := "each of the weights " + strings.Join(texts, ", ")
	if more := len(weights) - most; more > 0 {
		list += " and " + strconv.Itoa(more) + " more"
	}
	return list
}
