// Package jsonlimit decodes untrusted JSON in bounded memory.
//
// This package is internal to pyvnode, and can change with every release.
//
// A limit on the input's length is not enough, because the three bytes "{}," can become a struct of
// hundreds. So the decoders here first walk the text beside the target's type, and add up the
// slice elements, map entries and pointers that it would allocate. Strings are not counted, since
// their text bounds them. Neither are types with an UnmarshalJSON method, which must bound
// themselves.
package jsonlimit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
)

const (
	// MaxDecoded is the most memory that one decoded value may take, in bytes. A statement of
	// 100,000 lines takes about 110 MiB.
	MaxDecoded = 160 << 20
	// MaxDepth is the deepest nesting of decoded objects and arrays.
	MaxDepth = 64
)

// Errors for input that exceeds a limit.
var (
	ErrTooLarge = fmt.Errorf("the JSON has too many items: they would take more than %d MiB of memory", MaxDecoded>>20)
	ErrTooDeep  = fmt.Errorf("the JSON is nested more than %d levels deep", MaxDepth)
)

// Unmarshal is like [json.Unmarshal], within the limits. It also rejects an object that gives a
// struct's field two values, one of which would be lost.
func Unmarshal(text []byte, into any) error {
	if err := check(text, into); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// UnmarshalStrict is like [Unmarshal], and also rejects unknown fields.
func UnmarshalStrict(text []byte, into any) error {
	if err := check(text, into); err != nil {
		return err
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	return dec.Decode(into)
}

func check(text []byte, into any) error {
	if !json.Valid(text) {
		return json.Unmarshal(text, new(struct{})) // only this says what is wrong
	}
	w := walker{rest: text, room: MaxDecoded}
	return w.value(reflect.TypeOf(into), 0)
}
