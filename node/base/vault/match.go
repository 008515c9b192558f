package vault

import (
	"bytes"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
)

// The keys of fields in canonical bytes. A value cannot contain one, because its quotes are escaped.
var (
	nameKey  = []byte(`"name":"`)
	notesKey = []byte(`"notes":"`)
)

// field returns a field of the person, still escaped, without decoding the others.
func (h *memEntry) field(key []byte) []byte {
	_, rest, _ := bytes.Cut(h.person, key)
	for i := 0; i < len(rest); i++ {
		switch rest[i] {
		case '\\':
			i++
		case '"':
			return rest[:i]
		}
	}
	return nil
}

// Match is an entry that [Vault.Match] found, with its commitment in one network of the chain.
type Match struct {
	ID     uuid.UUID
	Commit ledger.Hash
}

// Match returns all entries of some ballots or books whose name has, for each word of text, a word
// that starts with it. For entries with the name byNotes, it searches the notes instead. It ignores
// case and accents.
//
// Unlike [Vault.Search] it decodes no entries, and is fast enough for a large book. It caches the
// folded text, so byNotes must be the same in every call.
func (v *Vault) Match(text, byNotes string, ballots ...string) (found []Match, err error) {
	var words [][]byte
	for word := range strings.FieldsSeq(Fold(text)) {
		words = append(words, []byte(" "+word))
	}
	if len(words) == 0 {
		return nil, nil
	}
	err = v.read(func() error {
		for _, h := range v.order {
			if !slices.Contains(ballots, h.ballot) {
				continue
			}
			if h.folded == nil {
				searched := h.field(nameKey)
				if string(searched) == byNotes {
					searched = h.field(notesKey)
				}
				h.folded = append([]byte{' '}, Fold(string(searched))...)
			}
			if !slices.ContainsFunc(words, func(word []byte) bool { return !bytes.Contains(h.folded, word) }) {
				found = append(found, Match{h.id, h.commit})
				for _, network := range v.earlier {
					found = append(found, Match{h.id, commitment(network, h.id, h.salt, h.person)})
				}
			}
		}
		return nil
	})
	return found, err
}

// namedEntries holds the entries with one name, among the first few of a vault.
type namedEntries struct {
	found   []*memEntry
	scanned int
}

// named returns the entries with a name. One page looks for several kinds of note, so each name's
// result is kept, and only newer entries are scanned. The caller holds the lock.
func (v *Vault) named(name string) []*memEntry {
	known := v.byName[name]
	for _, h := range v.order[known.scanned:] {
		if string(h.field(nameKey)) == name {
			known.found = append(known.found, h)
		}
	}
	known.scanned = len(v.order)

	if v.byName == nil {
		v.byName = map[string]namedEntries{}
	}
	v.byName[name] = known
	return known.found
}

// ByCommitments is like [Vault.ByCommitment] for many entries, and omits the missing ones. It checks
// the file for changes only once, which takes much longer than a lookup. each must not use the vault.
func (v *Vault) ByCommitments(commits []ledger.Hash, each func(index int, e *Entry)) error {
	return v.read(func() error {
		for i, commit := range commits {
			h := v.byCommit[commit]
			if h == nil {
				continue
			}
			e, err := h.entry()
			if err != nil {
				return err
			}
			each(i, &e)
		}
		return nil
	})
}
