// Package terminaltest checks command output in tests.
//
// This package is internal to pyvnode, and can change with every release.
package terminaltest

import (
	"fmt"
	"strings"

	"pyvnode/cmd/pyvnode/terminal"
)

// CheckScreen returns an error if output has a line that should have been wrapped, or a character
// that should have been escaped.
func CheckScreen(output string) error {
	for line := range strings.Lines(output) {
		line = strings.TrimSuffix(line, "\n")
		if n := terminal.ColumnsOf(line); n > terminal.Screen && strings.Contains(strings.TrimSpace(line), " ") {
			return fmt.Errorf("line has %d columns, want at most %d: %q", n, terminal.Screen, line)
		}
		if terminal.Printable(line) != line {
			return fmt.Errorf("line has unescaped characters: %q", line)
		}
	}
	return nil
}
