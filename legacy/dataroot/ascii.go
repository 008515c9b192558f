package dataroot

import (
	"slices"
	"unicode"
)

// HasNonASCII reports whether a packed record has text that is not ASCII. An original server can read
// such a record, but hashes it in code page 437 instead of UTF-8. It therefore refuses the record in
// `rput`, and reports an error for it in `rcheck`.
func HasNonASCII(packed []byte) bool {
	return slices.ContainsFunc(packed, func(b byte) bool { return b > unicode.MaxASCII })
}
