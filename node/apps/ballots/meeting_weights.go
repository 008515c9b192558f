package ballots

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/trustee"
)

// Weights are public, so the totals of a secret item can show how a member with a rare weight voted.
// Trustees wait for their officers before they decrypt such totals. That stalls a meeting whose
// partners are unattended, so the chair is asked before anybody votes, if the attendance shows the risk.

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

// checkItemRisks refuses to open an item if that would lose a tied amendment, or if its totals could
// reveal secret votes. If the chair accepts the latter, that is saved for the rest of the meeting.
func (o *Office) checkItemRisks(m *sitting, item *AgendaItem, accept bool) error {
	var effects []sideEffect
	if item.Lapses != "" {
		effects = append(effects, sideEffect{
			reason: "amendment-first",
			harm:   fmt.Sprintf("amendment %s is tied, and is lost once item %s opens", item.Lapses, item.Number),
			hint:   "record a casting vote first, or accept the loss",
		})
	}

	rare := m.revealingWeights()
	revealsVotes := item.Secret && len(rare) > 0
	if revealsVotes {
		effects = append(effects, sideEffect{
			reason: "reveals-votes",
			harm: fmt.Sprintf("item %s is secret, but fewer than %d of the people present have %s. "+
				"Weights are public, so the totals can show how these members voted", item.Number, trustee.LeastVotes, weightList(rare)),
			hint: "make it a recorded vote, or accept the risk once for this meeting",
		})
	}

	switch {
	case !accept:
		return refuseSideEffects(effects)
	case revealsVotes:
		m.agenda.RiskAccepted = true
		return o.saveAgenda(m)
	}
	return nil
}

// publishAcceptedRisk tells the trustees of a secret item if the chair has accepted that weights can
// reveal its votes, so that their nodes do not wait for their officers.
func (o *Office) publishAcceptedRisk(ctx context.Context, m *sitting, item *election.Definition) error {
	if !m.agenda.RiskAccepted || item.Sealed == nil || o.tallies.WeightsAccepted(item.ID) {
		return nil
	}
	payload, err := election.ConsentPayload(item.ID)
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}
