package record

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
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
	_, err := AppendPack(nil, v)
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
		if !ok || d.Len() == 1 && isJSONMark(string(text)) {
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

// ParseJSON parses a record in JSON form, as written by [Record.MarshalJSON] or by hand. It does
// not verify any hash. Errors are those of [ParseJSONValue] and [FromDict].
func ParseJSON(data []byte) (*Record, error) {
	p, err := newJSONParser(data)
	if err != nil {
		return nil, err
	}
	v, err := p.document(true)
	if err != nil {
		return nil, err
	}
	d, ok := v.(*Dict)
	if !ok {
		return nil, errorf(NotRecord, "the JSON is %s, want an object", kind(letterOf(v)))
	}
	return FromDict(d)
}

// ParseJSONValue is the inverse of [AppendJSON]. It rejects input that it cannot represent exactly:
// null, true and false, which the packer does not support; duplicate keys; invalid UTF-8 and
// unpaired surrogates; numbers that overflow or that packing would round; and trailing data. It
// skips a leading byte order mark. The error is an [*Error] with reason [BadJSON], [TooDeep],
// [BadValue], or [TooLarge] for input over [MaxJSON].
func ParseJSONValue(data []byte) (Value, error) {
	p, err := newJSONParser(data)
	if err != nil {
		return nil, err
	}
	return p.document(false)
}

type jsonParser struct {
	text  []byte
	dec   *json.Decoder
	depth int
}

// maxJSONDepth bounds nesting during parsing. A dict or tuple can take up to three levels of JSON;
// MaxDepth itself is enforced afterwards, by packing.
const maxJSONDepth = 3 * (MaxDepth + 1)

func newJSONParser(data []byte) (*jsonParser, error) {
	if len(data) > MaxJSON {
		return nil, errorf(TooLarge, "the JSON has %d bytes, at most %d are allowed", len(data), MaxJSON)
	}
	data = TrimMark(data)
	if err := checkJSONText(data); err != nil {
		return nil, err
	}
	p := &jsonParser{text: data, dec: json.NewDecoder(bytes.NewReader(data))}
	p.dec.UseNumber()
	return p, nil
}

// checkJSONText rejects input that encoding/json would replace with U+FFFD: invalid UTF-8 and \u
// escapes of unpaired surrogates.
func checkJSONText(data []byte) error {
	if !utf8.Valid(data) {
		if what, hint := ForeignForm(data); what != "" {
			return errorf(BadJSON, "the JSON is %s; %s", what, hint)
		}
		return errorf(BadJSON, "the JSON is not in UTF-8")
	}
	for i := 0; i < len(data); i++ {
		if data[i] != '\\' {
			continue
		}
		// A backslash is legal only in strings and encoding/json rejects it elsewhere, so there is
		// no need to track string boundaries.
		unit, ok := utf16Escape(data[i:])
		if !ok {
			i++ // a two-byte escape
			continue
		}
		switch {
		case 0xd800 <= unit && unit < 0xdc00:
			low, ok := utf16Escape(data[i+6:])
			if !ok || low < 0xdc00 || low > 0xdfff {
				return errorf(BadJSON, "at byte %d: %s is half a UTF-16 pair", i, data[i:i+6])
			}
			i += 11
		case 0xdc00 <= unit && unit <= 0xdfff:
			return errorf(BadJSON, "at byte %d: %s is half a UTF-16 pair", i, data[i:i+6])
		default:
			i += 5
		}
	}
	return nil
}

// utf16Escape reads a \uXXXX at the start of data.
func utf16Escape(data []byte) (uint64, bool) {
	if len(data) < 6 || data[0] != '\\' || data[1] != 'u' {
		return 0, false
	}
	unit, err := strconv.ParseUint(string(data[2:6]), 16, 16)
	return unit, err == nil
}

func (p *jsonParser) fail(format string, args ...any) error {
	e := errorf(BadJSON, format, args...)
	e.Detail = "before byte " + strconv.FormatInt(p.dec.InputOffset()+1, 10) + ": " + e.Detail
	return e
}

func (p *jsonParser) token() (json.Token, error) {
	tok, err := p.dec.Token()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, p.fail("the JSON ends too early")
	}
	if err != nil {
		return nil, p.syntax(err)
	}
	return tok, nil
}

// syntax returns the error for a JSON syntax error.
func (p *jsonParser) syntax(err error) error {
	return errorf(BadJSON, "not JSON: %s", ExplainJSON(p.text, err))
}

// document parses a single value and checks that nothing follows it. If whole is set, a top-level
// object is always a dict, regardless of its keys.
func (p *jsonParser) document(whole bool) (Value, error) {
	tok, err := p.token()
	if err != nil {
		return nil, err
	}
	var v Value
	if tok == json.Delim('{') && whole {
		v, err = p.object()
	} else {
		v, err = p.value(tok)
	}
	if err != nil {
		return nil, err
	}
	if tok, err := p.dec.Token(); !errors.Is(err, io.EOF) {
		if err != nil {
			return nil, p.syntax(err)
		}
		return nil, p.fail("found %v after the value", tok)
	}
	if err := packable(v); err != nil {
		return nil, err
	}
	return v, nil
}

