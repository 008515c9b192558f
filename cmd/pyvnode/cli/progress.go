package cli

import (
	"fmt"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
)

// NodeProgress displays the progress of a node's long-running operation.
type NodeProgress struct {
	a    *App
	bar  *terminal.Progress
	what string
	said string // the last printed list of awaited items
}

// ShowProgress returns a progress display, which the caller must stop.
func (a *App) ShowProgress() *NodeProgress { return &NodeProgress{a: a} }

// Show updates the display. It is a [problem.Progress].
func (w *NodeProgress) Show(now problem.Work) {
	if now.What != w.what {
		w.Stop()
		w.what, w.bar = now.What, w.a.Progress(now.What, now.Unit, now.Total)
	}
	if len(now.Awaited) == 0 {
		w.bar.Expect(now.Total)
		w.bar.Set(now.Done)
		return
	}
	if said := fmt.Sprint(now.Awaited); said != w.said {
		w.said = said
		w.a.Talk("%s", now.What)
		for _, what := range now.Awaited {
			w.a.Talk("  %s", what)
		}
	}
}

// Stop removes the progress bar.
func (w *NodeProgress) Stop() {
	if w.bar != nil {
		w.bar.Stop()
	}
}
