package vault

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
)

// Export writes a tar archive of a new vault that key opens. It holds the entries and files of the given
// books, and nothing else. Export returns the number of entries, and of files that this vault lacks.
func (v *Vault) Export(to io.Writer, key Key, books []string) (entries, missing int, err error) {
	h := header{Format: sealedFormat, Version: sealedVersion, Vault: uuid.New(), derivation: newDerivation(key)}
	wrapping, err := h.wrapping(key)
	if err != nil {
		return 0, 0, err
	}
	defer clear(wrapping)

	var chosen []storedEntry
	var sealed []byte
	err = v.read(func() error {
		h.Network = v.file.Network
		chosen = slices.DeleteFunc(v.storedExcept(nil), func(e storedEntry) bool { return !slices.Contains(books, e.Ballot) })
		sealed, _, err = h.sealAll(wrapping, chosen)
		return err
	})
	if err != nil {
		return 0, 0, err
	}

	archive := tar.NewWriter(to)
	if err := addToArchive(archive, Sealed, sealed); err != nil {
		return 0, 0, err
	}
	for _, e := range chosen {
		if e.FileKey == (Salt{}) {
			continue
		}
		raw, err := durable.ReadFile(v.filePath(e.ID), maxStoredFile)
		if errors.Is(err, fs.ErrNotExist) {
			missing++
			continue
		}
		if err == nil {
			err = addToArchive(archive, filesDir+"/"+e.ID.String(), raw)
		}
		if err != nil {
			return 0, 0, err
		}
	}
	return len(chosen), missing, archive.Close()
}

func addToArchive(archive *tar.Writer, name string, raw []byte) error {
	if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(raw)), Format: tar.FormatUSTAR}); err != nil {
		return err
	}
	_, err := archive.Write(raw)
	return err
}

// Tags returns the distinct values of [Entry.Ballot], oldest first.
func (v *Vault) Tags() (tags []string, err error) {
	err = v.read(func() error {
		seen := map[string]bool{}
		for _, h := range v.order {
			if !seen[h.ballot] {
				seen[h.ballot] = true
				tags = append(tags, h.ballot)
			}
		}
		return nil
	})
	return tags, err
}
