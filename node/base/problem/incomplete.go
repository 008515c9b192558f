package problem

import (
	"bytes"
	"encoding/json"
	"slices"
)

// EarlierMissing is the reason code for a copy that lacks the ledger of an earlier network.
const EarlierMissing = "earlier-missing"

// MarkEarlierMissing adds the member "earlier_missing" to a compactly encoded JSON object. It returns
// other JSON values unchanged.
func MarkEarlierMissing(encoded []byte) []byte {
	return prependMembers(encoded, `"earlier_missing":true`)
}

// MarkOutOfTouch is like [MarkEarlierMissing], for the members "out_of_touch" and "warning".
func MarkOutOfTouch(encoded []byte, warning string) []byte {
	quoted, _ := json.Marshal(warning) // a string always encodes
	return prependMembers(encoded, `"out_of_touch":true,"warning":`+string(quoted))
}

func prependMembers(encoded []byte, members string) []byte {
	rest, ok := bytes.CutPrefix(encoded, []byte("{"))
	if !ok {
		return encoded
	}
	if !bytes.HasPrefix(rest, []byte("}")) {
		members += ","
	}
	return slices.Concat([]byte("{"+members), rest)
}
