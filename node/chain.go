package node

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/network/change"
)

// ReadChain returns the chain of networks that ends with the network in a data directory.
//
// Predecessors that the stored chain lacks, such as those of release 0.1.0, are added as
// uncertified links if their documents are in [EarlierDir].
func ReadChain(data string) (*handover.Chain, error) {
	g, err := store.ReadGenesisFile(data)
	if err != nil {
		return nil, err
	}
	stored, err := readStoredChain(data)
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
			before, err = store.ReadGenesisFile(EarlierData(data, g.Predecessor.Network))
			if err != nil || before.Network() != g.Predecessor.Network {
				break // the running node fetches it
			}
		}
		links, g = append(links, link), before
	}
	slices.Reverse(links)
	return &handover.Chain{First: g, Links: links}, nil
}

// completeChain is like [ReadChain], and also stores the chain if it has gained uncertified links, so
// that backups include them.
func completeChain(data string) (*handover.Chain, error) {
	c, err := ReadChain(data)
	if err != nil || len(c.Links) == 0 {
		return c, err
	}
	stored, err := readStoredChain(data)
	if err == nil && (stored == nil || stored.Index(c.Last().Network()) < 0) {
		err = change.WriteChain(data, c)
	}
	return c, err
}

// readStoredChain reads the chain file, which ends beyond the directory's network while the node
// is switching. It returns nil if there is none.
func readStoredChain(data string) (*handover.Chain, error) {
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
