package terminal

import (
	"fmt"
	"io"
	"math"
	"time"

	"github.com/schollz/progressbar/v3"
)

// logEvery is the interval between progress log lines when there is no terminal.
const logEvery = 5 * time.Second

// Progress displays the progress of a long operation: as a bar on a terminal, otherwise as a log
// line every few seconds. It is not safe for concurrent use.
type Progress struct {
	t     *Terminal
	what  string
	unit  string
	total uint64                   // 0 if unknown
	bar   *progressbar.ProgressBar // nil without a terminal
	shown bool
	start time.Time
	last  time.Time
	// first is the first amount that was reported, at firstAt. Resumed work does not start at zero.
	first   uint64
	firstAt time.Time
}

// Progress starts a progress display. A total of 0 means unknown.
func (t *Terminal) Progress(what, unit string, total uint64) *Progress {
	now := time.Now()
	p := &Progress{t: t, what: what, unit: unit, total: total, start: now, last: now}
	if !t.Quiet && IsTerminal(t.Stderr) {
		p.bar = newBar(t.Stderr, what, total) // draws nothing yet
	}
	return p
}

// Expect sets the total.
func (p *Progress) Expect(total uint64) { p.total = total }

// Set sets the amount done. Operations that finish quickly show nothing.
func (p *Progress) Set(done uint64) {
	const patience = 200 * time.Millisecond
	now := time.Now()
	if p.firstAt.IsZero() || done < p.first {
		p.first = done
		p.firstAt = now
	}
	switch {
	case p.t.Quiet || now.Sub(p.start) < patience:
	case p.bar != nil:
		p.shown = true
		if p.total > 0 {
			done = min(done, p.total) // the total may be an estimate
			if most := int64(p.total); most != p.bar.GetMax64() {
				p.bar.ChangeMax64(most) // this draws the bar
			}
		}
		_ = p.bar.Set64(int64(done)) // a drawing error must not stop the work
		if elapsed := now.Sub(p.firstAt); min(elapsed, now.Sub(p.last)) >= time.Second {
			p.last = now
			p.bar.Describe(p.what + p.speed(done, elapsed))
		}
	case now.Sub(p.last) >= logEvery:
		p.last = now
		p.t.Log.Info(p.what, "done", done, "total", p.total, "unit", p.unit, "elapsed", now.Sub(p.start).Round(time.Second))
	}
}

// speed describes the rate since the first report, and the time left. The bar's own estimate would
// count the first amount as done in no time.
func (p *Progress) speed(done uint64, elapsed time.Duration) string {
	if done <= p.first {
		return ""
	}
	rate := float64(done-p.first) / elapsed.Seconds()
	text := fmt.Sprintf(", %.0f %s/s", rate, p.unit)
	if p.total > done {
		text += fmt.Sprintf(", %v left", time.Duration(math.Ceil(float64(p.total-done)/rate))*time.Second)
	}
	return text
}

// Tell sets the amount done and the total.
func (p *Progress) Tell(done, total uint64) {
	p.Expect(total)
	p.Set(done)
}

// Stop clears the bar.
func (p *Progress) Stop() {
	if p.shown {
		_ = p.bar.Clear()
	}
	p.bar, p.shown = nil, false
}

func newBar(w io.Writer, what string, total uint64) *progressbar.ProgressBar {
	limit := int64(total)
	if limit == 0 {
		limit = -1 // a spinner
	}
	return progressbar.NewOptions64(limit,
		progressbar.OptionSetWriter(w),
		progressbar.OptionSetDescription(what),
		progressbar.OptionSetPredictTime(false), // see Progress.speed
		progressbar.OptionShowCount(),
		progressbar.OptionFullWidth(), // fill the rest of the line
		progressbar.OptionThrottle(100*time.Millisecond),
		progressbar.OptionClearOnFinish(),
	)
}
