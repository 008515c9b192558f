package problem

import (
	"time"
)

// ReportEvery is the interval between progress reports.
const ReportEvery = 100 * time.Millisecond

// Counting reports the progress of a count.
func (p Progress) Counting(done, total uint64) {
	p.Tell(Work{What: "counting", Unit: "entries", Done: done, Total: total})
}

// Work is the progress of a long operation, or what it is waiting for.
type Work struct {
	What    string   `json:"what"`
	Unit    string   `json:"unit,omitempty"`
	Done    uint64   `json:"done"`
	Total   uint64   `json:"total,omitempty"`   // 0 if unknown
	Awaited []string `json:"awaited,omitempty"` // human-readable
}

// Progress receives the progress of an operation. A nil Progress discards it.
type Progress func(Work)

func (p Progress) Tell(w Work) {
	if p != nil {
		p(w)
	}
}
