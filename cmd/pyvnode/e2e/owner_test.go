//go:build linux

package e2e

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"pyvnode/ledger/needtest"
)

// TestRootLeavesNothing gives commands as root on a directory that is somebody else's. Everything in it is his afterwards,
// and so is the backup: he can go on.
func TestRootLeavesNothing(t *testing.T) {
	t.Parallel()
	needtest.Root(t)
	const nobody = 65534
	top, err := os.MkdirTemp("", "o") // not in a directory of root alone
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(top) })
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(top, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.ReadFile(filepath.Join(binary(t), "pyvnode"))
	if err != nil {
		t.Fatal(err)
	}
	write("pyvnode", string(self))
	write("passphrase", "four words are enough\n")
	for _, dir := range []string{"d", "restored"} {
		if err := os.Mkdir(filepath.Join(top, dir), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Chown(filepath.Join(top, dir), nobody, nobody); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(top, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(filepath.Join(top, "pyvnode"), 0o755); err != nil {
		t.Fatal(err)
	}
	command := func(uid uint32, args ...string) *exec.Cmd {
		cmd := exec.Command("./pyvnode", append([]string{"-q", "--data", "d"}, args...)...)
		cmd.Dir, cmd.Env = top, append(os.Environ(), "HOME=/root", "XDG_CONFIG_HOME=") // as setpriv leaves it
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
		return cmd
	}
	does := func(uid uint32, args ...string) {
		t.Helper()
		if out, err := command(uid, args...).CombinedOutput(); err != nil {
			t.Fatalf("user %d, %q: %v\n%s", uid, args, err, out)
		}
	}
	does(0, "init", "--public", "--name", "x", "--strength", "1")
	does(0, "put", "--kind", "note", "by=root")
	does(0, "user", "add", "anna", "--web-only=false", "--password-file", "passphrase")
	does(0, "vault", "init", "--passphrase-file", "passphrase")
	does(0, "legacy", "keygen")
	does(0, "backup", "b", "--passphrase-file", "passphrase")
	must(t, os.RemoveAll(filepath.Join(top, "d", "ledger")))
	does(0, "rebuild")
	does(0, "audit")
	does(0, "--data", "restored", "restore", "b", "--passphrase-file", "passphrase")
	cmd := command(0, "run", "--format", "json", "--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "127.0.0.1:0", "--web-listen", "127.0.0.1:0")
	node, err := launch(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	if _, err := node.ready(); err != nil {
		t.Fatal(err)
	}
	does(nobody, "put", "--kind", "note", "by=owner", "while=root's node runs")
	if err := node.stop(); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"d", "b", "restored"} {
		err := filepath.WalkDir(filepath.Join(top, dir), func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := d.Info()
			if err == nil && info.Sys().(*syscall.Stat_t).Uid != nobody {
				t.Errorf("%s is not its owner's", path)
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
	does(nobody, "put", "--kind", "note", "by=owner")
	does(nobody, "backup", "b", "--passphrase-file", "passphrase")
}
