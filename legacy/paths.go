package legacy

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"strings"
	"unicode"
	"unicode/utf8"
)

// errNoAccess indicates a path that is invalid or escapes the user's directory.
var errNoAccess = errors.New("no access")

// partDir holds unfinished uploads in each user's directory. Users can neither list nor access it.
const partDir = ".part"

// resolve interprets a client's path relative to cwd. It returns a clean, slash-separated path
// relative to the user's directory, or "." for the directory itself. The result never escapes
// lexically; [os.Root] guards against symbolic links.
func resolve(cwd, name string) (string, error) {
	name = unescape(name)
	if len(name) > maxPath || strings.HasPrefix(name, "/") || !utf8.ValidString(name) {
		return "", errNoAccess
	}
	var parts []string
	if cwd != "." {
		parts = strings.Split(cwd, "/")
	}
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part == "" || part == ".":
		case part == "..":
			if len(parts) == 0 {
				return "", errNoAccess
			}
			parts = parts[:len(parts)-1]
		case len(part) > maxPathPart || strings.ContainsFunc(part, unicode.IsControl):
			return "", errNoAccess
		default:
			parts = append(parts, part)
		}
	}
	if len(parts) > 0 && parts[0] == partDir {
		return "", errNoAccess
	}
	clean := path.Join(parts...)
	if clean == "" {
		clean = "."
	}
	if len(clean) > maxPath {
		return "", errNoAccess
	}
	return clean, nil
}

// unescape decodes escapes in names: '%' followed by two decimal digits, which are read as
// hexadecimal, so %20 is a space (docs/design/original-protocol.md §7).
func unescape(name string) string {
	if !strings.Contains(name, "%") {
		return name
	}
	digit := func(i int) (rune, bool) {
		if i >= len(name) || name[i] < '0' || name[i] > '9' {
			return 0, false
		}
		return rune(name[i] - '0'), true
	}
	var out strings.Builder
	for i := 0; i < len(name); {
		high, isHigh := digit(i + 1)
		low, isLow := digit(i + 2)
		if name[i] == '%' && isHigh && isLow {
			out.WriteRune(high<<4 | low)
			i += 3
			continue
		}
		out.WriteByte(name[i])
		i++
	}
	return out.String()
}

// UserDirectory returns the name of a user's home directory. Letters, digits, '_', '-' and inner
// dots are kept, and anything that could be special to a file system is percent-encoded. The result
// is unique per user and is always a single path element.
func UserDirectory(user string) string {
	var out strings.Builder
	for i := 0; i < len(user); {
		r, size := utf8.DecodeRuneInString(user[i:])
		switch {
		case r == '.' && i > 0, r == '_', r == '-', unicode.IsLetter(r), unicode.IsDigit(r), unicode.IsMark(r):
			out.WriteRune(r)
		default: // includes invalid UTF-8
			for _, b := range []byte(user[i : i+size]) {
				fmt.Fprintf(&out, "%%%02x", b)
			}
		}
		i += size
	}
	name := out.String()
	if strings.HasSuffix(name, ".") { // Windows strips trailing dots
		name = strings.TrimSuffix(name, ".") + "%2e"
	}
	if len(name) > maxPathPart || name == "" {
		sum := sha256.Sum256([]byte(user))
		name = "~" + hex.EncodeToString(sum[:]) // '~' is otherwise always escaped
	}
	return name
}
