//go:build linux && (amd64 || arm64)

package e2e

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"pyvnode/node/core/backup"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/store"
)

var faultStride = flag.Int("fault.stride", 37, "make every nth file operation of a rebuild fail; 1 tries them all")

// damagedNode is a sole party that has lost the first of three records. Its backup has only that one.
type damagedNode struct {
	*testing.T
	program, work, data string
	head                ledger.Citation // of its log before the damage
}

func newDamagedNode(t *testing.T) *damagedNode {
	n := &damagedNode{T: t, program: filepath.Join(binary(t), "pyvnode"), work: t.TempDir()}
	n.data = filepath.Join(n.work, "data")
	n.does("init", "--public", "--strength", "1")
	n.does("put", "--kind", "note", "text=first")
	key, err := backup.NewIdentity()
	must(t, err)
	n.does("backup", "disk", "--recipient", key.Recipient().String())
	n.does("export", "--raw", "--output", "first.entries")
	n.does("put", "--kind", "note", "text=second")
	n.does("put", "--kind", "note", "text=third")
	n.read(func(s *store.Store) { n.head = s.Logs()[0].Citation })

	tables, err := filepath.Glob(filepath.Join(n.data, "ledger", "*.sst"))
	must(t, err)
	for _, table := range tables {
		if content, _ := os.ReadFile(table); bytes.Contains(content, []byte("first")) {
			must(t, os.Remove(table))
		}
	}
	return n
}

func (n *damagedNode) command(args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(n.Context(), patience)
	n.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, n.program, append([]string{"--data", n.data}, args...)...)
	cmd.Dir = n.work
	cmd.Env = append(os.Environ(), "HOME="+n.work, "XDG_CONFIG_HOME=")
	cmd.Cancel = func() error {
		n.Errorf("%q hangs", args)
		return cmd.Process.Signal(syscall.SIGQUIT)
	}
	return cmd
}

func (n *damagedNode) does(args ...string) {
	n.Helper()
	if out, err := n.command(args...).CombinedOutput(); err != nil {
		n.Fatalf("%q: %v\n%s", args, err, out)
	}
}

func (n *damagedNode) read(use func(*store.Store)) {
	d, _, err := store.OpenDir(n.Context(), n.data, store.DirOptions{Options: store.Options{ReadOnly: true}})
	must(n.T, err)
	use(d.Store)
	must(n.T, d.Close())
}

// unplugged calls do while the backup cannot be reached.
func (n *damagedNode) unplugged(do func()) {
	disk := filepath.Join(n.work, "disk")
	must(n.T, os.Rename(disk, disk+"-away"))
	do()
	must(n.T, os.Rename(disk+"-away", disk))
}

// fail runs a command with a fault, and stops it if it starts a node. It returns a description of the
// outcome, or "" if the command has fewer than nth operations.
func (n *damagedNode) fail(f fileFault, nth int, args []string) string {
	var said bytes.Buffer
	cmd := n.command(args...)
	cmd.Stderr = &said
	p, hit := f.start(n.T, cmd, n.work, nth)
	if <-p.first; args[0] == "run" {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have failed already
	}
	err := <-p.ended

	if len(hit) == 0 {
		must(n.T, err)
		return ""
	}
	if strings.Contains(said.String(), "goroutine ") {
		n.Error("the program has crashed")
	}
	if strings.Contains(said.String(), "index is damaged") && f.errno == syscall.ENOSPC {
		n.Error("a full disk is taken for damage")
	}
	return fmt.Sprintf("operation %d, %s: %v\n%s", nth, <-hit, err, &said)
}

// goOn writes a record as early as the node allows, following its hints, and checks that all are there.
func (n *damagedNode) goOn() {
	put := []string{"put", "--alone", "--kind", "note", "text=next"}
	if out, err := n.command(put...).CombinedOutput(); err != nil {
		if !bytes.Contains(out, []byte("pyvnode rebuild")) {
			n.Fatalf("the hint leads nowhere: %s", out)
		}
		n.does("rebuild")
		n.does(put...)
	}

	n.read(func(s *store.Store) {
		next, err := s.Get(n.Context(), store.Ref{Origin: n.head.Origin, Seq: n.head.Seq + 1})
		if err != nil || next.Header.Prev != n.head.Hash {
			n.Errorf("the new record does not continue the old log: %v", err)
		}
	})
	if report, err := audit.Directory(n.Context(), n.data, audit.Options{}); err != nil || !report.Clean() {
		n.Errorf("the audit gives %+v, %v", report, err)
	}
}

// sweep calls fail for one operation after the other, each time with the data directory as it is now.
func (n *damagedNode) sweep(fail func(nth int) string) {
	original := n.data + "-original"
	must(n.T, os.Rename(n.data, original))

	var outcome string
	tried := 0
	defer func() { n.Logf("%d operations were made to fail. %s", tried, outcome) }()
	for nth := *faultStride; !n.Failed(); nth += *faultStride {
		must(n.T, os.RemoveAll(n.data))
		must(n.T, exec.Command("cp", "-Rp", original, n.data).Run())
		if outcome = fail(nth); outcome == "" {
			break
		}
		tried++
		n.goOn()
	}
	if tried == 0 {
		n.Error("no fault was injected")
	}
}

// TestRebuildSurvivesFileFaults makes the file operations of a rebuild, and of the following start,
// fail in turn. No record may be lost, and the log must not fork.
func TestRebuildSurvivesFileFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	rebuild := []string{"rebuild"}
	run := []string{"run", "--alone", "--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "off", "--web-listen", "off"}

	for name, stage := range map[string]func(*damagedNode, fileFault){
		"rebuild": func(n *damagedNode, f fileFault) {
			n.sweep(func(nth int) string { return n.fail(f, nth, rebuild) })
		},
		"without the backup": func(n *damagedNode, f fileFault) {
			n.sweep(func(nth int) (outcome string) {
				n.unplugged(func() { outcome = n.fail(f, nth, rebuild) })
				return outcome
			})
		},
		"backup found later": func(n *damagedNode, f fileFault) {
			n.unplugged(func() { n.does(rebuild...) })
			n.sweep(func(nth int) string { return n.fail(f, nth, rebuild) })
		},
		"start": func(n *damagedNode, f fileFault) {
			n.unplugged(func() { n.does(rebuild...) })
			n.does("import", "first.entries")
			n.sweep(func(nth int) string { return n.fail(f, nth, run) })
		},
	} {
		for _, f := range fileFaults {
			t.Run(name+"/"+f.name, func(t *testing.T) {
				t.Parallel()
				stage(newDamagedNode(t), f)
			})
		}
	}
}
