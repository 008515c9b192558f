package datadir

import (
	"errors"

	"pyvnode/node/core/health"
)

// Contradictions implements [pyvnode/node/core/records.EvidenceSource].
func (a *Archive) Contradictions() (all []health.Contradiction, err error) {
	chain, err := a.chain()
	if err != nil {
		return nil, nil // [MissingWarnings] and audits report a damaged chain
	}

	for i := range chain.Links {
		saved, damage := health.ReadContradictions(a.home, chain.At(i))
		all = append(all, saved...)
		err = errors.Join(err, damage)
	}
	return all, err
}
