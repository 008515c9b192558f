//go:build !js

package marks

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store/cache"
)

const (
	// Generations is the number of saved counts. An older one is needed when a freeze removes a
	// cosigner's newest entries from the live domain.
	Generations = 3

	// savedVersion must change with the counting rules, and with the set of built-in kinds.
	savedVersion = 1
)

// Saved is a count in a ledger's cache. It may be used only if the ledger contains all its branches.
type Saved struct {
	*Counter
	Generation int // selects the file; less than [Generations]
	// BuiltIn holds, for each log, the number of entries up to and including its newest record of
	// a built-in kind.
	BuiltIn map[ledger.Origin]uint64
}

type savedFile struct {
	State   state
	BuiltIn map[ledger.Origin]uint64
}

// File returns the file that holds the count.
func (s Saved) File() cache.File {
	return cache.File{Name: fmt.Sprintf("count-%d", s.Generation), Version: savedVersion}
}

// Save writes the count to a cache.
func (s Saved) Save(dir cache.Dir) { dir.Save(s.File(), savedFile{s.state, s.BuiltIn}) }

// Load returns the intact counts in a cache, the largest first.
func Load(dir cache.Dir, rules *ledger.Rules) (all []Saved) {
	for generation := range Generations {
		s := Saved{Generation: generation}
		var f savedFile
		if dir.Load(s.File(), &f) && f.State.wellFormed(len(rules.Cosigners)) {
			s.Counter = restore(rules, f.State)
			s.BuiltIn = f.BuiltIn
			all = append(all, s)
		}
	}

	slices.SortFunc(all, func(a, b Saved) int { return cmp.Compare(b.entries, a.entries) })
	return all
}

// Encode returns the count in the form that [Decode] reads.
func (c *Counter) Encode() ([]byte, error) {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(c.state); err != nil {
		return nil, fmt.Errorf("encode the count of confirmations: %w", err)
	}
	return encoded.Bytes(), nil
}

// Decode returns a count that the same release has encoded.
func Decode(rules *ledger.Rules, encoded []byte) (*Counter, error) {
	var s state
	if err := gob.NewDecoder(bytes.NewReader(encoded)).Decode(&s); err != nil {
		return nil, fmt.Errorf("decode the count of confirmations: %w", err)
	}
	if !s.wellFormed(len(rules.Cosigners)) {
		return nil, errors.New("the count of confirmations is malformed")
	}
	return restore(rules, s), nil
}

// wellFormed reports whether the sizes and references in a decoded state are in range.
func (s *state) wellFormed(cosigners int) bool {
	known := map[ledger.Origin]bool{}
	for n, ch := range s.Chains {
		switch size := ch.End - ch.Start; {
		case ch.Main == known[ch.Origin], ch.Start > ch.End, ch.End > ledger.MaxSeq:
			return false
		case uint64(len(ch.Events.Words)) != wordsFor(size), len(ch.Best) != cosigners:
			return false
		case ch.Main && ch.Start > 0, !ch.Main && uint64(len(ch.Side)) != size:
			return false
		case ch.Start > 0 && (ch.Parent < 0 || ch.Parent >= n):
			return false
		case !s.holdsReferences(ch, cosigners):
			return false
		}
		known[ch.Origin] = true
	}
	return true
}

// holdsReferences reports whether all entries that a chain refers to are counted.
func (s *state) holdsReferences(ch *chain, cosigners int) bool {
	outside := func(p position) bool {
		return p.Chain < 0 || p.Chain >= len(s.Chains) || p.Seq >= s.Chains[p.Chain].End
	}

	if parent, ok := ch.parent(); ok && ch.End > ch.Start && outside(parent) {
		return false
	}
	for i, end := range ch.Past.Cover.To {
		if cosigners == 0 || (end > 0 && outside(position{i / cosigners, end - 1})) {
			return false
		}
	}
	if slices.ContainsFunc(ch.Best, func(end uint64) bool { return end > ch.End }) {
		return false
	}
	return !slices.ContainsFunc(ch.Side, func(l links) bool { return slices.ContainsFunc(l.Seen, outside) })
}
