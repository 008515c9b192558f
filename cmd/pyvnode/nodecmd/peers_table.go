package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
)

func showHoldings(ctx context.Context, a *cli.App, c *localapi.Client) error {
	h, err := c.Holdings(ctx)
	if err != nil {
		return err
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, h)
	}
	return a.Buffered(func(w io.Writer) error { return printHoldings(w, h) })
}

// printHoldings prints the "I have / you have" table, with columns as wide as their contents. If they
// do not fit on the screen, it prints a list instead.
func printHoldings(w io.Writer, h *health.Holdings) error {
	heads := []string{"HELD BY"}
	for _, log := range h.Logs {
		heads = append(heads, logName(log))
	}
	heads = append(heads, "COMPARED (UTC)")

	rows := [][]string{heads}
	for _, holder := range h.Holders {
		rows = append(rows, holderCells(h, holder))
	}

	widths := make([]int, len(heads))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], terminal.ColumnsOf(terminal.Printable(cell)))
		}
	}
	if !terminal.ColumnsFit(widths) {
		return listHoldings(w, h)
	}
	return terminal.RowsOrNone(w, widths, heads, rows[1:])
}

// listHoldings prints a paragraph for each row of the table. This node's paragraph has all logs, and the
// others have only those in which the party differs.
func listHoldings(w io.Writer, h *health.Holdings) error {
	for _, holder := range h.Holders {
		var lines []string
		for i, held := range holder.Held {
			if holder.Own || difference(held) != "" {
				lines = append(lines, logName(h.Logs[i])+": "+heldText(h, held))
			}
		}
		if len(lines) == 0 && holder.Held != nil {
			lines = []string{"has every record"}
		}

		if err := terminal.PrintLine(w, "%s (%s)", holderName(holder), comparedText(holder)); err != nil {
			return err
		}
		for _, line := range lines {
			if err := terminal.Indented(w, line); err != nil {
				return err
			}
		}
	}
	return nil
}

func logName(log health.LogColumn) string {
	if log.Others() {
		return "OTHER LOGS"
	}
	return cmp.Or(log.Name, log.Origin.Short())
}

func holderName(h health.Holder) string { return cmp.Or(h.Name, h.Origin.Short()) }

func holderCells(h *health.Holdings, holder health.Holder) []string {
	cells := []string{holderName(holder)}
	for i := range h.Logs {
		cell := "-"
		if i < len(holder.Held) {
			cell = heldText(h, holder.Held[i])
		}
		cells = append(cells, cell)
	}
	return append(cells, comparedText(holder))
}

// comparedText says when a party last reported.
func comparedText(h health.Holder) string {
	switch {
	case h.Own:
		return "this node"
	case h.Reported.IsZero() && h.Held != nil:
		return "by its entries"
	case h.Reported.IsZero():
		return "not compared"
	case h.Doubt != "":
		return terminal.ShortUTC(h.Reported) + "; " + health.DescribeDoubt(h.Doubt)
	}
	return terminal.ShortUTC(h.Reported)
}

func heldText(h *health.Holdings, held health.Held) string {
	if text := difference(held); text != "" {
		return fmt.Sprintf("%d (%s)", held.Entries, text)
	}
	return fmt.Sprint(held.Entries)
}

// difference says how far a cell is behind or ahead of this node. It returns "" if it is neither.
func difference(held health.Held) string {
	switch {
	case held.RecordsBehind > 0:
		return fmt.Sprintf("%d behind", held.RecordsBehind)
	case held.Ahead > 0:
		return fmt.Sprintf("%d ahead", held.Ahead)
	}
	return ""
}
