package localapi

import (
	"os"
	"slices"
	"testing"
	"testing/synctest"
)

func TestRestartFallsBetweenCommands(t *testing.T) {
	dir := t.TempDir()
	if err := createLocks(dir); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		events := make(chan string, 3)
		endFirst := BeginCommand(t.Context(), dir)
		go func() {
			defer BeginRestart(t.Context(), dir)()
			events <- "restart"
		}()
		synctest.Wait()
		go func() {
			defer BeginCommand(t.Context(), dir)()
			events <- "second command"
		}()
		synctest.Wait()
		events <- "first command"
		endFirst()

		got := []string{<-events, <-events, <-events}
		if want := []string{"first command", "restart", "second command"}; !slices.Equal(got, want) {
			t.Errorf("got the order %q, want %q", got, want)
		}

		// A command that never ends must not deadlock the node.
		defer BeginCommand(t.Context(), dir)()
		BeginRestart(t.Context(), dir)()
	})
}

func TestCommandsCreateNoLockFiles(t *testing.T) {
	dir := t.TempDir()
	BeginCommand(t.Context(), dir)()
	if files, err := os.ReadDir(dir); len(files) > 0 || err != nil {
		t.Errorf("the directory has %v, %v", files, err)
	}
}
