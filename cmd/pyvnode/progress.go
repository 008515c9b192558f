package main

import (
	"fmt"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/problem"
)

// nodeProgress displays the progress of a node's long-running operation.
type nodeProgress struct {
	a    *app
	bar  *terminal.Progress
	what string
	said string // the last printed list of awaited items
}

func (a *app) showProgress() *nodeProgress { return &nodeProgress{a: a} }

func (w *nodeProgress) show(now problem.Work) {
	if now.What != w.what {
		w.stop()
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

func (w *nodeProgress) stop() {
	if w.bar != nil {
		w.bar.Stop()
	}
}
