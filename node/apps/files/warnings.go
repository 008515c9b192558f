package files

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

const refetchHint = "the node fetches a shared file again when a party that has it is online; " +
	"otherwise import a saved copy, restore it from a backup, or erase it"

// stateWarning is the warning about a state that needs a person.
type stateWarning struct {
	state      State
	what, hint string
	todo       *problem.ToDo // nil to restore the file
}

var stateWarnings = []stateWarning{
	{ToErase, "to erase, as the owner or this party has asked", "keep any that you need as evidence, and erase the rest", problem.Do(problem.EraseFiles)},
	{Missing, "missing from this node's disk", refetchHint, nil},
	{Damaged, "damaged", refetchHint, problem.Do(problem.ListFiles)},
	{NotRecorded, "not recorded in the ledger, and so neither notarised nor shared",
		"download it and add it again, then erase this copy", problem.Do(problem.ListFiles)},
}

// warnings returns the warnings about the files' states. Everybody who can see the node's status sees them,
// so they have no names.
func (l *library) warnings(ctx context.Context) (all []health.Warning, err error) {
	t, err := l.totals(ctx)
	if err != nil {
		return nil, err
	}
	for _, w := range stateWarnings {
		count := t.Members[withState(w.state)]
		if count == 0 {
			continue
		}
		for newest, err := range l.items(ctx, logindex.Forward(withState(w.state).prefix())) {
			if err != nil {
				return nil, err
			}
			if newest.state() == w.state {
				all = append(all, w.about(newest, count))
				break
			}
		}
	}
	return all, nil
}

// about returns the warning for a number of files, one of which is the example.
func (w stateWarning) about(example item, count int) health.Warning {
	verb := " is "
	if count > 1 {
		verb = " are "
	}
	if example.isDocument() && w.state == NotRecorded {
		w.hint = "repeat its put unless you have already, and erase this copy"
		w.todo = problem.Do(problem.ListPrivate)
	}
	return health.Warning{
		Reason:  "files-" + string(w.state),
		Message: someFiles(example, count) + verb + w.what,
		Hint:    w.hint,
		ToDo:    cmp.Or(w.todo, problem.Do(problem.RestoreStore, "", example.store())),
	}
}

// someFiles names a number of files or private records by one of them.
func someFiles(example item, count int) string {
	switch {
	case count == 1:
		return example.name()
	case example.isDocument():
		return fmt.Sprintf("%d private records or files, such as %s,", count, example.id.Short())
	}
	return fmt.Sprintf("%d files, such as %s,", count, example.id.Short())
}

// check hashes every recorded file on the disk, and remembers which are damaged.
func (l *library) check(ctx context.Context, p problem.Progress) error {
	if err := l.catchUp(ctx); err != nil {
		return err
	}
	if err := l.sweep(ctx, true); err != nil {
		return err
	}
	t, err := l.totals(ctx)
	if err != nil {
		return err
	}

	work := problem.Work{What: "checking files", Unit: "files", Total: uint64(t.Members[allFiles] + t.Members[allRecords])}
	for _, of := range []list{allFiles, allRecords} {
		for it, err := range l.items(ctx, logindex.Forward(of.prefix())) {
			p.Tell(work)
			work.Done++
			if err == nil && it.add != nil && it.hasObject() {
				err = l.checkOne(ctx, it)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *library) checkOne(ctx context.Context, it item) error {
	if f, _, err := l.disk.openVerified(ctx, it); err == nil { // a failure shows in the file's state
		_ = f.Close() // it was only read
	}
	_, err := l.item(ctx, it.id)
	return err
}

// Check hashes the files of a stopped node, and returns the warnings about them.
func Check(ctx context.Context, data string, r *records.Reader) ([]health.Warning, error) {
	own, _ := r.Own()
	l := newLibrary(&Host{Data: data, Reader: r, Access: readers.NewCache(r), Log: slog.New(slog.DiscardHandler)}, own, "")
	defer l.index.Close()
	if l.isUnused(ctx) {
		return nil, nil
	}
	if err := l.check(ctx, nil); err != nil {
		return nil, err
	}
	return l.warnings(ctx)
}
