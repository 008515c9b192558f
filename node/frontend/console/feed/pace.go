package feed

import (
	"strconv"
	"sync"
	"time"

	"pyvnode/node/frontend/web"
)

// pace tracks the recent rate of new records.
type pace struct {
	mu    sync.Mutex
	held  uint64 // records at the last measurement
	since []PaceColumn
}

// PaceColumn is the number of records that arrived in the interval ending at Until.
type PaceColumn struct {
	Until   time.Time `json:"until"`
	Records uint64    `json:"records"`
}

// MeasurePace counts records while the node runs.
func (f *Feed) MeasurePace() {
	select {
	case <-f.site.Serving():
	case <-f.site.Stopping().Done():
		return
	}
	every := time.NewTicker(paceInterval)
	defer every.Stop()
	f.pace.measure(f.node.Status().Records, time.Time{})
	for {
		select {
		case now := <-every.C:
			f.pace.measure(f.node.Status().Records, now)
		case <-f.site.Stopping().Done():
			return
		}
	}
}

// measure records the current number of records. The first call passes a zero time.
func (p *pace) measure(held uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !now.IsZero() {
		p.since = append(p.since, PaceColumn{now.UTC(), held - min(held, p.held)}) // the total can drop when records are disputed
		p.since = p.since[max(0, len(p.since)-paceColumns):]
	}
	p.held = held
}

// columns returns the newest measurements, the oldest first.
func (p *pace) columns() []PaceColumn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]PaceColumn{}, p.since...)
}

// PaceChart returns a chart of records per second.
func PaceChart(of []PaceColumn) *web.Chart {
	chart := &web.Chart{Name: "live.pace", Time: "live.until", Seconds: true}
	for _, p := range of {
		second := strconv.FormatFloat(float64(p.Records)/paceInterval.Seconds(), 'f', 1, 64)
		chart.Columns = append(chart.Columns, web.ChartColumn{At: p.Until, Values: []string{second}})
	}
	return chart
}

// Pace returns the recent measurements of the record rate.
func (f *Feed) Pace() []PaceColumn { return f.pace.columns() }
