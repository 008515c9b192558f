package election

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// CodeLength is the number of characters in a code, excluding hyphens. The last one is the check
// character.
const CodeLength = 20

// codeGroup is the number of characters per group in a printed code.
const codeGroup = 5

// maxCodeText is the maximum length in bytes of a text to be parsed as a code.
const maxCodeText = 256

// codeAlphabet is Crockford's base32. It omits I, L and O, which are easily misread, and U, to
// avoid accidental words.
const codeAlphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"

// Domain separation prefixes for hashes.
const (
	checkDomain   = "pyvnode/card-check/1\n"
	cardKeyDomain = "pyvnode/card-key/1\n"
	slipDomain    = "pyvnode/slip/1\n"
)

// Code is the secret on a voter's card, and also the format of the code on a desk's slip: 95 random
// bits in 19 characters, plus a check character. Anyone who knows a card's code can vote with it.
// Hashes use its canonical form, 20 upper-case characters without separators; see [Code.Canonical].
// The zero Code means no code.
type Code struct{ canonical string }

// NewCode returns a random code.
func NewCode() Code {
	var raw [CodeLength - 1]byte
	_, _ = rand.Read(raw[:]) // never fails
	for i, b := range raw {
		raw[i] = codeAlphabet[b%byte(len(codeAlphabet))] // unbiased, because 32 divides 256
	}
	return Code{string(raw[:]) + string(checkCharacter(string(raw[:])))}
}

// checkCharacter returns the check character for the first 19 characters of a code: the first five
// bits of their hash. It detects a typo with probability 31/32.
func checkCharacter(characters string) byte {
	sum := sha256.Sum256([]byte(checkDomain + characters))
	return codeAlphabet[sum[0]>>3]
}

// CodeFault classifies an invalid code.
type CodeFault string

// The ways in which a code can be invalid.
const (
	CodeLengthWrong    CodeFault = "length"
	CodeCharacterWrong CodeFault = "character"
	CodeCheckWrong     CodeFault = "check"
)

// CodeError describes an invalid code. It reveals at most one invalid character of it.
type CodeError struct {
	Fault     CodeFault
	Length    int  // actual length, for CodeLengthWrong
	Position  int  // 1-based position of the invalid character, ignoring spaces and hyphens
	Character rune // the invalid character
}

func (e *CodeError) Error() string {
	switch e.Fault {
	case CodeCharacterWrong:
		at := e.Position - 1
		return fmt.Sprintf("character %d of the code (number %d of group %d) is %q; a code has only digits and the letters A to Z without I, L, O and U",
			e.Position, at%codeGroup+1, at/codeGroup+1, e.Character)
	case CodeLengthWrong:
		return fmt.Sprintf("the code has %d characters instead of %d", e.Length, CodeLength)
	}
	return "a character of the code is wrong, or two are swapped: the check character at the end does not match"
}

// ParseCode parses a code typed by a user. It accepts either case, O for 0, I or L for 1, and
// spaces and hyphens anywhere. The error is a [*CodeError].
func ParseCode(text string) (Code, error) {
	if len(text) > maxCodeText {
		return Code{}, &CodeError{Fault: CodeLengthWrong, Length: utf8.RuneCountInString(text)}
	}
	var code []byte
	for _, r := range text {
		if unicode.IsSpace(r) || unicode.Is(unicode.Dash, r) {
			continue
		}
		c, ok := codeCharacter(r)
		if !ok {
			return Code{}, &CodeError{Fault: CodeCharacterWrong, Position: len(code) + 1, Character: r}
		}
		code = append(code, c)
	}
	if len(code) != CodeLength {
		return Code{}, &CodeError{Fault: CodeLengthWrong, Length: len(code)}
	}
	if checkCharacter(string(code[:CodeLength-1])) != code[CodeLength-1] {
		return Code{}, &CodeError{Fault: CodeCheckWrong}
	}
	return Code{string(code)}, nil
}

// codeCharacter normalizes a typed character, and reports whether it is in the alphabet.
func codeCharacter(r rune) (byte, bool) {
	if r > unicode.MaxASCII {
		return 0, false
	}
	c := byte(r)
	if 'a' <= c && c <= 'z' {
		c -= 'a' - 'A'
	}
	switch c {
	case 'O':
		c = '0'
	case 'I', 'L':
		c = '1'
	}
	return c, strings.IndexByte(codeAlphabet, c) >= 0
}

// IsZero reports whether c is the zero Code.
func (c Code) IsZero() bool { return c.canonical == "" }

// Canonical returns the 20-character form that is hashed.
func (c Code) Canonical() string { return c.canonical }

// String returns a placeholder, so that the secret cannot end up in a log. See [Code.Print].
func (c Code) String() string { return "(a code)" }

// Print formats the code for the voter, as four groups of five characters separated by hyphens.
func (c Code) Print() string {
	var groups []string
	for rest := c.canonical; rest != ""; rest = rest[codeGroup:] {
		groups = append(groups, rest[:codeGroup])
	}
	return strings.Join(groups, "-")
}

// CardKey derives the card's private key for a network and ballot. The seed is HKDF-SHA256 (RFC
// 5869) of the canonical code, with no salt and the info
//
//	"pyvnode/card-key/1\n" ‖ network (32 bytes) ‖ ballot ID (32 bytes)
//
// A code used in two ballots therefore yields two keys that are unlinkable without the code.
func (c Code) CardKey(network ledger.Hash, ballot record.ContentID) ed25519.PrivateKey {
	info := cardKeyDomain + string(network[:]) + string(ballot[:])
	seed, err := hkdf.Key(sha256.New, []byte(c.canonical), nil, info, ed25519.SeedSize)
	if err != nil {
		panic(err) // only if the requested length is too large
	}
	return ed25519.NewKeyFromSeed(seed)
}

// SlipHash returns the commitment to a slip's code that a desk records: the SHA-256 of
// "pyvnode/slip/1\n" ‖ the canonical code.
func (c Code) SlipHash() ledger.Hash { return sha256.Sum256([]byte(slipDomain + c.canonical)) }
