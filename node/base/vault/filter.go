package vault

import (
	"iter"
	"slices"

	"github.com/google/uuid"
)

// entriesPerRead is the number of entries that an iteration decodes each time it takes the lock.
const entriesPerRead = 1000

// All yields the entries that exist when iteration starts, in insertion order, skipping any that
// are forgotten in the meantime. An error ends the sequence.
func (v *Vault) All() iter.Seq2[Entry, error] { return v.filter(func(*memEntry) bool { return true }) }

// Of is like [Vault.All], but yields only the entries of some ballots or books.
func (v *Vault) Of(ballots ...string) iter.Seq2[Entry, error] {
	return v.filter(func(h *memEntry) bool { return slices.Contains(ballots, h.ballot) })
}

// Named is like [Vault.Of], but yields only the entries with exactly the given name. It does not
// decode the others.
func (v *Vault) Named(name string, ballots ...string) iter.Seq2[Entry, error] {
	named := func() []*memEntry { return v.named(name) }
	return v.filterAmong(named, func(h *memEntry) bool { return slices.Contains(ballots, h.ballot) })
}

// GetAll is like [Vault.All], but yields only the entries with the given IDs. For many IDs it is
// faster than [Vault.Get], which checks the vault's files on every call.
func (v *Vault) GetAll(ids ...uuid.UUID) iter.Seq2[Entry, error] {
	wanted := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		wanted[id] = true
	}
	return v.filter(func(h *memEntry) bool { return wanted[h.id] })
}

// filter yields the entries for which keep returns true, in insertion order.
func (v *Vault) filter(keep func(*memEntry) bool) iter.Seq2[Entry, error] {
	return v.filterAmong(func() []*memEntry { return v.order }, keep)
}

// filterAmong yields the candidates for which keep returns true. It calls both functions with the
// lock held, but yields without it, so the loop's body may use the vault. It first selects the IDs,
// and then decodes the entries in chunks. If the vault changes during the loop:
//
//   - An entry that is added is not yielded.
//   - An entry that is forgotten is skipped, unless its chunk is already decoded.
//   - If a chunk cannot be read, the error is the last value.
//
// For example, if the vault is closed after the first of 1,500 entries, the loop gets 1,000 entries
// and then [ErrLocked].
func (v *Vault) filterAmong(candidates func() []*memEntry, keep func(*memEntry) bool) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		ids, err := v.selectIDs(candidates, keep)
		if err != nil {
			yield(Entry{}, err)
			return
		}

		for chunk := range slices.Chunk(ids, entriesPerRead) {
			entries, err := v.decodeEntries(chunk)
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}

// selectIDs returns the IDs of the candidates for which keep returns true.
func (v *Vault) selectIDs(candidates func() []*memEntry, keep func(*memEntry) bool) (ids []uuid.UUID, err error) {
	err = v.read(func() error {
		for _, h := range candidates() {
			if keep(h) {
				ids = append(ids, h.id)
			}
		}
		return nil
	})
	return ids, err
}

// decodeEntries returns the entries with the given IDs. It skips IDs that the vault no longer has.
func (v *Vault) decodeEntries(ids []uuid.UUID) (entries []Entry, err error) {
	err = v.read(func() error {
		for _, id := range ids {
			h := v.byID[id]
			if h == nil {
				continue
			}
			e, err := h.entry()
			if err != nil {
				return err
			}
			entries = append(entries, e)
		}
		return nil
	})
	return entries, err
}
