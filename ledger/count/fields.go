package count

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// maxOrigin is the maximum length of a peer ID as text, in bytes.
const maxOrigin = 128

// Fields decodes the fields of a payload or of a dict nested in one (rule F1). It records the first
// error in Why, after which the decoded values must be discarded.
type Fields struct {
	Dict *record.Dict
	Why  string // the first error, or ""
}

// Bad records an error unless there is one already.
func (f *Fields) Bad(format string, args ...any) {
	if f.Why == "" {
		f.Why = fmt.Sprintf(format, args...)
	}
}

// Has reports whether the field is present, regardless of its value.
func (f *Fields) Has(key string) bool {
	_, ok := f.Dict.Get(record.Text(key))
	return ok
}

// Text reads a text field of at most longest bytes. A required field must be present and not empty.
func (f *Fields) Text(key string, longest int, required bool) string {
	v, ok := f.Dict.Get(record.Text(key))
	if !ok {
		if required {
			f.Bad("%s is missing", key)
		}
		return ""
	}
	t, ok := v.(record.Text)
	switch {
	case !ok:
		f.Bad("%s is not text", key)
	case len(t) > longest:
		f.Bad("%s has %d bytes, at most %d are allowed", key, len(t), longest)
	case required && t == "":
		f.Bad("%s is empty", key)
	default:
		return string(t)
	}
	return ""
}

// Number reads an integer field in the range least to most. instead is the default for a missing
// field; if it is nil, the field is required.
func (f *Fields) Number(key string, least, most int64, instead *int64) int64 {
	v, ok := f.Dict.Get(record.Text(key))
	if !ok {
		if instead != nil {
			return *instead
		}
		f.Bad("%s is missing", key)
		return 0
	}
	i, ok := v.(record.Int)
	n, fits := i.Int64()
	if !ok || !fits || n < least || n > most {
		f.Bad("%s is not a whole number from %d to %d", key, least, most)
		return 0
	}
	return n
}

// NumberOr is like Number for an optional field. If the field is missing, it returns the last
// argument.
func (f *Fields) NumberOr(key string, least, most, instead int64) int64 {
	return f.Number(key, least, most, &instead)
}

// Flag reads a boolean field encoded as 1 or 0. A missing field is false.
func (f *Fields) Flag(key string) bool { return f.NumberOr(key, 0, 1, 0) == 1 }

// ID reads a content ID.
func (f *Fields) ID(key string) (id record.ContentID) {
	var err error
	if id, err = record.ParseContentID(f.Text(key, 2*len(id), true)); err != nil {
		f.Bad("%s is not 64 lower-case hex digits", key)
	}
	return id
}

// Hash reads a hash.
func (f *Fields) Hash(key string) ledger.Hash { return ledger.Hash(f.ID(key)) }

// Origin reads a peer ID.
func (f *Fields) Origin(key string) ledger.Origin {
	o, err := ledger.ParseOrigin(f.Text(key, maxOrigin, true))
	if err != nil {
		f.Bad("%s is not a peer ID", key)
	}
	return o
}

// List reads a list field of up to most items. A missing field is an empty list.
func (f *Fields) List(key string, most int) record.List {
	v, ok := f.Dict.Get(record.Text(key))
	if !ok {
		return nil
	}
	l, ok := v.(record.List)
	switch {
	case !ok:
		f.Bad("%s is not a list", key)
	case len(l) > most:
		f.Bad("%s has %d items, at most %d are allowed", key, len(l), most)
	default:
		return l
	}
	return nil
}