func (p *jsonParser) value(tok json.Token) (Value, error) {
	switch tok := tok.(type) {
	case string:
		return Text(tok), nil
	case json.Number:
		return p.number(string(tok))
	case nil:
		return nil, p.fail("null cannot be packed: want text, a number, an array or an object")
	case bool:
		return nil, p.fail("%v cannot be packed: want text, a number, an array or an object", tok)
	case json.Delim:
		if tok == '[' {
			return p.array()
		}
		d, err := p.object()
		if err != nil {
			return nil, err
		}
		return p.decodeTagged(d)
	}
	return nil, p.fail("found %v, want a value", tok)
}

func (p *jsonParser) number(text string) (Value, error) {
	if !strings.ContainsAny(text, ".eE") {
		if text == "-0" {
			return Int{}, nil
		}
		n, err := ParseInt(text)
		if err != nil {
			return nil, p.fail("%s has more than %d digits", quoteShort(text), MaxIntDigits)
		}
		return n, nil
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(f, 0) {
		return nil, p.fail("%s is too large for a number with a point or an exponent: write it as text, in quotes", quoteShort(text))
	}
	kept := appendFloatRepr(nil, roundFloat(f))
	if !sameDecimal(text, string(kept)) {
		return nil, p.fail("%s would be stored as %s: a decimal number has at most six decimals and about 15 digits in total; "+
			"write it as text, in quotes, or as a whole number of a smaller unit", quoteShort(text), kept)
	}
	return Float(f), nil
}

// sameDecimal reports whether two JSON numbers are exactly equal as decimals. Their exponents must
// be in the range of a float.
func sameDecimal(a, b string) bool {
	digitsA, pointA := decimal(a)
	digitsB, pointB := decimal(b)
	return digitsA == digitsB && pointA == pointB
}

// decimal normalizes a JSON number to its sign and significant digits, and the position of the
// decimal point relative to the first of them. It returns "", 0 for zero.
func decimal(text string) (digits string, point int) {
	mantissa, exponent := text, 0
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		mantissa = text[:i]
		exponent, _ = strconv.Atoi(text[i+1:]) // an overflowing exponent matches no float anyway
	}
	mantissa, negative := strings.CutPrefix(mantissa, "-")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	all := whole + fraction
	digits = strings.TrimLeft(all, "0")
	if strings.Trim(digits, "0") == "" {
		return "", 0
	}
	point = len(whole) - (len(all) - len(digits)) + exponent
	digits = strings.TrimRight(digits, "0")
	if negative {
		digits = "-" + digits
	}
	return digits, point
}

func (p *jsonParser) enter() error {
	if p.depth++; p.depth > maxJSONDepth {
		return errTooDeep()
	}
	return nil
}

func (p *jsonParser) array() (Value, error) {
	if err := p.enter(); err != nil {
		return nil, err
	}
	l := List{}
	for {
		tok, err := p.token()
		if err != nil {
			return nil, err
		}
		if tok == json.Delim(']') {
			p.depth--
			return l, nil
		}
		v, err := p.value(tok)
		if err != nil {
			return nil, err
		}
		l = append(l, v)
	}
}

func (p *jsonParser) object() (*Dict, error) {
	if err := p.enter(); err != nil {
		return nil, err
	}
	d := new(Dict)
	for {
		tok, err := p.token()
		if err != nil {
			return nil, err
		}
		key, ok := tok.(string)
		if !ok { // must be the closing brace; json rejects anything else
			p.depth--
			return d, nil
		}
		if d.find(Text(key)) >= 0 {
			return nil, p.fail("key %s appears twice in one object", quoteShort(key))
		}
		if tok, err = p.token(); err != nil {
			return nil, err
		}
		v, err := p.value(tok)
		if err != nil {
			return nil, err
		}
		d.Set(Text(key), v)
	}
}

// decodeTagged decodes an object whose only key marks it as bytes, a tuple or a dict with non-text keys.
// It returns any other object unchanged.
func (p *jsonParser) decodeTagged(d *Dict) (Value, error) {
	if d.Len() != 1 {
		return d, nil
	}
	key, _ := d.pairs[0].key.(Text)
	list, isList := d.pairs[0].val.(List)
	switch string(key) {
	case jsonBytes:
		text, ok := d.pairs[0].val.(Text)
		b, err := appendBase64(Bytes{}, []byte(text))
		if !ok || err != nil {
			return nil, p.fail(`{"bytes": …} must contain a canonical base64 string`)
		}
		return Bytes(b), nil
	case jsonTuple:
		if !isList {
			return nil, p.fail(`{"tuple": …} must contain an array`)
		}
		return Tuple(list), nil
	case jsonDict:
		if !isList {
			return nil, p.fail(`{"dict": …} must contain an array`)
		}
		out := new(Dict)
		for _, e := range list {
			kv, ok := e.(List)
			if !ok || len(kv) != 2 {
				return nil, p.fail(`{"dict": …} must contain only [key, value] arrays`)
			}
			if !hashable(kv[0]) {
				return nil, p.fail("dict key %s cannot be packed: want a number, text, bytes, or a tuple of those", quoteShort(PythonStr(kv[0])))
			}
			if out.find(kv[0]) >= 0 {
				return nil, p.fail("key %s appears twice in one dict", quoteShort(PythonStr(kv[0])))
			}
			out.Set(kv[0], kv[1])
		}
		return out, nil
	}
	return d, nil
}
