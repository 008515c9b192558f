package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"filippo.io/age"

	"pyvnode/ledger/durable"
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

// sharesKeyFile accompanies the key shares of a download. It has the identity that decrypts them,
// encrypted with the backup's passphrase.
const sharesKeyFile = "pyvnode-passphrase-key.age"

// isSharesFile reports whether a file belongs in the second archive of a download.
func isSharesFile(name string) bool { return name == sharesKeyFile || shareName.MatchString(name) }

// saveSharesKey copies the identity of a download's key shares from its manifest to [sharesKeyFile],
// unless that exists. The manifest is removed when the first file has been downloaded.
func saveSharesKey(dir string) error {
	file := filepath.Join(dir, sharesKeyFile)
	ballots, err := SharesIn(dir)
	if err != nil || len(ballots) == 0 || durable.Exists(file) {
		return err
	}
	m, err := Read(dir)
	if err != nil {
		return err
	}
	wrapped := m.Keys[m.share(ballots[0]).Key] // a download has only one passphrase
	return durable.WriteFile(file, []byte(wrapped), 0o600)
}

// PackShares writes the key shares of a download as a second archive, which opens with its passphrase.
func PackShares(ctx context.Context, dir string, to io.Writer) error {
	if err := saveSharesKey(dir); err != nil {
		return err
	}
	ballots, err := SharesIn(dir)
	if err != nil {
		return err
	}
	names := []string{sharesKeyFile}
	for _, ballot := range ballots {
		names = append(names, ShareFile(ballot))
	}
	return pack(ctx, dir, names, to)
}

// IsPackedShares reports whether a file is an archive that [PackShares] wrote.
func IsPackedShares(file []byte) bool {
	_, err := readMember(file, sharesKeyFile)
	return err == nil
}

// OpenPackedShare decrypts the key share of one ballot in an archive that [PackShares] wrote.
func OpenPackedShare(file []byte, ballot, passphrase string) ([]byte, error) {
	wrapped, err := readMember(file, sharesKeyFile)
	if err != nil {
		return nil, errNoShares
	}
	encrypted, err := readMember(file, ShareFile(ballot))
	if errors.Is(err, io.EOF) {
		return nil, problem.Refuse(problem.ClassNotFound, "no-key-share", "use the key that was downloaded during this vote",
			"the file has no key share of the secret ballot %s", shortID(ballot))
	}
	if err != nil {
		return nil, errNoShares
	}

	identity, err := Passphrase(passphrase)
	if err != nil {
		return nil, errWrongKey // it is empty
	}
	key, err := unwrap(string(wrapped), identity)
	if err != nil {
		return nil, err
	}
	share, err := age.Decrypt(bytes.NewReader(encrypted), key)
	if err != nil {
		return nil, errNoShares
	}
	return io.ReadAll(io.LimitReader(share, maxShare))
}

// readMember returns a small member of an archive. If there is none of that name, the error is [io.EOF].
func readMember(file []byte, name string) ([]byte, error) {
	archive := tar.NewReader(bytes.NewReader(file))
	for {
		h, err := archive.Next()
		if err != nil {
			return nil, err
		}
		if h.Name == name {
			return io.ReadAll(io.LimitReader(archive, maxShare+maxAgeHeader))
		}
	}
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
		return isOrdinary(h) && isSharesFile(h.Name) && h.Size <= maxShare+maxAgeHeader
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
