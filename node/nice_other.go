//go:build !linux

package node

// beNice does nothing: on these systems priorities apply to whole processes.
func beNice() {}
