// Package stack avoids the cost of growing a goroutine's stack in many steps.
//
// This package is internal to pyvnode, and can change with every release.
package stack

// Grow enlarges the stack of a new goroutine to 32 KiB in one step, while it has few frames. A deep
// call would otherwise double the stack several times, and the runtime adjusts every frame each time.
func Grow() { useLargeFrame(0) }

// useLargeFrame takes an index so that the compiler cannot remove the array.
//
//go:noinline
func useLargeFrame(i int) byte {
	var frame [16 << 10]byte
	return frame[i]
}
