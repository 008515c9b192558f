package legacy

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// File describes a user's file on the server.
type File struct {
	Name    string // slash-separated, relative to the user's directory
	Size    int64  // bytes
	Changed time.Time
}

// Files returns up to most of a user's files, sorted by name, and their total number.
func (s *Server) Files(user string, most int) (some []File, all int, err error) {
	err = s.homes.visit(user, func(h *home) error {
		return fs.WalkDir(h.root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || IsUnfinished(name) {
				return err
			}
			info, err := e.Info()
			if err != nil || !info.Mode().IsRegular() {
				return err
			}
			if all++; len(some) < most {
				some = append(some, File{name, info.Size(), info.ModTime()})
			}
			return nil
		})
	})
	if errors.Is(err, fs.ErrNotExist) { // the user has no directory, or a file was just deleted
		err = nil
	}
	return some, all, err
}

// OpenFile opens a user's file for reading.
func (s *Server) OpenFile(user, name string) (f *os.File, size int64, err error) {
	err = s.homes.visit(user, func(h *home) error {
		if !isUserFileName(name) {
			return fs.ErrNotExist
		}
		f, size, err = h.openFile(name)
		return err
	})
	return f, size, err
}

// DeleteFile deletes a user's file.
func (s *Server) DeleteFile(user, name string) error {
	return s.homes.visit(user, func(h *home) error {
		if !isUserFileName(name) {
			return fs.ErrNotExist
		}
		return h.remove(name)
	})
}

// isUserFileName reports whether name is valid for a user's completed file.
func isUserFileName(name string) bool {
	return fs.ValidPath(name) && !IsUnfinished(name) && !strings.Contains(name, "\x00")
}

// visit calls use with a user's home, which must already exist.
func (h *homes) visit(user string, use func(*home) error) error {
	if _, err := os.Lstat(filepath.Join(h.dir, UserDirectory(user))); err != nil {
		return err
	}
	u, err := h.acquire(user)
	if err != nil {
		return err
	}
	defer u.release()
	err = use(u)
	if errors.Is(err, errIsDir) || errors.Is(err, errNoAccess) { // anything but a regular file counts as missing
		return fs.ErrNotExist
	}
	return err
}
