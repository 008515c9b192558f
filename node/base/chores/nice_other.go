//go:build !linux

package chores

// beNice does nothing: on these systems priorities apply to whole processes.
func beNice() {}
