package ballots

import (
	"maps"
	"slices"

	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// Weights are public, so the totals of a secret item can show how a member with a rare weight voted.
// A single ballot waits for its officer before it decrypts such totals. That would stall a meeting
// whose partners are unattended, so the chair decides before anybody votes.

// revealingWeights returns the weights that too few of the people present have, in ascending order,
// unless the chair has accepted that. Weights of absent members count too, because they may yet arrive.
func (m *sitting) revealingWeights() []int64 {
	if !m.Weights || m.agenda.RiskAccepted {
		return nil
	}
	present := map[int64]map[string]bool{} // people by weight
	for _, r := range m.members {
		if present[r.Weight] == nil {
			present[r.Weight] = map[string]bool{}
		}
		if r.present {
			present[r.Weight][m.CastBy(r.Registration)] = true
		}
	}
	if len(present) < 2 { // equal weights tell nobody apart
		return nil
	}
	maps.DeleteFunc(present, func(_ int64, people map[string]bool) bool { return len(people) >= trustee.LeastVotes })
	return slices.Sorted(maps.Keys(present))
}

// checkWeights refuses to open a secret item whose totals could reveal votes. If the chair accepts
// that risk, it is saved for the rest of the meeting.
func (o *Office) checkWeights(m *sitting, item *AgendaItem, accept bool) error {
	rare := m.revealingWeights()
	if !item.Secret || len(rare) == 0 {
		return nil
	}
	if accept {
		m.agenda.RiskAccepted = true
		return o.saveAgenda(m)
	}
	return problem.Refuse(problem.ClassFailure, "reveals-votes", "make it a recorded vote, or accept the risk once for this meeting",
		"item %s is secret, but fewer than %d of the people present have %s. Weights are public, so the totals can show how these members voted",
		item.Number, trustee.LeastVotes, weightList(rare)).Try(problem.GiveOption, "accept-risk")
}
