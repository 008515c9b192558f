package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"

	"pyvnode/node/problem"
)

// encrypt writes parts as a tar archive, encrypted to the recipients.
func encrypt(ctx context.Context, out io.Writer, parts []Part, to []age.Recipient, log *slog.Logger) error {
	sealed, err := age.Encrypt(out, to...)
	if err != nil {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "bad-recipient", Message: err.Error(), Hint: "a passphrase cannot be combined with recipients"}
	}
	archive := tar.NewWriter(sealed)
	for _, p := range parts {
		during := p.During
		if during == nil {
			during = func(_ context.Context, copying func() error) error { return copying() }
		}
		if err := during(ctx, func() error { return p.archive(ctx, archive, log) }); err != nil {
			return fmt.Errorf("%s: %w", p.Path, err)
		}
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return sealed.Close()
}

// archive adds a file, or a directory recursively. Files that disappear meanwhile are skipped.
//
// The part itself may be a symbolic link, for example to an encrypted disk. Links inside it are not
// followed, because they could lead anywhere.
func (p *Part) archive(ctx context.Context, to *tar.Writer, log *slog.Logger) error {
	if _, err := os.Lstat(p.Path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	root, err := filepath.EvalSymlinks(p.Path)
	if err != nil {
		return fmt.Errorf("it cannot be reached; check that its disk is mounted: %w", err)
	}
	return filepath.WalkDir(root, func(file string, e fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		inside, err := filepath.Rel(root, file)
		if err == nil && !e.IsDir() && !e.Type().IsRegular() {
			log.Warn("a symbolic link or special file is not backed up", "file", file)
		}
		if err != nil || !e.Type().IsRegular() || p.Only != nil && !slices.Contains(p.Only, inside) && (p.Also == nil || !p.Also(inside)) {
			return err
		}
		return archiveFile(ctx, to, path.Join(p.Name, filepath.ToSlash(inside)), file)
	})
}

func archiveFile(ctx context.Context, to *tar.Writer, name, file string) error {
	f, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	// Data appended meanwhile, for example to the journal, is left for the next backup.
	if err := to.WriteHeader(&tar.Header{Name: name, Size: info.Size(), Mode: 0o600, ModTime: info.ModTime(), Format: tar.FormatPAX}); err != nil {
		return err
	}
	_, err = io.CopyN(to, &reader{ctx, f}, info.Size())
	if errors.Is(err, io.EOF) {
		err = errors.New("it was truncated while it was being read; try again")
	}
	return err
}

const (
	// maxWorkFactor is the scrypt cost that age encrypts with (256 MiB). By default, age would let
	// a file demand 4 GiB.
	maxWorkFactor = 18
	maxAgeHeader  = 1 << 20 // bytes; a recipient takes 100 to 1,600
)

// Passphrase returns the identity that decrypts a backup made with a passphrase.
func Passphrase(text string) ([]age.Identity, error) {
	key, err := age.NewScryptIdentity(text)
	if err != nil {
		return nil, err
	}
	key.SetMaxWorkFactor(maxWorkFactor)
	return []age.Identity{key}, nil
}

// passphraseStanza starts the second line of a passphrase-encrypted age file.
const passphraseStanza = "-> scrypt "

// decrypt extracts an encrypted archive into dir, accepting only files under the given names. The
// archive is untrusted: anyone who knows a recipient's public key can create one.
func decrypt(ctx context.Context, file, dir string, names []string, unlock func(passphrase bool) ([]age.Identity, error)) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	header, err := age.ExtractHeader(io.LimitReader(f, maxAgeHeader))
	if err != nil {
		return damaged(file, err.Error())
	}
	_, second, _ := strings.Cut(string(header), "\n")
	keys, err := unlock(strings.HasPrefix(second, passphraseStanza))
	if err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	opened, err := age.Decrypt(&reader{ctx, f}, keys...)
	if errors.As(err, new(*age.NoIdentityMatchError)) {
		return &problem.Problem{Class: problem.ClassDenied, Reason: "wrong-key", Message: "the secrets of this backup are not encrypted for that key or passphrase",
			Hint: "give the key of one of the recipients; or restore without secrets", ToDo: problem.Do(problem.GiveOption, "no-secrets")}
	}
	if err != nil {
		return damaged(file, err.Error())
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	archive := tar.NewReader(opened)
	for left := info.Size(); ; { // uncompressed, so the contents cannot exceed the file's size
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return damaged(file, err.Error())
		}
		top, _, _ := strings.Cut(h.Name, "/")
		if left -= h.Size; h.Typeflag != tar.TypeReg || !filepath.IsLocal(h.Name) || !slices.Contains(names, top) || left < 0 {
			return damaged(file, fmt.Sprintf("%q in it does not belong to a backup", h.Name))
		}
		if err := extract(root, h, archive); err != nil {
			return fmt.Errorf("%s: %s: %w", file, h.Name, err)
		}
	}
}

func extract(root *os.Root, h *tar.Header, from io.Reader) error {
	name := filepath.FromSlash(h.Name)
	if err := root.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, from)
	return errors.Join(err, f.Sync(), f.Close(), root.Chtimes(name, h.ModTime, h.ModTime))
}
