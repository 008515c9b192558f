package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/node/base/problem"
)

// Pack writes a backup as a single standard tar archive, for storage elsewhere. It leaves out the key
// shares, because nobody could delete them from that file after the count.
func Pack(ctx context.Context, dir string, to io.Writer) error {
	m, err := Read(dir)
	if err != nil {
		return err
	}
	var names []string
	for _, f := range m.AllFiles() {
		names = append(names, f.Name)
	}
	return pack(ctx, dir, append(names, ManifestFile), to) // last, as in the directory
}

// PackShares writes the key shares of a backup as a second archive. They open only with the first one.
func PackShares(ctx context.Context, dir string, to io.Writer) error {
	ballots, err := SharesIn(dir)
	if err != nil {
		return err
	}
	var names []string
	for _, ballot := range ballots {
		names = append(names, ShareFile(ballot))
	}
	return pack(ctx, dir, names, to)
}

func pack(ctx context.Context, dir string, names []string, to io.Writer) error {
	archive := tar.NewWriter(to)
	for _, name := range names {
		if err := archiveFile(ctx, archive, name, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return archive.Close()
}

// CheckPackable returns an error if [Unpack] would reject the archive of the backup in dir.
func CheckPackable(dir string) error {
	m, err := Read(dir)
	if err != nil {
		return err
	}
	info, err := os.Stat(filepath.Join(dir, ManifestFile))
	if err != nil {
		return err
	}
	if files := len(m.AllFiles()); files >= maxPackedFiles || info.Size() > maxPackedManifest {
		return problem.Refuse(problem.ClassFailure, "too-large", "back up to a folder on another disk instead",
			"a backup of %d files is too large to download", files)
	}
	return nil
}

// Limits on a packed backup.
const (
	maxPackedFiles    = 50_000
	maxPackedManifest = 16 << 20 // bytes, enough for 50,000 logs or 25,000 receipts
)

var errNotPacked = &problem.Problem{Class: problem.ClassBad, Reason: "damaged-backup", Message: "the file is not a backup, or is incomplete",
	Hint: "use the file that the Backup page saved"}

var errNoShares = problem.New(problem.ClassBad, "damaged-backup", "the file does not have the keys of secret ballots, or is incomplete",
	"use the second file that the Backup page saved")

// isPacked reports whether [Pack] could have written a member of an archive.
func isPacked(h *tar.Header) bool {
	if h.Name == ManifestFile {
		return isOrdinary(h) && h.Size <= maxPackedManifest
	}
	_, part := splitName(h.Name) // compressed manifests would get around the limit above
	return isOrdinary(h) && part != "" && part != manifestPart && filepath.Base(h.Name) == h.Name
}

// Unpack extracts a packed backup into dir. [Restore] verifies the contents.
func Unpack(ctx context.Context, from io.Reader, dir string) error {
	names, err := unpack(ctx, from, dir, isPacked)
	if errors.Is(err, errUnexpected) || (err == nil && !slices.Contains(names, ManifestFile)) {
		return errors.Join(ctx.Err(), errNotPacked)
	}
	return err
}

// UnpackShares extracts the archive that [PackShares] wrote into dir, beside the unpacked backup.
func UnpackShares(ctx context.Context, from io.Reader, dir string) error {
	names, err := unpack(ctx, from, dir, func(h *tar.Header) bool {
		return isOrdinary(h) && shareName.MatchString(h.Name) && h.Size <= maxShare+maxAgeHeader
	})
	if errors.Is(err, errUnexpected) || (err == nil && len(names) == 0) {
		return errors.Join(ctx.Err(), errNoShares)
	}
	return err
}

var errUnexpected = errors.New("the archive is damaged, or has an unexpected member")

// unpack extracts an archive whose members are all expected, and returns their names.
func unpack(ctx context.Context, from io.Reader, dir string, isExpected func(*tar.Header) bool) (names []string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()

	archive := tar.NewReader(&reader{ctx, from})
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return names, nil
		}
		if err != nil || len(names) == maxPackedFiles || !isExpected(h) {
			return nil, errUnexpected
		}
		if err := extract(root, h.Name, h.ModTime, archive); errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, errUnexpected
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", h.Name, err)
		}
		names = append(names, h.Name)
	}
}
