package node

import (
	"context"
	"errors"
	"testing"

	"pyvnode/node/base/problem"
)

func TestStoppingNodeDoesNotOfferItsConsole(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	c := dial(t, dir)
	if _, err := c.Welcome(t.Context()); err != nil {
		t.Fatal(err)
	}

	// Chores end after the console has closed, and before the socket does.
	answer := make(chan error, 1)
	r.chores.Go(func(ctx context.Context) {
		<-ctx.Done()
		_, err := c.Welcome(t.Context())
		answer <- err
	})
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-answer; !errors.Is(err, problem.ErrStopping) {
		t.Errorf("got %v, want %v", err, problem.ErrStopping)
	}
}
