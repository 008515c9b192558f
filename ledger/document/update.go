package document

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
)

// Limits on an [Update].
const (
	// MaxKey is the maximum length of a published key in bytes.
	MaxKey = 512
	// MaxReplaced is the maximum number of replaced records. An entry can cite as many logs.
	MaxReplaced = 16
)

const (
	// Every payload has updateField, and earlier releases ignore its value. A new field would hide the
	// document from their clients.
	updateField   = record.Text("Default")
	keyField      = record.Text("key")
	replacesField = record.Text("replaces")
)

// Update holds a document's published key, and the IDs of the records that the document replaces.
type Update struct {
	Key      string
	Replaces []record.ContentID // sorted, and without repeats
}

// NewUpdate returns the update of a key that replaces some records, which may be in any order.
func NewUpdate(key string, replaces []record.ContentID) (*Update, error) {
	if err := CheckKey(key); err != nil {
		return nil, fmt.Errorf("the key %w", err)
	}
	if len(replaces) > MaxReplaced {
		return nil, fmt.Errorf("a record can replace at most %d others, and not %d", MaxReplaced, len(replaces))
	}

	sorted := slices.SortedFunc(slices.Values(replaces), func(a, b record.ContentID) int { return bytes.Compare(a[:], b[:]) })
	return &Update{Key: key, Replaces: slices.Compact(sorted)}, nil
}

// CheckKey returns an error unless a key can be published. The message lacks a subject.
func CheckKey(key string) error {
	// Package unicode is avoided, because the result must not depend on its version.
	isControl := func(r rune) bool { return r < 0x20 || (r >= 0x7F && r < 0xA0) }
	switch {
	case key == "":
		return errors.New("is empty")
	case len(key) > MaxKey:
		return fmt.Errorf("has %d bytes, and at most %d can be published", len(key), MaxKey)
	case !utf8.ValidString(key):
		return errors.New("is not valid UTF-8")
	case strings.ContainsFunc(key, isControl):
		return errors.New("has a control character, such as a tab or a line break")
	}
	return nil
}

// AddTo adds the update to the payload of a document or a private record, and returns that payload.
func (u *Update) AddTo(payload *record.Dict) *record.Dict {
	replaces := make(record.List, len(u.Replaces))
	for i, id := range u.Replaces {
		replaces[i] = record.Text(id.String())
	}
	fields := new(record.Dict).Set(keyField, record.Text(u.Key)).Set(replacesField, replaces)
	return payload.Set(updateField, fields)
}

// MayHaveUpdate is a quick test of a packed record. If it is false, the record has no update.
func MayHaveUpdate(packed []byte) bool {
	return bytes.Contains(packed, []byte("'"+updateField+"' d"))
}

// updateOf returns the update in a document's payload. It returns nil if there is none, if it is
// malformed, or if its key does not match the header.
func updateOf(kind string, header uuid.UUID, payload *record.Dict) *Update {
	fields, ok := fieldOf[*record.Dict](payload, updateField)
	if !ok || fields.Len() != 2 {
		return nil
	}
	key, hasKey := fieldOf[record.Text](fields, keyField)
	list, hasList := fieldOf[record.List](fields, replacesField)
	if !hasKey || !hasList || KeyHash(kind, string(key)) != [8]byte(header[8:]) {
		return nil
	}

	replaces := make([]record.ContentID, len(list))
	for i, item := range list {
		text, _ := item.(record.Text)
		id, err := record.ParseContentID(string(text))
		if err != nil || id.String() != string(text) {
			return nil
		}
		replaces[i] = id
	}
	u, _ := NewUpdate(string(key), replaces) // nil if it exceeds a limit
	return u
}

func fieldOf[T record.Value](d *record.Dict, name record.Text) (T, bool) {
	value, _ := d.Get(name)
	typed, ok := value.(T)
	return typed, ok
}

// KeyHash returns the last eight bytes of every [Header] of a key.
func KeyHash(kind, key string) [8]byte {
	header, _ := Header(kind, key, time.Unix(0, 0)) // only an invalid time fails
	return [8]byte(header[8:])
}
