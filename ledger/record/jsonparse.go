package record

import (
	"bytes"
	"errors"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"pyvnode/ledger/jsonscan"
)

// ParseJSON parses a record in JSON form, as written by [Record.MarshalJSON] or by hand. It does
// not verify any hash. Errors are those of [ParseJSONValue] and [FromDict].
func ParseJSON(data []byte) (*Record, error) {
	v, err := parseJSON(data, true)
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
func ParseJSONValue(data []byte) (Value, error) { return parseJSON(data, false) }

// jsonParser builds values from the tokens of a scanner.
type jsonParser struct {
	*jsonscan.Scanner
	depth int
}

// maxJSONDepth bounds nesting during parsing. A dict or tuple can take up to three levels of JSON;
// MaxDepth itself is enforced afterwards.
const maxJSONDepth = 3 * (MaxDepth + 1)

// parseJSON parses a single value and checks that nothing follows it. If whole is set, a top-level
// object is always a dict, regardless of its keys.
func parseJSON(data []byte, whole bool) (Value, error) {
	if len(data) > MaxJSON {
		return nil, errorf(TooLarge, "the JSON has %d bytes, at most %d are allowed", len(data), MaxJSON)
	}
	data = TrimMark(data)
	if err := checkJSONText(data); err != nil {
		return nil, err
	}

	p := jsonParser{Scanner: jsonscan.New(data)}
	v, err := p.document(whole)
	switch {
	case errors.Is(err, jsonscan.ErrTruncated):
		return nil, p.fail("%v", err)
	case errors.As(err, new(*jsonscan.SyntaxError)):
		return nil, errorf(BadJSON, "not JSON: %s", ExplainJSON(data, err))
	}
	return v, err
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
	for i := bytes.IndexByte(data, '\\'); 0 <= i && i < len(data); i++ {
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
	e.Detail = "before byte " + strconv.Itoa(p.Offset()+1) + ": " + e.Detail
	return e
}

// document implements [parseJSON], but returns the scanner's errors unchanged.
func (p *jsonParser) document(whole bool) (v Value, err error) {
	if whole && p.Peek() == '{' {
		v, err = p.object()
	} else {
		v, err = p.value()
	}
	if err == nil {
		err = p.End()
	}

	// Only its depth can keep a parsed value from being packed, and no value is deeper than its JSON.
	if err == nil && p.Deepest() > MaxDepth {
		err = packable(v)
	}
	if err != nil {
		return nil, err
	}
	return v, nil
}

func (p *jsonParser) value() (Value, error) {
	switch p.Peek() {
	case '[':
		return p.array()
	case '{':
		d, err := p.object()
		if err != nil {
			return nil, err
		}
		return p.decodeTagged(d)
	}

	text, err := p.Value()
	if err != nil {
		return nil, err
	}
	switch text[0] {
	case '"':
		return Text(jsonscan.Unquote(text)), nil
	case 'n', 't', 'f':
		return nil, p.fail("%s cannot be packed: want text, a number, an array or an object", text)
	}
	return p.number(string(text))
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

// nested runs read with the nesting depth increased by one. It fails if the depth is at its limit.
func (p *jsonParser) nested(read func() error) error {
	if p.depth >= maxJSONDepth {
		return errTooDeep()
	}
	p.depth++
	defer func() { p.depth-- }()
	return read()
}

func (p *jsonParser) array() (Value, error) {
	l := List{}
	element := func() error {
		v, err := p.value()
		l = append(l, v)
		return err
	}
	err := p.nested(func() error { return p.Array(element) })
	return l, err
}

func (p *jsonParser) object() (*Dict, error) {
	d := new(Dict)
	member := func(quoted []byte) error {
		key := Text(jsonscan.Unquote(quoted))
		if d.find(key) >= 0 {
			return p.fail("key %s appears twice in one object", quoteShort(key))
		}

		v, err := p.value()
		if err == nil {
			d.Set(key, v)
		}
		return err
	}
	return d, p.nested(func() error { return p.Object(member) })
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
