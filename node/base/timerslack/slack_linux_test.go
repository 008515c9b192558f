package timerslack

import (
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
)

func TestChildHasTheInheritedSlack(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test
	relaxed := inherited + 12345
	setThreadSlack(relaxed)

	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), "cat", "/proc/self/timerslack_ns")
	cmd.Stdout = &out
	if err := Run(cmd); err != nil {
		t.Skipf("the system does not show the slack: %v", err)
	}

	if got := strings.TrimSpace(out.String()); got != strconv.Itoa(inherited) {
		t.Errorf("the child has a slack of %s ns, want %d", got, inherited)
	}
	if got := threadSlack(); got != relaxed {
		t.Errorf("the thread has a slack of %d ns afterwards, want %d", got, relaxed)
	}
}
