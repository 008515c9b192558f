package core_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
)

// notes is a complete application. It counts notes, which must come in pairs of question and answer.
type notes struct {
	host  *core.Host
	count atomic.Uint64
}

func (a *notes) Run(ctx context.Context) {
	changed, stop := a.host.Reader.Watch()
	defer stop()
	for {
		a.count.Store(a.host.Reader.Store().Count("note"))
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

func (a *notes) Warnings() []health.Warning {
	if a.count.Load()%2 == 0 {
		return nil
	}
	return []health.Warning{{Reason: "unanswered", Message: "a note has no answer"}}
}

func (a *notes) Unfinished(_ context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	if kind != change.Blocking || a.count.Load()%2 == 0 {
		return nil, nil
	}
	return []change.Unfinished{{Text: "a note must be answered", Party: a.host.Own}}, nil
}

func TestAppWarnsAndDelaysAHandover(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	p := c.found("Office")[0]
	p.prepare = func(n *core.Node) { n.Attach(t.Context(), &notes{host: n.Host()}) }
	c.start(p)

	p.writeNote(t, "question")
	c.await("the node warns", func() bool {
		return slices.ContainsFunc(p.Warnings(new(p.Status())), func(w health.Warning) bool { return w.Reason == "unanswered" })
	})

	_, err := p.Parties().Propose(t.Context(), change.Plan{Name: "More notes"})
	must(t, err)
	status, err := p.Parties().Status(t.Context())
	must(t, err)
	if waiting := status.Proposals[0].Waiting; !slices.Equal(waiting, []string{"a note must be answered"}) {
		t.Errorf("the change waits for %q", waiting)
	}

	p.writeNote(t, "answer")
	c.await("the change completes", func() bool { return p.Status().Name == "More notes" })
}
