//go:build unix

package simulation

import (
	"regexp"
	"slices"
	"strings"

	"pyvnode/node/core/health"
)

// hintedCommand matches the command that ends a hint, or that it quotes.
var hintedCommand = regexp.MustCompile(`(?:: |run ")pyvnode ([^:"]+)(?:$|")`)

// commandIn returns the arguments of the command that a hint names, with the book's title filled in.
func commandIn(hint string) []string {
	found := hintedCommand.FindStringSubmatch(hint)
	require(found != nil, "the hint names no command: %s", hint)
	return strings.Fields(strings.ReplaceAll(found[1], "BOOK", book))
}

// hint returns the hint of a command that has failed.
func (o output) hint() string {
	require(o.err != nil, "the command has not failed: %v", o)
	lines := decodeLines[struct{ Error struct{ Hint string } }](o.stderr)
	return lines[len(lines)-1].Error.Hint
}

// follow does what a hint says, and runs the command that it names, which must succeed.
func (m *machine) follow(hint string, flags ...string) []byte {
	out := m.tryHint(hint, flags...)
	return must(out.stdout, out.err)
}

func (m *machine) tryHint(hint string, flags ...string) output {
	m.w.logf("the operator of %s follows the hint %q", m.party, hint)
	if strings.Contains(hint, "the stopped node") || strings.Contains(hint, "stop the node") {
		m.stop()
	}
	if strings.Contains(hint, "import any auditor's copy") && m.w.auditor != nil {
		m.importAuditorsCopy()
	}

	command := append(commandIn(hint), flags...)
	out := m.exec(command...)
	if out.err != nil && strings.Contains(string(out.stderr), "--observers-asked") {
		return m.exec(append(command, "--observers-asked")...) // The events have dealt with the auditor's copy.
	}
	return out
}

// hint returns the hint of the first warning whose Reason equals reason, or "" if there is none.
func (s status) hint(reason string) string {
	if i := slices.IndexFunc(s.Warnings, func(w health.Warning) bool { return w.Reason == reason }); i >= 0 {
		return s.Warnings[i].Hint
	}
	return ""
}

// endWait follows the hints of a sole party's running node until it writes.
func (m *machine) endWait() {
	hint := m.status().hint("not-writing")
	if hint == "" {
		return
	}
	if strings.Contains(hint, "pyvnode confirm-only-copy") {
		out := m.tryHint(hint)
		if out.err == nil {
			return
		}
		hint = out.hint()
	}

	// The node has received entries that it had lost, so it wants to be sure that it has them all.
	require(strings.Contains(hint, "restart this node once they have synced"), "the hint leads nowhere: %s", hint)
	m.stop()
	m.startNode()
	m.follow(m.status().hint("not-writing"))
}

// answerDoubt acts as the operator of a node which warns that it may have lost records, and tells
// the node whether it has. It does nothing if there is no such warning. The warning's hint gives
// only the command for "nothing was lost", so the command for a loss is written out here.
func (m *machine) answerDoubt(lost bool) {
	switch hint := m.status().hint(health.MayHaveLost); {
	case hint == "":
	case lost:
		m.run("restore", "--lost")
	default:
		m.follow(hint)
	}
}

// dismissReport follows the hint of a restore's report, if there is one, and reports whether there was.
func (m *machine) dismissReport() bool {
	hint := m.status().hint(health.Restored)
	if hint != "" {
		m.follow(hint)
	}
	return hint != ""
}
