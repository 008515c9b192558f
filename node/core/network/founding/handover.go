package founding

import (
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// InviteKey invites a new party, or the new key of a party, to a change of the parties of g. It
// replaces any earlier invitation of that party.
func (s *Service) InviteKey(g *ledger.Genesis, party string) (*Invitation, error) {
	party = strings.TrimSpace(party)
	var id string
	err := s.change(func(now *State) error {
		plan := now.HandoverPlan(g.Network())
		if plan == nil {
			plan = &Plan{Network: g.Name, Party: g.Parties.Of(ledger.OriginOf(s.o.Key)), Succeeds: new(g.Network()), Handover: true, Private: g.Private}
			if err := s.begin(now, plan, nil); err != nil {
				return err
			}
		}
		if party == plan.Party {
			return usage("create its next key, and propose to replace it", "this node's own party needs no invitation")
		}
		plan.Guests = slices.DeleteFunc(plan.Guests, func(g *Guest) bool { return g.Name == party })
		if err := plan.invite(party); err != nil {
			return err
		}
		id = plan.Guests[len(plan.Guests)-1].ID()
		return nil
	})
	if err != nil {
		return nil, err
	}
	return s.Invitation(id), nil
}

// HandoverPlan returns the invitations that this node issued for a handover of network, or nil.
func (s *State) HandoverPlan(network ledger.Hash) *Plan {
	if p := s.Plan; p != nil && p.Handover && *p.Succeeds == network {
		return p
	}
	return nil
}

// HandoverAnswer returns the invitation to a handover that this node has answered, or nil.
func (s *State) HandoverAnswer() *Joining {
	if j := s.Joining; j != nil && j.Invitation.Handover {
		return j
	}
	return nil
}

// Contacts returns the inviting node and the other parties, which can all report the handover.
func (j *Joining) Contacts() []peer.AddrInfo {
	return append([]peer.AddrInfo{j.Invitation.info()}, parseAddrs(j.Peers)...)
}

// GuestsIn returns the guests that g names as parties.
func (p *Plan) GuestsIn(g *ledger.Genesis) []peer.AddrInfo {
	var addrs []string
	for _, guest := range p.Guests {
		if guest.Answer != nil {
			addrs = append(addrs, guest.Answer.Addrs...)
		}
	}
	return parseAddrs(peersOf(g, addrs))
}

// parseAddrs groups addresses by peer, and skips invalid ones.
func parseAddrs(texts []string) (all []peer.AddrInfo) {
	for _, text := range texts {
		info, err := peer.AddrInfoFromString(text)
		if err != nil {
			continue
		}
		if i := slices.IndexFunc(all, func(p peer.AddrInfo) bool { return p.ID == info.ID }); i >= 0 {
			all[i].Addrs = append(all[i].Addrs, info.Addrs...)
		} else {
			all = append(all, *info)
		}
	}
	return all
}
