package vault

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"

	"github.com/google/uuid"
)

// maxCopy is the maximum size of a vault copy in bytes. It exceeds that of a vault with
// [MaxEntries].
const maxCopy = 4 << 30

// ReadCopy returns a data directory's vault in its stored, encrypted form, for handing over to
// another node.
func ReadCopy(ctx context.Context, data string) (raw []byte, err error) {
	v, err := in(data, ledger.Hash{})
	if err != nil {
		return nil, err
	}
	err = WithWriteLock(ctx, data, func() error {
		raw, err = durable.ReadFile(v.path(Sealed), maxCopy)
		if errors.Is(err, fs.ErrNotExist) {
			err = ErrNoVault
		}
		return err
	})
	return raw, err
}

// WriteArchive writes a tar archive of a copy from [ReadCopy] and the data directory's encrypted
// files, such as receipts.
func WriteArchive(to io.Writer, data string, sealed []byte) error {
	archive := tar.NewWriter(to)
	add := func(name string, raw []byte) error {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(raw)), Format: tar.FormatUSTAR}); err != nil {
			return err
		}
		_, err := archive.Write(raw)
		return err
	}
	if err := add(Sealed, sealed); err != nil {
		return err
	}
	dir := filepath.Join(data, Dir, filesDir)
	stored, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, f := range stored {
		if uuid.Validate(f.Name()) != nil {
			continue
		}
		raw, err := durable.ReadFile(filepath.Join(dir, f.Name()), maxStoredFile)
		if err == nil {
			err = add(filesDir+"/"+f.Name(), raw)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // it was erased in the meantime
			return err
		}
	}
	return archive.Close()
}

// openArchive returns the vault in a copy, and the rest of the archive if it is one.
func openArchive(from io.Reader) (sealed io.Reader, files *tar.Reader, err error) {
	buffered := bufio.NewReader(from)
	if start, _ := buffered.Peek(len(Sealed) + 1); string(start) != Sealed+"\x00" { // a tar header begins with the name
		return buffered, nil, nil
	}
	files = tar.NewReader(buffered)
	if header, err := files.Next(); err != nil || !isPlainFile(header) {
		return nil, nil, ErrCopy
	}
	return files, files, nil
}

// isPlainFile reports whether h describes a file as [WriteArchive] writes it. PAX records can make
// it a sparse file, which unpacks to any size.
func isPlainFile(h *tar.Header) bool { return h.Typeflag == tar.TypeReg && len(h.PAXRecords) == 0 }

// extractFiles stores the files of an archive, which may be nil. It never replaces one.
func (v *Vault) extractFiles(files *tar.Reader) error {
	for files != nil {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return ErrCopy
		}
		id, err := uuid.Parse(strings.TrimPrefix(header.Name, filesDir+"/"))
		if err != nil || !isPlainFile(header) || header.Size > maxStoredFile {
			return ErrCopy
		}
		raw, err := io.ReadAll(files)
		if err != nil {
			return ErrCopy
		}
		if _, err := os.Stat(v.filePath(id)); err == nil {
			continue
		}
		if err := v.writeFile(id, raw); err != nil {
			return err
		}
	}
	return nil
}

// WithCopy installs a copy from [ReadCopy] or [WriteArchive] in a data directory and calls use. If use fails, the
// copy is removed so that it does not block a later attempt. If the directory already has a vault,
// that one is used instead. WithCopy returns [ErrCopy] if from is not a vault, and [ErrNetwork] if
// it belongs to another network.
func WithCopy(data string, network ledger.Hash, from io.Reader, use func() error) error {
	from, files, err := openArchive(from)
	if err != nil {
		return err
	}
	buffered := bufio.NewReaderSize(from, maxHeader)
	start, err := buffered.Peek(maxHeader)
	if err != nil && err != io.EOF {
		return err
	}
	v, err := in(data, network)
	if err != nil {
		return err
	}
	file, err := parsePreamble(start)
	switch {
	case err != nil:
		return ErrCopy
	case !v.belongs(file.Network):
		return ErrNetwork
	case Exists(data):
		if err := v.extractFiles(files); err != nil {
			return err
		}
		return use()
	}
	if err = v.writeCopy(buffered); err == nil {
		err = v.extractFiles(files)
	}
	if err == nil {
		err = use()
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(v.dir))
	}
	return nil
}

func (v *Vault) writeCopy(from io.Reader) error {
	if err := durable.MkdirAll(v.dir); err != nil {
		return err
	}
	f, err := durable.Create(v.path(Sealed))
	if err != nil {
		return err
	}
	f.Mode = 0o600
	n, err := io.Copy(f, io.LimitReader(from, maxCopy+1))
	if n > maxCopy {
		err = ErrCopy
	}
	if err == nil {
		err = durable.Give(f.Name(), v.dir)
	}
	if err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}

// Adopt copies all entries and files of another vault into this one and returns the number added. Entries
// keep their IDs, so references from the other network's ledger remain valid, but their commitments
// in this network are different.
func (v *Vault) Adopt(ctx context.Context, other *Vault) (added int, err error) {
	var some []Entry
	put := func() error {
		n, err := v.Put(ctx, some...)
		added, some = added+n, some[:0]
		return err
	}
	for e, err := range other.All() {
		if err != nil {
			return added, err
		}
		if err := v.adoptFile(ctx, other, e); err != nil {
			return added, err
		}
		if some = append(some, e); len(some) == MaxBatch {
			if err := put(); err != nil {
				return added, err
			}
		}
	}
	return added, put()
}

// adoptFile copies an entry's file from another vault, if that has it. The entry holds the file's key.
func (v *Vault) adoptFile(ctx context.Context, other *Vault, e Entry) error {
	if !e.HasFile() {
		return nil
	}
	raw, err := durable.ReadFile(other.filePath(e.ID), maxStoredFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return v.update(ctx, func() error { return v.writeFile(e.ID, raw) })
}
