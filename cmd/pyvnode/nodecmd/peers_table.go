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

// printHoldings prints the "I have / you have" table, with columns as wide as their contents.
func printHoldings(w io.Writer, h *health.Holdings) error {
	heads := []string{"HELD BY"}
	for _, log := range h.Logs {
		name := cmp.Or(log.Name, log.Origin.Short())
		if log.Others() {
			name = "OTHER LOGS"
		}
		heads = append(heads, name)
	}
	heads = append(heads, "COMPARED (UTC)")

	rows := [][]string{heads}
	for _, holder := range h.Holders {
		rows = append(rows, holderCells(holder, len(h.Logs)))
	}

	widths := make([]int, len(heads))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], terminal.ColumnsOf(terminal.Printable(cell)))
		}
	}
	return terminal.RowsOrNone(w, widths, heads, rows[1:])
}

func holderCells(h health.Holder, logs int) []string {
	cells := []string{cmp.Or(h.Name, h.Origin.Short())}
	for i := range logs {
		cell := "-"
		if i < len(h.Held) {
			cell = heldText(h.Held[i])
		}
		cells = append(cells, cell)
	}

	switch {
	case h.Own:
		return append(cells, "this node")
	case h.Reported.IsZero():
		return append(cells, "not compared")
	case h.Doubt != "":
		return append(cells, terminal.ShortUTC(h.Reported)+"; "+health.DescribeDoubt(h.Doubt))
	}
	return append(cells, terminal.ShortUTC(h.Reported))
}

func heldText(h health.Held) string {
	switch {
	case h.Behind > 0:
		return fmt.Sprintf("%d (-%d)", h.Entries, h.Behind)
	case h.Ahead > 0:
		return fmt.Sprintf("%d (+%d)", h.Entries, h.Ahead)
	}
	return fmt.Sprint(h.Entries)
}
