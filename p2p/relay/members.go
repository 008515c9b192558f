package relay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/handover"
)

const (
	maxFile = 1 << 20 // bytes
	// genesisKey, with a network's ID, is the key of the enrolment for [Options.Genesis].
	genesisKey = "genesis/"
)

// enrolments maps each node that has presented the token to its latest enrolment.
type enrolments map[string]enrolment

// enrolment lists the members of one network.
type enrolment struct {
	Members []peer.ID     `json:"members"`
	Network ledger.Hash   `json:"network,omitzero"` // release 0.2.0 does not name it
	Ended   []ledger.Hash `json:"ended,omitempty"`  // its certified predecessors
}

// UnmarshalJSON also accepts a list of members, which release 0.2.0 stored.
func (e *enrolment) UnmarshalJSON(raw []byte) error {
	if bytes.HasPrefix(raw, []byte("[")) {
		return json.Unmarshal(raw, &e.Members)
	}
	type fields enrolment
	return json.Unmarshal(raw, (*fields)(e))
}

// membersAfter returns members with the parties of the chain's last network, and without the keys
// that only earlier networks name.
func membersAfter(c *handover.Chain, members ...peer.ID) []peer.ID {
	set := map[peer.ID]bool{}
	for _, id := range members {
		set[id] = true
	}
	for i := range c.Links {
		for _, o := range c.At(i).Named() {
			delete(set, o.PeerID())
		}
	}
	for _, o := range c.Last().Named() {
		set[o.PeerID()] = true
	}
	return slices.Sorted(maps.Keys(set))
}

// follow moves the enrolments of a certified chain's networks to its last one. Only a quorum of an
// enrolment's own network can thus change it, whoever presents the chain.
func (all enrolments) follow(c *handover.Chain) {
	var ended []ledger.Hash
	signers := map[string]bool{}
	for i, link := range c.Links {
		ended = append(ended, c.At(i).Network())
		for o := range link.Signatures {
			signers[o.PeerID().String()] = true
		}
	}

	last := c.Last().Network()
	for key, e := range all {
		switch {
		case slices.Contains(ended, e.Network), e.Network.IsZero() && signers[key]:
			all[key] = enrolment{membersAfter(c, e.Members...), last, ended}
		case e.Network == last && len(e.Ended) < len(ended):
			all[key] = enrolment{e.Members, last, ended}
		}
	}
}

// hasEnded reports whether a network is known to have a certified successor.
func (all enrolments) hasEnded(network ledger.Hash) bool {
	for _, e := range all {
		if slices.Contains(e.Ended, network) {
			return true
		}
	}
	return false
}

// dropRetired removes a network's enrolments by keys that are no longer its members.
func (all enrolments) dropRetired(network ledger.Hash) {
	maps.DeleteFunc(all, func(key string, e enrolment) bool {
		id, err := peer.Decode(key)
		return err == nil && e.Network == network && !slices.Contains(e.Members, id)
	})
}

// setGenesis enrols the network of g, which may be nil, in place of the one of an earlier run.
func (all enrolments) setGenesis(g *ledger.Genesis) {
	var current string
	if g != nil {
		current = genesisKey + g.Network().String()
		if _, known := all[current]; !known {
			all[current] = enrolment{Members: membersAfter(handover.NewChain(g)), Network: g.Network()}
		}
	}
	maps.DeleteFunc(all, func(key string, _ enrolment) bool { return strings.HasPrefix(key, genesisKey) && key != current })
}

func readEnrolments(file string) (enrolments, error) {
	all := enrolments{}
	if file == "" {
		return all, nil
	}
	var saved enrolments
	if _, err := jsonfile.Read(file, maxFile, &saved); err != nil {
		return nil, fmt.Errorf("read the relay's members: %w", err)
	}
	maps.Copy(all, saved)
	return all, nil
}

func (all enrolments) write(file string) error {
	if file == "" {
		return nil
	}
	return jsonfile.WriteIndented(file, all, 0o600)
}
