package networkcmd

import (
	"strings"
	"testing"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
)

func TestStatusDoesNotSuggestItself(t *testing.T) {
	var out strings.Builder
	err := printChangeStatus(&out, &change.Status{Warnings: []health.Warning{
		{Hint: "wait", ToDo: problem.Do(problem.ShowChange)},
		{Hint: "connect", ToDo: problem.Do(problem.ShowPeers)},
	}})
	if got := out.String(); err != nil || strings.Contains(got, "network status") || !strings.Contains(got, "pyvnode peers") {
		t.Errorf("printChangeStatus() = %q, %v", got, err)
	}
}
