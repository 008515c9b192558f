package record

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strconv"
	"unicode/utf8"
)

// Unpack parses packed text in a single pass. It is the inverse of [AppendPack].
//
// It accepts exactly what AppendPack writes, plus the "l8 <decimal> " items of old clients, which
// it reads as [Int]. It rejects everything else, even where the original guesses: type letters that
// do not match the items, lengths that run past the end, trailing text, numbers with leading zeros,
// base64 with stray characters, duplicate dict keys and pre-packed "x" items. Like the original, it
// reads input that is not UTF-8 as code page 437.
//
// The caller must bound the length of text; nesting is bounded by [MaxDepth]. The error is an
// [*Error] with reason [MalformedPacking] or [TooDeep], and includes the offset.
func Unpack(text []byte) ([]Value, error) {
	if !utf8.Valid(text) {
		text = decodeCP437(text)
	}
	var s scanner
	s.reset(text)
	s.oldLongs = true
	vs, err := s.pack()
	if err != nil {
		return nil, err
	}
	if s.pos != len(s.src) {
		return nil, s.fail("%d bytes follow the last item", len(s.src)-s.pos)
	}
	return vs, nil
}

// A scanner parses packed text from front to back. It finds the end of a container by reading its
// items and then checks the stated length, so every byte is read once regardless of nesting.
//
// There are two ways to read an item: value builds a tree, while walk only validates the item and
// appends its Python str() to out, without allocating.
type scanner struct {
	src      []byte // valid UTF-8
	pos      int    // next byte
	wide     int    // continuation bytes before pos: pos-wide is in code points
	depth    int    // number of containers enclosing pos
	ascii    bool   // src has no byte above 0x7f
	oldLongs bool   // accept l items

	names map[string]*internedKey // interned dict keys; nil disables interning
	items map[string]Value        // interned short containers from payloads, by packed text
	spare *Dict                   // reused for the next dict, if not nil

	out  []byte // output of walk; reused
	bin  []byte // decoded base64; reused
	keys []span // keys of the enclosing dicts, innermost last; reused
}

// A span is a part of the packed text.
type span struct{ from, to int }

func (s *scanner) reset(src []byte) {
	s.src, s.pos, s.wide, s.depth, s.ascii = src, 0, 0, 0, isASCII(src)
	s.out, s.keys = s.out[:0], s.keys[:0]
}

