package client

import (
	"context"
	"encoding/json"
)

// The message and hint for a node that lacks an earlier network's ledger.
const (
	lacksEarlier     = "the node lacks the ledger of an earlier network"
	lacksEarlierHint = "wait until it has fetched that, or ask another node"
)

type outOfTouchKey struct{}

// OnOutOfTouch returns a context whose reads call warn if the node may lack records, for example because
// it is cut off, was just restored, or lacks an earlier network's ledger. An empty history, or a record
// that is not found, then proves nothing. The read still returns its result, after warn has returned.
//
// [Client.Put] calls warn only if an earlier ledger is missing, because the node then cannot recognise
// a retry of a record in that ledger.
func OnOutOfTouch(ctx context.Context, warn func(why string)) context.Context {
	return context.WithValue(ctx, outOfTouchKey{}, warn)
}

// marks are the fields by which a node says that a response, or an error, may be incomplete.
type marks struct {
	EarlierMissing bool `json:"earlier_missing"`
	OutOfTouch     bool `json:"out_of_touch"`
	Warning        string
}

// reportOutOfTouch passes any warning in a response's body to the function given to [OnOutOfTouch].
func reportOutOfTouch(ctx context.Context, body []byte) {
	warn, _ := ctx.Value(outOfTouchKey{}).(func(string))
	if warn == nil {
		return
	}

	var m marks
	if json.Unmarshal(body, &m) != nil {
		return
	}
	switch {
	case m.OutOfTouch:
		warn(m.Warning)
	case m.EarlierMissing:
		warn(lacksEarlier)
	}
}
