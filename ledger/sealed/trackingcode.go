package sealed

import (
	"encoding/base32"
	"encoding/base64"
	"strings"
	"unicode"
)

// A tracking code is the short form of a tracker, for people to write down: its first 100 bits in
// Crockford's base32, the alphabet of voting cards. A dishonest device that finds two votes with
// the same code, about 2^50 hashes, could pass an audit with one and send the other.
const (
	trackingCodeLength = 20
	trackingAlphabet   = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
)

var (
	trackingEncoding = base32.NewEncoding(trackingAlphabet)
	lookAlikes       = strings.NewReplacer("O", "0", "I", "1", "L", "1")
)

// TrackingCode returns the short form of a tracker in five groups of four characters, or "" if the
// tracker is malformed.
func TrackingCode(tracker string) string {
	hash, err := base64.RawStdEncoding.DecodeString(tracker)
	if err != nil || len(hash) != 32 {
		return ""
	}
	return groupCode(trackingEncoding.EncodeToString(hash)[:trackingCodeLength])
}

// ParseTrackingCode reads a tracking code as people write it, ignoring case, spaces and dashes. It
// returns the form that [TrackingCode] does.
func ParseTrackingCode(text string) (code string, ok bool) {
	code = strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Dash, r) {
			return -1
		}
		return r
	}, text)
	if len(code) != trackingCodeLength {
		return "", false
	}
	code = lookAlikes.Replace(strings.ToUpper(code))
	if len(code) != trackingCodeLength || strings.Trim(code, trackingAlphabet) != "" {
		return "", false
	}
	return groupCode(code), true
}

// MatchesTracker reports whether text is the tracker or its tracking code.
func MatchesTracker(text, tracker string) bool {
	if code, ok := ParseTrackingCode(text); ok {
		return code == TrackingCode(tracker)
	}
	return tracker != "" && strings.TrimRight(text, "=") == tracker
}

func groupCode(code string) string {
	return strings.Join([]string{code[:4], code[4:8], code[8:12], code[12:16], code[16:]}, "-")
}
