package datadir

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/network/change"
)

// ReadChain returns the chain of networks that ends with the network in a data directory.
//
// Predecessors that the stored chain lacks, such as those of release 0.1.0, are added as
// uncertified links if their documents are in [store.EarlierDir].
func ReadChain(data string) (*handover.Chain, error) {
	g, err := store.ReadGenesisFile(data)
	if err != nil {
		return nil, err
	}
	stored, err := ReadStoredChain(data)
	if err != nil {
		return nil, err
	}
	var links []handover.Link
	for g.Predecessor != nil {
		link := handover.Link{Genesis: g}
		var before *ledger.Genesis
		if stored != nil {
			before = stored.Find(g.Predecessor.Network)
			if i := stored.Index(g.Network()); i > 0 {
				link = stored.Links[i-1]
			}
		}
		if before == nil {
			before, err = store.ReadGenesisFile(store.EarlierData(data, g.Predecessor.Network))
			if err != nil || before.Network() != g.Predecessor.Network {
				break // the running node fetches it
			}
		}
		links, g = append(links, link), before
	}
	slices.Reverse(links)
	return &handover.Chain{First: g, Links: links}, nil
}

// CompleteChain is like [ReadChain], and also stores the chain if it has gained uncertified links, so
// that backups include them.
func CompleteChain(data string) (*handover.Chain, error) {
	c, err := ReadChain(data)
	if err != nil || len(c.Links) == 0 {
		return c, err
	}
	stored, err := ReadStoredChain(data)
	if err == nil && (stored == nil || stored.Index(c.Last().Network()) < 0) {
		err = change.WriteChain(data, c)
	}
	return c, err
}

// ReadStoredChain reads the chain file, which ends beyond the directory's network while the node
// is switching. It returns nil if there is none.
func ReadStoredChain(data string) (*handover.Chain, error) {
	file := filepath.Join(data, handover.ChainFile)
	raw, err := durable.ReadFile(file, handover.MaxChain)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c, err := handover.ParseChain(raw)
	if err != nil {
		return nil, &durable.DamageError{Path: file, Detail: err.Error()}
	}
	return c, nil
}

// Extension returns the chain of a data directory, extended by certified links to the last network of
// c. It returns nil if there are no such links.
func Extension(dir string, c *handover.Chain) *handover.Chain {
	now, err := ReadChain(dir)
	if err != nil {
		return nil
	}
	extended := now
	if stored, _ := ReadStoredChain(dir); stored != nil { // ReadChain has reported any error
		extended = extended.Merge(stored)
	}
	if extended = extended.Merge(c); extended.Index(c.Last().Network()) <= extended.Index(now.Last().Network()) {
		return nil
	}
	return extended
}

// CertifiedSuccessor returns the successor of g that c certifies, or nil. c may be nil.
func CertifiedSuccessor(c *handover.Chain, g *ledger.Genesis) *ledger.Genesis {
	if c == nil {
		return nil
	}
	if i := c.Index(g.Network()); i >= 0 && i < len(c.Links) && c.Links[i].Certified {
		return c.Links[i].Genesis
	}
	return nil
}

// Predecessors returns the IDs of the known networks before g, the network of a data directory. A
// damaged chain must not hide them, so it also reads the earlier genesis documents.
func Predecessors(data string, g *ledger.Genesis) (all []ledger.Hash) {
	for _, final := range finalsBefore(data, g) {
		all = append(all, final.Network)
	}
	return all
}

// finalsBefore is like [Predecessors], and also returns the digest of each network's final ledger.
func finalsBefore(data string, g *ledger.Genesis) (all []*ledger.Predecessor) {
	chain, _ := ReadStoredChain(data)
	seen := map[ledger.Hash]bool{}
	for g != nil && g.Predecessor != nil && !seen[g.Predecessor.Network] {
		network := g.Predecessor.Network
		seen[network] = true
		all = append(all, g.Predecessor)
		if chain != nil && chain.Find(network) != nil {
			g = chain.Find(network)
		} else {
			g, _ = store.ReadGenesisFile(store.EarlierData(data, network))
		}
	}
	slices.Reverse(all)
	return all
}
