package handover

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
)

// MaxSplit is the maximum size of an encoded [Split] in bytes.
const MaxSplit = 4 << 20

// Split is evidence that a network has two certified successors. It is immutable.
type Split struct {
	Network    *ledger.Genesis
	Successors [2]Link // ordered by network ID
}

// FindSplit returns the evidence that two chains certify different successors of one network, or nil.
func FindSplit(a, b *Chain) *Split {
	rival := a.Rival(b)
	if rival == nil {
		return nil
	}

	network := rival.Predecessor.Network
	s := &Split{
		Network:    a.Find(network),
		Successors: [2]Link{a.Links[a.Index(network)], b.Links[b.Index(network)]},
	}
	slices.SortFunc(s.Successors[:], func(x, y Link) int { return x.Genesis.Network().Compare(y.Genesis.Network()) })
	return s
}

// ID identifies the pair of successors, whichever signatures certify them.
func (s *Split) ID() ledger.Hash {
	first := s.Successors[0].Genesis.Network()
	second := s.Successors[1].Genesis.Network()
	return sha256.Sum256(slices.Concat([]byte("pyvnode/split/1\n"), first[:], second[:]))
}

// Accused returns the signers of both successors, sorted.
func (s *Split) Accused() (both []ledger.Origin) {
	for signer := range s.Successors[0].Signatures {
		if _, signed := s.Successors[1].Signatures[signer]; signed {
			both = append(both, signer)
		}
	}
	slices.SortFunc(both, ledger.Origin.Compare)
	return both
}

// Bytes encodes the evidence as two lines. Each is a chain from the network to one successor.
func (s *Split) Bytes() (raw []byte) {
	for _, link := range s.Successors {
		chain := Chain{First: s.Network, Links: []Link{link}}
		raw = append(raw, chain.Bytes()...)
	}
	return raw
}

// IsSplit reports whether raw is meant as a [Split] rather than as binary evidence.
func IsSplit(raw []byte) bool { return bytes.HasPrefix(raw, []byte(`{"handovers"`)) }

// ParseSplit parses the evidence and verifies its signatures. The caller must check that its network
// is the expected one.
func ParseSplit(raw []byte) (*Split, error) {
	if len(raw) > MaxSplit {
		return nil, fmt.Errorf("more than %d bytes", MaxSplit)
	}

	firstLine, secondLine, _ := bytes.Cut(raw, []byte("\n"))
	first, err := ParseChain(firstLine)
	if err != nil {
		return nil, fmt.Errorf("line 1: %w", err)
	}
	second, err := ParseChain(secondLine)
	if err != nil {
		return nil, fmt.Errorf("line 2: %w", err)
	}

	s := FindSplit(first, second)
	if s == nil {
		return nil, errors.New("the chains do not certify two successors of one network")
	}
	return s, nil
}
