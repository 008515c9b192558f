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

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// maxCopy is the maximum size of a vault copy in bytes. It exceeds that of a vault with
// [MaxEntries].
const maxCopy = 4 << 30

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

// ImportPattern matches the directories in which [WithCopy] unpacks.
const ImportPattern = "vault-to-import-*"

// WithCopy calls use with the vault in from, which is an archive from [Vault.Export] or a sealed file. The
// copy is unpacked in the data directory, and removed afterwards.
// WithCopy returns [ErrCopy] if from is not a vault, and [ErrNetwork] unless it belongs to one of the
// networks, of which the current one comes first, or to their chain.
func WithCopy(ctx context.Context, data string, networks []ledger.Hash, from io.Reader, key Key, use func(*Vault) error) (err error) {
	from, files, err := openArchive(from)
	if err != nil {
		return err
	}
	buffered := bufio.NewReaderSize(from, maxHeader)
	start, _ := buffered.Peek(maxHeader) // a small vault is shorter
	if _, err := parsePreamble(start); err != nil {
		return ErrCopy
	}

	v, err := in(data, networks[0])
	if err != nil {
		return err
	}
	v.earlier = append(v.earlier, networks[1:]...)
	if v.dir, err = os.MkdirTemp(v.DataDir(), ImportPattern); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close(), os.RemoveAll(v.dir)) }()

	if err := v.writeCopy(buffered); err != nil {
		return replaced(err, io.ErrUnexpectedEOF, ErrCopy)
	}
	if err := v.extractFiles(files); err != nil {
		return err
	}
	if _, err := v.open(ctx, key); err != nil {
		return err
	}
	return use(v)
}

// KeepCopy moves the vault that [WithCopy] unpacked into an earlier network's data directory, so that
// commands can show names there. It does nothing if that has a vault, or the copy is newer.
func (v *Vault) KeepCopy(earlier string) error {
	to := filepath.Join(earlier, Dir)
	if durable.Exists(to) || v.file.Network == v.network {
		return nil
	}
	if err := durable.MkdirAll(earlier); err != nil {
		return err
	}
	return errors.Join(durable.Give(v.dir, earlier), durable.Rename(v.dir, to))
}

func (v *Vault) writeCopy(from io.Reader) error {
	if err := durable.MkdirAll(v.dir); err != nil {
		return err
	}
	f, err := durable.Create(v.path(Sealed), durable.Private)
	if err != nil {
		return err
	}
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