func isASCII(b []byte) bool {
	const high = 0x8080808080808080
	for len(b) >= 8 {
		if binary.LittleEndian.Uint64(b)&high != 0 {
			return false
		}
		b = b[8:]
	}
	for _, c := range b {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// points returns the position in code points.
func (s *scanner) points() int { return s.pos - s.wide }

func (s *scanner) fail(format string, args ...any) error {
	e := errorf(MalformedPacking, format, args...)
	e.Detail = "at byte " + strconv.Itoa(s.pos) + ": " + e.Detail
	return e
}

// next quotes the upcoming input for error messages.
func (s *scanner) next() string {
	if s.pos >= len(s.src) {
		return "the end"
	}
	return quoteShort(s.src[s.pos:min(len(s.src), s.pos+12)])
}

// skip reads lit if it comes next. It is small enough to be inlined, so that
// with a constant it is one comparison.
func (s *scanner) skip(lit string) bool {
	if len(s.src)-s.pos < len(lit) || string(s.src[s.pos:s.pos+len(lit)]) != lit {
		return false
	}
	s.pos += len(lit)
	return true
}

func (s *scanner) want(lit string) error {
	return s.fail("found %s, want %q", s.next(), lit)
}

// length reads a decimal length and the " '" after it.
func (s *scanner) length() (int, error) {
	src, start, pos, n := s.src, s.pos, s.pos, 0
	for pos < len(src) && src[pos]-'0' <= 9 {
		n = 10*n + int(src[pos]-'0')
		pos++
		if n > len(src) {
			return 0, s.fail("a length of %d or more runs past the end", n)
		}
	}
	if pos == start {
		return 0, s.fail("found %s, want a length", s.next())
	}
	if src[start] == '0' && pos-start > 1 {
		return 0, s.fail("a length is written with a leading zero")
	}
	s.pos = pos
	if !s.skip(" '") {
		return 0, s.want(" '")
	}
	if n > len(s.src)-s.pos {
		return 0, s.fail("a length of %d runs past the end, %d bytes are left", n, len(s.src)-s.pos)
	}
	return n, nil
}

// head reads the prefix of packed text and returns the type letters. They are validated later, as
// the items are read.
func (s *scanner) head() ([]byte, error) {
	if !s.skip("pg s") {
		return nil, s.want("pg s")
	}
	n, err := s.length()
	if err != nil {
		return nil, err
	}
	letters := s.src[s.pos : s.pos+n]
	s.pos += n
	if !s.skip("' ") {
		return nil, s.want("' ")
	}
	return letters, nil
}

// enter reads the opening of a container and returns its stated length in code points. Each enter
// must be matched by a leave.
func (s *scanner) enter(letter byte) (int, error) {
	if s.pos >= len(s.src) || s.src[s.pos] != letter {
		return 0, s.fail("found %s, want an item of type %q", s.next(), letter)
	}
	s.pos++
	return s.length()
}

// leave reads the end of a container whose content began at code point start and has the stated
// length n.
func (s *scanner) leave(start, n int) error {
	if got := s.points() - start; got != n {
		return s.fail("a container with a stated length of %d characters has %d", n, got)
	}
	if !s.skip("' ") {
		return s.want("' ")
	}
	return nil
}

// scalar reads one item that is not a container and returns its text.
func (s *scanner) scalar(letter byte) ([]byte, error) {
	switch letter {
	case 'i':
		return s.decimal("i4 ")
	case 'l':
		if s.oldLongs {
			return s.decimal("l8 ")
		}
	case 'f':
		if !s.skip("f8 ") {
			return nil, s.want("f8 ")
		}
		text := s.word()
		if !canonicalFloat(text) {
			return nil, s.fail("%s is not a float with six decimals as Python writes it", quoteShort(text))
		}
		if !s.skip(" ") {
			return nil, s.want(" ")
		}
		return text, nil
	case 'c':
		if !s.skip("c1 ") {
			return nil, s.want("c1 ")
		}
		text, err := s.text(1)
		if err != nil {
			return nil, err
		}
		if !s.skip(" ") {
			return nil, s.want(" ")
		}
		return text, nil
	case 's':
		n, err := s.enter('s')
		if err != nil {
			return nil, err
		}
		if n == 1 {
			return nil, s.fail("text of one character is packed as %q, want %q", "s1 '", "c1 ")
		}
		text, err := s.text(n)
		if err != nil {
			return nil, err
		}
		if !s.skip("' ") {
			return nil, s.want("' ")
		}
		return text, nil
	case 'b':
		n, err := s.enter('b')
		if err != nil {
			return nil, err
		}
		text := s.src[s.pos : s.pos+n]
		if s.bin, err = appendBase64(s.bin[:0], text); err != nil {
			return nil, s.fail("%s is not canonical base64", quoteShort(text))
		}
		s.pos += n
		if !s.skip("' ") {
			return nil, s.want("' ")
		}
		return text, nil
	}
	return nil, s.fail("%q is not a known type letter", letter)
}

func (s *scanner) decimal(lit string) ([]byte, error) {
	if !s.skip(lit) {
		return nil, s.want(lit)
	}
	text := s.word()
	if !canonicalInt(text) {
		return nil, s.fail("%s is not an integer as Python writes it, of at most %d digits", quoteShort(text), MaxIntDigits)
	}
	if !s.skip(" ") {
		return nil, s.want(" ")
	}
	return text, nil
}

// word reads up to the next space or the end of the input. It stops shortly after the length of the
// longest number, in which case the result is not a valid number.
func (s *scanner) word() []byte {
	rest := s.src[s.pos:min(len(s.src), s.pos+MaxIntDigits+2)]
	if end := bytes.IndexByte(rest, ' '); end >= 0 {
		rest = rest[:end]
	}
	if !isASCII(rest) {
		return nil // not a number; its bytes must not be counted as code points
	}
	s.pos += len(rest)
	return rest
}

// text reads n code points.
func (s *scanner) text(n int) ([]byte, error) {
	start := s.pos
	if s.ascii {
		if n > len(s.src)-s.pos {
			return nil, s.fail("text of %d characters runs past the end", n)
		}
		s.pos += n
		return s.src[start:s.pos], nil
	}
	pos := s.pos
	for range n {
		if pos >= len(s.src) {
			return nil, s.fail("text of %d characters runs past the end", n)
		}
		if s.src[pos] < utf8.RuneSelf {
			pos++
			continue
		}
		_, size := utf8.DecodeRune(s.src[pos:])
		pos += size
		s.wide += size - 1
	}
	s.pos = pos
	return s.src[start:pos], nil
}

// canonicalFloat reports whether text is a float exactly as AppendPack writes it.
func canonicalFloat(text []byte) bool {
	if len(text) > maxFloatText {
		return false
	}
	f, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return false
	}
	var buf [maxFloatText]byte
	return bytes.Equal(appendFloat(buf[:0], f), text) && text[len(text)-1] <= '9' // not nan, not inf
}

var strictBase64 = base64.StdEncoding.Strict()

// appendBase64 decodes canonical base64. It rejects newlines itself, because encoding/base64 skips
// them even in strict mode.
func appendBase64(dst, text []byte) ([]byte, error) {
	if i := bytes.IndexAny(text, "\r\n"); i >= 0 {
		return dst, base64.CorruptInputError(i)
	}
	return strictBase64.AppendDecode(dst, text)
}

// pack reads packed text into values.
func (s *scanner) pack() ([]Value, error) {
	letters, err := s.head()
	if err != nil {
		return nil, err
	}
	vs := make([]Value, 0, len(letters))
	for _, letter := range letters {
		v, err := s.value(letter)
		if err != nil {
			return nil, err
		}
		vs = append(vs, v)
	}
	return vs, nil
}

// value reads one item.
func (s *scanner) value(letter byte) (Value, error) {
	switch letter {
	case 'a', 't', 'd':
		return s.container(letter)
	}
	text, err := s.scalar(letter)
	if err != nil {
		return nil, err
	}
	switch letter {
	case 'i', 'l':
		if string(text) == "0" {
			return Int{}, nil
		}
		return Int{string(text)}, nil
	case 'f':
		f, err := strconv.ParseFloat(string(text), 64)
		if err != nil {
			return nil, s.fail("float %s is out of range", quoteShort(text))
		}
		return Float(f), nil
	case 'b':
		return Bytes(append([]byte{}, s.bin...)), nil
	}
	return Text(text), nil
}

func (s *scanner) container(letter byte) (Value, error) {
	n, err := s.enter(letter)
	if err != nil {
		return nil, err
	}
	return s.content(letter, n)
}

// content reads the rest of a container after enter.
func (s *scanner) content(letter byte, n int) (Value, error) {
	if s.depth++; s.depth > MaxDepth {
		return nil, errTooDeep()
	}
	start := s.points()
	var v Value
	var err error
	if letter == 'd' {
		v, err = s.dict()
	} else {
		var vs []Value
		vs, err = s.pack()
		if v = List(vs); letter == 't' {
			v = Tuple(vs)
		}
	}
	if err != nil {
		return nil, err
	}
	s.depth--
	return v, s.leave(start, n)
}

// dict reads the content of a dict item.
func (s *scanner) dict() (*Dict, error) {
	d := s.spare
	if s.spare = nil; d == nil {
		d = new(Dict)
	}
	d.index = nil
	err := s.pairs(func(count int) { d.pairs = slices.Grow(d.pairs[:0], min(count, smallDict)) }, func(_ int, key, val byte) error {
		k, last, err := s.key(key)
		if err != nil {
			return err
		}
		if !hashable(k) {
			return s.fail("a dict key is %s, want a number, text, bytes, or a tuple of those", kind(key))
		}
		if d.find(k) >= 0 {
			return s.fail("key %s appears twice in one dict", quoteShort(PythonStr(k)))
		}
		v, err := s.valueLike(val, last)
		if err != nil {
			return err
		}
		d.add(k, v)
		return nil
	})
	return d, err
}

// A internedKey is an interned dict key with its most recent text value, which the next record often
// repeats.
type internedKey struct{ key, last Value }

// Limits on interning.
const (
	maxInternedKeys    = 256
	maxInternedKeyLen  = 32 // bytes
	maxInternedTextLen = 64 // bytes: a content ID

	maxInternedItems   = 256
	maxInternedItemLen = 128 // bytes: a vote's choice
)

// key reads a dict key. The name is nil if interning does not apply.
func (s *scanner) key(letter byte) (Value, *internedKey, error) {
	if s.names == nil || letter != 's' {
		key, err := s.value(letter)
		return key, nil, err
	}
	text, err := s.scalar(letter)
	if err != nil {
		return nil, nil, err
	}
	if n, ok := s.names[string(text)]; ok {
		return n.key, n, nil
	}
	n := &internedKey{key: Text(text)}
	if len(s.names) < maxInternedKeys && len(text) <= maxInternedKeyLen {
		s.names[string(text)] = n
	}
	return n.key, n, nil
}

// valueLike reads the value for key n, reusing an interned value if possible. n may be nil.
func (s *scanner) valueLike(letter byte, n *internedKey) (Value, error) {
	if n == nil {
		return s.value(letter)
	}
	switch letter {
	case 'a', 't', 'd':
		return s.item(letter)
	case 's':
	default:
		return s.value(letter)
	}
	text, err := s.scalar(letter)
	if err != nil {
		return nil, err
	}
	if last, ok := n.last.(Text); ok && string(last) == string(text) {
		return n.last, nil
	}
	v := Value(Text(text))
	if len(text) <= maxInternedTextLen {
		n.last = v
	}
	return v, nil
}

// item reads a container, using and updating s.items.
func (s *scanner) item(letter byte) (Value, error) {
	start := s.pos
	n, err := s.enter(letter)
	if err != nil {
		return nil, err
	}
	end := s.pos + n + len("' ")
	if !s.ascii || s.depth != inPayload || end > len(s.src) || end-start > maxInternedItemLen {
		return s.content(letter, n)
	}
	text := s.src[start:end]
	if v, ok := s.items[string(text)]; ok {
		s.pos = end
		return v, nil
	}
	v, err := s.content(letter, n)
	if err == nil && len(s.items) < maxInternedItems {
		s.items[string(text)] = v
	}
	return v, err
}

// inPayload is the nesting depth of a payload's values.
const inPayload = 2

// pairs reads the content of a dict item, which is a packed list of two-element tuples. It calls
// begin, if not nil, with the stated number of pairs. It then calls item to read each key and
// value, passing the tuple's offset and both type letters.
func (s *scanner) pairs(begin func(count int), item func(from int, key, val byte) error) error {
	if !s.skip("pg s1 'a' ") {
		return s.want("pg s1 'a' ")
	}
	n, err := s.enter('a')
	if err != nil {
		return err
	}
	start := s.points()
	tuples, err := s.head()
	if err != nil {
		return err
	}
	if begin != nil {
		begin(len(tuples))
	}
	for _, t := range tuples {
		if t != 't' {
			return s.fail("a dict holds a list with an item of type %q, want tuples only", t)
		}
		from := s.pos
		tn, err := s.enter('t')
		if err != nil {
			return err
		}
		tstart := s.points()
		if !s.skip("pg s2 '") { // key and value
			return s.want("pg s2 '")
		}
		if len(s.src)-s.pos < len("kv' ") {
			return s.fail("found %s, want two type letters", s.next())
		}
		key, val := s.src[s.pos], s.src[s.pos+1]
		s.pos += 2
		if !s.skip("' ") {
			return s.want("' ")
		}
		if err := item(from, key, val); err != nil {
			return err
		}
		if err := s.leave(tstart, tn); err != nil {
			return err
		}
	}
	return s.leave(start, n)
}

// kind names a type letter for error messages.
func kind(letter byte) string {
	switch letter {
	case 'i', 'l':
		return "an integer"
	case 'f':
		return "a float"
	case 'c', 's':
		return "text"
	case 'b':
		return "bytes"
	case 'a':
		return "a list"
	case 't':
		return "a tuple"
	case 'd':
		return "a dict"
	}
	return "of unknown type"
}

// strMode selects the output of walk.
type strMode int

const (
	quiet strMode = iota // nothing
	bare                 // Python's str()
	repr                 // Python's repr()
)

// walk checks one item and appends its str() or repr() to out.
func (s *scanner) walk(letter byte, mode strMode) error {
	switch letter {
	case 'd':
		return s.walkDict(mode)
	case 'a', 't':
		n, err := s.enter(letter)
		if err != nil {
			return err
		}
		if s.depth++; s.depth > MaxDepth {
			return errTooDeep()
		}
		start := s.points()
		letters, err := s.head()
		if err != nil {
			return err
		}
		if mode == bare {
			mode = repr
		}
		s.emit(mode, brackets(letter, len(letters)).open)
		for i, l := range letters {
			if i > 0 {
				s.emit(mode, ", ")
			}
			if err := s.walk(l, mode); err != nil {
				return err
			}
		}
		s.emit(mode, brackets(letter, len(letters)).close)
		s.depth--
		return s.leave(start, n)
	}
	text, err := s.scalar(letter)
	if err != nil || mode == quiet {
		return err
	}
	switch {
	case letter == 'f':
		f, err := strconv.ParseFloat(string(text), 64)
		if err != nil {
			return s.fail("float %s is out of range", quoteShort(text))
		}
		s.out = appendFloatRepr(s.out, f)
	case letter == 'b':
		s.out = appendBytesRepr(s.out, s.bin)
	case (letter == 'c' || letter == 's') && mode == repr:
		s.out = appendTextRepr(s.out, text)
	default:
		s.out = append(s.out, text...)
	}
	return nil
}

func (s *scanner) emit(mode strMode, text string) {
	if mode != quiet {
		s.out = append(s.out, text...)
	}
}

func (s *scanner) walkDict(mode strMode) error {
	n, err := s.enter('d')
	if err != nil {
		return err
	}
	if s.depth++; s.depth > MaxDepth {
		return errTooDeep()
	}
	if mode == bare {
		mode = repr
	}
	start, base, plain, sep := s.points(), len(s.keys), true, ""
	s.emit(mode, "{")
	err = s.pairs(nil, func(_ int, key, val byte) error {
		s.emit(mode, sep)
		sep = ", "
		from := s.pos
		if key == 'a' || key == 'd' {
			return s.fail("a dict key is %s, want a number, text, bytes, or a tuple of those", kind(key))
		}
		if err := s.walk(key, mode); err != nil {
			return err
		}
		s.keys = append(s.keys, span{from, s.pos})
		plain = plain && (key == 's' || key == 'c')
		s.emit(mode, ": ")
		return s.walk(val, mode)
	})
	if err != nil {
		return err
	}
	s.emit(mode, "}")
	if err := s.unique(s.keys[base:], plain); err != nil {
		return err
	}
	s.keys = s.keys[:base]
	s.depth--
	return s.leave(start, n)
}

// unique returns an error if a dict has duplicate keys. It may reorder keys. If plain is set, all
// keys are text and can be compared in packed form.
func (s *scanner) unique(keys []span, plain bool) error {
	if !plain {
		return s.uniqueValues(keys)
	}
	item := func(k span) []byte { return s.src[k.from:k.to] }
	if len(keys) > smallDict {
		slices.SortFunc(keys, func(a, b span) int { return bytes.Compare(item(a), item(b)) })
		for i := 1; i < len(keys); i++ {
			if bytes.Equal(item(keys[i-1]), item(keys[i])) {
				return s.fail("key %s appears twice in one dict", quoteShort(item(keys[i])))
			}
		}
		return nil
	}
	for i := range keys {
		for j := range i {
			if bytes.Equal(item(keys[i]), item(keys[j])) {
				return s.fail("key %s appears twice in one dict", quoteShort(item(keys[i])))
			}
		}
	}
	return nil
}

// uniqueValues is like unique, for keys that may be equal despite different encodings, such as 1
// and 1.0, or unhashable, such as ([],).
func (s *scanner) uniqueValues(keys []span) error {
	seen := make(map[string]bool, len(keys))
	for _, k := range keys {
		sub := scanner{src: s.src[k.from:k.to], ascii: s.ascii, depth: s.depth}
		v, err := sub.value(sub.src[0])
		if err != nil {
			return err
		}
		if !hashable(v) {
			return s.fail("dict key %s cannot be hashed by Python", quoteShort(PythonStr(v)))
		}
		id := keyID(v)
		if seen[id] {
			return s.fail("key %s appears twice in one dict", quoteShort(PythonStr(v)))
		}
		seen[id] = true
	}
	return nil
}
