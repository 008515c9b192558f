package web

import (
	"strconv"
	"strings"
	"time"
)

// Chart is a time series in equal intervals, such as the hours of a day. The template "chart"
// renders it as a column chart and a table.
type Chart struct {
	Zone    string   // time zone for display
	Name    string   // text key of the title
	Unit    string   // unit of the values; empty if the title implies it
	Time    string   // text key of the time column's heading
	Seconds bool     // show seconds, and the date only if it is not recent
	Series  []string // text keys of the series, if there are several
	Columns []ChartColumn
}

// ChartColumn is one interval of a chart.
type ChartColumn struct {
	At     time.Time // start of the interval
	Month  string    // replaces At for monthly charts, such as 2026-12
	Values []string  // non-negative decimal numbers
}

// The chart's height and column width in SVG units, and the maximum column width in pixels.
const (
	chartHeight = 100
	chartColumn = 10
	chartPixels = 16
)

// Most returns the highest value, or "" if all are zero.
func (c *Chart) Most() string {
	text, most := "", 0.0
	for _, column := range c.Columns {
		for _, value := range column.Values {
			if n := chartNumber(value); n > most {
				text, most = value, n
			}
		}
	}
	return text
}

func chartNumber(value string) float64 {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return 0
	}
	return n
}

// Ends returns the first and the last column.
func (c *Chart) Ends() []ChartColumn { return []ChartColumn{c.Columns[0], c.Columns[len(c.Columns)-1]} }

// ViewBox returns the SVG viewBox attribute.
func (c *Chart) ViewBox() string {
	return "0 0 " + strconv.Itoa(chartColumn*len(c.Columns)) + " " + strconv.Itoa(chartHeight)
}

// Width returns the chart's maximum width in pixels.
func (c *Chart) Width() int { return chartPixels * len(c.Columns) }

// Path returns the SVG path data for the columns of one series.
func (c *Chart) Path(series int) string {
	most := chartNumber(c.Most())
	width := float64(chartColumn-1) / float64(max(1, len(c.Series)))
	var d strings.Builder
	write := func(command string, n float64) { d.WriteString(command + strconv.FormatFloat(n, 'f', -1, 32)) }
	for i, column := range c.Columns {
		if series >= len(column.Values) || chartNumber(column.Values[series]) <= 0 {
			continue
		}
		height := max(1, chartHeight*chartNumber(column.Values[series])/most) // keep small values visible
		write("M", float64(chartColumn*i)+width*float64(series))
		write(" ", chartHeight)
		write("v", -height)
		write("h", width)
		write("v", height)
		d.WriteString("z")
	}
	return d.String()
}
