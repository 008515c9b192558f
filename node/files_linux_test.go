package node

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/needtest"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

// TestEraseOnFullDisk mounts a small file system in a process of its own, like [TestSmallDisk].
func TestEraseOnFullDisk(t *testing.T) {
	if dir := os.Getenv(smallDiskEnv); dir != "" {
		eraseOnFullDisk(t, dir)
		return
	}
	t.Parallel()
	needtest.Root(t)

	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestEraseOnFullDisk$")
	cmd.Env = append(os.Environ(), smallDiskEnv+"="+shortTemp(t))
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		needtest.Skip(t, "permission to mount a file system")
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func eraseOnFullDisk(t *testing.T, disk string) {
	const minFree = 32 << 20
	must(t, syscall.Mount("none", disk, "tmpfs", 0, "size=250m"))
	dir := filepath.Join(disk, "node")
	_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{})
	must(t, err)
	r, _ := running(t, RunOptions{Options: Options{Data: dir, MinFree: minFree}})
	p := &fileParty{Running: r, t: t}
	id := p.add("payslip")
	missing := p.add("contract")
	must(t, os.Remove(filepath.Join(dir, files.OwnDir, missing)))
	private := p.store(client.Recorded, invoice(`"SECRET"`, files.AllParties), invoice(`"kept"`, files.AllParties))[0]

	large := files.Upload{Name: "large", Size: -1, Content: strings.NewReader(strings.Repeat("x", 200<<20))}
	if _, err := p.service().Add(t.Context(), large); err == nil || !strings.Contains(err.Error(), "63 MiB") {
		t.Errorf("a file that would use up the reserve: %v", err)
	}
	if left, err := os.ReadDir(filepath.Join(dir, files.PartialDir)); err != nil || len(left) > 0 {
		t.Errorf("the refused file leaves %v, %v", left, err)
	}

	filler := filepath.Join(disk, "filler")
	if err := os.WriteFile(filler, make([]byte, 250<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the disk is not full: %v", err)
	}
	_, err = localapi.Call(t.Context(), dial(t, dir), fileops.EraseFile, files.EraseRequest{Ref: files.Ref{ID: id}}, nil)
	must(t, err)
	if object, err := os.ReadFile(filepath.Join(dir, files.OwnDir, id)); err != nil || string(object) != "pyvnode/file/erased\n" {
		t.Errorf("the marker is %q, %v", object, err)
	}

	_, err = localapi.Call(t.Context(), dial(t, dir), fileops.EraseFile, files.EraseRequest{Ref: files.Ref{ID: private}}, nil)
	if _, content := p.packs(); err != nil || strings.Contains(content, "SECRET") || !strings.Contains(content, "kept") {
		t.Errorf("the packs have %q, %v", content, err)
	}

	// Without an object to overwrite, the marker needs room.
	_, err = localapi.Call(t.Context(), dial(t, dir), fileops.EraseFile, files.EraseRequest{Ref: files.Ref{ID: missing}}, nil)
	if left, _ := filepath.Glob(filepath.Join(dir, files.Dir, "*", missing+"*")); err == nil || left != nil {
		t.Errorf("erasing a missing file returns %v, and leaves %q", err, left)
	}

	must(t, os.Remove(filler))
	for _, id := range []string{id, private} {
		p.awaitFile(id, "the node says erased", func(f *client.File) bool { return !f.Owner.Erased.IsZero() })
	}
}
