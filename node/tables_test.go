package node

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/stores"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/serviceops"
)

// TestEveryDeclaredStoreIsInTheTable finds the rows in the source, because backups would silently lack
// the stores of an application whose table was not joined.
func TestEveryDeclaredStoreIsInTheTable(t *testing.T) {
	t.Parallel()
	contentsField := regexp.MustCompile(`(?m)^\t\tContents: +(".*"),$`)
	declared := 0
	must(t, fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") {
			return err
		}
		source, err := os.ReadFile(name)
		for _, field := range contentsField.FindAllSubmatch(source, -1) {
			declared++
			contents, _ := strconv.Unquote(string(field[1]))
			if !slices.ContainsFunc(Stores, func(s stores.Store) bool { return s.Contents == contents }) {
				t.Errorf("%s declares %q, which Stores lacks", name, contents)
			}
		}
		return err
	}))
	if declared != len(Stores) {
		t.Errorf("the source declares %d stores, and the table has %d", declared, len(Stores))
	}
}

func TestSocketServesEveryOperation(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	running(t, RunOptions{Options: Options{Data: dir}})
	client := dial(t, dir)

	for _, e := range slices.Concat(operations.Table, ballotops.Table, bookops.Table, fileops.Table, serviceops.Table) {
		if e.Socket == "" {
			continue
		}
		// No operation takes a number, so a served one refuses this input without running.
		op := operations.Operation[operations.None, int, any]{Entry: e}
		_, err := localapi.Call(t.Context(), client, op, 1, nil)
		if err == nil || explain.Error(err).Reason == "other-version" {
			t.Errorf("%s answers %v, want a refusal of the input", e.Socket, err)
		}
	}
}
