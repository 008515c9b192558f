package client

import (
	"context"
	"encoding/json"
)

type outOfTouchKey struct{}

// OnOutOfTouch returns a context whose reads call warn if the node may lack records, for example because
// it is cut off or was just restored. An empty history, or a record that is not found, then proves nothing.
// The read still returns its result, after warn has returned.
func OnOutOfTouch(ctx context.Context, warn func(why string)) context.Context {
	return context.WithValue(ctx, outOfTouchKey{}, warn)
}

// reportOutOfTouch passes any warning in a response's body to the function given to [OnOutOfTouch].
func reportOutOfTouch(ctx context.Context, body []byte) {
	warn, _ := ctx.Value(outOfTouchKey{}).(func(string))
	if warn == nil {
		return
	}

	var marks struct {
		OutOfTouch bool `json:"out_of_touch"`
		Warning    string
	}
	if json.Unmarshal(body, &marks) == nil && marks.OutOfTouch {
		warn(marks.Warning)
	}
}
