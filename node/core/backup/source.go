package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"strings"
)

// Source describes a store of a data directory, other than a ledger.
type Source struct {
	Name   string // slash-separated path in a data directory
	Path   string // where it is read from; a symbolic link is followed
	Dir    bool
	Secret bool // only the backup's owner can decrypt it, and not the node
	// FormerlySecret stores were secrets in backups of release 0.9.0 and earlier.
	FormerlySecret bool
	Optional       bool // users may remove it
	Cache          bool // damage to it is no failure
	// External stores are found only if the caller names them, so a missing one keeps its last copy.
	External bool
	// Unshared stores are tiny and irreplaceable, so each generation has its own copy.
	Unshared bool
	// Check, if not nil, reports damage.
	Check func(path string) error
	// Snapshot, if not nil, is used instead of Check. It returns nil if the store does not exist.
	Snapshot func(ctx context.Context, path string) (*Snapshot, error)
	// IfMissing, if not nil, returns what takes the place of a store that does not exist, or nil.
	IfMissing func(ctx context.Context) *Snapshot
}

// Describe returns the backed-up store that contains a slash-separated path of a data directory.
type Describe func(name string) (Source, bool)

// Snapshot is the checked state of a store that can be rolled back or replaced.
type Snapshot struct {
	ID      string // constant for the life of the store, wherever it moves; may be empty
	KeyID   string // identifies the secrets that open the store, if it has its own
	Version string
	// Extends reports whether the store descends from an earlier version.
	Extends func(version string) bool
	// Length, if not zero, is the number of bytes that were checked in a file that may change meanwhile.
	Length int64
	// Unchecked, if not empty, says why damage may have gone unnoticed.
	Unchecked string
	// Files returns the checked content of each file of a directory. A function returns nil, nil for a
	// file that the store refers to but never had. A store that is one file has the name "".
	Files map[string]func() ([]byte, error)
	// Main names the one file without which the others are useless.
	Main string
}

// PartialDamage is the error of a [Source.Snapshot] for a damaged file that only grows, and whose other
// parts are still usable. The backup fails, but adds those parts to its last good copy.
type PartialDamage struct {
	Err     error
	Version string // see [Snapshot]
	// Since returns the usable content that the file has gained since a version, or all of it for "".
	Since func(version string) []byte
}

func (d *PartialDamage) Error() string { return d.Err.Error() }

// ErrPaused is the error of a [Source.Snapshot] for a store that is intact, but must wait for the end of
// the node's pause.
var ErrPaused = errors.New("the node is paused, and cannot know yet whether it has erased this")

// AppendOnly is a [Source.Snapshot] for a file that only grows. The version is an unkeyed hash, so
// the file must be impossible to guess.
func AppendOnly(ctx context.Context, path string) (*Snapshot, error) {
	versionAt := func(length int64) (string, error) {
		f, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer func() { _ = f.Close() }()
		sum := sha256.New()
		n, err := io.Copy(sum, &reader{ctx, io.LimitReader(f, length)})
		return fmt.Sprintf("%d %x", n, sum.Sum(nil)[:4]), err
	}

	now, err := versionAt(math.MaxInt64)
	return &Snapshot{Version: now, Extends: func(version string) bool {
		var length int64
		_, _ = fmt.Sscan(version, &length) // a malformed version matches nothing
		then, err := versionAt(length)
		return err == nil && then == version
	}}, err
}

// snapshot checks a store. It returns nil if the store does not exist.
func (s *Source) snapshot(ctx context.Context) (*Snapshot, error) {
	if _, err := os.Lstat(s.Path); errors.Is(err, fs.ErrNotExist) {
		if s.IfMissing != nil {
			return s.IfMissing(ctx), nil
		}
		return nil, nil
	}
	if _, err := os.Stat(s.Path); err != nil {
		return nil, fmt.Errorf("it cannot be reached; check that its disk is mounted: %w", err)
	}

	switch {
	case s.Snapshot != nil:
		return s.Snapshot(ctx, s.Path)
	case s.Check != nil:
		return new(Snapshot), s.Check(s.Path)
	}
	return new(Snapshot), nil
}

// within reports whether the slash-separated path name is dir or lies below it.
func within(name, dir string) bool { return name == dir || strings.HasPrefix(name, dir+"/") }
