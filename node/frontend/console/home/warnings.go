package home

import (
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/site"
)

// gatherTechnical replaces the technical warnings with one notice, unless the user is an administrator.
func (d *overviewData) gatherTechnical() {
	if !d.Admin {
		d.Warnings, d.ForAdmin = site.GatherTechnical(d.Warnings)
	}
}

// FoldsAdvice reports whether a warning's hint is technical advice, and not a link to the page that fixes it.
func (overviewData) FoldsAdvice(w health.Warning) bool {
	return site.IsTechnical(w) && (w.ToDo == nil || hasTask(w, problem.ShowPeers))
}
