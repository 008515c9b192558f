package console

import (
	"strconv"
	"sync"
	"time"

	"pyvnode/node/web"
)

// pace tracks the recent rate of new records.
type pace struct {
	mu    sync.Mutex
	held  uint64 // records at the last measurement
	since []paceOf
}

// paceOf is the number of records that arrived in the interval ending at Until.
type paceOf struct {
	Until   time.Time `json:"until"`
	Records uint64    `json:"records"`
}

// measurePace counts records while the node runs.
func (c *console) measurePace() {
	select {
	case <-c.Serving():
	case <-c.Stopping().Done():
		return
	}
	every := time.NewTicker(paceInterval)
	defer every.Stop()
	c.pace.measure(c.Node.Status().Records, time.Time{})
	for {
		select {
		case now := <-every.C:
			c.pace.measure(c.Node.Status().Records, now)
		case <-c.Stopping().Done():
			return
		}
	}
}

// measure records the current number of records. The first call passes a zero time.
func (p *pace) measure(held uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !now.IsZero() {
		p.since = append(p.since, paceOf{now.UTC(), held - min(held, p.held)}) // the total can drop when records are disputed
		p.since = p.since[max(0, len(p.since)-paceColumns):]
	}
	p.held = held
}

// columns returns the newest measurements, the oldest first.
func (p *pace) columns() []paceOf {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]paceOf{}, p.since...)
}

// paceChart returns a chart of records per second.
func paceChart(of []paceOf) *web.Chart {
	chart := &web.Chart{Name: "live.pace", Time: "live.until", Seconds: true}
	for _, p := range of {
		second := strconv.FormatFloat(float64(p.Records)/paceInterval.Seconds(), 'f', 1, 64)
		chart.Columns = append(chart.Columns, web.ChartColumn{At: p.Until, Values: []string{second}})
	}
	return chart
}
