package change

import (
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/node/core/health"
)

// WriteChain stores a chain in a data directory, atomically.
func WriteChain(data string, c *handover.Chain) error {
	return durable.WriteFile(filepath.Join(data, handover.ChainFile), c.Bytes(), 0o644)
}

// Chain returns the node's chain. It ends beyond the node's network once the node is switching.
func (p *Party) Chain() *handover.Chain {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.chain
}

// Adopt merges a chain from any source into the node's own. If that adds anything, it stores the
// result and restarts the node, which then switches to the last network.
func (p *Party) Adopt(theirs *handover.Chain) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keepSplit(theirs)
	merged := p.chain.Merge(theirs)
	if merged == p.chain {
		return nil
	}
	if merged.Last().Network() != p.chain.Last().Network() {
		p.o.Gate.End()
	}
	if p.signedByOthers(merged) {
		if p.foreign == nil {
			p.o.Log.Error("a change of parties was signed with this node's key, but not by this node")
		}
		p.foreign = merged
		return nil
	}
	return p.store(merged)
}

// keepSplit stores the evidence if another chain certifies a second successor of one of the node's
// networks. The caller holds mu.
func (p *Party) keepSplit(theirs *handover.Chain) {
	split := handover.FindSplit(p.chain, theirs)
	if split == nil {
		return
	}

	added, err := health.SaveSplit(p.o.Data, split)
	if added {
		p.o.Log.Error("a network has two certified successors; this node keeps the first", "evidence", split.ID().Short())
	}
	if err != nil {
		p.o.Log.Error("cannot store the evidence of two successors", "error", err)
	}
}

// store makes c the node's chain. The caller holds mu.
func (p *Party) store(c *handover.Chain) error {
	if err := WriteChain(p.o.Data, c); err != nil {
		return err
	}
	p.chain, p.foreign = c, nil
	p.o.Node.Restart()
	return nil
}

// signedByOthers reports whether a link beyond the node's chain has a signature under its key that
// the node did not make. The caller holds mu.
func (p *Party) signedByOthers(c *handover.Chain) bool {
	keys := []ledger.Origin{p.own}
	if next, ok := p.o.NextKey(); ok {
		keys = append(keys, next)
	}
	return !p.o.Restored && slices.ContainsFunc(c.Links[c.Index(p.chain.Last().Network()):], func(link handover.Link) bool {
		return link.Genesis.Network() != p.decisions.Signed && slices.ContainsFunc(keys, func(o ledger.Origin) bool {
			_, signed := link.Signatures[o]
			return signed
		})
	})
}

// followForeign adopts the chain that [Party.Adopt] held back.
func (p *Party) followForeign() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.foreign == nil {
		return usage("", "no change of parties is waiting for your consent")
	}
	return p.store(p.foreign)
}
