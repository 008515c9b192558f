// Package delay waits for a time, or until a context is done.
//
// This package is internal to pyvnode, and can change with every release.
package delay

import (
	"context"
	"time"
)

// Sleep waits for d. It reports false if ctx was done first.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
