package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"pyvnode/node/base/problem"
)

// Pack writes a backup as a single standard tar archive, for storage elsewhere.
func Pack(ctx context.Context, dir string, to io.Writer) error {
	m, err := Read(dir)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(to)
	for _, f := range append(m.AllFiles(), File{Name: ManifestFile}) { // last, as in the directory
		if err := archiveFile(ctx, archive, f.Name, filepath.Join(dir, f.Name)); err != nil {
			return err
		}
	}
	return archive.Close()
}

// Limits on a packed backup.
const (
	maxPackedFiles    = 50_000
	maxPackedManifest = 16 << 20 // bytes, enough for 50,000 logs or 25,000 receipts
)

var errNotPacked = &problem.Problem{Class: problem.ClassBad, Reason: "damaged-backup", Message: "the file is not a backup, or is incomplete",
	Hint: "use the file that the Backup page saved"}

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
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	archive, manifest := tar.NewReader(&reader{ctx, from}), false
	for files := 0; ; files++ {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) && manifest {
			return nil
		}
		if err != nil || files == maxPackedFiles || !isPacked(h) {
			return errors.Join(ctx.Err(), errNotPacked)
		}
		manifest = manifest || h.Name == ManifestFile
		if err := extract(root, h.Name, h.ModTime, archive); errors.Is(err, io.ErrUnexpectedEOF) {
			return errNotPacked
		} else if err != nil {
			return fmt.Errorf("%s: %w", h.Name, err)
		}
	}
}
