package model

import (
	"encoding/hex"
	"hash/crc32"
	"strings"
)

// SeenList holds a short hash of each candidate and suggestion that was shown for a line. A plan has it at
// the end of the row's reference, and the register in a hidden field.
type SeenList string

const (
	seenHashLength = 6
	suggestionMark = "s" // replaces the first hexadecimal digit of a suggestion's hash
)

func seenHash(kind, id string) string {
	sum := crc32.ChecksumIEEE([]byte(kind + " " + id))
	return hex.EncodeToString([]byte{byte(sum), byte(sum >> 8), byte(sum >> 16)})
}

func (s SeenList) with(hash string) SeenList {
	if s.has(hash) {
		return s
	}
	return s + SeenList(hash)
}

func (s SeenList) has(hash string) bool {
	for ; len(s) >= seenHashLength; s = s[seenHashLength:] {
		if string(s[:seenHashLength]) == hash {
			return true
		}
	}
	return false
}

// Has reports whether the list has a candidate.
func (s SeenList) Has(c *Candidate) bool { return s.has(c.hash) }

// HasSuggestion reports whether a suggestion was shown.
func (s SeenList) HasSuggestion() bool { return strings.Contains(string(s), suggestionMark) }

// RuleOut records that a line is not the same money as a candidate, which then no longer stops it.
func (l *Line) RuleOut(c *Candidate) {
	// The oldest hashes give way, because the line must fit into a vault entry.
	const maxLength = 2 * MaxCandidates * seenHashLength

	c.Stops = false
	switch c.Kind {
	case MayBeRepeat:
		l.Repeats = ""
	case MayBeBatch:
		l.Batch = nil
	default:
		all := l.RuledOut.with(c.hash)
		l.RuledOut = all[max(0, len(all)-maxLength):]
	}
}
