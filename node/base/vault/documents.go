package vault

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
)

// A document is a JSON value that is stored in ordinary entries, so that it is encrypted and is part
// of every copy of the vault. The entries share a Name, their Number counts from 0, and their Notes
// hold the parts in base64.

// PutDocument atomically appends a document to those with the same ballot and name.
func (v *Vault) PutDocument(ctx context.Context, ballot, name string, value any) error {
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	var entries []Entry
	for part := range slices.Chunk(raw, base64.StdEncoding.DecodedLen(MaxNotes)) {
		p := Person{Name: name, Number: strconv.Itoa(len(entries)), Notes: base64.StdEncoding.EncodeToString(part)}
		entries = append(entries, NewEntry(ballot, p))
	}
	_, err = v.Put(ctx, entries...)
	return err
}

// Documents returns the documents with a name, oldest first. It skips those that cannot be decoded,
// since a user can erase any entry.
func Documents[T any](v *Vault, name string, ballots ...string) ([]T, error) {
	var encoded [][]byte
	var parts int // of the last document so far
	for e, err := range v.Named(name, ballots...) {
		if err != nil {
			return nil, err
		}
		if e.Person.Number == "0" {
			encoded = append(encoded, nil)
			parts = 0
		}
		if e.Person.Number != strconv.Itoa(parts) { // a gap leaves the document truncated, and so invalid
			continue
		}
		parts++
		last := &encoded[len(encoded)-1]
		*last = append(*last, e.Person.Notes...)
	}

	var all []T
	for _, text := range encoded {
		var value T
		if raw, err := base64.StdEncoding.AppendDecode(nil, text); err == nil && json.Unmarshal(raw, &value) == nil {
			all = append(all, value)
		}
	}
	return all, nil
}

// DocumentPart returns the text of an entry that has the form of a document's part.
func (p *Person) DocumentPart() (text string, ok bool) {
	if _, err := strconv.Atoi(p.Number); err != nil || *p != (Person{Name: p.Name, Number: p.Number, Notes: p.Notes}) {
		return "", false
	}
	raw, err := base64.StdEncoding.DecodeString(p.Notes)
	return string(raw), err == nil && len(raw) > 0
}
