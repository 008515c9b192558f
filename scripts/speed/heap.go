//go:build linux

package main

import (
	"math"
	"runtime"
	"strings"
)

// liveHeap estimates the bytes of live heap from the memory profile. It leaves out Pebble's cache and
// memtables. Their size is bounded, but it fluctuates by more than the heap grows for a million
// entries.
func liveHeap() (bytes float64) {
	for range 3 { // the pools and the profile lag by up to two cycles
		runtime.GC()
	}

	var sites []runtime.MemProfileRecord
	for n, ok := 0, false; !ok; {
		sites = make([]runtime.MemProfileRecord, 2*n)
		n, ok = runtime.MemProfile(sites, false)
	}

	for _, site := range sites {
		if site.InUseObjects() == 0 || inPebble(site.Stack()) {
			continue
		}
		size := float64(site.InUseBytes() / site.InUseObjects())
		sampled := 1 - math.Exp(-size/float64(runtime.MemProfileRate)) // the probability for one object
		bytes += float64(site.InUseBytes()) / sampled
	}
	return bytes
}

func inPebble(stack []uintptr) bool {
	frames := runtime.CallersFrames(stack)
	for {
		frame, more := frames.Next()
		if found := strings.Contains(frame.Function, "/pebble/"); found || !more {
			return found
		}
	}
}
