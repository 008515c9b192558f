//go:build unix

package e2e

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestReadmeTour starts the README's practice network, checks that it prints the README's commands, and
// pastes them.
func TestReadmeTour(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	blocks := shells(t, "README.md", "Tour")
	start, steps := strings.TrimSpace(blocks[0]), strings.Join(blocks[1:], "")
	if n := strings.Count(steps, "\n"); n > 7 {
		t.Errorf("the tour has %d commands after the first", n)
	}

	// The user's settings must reach neither the network, nor the commands' choice of a data directory.
	temp, work := t.TempDir(), t.TempDir()
	env := []string{"TMPDIR=" + temp, "PATH=" + binary(t) + ":" + os.Getenv("PATH"), "PYVNODE_DATA=" + filepath.Join(temp, "real")}
	out, err := bash(t, work, env, `
		: >guide
		PYVNODE_LISTEN=/ip4/192.0.2.1/tcp/1 `+start+` --no-browser >guide 2>&1 & practice=$!
		until grep -q Ctrl-C guide; do kill -0 $practice; sleep 0.1; done
		sed -n 's/^   pyvnode/pyvnode/p' guide >steps
		. ./steps
		south=$!

		dir=$(echo "$TMPDIR"/pyvnode-practice-*)
		until pyvnode --data "$dir/south" status | grep '2 of kind note'; do sleep 0.1; done
		console=$(awk '$1 == "South" { print $2 }' guide)
		pyvnode --data "$dir/south" status | grep -F "$console" # the printed address outlasts the restart
		pyvnode --data visitor check --peers "$dir/bootstrap.json"
		sed "s|$dir|DIR|g; s/127.0.0.1:[0-9]*/127.0.0.1:PORT/" steps >general

		kill -INT $practice
		wait $practice
		wait $south`)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	if printed, err := os.ReadFile(filepath.Join(work, "general")); string(printed) != steps {
		t.Errorf("practice prints (%v):\n%s\nThe README has:\n%s", err, printed, steps)
	}
	const promised = "stored …\nconfirmed … hops=… note …Hello from an original client…\nThe node has stopped.\nstored …\nPASSED …\nPASSED …"
	if missing := lacks(out, promised); missing != "" {
		t.Errorf("the tour does not show %q:\n%s", missing, out)
	}
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// TestManualTour runs every command of the manual's tour in one shell, as a reader would.
func TestManualTour(t *testing.T) {
	t.Parallel()
	blocks := shells(t, "docs/operating/tour.md", "")
	if len(blocks) < 5 {
		t.Fatalf("the tour has only %d blocks", len(blocks))
	}
	first := "make build\nexport PATH=\"$PWD/bin:$PATH\""
	if !strings.HasPrefix(blocks[0], first) {
		t.Fatalf("the tour does not begin with %q", first)
	}
	blocks[0] = strings.TrimPrefix(blocks[0], "make build\n") // make test must not depend on make build
	work := t.TempDir()
	if err := os.Symlink(binary(t), filepath.Join(work, "bin")); err != nil {
		t.Fatal(err)
	}
	// Other tests and programs may use the default ports.
	env := []string{"TMPDIR=" + work, "PYVNODE_LISTEN=/ip4/127.0.0.1/tcp/0", "PYVNODE_LEGACY_LISTEN=127.0.0.1:0", "PYVNODE_WEB_LISTEN=127.0.0.1:0"}
	const legacyAddr = `"$(pyvnode status --format json | sed 's/.*"legacy":"\([^"]*\)".*/\1/')"`
	out, err := bash(t, work, env, strings.ReplaceAll(strings.Join(blocks, ""), "127.0.0.1:6666", legacyAddr)+"wait\n")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{"Ana Núñez", "Synced: ", "written by this node", "directly from the node that wrote it", "nothing found"} {
		if !strings.Contains(out, want) {
			t.Errorf("the tour does not show %q:\n%s", want, out)
		}
	}
	if n := strings.Count(out, "The motion is carried: 2 of 3 are for it"); n != 2 {
		t.Errorf("%d of the two parties count as the tour says:\n%s", n, out)
	}
	// The status shows the digest of the empty ledger, two audits a later one, and two counts that of the result.
	shown := map[string]int{}
	for line := range strings.Lines(out) {
		if rest, ok := strings.CutPrefix(line, "digest "); ok {
			shown[strings.TrimSpace(rest)]++
		}
	}
	if times := slices.Sorted(maps.Values(shown)); !slices.Equal(times, []int{1, 2, 2}) {
		t.Errorf("the two parties do not show the same digests: %v", shown)
	}
}

// TestReadmeCommands checks that the two commands are what the Makefile and the gate know.
func TestReadmeCommands(t *testing.T) {
	t.Parallel()
	makefile, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	for section, command := range map[string]string{"Run": "make demo", "Test": "make test"} {
		blocks := shells(t, "README.md", section)
		if len(blocks) != 1 || strings.TrimSpace(blocks[0]) != command {
			t.Errorf("section %q says %q, want %q", section, blocks, command)
		}
		if !strings.Contains(string(makefile), "\n"+strings.TrimPrefix(command, "make ")+":") {
			t.Errorf("the Makefile has no target for %q", command)
		}
	}
}

// TestDemo runs the demo, and then breaks one step after the other and wants it to fail there.
func TestDemo(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	pyvnode := filepath.Join(binary(t), "pyvnode")
	run := func(t *testing.T, breakAt string) (string, error) {
		// The link is called pyvnode, and so must argv[0] be: the demo resolves links.
		script := fmt.Sprintf("exec ../../../scripts/demo %q %q", pyvnode, t.TempDir())
		return bash(t, ".", []string{"DEMO_BREAK=" + breakAt}, script)
	}
	t.Run("whole", func(t *testing.T) {
		t.Parallel()
		out, err := run(t, "")
		if err != nil || !strings.Contains(out, "Every check passed.") {
			t.Fatalf("%v\n%s", err, out)
		}
		if strings.Contains(out, `":`) {
			t.Errorf("the demo prints raw JSON:\n%s", out)
		}
	})
	for step, number := range broken(map[string]string{
		"records": "3", "refused": "4", "import": "5", "apart": "6", "rejoin": "7", "fork": "8", "flip": "10", "away": "13", "hops": "14",
	}, "records") {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			out, err := run(t, step)
			if err == nil || !strings.Contains(out, "FAILED") {
				t.Errorf("it is broken, and the demo goes through:\n%s", out)
			}
			if at := lastStep(out); at != number {
				t.Errorf("it is broken, and the demo fails at %q instead of %q:\n%s", at, number, out)
			}
		})
	}
}

// lastStep returns the number of the step that a demo has come to.
func lastStep(out string) (at string) {
	for line := range strings.Lines(out) {
		if n, rest, ok := strings.Cut(line, ". "); ok && rest != "" && strings.Trim(n, "0123456789") == "" {
			at = n
		}
	}
	return at
}
