package nodetest

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
)

// base64Run matches text that is long enough to hold a secret in either base64 alphabet.
var base64Run = regexp.MustCompile(`[A-Za-z0-9+/_-]{12,}`)

var toStandardAlphabet = strings.NewReplacer("-", "+", "_", "/")

// FindSecrets returns the secrets that occur in data: as UTF-8, UTF-16 or hex, in upper or lower
// case, and also inside any number of layers of base64.
//
// Only a whole secret matches. Give each one at least nine characters, because keys, hashes and
// timestamps contain shorter ones by chance.
func FindSecrets(data []byte, secrets ...string) []string {
	layers := base64Layers(data)
	for i, layer := range layers {
		layers[i] = bytes.ToLower(layer)
	}

	var found []string
	for _, secret := range secrets {
		if containsAny(layers, lowerCaseForms(secret)) {
			found = append(found, secret)
		}
	}
	return found
}

// base64Layers returns data, followed by the decodings of all text in it that could be base64.
func base64Layers(data []byte) [][]byte {
	layers := [][]byte{data}
	for _, run := range base64Run.FindAll(data, -1) {
		text := toStandardAlphabet.Replace(string(run))

		// Unrelated characters may precede the base64 text, so try every alignment.
		for offset := range 4 {
			decoded, _ := base64.RawStdEncoding.DecodeString(text[offset:]) // a partial result will do
			layers = append(layers, base64Layers(decoded)...)
		}
	}
	return layers
}

// lowerCaseForms returns a secret in UTF-8, hex, UTF-16LE and UTF-16BE, as each would appear in
// data that was converted to lower case.
func lowerCaseForms(secret string) [][]byte {
	var little, big []byte
	for _, unit := range utf16.Encode([]rune(secret)) {
		little = binary.LittleEndian.AppendUint16(little, unit)
		big = binary.BigEndian.AppendUint16(big, unit)
	}

	return [][]byte{
		bytes.ToLower([]byte(secret)),
		hex.AppendEncode(nil, []byte(secret)),
		bytes.ToLower(little),
		bytes.ToLower(big),
	}
}

func containsAny(layers, forms [][]byte) bool {
	return slices.ContainsFunc(layers, func(layer []byte) bool {
		return slices.ContainsFunc(forms, func(form []byte) bool { return bytes.Contains(layer, form) })
	})
}
