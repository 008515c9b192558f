package jsonlimit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger/jsonscan"
)

// Approximate sizes in bytes of a Go map's own structures.
const (
	mapOverhead      = 320
	mapEntryOverhead = 48
)

var unmarshalerType = reflect.TypeFor[json.Unmarshaler]()

// walker measures valid JSON. It does not use [json.Decoder], which copies each value and is many
// times slower.
type walker struct {
	rest []byte // not yet read
	room int    // bytes that may still be allocated
}

// value reads a value that will be decoded into t. A nil t means that it will be ignored.
func (w *walker) value(t reflect.Type, depth int) error {
	first := w.peek()
	for t != nil && t.Kind() == reflect.Pointer && first != 'n' {
		t = t.Elem()
		w.room -= int(t.Size())
	}

	switch {
	case w.room < 0:
		return ErrTooLarge
	case depth > MaxDepth:
		return ErrTooDeep
	case t == nil, first != '[' && first != '{', reflect.PointerTo(t).Implements(unmarshalerType):
	case first == '[' && t.Kind() == reflect.Interface:
		return w.value(reflect.TypeFor[*[]any](), depth)
	case t.Kind() == reflect.Interface:
		return w.value(reflect.TypeFor[map[string]any](), depth)
	case first == '[' && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		return w.members(func() error {
			w.room -= int(t.Elem().Size())
			return w.value(t.Elem(), depth+1)
		})
	case first == '{' && t.Kind() == reflect.Map:
		w.room -= mapOverhead
		return w.members(func() error {
			w.skip()
			w.room -= mapEntryOverhead + int(t.Key().Size()+t.Elem().Size())
			return w.value(t.Elem(), depth+1)
		})
	case first == '{' && t.Kind() == reflect.Struct:
		return w.object(fieldsOf(t), depth)
	}
	w.skip()
	return nil
}

// object reads an object that will be decoded into a struct with the given fields.
func (w *walker) object(fields []reflect.StructField, depth int) error {
	seen := map[int][]byte{} // the text of each field's value
	return w.members(func() error {
		var key string
		if err := json.Unmarshal(w.skip(), &key); err != nil {
			return err
		}
		i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return f.Name == key })
		if i < 0 {
			i = slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.EqualFold(f.Name, key) })
		}
		if i < 0 {
			return w.value(nil, depth)
		}

		w.peek()
		start := w.rest
		if err := w.value(fields[i].Type, depth+1); err != nil {
			return err
		}
		text := start[:len(start)-len(w.rest)]
		if earlier, ok := seen[i]; ok && !jsonscan.MayRepeat(earlier, text) {
			return fmt.Errorf("the field %q is given twice", key)
		}
		seen[i] = text
		return nil
	})
}

// members calls read for each member of the object or array that comes next.
func (w *walker) members(read func() error) error {
	w.rest = w.rest[1:]
	for c := w.peek(); c != ']' && c != '}'; c = w.peek() {
		if err := read(); err != nil {
			return err
		}
	}
	w.rest = w.rest[1:]
	return nil
}

// peek skips separators, and returns the first byte of the next token.
func (w *walker) peek() byte {
	for w.rest[0] <= ' ' || w.rest[0] == ',' || w.rest[0] == ':' {
		w.rest = w.rest[1:]
	}
	return w.rest[0]
}

// skip reads the value or key that [walker.peek] found, and returns its text.
func (w *walker) skip() []byte {
	start := w.rest
	for open := 0; ; {
		n := 1
		switch w.peek() {
		case '{', '[':
			open++
		case '}', ']':
			open--
		case '"':
			for ; w.rest[n] != '"'; n++ {
				if w.rest[n] == '\\' {
					n++
				}
			}
			n++
		default:
			if n = bytes.IndexAny(w.rest, ",]} \t\r\n"); n < 0 {
				n = len(w.rest)
			}
		}
		w.rest = w.rest[n:]
		if open == 0 {
			return start[:len(start)-len(w.rest)]
		}
	}
}

var fieldCache sync.Map // reflect.Type to []reflect.StructField

// fieldsOf returns the fields of a struct under their JSON names. Those of embedded structs come
// last, because the others hide them.
func fieldsOf(t reflect.Type) []reflect.StructField {
	if cached, ok := fieldCache.Load(t); ok {
		return cached.([]reflect.StructField)
	}
	var own, embedded []reflect.StructField
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		target := f.Type
		if target.Kind() == reflect.Pointer {
			target = target.Elem()
		}
		if f.Anonymous && name == "" && target.Kind() == reflect.Struct {
			embedded = append(embedded, fieldsOf(target)...)
		} else if f.IsExported() && name != "-" {
			f.Name = cmp.Or(name, f.Name)
			own = append(own, f)
		}
	}
	fields := slices.Concat(own, embedded)
	fieldCache.Store(t, fields)
	return fields
}
