//go:build unix

package sandbox

import (
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"
)

func mount(root, at, access, diskAccess string) *procfs.MountInfo {
	return &procfs.MountInfo{
		Root:         root,
		MountPoint:   at,
		Options:      map[string]string{access: ""},
		SuperOptions: map[string]string{diskAccess: ""},
	}
}

func TestOnlyTheSandboxIsBlamed(t *testing.T) {
	t.Parallel()
	backups := t.TempDir()
	mounts := []*procfs.MountInfo{
		mount("/", "/", "ro", "rw"),
		mount("/", "/home", "rw", "rw"),
		mount("/systemd/inaccessible/dir", "/home", "ro", "rw"),
		mount("/tmp/systemd-private-1-pyvnode.service-x/tmp", "/tmp", "rw", "rw"),
		mount("/var/lib/pyvnode", "/var/lib/pyvnode", "rw", "rw"),
		mount("/", "/media/cdrom", "ro", "ro"),
		mount("/", backups, "ro", "rw"),
	}

	for _, c := range []struct {
		path string
		err  error
		want string
	}{
		{filepath.Join(backups, "new", "lock"), syscall.EROFS, "ReadWritePaths=-" + backups + " "},
		{"/home/anna/password", syscall.EACCES, "ProtectHome="},
		{"/tmp/password", syscall.ENOENT, "PrivateTmp="},
		{"/tmp/password", syscall.EACCES, ""},
		{"/homework/password", syscall.EACCES, ""},
		{"/etc/ssl/private/key.pem", syscall.EACCES, ""},
		{"/var/lib/pyvnode/ledger", syscall.EROFS, ""},
		{"/media/cdrom/backup", syscall.EROFS, ""},
	} {
		got := causeIn(mounts, c.path, c.err)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: %v: got %q, want %q", c.path, c.err, got, c.want)
		}
	}
}

func TestErrorsOutsideAServiceStayAsTheyAre(t *testing.T) {
	t.Setenv("INVOCATION_ID", "")
	var err error = &fs.PathError{Op: "open", Path: "/mnt/backup", Err: syscall.EROFS}
	if got := Annotate(err); got.Error() != err.Error() || SendmailCause() != "" {
		t.Errorf("got %q and %q", got, SendmailCause())
	}
}
