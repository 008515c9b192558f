// Package sandbox explains the errors that the sandbox of a systemd unit causes. They look like
// ordinary errors of the file system, although the same path works in a shell.
//
// This package is internal to pyvnode, and can change with every release.
//
// It recognises the sandbox by the process's mounts, and not by the unit file, so that it also
// follows the operator's changes to the unit.
package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/prometheus/procfs"

	"pyvnode/ledger/oserror"
)

// howToEdit ends every explanation.
const howToEdit = `under [Service] with "systemctl edit pyvnode", and restart the service`

// Annotate returns err with the result of [Cause] added to its text, if there is one.
func Annotate(err error) error {
	cause := Cause(err)
	if cause == "" || strings.Contains(err.Error(), cause) {
		return err
	}
	return fmt.Errorf("%w; %s", err, cause)
}

// Cause says how the sandbox has caused err, and which setting of the unit allows the path. It returns
// "" if the sandbox is not the cause.
func Cause(err error) string {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok {
		return ""
	}
	path, absErr := filepath.Abs(failed.Path)
	if absErr != nil {
		return ""
	}
	return causeIn(serviceMounts(), resolveLinks(path), failed.Err)
}

// SendmailCause says why the sandbox may keep a sendmail program from working. It returns "" if the
// mail queue is not in a read-only part of a sandbox.
func SendmailCause() string {
	m := mountOf(serviceMounts(), "/var/spool")
	if m == nil || !isMadeReadOnly(m) {
		return ""
	}
	return "the service's sandbox lets no program gain privileges (NoNewPrivileges=) or write to the mail queue " +
		"(ReadWritePaths=), and sendmail usually needs both. Send through this machine's SMTP server instead"
}

// serviceMounts returns the mounts of a process that systemd has started, and otherwise nil.
func serviceMounts() []*procfs.MountInfo {
	if os.Getenv("INVOCATION_ID") == "" {
		return nil
	}
	mounts, _ := procfs.GetMounts() // without them, errors keep their usual explanation
	return mounts
}

// causeIn implements [Cause] for an absolute path without links.
func causeIn(mounts []*procfs.MountInfo, path string, err error) string {
	m := mountOf(mounts, path)
	unreachable := errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist) || oserror.IsReadOnly(err)

	switch {
	case m == nil:
		return ""
	case unreachable && strings.Contains(m.Root, "/inaccessible/"):
		return fmt.Sprintf("the service's sandbox hides %s. Use a path elsewhere, or set ProtectHome=read-only "+
			"(and ReadWritePaths= for a directory that the node writes to) %s", m.MountPoint, howToEdit)
	case errors.Is(err, fs.ErrNotExist) && strings.Contains(m.Root, "/systemd-private-"):
		return fmt.Sprintf("the service's sandbox has a %s of its own. Use a path elsewhere, or set PrivateTmp=no %s",
			m.MountPoint, howToEdit)
	case oserror.IsReadOnly(err) && isMadeReadOnly(m):
		return fmt.Sprintf("the service's sandbox makes this path read-only. To allow it, add ReadWritePaths=-%s %s",
			existingDir(path), howToEdit)
	}
	return ""
}

// mountOf returns the mount that holds a path, or nil. Of several at one place, the last is on top.
func mountOf(mounts []*procfs.MountInfo, path string) (found *procfs.MountInfo) {
	for _, m := range mounts {
		holdsPath := strings.HasPrefix(path+"/", strings.TrimSuffix(m.MountPoint, "/")+"/")
		if holdsPath && (found == nil || len(m.MountPoint) >= len(found.MountPoint)) {
			found = m
		}
	}
	return found
}

// isMadeReadOnly reports whether a mount is read-only although its file system is writable.
func isMadeReadOnly(m *procfs.MountInfo) bool {
	_, mountIsReadOnly := m.Options["ro"]
	_, diskIsWritable := m.SuperOptions["rw"]
	return mountIsReadOnly && diskIsWritable
}

// resolveLinks resolves the symbolic links in the part of a path that can be reached.
func resolveLinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	dir := filepath.Dir(path)
	if dir == path {
		return path
	}
	return filepath.Join(resolveLinks(dir), filepath.Base(path))
}

// existingDir returns the closest directory that exists at or above a path, because ReadWritePaths= has
// no effect on any other.
func existingDir(path string) string {
	for {
		info, err := os.Stat(path)
		parent := filepath.Dir(path)
		if (err == nil && info.IsDir()) || parent == path {
			return path
		}
		path = parent
	}
}
