package ledger

import (
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
)

// Soundness determines which disputed entries of a log are sound. An entry is sound if it and all
// its predecessors have valid signatures and pass every validity rule. Ledgers store disputed
// entries with weaker checks (docs/design/formats.md), so code that counts their records must check
// soundness first.
//
// A Soundness does no I/O and is not safe for concurrent use. It retains about half a kilobyte per
// checked entry.
type Soundness struct {
	checker   Checker
	base      *Log
	hasRecord func(kind string, id record.ContentID) (bool, error)

	known map[Hash]*soundnessResult
	seqs  map[recordKey][]uint64 // distinct sequence numbers of the sound entries with each record
}

// soundnessResult is the cached result of checking an entry.
type soundnessResult struct {
	err     error // nil if the entry is sound; the other fields are set only then
	log     Log   // up to this entry, on its branch
	lineage *Lineage
	key     recordKey
}

// recordKey identifies a record for duplicate detection.
type recordKey struct {
	kind    string
	content record.ContentID
}

// NewSoundness returns a Soundness for the entries after the undisputed part of a log, which is
// assumed to be sound. The said callback reports whether that part contains a record with the given
// kind and content ID.
func NewSoundness(g *Genesis, undisputed *Log, said func(kind string, id record.ContentID) (bool, error)) *Soundness {
	return &Soundness{checker: Checker{Genesis: g}, base: undisputed.Clone(), hasRecord: said,
		known: map[Hash]*soundnessResult{}, seqs: map[recordKey][]uint64{}}
}

// Known reports whether Check has a result for the entry.
func (s *Soundness) Known(hash Hash) bool { return s.known[hash] != nil }

// Check returns nil if e is sound and an [*InvalidError] if it is not. Other errors come from the
// said callback. A disputed predecessor must be checked before e. As with [Log.Check], the caller
// must verify that the cited entries exist and match, which a store does on admission. Cited
// entries need not be sound.
func (s *Soundness) Check(e *Entry) error {
	if earlier := s.known[e.Hash]; earlier != nil {
		return earlier.err
	}
	log, before := s.base, (*Lineage)(nil)
	if e.Header.Seq > s.base.Size() {
		prev := s.known[e.Header.Prev]
		switch {
		case prev == nil:
			return fmt.Errorf("entry %d of %v comes before its predecessor", e.Header.Seq, e.Header.Origin)
		case prev.err != nil:
			s.known[e.Hash] = &soundnessResult{err: invalid(&e.Header, ReasonPrev, "it follows entry %s, which is not sound", e.Header.Prev.Short())}
			return s.known[e.Hash].err
		}
		log, before = &prev.log, prev.lineage
	}
	says, err := s.check(e, log, before)
	if err != nil {
		if _, ok := errors.AsType[*InvalidError](err); ok {
			s.known[e.Hash] = &soundnessResult{err: err}
		}
		return err
	}
	sound := &soundnessResult{log: *log.Clone(), lineage: NewLineage(e.Header.Seq, e.Hash, before), key: says}
	sound.log.Advance(e)
	s.known[e.Hash] = sound
	if !slices.Contains(s.seqs[says], e.Header.Seq) {
		s.seqs[says] = append(s.seqs[says], e.Header.Seq)
	}
	return nil
}

// check checks e as the next entry of log.
func (s *Soundness) check(e *Entry, log *Log, before *Lineage) (recordKey, error) {
	facts, err := s.checker.Check(e)
	if err != nil {
		return recordKey{}, err
	}
	if err := e.CheckSignature(); err != nil {
		return recordKey{}, err
	}
	if err := log.Check(&e.Header); err != nil {
		return recordKey{}, err
	}
	says := recordKey{e.Header.Kind, facts.ContentID}
	for _, seq := range s.seqs[says] {
		if at := before.At(seq); at != nil && s.known[at.Hash].key == says {
			return says, invalid(&e.Header, ReasonRepeated, "entry %d has the same kind and content", seq)
		}
	}
	again, err := s.hasRecord(says.kind, says.content)
	if err == nil && again {
		err = invalid(&e.Header, ReasonRepeated, "an undisputed entry of its log has the same kind and content")
	}
	return says, err
}
