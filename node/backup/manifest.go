package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
)

// ManifestFile is the name of a backup's manifest. It is written last.
const ManifestFile = "backup.json"

const (
	manifestFormat = "pyvnode-backup-2"
	// uncompressedFormat is that of release 0.1.0, which must not continue a backup whose segments it
	// cannot read.
	uncompressedFormat = "pyvnode-backup-1"
	// maxManifest is the maximum size of a manifest in bytes. It has a row for each log.
	maxManifest = 1 << 30
)

// Manifest lists the contents of a backup.
type Manifest struct {
	Format  string         `json:"format"`
	Time    time.Time      `json:"time"`   // start of the backup, in UTC
	Name    string         `json:"name"`   // the network's name
	Origin  *ledger.Origin `json:"origin"` // the node that was backed up; nil if it has no key
	Entries uint64         `json:"entries"`
	Number  int            `json:"number"` // the backup's sequence number, used in the names of its new files
	Files   []File         `json:"files"`
	// Predecessors is the number of networks before this one.
	Predecessors int `json:"predecessors,omitempty"`
	// Held is the ledger state that importing all segments reproduces.
	Held *store.Watermark `json:"held"`
	// Sum is the SHA-256 of this document with Sum set to zero.
	Sum ledger.Hash `json:"sum"`
}

// File is a file of a backup.
type File struct {
	Name   string      `json:"name"`
	Time   time.Time   `json:"time"` // of the backup that wrote it
	Size   int64       `json:"size"`
	SHA256 ledger.Hash `json:"sha256"`
}

// Part names, which follow the backup number in file names. Any other part is a non-secret file
// from the data directory.
const (
	segment = "ledger.entries"  // an entry file that continues the previous segment
	secrets = "secrets.tar.age" // the encrypted secrets
)

// fileName matches backup files. No other file is ever removed from the directory.
var fileName = regexp.MustCompile(`^pyvnode-[0-9]{6,}-(.+)$`)

func nameOf(number int, part string) string { return fmt.Sprintf("pyvnode-%06d-%s", number, part) }

// part returns the part name in the file's name.
func (f *File) part() string {
	if found := fileName.FindStringSubmatch(f.Name); found != nil {
		return strings.TrimSuffix(found[1], compressedSuffix)
	}
	return ""
}

// of returns the files with the given part name.
func (m *Manifest) of(part string) (files []File) {
	if m == nil {
		return nil
	}
	for _, f := range m.Files {
		if f.part() == part {
			files = append(files, f)
		}
	}
	return files
}

// Secrets returns the time at which secrets were last backed up, or zero if the backup has none.
func (m *Manifest) Secrets() time.Time {
	for _, f := range m.of(secrets) {
		return f.Time
	}
	return time.Time{}
}

// Size returns the total size of the files in bytes.
func (m *Manifest) Size() (size int64) {
	for _, f := range m.Files {
		size += f.Size
	}
	return size
}

func (m Manifest) encode() ([]byte, error) {
	m.Sum = ledger.Hash{}
	raw, err := json.MarshalIndent(&m, "", "  ")
	if err != nil {
		return nil, err
	}
	m.Sum = sha256.Sum256(raw)
	raw, err = json.MarshalIndent(&m, "", "  ")
	return append(raw, '\n'), err
}

// damaged returns the error for a corrupt backup file.
func damaged(path, detail string) error {
	return &problem.Problem{Class: problem.ClassBad, Reason: "damaged-backup", Message: fmt.Sprintf("%s is damaged: %s", path, detail),
		Hint: "use another copy of the backup; or unpack its undamaged .entries.zst files with \"zstd -d\", and import them one by one, the oldest first", ToDo: problem.Do(problem.ImportFile)}
}

// Read reads and verifies a backup's manifest. If there is none, the error wraps [fs.ErrNotExist].
func Read(dir string) (*Manifest, error) {
	file := filepath.Join(dir, ManifestFile)
	raw, err := durable.ReadFile(file, maxManifest)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	m := new(Manifest)
	// A real manifest has hashes and indentation. A dense list would grow twentyfold when decoded.
	if bytes.Count(raw, []byte(",")) > len(raw)/8+1000 || json.Unmarshal(raw, m) != nil {
		return nil, damaged(file, "it is not a list of a backup's files")
	}
	if m.Format != manifestFormat && m.Format != uncompressedFormat {
		return nil, damaged(file, fmt.Sprintf("its format is %q; this version of pyvnode reads %q", m.Format, manifestFormat))
	}
	if again, err := m.encode(); err != nil || !bytes.Equal(again, raw) {
		return nil, damaged(file, "its checksum or encoding is wrong")
	}
	if m.Held == nil || m.Number < 1 || len(m.of(segment)) == 0 {
		return nil, damaged(file, "it names no ledger")
	}
	if err := m.Held.Frontier.Check(); err != nil {
		return nil, damaged(file, err.Error())
	}
	for i := range m.Files {
		if m.Files[i].part() == "" || !filepath.IsLocal(m.Files[i].Name) || filepath.Base(m.Files[i].Name) != m.Files[i].Name {
			return nil, damaged(file, "it names a file that does not belong to a backup")
		}
	}
	return m, nil
}

// check verifies a file's size and hash against the manifest.
func (f *File) check(ctx context.Context, dir string) error {
	path := filepath.Join(dir, f.Name)
	in, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return damaged(path, "it is missing")
	}
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	sum := sha256.New()
	n, err := io.Copy(sum, &reader{ctx, in})
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	case n != f.Size:
		return damaged(path, fmt.Sprintf("it has %d bytes, and had %d when it was written", n, f.Size))
	case ledger.Hash(sum.Sum(nil)) != f.SHA256:
		return damaged(path, "its SHA-256 does not match the manifest")
	}
	return nil
}

// reader is an [io.Reader] that fails once its context is done.
type reader struct {
	ctx context.Context
	io.Reader
}

func (r *reader) Read(p []byte) (int, error) {
	if r.ctx.Err() != nil {
		return 0, context.Cause(r.ctx)
	}
	return r.Reader.Read(p)
}
