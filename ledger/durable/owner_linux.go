package durable

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// Give changes the owner of a root-owned file to the owner of like, if the process runs as root.
// This keeps a data directory usable by its owner after a command was run with sudo. Files with
// several hard links are left alone, because they may belong elsewhere.
func Give(path, like string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(like)
	if err != nil {
		return err
	}
	to, ok := info.Sys().(*syscall.Stat_t)
	if !ok || to.Uid == 0 {
		return nil
	}
	// Closing an O_PATH descriptor does not release locks on the file, and it prevents a race with
	// a rename.
	f, err := unix.Open(path, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return &fs.PathError{Op: "open", Path: path, Err: err}
	}
	defer func() { _ = unix.Close(f) }()
	var is unix.Stat_t
	if err := unix.Fstat(f, &is); err != nil {
		return &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	if is.Uid != 0 || (is.Mode&unix.S_IFMT != unix.S_IFDIR && is.Nlink > 1) {
		return nil
	}
	if err := unix.Fchownat(f, "", int(to.Uid), int(to.Gid), unix.AT_EMPTY_PATH); err != nil {
		return &fs.PathError{Op: "chown", Path: path, Err: err}
	}
	return nil
}

// GiveAll calls [Give] on everything under dir, transferring it to dir's owner.
func GiveAll(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || path == dir {
			return err
		}
		return Give(path, dir)
	})
}

// IsLeftToRoot reports whether files that this process creates in dir would stay owned by root,
// although they should belong to the owner of the path given as "like". That is the case if the
// process runs as root, root owns dir, and another user owns that path.
func IsLeftToRoot(dir, like string) bool {
	var is, want unix.Stat_t
	return os.Geteuid() == 0 && unix.Stat(dir, &is) == nil && unix.Stat(like, &want) == nil && is.Uid == 0 && want.Uid != 0
}
