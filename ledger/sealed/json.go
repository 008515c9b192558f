package sealed

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Belenios messages are compact JSON with fields in the order of the specification's tables, which
// the structs here follow. They are hashed and signed in that form, so the encoding must be
// canonical.

// encodeJSON returns the canonical JSON encoding of v.
func encodeJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return unescape(bytes.TrimSuffix(b.Bytes(), []byte("\n"))), nil
}

// mustJSON is like encodeJSON, for values that cannot fail to encode.
func mustJSON(v any) []byte {
	raw, err := encodeJSON(v)
	if err != nil {
		panic(err)
	}
	return raw
}

// decodeJSON decodes raw into v and rejects non-canonical encodings.
func decodeJSON(raw []byte, v any) error {
	if err := json.Unmarshal(raw, v); err != nil {
		return err
	}
	again, err := encodeJSON(v)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, raw) {
		return errors.New("non-canonical JSON: it is not compact, or its fields or their order differ")
	}
	return nil
}

// unescape removes all string escapes that RFC 8785 §3.2.2.2 does not require. The set that
// encoding/json uses varies between Go versions.
func unescape(raw []byte) []byte {
	out := make([]byte, 0, len(raw))
	for i := 0; i < len(raw); i++ {
		if raw[i] != '\\' {
			out = append(out, raw[i])
			continue
		}
		i++
		if raw[i] != 'u' {
			out = append(out, '\\', raw[i])
			continue
		}
		r, err := strconv.ParseUint(string(raw[i+1:i+5]), 16, 16)
		if err != nil {
			panic(err) // unreachable: encoding/json wrote it
		}
		i += 4
		if short := strings.IndexRune("\b\t\n\f\r", rune(r)); short >= 0 {
			out = append(out, '\\', "btnfr"[short])
		} else if r < ' ' {
			out = fmt.Appendf(out, "\\u%04x", r)
		} else {
			out = utf8.AppendRune(out, rune(r))
		}
	}
	return out
}

// Message is a constraint for the DKG messages that records carry as text.
type Message interface {
	SignedMessage | Proof | VerificationKey
}

// MessageText returns the text of a message.
func MessageText[M Message](m M) string { return string(mustJSON(m)) }

// ParseMessage parses the text of a message.
func ParseMessage[M Message](text string) (M, error) {
	var m M
	if len(text) > maxMessage {
		return m, fmt.Errorf("the message has %d bytes; %d are allowed", len(text), maxMessage)
	}
	err := decodeJSON([]byte(text), &m)
	return m, err
}
