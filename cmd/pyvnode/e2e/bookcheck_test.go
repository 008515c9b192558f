package e2e

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func TestNothingNeedsAttentionOnlyAfterACleanCheck(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]*books.BookCheck{
		"nothing":          {},
		"a finding":        {Statements: []string{"a line waits"}},
		"a proposal":       {Proposals: []string{"a payment waits"}},
		"an open question": {NotChecked: []string{"the statements"}},
	} {
		rows := fmt.Sprint(cli.BookCheckRows(check))
		if strings.Contains(rows, "nothing needs attention") != (name == "nothing") {
			t.Errorf("with %s: %s", name, rows)
		}
	}
}
