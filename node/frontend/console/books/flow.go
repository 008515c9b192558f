package books

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/text/paper"
)

// Dimensions of the diagram, which fits a phone screen.
const (
	flowRow  = 30 // height of a part
	flowWide = 24 // width of the widest stream
	flowFrom = 6  // where streams begin
	flowTo   = 130
	flowMost = 12 // parts that are drawn; the table has them all
)

// moneyFlow is a Sankey diagram of a transaction's sources or uses.
type moneyFlow struct {
	Height  int
	Streams []flowStream
	More    int
}

// flowStream is one stream of the drawing.
type flowStream struct {
	Path   string
	Y      int // position of its label
	What   string
	Amount string
	Left   bool // the unspent remainder
}

// drawFlow draws a trace. It returns nil if the trace has several currencies, which cannot be compared.
func drawFlow(w paper.Words, t *books.BookTrace) *moneyFlow {
	parts := slices.Concat(t.Used, t.Taken, t.Left)
	sizes, all := make([]int64, len(parts)), int64(0)
	for i, p := range parts {
		if p.Asset != parts[0].Asset {
			return nil
		}
		sizes[i] = p.Units
		all += p.Units
	}
	if all <= 0 {
		return nil
	}
	f := &moneyFlow{More: max(0, len(parts)-flowMost)}
	parts = parts[:len(parts)-f.More]
	f.Height = len(parts) * flowRow
	top := float64(f.Height-flowWide) / 2
	for i, p := range parts {
		wide := max(1, flowWide*float64(sizes[i])/float64(all))
		from, to := top+wide/2, float64(i*flowRow)+flowRow/2
		top += wide
		middle := (flowFrom + flowTo) / 2
		f.Streams = append(f.Streams, flowStream{
			Path: fmt.Sprintf("M%d %.1fC%d %.1f %d %.1f %d %.1fl0 %.1fC%d %.1f %d %.1f %d %.1fz", flowFrom, from-wide/2, middle, from-wide/2, middle, to-wide/2, flowTo, to-wide/2,
				wide, middle, to+wide/2, middle, from+wide/2, flowFrom, from+wide/2),
			Y: int(to) + 4, What: flowLabel(&p), Amount: w.Amount(p.Amount) + " " + p.Asset.Name(), Left: p.Ref == "",
		})
	}
	return f
}

// flowLabel returns what a part paid for, short enough to stay clear of its amount.
func flowLabel(p *books.BookPart) string {
	const longest = 17 // characters
	label := []rune(cmp.Or(p.Purpose, p.Category, string(p.Type)))
	if len(label) > longest {
		return string(label[:longest-1]) + "…"
	}
	return string(label)
}
