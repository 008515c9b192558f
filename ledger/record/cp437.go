package record

import "unicode/utf8"

// CodePage437 is the upper half of code page 437, the character set of the first IBM PC. The
// original implementation encodes text in it before hashing, except when a client computes _Hash
// (docs/design/original-protocol.md §6). The lower half is ASCII, including the control characters, as in
// Python's "cp437" codec.
const CodePage437 = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒ" +
	"áíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐" +
	"└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀" +
	"αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0"

var (
	cp437Runes [128]rune     // by byte, from 0x80
	cp437Bytes map[rune]byte // the inverse
)

func init() {
	cp437Bytes = make(map[rune]byte, 128)
	i := 0
	for _, r := range CodePage437 {
		cp437Runes[i] = r
		cp437Bytes[r] = byte(0x80 + i)
		i++
	}
}

// decodeCP437 converts text from code page 437 to UTF-8. Every byte is a valid character, so it
// cannot fail.
func decodeCP437(text []byte) []byte {
	out := make([]byte, 0, 2*len(text))
	for _, c := range text {
		if c < utf8.RuneSelf {
			out = append(out, c)
		} else {
			out = utf8.AppendRune(out, cp437Runes[c-0x80])
		}
	}
	return out
}

// appendCP437 appends UTF-8 text to dst in code page 437. It reports false if a character is not in
// the code page.
func appendCP437(dst, text []byte) ([]byte, bool) {
	for i := 0; i < len(text); {
		if c := text[i]; c < utf8.RuneSelf {
			dst = append(dst, c)
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		c, ok := cp437Bytes[r]
		if !ok {
			return dst, false
		}
		dst = append(dst, c)
		i += size
	}
	return dst, true
}

// proofBytes encodes text for hashing into _Proof and _Link: in code page 437 if every character is
// in it, otherwise in UTF-8. The original implementation supports only the former and fails on
// other text.
func proofBytes(text []byte) []byte {
	if isASCII(text) {
		return text
	}
	if b, ok := appendCP437(nil, text); ok {
		return b
	}
	return text
}
