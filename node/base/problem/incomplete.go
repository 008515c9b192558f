package problem

import (
	"bytes"
	"slices"
)

// EarlierMissing is the reason code for a copy that lacks the ledger of an earlier network.
const EarlierMissing = "earlier-missing"

// MarkEarlierMissing adds the member "earlier_missing" to a compactly encoded JSON object. It returns
// other JSON values unchanged.
func MarkEarlierMissing(encoded []byte) []byte {
	rest, ok := bytes.CutPrefix(encoded, []byte("{"))
	if !ok {
		return encoded
	}
	start := `{"earlier_missing":true`
	if !bytes.HasPrefix(rest, []byte("}")) {
		start += ","
	}
	return slices.Concat([]byte(start), rest)
}
