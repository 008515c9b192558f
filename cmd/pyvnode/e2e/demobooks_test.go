//go:build unix

package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/needtest"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/core/records"
)

// bookDemo is a demo of which an outsider gets an export, and with it comes to what the demo's nodes say.
type bookDemo struct {
	script, export, outcome string
	breaks                  map[string]string // where it fails when a step of it is broken
	recount                 func(books.Books) (any, error)
}

// run runs a demo, and then alters or leaves out each event of a book in its export. It also breaks steps
// (see broken) and wants it to fail there. It returns how many events there are, and how many of them others name.
func (d *bookDemo) run(t *testing.T) (events, linked int) {
	run := func(t *testing.T, work, breakAt string) (string, error) {
		return bash(t, ".", []string{"DEMO_BREAK=" + breakAt}, fmt.Sprintf("exec ../../../scripts/%s %q %q", d.script, filepath.Join(binary(t), "pyvnode"), work))
	}
	for step, number := range broken(d.breaks) {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			if out, err := run(t, t.TempDir(), step); err == nil || lastStep(out) != number {
				t.Errorf("it is broken, and the demo fails at %q instead of %q:\n%s", lastStep(out), number, out)
			}
		})
	}
	work := t.TempDir()
	if out, err := run(t, work, ""); err != nil || !strings.Contains(out, "All steps hold.") {
		t.Fatalf("%v\n%s", err, out)
	}
	outcome, err := os.ReadFile(filepath.Join(work, d.outcome))
	must(t, err)
	return alterEvents(t, readExport(t, filepath.Join(work, d.export)), []string{book.Kind}, bytes.TrimSpace(outcome), func(r *records.Reader) ([]byte, error) {
		again, err := d.recount(books.NewBooks(r, nil, nil))
		if err != nil {
			return nil, err
		}
		return json.Marshal(again)
	})
}

// TestDemoResources runs the demo of a resource.
func TestDemoResources(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	d := bookDemo{"demo-resources", "resources.entries", "status.json", map[string]string{"allocate": "3", "refuse": "5", "outsider": "7"}, func(b books.Books) (any, error) {
		return books.StatusOfResource(t.Context(), b, books.BookQuestion{Book: "Lathe"}, nil)
	}}
	if events, _ := d.run(t); events != 15 {
		t.Errorf("%d events, want 15", events)
	}
}

// TestDemoCharity runs the demo of a charity's month. What an outsider comes to is the trace of a gift.
func TestDemoCharity(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	// Without hledger the demo leaves out one step, which must be listed as skipped.
	t.Run("comparison with hledger", func(t *testing.T) { needtest.Program(t, "hledger") })
	breaks := map[string]string{"pledge": "4", "overdraft": "6", "approval": "9", "stranger": "11", "fork": "13", "outsider": "16"}
	d := bookDemo{"demo-charity", "charity.entries", "trace.json", breaks, func(b books.Books) (any, error) {
		return treasury.Checker{Books: b}.Trace(t.Context(), books.TraceQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Ref: "A17"}, nil)
	}}
	if events, linked := d.run(t); events < 35 || linked < events/2 {
		t.Errorf("only %d events, %d of them named by others", events, linked)
	}
}
