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

// Messages of § are compact JSON with the fields in the order of its tables, which is that of the
// fields here, and are hashed and signed as such. So each has one form only.

// encodeJSON returns the one form of a value.
func encodeJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return unescape(bytes.TrimSuffix(b.Bytes(), []byte("\n"))), nil
}

// mustJSON is encodeJSON of what always has a form.
func mustJSON(v any) []byte {
	raw, err := encodeJSON(v)
	if err != nil {
		panic(err)
	}
	return raw
}

// decodeJSON reads a value from its one form.
func decodeJSON(raw []byte, v any) error {
	if err := json.Unmarshal(raw, v); err != nil {
		return err
	}
	again, err := encodeJSON(v)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, raw) {
		return errors.New("JSON that is not compact, or has other fields, or has them in another order")
	}
	return nil
}

// unescape returns a JSON text whose strings have escapes only where RFC 8785 §3.2.2.2 asks for them. Which others
// encoding/json writes depends on its version.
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
			panic(err) // encoding/json wrote it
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

// Message is what trustees write to each other, and what belongs to their keys. Records hold it as
// text.
type Message interface {
	SignedMessage | Proof | VerificationKey
}

// MessageText returns the text of a message.
func MessageText[M Message](m M) string { return string(mustJSON(m)) }

// ParseMessage reads the text of a message.
func ParseMessage[M Message](text string) (M, error) {
	var m M
	if len(text) > maxMessage {
		return m, fmt.Errorf("the message has %d bytes; %d are allowed", len(text), maxMessage)
	}
	err := decodeJSON([]byte(text), &m)
	return m, err
}
