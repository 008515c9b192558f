package datadir

import (
	"crypto/rand"
	"maps"

	"pyvnode/ledger"
	"pyvnode/node/core/records"
)

// DefaultGenesis returns the default parameters of a new network of named writers. It is private,
// because a published record cannot be recalled. It needs no proof of work, because each writer signs
// its entries and limits its own users.
func DefaultGenesis() ledger.GenesisDoc {
	return ledger.GenesisDoc{Private: true, PrivateKinds: []string{"voter"}, MaxHops: 1}
}

// NewGenesis fills in the defaults of a network that own founds.
func NewGenesis(own ledger.Origin, doc ledger.GenesisDoc) (*ledger.Genesis, error) {
	doc.Format = ledger.GenesisFormat
	doc.Nonce = make([]byte, 16)
	if _, err := rand.Read(doc.Nonce); err != nil {
		return nil, err
	}
	if doc.Name == "" {
		doc.Name = defaultNetworkName(own)
	}
	if !doc.Open {
		members := []ledger.Origin{own}
		for _, m := range doc.Members {
			if m != own {
				members = append(members, m)
			}
		}
		doc.Members = members
	}
	addCosigners(&doc)
	if party, ok := doc.Parties[ledger.Origin{}]; ok {
		doc.Parties = maps.Clone(doc.Parties)
		delete(doc.Parties, ledger.Origin{})
		doc.Parties[own] = party
	}
	g, err := ledger.NewGenesis(doc)
	if err != nil {
		return nil, &records.GenesisError{Err: err}
	}
	return g, nil
}

// addCosigners fills in the default cosigners, quorum and witness strength. doc.Members must be
// complete.
func addCosigners(doc *ledger.GenesisDoc) {
	if doc.Cosigners == nil && len(doc.Members) > 1 {
		doc.Cosigners = doc.Members
	}
	if len(doc.Cosigners) == 0 {
		return
	}
	if doc.Quorum == 0 {
		doc.Quorum = ledger.DefaultQuorum(len(doc.Cosigners))
	}
	strength := map[string]int{ledger.KindWitness: 0}
	maps.Copy(strength, doc.KindStrength)
	doc.KindStrength = strength
}

// Provisional reports whether g has a generated name, a single unnamed member and no predecessor, whose
// records it would show.
func Provisional(g *ledger.Genesis) bool {
	isUnnamed := len(g.Members) == 1 && len(g.Parties) == 0 && g.Name == defaultNetworkName(g.Members[0])
	return isUnnamed && g.Predecessor == nil
}

// defaultNetworkName returns the generated name of an unnamed network.
func defaultNetworkName(own ledger.Origin) string { return "network-" + own.Short() }
