// Package needtest skips tests that need something this machine lacks, and records them so that
// "make test" can list them.
//
// This package is internal to pyvnode, and can change with every release.
package needtest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"testing"
)

// reportVariable names the file in which scripts/test collects skipped tests.
const reportVariable = "SKIPPED_TESTS"

// installCommands says how to install each optional program on Debian.
var installCommands = map[string]string{
	"bean-query":      "pip install beancount beanquery",
	"git":             "apt-get install git",
	"hledger":         "apt-get install hledger",
	"ip":              "apt-get install iproute2",
	"node":            "apt-get install nodejs",
	"promtool":        "apt-get install prometheus",
	"systemd-analyze": "apt-get install systemd",
}

// Program calls [Missing] unless the named program is on the PATH.
func Program(tb testing.TB, name string) {
	tb.Helper()
	install, ok := installCommands[name]
	if !ok {
		tb.Fatalf("needtest does not know how to install %s", name)
	}
	if _, err := exec.LookPath(name); err != nil {
		Missing(tb, name, install)
	}
}

// Missing skips a test because a program is not installed. In CI, which installs every program,
// the test fails instead.
func Missing(tb testing.TB, program, install string) {
	tb.Helper()
	if os.Getenv("CI") != "" {
		tb.Fatalf("%s is missing, and CI is set: %s", program, install)
	}
	Skip(tb, fmt.Sprintf("%s (%s)", program, install))
}

// Root skips a test unless it runs as root.
func Root(tb testing.TB) {
	tb.Helper()
	if os.Geteuid() != 0 {
		Skip(tb, "root")
	}
}

// LoopbackAddress skips a test unless this machine has the given loopback address. Linux has all of
// 127.0.0.0/8, but macOS has only 127.0.0.1.
func LoopbackAddress(tb testing.TB, ip string) {
	tb.Helper()
	l, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", net.JoinHostPort(ip, "0"))
	if err != nil {
		Skip(tb, fmt.Sprintf("the address %s (on macOS: sudo ifconfig lo0 alias %[1]s)", ip))
	}

	if err := l.Close(); err != nil {
		tb.Fatal(err)
	}
}

// Skip skips a test, also in CI, and records what it needs.
func Skip(tb testing.TB, need string) {
	tb.Helper()
	if path := os.Getenv(reportVariable); path != "" {
		if err := appendLine(path, need+"\t"+tb.Name()); err != nil {
			tb.Fatalf("record the skipped test: %v", err)
		}
	}
	tb.Skip("needs " + need)
}

// appendLine makes a single write, because the tests of several packages share the file.
func appendLine(path, line string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(line + "\n")
	return errors.Join(err, f.Close())
}
