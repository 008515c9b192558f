package record

import (
	"encoding/base64"
)

// AppendJSON appends the JSON form of v to dst. The form preserves types and key order, so
// [ParseJSONValue] returns an equal value:
//
//	Text    string
//	Int     number without a point or exponent, of any length
//	Float   number with a point or an exponent
//	Bytes   {"bytes": "<base64>"}
//	List    array
//	Tuple   {"tuple": [elements]}
//	*Dict   object, in order, if all keys are text;
//	        {"dict": [[key, value], …]} otherwise, or if the object's only
//	        key would be "bytes", "tuple" or "dict"
//
// Floats are written in full, not rounded. Errors are those of [AppendPack]; on error dst is
// returned unchanged.
func AppendJSON(dst []byte, v Value) ([]byte, error) {
	if err := packable(v); err != nil {
		return dst, err
	}
	return appendJSON(dst, v), nil
}

// packable returns the error of packing v.
func packable(v Value) error {
	_, err := packedSize(v)
	return err
}

// appendJSON requires a packable value, which bounds its recursion.
func appendJSON(dst []byte, v Value) []byte {
	switch v := v.(type) {
	case Int:
		return append(dst, v.String()...)
	case Float:
		return appendFloatRepr(dst, float64(v)) // for finite floats, repr() is JSON
	case Text:
		return appendJSONText(dst, string(v))
	case Bytes:
		dst = append(dst, `{"bytes":"`...)
		dst = base64.StdEncoding.AppendEncode(dst, v)
		return append(dst, `"}`...)
	case List:
		return appendJSONArray(dst, v)
	case Tuple:
		dst = append(dst, `{"tuple":`...)
		return append(appendJSONArray(dst, v), '}')
	case *Dict:
		if plainObject(v) {
			return appendJSONObject(dst, v)
		}
		dst = append(dst, `{"dict":[`...)
		sep := ""
		for key, val := range v.All() {
			dst = append(dst, sep...)
			dst = appendJSONArray(dst, []Value{key, val})
			sep = ","
		}
		return append(dst, "]}"...)
	}
	return dst
}

func appendJSONArray(dst []byte, vs []Value) []byte {
	dst = append(dst, '[')
	for i, v := range vs {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendJSON(dst, v)
	}
	return append(dst, ']')
}

// appendJSONObject requires a dict whose keys are text.
func appendJSONObject(dst []byte, d *Dict) []byte {
	dst = append(dst, '{')
	sep := ""
	for key, val := range d.All() {
		dst = append(dst, sep...)
		dst = appendJSON(dst, key)
		dst = append(dst, ':')
		dst = appendJSON(dst, val)
		sep = ","
	}
	return append(dst, '}')
}

// Keys that mark a single-key object as a typed value rather than a plain dict.
const (
	jsonBytes = "bytes"
	jsonTuple = "tuple"
	jsonDict  = "dict"
)

func isJSONMark(key string) bool {
	return key == jsonBytes || key == jsonTuple || key == jsonDict
}

// plainObject reports whether d round-trips as a plain JSON object.
func plainObject(d *Dict) bool {
	for key := range d.All() {
		text, ok := key.(Text)
		if !ok || (d.Len() == 1 && isJSONMark(string(text))) {
			return false
		}
	}
	return true
}

// appendJSONText quotes text with the minimum of escapes, so that it stays readable in any script.
func appendJSONText(dst []byte, text string) []byte {
	dst = append(dst, '"')
	for i := range len(text) {
		switch c := text[i]; {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c == '\n':
			dst = append(dst, `\n`...)
		case c == '\r':
			dst = append(dst, `\r`...)
		case c == '\t':
			dst = append(dst, `\t`...)
		case c < ' ':
			dst = append(dst, `\u`...)
			dst = appendHex(dst, rune(c), 4)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}

// MarshalJSON returns the record as one JSON object, keys in their order,
// values as by [AppendJSON].
func (r *Record) MarshalJSON() ([]byte, error) {
	if err := checkKeys(&r.dict); err != nil {
		return nil, err
	}
	if err := packable(&r.dict); err != nil {
		return nil, err
	}
	return appendJSONObject(nil, &r.dict), nil
}
