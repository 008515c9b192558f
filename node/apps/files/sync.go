package files

import (
	"context"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// SyncState reports how far the node has fetched the files of the ledger as it is now.
func (a *App) SyncState(ctx context.Context) (s health.FileSync, err error) {
	if a.isUnused(ctx) {
		return s, nil
	}
	if err := a.catchUp(ctx); err != nil {
		return s, err
	}
	if err := a.updateWarnings(ctx); err != nil {
		return s, err
	}
	t, err := a.totals(ctx)
	if err != nil {
		return s, err
	}

	for of, length := range t.Members {
		if of.isForFetching() {
			s.Waiting += length
		}
	}
	for _, usage := range t.Usage {
		s.Bytes += usage
	}

	s.Warnings = a.Warnings()
	if s.Waiting > 0 {
		s.Warnings = append(s.Warnings, health.Warning{
			Reason:  "files-waiting",
			Message: "this node has yet to fetch " + problem.Plural(s.Waiting, "file or private record", "files or private records"),
			Hint:    "sync again while the sender's node is running; if you do not want one, erase it",
			ToDo:    problem.Do(problem.ListFiles),
		})
	}
	return s, nil
}
