package ledger

import "slices"

// A disputed entry is reachable if an undisputed entry cites it, or if a reachable entry cites it
// or has it as its predecessor. Every ledger that holds the undisputed entries also holds the
// reachable ones, because an entry is admitted only after its dependencies. Package audit has its
// own implementation of this walk, so that a bug in one does not hide a bug in the other.

// Named is a reference from one entry to another: a citation, or the link to the predecessor, in
// which case Height is zero.
type Named struct {
	Citation
	Predecessor bool
}

// Names returns the entry's direct dependencies: its citations and its predecessor.
func (h *Header) Names() []Named {
	named := make([]Named, 0, len(h.Seen)+1)
	for _, c := range h.Seen {
		named = append(named, Named{Citation: c})
	}
	if h.Seq > 0 {
		named = append(named, Named{Citation{Origin: h.Origin, Seq: h.Seq - 1, Hash: h.Prev}, true})
	}
	return named
}

// Follow walks the dependency graph, starting at from. It calls step for every reference, including
// references to entries it has already visited. Step returns the entry's header to continue from
// there, or nil if the entry is undisputed or already visited. An error from step ends the walk.
func Follow(from []Named, step func(Named) (*Header, error)) error {
	for todo := slices.Clone(from); len(todo) > 0; {
		last := len(todo) - 1
		h, err := step(todo[last])
		if err != nil {
			return err
		}
		todo = todo[:last]
		if h != nil {
			todo = append(todo, h.Names()...)
		}
	}
	return nil
}
