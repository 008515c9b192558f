package dataroot

import (
	"fmt"
	"maps"
	"slices"
)

// Limits on reported findings, so that a malicious or badly damaged directory does not flood the
// report.
const (
	MaxTold    = 1_000  // findings per file
	MaxToldAll = 10_000 // findings per directory
)

// FindingLimiter decides which findings are reported individually and counts the rest. The zero
// value is ready to use.
type FindingLimiter struct {
	told   int
	byFile map[string]*capped // files with reported findings
	others uint64             // findings in all other files
}

type capped struct {
	told int
	more uint64
}

// Allow counts a finding for a file and reports whether it should be reported.
func (c *FindingLimiter) Allow(file string) bool {
	f := c.byFile[file]
	switch {
	case f == nil && c.told == MaxToldAll:
		c.others++
		return false
	case f == nil:
		if c.byFile == nil {
			c.byFile = map[string]*capped{}
		}
		f = new(capped)
		c.byFile[file] = f
	case f.told == MaxTold || c.told == MaxToldAll:
		f.more++
		return false
	}
	f.told++
	c.told++
	return true
}

// Rest summarises the suppressed findings: one finding for each partly reported file, and one for
// all other files. The summaries are exempt from the limits.
func (c *FindingLimiter) Rest() (rest []Finding) {
	for _, file := range slices.Sorted(maps.Keys(c.byFile)) {
		if f := c.byFile[file]; f.more > 0 {
			rest = append(rest, Finding{File: file, Reason: TooMany, Detail: fmt.Sprintf("%d more findings are not listed", f.more)})
		}
	}
	if c.others > 0 {
		rest = append(rest, Finding{File: "all other files", Reason: TooMany, Detail: fmt.Sprintf("%d more findings are not listed", c.others)})
	}
	return rest
}
