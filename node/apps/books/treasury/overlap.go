package treasury

import (
	"context"
	"encoding/json"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// A line belongs to the import that booked or stored it. Other imports that have the line record a share
// in it, and the oldest of them takes it over when its owner is reversed.

// shares lists the imports that have a share in each line.
type shares struct {
	byRef map[string][]*lineSource
	notes []vault.Entry
}

func (t *Treasury) sharedLines(b *books.BookBalance) (shares, error) {
	all := shares{byRef: map[string][]*lineSource{}}
	entries, err := t.notes(b, importNote)
	for _, e := range entries {
		var r importRecord
		if json.Unmarshal([]byte(e.Person.Notes), &r) != nil || len(r.Shared) == 0 {
			continue
		}
		all.notes = append(all.notes, e)
		source := &lineSource{Import: e.Person.Number, Account: r.Account, Number: r.Number}
		for _, ref := range r.Shared {
			all.byRef[ref] = append(all.besides(ref, source), source)
		}
	}
	return all, err
}

// has reports whether an import has a share in a line.
func (all shares) has(ref string, one *lineSource) bool {
	return slices.ContainsFunc(all.byRef[ref], func(other *lineSource) bool { return other.Import == one.Import })
}

// besides returns the imports that share a line, except one, which may be nil.
func (all shares) besides(ref string, one *lineSource) []*lineSource {
	return slices.DeleteFunc(slices.Clone(all.byRef[ref]), func(other *lineSource) bool { return one != nil && other.Import == one.Import })
}

// recordShares stores which of the file's lines other imports have too.
func (s *statement) recordShares(ctx context.Context) error {
	known, err := s.sharedLines(s.balance)
	if err != nil {
		return err
	}
	refs := map[*lineSource][]string{}
	for _, l := range s.lines {
		owner, state := l.firstSource, s.out.Lines[l.at].State
		if e := s.account.byKey[l.ref]; e != nil {
			owner = e.record.source
		} else if owner == nil {
			continue
		}
		switch {
		case s.sameFile(owner), state == LineSkipped:
		case state == LineBooked && owner != nil: // this import takes it out of the inbox
			refs[owner] = append(refs[owner], l.ref)
		case !slices.ContainsFunc(known.byRef[l.ref], s.sameFile):
			refs[l.Source] = append(refs[l.Source], l.ref)
		}
	}

	var notes []vault.Entry
	for source, all := range refs {
		for some := range slices.Chunk(all, refsPerRecord) {
			e, err := newNote(s.balance, importNote, source.Import, importRecord{Account: source.Account, Number: source.Number, Shared: some})
			if err != nil {
				return err
			}
			notes = append(notes, e)
		}
	}
	return s.putEntries(ctx, notes)
}

func (u *undo) keepEntry(e *entry, heir *lineSource) {
	if u.keptEntries == nil {
		u.keptEntries = map[lineSource][]*entry{}
	}
	u.keptEntries[*heir] = append(u.keptEntries[*heir], e)
}

func (u *undo) keepLine(l *line, heir *lineSource) {
	l.Source = heir // without the defaults of the reversed import
	u.keptLines = append(u.keptLines, l)
}

// handOver records the new owners of the lines that stay.
func (t *Treasury) handOver(ctx context.Context, b *books.BookBalance, u *undo) error {
	var notes []vault.Entry
	for heir, entries := range u.keptEntries {
		for some := range slices.Chunk(entries, idsPerRecord) {
			r := importRecord{Account: heir.Account, Number: heir.Number}
			for _, e := range some {
				r.Refs = append(r.Refs, e.key)
				r.IDs = append(r.IDs, e.record.id)
			}
			e, err := newNote(b, importNote, heir.Import, r)
			if err != nil {
				return err
			}
			notes = append(notes, e)
		}
	}
	if err := t.putEntries(ctx, notes); err != nil {
		return err
	}
	_, err := t.storeLines(ctx, b, u.keptLines) // their old entries go with the import
	return err
}
